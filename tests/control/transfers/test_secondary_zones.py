"""A zone follows Knot DNS as its primary server: transfers, changes, failures, and what documents may change."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply, plan, rollback
from tests.support.in_process_node import NodeHarness
from tests.support.knot_process import KEY, Knot, running_knot
from tests.support.waiting import wait_until
from trunkline.control.dns_client import DnsClient
from trunkline.control.logs import history
from trunkline.control.roles import Principal
from trunkline.control.transfers import fetch
from trunkline.control.transfers.exchange import Primary
from trunkline.control.transfers.fetch import retransfer
from trunkline.control.transfers.follow import MAX_REFRESH, SecondaryZones
from trunkline.documents.document import Document
from trunkline.documents.role import Role
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, NotFound
from trunkline.results.problem_types import TRANSFER_FAILS
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

OPERATOR = Principal("ops", Role.OPERATOR)
SHOP = "shop.example.com"
STEERED: list[Document] = [
    given.address("server", "203.0.113.80"),
    given.pool("Servers", ["server"]),
    given.domain(SHOP, ["Servers"]),
]


class Following:
    """A node, its primary server, and a clock that only the test moves."""

    def __init__(self, harness: NodeHarness, knot: Knot) -> None:
        self.harness = harness
        self.node = harness.node
        self.knot = knot
        self.now = 1000.0
        self.is_responsible = True
        self.dns_client = DnsClient(self.node.network)
        self.zones = SecondaryZones(self.node, self.dns_client, lambda: self.is_responsible, clock=lambda: self.now)

    def document(self, **fields: Any) -> Zone:
        return Zone.model_validate({"name": "example.com", "primaries": [self.knot.address], "tsig": KEY, **fields})

    async def apply(self, *documents: Document) -> tuple[str, ...]:
        """The warnings."""
        result = await apply(self.node, documents, by=OPERATOR, why="")
        return tuple(str(one) for one in result.warnings)

    async def pass_time(self, seconds: float = MAX_REFRESH) -> None:
        self.now += seconds
        await self.zones.refresh()

    @property
    def problems(self) -> list[str]:
        return [one.message for one in self.node.problems.present if one.type is TRANSFER_FAILS]

    async def written(self) -> list[tuple[str, str]]:
        """Author and reason of each write, the newest first."""
        return [(one.by, one.why) for one in await history(self.node.storage.documents, reader=given.ANN, kind="zone")]


@asynccontextmanager
async def following(folder: Path, *records: str) -> AsyncIterator[Following]:
    """The zone is transferred already."""
    with running_knot(folder / "knot", *records) as knot:
        async with NodeHarness(folder).running() as harness:
            await harness.first_checks()
            found = Following(harness, knot)
            await found.zones.refresh()
            await found.apply(found.document())
            await found.zones.refresh()
            yield found


async def test_zone_follows_its_primary(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1", "shop 60 A 192.0.2.2") as found:
        await found.apply(*STEERED)
        query = found.harness.query
        knot = found.knot
        assert (query("www.example.com"), query(SHOP)) == ({"192.0.2.1"}, {"203.0.113.80"})

        knot.load("www 60 A 192.0.2.9", 'new 60 TXT "a; b" c')
        await found.pass_time(1)
        assert query("www.example.com") == {"192.0.2.1"}
        await found.pass_time()
        assert (query("www.example.com"), query(SHOP)) == ({"192.0.2.9"}, {"203.0.113.80"})
        await found.pass_time()

        source = f"from {knot.address}"
        assert (await found.written())[:-1] == [
            ("zone transfer", f"serial 2 {source}"),
            ("zone transfer", f"serial 1 {source}"),
        ]


async def test_notifications_during_a_comparison_cause_one_more(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    compared: list[str] = []
    serial_at = fetch.serial_at

    async def noted(primary: Primary, zone: str) -> int:
        compared.append(zone)
        return await serial_at(primary, zone)

    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        monkeypatch.setattr(fetch, "serial_at", noted)
        found.knot.load("www 60 A 192.0.2.9")
        found.zones.notify("example.com")
        first = asyncio.create_task(found.zones.refresh())
        await wait_until(lambda: compared)
        for _ in range(3):
            found.zones.notify("example.com")
        await first
        assert found.harness.query("www.example.com") == {"192.0.2.9"}
        await found.pass_time(0)
        await found.pass_time(0)
        assert compared == ["example.com"] * 2


async def test_last_records_answer_while_the_primary_fails(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        found.knot.stop()
        await found.pass_time()
        assert found.problems == [
            f"zone example.com cannot be transferred: {found.knot.address}: refused; it is answered from "
            "the last records, and transfers are tried again"
        ]
        assert found.harness.query("www.example.com") == {"192.0.2.1"}
        found.is_responsible = False  # another node of the cluster reports it
        await found.pass_time()
        assert found.problems == []
        found.is_responsible = True
        found.knot.load("www 60 A 192.0.2.2")
        found.knot.start()
        await found.pass_time()
        assert (found.problems, found.harness.query("www.example.com")) == ([], {"192.0.2.2"})


async def test_zone_that_does_not_fit_is_reported_and_not_used(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        await found.apply(*STEERED)
        found.knot.load("www 60 A 192.0.2.2", "shop 60 CNAME www")
        await found.pass_time()
        (problem,) = found.problems
        assert (
            f"zone example.com with serial 2 from {found.knot.address} cannot be used: access_domain {SHOP}" in problem
        )
        assert found.harness.query("www.example.com") == {"192.0.2.1"}
        found.knot.load("www 60 A 192.0.2.3")
        await found.pass_time()
        assert (found.problems, found.harness.query("www.example.com")) == ([], {"192.0.2.3"})


async def test_zone_that_is_signed_elsewhere_is_only_used_if_it_is_signed_here(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        found.knot.load("www 60 A 192.0.2.2", f"@ 60 DNSKEY 257 3 13 {'A' * 86}==")
        await found.pass_time()
        assert "is signed, and this node's answers would lack its signatures" in found.problems[0]
        assert found.harness.query("www.example.com") == {"192.0.2.1"}
        await found.apply(found.document(dnssec=True))
        await found.pass_time()
        assert (found.problems, found.harness.query("www.example.com")) == ([], {"192.0.2.2"})


async def test_documents_do_not_change_transferred_records(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        stored = found.node.stored.zones["example.com"]
        before = found.node.stored.revision
        edited = found.document(records=[given.records("www", "A", "192.0.2.66")], ttl=30)
        (warning,) = (str(one) for one in (await plan(found.node, [edited])).warnings)
        assert "zone example.com: records: the records come from the primary servers" in warning
        assert warning in await found.apply(edited)
        assert await found.apply(found.document(ttl=60)) == ()
        found.knot.load("www 60 A 192.0.2.2")
        await found.pass_time()
        await rollback(found.node, before, by=OPERATOR, why="")
        now = found.node.stored.zones["example.com"]
        assert (now.ttl, found.harness.query("www.example.com")) == (stored.ttl, {"192.0.2.2"})


@pytest.mark.parametrize(
    ("fields", "options", "message"),
    [
        ({"tsig": None}, {}, "response code NOTAUTH"),
        ({"tsig": {**KEY, "name": "other"}}, {}, "it refuses the TSIG key"),
        ({"tsig": {**KEY, "secret": "b3RoZXI="}}, {}, "it refuses the TSIG key"),
        ({}, {"destinations": Destinations(denied=read_networks("loopback"))}, "denied by its start options"),
    ],
    ids=["no key", "unknown key", "wrong secret", "denied destination"],
)
async def test_refused_transfer_says_why(
    tmp_path: Path, fields: dict[str, Any], options: dict[str, Any], message: str
) -> None:
    with running_knot(tmp_path / "knot") as knot:
        async with NodeHarness(tmp_path, **options).running() as harness:
            await harness.first_checks()
            found = Following(harness, knot)
            await found.apply(found.document(**fields))
            await found.zones.refresh()
            (problem,) = found.problems
            assert problem.startswith("zone example.com has not been transferred yet")
            assert message in problem


async def test_an_operator_transfers_a_zone_again_whatever_its_serial(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        again = partial(retransfer, found.node, "example.com", found.dns_client, by=OPERATOR)
        assert not (await again(why="")).changed
        found.knot.load("www 60 A 192.0.2.2")
        await found.pass_time()
        found.knot.restore("www 60 A 192.0.2.3")
        await found.pass_time()
        assert "it has serial 1, and this node has 2, which is newer" in found.problems[0]
        assert found.harness.query("www.example.com") == {"192.0.2.2"}

        done = await again(why="restored from a backup")
        assert (done.server, done.serial_before, done.serial, done.changed) == (found.knot.address, 2, 1, True)
        assert found.harness.query("www.example.com") == {"192.0.2.3"}
        assert (await found.written())[0] == ("ops", f"serial 1 from {found.knot.address}: restored from a backup")
        await found.pass_time(0)
        assert found.problems == []


async def test_a_zone_that_cannot_be_transferred_again_keeps_its_records(tmp_path: Path) -> None:
    async with following(tmp_path, "www 60 A 192.0.2.1") as found:
        await found.apply(given.zone("example.net"))
        found.knot.stop()
        for zone, message in {"example.com": "refused", "example.net": "the zone has no primary servers"}.items():
            with pytest.raises(DocumentError, match=message):
                await retransfer(found.node, zone, found.dns_client, by=OPERATOR, why="")
        with pytest.raises(NotFound):
            await retransfer(found.node, "example.org", found.dns_client, by=OPERATOR, why="")
        assert found.harness.query("www.example.com") == {"192.0.2.1"}
