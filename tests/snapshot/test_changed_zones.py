"""A change of some records gives the same zone as compiling everything, and only these are compiled and published."""

import random
from collections import Counter
from typing import Any

import dns.message
import pytest
from dns.rdatatype import RdataType

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.records import read_dynamic_set
from trunkline.documents.zones.secondary_zone import with_dynamic_sets, with_records, with_stored_records
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.engine import Engine
from trunkline.node.loops.signing_keys import new_key
from trunkline.snapshot import zone as compiling
from trunkline.snapshot.format import encode, whole
from trunkline.snapshot.snapshot import Snapshot, difference
from trunkline.snapshot.zone import compile_zone

NAMES = ["@", "a", "b", "x.a", "y.x.a", "*.b", "z.b"]
KEYS = ZoneKeys(name="example.com", keys=(new_key(0.0),), since=0.0)
TABLE = given.table(())


def example(many: int = 0, **fields: Any) -> Zone:
    return given.zone("example.com", *(given.records(f"h{n}", "A", "192.0.2.1") for n in range(many)), **fields)


def with_random_change(zone: Zone, rng: random.Random) -> Zone:
    """The zone after an update or an edit of its document."""
    name = rng.choice(NAMES)
    data = f'"{rng.randrange(5)}"'
    owner = dns.name.from_text(name, zone.own_contents.origin)
    record = RecordSet(name=owner.to_text(), type="TXT", ttl=rng.choice([None, 60]), data=(data,))
    if rng.random() < 0.3:
        others = [record for record in zone.records if (record.name, record.type) != (name, "MX")]
        return with_records(zone, [*others, RecordSet(name=name, type="MX", data=(f"{rng.randrange(9)} m",))])
    if rng.random() < 0.4:
        return with_dynamic_sets(zone, {owner: {}})
    return with_dynamic_sets(zone, {owner: {RdataType.TXT: read_dynamic_set(zone.own_contents, zone.ttl, record)}})


@pytest.mark.parametrize("keys", [None, KEYS], ids=["unsigned", "signed"])
@pytest.mark.slow
def test_changes_in_a_row_give_the_same_zone_and_answers(keys: ZoneKeys | None) -> None:
    rng = random.Random(1)
    zone = example(40)
    engine = Engine()
    known = compile_zone(zone, 1, keys)
    snapshot = Snapshot(TABLE.client_classes, {known.origin: known})
    engine.publish(whole(snapshot), whole=True)
    for revision in range(2, 150):
        changed = with_random_change(zone, rng)
        compiled = compile_zone(changed, revision, keys, (zone, known))
        expected = compile_zone(Zone.model_validate(changed.model_dump()), revision, keys)
        assert dict(compiled.names) == dict(expected.names)
        after = Snapshot(TABLE.client_classes, {compiled.origin: compiled})
        engine.publish(difference(snapshot, after))
        anew = Engine()
        anew.publish(whole(after), whole=True)
        for name in NAMES:
            query = dns.message.make_query(dns.name.from_text(name, changed.own_contents.origin), "TXT").to_wire()
            answers = [responder.answer(query, "192.0.2.1", tcp=True) for responder in (engine, anew)]
            assert answers[0] == answers[1], (revision, name)
        zone = changed
        known = compiled
        snapshot = after


@pytest.mark.parametrize("field", ["records", "dynamic_records"])
def test_types_and_special_names_are_found_in_static_and_dynamic_records(field: str) -> None:
    plain = with_records(example(), [RecordSet(name="t", type="TXT", data=("text",))], "dynamic_records")
    assert not plain.contents.has_wildcards
    assert not plain.contents.dnames
    added = [RecordSet(name="*", type="A", data=("192.0.2.1",)), RecordSet(name="d", type="DNAME", data=("a.test.",))]
    contents = with_records(plain, [*getattr(plain, field), *added], field).contents
    assert contents.types == {RdataType.NS, RdataType.TXT, RdataType.A, RdataType.DNAME}
    assert contents.has_wildcards
    assert contents.dnames == {dns.name.from_text("d.example.com")}


def test_an_update_costs_what_it_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    zone = example(2000)
    known = compile_zone(zone, 1)
    compiled = Counter[str]()
    compile_set = compiling._record_set

    def counted(type_: RdataType, found: Any) -> Any:
        compiled[type_.name] += 1
        return compile_set(type_, found)

    monkeypatch.setattr(compiling, "_record_set", counted)
    owner = dns.name.from_text("new.example.com.")
    added = read_dynamic_set(zone.own_contents, 60, RecordSet(name="new.example.com.", type="A", data=("192.0.2.9",)))
    changed = with_dynamic_sets(zone, {owner: {RdataType.A: added}})
    after = compile_zone(changed, 2, None, (zone, known))
    assert compiled == {"A": 1, "NS": 1}
    change = difference(*(Snapshot(TABLE.client_classes, {records.origin: records}) for records in (known, after)))
    assert len(encode(change)) < 500
    compiled.clear()
    document = changed.model_dump(exclude={"dynamic_records"})
    (edited,) = with_stored_records(
        [Zone.model_validate({**document, "records": document["records"][:-1]})], Config.of([changed])
    )
    assert isinstance(edited, Zone)
    compile_zone(edited, 3, None, (changed, after))
    assert compiled == {"NS": 1}  # the others were parsed before, though all objects are new
