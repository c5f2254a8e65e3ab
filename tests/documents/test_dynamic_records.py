"""Zones whose records tools may change: who may change which, and what documents then keep."""

from typing import Any

import dns.name
import pytest
from dns.rdatatype import RdataType

from tests.support import given
from trunkline.control.writes.differences import changed_fields
from trunkline.documents.editing.differences import field_changes
from trunkline.documents.reading.read import read_data
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.secrets import body_without_secrets, with_stored_secrets, without_secrets
from trunkline.documents.zones.secondary_zone import unused_records, with_dynamic_sets, with_stored_records
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import keep_fields, read_zone_file, write_zone_file
from trunkline.errors import DocumentError

KEY = {"name": "certbot", "secret": "c2VjcmV0"}
TOKEN = given.records("_acme-challenge.www.example.com.", "TXT", '"token"', ttl=60)


def zone(*sets: dict[str, Any], **fields: Any) -> Zone:
    return given.zone("example.com", given.records("ns1", "A", "192.0.2.53"), *sets, updates=[{"key": KEY}], **fields)


@pytest.mark.parametrize(
    ("names", "covered", "others"),
    [
        ([], ["example.com", "www.example.com"], []),
        (["@"], ["example.com", "www.example.com"], []),
        (["www"], ["www.example.com", "a.WWW.example.com"], ["example.com", "other.example.com"]),
        (["www.example.com."], ["www.example.com"], ["example.com"]),
        (
            ["_acme-challenge.*"],
            ["_acme-challenge.example.com", "_acme-challenge.a.b.example.com", "x._acme-challenge.a.example.com"],
            ["example.com", "a.example.com"],
        ),
        (["*"], ["example.com", "www.example.com"], []),
        (["a", "b"], ["a.example.com", "b.example.com"], ["c.example.com"]),
    ],
)
def test_a_key_may_change_its_names_and_all_below(names: list[str], covered: list[str], others: list[str]) -> None:
    (permission,) = given.zone("example.com", updates=[{"key": KEY, "names": names}]).updates
    origin = dns.name.from_text("example.com")
    assert all(permission.covers(dns.name.from_text(one), origin) for one in covered)
    assert not any(permission.covers(dns.name.from_text(one), origin) for one in others)


@pytest.mark.parametrize(
    ("types", "allowed", "refused"),
    [
        ([], [RdataType.A, RdataType.TXT, RdataType.CAA], [RdataType.NS, RdataType.DS, RdataType.SOA, RdataType.CDS]),
        (["txt"], [RdataType.TXT], [RdataType.A]),
        (["NS", "A"], [RdataType.NS, RdataType.A], [RdataType.TXT]),
    ],
)
def test_a_key_may_change_its_types(types: list[str], allowed: list[RdataType], refused: list[RdataType]) -> None:
    (permission,) = given.zone("example.com", updates=[{"key": KEY, "types": types}]).updates
    assert all(map(permission.allows, allowed))
    assert not any(map(permission.allows, refused))


@pytest.mark.parametrize(
    ("updates", "field", "message"),
    [
        ([{"names": ["www"]}], "updates.0.key", "is missing"),
        ([{"key": KEY, "types": ["TEXT"]}], "updates.0.types.0", "TEXT"),
        ([{"key": KEY, "types": ["SOA"]}], "updates.0.types.0", "the node creates them itself"),
    ],
)
def test_an_invalid_permission_is_reported(updates: list[dict[str, Any]], field: str, message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_data({"zones": [{"name": "example.com", "updates": updates}]})
    (problem,) = refused.value.problems
    assert (problem.field, message in str(problem)) == (field, True), problem


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"updates": [{"key": KEY, "names": ["www.example.com"]}]}, "updates.0.names.0: "),
        ({"updates": [{"key": KEY, "names": ["www.example.net."]}]}, "updates.0.names.0: "),
        ({"updates": [{"key": KEY}, {"key": {**KEY, "secret": "b3RoZXI="}}]}, "updates.1.key: another TSIG key"),
        ({"updates": [{"key": KEY}], "primaries": ["192.0.2.1"]}, "updates: the records of this zone come from"),
        ({"dynamic_records": [given.records("ns1", "CNAME", "www")]}, "delete-dynamic ns1.example.com"),
    ],
)
def test_combinations_are_checked(fields: dict[str, Any], expected: str) -> None:
    (problem,) = given.problems(given.zone("example.com", given.records("ns1", "A", "192.0.2.53"), **fields))
    assert expected in problem


def test_both_kinds_of_records_are_answered() -> None:
    present = zone(given.records("_acme-challenge.www", "TXT", "static", ttl=300), dynamic_records=[TOKEN])
    found = present.contents.sets[dns.name.from_text("_acme-challenge.www.example.com")][RdataType.TXT]
    assert (found.ttl, [rdata.to_text() for rdata in found.rdatas]) == (60, ['"static"', '"token"'])
    assert given.problems(present) == []


def test_a_mistake_in_the_static_records_is_not_blamed_on_dynamic_ones() -> None:
    static = given.records("www", "CNAME", "@"), given.records("www", "TXT", "static")
    with_dynamic = zone(*static, dynamic_records=[given.records("www", "TXT", "dynamic")])
    assert given.problems(with_dynamic) == given.problems(zone(*static))


def test_deleting_a_dynamic_record_ends_its_conflict() -> None:
    conflicting = zone(dynamic_records=[given.records("ns1", "CNAME", "www")])
    assert given.problems(conflicting)
    assert given.problems(with_dynamic_sets(conflicting, {dns.name.from_text("ns1.example.com"): {}})) == []


def test_a_dname_outlasts_a_dynamic_update() -> None:
    before = zone(given.records("old", "DNAME", "example.net."), dynamic_records=[TOKEN])
    assert before.contents.dnames == {dns.name.from_text("old.example.com")}
    after = with_dynamic_sets(before, zone(dynamic_records=[given.records("new", "TXT", "x")]).dynamic_contents.sets)
    assert after.contents.dnames == before.contents.dnames


def test_records_in_the_document_of_a_copied_zone_cause_a_warning() -> None:
    stored = given.zone("example.com", primaries=["192.0.2.54"])
    written = given.zone("example.com", given.records("www", "A", "192.0.2.1"), primaries=["192.0.2.54"])
    (warning,) = unused_records([written], given.config(stored))
    assert (warning.field, warning.reason.code) == ("records", "records_of_primaries")


def test_a_document_without_them_keeps_the_stored_dynamic_records() -> None:
    stored = zone(dynamic_records=[TOKEN])
    other = given.records("old", "TXT", "old")
    config = given.config(stored)
    assert with_stored_records([zone()], config) == [stored]
    assert with_stored_records([zone(dynamic_records=[other])], config) == [stored]
    assert unused_records([zone(), stored], config) == ()
    (warning,) = unused_records([zone(dynamic_records=[other])], config)
    assert "dynamic_records: records from dynamic updates are kept as stored" in str(warning)
    assert with_stored_records([stored], given.config()) == [stored]


def test_records_that_no_key_may_change_cause_a_warning() -> None:
    (warning,) = given.warnings(zone(dynamic_records=[TOKEN]).model_copy(update={"updates": ()}))
    assert "delete-dynamic _acme-challenge.www.example.com" in warning


def test_a_zone_file_has_dynamic_records_as_comments_and_its_import_keeps_them() -> None:
    stored = zone(dynamic_records=[TOKEN])
    text = write_zone_file(stored)
    assert '; _acme-challenge.www.example.com. 60 IN TXT "token"' in text
    assert keep_fields(read_zone_file(text, "example.com", "a file").zone, stored) == stored
    changed = keep_fields(read_zone_file(f"{text}www 60 IN A 192.0.2.1\n", "example.com", "a file").zone, stored)
    assert (changed.updates, changed.dynamic_records) == (stored.updates, stored.dynamic_records)


def test_secrets_are_hidden_and_restored_by_the_name_of_the_key() -> None:
    other = {"key": {"name": "dhcp", "secret": "b3RoZXI="}}
    stored = given.zone("example.com", updates=[{"key": KEY}, other])
    hidden = without_secrets(stored)
    assert isinstance(hidden, Zone)
    assert [update.key.secret for update in hidden.updates] == [HIDDEN, HIDDEN]
    assert body_without_secrets("zone", stored.model_dump()) == hidden.model_dump()
    reversed_keys = hidden.model_copy(update={"updates": hidden.updates[::-1]})
    (restored,) = with_stored_secrets([reversed_keys], given.config(stored))
    assert isinstance(restored, Zone)
    assert restored.updates == stored.updates[::-1]
    with pytest.raises(DocumentError, match=r"updates\.0\.key\.secret"):
        with_stored_secrets([hidden], given.config(given.zone("example.com")))


def test_differences_name_the_records_and_hide_secrets() -> None:
    before = given.zone("example.com")
    after = given.zone("example.com", updates=[{"key": KEY}], dynamic_records=[TOKEN])
    assert changed_fields(before, after) == ("updates", "+ _acme-challenge.www.example.com TXT")
    shown = str(field_changes(before, after))
    assert "_acme-challenge.www.example.com TXT" in shown
    assert KEY["secret"] not in shown
