"""Which pages an estimate fetches."""

from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness
from trunkline.control.price import price_of_change
from trunkline.control.roles import Principal
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.role import Role
from trunkline.health.observation import Observation
from trunkline.reasons.reason import text


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("role", "endpoint", "fields", "is_fetched"),
    [
        (Role.OPERATOR, "127.0.0.1", {}, True),
        (Role.VIEWER, "127.0.0.1", {}, False),
        (Role.OPERATOR, "203.0.113.77", {}, False),
        (Role.OPERATOR, "cdn.example.net", {}, False),
        (Role.OPERATOR, "127.0.0.1", {"headers": {"Authorization": "secret"}}, False),
        (Role.OPERATOR, "127.0.0.1", {"header_env": {"X-Key": "TRUNKLINE_HEADER_KEY"}}, False),
        (Role.OPERATOR, "127.0.0.1", {"path": "/?key=secret"}, False),
        (Role.OPERATOR, "127.0.0.1", {"method": "POST"}, False),
        (Role.OPERATOR, "127.0.0.1", {"places": ["office"]}, False),
    ],
)
async def test_a_preview_fetches_only_a_plain_page_of_a_real_server_for_an_operator(
    tmp_path: Path, role: Role, endpoint: str, fields: dict[str, Any], is_fetched: bool
) -> None:
    harness = NodeHarness(tmp_path)
    harness.prober.set_result(endpoint, Observation(True, text("passed"), cost=CheckCost(1, 7500)))
    after = given.config(given.monitor(protocol="http", **fields), given.address("new", endpoint, monitors=["web"]))
    (note,) = await price_of_change(harness.node, after, after.documents, Principal("someone", role))
    assert len(harness.prober.checks) == is_fetched
    assert ("0.001 Mbit/s" if is_fetched else "the traffic is unknown") in str(note)
