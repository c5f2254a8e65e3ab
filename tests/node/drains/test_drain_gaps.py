"""The status of a drain names the other ways in which users may still get the server."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import apply
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.control import object_status
from trunkline.documents.zones.zone import MANY_RECORDS

pytestmark = pytest.mark.anyio


def gaps_of_left(harness: NodeHarness) -> list[tuple[str, str]]:
    drain = object_status.address(harness.node, "left").override
    assert drain
    return [(gap.kind, gap.reason.code) for gap in drain.gaps]


async def test_a_drained_address_of_the_same_server_counts_while_it_is_answered(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        shop = [given.address("twin", "192.0.2.1"), given.pool("shop", ["twin"])]
        await apply(harness.node, [*shop, given.domain("shop.example.com", ["shop"])])
        await apply(harness.node, [given.override(name, "drain") for name in ("left", "twin")])
        assert harness.query("shop.example.com") == {"192.0.2.1"}
        assert gaps_of_left(harness) == [("uncertain", "drain_same_endpoint_needed")]
        await apply(harness.node, [given.pool("shop", ["twin", "right"])])
        assert gaps_of_left(harness) == []


@pytest.mark.parametrize(("ip", "gaps"), [("192.0.2.1", [("records", "drain_static_records")]), ("192.0.2.99", [])])
async def test_a_large_zone_is_searched(tmp_path: Path, ip: str, gaps: list[tuple[str, str]]) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        many = (given.records(f"h{number}", "A", ip) for number in range(MANY_RECORDS + 1))
        await apply(harness.node, [given.zone("example.org", *many), given.override("left", "drain")])
        assert gaps_of_left(harness) == gaps
