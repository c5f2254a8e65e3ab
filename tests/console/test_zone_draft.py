"""Drafts of zones, before they are applied."""

from dataclasses import replace

import dns.name
import pytest
from dns.rdatatype import RdataType

from tests.console.zone_drafts import body, draft, marks
from trunkline.console.drafts.zone import RecordInput, ZoneDraft, absolute, as_number, relative
from trunkline.console.zone.new_zone import first_zone
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import read_zone_file, write_zone_file
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import text

NAME_SERVER = {"name": "@", "type": "NS", "data": "ns1.example.net."}


@pytest.mark.parametrize(
    ("name", "short", "full"),
    [
        ("www.example.com.", "www", "www.example.com"),
        ("WWW.Example.com.", "WWW", "www.example.com"),
        ("example.com.", "@", "example.com"),
        ("www", "www", "www.example.com"),
        ("@", "@", "example.com"),
        ("www.example.net.", "www.example.net.", "www.example.net"),
        ("notexample.com.", "notexample.com.", "notexample.com"),
    ],
)
def test_names_are_shown_relative_to_the_zone(name: str, short: str, full: str) -> None:
    assert (relative(name, "example.com"), absolute(name, "example.com")) == (short, full)


@pytest.mark.parametrize(
    ("typed", "read"), [("60", 60), (" 60 ", 60), ("1h", "1h"), ("", ""), ("-1", "-1"), ("²", "²"), ("٣", "٣")]
)
def test_invalid_numbers_remain_text_for_the_node_to_refuse(typed: str, read: int | str) -> None:
    assert as_number(typed) == read


def test_a_draft_keeps_the_fields_that_have_no_inputs() -> None:
    updates = [{"key": {"name": "certbot", "secret": "c2VjcmV0"}, "names": ["@"]}]
    with_updates = Zone.model_validate({**body(), "updates": updates, "ttl": 60})
    draft = ZoneDraft.of(with_updates, 7)
    assert Zone.model_validate(draft.document()).updates == with_updates.updates
    draft = replace(draft, fields={**draft.fields, "ttl": ""})
    assert Zone.model_validate(draft.document()).ttl == Zone.model_fields["ttl"].default


def test_the_key_stays_as_long_as_there_are_other_servers() -> None:
    key = {"name": "transfer", "secret": "c2VjcmV0"}
    copied = Zone.model_validate({**body(), "secondaries": ["192.0.2.53", "192.0.2.54:5353"], "tsig": key})
    draft = ZoneDraft.of(copied, 7)
    same = Zone.model_validate(draft.document())
    assert (same.secondaries, same.tsig) == (copied.secondaries, copied.tsig)
    without = replace(draft, fields={**draft.fields, "secondaries": ""})
    assert Zone.model_validate(without.document()).tsig is None


def test_an_unchanged_draft_equals_the_zone() -> None:
    zone_draft = draft()
    assert zone_draft.changes == 0
    assert Zone.model_validate(zone_draft.document()).contents == Zone.model_validate(body()).contents


def test_rows_are_added_changed_deleted_and_restored() -> None:
    added, number = draft().with_new_row(RecordInput("api", "TXT", "", '"one"\n\n "two" '))
    changed = added.with_row(2, RecordInput("www", "A", "30", "192.0.2.9")).with_row(1, None)
    assert marks(changed) == {"api TXT": "new", "www A": "changed", "ns1 A": "deleted"}
    assert changed.changes == 3
    assert changed.document()["records"] == [
        {"name": "api", "type": "TXT", "data": ['"one"', '"two"']},
        {"name": "@", "type": "NS", "data": ["ns1"]},
        {"name": "www", "type": "A", "ttl": 30, "data": ["192.0.2.9"]},
    ]
    back = changed.with_row_reset(number).with_row_reset(1).with_row_reset(2)
    assert (back.rows, back.has(number)) == (draft().rows, False)


@pytest.mark.parametrize(
    ("is_deleted", "expected"),
    [(False, ("60", "192.0.2.1\n192.0.2.2\n192.0.2.3")), (True, ("", "192.0.2.2\n192.0.2.3"))],
)
def test_a_second_row_for_a_name_and_type_joins_the_first(is_deleted: bool, expected: tuple[str, str]) -> None:
    before, number = (draft().with_row(2, None) if is_deleted else draft()).with_new_row(RecordInput())
    after, target = before.with_saved_row(number, RecordInput("WWW.example.com.", "a", "", "192.0.2.2\n192.0.2.3"))
    assert (target, after.changes) == (2, 1)
    assert (after.row(2).shown.ttl, after.row(2).shown.data) == expected


@pytest.mark.parametrize(
    ("field", "location"),
    [
        ("records.0.data.1", (3, "data")),
        ("records.2.ttl", (2, "ttl")),
        ("records.2", (2, "name")),
        ("records", None),
        ("records.3.name", None),
        ("ttl", None),
    ],
)
def test_a_problem_is_shown_at_its_row_after_rows_were_added_and_deleted(
    field: str, location: tuple[int, str] | None
) -> None:
    zone_draft = draft().with_new_row(RecordInput("new"))[0].with_row(1, None)
    assert zone_draft.locate(Problem("zone example.com", field, text("is wrong"))) == location


def test_a_problem_has_the_name_and_type_of_its_row() -> None:
    texts = {"records.2.data.0": "no", "records": "none"}
    problems = [Problem("zone example.com", field, text(message)) for field, message in texts.items()]
    zone_draft = draft()
    error = DocumentError(problems)
    assert [str(problem) for problem in zone_draft.with_row_names(error).problems] == [
        "www A: data: no",
        "zone example.com: records: none",
    ]
    assert [problem.field for problem in zone_draft.row_problems(2, error)] == ["data"]


def test_a_row_is_checked_together_with_those_of_its_name_and_the_name_servers() -> None:
    cname = {"name": "WWW", "type": "CNAME", "data": ["ns1"]}
    near = draft(cname).with_related_rows(3)
    assert [f"{row.shown.name} {row.shown.type}" for row in near.rows] == ["@ NS", "www A", "WWW CNAME"]
    assert near.locate(Problem("", "records.2", text("has a CNAME together with A"))) == (3, "name")


def test_importing_an_exported_zone_file_changes_nothing() -> None:
    text = write_zone_file(Zone.model_validate(body()))
    assert draft().with_imported(read_zone_file(text, "example.com", "it").zone, is_whole=True).changes == 0


def test_a_file_can_be_imported_into_a_zone_with_dynamic_records() -> None:
    zone = Zone(**{**body(), "dynamic_records": [{"name": "_acme", "type": "TXT", "ttl": 0, "data": ["token"]}]})
    exported = write_zone_file(zone)
    assert "; _acme 0 IN TXT token" in exported
    imported = read_zone_file(exported, "example.com", "it").zone
    assert ZoneDraft.of(zone, 7).with_imported(imported, is_whole=True).changes == 0


def test_an_imported_zone_file_replaces_all_rows() -> None:
    text = "$TTL 600\n@ NS ns1\nns1 60 A 192.0.2.9\nmail MX 10 mx\n"
    zone_draft = draft().with_imported(read_zone_file(text, "example.com", "it").zone, is_whole=True)
    assert marks(zone_draft) == {"ns1 A": "changed", "www A": "deleted", "mail MX": "new"}
    assert zone_draft.row(0).after == zone_draft.row(0).before


def test_an_added_zone_file_keeps_the_other_rows_and_the_changes_of_the_draft() -> None:
    text = "$TTL 600\n@ NS ns1\nmail MX 10 mx\nftp A 192.0.2.9\n"
    before = draft().with_row(2, RecordInput("www", "A", "", "192.0.2.7"))
    before, _ = before.with_new_row(RecordInput("FTP.example.com.", "a", "", "192.0.2.8"))
    zone_draft = before.with_imported(read_zone_file(text, "example.com", "it", is_whole=False).zone, is_whole=False)
    assert marks(zone_draft) == {"www A": "changed", "ftp A": "new", "mail MX": "new"}


def test_invalid_records_of_a_file_remain_for_the_node_to_refuse() -> None:
    text = "$TTL 60\n@ NS ns1\nns1 A 192.0.2.53\nx CNAME ns1\nx A 192.0.2.9\n"
    zone_draft = draft().with_imported(read_zone_file(text, "example.com", "it").zone, is_whole=True)
    assert {"x CNAME", "x A"} <= marks(zone_draft).keys()


@pytest.mark.parametrize(
    ("server", "address", "types"),
    [("ns.example.org.", "", ["NS"]), ("ns1", "192.0.2.53", ["NS", "A"]), ("ns1", "2001:db8::53", ["NS", "AAAA"])],
)
def test_a_new_zone_has_its_name_server_and_the_address_that_was_given(
    server: str, address: str, types: list[str]
) -> None:
    zone = first_zone("example.net", [server], [(server, address)] if address else [])
    assert ([record.type for record in zone.records], zone.contents.problems) == (types, ())


@pytest.mark.parametrize("typed", ["v=spf1 -all", 'say "hello" twice', r"C:\path", '{"key": "value"}', "a; b"])
def test_a_text_is_served_and_shown_as_it_was_typed(typed):
    record_set = RecordInput("note", "TXT", "", typed).record()
    zone = Zone.model_validate({"name": "example.com", "records": [NAME_SERVER, record_set]})
    (stored,) = zone.contents.sets[dns.name.from_text("note.example.com")][RdataType.TXT].rdatas
    assert b"".join(stored.strings).decode() == typed
    assert RecordInput.of(zone.records[-1], zone.name).data == typed
