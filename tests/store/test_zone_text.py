"""Zones are written as every other document, but a large one again only where it has changed."""

import json
import random
from unittest.mock import patch

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.zone import MANY_RECORDS, RecordSet, Zone, changed_records
from trunkline.errors import EntryUnreadable, StoreUnreadable
from trunkline.store import zone_text
from trunkline.store.document_codec import document_of, stored_body_of
from trunkline.store.json_object import JsonObject, encode


@pytest.mark.parametrize(
    "zone",
    [
        given.zone("example.com"),
        Zone(name="example.com"),
        given.zone("é.example", given.records("中", "TXT", '"\\"\u2028\x01é"', "b"), remark='"', ttl=5, dnssec=True),
        given.zone(
            "example.com", given.records("w", "A", "192.0.2.1", ttl=0), dynamic_records=[{"type": "A", "data": "x"}]
        ),
    ],
)
def test_the_text_is_that_of_the_body(zone: Zone) -> None:
    assert zone_text.zone_text(zone) == encode(stored_body_of(zone))


def test_after_changes_in_a_row_only_these_are_written(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(zone_text, "CHUNK_SIZE", 10)
    written: list[int] = []
    write = zone_text._records_text
    monkeypatch.setattr(zone_text, "_records_text", lambda sets: (written.append(len(sets)), write(sets))[1])
    rng = random.Random(1)
    zone = given.zone("example.com", *(given.records(f"h{n}", "A", "x") for n in range(300)))
    assert zone_text.zone_text(zone) == encode(stored_body_of(zone))
    for number in range(300):
        records = [*zone.records]
        at = rng.randrange(len(zone.records))
        records[at : at + rng.randrange(2)] = [RecordSet(name=f"n{number}", type="A", data=("x",))] * rng.randrange(2)
        zone = with_records(zone, records)
        written.clear()
        assert zone_text.zone_text(zone) == encode(stored_body_of(zone))
        assert sum(written) <= 50


def test_reading_beside_an_earlier_version_gives_the_same_zone_and_keeps_its_objects() -> None:
    many = [given.records(f"h{n}", "A", "192.0.2.1") for n in range(MANY_RECORDS)]
    known = given.zone("example.com", *many)
    parsed = known.own_contents
    before = Config.of([known])
    updated = given.zone("example.com", *many, dynamic_records=[{"type": "TXT", "data": "x"}])
    edited = given.zone("example.com", given.records("h0", "A", "192.0.2.1", ttl=5), *many[1:], remark="edited")
    documents = [document_of(Zone.kind, known.key, stored_body_of(version), before) for version in (updated, edited)]
    assert documents == [updated, edited]
    assert documents[0].own_contents is parsed
    assert [len(side) for side in changed_records(known.records, documents[1].records)] == [1, 1]


def test_an_unknown_field_of_a_known_record_is_refused() -> None:
    known = given.zone("example.com", *(given.records(f"h{n}", "A", "192.0.2.1") for n in range(MANY_RECORDS)))
    body = stored_body_of(known)
    body["records"][-1]["of_a_later_release"] = True
    with pytest.raises(StoreUnreadable, match="of_a_later_release"):
        document_of(Zone.kind, known.key, body, Config.of([known]))


def test_of_a_stored_text_only_the_changed_chunks_are_parsed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(zone_text, "CHUNK_SIZE", 10)
    rng = random.Random(2)
    zone = given.zone("example.com", *(given.records(f"h{n}", "A", "x") for n in range(2 * MANY_RECORDS)))
    for number in range(30):
        records = [*zone.records]
        for _ in range(2):
            at = rng.randrange(len(records) + 1)
            added = [RecordSet(name=f"n{number}", type="TXT", data=('NaN {"data":[',))] * rng.randrange(2)
            records[at : at + rng.randrange(2)] = added
        dynamic = (RecordSet(type="TXT", data=("x",)), zone.records[0])[: number % 3]
        wanted = zone.model_copy(update={"records": tuple(records), "dynamic_records": dynamic, "ttl": number + 1})
        text = encode(stored_body_of(wanted))
        with patch.object(json, "loads", wraps=json.loads) as parse:
            parsed = zone_text.zone_of(JsonObject(text), zone)
        assert parsed == wanted
        assert sum(len(call.args[0]) for call in parse.call_args_list) < len(text) / 10
        zone = parsed


def test_a_damaged_text_of_a_large_zone_is_named() -> None:
    zone = given.zone("example.com", *(given.records(f"h{n}", "A", "x") for n in range(MANY_RECORDS)))
    body = JsonObject(zone_text.zone_text(zone).replace('"records":', '"records"'), ("zone", "example.com"))
    with pytest.raises(EntryUnreadable, match=r"zone example\.com is not JSON"):
        zone_text.zone_of(body, zone)
