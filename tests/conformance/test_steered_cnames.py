"""Access domains of type CNAME, and pools of domain names, over sockets (RFC 1034, 2181)."""

import dns.rcode
import pytest

from tests.support.hosting import Host, data, is_authoritative, scope, texts

CNAME = "cname.example.com. 60 IN CNAME gtm.example.com."
GTM = "gtm.example.com. 30 IN A 198.51.100.10"

over_both = pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])


@over_both
@pytest.mark.parametrize(
    ("type", "lines"),
    [
        ("A", [CNAME, GTM]),
        ("AAAA", [CNAME]),
        ("MX", [CNAME]),
        ("TXT", [CNAME]),
        ("NS", [CNAME]),
        ("DNAME", [CNAME]),
        ("DS", [CNAME]),
        ("CNAME", [CNAME]),
        ("ANY", [CNAME]),
    ],
)
def test_steered_cname_answers_for_every_type(host: Host, type: str, lines: list[str], tcp: bool) -> None:
    response = host.ask("cname.example.com", type, subnet="10.0.0.0/24", tcp=tcp)
    assert (texts(response), response.rcode()) == (lines, dns.rcode.NOERROR)
    assert is_authoritative(response)


@pytest.mark.parametrize(("type", "count"), [("RRSIG", 1), ("NSEC", 0), ("KEY", 0)])
def test_types_allowed_beside_a_cname_come_from_the_zone(host: Host, type: str, count: int) -> None:
    assert len(host.ask("cname.example.com", type).answer) == count
    assert data(host.ask("plain-alias.example.com", type), "CNAME") == []


def test_client_without_a_steered_cname_gets_the_zone_records(host: Host) -> None:
    assert data(host.ask("half.example.com", "MX", subnet="9.0.0.0/8"), "CNAME") == ["gtm.example.com."]
    response = host.ask("half.example.com", "MX", subnet="10.0.0.0/8")
    assert (data(response, "MX"), scope(response)) == (["10 mail.example.com."], 8)
    assert host.ask("half.example.com", "A", subnet="10.0.0.0/8").answer == []


@pytest.mark.parametrize(
    ("name", "lines"),
    [
        ("all", ["second", "alias", "www"]),
        ("wild-target", ["a.wild"]),
        ("names", ["host.example.net."]),
        ("to-shut", ["shut", "www"]),
        ("leaves", ["www.elsewhere.test."]),
        ("round1", ["round2", "round1"]),
    ],
)
def test_chain_is_followed_inside_the_hosted_zones(host: Host, name: str, lines: list[str]) -> None:
    subnet = "9.0.0.0/8" if name != "names" else "10.0.0.0/8"
    targets = data(host.ask(f"{name}.example.com", subnet=subnet), "CNAME")
    assert targets == [target if target.endswith(".") else f"{target}.example.com." for target in lines]


@pytest.mark.parametrize(
    ("name", "addresses"),
    [
        ("all", ["198.51.100.10"]),
        ("wild-target", ["192.0.2.42"]),
        ("names", ["192.0.2.90"]),
        ("x.aliased", ["198.51.100.10"]),
        ("leaves", []),
        ("round1", []),
    ],
)
def test_last_name_of_the_chain_is_in_the_same_answer(host: Host, name: str, addresses: list[str]) -> None:
    assert data(host.ask(f"{name}.example.com", subnet="10.0.0.0/8")) == addresses


def test_response_code_is_that_of_the_last_name_of_a_steered_chain(host: Host) -> None:
    response = host.ask("gone.example.com", "MX")
    assert (response.rcode(), data(response, "CNAME")) == (dns.rcode.NXDOMAIN, ["nothing.example.com."])
    assert [rrset.name.to_text() for rrset in response.authority] == ["example.com."]


@pytest.mark.parametrize(
    ("name", "subnet", "length"),
    [
        # The alias is the same for all; gtm distinguishes 10/8, www 10/8 and 172.16/12.
        ("cname", "10.0.0.0/24", 8),
        ("x.aliased", "172.16.0.0/24", 12),
        # The alias distinguishes 172.16/12, gtm 10/8: the narrower scope is valid for both.
        ("choosy", "172.16.0.0/24", 12),
        ("choosy", "173.0.0.0/24", 8),
        ("choosy", "10.0.0.0/24", 8),
        ("leaves", "10.0.0.0/24", 0),
    ],
)
def test_scope_is_the_narrowest_in_the_chain(host: Host, name: str, subnet: str, length: int) -> None:
    assert scope(host.ask(f"{name}.example.com", subnet=subnet)) == length


@pytest.mark.parametrize("type", ["AAAA", "HTTPS", "MX", "CNAME"])
def test_pool_of_names_answers_other_types_for_its_clients_only(host: Host, type: str) -> None:
    by_name = host.ask("far.example.com", type, subnet="10.0.0.0/24")
    assert (data(by_name, "CNAME"), scope(by_name)) == (["x.above.example.com."], 8)
    by_address = host.ask("far.example.com", type, subnet="11.0.0.0/24")
    assert (by_address.rcode(), by_address.answer, scope(by_address)) == (dns.rcode.NOERROR, [], 8)


def test_empty_answer_of_a_name_that_is_never_an_alias_is_valid_for_all(host: Host) -> None:
    assert scope(host.ask("gtm.example.com", "AAAA", subnet="10.0.0.0/24")) == 0


def test_steered_wildcard_cname_applies_to_nonexistent_names(host: Host) -> None:
    assert data(host.ask("x.aliased.example.com", "MX"), "CNAME") == ["www.example.com."]
    assert data(host.ask("y.x.aliased.example.com", "TXT"), "TXT") == ['"the zone\'s own"']
    assert data(host.ask("exact.aliased.example.com", "TXT"), "TXT") == ['"seen"']
    assert host.ask("exact.aliased.example.com", "A").answer == []


@pytest.mark.parametrize("type", ["SOA", "NS", "A", "ANY", "CNAME", "MX"])
def test_zone_apex_keeps_its_records(host: Host, type: str) -> None:
    assert data(host.ask("example.net", type), "CNAME") == []
    assert data(host.ask("example.net", "SOA"), "SOA") != []


def test_delegation_is_not_overridden(host: Host) -> None:
    for name, cut in [("cut", "cut"), ("below.cut", "cut"), ("x.sub.cname", "sub.cname")]:
        response = host.ask(f"{name}.example.com", "A")
        assert (response.answer, is_authoritative(response)) == ([], False)
        assert [rrset.name.to_text() for rrset in response.authority] == [f"{cut}.example.com."]
    assert len(data(host.ask("cut.example.com", "DS"), "DS")) == 1


def test_names_below_a_steered_cname_come_from_the_zone(host: Host) -> None:
    assert data(host.ask("below.cname.example.com", "TXT"), "TXT") == ['"seen"']
    assert host.ask("nothing.cname.example.com").rcode() == dns.rcode.NXDOMAIN
    aliased = host.ask("deep.moving.example.com", "TXT")
    assert data(aliased, "CNAME") == ["deep.tree.example.com."]
    assert data(host.ask("moving.example.com", "DNAME"), "CNAME") == ["www.example.com."]


def test_overridden_addresses_are_not_added_to_other_answers(host: Host) -> None:
    response = host.ask("to-cname.example.com", "MX")
    assert (data(response, "MX"), response.additional) == (["10 cname.example.com."], [])


@pytest.mark.parametrize("tcp", [False, True], ids=["UDP", "TCP"])
def test_one_cname_at_a_time_in_rotation_over_udp_and_tcp(host: Host, *, tcp: bool) -> None:
    seen = [host.ask("turns.example.com", tcp=tcp) for _ in range(6)]
    assert [data(response, "CNAME") for response in seen] == [["one.test."], ["three.test."], ["two.test."]] * 2
