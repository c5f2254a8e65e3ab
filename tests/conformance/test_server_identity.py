"""What a server discloses about itself: NSID (RFC 5001), CHAOS names (RFC 4892), idle timeout (RFC 7828)."""

import dns.edns
import dns.message
import dns.rcode
import dns.rdataclass
import pytest

from tests.support.hosting import Host, data, is_authoritative, options_of
from trunkline.engine import Engine

NSID = dns.edns.GenericOption(dns.edns.OptionType.NSID, b"")
KEEPALIVE = dns.edns.GenericOption(11, b"")


def chaos(name: str, type: str = "TXT", class_: str = "CH") -> dns.message.QueryMessage:
    return dns.message.make_query(name, type, class_, use_edns=0)


@pytest.mark.parametrize("name", ["mail.example.com", "nothing.example.com", "elsewhere.test"])
@pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])
def test_nsid_is_returned_on_request_with_every_response_code(host: Host, name: str, tcp: bool) -> None:
    (option,) = options_of(host.ask(name, tcp=tcp, options=[NSID]), dns.edns.OptionType.NSID)
    assert option.to_wire() == b"ns1-here"
    assert options_of(host.ask(name, tcp=tcp), dns.edns.OptionType.NSID) == []


def test_nsid_takes_no_space_from_the_answer(host: Host) -> None:
    """Fifty addresses leave 388 bytes of 1232; the next larger answer has as many as fit, and not one more."""
    plain = host.ask("many-a.example.com")
    size = len(plain.to_wire())
    for payload, fits in [(size + 12, True), (size + 11, False)]:
        response = host.ask("many-a.example.com", payload=payload, options=[NSID])
        assert (len(data(response)), bool(options_of(response, dns.edns.OptionType.NSID))) == (50, fits)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("version.bind", '"trunkline"'),
        ("version.server", '"trunkline"'),
        ("VERSION.Bind", '"trunkline"'),
        ("hostname.bind", '"ns1"'),
        ("id.server", '"ns1"'),
    ],
)
@pytest.mark.parametrize("type", ["TXT", "ANY"])
def test_chaos_names_return_version_and_server_id(host: Host, name: str, text: str, type: str) -> None:
    response = host.send(chaos(name, type))
    (rrset,) = response.answer
    assert (rrset.name.to_text(), rrset.rdclass, rrset.ttl) == (f"{name}.", dns.rdataclass.CH, 0)
    assert ([rdata.to_text() for rdata in rrset], is_authoritative(response)) == ([text], True)


@pytest.mark.parametrize(
    ("name", "type", "class_"),
    [
        ("version.bind", "A", "CH"),
        ("authors.bind", "TXT", "CH"),
        ("bind", "TXT", "CH"),
        ("x.version.bind", "TXT", "CH"),
        ("mail.example.com", "TXT", "CH"),
        ("version.bind", "TXT", "IN"),
        ("version.bind", "TXT", "ANY"),
        ("version.bind", "TXT", "HS"),
    ],
)
def test_other_queries_of_other_classes_are_refused(host: Host, name: str, type: str, class_: str) -> None:
    response = host.send(chaos(name, type, class_))
    assert (response.rcode(), response.answer, is_authoritative(response)) == (dns.rcode.REFUSED, [], False)


def test_idle_timeout_is_returned_on_request_over_tcp(host: Host) -> None:
    (option,) = options_of(host.ask("mail.example.com", tcp=True, options=[KEEPALIVE]), dns.edns.OptionType(11))
    assert option.to_wire() == (100).to_bytes(2)
    assert options_of(host.ask("mail.example.com", tcp=True), dns.edns.OptionType(11)) == []
    assert options_of(host.ask("mail.example.com", options=[KEEPALIVE]), dns.edns.OptionType(11)) == []


@pytest.mark.parametrize("name", ["version.bind", "hostname.bind", "id.server"])
def test_by_default_nothing_is_disclosed(name: str) -> None:
    query = chaos(name)
    query.use_edns(0, options=[NSID, KEEPALIVE])
    raw = Engine().answer(query.to_wire(), "127.0.0.1", tcp=True)
    assert raw is not None
    response = dns.message.from_wire(raw)
    assert (response.rcode(), response.answer, response.options) == (dns.rcode.REFUSED, [], ())
