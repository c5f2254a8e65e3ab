"""Which access domains have series of their own in the metrics."""

import re
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness
from trunkline.api import metrics
from trunkline.api.errors import AccessLog
from trunkline.replication.members import Members

pytestmark = pytest.mark.anyio


async def test_of_many_access_domains_only_those_that_are_down_have_series(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness = NodeHarness(tmp_path)
    names = {"up.example.com": ["P"], "down.example.com": ["Q"]}
    await harness.put(
        given.zone("example.com"),
        given.address("a"),
        given.address("b", "192.0.2.2", mode="manual", manual_status="unavailable"),
        *(given.pool("P", ["a"]), given.pool("Q", ["b"])),
        *(given.domain(name, pools) for name, pools in names.items()),
        given.domain("off.example.com", enabled=False),
    )

    written = metrics.Metrics(harness.node, Members(harness.node), AccessLog())

    def found(*, all_domains: bool = False) -> tuple[set[str], dict[str, str]]:
        text = written.text(all_domains=all_domains).decode()
        counts = dict(re.findall(r'trunkline_access_domains{state="(.+)"} (.+)', text))
        return {*re.findall(r'access_domain_available{name="(.+?)"', text)}, counts

    async with harness.running():
        await harness.first_checks()
        all_names = {*names, "off.example.com"}
        counts = {"available": "1.0", "unavailable": "1.0", "disabled": "1.0"}
        assert found() == (all_names, counts)
        monkeypatch.setattr(metrics, "MAX_DOMAINS", 2)
        assert found() == ({"down.example.com"}, counts)
        assert found(all_domains=True) == (all_names, counts)
        await harness.put(given.address("b", "192.0.2.2"))
        assert found()[1] == {"available": "2.0", "unavailable": "0.0", "disabled": "1.0"}
