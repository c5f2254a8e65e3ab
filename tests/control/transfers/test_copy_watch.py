"""A secondary server that keeps an old copy of a zone is reported, with what to do."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import cast

import dns.message
import dns.rcode
import dns.rrset
import pytest

from tests.support import given
from tests.support.changes import apply
from tests.support.in_process_node import NodeHarness
from trunkline.checks.target import Target
from trunkline.control.dns_client import DnsClient
from trunkline.control.transfers import copy_watch
from trunkline.control.transfers.copy_watch import LATE_AFTER, CopyWatch
from trunkline.documents.monitors.requests import UdpReply
from trunkline.documents.zones.serial import published_serial
from trunkline.errors import StoreNotWritable
from trunkline.node.loops.loop import Now
from trunkline.results.problem_types import COPIES_OUTDATED

pytestmark = pytest.mark.anyio

SIGNATURE = "SOA 13 2 60 20300101000000 20200101000000 1 example.com. AAAA"


class Secondary(asyncio.DatagramProtocol):
    """Answers with this serial, or with an error without one."""

    serial: int | None = 0
    is_signed = False
    queries = 0

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.DatagramTransport, transport)
        self.address = "127.0.0.1:{}".format(transport.get_extra_info("sockname")[1])

    def datagram_received(self, data: bytes, addr: tuple[str, int]) -> None:
        self.queries += 1
        response = dns.message.make_response(dns.message.from_wire(data))
        if self.serial is None:
            response.set_rcode(dns.rcode.REFUSED)
        else:
            soa = f"ns1.example.com. admin.example.com. {self.serial} 7200 900 1209600 300"
            response.answer.append(dns.rrset.from_text("example.com.", 60, "IN", "SOA", soa))
        if self.is_signed:
            response.answer.append(dns.rrset.from_text("example.com.", 60, "IN", "RRSIG", SIGNATURE))
        self._transport.sendto(response.to_wire(), addr)


class Watched:
    """A node with a zone that one secondary server copies."""

    def __init__(self, harness: NodeHarness, secondary: Secondary) -> None:
        self.harness = harness
        self.secondary = secondary
        self._now = 0.0
        node = harness.node
        self._watch = CopyWatch(
            node.storage.documents, lambda: node.published, node.monitoring.hosts, DnsClient(node.network)
        )
        self.others: tuple[str, ...] = ()

    async def write(self, ttl: int) -> int:
        """Changes the zone; returns the new serial."""
        zone = given.zone(secondaries=[*self.others, self.secondary.address], ttl=ttl)
        return (await apply(self.harness.node, [zone], by=given.ANN, why="")).revision

    @property
    def serial(self) -> int:
        """The zone's serial in the newest documents."""
        config = self.harness.node.stored
        return published_serial(config, config.zones["example.com"])

    async def problem(self, after: float = LATE_AFTER) -> str:
        """What is reported after so many seconds; "" for nothing."""
        await self.harness.node.loops.step(self._watch, Now(0.0, self._now))
        self._now += after
        await self.harness.node.loops.step(self._watch, Now(0.0, self._now))
        found = [problem.message for problem in self.harness.node.problems.present if problem.type is COPIES_OUTDATED]
        return found[0] if found else ""


@asynccontextmanager
async def watched(folder: Path) -> AsyncIterator[Watched]:
    transport, secondary = await asyncio.get_running_loop().create_datagram_endpoint(
        Secondary, local_addr=("127.0.0.1", 0)
    )
    async with NodeHarness(folder).running() as harness:
        await harness.first_checks()
        yield Watched(harness, secondary)
    transport.close()


@pytest.mark.parametrize(
    ("serial", "expected"),
    [
        pytest.param(lambda present: present, "", id="the same"),
        pytest.param(lambda present: present - 1, "still has serial", id="older"),
        pytest.param(lambda present: present + 1, "ignores the nodes' lower serial", id="newer"),
        pytest.param(lambda present: None, "response code REFUSED", id="none"),
    ],
)
async def test_another_serial_is_reported(tmp_path: Path, serial: Callable[[int], int | None], expected: str) -> None:
    async with watched(tmp_path) as watch:
        await watch.write(1)
        present = await watch.write(2)
        watch.secondary.serial = serial(present)
        assert await watch.problem(after=LATE_AFTER - 1) == ""
        problem = await watch.problem()
        assert expected in problem
        assert bool(problem) == bool(expected)
        watch.secondary.serial = present
        assert await watch.problem() == ""


async def test_the_zone_gets_a_higher_serial_than_a_server_that_is_ahead(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As after an export was applied to an empty store."""
    async with watched(tmp_path) as watch:
        await watch.write(1)
        watch.secondary.serial = 2026122201

        async def serial_at(*_: object) -> int | None:
            return watch.secondary.serial

        monkeypatch.setattr(copy_watch, "serial_at", serial_at)
        assert "has serial 2026122201, and the nodes have 2026122202" in await watch.problem()
        watch.secondary.serial = watch.serial
        assert watch.serial == 2026122202
        assert await watch.problem(after=0) == ""
        watch.secondary.serial = 2026122299
        await watch.write(2)
        assert "ignores the nodes' lower serial" in await watch.problem()


async def test_a_server_that_is_ahead_is_reported_while_the_higher_serial_cannot_be_written(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def serial_at(*_: object) -> int:
        return 2026122201

    monkeypatch.setattr(copy_watch, "serial_at", serial_at)
    async with watched(tmp_path) as watch:
        await watch.write(1)
        watch.secondary.serial = 2026122201
        watch.harness.store.full = True
        for _ in range(2):
            with pytest.raises(StoreNotWritable):
                await watch.problem()
        assert any(
            "ignores the nodes' lower serial" in problem.message for problem in watch.harness.node.problems.present
        )
        watch.harness.store.full = False
        await watch.problem(after=0)
        assert watch.serial == 2026122202


async def test_an_internal_error_with_one_server_does_not_stop_the_others(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    exchange = copy_watch.exchange

    async def failing(payload: bytes, target: Target, seconds: float) -> UdpReply:
        if target.endpoint == "127.0.0.9":
            raise RuntimeError("a mistake in the code")
        return await exchange(payload, target, seconds)

    monkeypatch.setattr(copy_watch, "exchange", failing)
    async with watched(tmp_path) as watch:
        watch.others = ("127.0.0.9",)
        await watch.write(1)
        assert "still has serial 0" in await watch.problem()


async def test_a_server_is_queried_once_after_a_change(tmp_path: Path) -> None:
    async with watched(tmp_path) as watch:
        watch.secondary.serial = await watch.write(1)
        for _ in range(3):
            assert await watch.problem() == ""
        assert watch.secondary.queries == 1


async def test_a_server_may_be_behind_a_zone_that_changes_all_the_time(tmp_path: Path) -> None:
    async with watched(tmp_path) as watch:
        for ttl in range(1, 4):
            watch.secondary.serial = await watch.write(ttl)
            await watch.problem(after=0)
            await watch.write(ttl + 10)
            assert await watch.problem() == ""
        await watch.write(1)
        assert "still has serial" in await watch.problem()


async def test_a_server_that_signs_its_copy_has_its_own_serials(tmp_path: Path) -> None:
    async with watched(tmp_path) as watch:
        watch.secondary.serial = await watch.write(1) + 500
        watch.secondary.is_signed = True
        assert await watch.problem() == ""
