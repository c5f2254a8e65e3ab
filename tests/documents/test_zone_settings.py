"""A change of a zone's settings reuses what is known about its records, and gives the same results."""

import pytest

from trunkline.api.resources import Resource
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.warnings import zone_warnings
from trunkline.documents.zones.zone import MANY_RECORDS, Zone, changed_names
from trunkline.snapshot.zone import compile_zone

RECORDS = [
    {"type": "NS", "data": "ns.example.net."},
    {"name": "a", "type": "CNAME", "data": "gone"},
    {"name": "b", "type": "CNAME", "data": "b"},
    {"name": "c.@", "type": "TXT", "data": ["v=spf1 a", "v=spf1 \u2013all"]},
    {"name": "d", "type": "ALIAS", "data": "cdn.example.net."},
    *({"name": f"h{number}", "type": "A", "data": "192.0.2.1"} for number in range(MANY_RECORDS)),
]
DYNAMIC = [{"name": "_acme-challenge.x", "type": "TXT", "data": "token"}]


@pytest.fixture
def stored():
    zone = Zone(name="example.com", records=RECORDS, dynamic_records=DYNAMIC)
    assert len(warnings_of(zone)) == 6
    assert zone.aliases
    assert zone.targets
    return zone


def warnings_of(zone, *others):
    return list(zone_warnings(zone, Config.of([zone, *others])))


def patched(stored, patch):
    zone, _ = Resource(Zone)._patched(stored, patch)
    return zone.with_known_records(stored)


def keys(digit):
    return ZoneKeys(name="example.com", since=0, keys=[SigningKey(private=digit * 64, public=digit * 128, made=0)])


@pytest.mark.parametrize(
    "patch",
    [
        {"dnssec": True},
        {"secondaries": ["192.0.2.53"]},
        {"ttl": 5},
        {"ttl": 5, "records": RECORDS[:2]},
        {"records": RECORDS[:2]},
        {"dynamic_records": []},
        {"dynamic_records": [{"name": "gone", "type": "A", "data": "192.0.2.1"}]},
    ],
    ids=" and ".join,
)
def test_a_patched_zone_is_like_one_that_is_read_anew(stored, patch):
    zone = patched(stored, patch)
    fresh = Zone.model_validate(stored.model_dump(mode="json") | patch)
    assert (zone, zone.contents, zone.aliases) == (fresh, fresh.contents, fresh.aliases)
    assert zone.targets == fresh.targets
    assert warnings_of(zone) == warnings_of(fresh)


def test_a_setting_leaves_the_records_unread(stored):
    zone = patched(stored, {"dnssec": True})
    assert zone.records is stored.records
    assert zone.contents is stored.contents
    assert zone.found_by_rule is stored.found_by_rule


def test_another_default_ttl_changes_the_ttls_of_records_but_not_their_data(stored):
    zone = patched(stored, {"ttl": 5})
    assert zone.found_by_rule is stored.found_by_rule
    assert set(changed_names(stored, zone)) == set(zone.contents.sets)
    assert not changed_names(stored, zone, with_ttl=False)


def test_known_warnings_about_targets_end_with_an_access_domain(stored):
    domains = [AccessDomain(name=f"{name}.example.com", pools=["web"]) for name in ("gone", "b")]
    ended = set(warnings_of(stored)) - set(warnings_of(stored, *domains))
    assert {problem.reason.code for problem in ended} == {"target_missing", "cname_loop"}


@pytest.mark.parametrize(("before", "after"), [(None, keys("1")), (keys("1"), keys("2")), (keys("1"), None)])
def test_other_keys_give_the_records_of_a_whole_compilation(stored, before, after):
    known = stored, compile_zone(stored, 1, before)
    assert compile_zone(stored, 2, after, known) == compile_zone(stored, 2, after)
