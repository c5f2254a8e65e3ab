"""Warnings about records whose host is an alias, and about records that lead clients past an access domain."""

from typing import Any

import pytest

from tests.support import given
from tests.support.given import address, config, domain, pool, records, warnings
from trunkline.documents.document import Document
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.zone import Zone


def zone(*sets: dict[str, Any], name: str = "example.com") -> Zone:
    return given.zone(name, *sets, records("ns1", "A", "192.0.2.53"))


MEMBERS: list[Document] = [
    address("four"), pool("Four", ["four"]),
    address("six", "2001:db8::1"), pool("Six", ["six"], type="IPv6"),
    address("name", "edge.example.net"), pool("Names", ["name"], type="domain"),
]  # fmt: skip
WWW = domain("www.example.com", ["Four"])
WWW_SIX = domain("www.example.com", ["Six"], type="AAAA")
MAIL_ALIAS = domain("mail.example.com", ["Names"], type="CNAME")
MX = records("@", "MX", "10 mail.example.com.")
CNAME = records("mail", "CNAME", "relay.example.net.")
SHARES = domain("www.example.com", ["Four", "Names"], policy="weight")

CASES: dict[str, tuple[list[Document], list[str]]] = {
    "hints": (
        [zone(records("www", "HTTPS", "1 . ipv4hint=192.0.2.1 ipv6hint=2001:db8::1")), WWW],
        ["www.example.com/A: name: the ipv4hint in the HTTPS record of www.example.com is not steered", "the ipv6hint"],
    ),
    "each hint at the access domain of its type": (
        [zone(records("www", "HTTPS", "1 . ipv4hint=192.0.2.1 ipv6hint=2001:db8::1")), WWW, WWW_SIX],
        ["/A: name: the ipv4hint", "/AAAA: name: the ipv6hint"],
    ),
    "a hint at another name, behind a CNAME": (
        [zone(records("_dns", "SVCB", "1 web ipv4hint=192.0.2.1"), records("web", "CNAME", "www")), WWW],
        ["the ipv4hint in the SVCB record of _dns.example.com"],
    ),
    "a hint in another zone, for a wildcard": (
        [zone(), zone(records("@", "HTTPS", "1 a.example.com. ipv4hint=192.0.2.1"), name="example.org"),
         domain("*.example.com", ["Four"])],
        ["*.example.com/A: name: the ipv4hint in the HTTPS record of example.org"],
    ),
    "a hint for a host that is not steered": ([zone(records("ns1", "HTTPS", "1 . ipv4hint=192.0.2.53")), WWW], []),
    "a hint behind CNAMEs in a circle": (
        [zone(records("@", "HTTPS", "1 a ipv4hint=192.0.2.1"), records("a", "CNAME", "a")), WWW],
        ["the CNAME of a.example.com leads back"],
    ),
    "a hint that a steered CNAME hides": (
        [zone(records("mail", "HTTPS", "1 . ipv4hint=192.0.2.1")), MAIL_ALIAS], ["while it is enabled it hides HTTPS"],
    ),
    "HTTPS without hints": ([zone(records("www", "HTTPS", "1 . alpn=h2")), WWW], []),
    "HTTPS with another host": (
        [zone(records("www", "HTTPS", "0 edge.example.net.")), WWW, WWW_SIX],
        ["/A: name: the HTTPS record of www.example.com sends browsers to edge.example.net"],
    ),
    "HTTPS with a steered host": (
        [zone(records("www", "HTTPS", "1 h3 alpn=h3")), WWW, domain("h3.example.com", ["Four"])], [],
    ),
    "AAAA beside A": (
        [zone(records("www", "AAAA", "2001:db8::1")), WWW], ["the AAAA record of www.example.com is not steered"],
    ),
    "A beside AAAA": ([zone(records("www", "A", "192.0.2.1")), WWW_SIX], ["the A record of www.example.com is not"]),
    "AAAA that an access domain replaces": ([zone(records("www", "AAAA", "2001:db8::1")), WWW, WWW_SIX], []),
    "AAAA whose access domain is disabled": (
        [zone(records("www", "AAAA", "2001:db8::1")), WWW, WWW_SIX.model_copy(update={"enabled": False})],
        ["the AAAA record"],
    ),
    "MX to a CNAME record": (
        [zone(MX, CNAME)], ["records.1.data.0: the MX of example.com points to mail.example.com, which is an alias"],
    ),
    "SRV to a wildcard CNAME": (
        [zone(records("_sip._udp", "SRV", "0 0 5060 a.b"), records("*.b", "CNAME", "ns1"))], ["the SRV of _sip._udp"],
    ),
    "a delegation to a name below a DNAME": (
        [zone(records("sub", "NS", "ns.old"), records("old", "DNAME", "example.net."))], ["the NS of sub.example.com"],
    ),
    "the zone's own name server, once": (
        [given.zone("example.com", records("ns1", "CNAME", "ns.example.net."))], ["the name server ns1.example.com is"],
    ),
    "MX to a CNAME in another zone": ([zone(CNAME), zone(MX, name="example.org")], ["zone example.org: records.1"]),
    "MX to an access domain of type CNAME": (
        [zone(MX), MAIL_ALIAS], ["pools.0.pool: it can answer with a CNAME, but the MX of example.com points to it"],
    ),
    "many MX records": (
        [zone(MX, records("a", "MX", "1 mail"), records("b", "MX", "1 mail")), MAIL_ALIAS],
        ["the MX of example.com and of 2 other names points"],
    ),
    "a CNAME after a failover": (
        [zone(MX), domain("mail.example.com", ["Four", "Names"], policy="sequence")],
        ["Names will never be used", "pools.1.pool: it can answer"],
    ),
    "a CNAME when all is down": (
        [zone(MX), domain("*.example.com", ["Four"], all_down="records", all_down_records=["relay.example.net"])],
        ["*.example.com/A: all_down_records: it can answer"],
    ),
    "a host that hides the wildcard": (
        [zone(MX, records("mail", "A", "192.0.2.25")), domain("*.example.com", ["Names"])], [],
    ),
    "MX to addresses that hide a wildcard CNAME": (
        [zone(MX, records("*", "CNAME", "ns1")), domain("mail.example.com", ["Four"])], [],
    ),
    "a pool of names for A": ([zone(), domain("www.example.com", ["Names"])], []),
    "a CNAME for a share": ([zone(), SHARES], ["policy: only a share of the queries gets a CNAME"]),
    "a CNAME for a share, and for AAAA": ([zone(), SHARES, domain("www.example.com", ["Names"], type="AAAA")], []),
}  # fmt: skip
"""Documents, and a part of each warning."""


@pytest.mark.parametrize("case", CASES)
def test_each_record_has_its_warning_with_a_remedy(case: str) -> None:
    documents, expected = CASES[case]
    messages = warnings(MEMBERS, documents)
    assert len(messages) == len(expected), messages
    for message, part in zip(messages, expected, strict=True):
        assert part in message
        assert message.endswith(")")


@pytest.mark.parametrize(
    ("documents", "changed"),
    [
        ([zone(), MAIL_ALIAS], ("zone", "example.org")),
        ([zone(), MAIL_ALIAS], ("pool", "Names")),
        ([zone(CNAME)], ("zone", "example.org")),
        ([zone(CNAME)], ("zone", "example.com")),
    ],
)
def test_a_change_at_either_end_causes_the_warning(documents: list[Document], changed: tuple[str, str]) -> None:
    (warning,) = warn(config(MEMBERS, documents, zone(MX, name="example.org")), [changed])
    assert "the MX of example.org" in warning.message
