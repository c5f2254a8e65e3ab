"""Which flattened addresses and ALIAS records are accepted, and the messages for the others."""

import pytest
from pydantic import ValidationError

from tests.support import given
from trunkline.documents.host import Host

CDN = "shop.cdn.example.net"
ZONE = given.zone()


def alias(name, *targets):
    return given.records(name, "ALIAS", *targets)


def flattened_at(name, endpoint):
    return [
        given.address(name, endpoint, flatten=True),
        given.pool(name, [name]),
        given.domain(name, [name]),
    ]


def test_a_flattened_name_can_be_at_the_apex_beside_ip_addresses_in_pools_of_both_types():
    documents = [
        given.address("cdn", CDN, flatten=True),
        given.address("origin"),
        given.pool("Four", ["cdn", "origin"]),
        given.pool("Six", ["cdn"], type="IPv6"),
        given.domain("example.com", ["Four"]),
        given.domain("example.com", ["Six"], type="AAAA"),
    ]
    assert given.problems(ZONE, documents) == []
    config = given.config(ZONE, documents)
    assert config.hosts_of(config.flattened["cdn"]) == (Host(CDN, "A"), Host(CDN, "AAAA"))
    assert config.changed([given.address("cdn", CDN)], (), 2).flattened == {}


def test_an_ip_address_cannot_be_flattened():
    with pytest.raises(ValidationError, match="only a domain name can be flattened"):
        given.address("origin", flatten=True)


@pytest.mark.parametrize(
    ("documents", "message"),
    [
        ([given.address("cdn", CDN), given.pool("P", ["cdn"])], "set `flatten: true` on the address"),
        ([given.address("cdn", CDN, flatten=True), given.pool("P", ["cdn"], type="domain")], "to IPv4 or IPv6"),
        ([ZONE, *flattened_at("example.com", "example.com")], "example.com is the access domain itself"),
        (
            [
                given.zone("example.com", given.records("www", "CNAME", "@")),
                *flattened_at("example.com", "www.example.com"),
            ],
            "www.example.com leads back to example.com",
        ),
        (
            [given.zone("example.com", alias("www", "@")), *flattened_at("example.com", "www.example.com")],
            "www.example.com leads back to example.com",
        ),
        ([given.zone("example.com", alias("@", "@"))], "leads back to that name"),
        ([given.zone("example.com", alias("@", "www"), given.records("www", "CNAME", "@"))], "through www.example.com"),
        (
            [
                given.zone("example.com", alias("@", "example.org.")),
                given.zone("example.org", alias("@", "example.com.")),
            ],
            "through example.org",
        ),
        ([given.zone("example.com", alias("@", f"{CDN}.", "other.example.net."))], "has 2 ALIAS records"),
        ([given.zone("example.com", alias("@", "192.0.2.1."))], "192.0.2.1 is not a host name"),
        ([given.zone("example.com", alias("@", "192.0.2.1"))], ": 192.0.2.1 is not a host name"),
        ([given.zone("example.com", alias("@", f"https://{CDN}/"))], f": https://{CDN}/ is not a host name"),
        ([given.zone("example.com", alias("@", "*.example.net."))], "is not a host name"),
        ([given.zone("example.com", alias("@", "."))], "is not a host name"),
        ([given.zone("example.com", alias("@", "www.example.com"))], "final dot"),
        ([given.zone("example.com", alias("www", f"{CDN}."), given.records("www", "CNAME", "@"))], "ALIAS"),
        ([given.zone("example.com", given.records("@", "CNAME", f"{CDN}."))], "change the type to ALIAS"),
    ],
)
def test_mistakes_are_refused_with_a_remedy(documents, message):
    assert message in "\n".join(given.problems(documents))


@pytest.mark.parametrize("type_", ["ALIAS", "alias", "ANAME", "TYPE65401"])
def test_an_alias_answers_for_both_types(type_):
    zone = given.zone("example.com", given.records("@", type_, "Shop.CDN.example.net.", ttl=30))
    aliases = {key: (record.host, record.ttl) for key, record in given.config(zone).aliases.items()}
    assert aliases == {"example.com/A": (Host(CDN, "A"), 30), "example.com/AAAA": (Host(CDN, "AAAA"), 30)}


def test_an_alias_does_not_answer_for_a_name_of_another_hosted_zone():
    assert (
        given.config(given.zone("example.com", alias("shop", f"{CDN}.")), given.zone("shop.example.com")).aliases == {}
    )


@pytest.mark.parametrize(
    ("records", "message"),
    [
        ([alias("@", f"{CDN}."), given.records("@", "A", "192.0.2.1")], "its ALIAS record is not used for that type"),
        ([alias("@", CDN)], "shop.cdn.example.net.example.com"),
        ([given.records("shop", "ANAME", "ns1.@")], "ns1.@"),
    ],
)
def test_an_alias_that_will_not_work_as_meant_gets_a_warning(records, message):
    zone = given.zone("example.com", given.records("ns1", "A", "192.0.2.53"), *records)
    assert message in "\n".join([*given.problems(zone)] or given.warnings(zone))
