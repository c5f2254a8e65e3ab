"""The question for a DS record at a distant parent with 13 servers, such as com. The clock is simulated."""

import asyncio
from collections.abc import Container

import dns.asyncresolver
import dns.exception
import dns.message
import dns.name
import dns.rrset
import pytest
from dns.rdatatype import RdataType

from tests.support.virtual_loop import VirtualLoop
from trunkline.control.delegation.parent_zone import parents_have_ds
from trunkline.control.dns_client import QUERY_TIMEOUT, DnsClient, Lookup
from trunkline.documents.config import Config
from trunkline.documents.zones.zone import Zone
from trunkline.node.network import Network
from trunkline.runtime.destinations import Destinations

SERVERS = range(1, 14)
DS = "1 13 2 " + "ab" * 32


def ask(lookup_seconds: float, silent: Container[int], with_ds: Container[int]) -> bool | None:
    """The servers respond in the order of their numbers. Lookups of their IPv6 addresses fail."""

    async def zone_for_name(name: dns.name.Name, *_: object, **__: object) -> dns.name.Name:
        await asyncio.sleep(lookup_seconds)
        return name

    async def resolve(_: object, name: dns.name.Name, type_: RdataType) -> dns.rrset.RRset:
        await asyncio.sleep(lookup_seconds)
        if type_ == RdataType.NS:
            return dns.rrset.from_text(name, 60, "IN", type_, *(f"{number}.example." for number in SERVERS))
        if type_ == RdataType.A:
            return dns.rrset.from_text(name, 60, "IN", type_, f"127.0.0.{int(name[0])}")
        raise dns.exception.Timeout

    async def query(_: Lookup, address: str, name: dns.name.Name, type_: RdataType) -> dns.message.Message:
        number = int(address.removeprefix("127.0.0."))
        if number in silent:
            await asyncio.sleep(QUERY_TIMEOUT)
            raise dns.exception.Timeout
        await asyncio.sleep(number / 100)
        answer = f"{name} 60 IN DS {DS}" if number in with_ds else ""
        return dns.message.from_text(f"flags QR AA\n;ANSWER\n{answer}")

    zone = Zone(name="example.com")
    client = DnsClient(Network(Destinations(), resolvers=(("127.0.0.1", 9),)))
    with pytest.MonkeyPatch.context() as patch, asyncio.Runner(loop_factory=VirtualLoop) as runner:
        patch.setattr(dns.asyncresolver, "zone_for_name", zone_for_name)
        patch.setattr(dns.asyncresolver.Resolver, "resolve", resolve)
        patch.setattr(Lookup, "query", query)
        has_ds = runner.run(parents_have_ds([zone], Config.of([zone]), client))
    return has_ds.get(zone.name)


@pytest.mark.parametrize("lookup_seconds", [0.12, 0.22, 1.8])
@pytest.mark.parametrize("with_ds", [(), (2,), (13,)], ids=["none", "first", "last"])
def test_slow_lookups_and_a_silent_server_lose_no_answer(lookup_seconds: float, with_ds: tuple[int, ...]) -> None:
    assert ask(lookup_seconds, silent=[1], with_ds=with_ds) is bool(with_ds)


def test_a_silent_parent_is_not_taken_for_one_without_a_record() -> None:
    assert ask(0.01, silent=SERVERS, with_ds=()) is None
