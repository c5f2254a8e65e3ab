"""Name lookup: case, existence, and steered names that override zone records (RFC 1034, 1035, 4343)."""

import dns.flags
import dns.message
import dns.rcode
import pytest

from tests.support.hosting import Host, data, is_authoritative, texts


def test_zone_answers_authoritatively(host: Host) -> None:
    response = host.ask("mail.example.com", "AAAA")
    assert texts(response) == ["mail.example.com. 60 IN AAAA 2001:db8::25"]
    assert is_authoritative(response)
    assert not response.flags & dns.flags.RA


def test_case_of_the_query_name_is_preserved(host: Host) -> None:
    response = host.ask("wWw.ExAmPlE.cOm", subnet="10.0.0.0/24")
    assert texts(response) == ["wWw.ExAmPlE.cOm. 60 IN A 198.51.100.10"]
    assert response.question[0].name.to_text() == "wWw.ExAmPlE.cOm."


def test_steered_name_overrides_only_its_own_type(host: Host) -> None:
    assert data(host.ask("www.example.com", "A")) == ["198.51.100.1", "198.51.100.2"]
    assert data(host.ask("www.example.com", "TXT"), "TXT") == ['"the zone\'s own"']


def test_steered_name_has_its_own_ttl(host: Host) -> None:
    assert texts(host.ask("gtm.example.com", subnet="10.0.0.0/8")) == ["gtm.example.com. 30 IN A 198.51.100.10"]


def test_steered_name_needs_no_record_in_the_zone(host: Host) -> None:
    assert data(host.ask("six.example.com", "AAAA"), "AAAA") == ["2001:db8::6"]


def test_client_with_an_empty_answer_gets_the_zone_records(host: Host) -> None:
    assert data(host.ask("partial.example.com", subnet="10.0.0.0/8")) == ["192.0.2.99"]
    assert data(host.ask("partial.example.com", subnet="9.0.0.0/8")) == ["198.51.100.1", "198.51.100.2"]


def test_steered_name_outside_the_hosted_zones_is_refused(host: Host) -> None:
    assert host.ask("unhosted.test").rcode() == dns.rcode.REFUSED


@pytest.mark.parametrize("name", ["elsewhere.test", "com", ".", "example.org"])
def test_names_outside_the_hosted_zones_are_refused(host: Host, name: str) -> None:
    response = host.ask(name)
    assert response.rcode() == dns.rcode.REFUSED
    assert not is_authoritative(response)
    assert not response.answer + response.authority


def test_response_has_at_most_fifty_steered_records(host: Host) -> None:
    assert len(data(host.ask("many-a.example.com", tcp=True))) == 50


@pytest.mark.parametrize(
    ("name", "type", "added"),
    [
        ("example.com", "MX", {"mail.example.com."}),
        ("example.com", "NS", {"ns1.example.com."}),
        ("_sip._udp.example.com", "SRV", {"mail.example.com."}),
        ("to-steered.example.com", "MX", set()),
    ],
)
def test_addresses_of_named_hosts_are_added_unless_they_are_steered(
    host: Host, name: str, type: str, added: set[str]
) -> None:
    assert {rrset.name.to_text() for rrset in host.ask(name, type).additional} == added


def test_recursion_desired_is_copied_and_changes_nothing(host: Host) -> None:
    query = dns.message.make_query("mail.example.com", "A", flags=0)
    assert not host.send(query).flags & dns.flags.RD


@pytest.mark.parametrize("name", ["www.example.com", "mail.example.com", "example.com", "alias.example.com"])
def test_any_gets_one_record_set(host: Host, name: str) -> None:
    assert len(host.ask(name, "ANY").answer) == 1


@pytest.mark.parametrize(
    ("name", "rcode", "answers", "authority"),
    [
        ("gtm.example.com", dns.rcode.NOERROR, 1, 0),
        ("cname.example.com", dns.rcode.NOERROR, 1, 0),
        ("a.wild.example.com", dns.rcode.NOERROR, 1, 0),
        ("a.star.example.com", dns.rcode.NOERROR, 1, 0),
        ("nobody.example.com", dns.rcode.NOERROR, 0, 1),
        ("nothing.example.com", dns.rcode.NXDOMAIN, 0, 1),
        ("sub.example.com", dns.rcode.NOERROR, 0, 1),
        ("elsewhere.test", dns.rcode.REFUSED, 0, 0),
    ],
)
@pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])
def test_any_gets_a_minimal_answer_that_otherwise_follows_the_usual_rules(
    host: Host, name: str, rcode: dns.rcode.Rcode, answers: int, authority: int, tcp: bool
) -> None:
    """RFC 8482 section 4.1: also over TCP."""
    response = host.ask(name, "ANY", tcp=tcp)
    assert (response.rcode(), len(response.answer), len(response.authority)) == (rcode, answers, authority)


@pytest.mark.parametrize(
    ("name", "type"),
    [
        ("nOtHiNg.ExAmPlE.cOm", "A"),
        ("MAIL.example.COM", "TXT"),
        ("A.Wild.Example.Com", "A"),
        ("X.Sub.Example.Com", "A"),
        ("ElseWhere.Test", "A"),
        ("SECOND.example.com", "A"),
        ("wWw.ExAmPlE.cOm", "AXFR"),
        ("wWw.ExAmPlE.cOm", "TYPE128"),
        ("FAILS.example.com", "A"),
    ],
)
def test_question_is_returned_byte_for_byte_with_every_response_code(host: Host, name: str, type: str) -> None:
    """Resolvers that randomize the case of a name check that it is returned."""
    query = dns.message.make_query(name, type).to_wire()
    raw = host.engine.answer(query, "10.0.0.1")
    assert raw is not None
    end = query.index(b"\x00", 12) + 5
    assert raw[12:end] == query[12:end]


def test_any_at_an_empty_non_terminal_is_nodata(host: Host) -> None:
    response = host.ask("deep.tree.example.com", "ANY")
    assert (response.rcode(), response.answer) == (dns.rcode.NOERROR, [])
