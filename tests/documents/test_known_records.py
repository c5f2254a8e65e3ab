"""Records of a large zone that were parsed before are not parsed again, with the same result."""

from dns.name import Name
from hypothesis import given
from hypothesis import strategies as st

from tests.support import given as build
from trunkline.documents.zones.records import NamedSets, read_records
from trunkline.documents.zones.zone import MANY_RECORDS, RecordSet, Zone, changed_names

SETS = [
    RecordSet.model_validate(build.records(name, type_, data))
    for name in ("@", "www", "WWW", "b.example.com", "c")
    for type_, data in (("NS", "ns1"), ("A", "192.0.2.1"), ("A", "192.0.2.2"), ("A", "invalid"), ("CNAME", "www"))
]
RECORDS = st.lists(st.sampled_from(SETS), max_size=8)


@given(RECORDS, RECORDS)
def test_known_records_change_no_result(before: list[RecordSet], after: list[RecordSet]) -> None:
    known = read_records("example.com", 60, before)
    assert read_records("example.com", 60, after, known) == read_records("example.com", 60, after)


@given(RECORDS, RECORDS, RECORDS, RECORDS, st.sampled_from([600, 60]))
def test_a_zone_that_shares_records_is_equal_and_its_changed_names_are_complete(
    own: list[RecordSet], dynamic: list[RecordSet], added: list[RecordSet], updated: list[RecordSet], ttl: int
) -> None:
    many = tuple(RecordSet(name=f"h{number}", type="A", data=("192.0.2.1",)) for number in range(20))
    before = Zone(name="example.com", records=(SETS[0], *many, *own[:2]), dynamic_records=tuple(dynamic[:1]))
    sent = Zone(name="example.com", ttl=ttl, records=(SETS[0], *added[:2], *many), dynamic_records=tuple(updated[:1]))
    sent = Zone.model_validate(sent.model_dump())
    old = before.contents.sets
    after = sent.with_known_records(before)
    assert (after, after.contents) == (sent, sent.contents)
    new = sent.contents.sets

    def served(sets: NamedSets, name: Name) -> object:
        return {type_: (record_set.ttl, record_set.rdatas) for type_, record_set in sets.get(name, {}).items()}

    assert {name for name in {*old, *new} if served(old, name) != served(new, name)} <= {*changed_names(before, after)}


def test_large_zone_keeps_the_parsed_data_of_unchanged_records() -> None:
    many = tuple(build.records(f"h{number}", "A", "192.0.2.1") for number in range(MANY_RECORDS))
    before = build.zone("example.com", *many)
    after = build.zone("example.com", build.records("new", "A", "192.0.2.1"), *many)
    old, new = (_data_by_name(zone) for zone in (before, after))
    assert len(new) == len(old) + 1
    assert all(new[name] is data for name, data in old.items())


def _data_by_name(zone: Zone) -> dict[str, object]:
    return {
        name.to_text(): record_set.rdatas for name, types in zone.contents.sets.items() for record_set in types.values()
    }
