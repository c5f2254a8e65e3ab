"""Other name servers transfer zones: dnspython reads what the node sends."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path

import dns.message
import dns.name
import dns.rcode
import dns.xfr
import dns.zone
import pytest
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from tests.support import given
from tests.support.changes import apply, delete
from tests.support.in_process_node import NodeHarness
from trunkline.control.dns_requests.transfer import Copies, respond
from trunkline.control.dns_requests.tsig import Keys, key_of
from trunkline.documents.document import Document
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone

pytestmark = pytest.mark.anyio

SECONDARY = "192.0.2.53"
STRANGER = "192.0.2.54"
KEY = TsigKey(name="transfer", secret="bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA==")
OTHER = TsigKey(name="transfer", secret="YW5vdGhlciBzZWNyZXQ=")
ORIGIN = dns.name.from_text("example.com")
STEERED: list[Document] = [given.address("server", "203.0.113.80"), given.pool("Servers", ["server"])]


class Secondary:
    """Another name server with its copy of example.com. It applies what it gets as BIND and others do."""

    def __init__(self, harness: NodeHarness, client: str = SECONDARY, key: TsigKey | None = None) -> None:
        self._copies = Copies(harness.node)
        self._keys = Keys(harness.node.storage.documents)
        self._harness = harness
        self._client = client
        self._key = key
        self.zone = dns.zone.Zone(ORIGIN, relativize=False)
        self.messages: Sequence[bytes] = ()

    async def transfer(self, *, whole: bool = False) -> int:
        """Updates the copy, with IXFR unless it is empty. Returns the number of records that this took."""
        if whole:
            self.zone = dns.zone.Zone(ORIGIN, relativize=False)
        query, serial = dns.xfr.make_query(self.zone, serial=0 if self.zone.nodes else None)
        if self._key:
            query.use_tsig(key_of(self._key))
        type_ = RdataType.IXFR if self.zone.nodes else RdataType.AXFR
        wire = query.to_wire()
        context = None
        is_complete = False
        count = 0
        self.messages = [message async for message in self.respond(wire)]
        with dns.xfr.Inbound(self.zone, type_, serial) as inbound:
            for message in self.messages:
                response = dns.message.from_wire(
                    message, keyring=query.keyring, request_mac=query.mac, xfr=True, tsig_ctx=context,  # type: ignore[arg-type]
                    multi=True, one_rr_per_rrset=True,
                )  # fmt: skip
                assert not is_complete
                assert response.had_tsig == bool(self._key)
                if response.rcode() != Rcode.NOERROR:
                    raise PermissionError(dns.rcode.to_text(response.rcode()))
                is_complete = inbound.process_message(response)
                context = response.tsig_ctx
                count += len(response.answer)
        assert is_complete
        return count

    def respond(self, message: bytes, transport: str = "tcp") -> AsyncIterator[bytes]:
        return respond(self._harness.node, message, self._client, transport, copies=self._copies, keys=self._keys)

    async def query_over_udp(self, payload: int = 1232) -> list[str]:
        """The types of the records in the answer to IXFR over UDP."""
        query, _ = dns.xfr.make_query(self.zone, serial=0)
        if payload:
            query.use_edns(payload=payload)
        if self._key:
            query.use_tsig(key_of(self._key))
        (wire,) = [message async for message in self.respond(query.to_wire(), "udp")]
        assert len(wire) <= max(payload, 512)
        response = dns.message.from_wire(wire, keyring=query.keyring, request_mac=query.mac, one_rr_per_rrset=True)
        assert (response.rcode(), response.had_tsig) == (Rcode.NOERROR, bool(self._key))
        return [rrset.rdtype.name for rrset in response.answer]

    def records(self) -> set[str]:
        return {
            f"{name.to_text()} {rdataset.ttl} {dns.rdatatype.to_text(rdataset.rdtype)} {rdata.to_text()}"
            for name, rdataset in self.zone.iterate_rdatasets()
            for rdata in rdataset
        }

    def types(self) -> set[str]:
        """Names and types of all records."""
        sets = self.zone.iterate_rdatasets()
        return {f"{name.relativize(ORIGIN)} {dns.rdatatype.to_text(record_set.rdtype)}" for name, record_set in sets}

    @property
    def serial(self) -> int:
        soa = self.zone.get_soa()
        assert soa
        return int(soa.serial)


@asynccontextmanager
async def node_with(folder: Path, *documents: Document) -> AsyncIterator[NodeHarness]:
    async with NodeHarness(folder).running() as harness:
        await harness.first_checks()
        await write(harness, *documents)
        yield harness


async def write(harness: NodeHarness, *documents: Document) -> None:
    await apply(harness.node, documents, by=given.ANN, why="")


def zone(*addresses: str, **fields: object) -> Zone:
    sets = [given.records(f"host{number}", "A", address) for number, address in enumerate(addresses)]
    return given.zone("example.com", *sets, **{"secondaries": [SECONDARY], **fields})


async def test_a_secondary_follows_every_change(tmp_path: Path) -> None:
    hosts = [f"192.0.2.{number}" for number in range(1, 100)]
    async with node_with(tmp_path, zone(*hosts)) as harness:
        secondary = Secondary(harness)
        fresh = Secondary(harness)
        assert await secondary.transfer() == 99 + 3
        assert await secondary.transfer() == 1, "it is up to date"
        changes: list[list[Document]] = [
            [zone(*hosts, "192.0.2.200")],
            [*STEERED, given.domain("gtm.example.com", ["Servers"])],
            [given.address("server", "203.0.113.81")],
            [zone(*hosts[1:], ttl=77)],
            [given.domain("host1.example.com", ["Servers"])],
        ]
        for change in changes:
            before = secondary.serial
            await write(harness, *change)
            assert await secondary.transfer() > 1
            assert secondary.serial > before
            await fresh.transfer(whole=True)
            assert secondary.records() == fresh.records()
        before = secondary.serial
        await delete(harness.node, "access_domain", "host1.example.com/A", by=given.ANN, why="")
        assert await secondary.transfer() == 6, "only the changes"
        await fresh.transfer(whole=True)
        assert secondary.records() == fresh.records()
        assert secondary.serial > before


@pytest.mark.parametrize("key", [None, KEY], ids=["unsigned", "signed"])
async def test_changes_are_sent_over_udp_if_they_fit(tmp_path: Path, key: TsigKey | None) -> None:
    """Otherwise the response has the present SOA record, and the client comes over TCP (RFC 1995 section 2)."""
    hosts = [f"192.0.2.{number}" for number in range(1, 100)]
    async with node_with(tmp_path, zone(*hosts, tsig=key)) as harness:
        secondary = Secondary(harness, key=key)
        await secondary.transfer()
        assert await secondary.query_over_udp() == ["SOA"]
        await write(harness, zone(*hosts, "192.0.2.200", tsig=key))
        assert await secondary.query_over_udp() == ["SOA", "SOA", "SOA", "A", "SOA"]
        await write(harness, zone(*hosts, *[f"203.0.113.{number}" for number in range(1, 16)], tsig=key))
        expected = ["SOA", "SOA", "SOA", *["A"] * 15, "SOA"]
        assert await secondary.query_over_udp() == expected
        for payload in (0, 512):
            assert await secondary.query_over_udp(payload) == ["SOA"]
        await write(harness, zone(*[f"203.0.113.{number}" for number in range(1, 50)], tsig=key))
        assert await secondary.query_over_udp() == ["SOA"]


async def test_the_engine_has_the_serial_of_the_copy(tmp_path: Path) -> None:
    soa = given.records("@", "SOA", "ns1 admin 2026060100 1 2 3 4")
    for sets in ((), (soa,)):
        copied = given.zone("example.com", *sets, secondaries=[SECONDARY])
        async with node_with(tmp_path / str(len(sets)), copied, *STEERED) as harness:
            secondary = Secondary(harness)
            for endpoint in ("203.0.113.1", "203.0.113.2"):
                await write(harness, given.domain("gtm.example.com", ["Servers"]), given.address("server", endpoint))
                await secondary.transfer()
                query = dns.message.make_query("example.com", "SOA")
                response = dns.message.from_wire(harness.engine.answer(query.to_wire(), STRANGER) or b"")
                assert response.answer[0][0].serial == secondary.serial
                assert f"gtm.example.com. 60 A {endpoint}" in secondary.records()


REFUSED: list[tuple[dict[str, object], str, TsigKey | None, str]] = [
    ({}, STRANGER, None, "REFUSED"),
    ({"secondaries": []}, SECONDARY, None, "REFUSED"),
    ({"tsig": KEY}, SECONDARY, None, "REFUSED"),
]


@pytest.mark.parametrize(("fields", "client", "key", "code"), REFUSED)
async def test_others_are_refused(
    tmp_path: Path, fields: dict[str, object], client: str, key: TsigKey | None, code: str
) -> None:
    async with node_with(tmp_path, zone("192.0.2.1", **fields)) as harness:
        with pytest.raises(PermissionError, match=code):
            await Secondary(harness, client, key).transfer()


async def test_a_key_is_valid_from_any_address(tmp_path: Path) -> None:
    async with node_with(tmp_path, zone("192.0.2.1", tsig=KEY)) as harness:
        assert await Secondary(harness, STRANGER, KEY).transfer() == 4
        with pytest.raises(dns.tsig.PeerBadSignature):
            await Secondary(harness, SECONDARY, OTHER).transfer()


@pytest.mark.slow
async def test_a_large_zone_is_sent_in_signed_messages_without_delaying_others(tmp_path: Path) -> None:
    sets = [given.records(f"host{number}", "A", "192.0.2.1") for number in range(20_000)]
    copied = given.zone("example.com", *sets, secondaries=[SECONDARY], tsig=KEY)
    async with node_with(tmp_path, copied) as harness:
        secondary = Secondary(harness, key=KEY)
        assert await secondary.transfer() == 20_003
        assert all(len(message) < 33_000 for message in secondary.messages)
        assert len(secondary.messages) < 30


CERTBOT = TsigKey(name="certbot", secret="Y2VydGJvdA==")
DNS01 = "_acme-challenge"
RECORDS = [
    given.records("www", "A", "192.0.2.1"),
    given.records("www", "TXT", "x"),
    given.records("lab", "NS", "ns1.example.net."),
    given.records("a.lab", "A", "192.0.2.2"),
    given.records(DNS01, "TXT", "one"),
    given.records(f"{DNS01}.www", "TXT", "two"),
    given.records(f"{DNS01}.www", "CAA", '0 issue "ca.example"'),
]
PERMISSIONS: list[tuple[list[dict[str, object]], set[str]]] = [
    ([{"names": [f"{DNS01}.*"], "types": ["TXT"]}], {f"{DNS01} TXT", f"{DNS01}.www TXT"}),
    ([{"names": [f"{DNS01}.*"]}], {f"{DNS01} TXT", f"{DNS01}.www TXT", f"{DNS01}.www CAA"}),
    ([{"names": ["lab"]}], {"a.lab A"}),
    ([{"names": ["lab"], "types": ["NS"]}, {"names": ["www"], "types": ["A"]}], {"lab NS", "www A"}),
    ([{"names": ["@"], "types": ["A"]}], {"a.lab A", "www A", "gtm A"}),
    (
        [{"names": ["@"]}],
        {"www A", "www TXT", "a.lab A", "gtm A"} | {f"{DNS01}{suffix}" for suffix in (" TXT", ".www TXT", ".www CAA")},
    ),
    ([{"names": ["none"]}], set()),
]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("permissions", "expected"), PERMISSIONS)
async def test_a_limited_key_gets_what_it_may_change(
    tmp_path: Path, permissions: list[dict[str, object]], expected: set[str]
) -> None:
    """The transfer also has the SOA record, as its first and last record."""
    updates = [{"key": CERTBOT, **permission} for permission in permissions]
    copied = given.zone("example.com", *RECORDS, tsig=KEY, secondaries=[SECONDARY], updates=updates)
    async with node_with(tmp_path, copied, *STEERED, given.domain("gtm.example.com", ["Servers"])) as harness:
        limited = Secondary(harness, STRANGER, CERTBOT)
        whole = Secondary(harness, key=KEY)
        assert await limited.transfer() == len(expected) + 2
        assert limited.types() == expected | {"@ SOA"}
        assert await limited.transfer() == 1, "it is up to date"
        await write(harness, given.address("server", "203.0.113.81"))
        assert await limited.transfer() == len(expected) + (2 if expected else 4)
        await whole.transfer()
        assert whole.types() > limited.types()
        assert whole.serial == limited.serial


async def test_a_stored_key_without_limits_gets_the_whole_zone(tmp_path: Path) -> None:
    async with node_with(tmp_path, given.zone("example.com", *RECORDS)) as harness:
        await harness.put(given.zone("example.com", *RECORDS, updates=[{"key": CERTBOT}]))
        await write(harness, given.monitor())  # a write waits until all is published
        secondary = Secondary(harness, STRANGER, CERTBOT)
        await secondary.transfer()
        assert {"@ NS", "lab NS", "www A"} < secondary.types()
