"""A zone that is large, has an internal error, or has a server that does not respond, delays no other zone."""

import asyncio
import threading
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply, put, rollback
from tests.support.dns_clients import announcements_of
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control.dns_client import DnsClient
from trunkline.control.transfers import announce, fetch
from trunkline.control.transfers.announce import Announcements
from trunkline.control.transfers.follow import MAX_ZONES_PER_PRIMARY, SecondaryZones
from trunkline.documents.zones import zone
from trunkline.documents.zones.zone import MANY_RECORDS, RecordSet, Zone
from trunkline.results.problem_types import TRANSFER_FAILS

pytestmark = pytest.mark.anyio

# Primary or secondary servers. Nothing is sent to them.
BROKEN = "192.0.2.1"
SILENT = "192.0.2.2"
GOOD = "192.0.2.3"

RECORDS = (
    RecordSet(name="@", type="SOA", ttl=300, data=("ns1.example.net. admin.example.net. 7 3600 600 86400 300",)),
    RecordSet(name="@", type="NS", ttl=300, data=("ns1.example.net.",)),
)


async def behave(server: str, result: Any) -> Any:
    if server == BROKEN:
        raise KeyError("a bug")
    if server == SILENT:
        await asyncio.Event().wait()
    return result


async def test_other_zones_are_transferred(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fetch, "_newer_records", lambda primary, *_: behave(primary.target.endpoint, RECORDS))
    async with NodeHarness(tmp_path).running() as harness:
        await harness.first_checks()
        servers = {
            "broken.example": BROKEN,
            **{f"silent{number}.example": SILENT for number in range(MAX_ZONES_PER_PRIMARY + 1)},
        }
        zones = [Zone(name=name, primaries=(server,)) for name, server in {**servers, "z.example": GOOD}.items()]
        await apply(harness.node, zones, by=given.ANN, why="")
        running = asyncio.create_task(SecondaryZones(harness.node, DnsClient(harness.node.network)).run())
        await wait_until(lambda: harness.node.stored.zones["z.example"].records)
        await wait_until(lambda: [one for one in harness.node.problems.present if one.type is TRANSFER_FAILS])
        (problem,) = (one.message for one in harness.node.problems.present if one.type is TRANSFER_FAILS)
        assert "zone broken.example has not been transferred yet: an internal error: KeyError at" in problem
        assert not running.done()
        running.cancel()


async def test_servers_of_other_zones_are_notified(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async def send(self: Announcements, message: bytes, server: str) -> tuple[bool, None]:
        notified.append(server)
        return await behave(server, (True, None))  # type: ignore[no-any-return]

    notified: list[str] = []
    monkeypatch.setattr(Announcements, "_send", send)
    monkeypatch.setattr(announce, "MAX_ATTEMPTS_PER_SERVER", 1)
    async with NodeHarness(tmp_path).running() as harness:
        await harness.first_checks()
        zones = [given.zone(f"{name}.example", secondaries=[SILENT]) for name in "ab"]
        zones += [given.zone("c.example", secondaries=[BROKEN]), given.zone("d.example", secondaries=[GOOD])]
        await apply(harness.node, zones, by=given.ANN, why="")
        announcements = announcements_of(harness.node)
        running = asyncio.create_task(announcements.run())
        await wait_until(lambda: GOOD in notified and announcements.failures(zones[2]))
        assert "KeyError at" in str(announcements.failures(zones[2])[BROKEN])
        assert not running.done()
        running.cancel()


@pytest.mark.slow_cases
@pytest.mark.parametrize("change", ["apply", "put", "rollback"])
async def test_others_are_written_while_a_large_zone_is_read(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, change: str
) -> None:
    many = [given.records(f"h{number}", "A", "192.0.2.1") for number in range(MANY_RECORDS)]
    is_reading = threading.Event()
    may_end = threading.Event()
    read = zone.read_records

    def slowly(name: str, *others: Any) -> Any:
        if name == "large.example":
            is_reading.set()
            assert may_end.wait(TIMEOUT)
        return read(name, *others)

    async with NodeHarness(tmp_path).running() as harness:
        await harness.first_checks()
        node = harness.node
        author = {"by": given.ANN, "why": ""}
        first = await apply(node, [given.zone("large.example", *many)], **author)
        await apply(node, [given.zone("large.example", *many[1:], given.records("b", "A", "192.0.2.2"))], **author)
        monkeypatch.setattr(zone, "read_records", slowly)
        changes = {
            "apply": lambda: apply(node, [given.zone("large.example", *many)], **author),
            "put": lambda: put(node, given.zone("large.example", *many), **author),
            "rollback": lambda: rollback(node, first.revision, **author),
        }
        large = asyncio.create_task(changes[change]())
        await wait_until(is_reading.is_set)
        await apply(node, [given.zone("small.example", given.records("www", "A", "192.0.2.9"))], **author)
        assert harness.query("www.small.example") == {"192.0.2.9"}
        assert not large.done()
        may_end.set()
        await large
        assert harness.query("h0.large.example") == {"192.0.2.1"}
