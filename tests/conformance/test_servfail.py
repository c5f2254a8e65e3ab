"""SERVFAIL as an answer: only for the configured clients, over UDP and TCP, also at the end of a chain (RFC 6604)."""

import dns.message
import dns.rcode
import pytest

from tests.support.hosting import Host, data, is_authoritative, is_truncated, scope

FAILING = "10.0.0.0/24"

over_both = pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])


@over_both
@pytest.mark.parametrize(("name", "type"), [("fails", "A"), ("shut", "A"), ("shut", "MX"), ("shut", "ANY")])
def test_servfail_has_no_records_and_a_client_subnet_scope(host: Host, name: str, type: str, tcp: bool) -> None:
    response = host.ask(f"{name}.example.com", type, subnet=FAILING, tcp=tcp)
    assert response.rcode() == dns.rcode.SERVFAIL
    assert (response.answer, response.authority, response.additional) == ([], [], [])
    assert (scope(response), response.edns, response.payload) == (8, 0, 1232)
    assert not is_authoritative(response)
    assert not is_truncated(response)


@pytest.mark.parametrize("name", ["fails", "shut", "to-fails", "names-fail"])
def test_other_clients_are_answered(host: Host, name: str) -> None:
    response = host.ask(f"{name}.example.com", subnet="11.0.0.0/24")
    assert (response.rcode(), data(response)[0], scope(response)) == (dns.rcode.NOERROR, "198.51.100.1", 8)


def test_servfail_of_one_type_leaves_the_others(host: Host) -> None:
    response = host.ask("fails.example.com", "MX", subnet=FAILING)
    assert (data(response, "MX"), scope(response)) == (["10 mail.example.com."], 0)


@over_both
@pytest.mark.parametrize(
    ("name", "chain"),
    [
        ("to-fails", ["fails.example.com."]),
        ("to-shut", ["shut.example.com."]),
        ("names-fail", ["to-fails.example.com.", "fails.example.com."]),
    ],
)
def test_chain_that_ends_in_servfail_has_its_response_code(host: Host, name: str, chain: list[str], tcp: bool) -> None:
    response = host.ask(f"{name}.example.com", subnet=FAILING, tcp=tcp)
    assert (response.rcode(), data(response, "CNAME"), data(response)) == (dns.rcode.SERVFAIL, chain, [])
    assert (response.authority, scope(response)) == ([], 8)
    assert is_authoritative(response)


@over_both
def test_servfail_without_edns_repeats_only_the_question(host: Host, tcp: bool) -> None:
    # Not over sockets, because loopback is in none of the networks here.
    query = dns.message.make_query("fails.example.com", "A").to_wire()
    response = host.engine.answer(query, "10.0.0.1", tcp=tcp)
    assert response == query[:2] + bytes([0x81, dns.rcode.SERVFAIL]) + query[4:]


def test_servfail_responses_are_counted(host: Host) -> None:
    before = host.engine.counters().responses["SERVFAIL"]
    host.ask("fails.example.com", subnet=FAILING)
    assert host.engine.counters().responses["SERVFAIL"] == before + 1
