"""Servers that misbehave during the check of a delegation cause no critical alarm, and do not stop the check."""

import asyncio
from pathlib import Path

import dns.exception
import dns.message
import pytest
from dns.rdatatype import RdataType

from tests.support.dns_clients import lookup_at
from tests.support.given import config, records, zone
from tests.support.name_server import Respond, name_server, response
from tests.support.processes import running_node
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.control.delegation import parent_zone
from trunkline.control.delegation.check import observe_delegation
from trunkline.control.dns_client import DnsClient, Overrides
from trunkline.documents.zones.primaries import read_primary
from trunkline.documents.zones.zone import Zone
from trunkline.health.delegation import BROKEN, FAULTY, Observation
from trunkline.node.network import Network
from trunkline.runtime.destinations import DEFAULT

ANSWERS = {RdataType.NS: ["NS ns1.example.com."], RdataType.SOA: ["SOA ns1.example.com. ops.example.com. 7 1 2 3 4"]}


def correct(query: dns.message.Message) -> dns.message.Message:
    return response(query, *ANSWERS.get(query.question[0].rdtype, ()))


def observed(respond: Respond, *addresses: str) -> Observation:
    """The result for a zone whose name server has these addresses. One server is its parent and its name server."""
    checked_zone = zone("example.com", records("ns1", "A", *addresses))
    with name_server(respond, lambda query: None) as server:
        _, port = read_primary(server)
        lookup = lookup_at(port)
        return asyncio.run(observe_delegation(config(checked_zone), checked_zone, lookup))


@pytest.mark.parametrize(
    ("addresses", "codes"),
    [
        (("127.0.0.1", "127.0.0.9"), [FAULTY]),
        (("127.0.0.9", "127.0.0.1"), [FAULTY]),
        (("127.0.0.9",), [FAULTY, BROKEN]),
    ],
)
def test_a_name_server_that_answers_at_one_address_keeps_the_zone_working(
    addresses: tuple[str, ...], codes: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    query = parent_zone.Lookup.query

    async def query_or_time_out(lookup: parent_zone.Lookup, address: str, *question: object) -> dns.message.Message:
        if address != "127.0.0.1":
            raise dns.exception.Timeout
        return await query(lookup, address, *question)

    monkeypatch.setattr(parent_zone.Lookup, "query", query_or_time_out)
    assert [fault.code for fault in observed(correct, *addresses).faults] == codes


def with_parent(checked_zone: Zone, *delegated: str, unknown: str = "NXDOMAIN", own_url: str = "") -> Observation:
    """The result if the parent lists these name servers. Only the name park.example.net has an address, at which a
    server answers for the zone; for other names, the resolver responds with `unknown`."""

    def respond(query: dns.message.Message) -> dns.message.Message:
        question = query.question[0]
        if question.rdtype is RdataType.NS:
            return response(query, *(f"NS {name}." for name in delegated))
        if question.rdtype not in (RdataType.A, RdataType.AAAA):
            return correct(query)
        if question.name.to_text() != "park.example.net.":
            return response(query, rcode=unknown)
        return response(query, *["A 127.0.0.1"] * (question.rdtype is RdataType.A))

    with name_server(respond) as server:
        _, port = read_primary(server)
        client = DnsClient(Network(DEFAULT), lambda: own_url)
        lookup = client.for_zone(checked_zone, Overrides("127.0.0.1", "127.0.0.1", port))
        return asyncio.run(observe_delegation(config(checked_zone), checked_zone, lookup))


@pytest.mark.parametrize(
    ("delegated", "unknown", "move", "is_broken"),
    [
        ("ns.example.org", "NXDOMAIN", None, True),
        ("ns.example.org", "SERVFAIL", None, False),
        ("park.example.net", "NXDOMAIN", None, True),
        ("park.example.net", "NXDOMAIN", {"nameservers": ["park.example.net"]}, False),
    ],
    ids=["a name that does not exist", "a failing resolver", "a parking server", "the other provider of a move"],
)
def test_a_delegation_that_leads_to_no_own_server_is_broken(
    delegated: str, unknown: str, move: object, is_broken: bool
) -> None:
    checked_zone = zone(records=[records("@", "NS", "ns.example.org.")], move=move, dnssec=bool(move))
    faults = with_parent(checked_zone, delegated, unknown=unknown).faults
    assert (BROKEN in [fault.code for fault in faults], bool(faults)) == (is_broken, True)


@pytest.mark.parametrize(
    ("own_url", "codes"),
    [("https://192.0.2.77:8443", []), ("https://ns1.example.com", []), ("https://192.0.2.78", [FAULTY, BROKEN])],
)
def test_a_node_behind_nat_does_not_report_itself_as_silent(
    own_url: str, codes: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    query = parent_zone.Lookup.query

    async def query_or_time_out(lookup: parent_zone.Lookup, address: str, *question: object) -> dns.message.Message:
        if address != "127.0.0.1":
            raise dns.exception.Timeout
        return await query(lookup, address, *question)

    monkeypatch.setattr(parent_zone.Lookup, "query", query_or_time_out)
    checked_zone = zone("example.com", records("ns1", "A", "192.0.2.77"))
    assert [fault.code for fault in with_parent(checked_zone, "ns1.example.com", own_url=own_url).faults] == codes


def test_only_an_authoritative_parent_can_deny_the_delegation() -> None:
    lame = observed(lambda query: response(query, flags="", authority=[". NS root.example.net."]), "127.0.0.1")
    assert (lame.has_nameservers, BROKEN in [fault.code for fault in lame.faults]) == (False, False)
    denial = observed(lambda query: response(query, rcode="NXDOMAIN"), "127.0.0.1")
    assert (denial.faults[0].code, denial.faults[0].reason.code) == (BROKEN, "parent_without_ns")


def test_a_server_that_closes_the_tcp_connection_counts_as_silent() -> None:
    observation = observed(lambda query: response(query, flags="AA TC"), "127.0.0.1")
    assert observation.obstacle.code == "parent_silent"


@pytest.mark.slow
def test_a_check_with_options_sends_nothing_to_a_denied_server(tmp_path: Path) -> None:
    (tmp_path / "lines").mkdir()  # so the node builds no layer of provinces
    queries: list[dns.message.Message] = []

    def count(query: dns.message.Message) -> dns.message.Message:
        queries.append(query)
        return correct(query)

    with name_server(count) as server, running_node(tmp_path, "--deny-destination", "127.0.0.1") as node:
        eventually(lambda: node.log_lines("answering: "))
        address, port = read_primary(server)
        options = {"parent": address, "resolver": address, "port": port}
        with Client(f"http://{node.host}:{node.http}", (tmp_path / "token").read_text().strip()) as client:
            client.apply([zone("example.com", records("ns1", "A", "127.0.0.1"))])
            result = client.request("GET", "/v1/zones/example.com/delegation", params=options)
    assert (queries, result.json()["in_order"]) == ([], False)
