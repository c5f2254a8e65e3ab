"""Lookups of flattened hosts, against a resolver on a real socket whose responses the tests write."""

import asyncio
import random
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial

import dns.edns
import dns.exception
import dns.flags
import dns.message
import dns.rcode
import dns.rrset
import pytest

from tests.support.ports import free_port
from tests.support.waiting import wait_until
from trunkline.checks import host_query
from trunkline.checks.agent_protocol import LookupReport, Reports
from trunkline.checks.host_query import HostResolver, HostResponse, LookupFailed, Question, read_response
from trunkline.checks.lookup_scheduler import period_after
from trunkline.documents.host import Host

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

HOST = Host("cdn.example.net", "A")
PLAIN = Question(HOST)
FOR_MOBILE = Question(HOST, "mobile", "10.1.0.0/24")
SOA = "example.net. 30 IN SOA ns1.example.net. h.example.net. 1 2 3 4 30"


def responding(*answer, authority=(), rcode="NOERROR", scope=None, recursive=True):
    def respond(query):
        response = dns.message.make_response(query, recursion_available=recursive)
        response.set_rcode(dns.rcode.from_text(rcode))
        for section, records in ((response.answer, answer), (response.authority, authority)):
            section += [
                dns.rrset.from_text(name, int(ttl), *rest) for name, ttl, *rest in (r.split(" ", 4) for r in records)
            ]
        if scope is not None:
            (subnet,) = query.options
            assert (subnet.address, subnet.srclen) == ("10.1.0.0", 24)
            response.use_edns(options=[dns.edns.ECSOption(subnet.address, subnet.srclen, scope)])
        return response.to_wire(max_size=65_535)

    return respond


@asynccontextmanager
async def resolver_that(respond):
    """Yields the address and port. A response that is too large for UDP is sent over TCP."""

    class Udp(asyncio.DatagramProtocol):
        def datagram_received(self, data, client):
            query = dns.message.from_wire(data)
            wire = respond(query)
            if wire and len(wire) > query.payload:
                truncated = dns.message.make_response(query)
                truncated.flags |= dns.flags.TC
                wire = truncated.to_wire()
            if wire:
                transport.sendto(wire, client)

    async def over_tcp(reader, writer):
        wire = respond(dns.message.from_wire(await reader.readexactly(int.from_bytes(await reader.readexactly(2)))))
        writer.write(len(wire).to_bytes(2) + wire)
        writer.close()

    address = "127.0.0.1", free_port()
    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(Udp, address)
    try:
        async with await asyncio.start_server(over_tcp, *address):
            yield address
    finally:
        transport.close()


A = "cdn.example.net. 20 IN A 192.0.2.1"
CNAME = "cdn.example.net. 300 IN CNAME Edge.example.org."
MANY = [f"cdn.example.net. 20 IN A 192.0.2.{number}" for number in range(100, 200)]
FOR_IPV6 = Question(HOST._replace(type="AAAA"))
SUBNET_REFUSED = HostResponse(ignores_subnet=True, lacks_subnet=True)


def for_other_subnet(query, scope=24):
    response = dns.message.from_wire(responding(A)(query))
    response.use_edns(options=[dns.edns.ECSOption("10.2.0.0", 24, scope)])
    return response.to_wire()


def with_nxdomain_for_ipv6(query):
    is_for_ipv4 = query.question[0].rdtype.name == "A"
    return (responding(A) if is_for_ipv4 else responding(authority=[SOA], rcode="NXDOMAIN"))(query)


@pytest.mark.parametrize(
    ("question", "respond", "expected"),
    [
        (PLAIN, responding(A), HostResponse(("192.0.2.1",), 20)),
        (
            PLAIN,
            responding(CNAME, "edge.example.org. 900 IN A 192.0.2.2", "other.example.org. 1 IN A 192.0.2.66"),
            HostResponse(("192.0.2.2",), 300, canonical_name="edge.example.org"),
        ),
        (PLAIN, responding(authority=[SOA]), HostResponse((), 30)),
        (PLAIN, responding(), HostResponse((), 60)),
        (PLAIN, responding(authority=[SOA], rcode="NXDOMAIN"), HostResponse((), 30, exists=False)),
        (PLAIN, responding(*MANY), HostResponse(tuple(f"192.0.2.{number}" for number in range(100, 132)), 20)),
        (FOR_MOBILE, responding(A, scope=16), HostResponse(("192.0.2.1",), 20)),
        (FOR_MOBILE, responding(A, scope=0), HostResponse(("192.0.2.1",), 20, ignores_subnet=True)),
        (FOR_MOBILE, responding(A), HostResponse(("192.0.2.1",), 20, ignores_subnet=True, lacks_subnet=True)),
        (FOR_MOBILE, responding(rcode="REFUSED"), SUBNET_REFUSED),
        (FOR_MOBILE, for_other_subnet, SUBNET_REFUSED),
        (FOR_MOBILE, partial(for_other_subnet, scope=0), HostResponse(("192.0.2.1",), 20, ignores_subnet=True)),
        (FOR_IPV6, with_nxdomain_for_ipv6, HostResponse((), 30)),
        (FOR_IPV6, responding(authority=[SOA], rcode="NXDOMAIN"), HostResponse((), 30, exists=False)),
    ],
)
async def test_a_response_is_read(question, respond, expected):
    async with resolver_that(respond) as address:
        assert await HostResolver([address]).resolve(question) == expected


@pytest.mark.slow
def test_a_damaged_response_is_read_as_by_dnspython_or_refused():
    query = dns.message.make_query(*HOST, options=[dns.edns.ECSOption("10.1.0.0", 24)])
    edges = [f"edge.example.org. 20 IN A 192.0.2.{number}" for number in (1, 2)]
    intact = responding(CNAME, *edges, authority=[SOA], scope=16)(query)
    rng = random.Random(1)
    compared = 0
    for _ in range(3000):
        wire = bytearray(intact)
        wire[rng.randrange(len(wire))] = rng.choice([0, 1, 12, 0xC0, rng.randrange(256)])
        try:
            response = read_response(bytes(wire), FOR_MOBILE)
            chain = dns.message.from_wire(bytes(wire)).resolve_chaining()
        except LookupFailed, dns.exception.DNSException:
            continue
        if response.ips and chain.cnames:  # dnspython ignores a CNAME record beside an A record
            compared += 1
            assert (response.ips, response.ttl) == (tuple(sorted(map(str, chain.answer))), chain.minimum_ttl)
    assert compared > 500
    for length in range(len(intact)):
        with pytest.raises(dns.exception.FormError):
            read_response(intact[:length], FOR_MOBILE)


@pytest.mark.parametrize("name", [b"\xc0\x0c", b"\1a\xc0\x0c", b"\xc0\xff", b"\x80", b"\1a" * 128 + b"\0"])
def test_a_name_with_a_loop_or_without_an_end_is_refused(name):
    header = bytes.fromhex("0000 8180 0001 0000 0000 0000")
    with pytest.raises(dns.exception.FormError):
        read_response(header + name + bytes.fromhex("0001 0001"), PLAIN)


def to_other_question(query):
    other = dns.message.make_query("other.example.net", "A", id=query.id)
    return responding("other.example.net. 20 IN A 192.0.2.66")(other)


@pytest.mark.parametrize(
    ("respond", "cause"),
    [
        (responding(rcode="SERVFAIL"), "it answers SERVFAIL"),
        (responding(rcode="REFUSED"), "it answers REFUSED"),
        (responding(CNAME, recursive=False), "it does not resolve names for this client"),
        (responding(CNAME, "edge.example.org. 1 IN CNAME cdn.example.net."), "invalid response"),
        (lambda query: query.to_wire()[:2] + b"nonsense", "invalid response"),
        (to_other_question, "it answers another question"),
    ],
)
async def test_an_unusable_response_is_a_failure_and_the_next_resolver_is_asked(respond, cause):
    async with resolver_that(respond) as broken, resolver_that(responding(A)) as working:
        with pytest.raises(LookupFailed, match=f"resolver 127.0.0.1:{broken[1]}: .*{cause}"):
            await HostResolver([broken]).resolve(PLAIN)
        assert (await HostResolver([broken, working]).resolve(PLAIN)).ips == ("192.0.2.1",)


@pytest.mark.parametrize("respond", [responding(rcode="REFUSED"), responding(rcode="FORMERR"), for_other_subnet])
async def test_if_resolvers_refuse_a_subnet_the_next_is_asked_even_if_it_is_the_fourth(respond):
    async with AsyncExitStack() as stack:
        responders = [respond, respond, respond, responding(A, scope=24)]
        addresses = [await stack.enter_async_context(resolver_that(responder)) for responder in responders]
        assert await HostResolver(addresses).resolve(FOR_MOBILE) == HostResponse(("192.0.2.1",), 20)


async def test_a_lost_query_is_repeated(monkeypatch):
    monkeypatch.setattr(host_query, "ATTEMPT_TIMEOUT", 0.05)
    queries = []
    async with resolver_that(queries.append) as address:
        with pytest.raises(LookupFailed, match=r"no (answer|response)"):
            await HostResolver([address]).resolve(PLAIN)
        await wait_until(lambda: len(queries) >= host_query.ATTEMPTS)


@pytest.mark.parametrize(
    ("content", "addresses"),
    [
        (b"# a comment\nnameserver 127.0.0.53\nnameserver ::1\noptions edns0\n", ["127.0.0.53", "::1"]),
        (b"nameserver dns.example.net\nnameserver\nnameserver 192.0.2.1 # the first\r\n", ["192.0.2.1"]),
        ("# 内网\nnameserver\tfe80::1%eth0\n#nameserver 192.0.2.2".encode("gbk"), ["fe80::1%eth0"]),
        (b"search example.com\n", ["127.0.0.1"]),
        (None, ["127.0.0.1"]),
    ],
)
def test_the_resolvers_of_the_system_are_the_valid_ones_or_else_this_machine(tmp_path, monkeypatch, content, addresses):
    monkeypatch.setattr(host_query, "RESOLV_CONF", tmp_path / "resolv.conf")
    if content:
        (tmp_path / "resolv.conf").write_bytes(content)
    assert host_query.system_resolvers() == [(address, 53) for address in addresses]


@pytest.mark.parametrize(
    ("ttls", "period"), [([60], 61), ([60, 60, 1], 2), ([86_400], 300), ([0], 1), ([0, 0, 0], 5), ([2, 2, 2], 5)]
)
def test_a_lookup_is_repeated_when_its_ttl_has_ended_in_the_cache(ttls, period):
    assert period_after(HostResponse(ttl=ttls[-1]), ttls) == period


@pytest.mark.parametrize("ip", ["2001:db8::1", "cdn.example.net", "192.0.2.01", ""])
def test_a_reported_lookup_needs_addresses_of_its_type(ip):
    fields = {"name": HOST.name, "type": "A", "attempted": 0}
    assert LookupReport(**fields, ips=("192.0.2.1",)).lookup("agent", 100.0).ips == ("192.0.2.1",)
    with pytest.raises(ValueError, match="lookups"):
        Reports.model_validate({"place": "agent", "reports": [], "lookups": [{**fields, "ips": [ip]}]})
