"""Extended DNS errors: why there is no answer (RFC 8914)."""

import dns.edns
import dns.message
import dns.opcode
import dns.rcode
import pytest

from tests.support.hosting import Host, options_of, scope
from trunkline.engine import Engine

EDE = dns.edns.OptionType.EDE


def reasons(response: dns.message.Message) -> list[tuple[int, str]]:
    options = options_of(response, EDE)
    return [(int(option.code), option.text or "") for option in options if isinstance(option, dns.edns.EDEOption)]


@pytest.mark.parametrize(
    ("name", "type", "rcode", "reason"),
    [
        ("elsewhere.test", "A", dns.rcode.REFUSED, (20, "")),
        ("unhosted.test", "A", dns.rcode.REFUSED, (20, "")),
        ("example.com", "AXFR", dns.rcode.REFUSED, (21, "")),
        ("example.com", "IXFR", dns.rcode.REFUSED, (21, "")),
        ("example.com", "MAILB", dns.rcode.NOTIMP, (21, "")),
        ("example.com", "TYPE128", dns.rcode.FORMERR, (30, "")),
    ],
)
def test_refused_response_has_a_reason(
    host: Host, name: str, type: str, rcode: dns.rcode.Rcode, reason: tuple[int, str]
) -> None:
    response = host.ask(name, type, tcp=True)
    assert (response.rcode(), reasons(response)) == (rcode, [reason])


@pytest.mark.parametrize("name", ["fails", "shut", "to-fails"])
def test_servfail_from_steering_has_a_reason(host: Host, name: str) -> None:
    response = host.ask(f"{name}.example.com", subnet="10.0.0.0/24")
    assert (response.rcode(), scope(response)) == (dns.rcode.SERVFAIL, 8)
    assert reasons(response) == [(0, "nothing is available for this client")]
    assert reasons(host.ask(f"{name}.example.com", subnet="11.0.0.0/24")) == []


def test_other_opcode_has_the_reason_not_supported(host: Host) -> None:
    query = dns.message.make_query("example.com", "SOA", use_edns=0)
    query.set_opcode(dns.opcode.NOTIFY)
    response = host.send(query)
    assert (response.rcode(), reasons(response)) == (dns.rcode.NOTIMP, [(21, "")])


@pytest.mark.parametrize(
    ("name", "type"), [("mail.example.com", "A"), ("nothing.example.com", "A"), ("sub.example.com", "A")]
)
def test_answers_have_no_reason(host: Host, name: str, type: str) -> None:
    assert reasons(host.ask(name, type)) == []


def test_without_edns_no_reason_is_added(host: Host) -> None:
    assert host.ask("elsewhere.test", edns=False).edns == -1


def test_reasons_can_be_disabled() -> None:
    query = dns.message.make_query("elsewhere.test", "A", use_edns=0).to_wire()
    raw = Engine().answer(query, "127.0.0.1")
    assert raw is not None
    response = dns.message.from_wire(raw)
    assert (response.rcode(), response.options) == (dns.rcode.REFUSED, ())
