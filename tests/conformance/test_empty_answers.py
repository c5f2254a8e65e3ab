"""An answer that is NODATA on purpose: it hides the zone's records, and is cached no longer than the name's TTL."""

import dns.message
import dns.rcode
import pytest
from dns.rdatatype import RdataType

from tests.conformance.signing import NXNAME, Validator, listed_types, make_key, signed
from tests.support.hosting import answer, change, client_table, group, is_authoritative, steered, texts, zone
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Answer, Draw

EMPTY = Answer(Draw.EMPTY, ())
RECORDS = """
@ 600 SOA ns1 hostmaster 1 3600 600 86400 300
www 60 AAAA 2001:db8::9
only 60 AAAA 2001:db8::9
alias 60 CNAME www
"""
ZONE = signed(zone("example.com", RECORDS), make_key())
STEERED = [
    steered("www.example.com", answer(group("192.0.2.1")), plan=(0,)),
    steered("www.example.com", EMPTY, plan=(0,), type="AAAA", ttl=20),
    steered("only.example.com", EMPTY, plan=(0,), type="AAAA", ttl=900),
    steered("*.wild.example.com", EMPTY, plan=(0,), type="AAAA", ttl=20),
    steered("cname.example.com", EMPTY, plan=(0,), type="CNAME", ttl=20),
    steered("six.example.com", EMPTY, plan=(0,)),
    steered("six.example.com", answer(group("2001:db8::1")), plan=(0,), type="AAAA"),
]


def ask(label: str, type: str, *, dnssec: bool = False) -> dns.message.Message:
    engine = Engine()
    engine.publish(change(client_table({}), [ZONE], STEERED), whole=True)
    query = dns.message.make_query(f"{label}.example.com", type, want_dnssec=dnssec)
    return dns.message.from_wire(engine.answer(query.to_wire(), "127.0.0.1", tcp=True) or b"")


@pytest.mark.parametrize("dnssec", [False, True], ids=["plain", "signed"])
@pytest.mark.parametrize(
    ("label", "type", "ttl"),
    [
        ("www", "AAAA", 20),
        ("alias", "AAAA", 20),
        ("any.wild", "AAAA", 20),
        ("cname", "A", 20),
        ("cname", "CNAME", 20),
        ("only", "AAAA", 300),
        ("only", "ANY", 300),
    ],
)
def test_it_is_nodata_with_the_lower_ttl(label: str, type: str, ttl: int, dnssec: bool) -> None:
    response = ask(label, type, dnssec=dnssec)
    assert (response.rcode(), is_authoritative(response)) == (dns.rcode.NOERROR, True)
    assert {rrset.rdtype for rrset in response.answer} <= {RdataType.CNAME, RdataType.RRSIG}
    assert bool(response.answer) == (label == "alias")
    assert response.authority[0].rdtype == RdataType.SOA
    assert {rrset.ttl for rrset in response.authority} == {ttl}
    if dnssec:
        Validator(ZONE).check(response)


def test_its_proof_does_not_deny_the_other_ip_version() -> None:
    (proof,) = [rrset for rrset in ask("www", "AAAA", dnssec=True).authority if rrset.rdtype == RdataType.NSEC]
    assert listed_types(proof) & {RdataType.A, RdataType.AAAA, NXNAME} == {RdataType.A}


def test_a_query_for_any_type_gets_the_other_ip_version() -> None:
    assert texts(ask("six", "ANY")) == ["six.example.com. 60 IN AAAA 2001:db8::1"]
