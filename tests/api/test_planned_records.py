"""Plans say which records of zones change."""

from typing import Any

import pytest

from tests.support.given import address, domain, pool, records, zone
from trunkline.client import Client

WWW = records("www", "A", "192.0.2.1")
MAIL = records("mail", "A", "192.0.2.2", ttl=60)


@pytest.mark.parametrize(
    ("sets", "fields", "listed"),
    [
        ([WWW, MAIL], {"remark": "other"}, []),
        ([MAIL, records("WWW.example.com.", "a", "192.0.2.1", ttl=600)], {}, []),
        ([WWW, {**MAIL, "ttl": 30}], {}, ["changed mail"]),
        (
            [records("a", "TXT", "x"), records("mail", "A", "192.0.2.3")],
            {},
            ["deleted www", "changed mail", "created a"],
        ),
    ],
)
def test_record_sets_are_counted_by_their_meaning(
    gtm: Client, sets: list[dict[str, Any]], fields: dict[str, Any], listed: list[str]
) -> None:
    gtm.put(zone("example.com", WWW, MAIL))
    zones = gtm.plan([zone("example.com", *sets, **fields)]).zones
    assert [f"{record.what} {record.name.partition('.')[0]}" for zone in zones for record in zone.records] == listed
    counts = tuple(sum(one.startswith(line) for one in listed) for line in ("deleted", "created", "changed"))
    assert [(zone.deleted, zone.added, zone.changed) for zone in zones] == ([counts] if listed else [])


def test_the_default_ttl_changes_all_record_sets_without_their_own(gtm: Client) -> None:
    gtm.put(zone("example.com", WWW, MAIL))
    (found,) = gtm.plan([zone("example.com", WWW, MAIL, ttl=300)]).zones
    ttls = {record.name: (record.ttl_before, record.ttl_after) for record in found.records}
    assert ttls["www.example.com"] == (600, 300)
    assert "mail.example.com" not in ttls


def test_new_deleted_signed_and_transferred_zones_change_answers(gtm: Client) -> None:
    plain = zone("example.com", WWW, MAIL)
    assert gtm.plan([plain]).zones[0].added == len(plain.records)
    gtm.put(plain)
    assert gtm.plan_deletion("zone", "example.com").zones[0].deleted == len(plain.records)
    (signed,) = gtm.plan([zone("example.com", WWW, MAIL, dnssec=True)]).zones
    assert (signed.dnssec, signed.record_sets, signed.records) == (True, len(plain.records), ())
    assert gtm.plan([zone("example.com", WWW, MAIL, primaries=["127.0.0.1:1"])]).zones[0].transferred


def test_records_that_an_access_domain_replaces_are_marked(gtm: Client) -> None:
    gtm.apply([zone("example.com", WWW, MAIL), address("a"), pool("P", ["a"]), domain("www.example.com", ["P"])])
    (found,) = gtm.plan([zone("example.com")]).zones
    assert {record.name: record.steered for record in found.records} == {
        "mail.example.com": False,
        "www.example.com": True,
    }
