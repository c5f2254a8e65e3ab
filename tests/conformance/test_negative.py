"""Negative answers: NXDOMAIN, NODATA, and their TTL (RFC 2308, 8020, 4592)."""

import dns.message
import dns.rcode
import dns.rdatatype
import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from tests.support.hosting import Host, change, client_table, is_authoritative, zone
from tests.support.marks import runs
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import SnapshotChange


@pytest.mark.parametrize(
    "name",
    [
        "nothing.example.com",
        "under.www.example.com",
        "under.gtm.example.com",
        "b.deep.tree.example.com",
        "y.above.example.com",
    ],
)
def test_nonexistent_name_is_nxdomain(host: Host, name: str) -> None:
    response = host.ask(name)
    assert response.rcode() == dns.rcode.NXDOMAIN
    assert is_authoritative(response)


@pytest.mark.parametrize(
    ("name", "type"),
    [
        ("mail.example.com", "TXT"),
        ("gtm.example.com", "AAAA"),
        ("gtm.example.com", "MX"),
        ("nobody.example.com", "A"),
        ("deep.tree.example.com", "A"),
        ("tree.example.com", "A"),
        ("above.example.com", "A"),
        ("star.example.com", "A"),
        ("wild.example.com", "A"),
    ],
)
def test_existing_name_without_the_type_is_nodata(host: Host, name: str, type: str) -> None:
    response = host.ask(name, type)
    assert (response.rcode(), response.answer) == (dns.rcode.NOERROR, [])
    assert is_authoritative(response)


@pytest.mark.parametrize(
    ("name", "soa"),
    [
        (
            "nothing.example.com",
            "example.com. 300 IN SOA ns1.example.com. hostmaster.example.com. 1 3600 600 86400 300",
        ),
        (
            "nothing.example.net",
            "example.net. 600 IN SOA ns1.example.com. hostmaster.example.net. 1 3600 600 86400 7200",
        ),
        ("gtm.example.com", "example.com. 300 IN SOA ns1.example.com. hostmaster.example.com. 1 3600 600 86400 300"),
    ],
)
def test_soa_has_the_negative_ttl(host: Host, name: str, soa: str) -> None:
    assert [rrset.to_text() for rrset in host.ask(name, "TXT").authority] == [soa]


def test_soa_query_returns_the_soa_ttl(host: Host) -> None:
    assert host.ask("example.com", "SOA").answer[0].ttl == 600


@pytest.mark.parametrize(
    ("name", "soa"),
    [
        ("dangling.example.com", "example.com."),
        ("toempty.example.com", "example.com."),
        ("gone.example.com", "example.com."),
        ("nothing.child.example.com", "child.example.com."),
        ("nothing.toparent.lone.example.net", "example.com."),
        ("abroad.example.com", None),
    ],
)
@pytest.mark.parametrize("tcp", [False, True], ids=["udp", "tcp"])
def test_soa_is_that_of_the_zone_of_the_last_name(host: Host, name: str, soa: str | None, tcp: bool) -> None:
    """RFC 2308 section 2.1, RFC 6604: also after aliases; outside the hosted zones the result is unknown."""
    authority = [(rrset.name.to_text(), rrset.rdtype) for rrset in host.ask(name, "MX", tcp=tcp).authority]
    assert authority == ([] if soa is None else [(soa, dns.rdatatype.SOA)])


def test_names_above_a_hosted_zone_exist_as_long_as_it_does() -> None:
    """RFC 8020: NXDOMAIN for them would deny the zone, which its parent does not delegate here."""
    soa = "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300"
    parent, first, second = (zone(origin, soa) for origin in ("test", "a.b.c.test", "other.c.test"))
    engine = Engine()

    def existing() -> list[str]:
        names = ("b.c.test", "c.test", "x.c.test")
        responses = {name: engine.answer(dns.message.make_query(name, "A").to_wire(), "127.0.0.1") for name in names}
        return [name for name, raw in responses.items() if dns.message.from_wire(raw).rcode() == dns.rcode.NOERROR]

    engine.publish(change(client_table({}), [parent, first, second], []), whole=True)
    engine.publish(change(None, [first], []))  # replaces it
    assert existing() == ["b.c.test", "c.test"]
    engine.publish(SnapshotChange(removed_zones=frozenset({first.origin})))
    assert existing() == ["c.test"]
    engine.publish(SnapshotChange(removed_zones=frozenset({second.origin})))
    assert existing() == []


labels = st.sampled_from(
    ["a", "b", "deep", "tree", "www", "nothing", "wild", "star", "above", "x", "*", "sub", "moved"]
)


@settings(
    max_examples=runs(300), deadline=None, derandomize=True, suppress_health_check=[HealthCheck.function_scoped_fixture]
)
@given(below=st.lists(labels, min_size=1, max_size=3), above=st.lists(labels, min_size=1, max_size=3))
def test_names_below_a_nonexistent_name_do_not_exist(host: Host, below: list[str], above: list[str]) -> None:
    """RFC 8020: resolvers apply a cached NXDOMAIN to all names below it."""

    def rcode(*front: str) -> dns.rcode.Rcode:
        query = dns.message.make_query(".".join([*front, "example.com"]), "TXT")
        raw = host.engine.answer(query.to_wire(), "127.0.0.1")
        assert raw is not None
        return dns.message.from_wire(raw).rcode()

    if rcode(*above) == dns.rcode.NXDOMAIN:
        assert rcode(*below, *above) == dns.rcode.NXDOMAIN
