"""The format of changes for the engine: equal changes give equal bytes, with each plan once."""

import struct
import sys
from array import array
from dataclasses import replace

import pytest

from trunkline.errors import SnapshotUnreadable
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.snapshot.format import encode, whole
from trunkline.snapshot.snapshot import (
    MAX_NAMES_PER_STEP,
    Answer,
    Draw,
    Group,
    Limits,
    Plan,
    RecordSet,
    ServerOptions,
    Snapshot,
    SnapshotChange,
    Steered,
    ZoneKey,
    ZoneRecords,
)

TABLE = ClientClasses(
    2, Ranges(32, array("I", [0, 7]), array("H", [0, 1])), Ranges(128, array("Q", [0, 0]), array("H", [0]))
)
ZONE = ZoneRecords(b"\x01z\x00", {b"\x01z\x00": (RecordSet(16, 60, (b"\x01a",)),), b"\x01b\x01z\x00": ()})


def steered(letter: str, plan: Plan) -> Steered:
    group = Group(Draw.WEIGHT, (b"\x01\x02\x03\x04", b"\x05\x06\x07\x08"), (3, 1))
    return Steered(
        b"\x01" + letter.encode() + b"\x01z\x00", 1, 60, plan, (Answer(Draw.ALL, (group,)), Answer(Draw.ALL, ()))
    )


def put(*entries: Steered) -> SnapshotChange:
    return SnapshotChange(steered={entry.key: entry for entry in entries})


def test_a_message_begins_with_magic_number_version_and_length() -> None:
    encoded = encode(SnapshotChange(removed_zones=frozenset({b"\x01z\x00"})))
    assert struct.unpack_from("<4sHHQ", encoded) == (b"TKLN", 2, 0, len(encoded) - 16)
    assert encoded[16:] == b"\x02\x03\x01z\x00"


def test_the_same_change_gives_the_same_bytes_in_any_order() -> None:
    a = steered("a", Plan((0, 1)))
    b = steered("b", Plan((1, 0)))
    backwards = ZoneRecords(ZONE.origin, dict(reversed(ZONE.names.items())))
    change = SnapshotChange(TABLE, {ZONE.origin: ZONE}, steered={a.key: a, b.key: b})
    two = SnapshotChange(TABLE, {ZONE.origin: backwards}, steered={b.key: b, a.key: a})
    assert encode(change) == encode(two)


def test_a_name_with_only_another_plan_has_no_answers_in_the_change() -> None:
    a = steered("a", Plan((0, 1)))
    plan = b"\x05\x02\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x01\x00\x07default"
    assert (
        encode(SnapshotChange(plan_changes={a.key: a.plan}))[16:]
        == plan + b"\x09\x05\x01a\x01z\x00\x01\x00\x00\x00\x00\x00"
    )


def test_an_equal_plan_is_written_once() -> None:
    plan = b"\x05\x02\x00\x00\x00\x00\x00\x01\x00"
    entries = [steered(letter, Plan((0, 1))) for letter in "abc"]
    assert encode(put(*entries)).count(plan) == 1


def test_arrays_of_any_width_give_the_same_bytes() -> None:
    wide = ClientClasses(
        2, Ranges(32, array("Q", [0, 7]), array("L", [0, 1])), Ranges(128, array("Q", [0, 0]), array("I", [0]))
    )
    assert encode(SnapshotChange(wide)) == encode(SnapshotChange(TABLE))


def test_the_class_of_private_addresses_follows_the_table() -> None:
    assert (
        encode(SnapshotChange(replace(TABLE, private=1)))[16:] == encode(SnapshotChange(TABLE))[16:] + b"\x0a\x01\x00"
    )


def test_the_keys_of_a_zone_follow_its_records() -> None:
    keys = (ZoneKey(258, b"p" * 32, b"q" * 64), ZoneKey(3, b"r" * 32, b"s" * 64))
    signed = replace(ZONE, keys=keys)
    step = b"\x0b\x03\x01z\x00\x02" + b"\x02\x01" + b"p" * 32 + b"q" * 64 + b"\x03\x00" + b"r" * 32 + b"s" * 64
    before = encode(SnapshotChange(zones={ZONE.origin: ZONE}))
    assert encode(SnapshotChange(zones={ZONE.origin: signed}))[16:] == before[16:] + step


def test_a_private_key_is_not_shown() -> None:
    assert repr(replace(ZONE, keys=(ZoneKey(3, b"secret", b""),))).endswith("keys=(ZoneKey(tag=3),))")


def test_a_full_snapshot_is_the_change_from_an_empty_one() -> None:
    entry = steered("a", Plan((0, 1)))
    server_options = ServerOptions(version=b"1")
    limits = Limits(identical=7)
    snapshot = Snapshot(TABLE, {ZONE.origin: ZONE}, {entry.key: entry}, server_options, limits)
    same = SnapshotChange(
        TABLE, {ZONE.origin: ZONE}, steered={entry.key: entry}, server_options=server_options, limits=limits
    )
    assert whole(snapshot) == same


def test_server_options_are_written_when_they_change() -> None:
    server_options = ServerOptions(
        b"n", b"vv", b"", (b"1" * 16, b"2" * 16), tcp_idle=100, extended_errors=True, query_log=300
    )
    step = b"\x07\x01\x64\x00\x2c\x01\x00\x00\x02" + b"1" * 16 + b"2" * 16 + b"\x01n\x02vv\x00"
    assert encode(SnapshotChange(server_options=server_options))[16:] == step
    assert encode(SnapshotChange())[16:] == b""


def test_limits_are_written_when_they_change() -> None:
    limits = Limits(1, 2, 3, 4, 5, 6, ((bytes([192, 0, 2, 0]), 24), (b"7" * 16, 32)))
    numbers = b"".join(number.to_bytes(4, "little") for number in range(1, 6))
    step = b"\x08" + numbers + b"\x06\x00\x02\x00" + b"\x18\x04\xc0\x00\x02\x00" + b"\x20\x10" + b"7" * 16
    assert encode(SnapshotChange(limits=limits))[16:] == step


@pytest.mark.parametrize(
    "change",
    [
        pytest.param(SnapshotChange(removed_zones=frozenset({b"x" * 256})), id="a name too long"),
        pytest.param(put(Steered(b"\x00", 1, -1, Plan(()), ())), id="a TTL below zero"),
        pytest.param(put(Steered(b"\x00", 65_536, 60, Plan(()), ())), id="a type too high"),
        pytest.param(put(Steered(b"\x00", 1, 60, Plan((65_536,)), ())), id="an answer too high"),
        pytest.param(SnapshotChange(server_options=ServerOptions(nsid=b"x" * 256)), id="a text too long"),
        pytest.param(SnapshotChange(limits=Limits(identical=2**32)), id="a limit too high"),
    ],
)
def test_values_that_exceed_their_field_are_refused(change: SnapshotChange) -> None:
    with pytest.raises(SnapshotUnreadable, match="cannot be written"):
        encode(change)


def test_a_secret_of_another_length_is_refused() -> None:
    with pytest.raises(SnapshotUnreadable, match="has 16 bytes"):
        encode(SnapshotChange(server_options=ServerOptions(secrets=(b"short",))))


def test_a_key_of_another_length_is_refused() -> None:
    with pytest.raises(SnapshotUnreadable, match="32 private and 64 public bytes"):
        encode(SnapshotChange(zones={ZONE.origin: replace(ZONE, keys=(ZoneKey(3, b"short", b"q" * 64),))}))


def test_a_group_whose_members_do_not_add_up_to_its_records_is_refused() -> None:
    group = Group(Draw.WEIGHT, (b"\1\2\3\4",), (1, 1), sizes=(1, 1))
    entry = steered("a", Plan((0, 0)))._replace(answers=(Answer(Draw.ALL, (group,)),))
    with pytest.raises(SnapshotUnreadable, match="do not fit its records"):
        encode(put(entry))


def test_a_big_endian_machine_swaps_the_bytes_of_a_copy_of_the_line_table(monkeypatch: pytest.MonkeyPatch) -> None:
    as_in_memory = encode(SnapshotChange(TABLE))
    monkeypatch.setattr(sys, "byteorder", "big")
    assert b"\7\0\0\0" in as_in_memory
    assert b"\0\0\0\7" in encode(SnapshotChange(TABLE))
    assert TABLE.v4.starts[1] == 7


def test_the_text_that_nodes_compare_has_optional_fields_only_if_they_are_used() -> None:
    answer = Answer(Draw.ALL, ())
    assert repr(answer).endswith("groups=(), weights=())")
    assert repr(answer._replace(by_network=True)).endswith("weights=(), keys=(), by_network=True)")


def test_after_a_large_change_all_names_are_compared() -> None:
    entry = steered("a", Plan((0, 1)))
    before = Snapshot(TABLE, steered={entry.key: entry})
    many = [(bytes([number % 256, number // 256]), 1) for number in range(MAX_NAMES_PER_STEP + 1)]
    assert replace(before, steps=before.steps_with([])).changed_since(before) == set()
    assert replace(before, steps=before.steps_with(many)).changed_since(before) == {entry.key}
