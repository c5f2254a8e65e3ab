"""Zones are written as every other document, but a large one again only where it has changed."""

from __future__ import annotations

import random

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.zone import MANY_RECORDS, RecordSet, Zone, changed_records
from trunkline.errors import StoreUnreadable
from trunkline.store import zone_text
from trunkline.store.document_codec import body_of, document_of
from trunkline.store.json_object import encode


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
    assert zone_text.zone_text(zone) == encode(body_of(zone))


def test_after_changes_in_a_row_only_these_are_written(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(zone_text, "PIECE", 10)
    written: list[int] = []
    write = zone_text._text
    monkeypatch.setattr(zone_text, "_text", lambda sets: (written.append(len(sets)), write(sets))[1])
    rng = random.Random(1)
    zone = given.zone("example.com", *(given.records(f"h{n}", "A", "x") for n in range(300)))
    assert zone_text.zone_text(zone) == encode(body_of(zone))
    for number in range(300):
        records = [*zone.records]
        at = rng.randrange(len(zone.records))
        records[at : at + rng.randrange(2)] = [RecordSet(name=f"n{number}", type="A", data=("x",))] * rng.randrange(2)
        zone = with_records(zone, records)
        written.clear()
        assert zone_text.zone_text(zone) == encode(body_of(zone))
        assert sum(written) <= 50


def test_reading_beside_an_earlier_version_gives_the_same_zone_and_keeps_its_objects() -> None:
    many = [given.records(f"h{n}", "A", "192.0.2.1") for n in range(MANY_RECORDS)]
    known = given.zone("example.com", *many)
    parsed = known.own_contents
    before = Config.of([known])
    updated = given.zone("example.com", *many, dynamic_records=[{"type": "TXT", "data": "x"}])
    edited = given.zone("example.com", given.records("h0", "A", "192.0.2.1", ttl=5), *many[1:], remark="edited")
    found = [document_of(Zone.kind, known.key, body_of(one), before) for one in (updated, edited)]
    assert found == [updated, edited]
    assert found[0].own_contents is parsed
    assert [len(side) for side in changed_records(known.records, found[1].records)] == [1, 1]


def test_an_unknown_field_of_a_known_record_is_refused() -> None:
    known = given.zone("example.com", *(given.records(f"h{n}", "A", "192.0.2.1") for n in range(MANY_RECORDS)))
    body = body_of(known)
    body["records"][-1]["of_a_later_release"] = True
    with pytest.raises(StoreUnreadable, match="of_a_later_release"):
        document_of(Zone.kind, known.key, body, Config.of([known]))
