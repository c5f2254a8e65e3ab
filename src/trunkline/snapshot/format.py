"""Writes snapshots and changes in the format of the engine.

`engine/src/snapshot/format/mod.rs`, the only reader, describes the format. Entries are sorted, so the same change
always gives the same bytes.
"""

from __future__ import annotations

import struct
import sys
from array import array
from collections.abc import Iterable
from zlib import crc32

from trunkline.documents.large_sort import sorted_in_steps
from trunkline.errors import SnapshotUnreadable
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.ranges import ClientClasses
from trunkline.snapshot.snapshot import (
    Answer,
    Change,
    ChangedNames,
    Draw,
    Group,
    Limits,
    Plan,
    ServerOptions,
    Snapshot,
    ZoneKey,
    ZoneRecords,
)

MAGIC = b"TKLN"
VERSION = 2

SECRET_LENGTH = 16
"""The length of a cookie secret, which is a key for SipHash (RFC 9018 section 4.4)."""

PRIVATE_LENGTH = 32
PUBLIC_LENGTH = 64
"""The lengths of the two parts of a P-256 key (RFC 6605 section 4)."""

_HEAD = struct.Struct("<4sHHQ")
_FRAME = struct.Struct("<QI")
_CLASSES = struct.Struct("<BIII")
_SET = struct.Struct("<HIH")
_STEERED = struct.Struct("<HIIH")
_FOLLOWING = struct.Struct("<HI")
_LIST = struct.Struct("<BH")
_OPTIONS = struct.Struct("<BBHIB")
_LIMITS = struct.Struct("<B5IHH")
_U8 = struct.Struct("<B")
_U16 = struct.Struct("<H")
_U32 = struct.Struct("<I")


def whole(snapshot: Snapshot) -> Change:
    """The change from an empty snapshot."""
    return Change(
        client_classes=snapshot.client_classes,
        zones=snapshot.zones,
        steered=snapshot.steered,
        server_options=snapshot.server_options,
        limits=snapshot.limits,
    )


def encode(change: Change) -> bytes:
    """Raises SnapshotUnreadable if a number or a name is too large for its field."""
    try:
        steps = [*_steps(change)]
    except (struct.error, OverflowError) as error:
        raise SnapshotUnreadable(f"the snapshot cannot be written: {error}") from error
    return b"".join([_HEAD.pack(MAGIC, VERSION, 0, sum(map(len, steps))), *steps])


def append_frame(change: bytes) -> bytes:
    """Frames a change for appending it to a snapshot file. `split_frames` checks whether it is complete."""
    return _FRAME.pack(len(change), crc32(change)) + change


def split_frames(encoded: bytes) -> list[bytes]:
    """The snapshot of a file and the appended changes, without an incomplete one after a crash."""
    if len(encoded) < _HEAD.size:
        return [encoded]
    offset = _HEAD.size + _HEAD.unpack_from(encoded)[-1]
    frames = [encoded[:offset]]
    while len(encoded) - offset >= _FRAME.size:
        length, checksum = _FRAME.unpack_from(encoded, offset)
        begin = offset + _FRAME.size
        offset = begin + length
        change = encoded[begin:offset]
        if not length or len(change) < length or crc32(change) != checksum:
            break
        frames.append(change)
    return frames


def _steps(change: Change) -> Iterable[bytes | memoryview]:
    if change.client_classes is not None:
        yield from _classes(change.client_classes)
    for origin in sorted(change.removed_zones):
        yield b"\x02" + _short(origin)
    for _, zone in sorted(change.zones.items()):
        yield from _zone(zone)
    for origin, names in sorted(change.changed_zones.items()):
        yield b"\x0d" + _short(origin)
        yield from _names(names)
    for name, type_ in sorted(change.removed_steered):
        yield b"\x04" + _short(name) + _U16.pack(type_)
    yield from _all_steered(change)
    if change.server_options is not None:
        yield _options(change.server_options)
    if change.limits is not None:
        yield _limits(change.limits)


def _classes(table: ClientClasses) -> Iterable[bytes | memoryview]:
    yield _CLASSES.pack(1, table.classes, len(table.v4.starts), len(table.v6.starts) // 2)
    yield _raw("I", table.v4.starts)
    yield _raw("H", table.v4.classes)
    yield _raw("Q", table.v6.starts)
    yield _raw("H", table.v6.classes)
    if table.private is not None:
        yield b"\x0a" + _U16.pack(table.private)


def _raw(typecode: str, numbers: array[int]) -> memoryview:
    """The bytes of the array, converted to the type of the format if necessary."""
    if numbers.typecode != typecode or sys.byteorder != "little":
        numbers = array(typecode, numbers)
    if sys.byteorder != "little":
        numbers.byteswap()
    return memoryview(numbers).cast("B")


def _zone(zone: ZoneRecords) -> Iterable[bytes]:
    yield b"\x03" + _short(zone.origin)
    yield from _names(zone.names)
    if zone.keys:
        yield b"\x0b" + _short(zone.origin) + _U8.pack(len(zone.keys)) + b"".join(map(_zone_key, zone.keys))


def _names(names: ChangedNames) -> Iterable[bytes]:
    yield _U32.pack(len(names))
    for name, sets in sorted(names.items()):
        yield _short(name) + _U16.pack(len(sets))
        for records in sets:
            yield _SET.pack(records.type, records.ttl, len(records.rdatas)) + _rdatas(records.rdatas)


def _zone_key(key: ZoneKey) -> bytes:
    if (len(key.private), len(key.public)) != (PRIVATE_LENGTH, PUBLIC_LENGTH):
        raise SnapshotUnreadable(f"a zone's key has {PRIVATE_LENGTH} private and {PUBLIC_LENGTH} public bytes")
    return _U16.pack(key.tag) + key.private + key.public


def _all_steered(change: Change) -> Iterable[bytes]:
    """First changed plans, then changed entries. Each plan is written once, before the entries that refer to it."""
    plan_changes = sorted(change.plan_changes.items())
    put = [change.steered[name] for name in sorted_in_steps(change.steered)]
    plans = [*(plan for _, plan in plan_changes), *(entry.plan for entry in put)]
    # Hashing a plan is slow, because it has many classes. Most entries have the same object.
    distinct = {id(plan): plan for plan in plans}
    numbers: dict[Plan, int] = {}
    number_by_identity = {identity: numbers.setdefault(plan, len(numbers)) for identity, plan in distinct.items()}
    yield from map(_plan, numbers)
    for (name, type_), plan in plan_changes:
        yield b"\x09" + _short(name) + _FOLLOWING.pack(type_, number_by_identity[id(plan)])
    answers: dict[int, bytes] = {}  # many entries have the same object
    for entry in put:
        encoded = answers.get(id(entry.answers))
        if encoded is None:
            encoded = answers[id(entry.answers)] = b"".join(map(_answer, entry.answers))
        head = _STEERED.pack(entry.type, entry.ttl, number_by_identity[id(entry.plan)], len(entry.answers))
        yield b"\x06" + _short(entry.name) + head + encoded


def _plan(plan: Plan) -> bytes:
    """Without lines, all classes are counted under the default one."""
    count = len(plan.answer_of_class)
    column = struct.Struct(f"<{count}H")  # three times as fast as an array
    answers = column.pack(*plan.answer_of_class)
    lines = column.pack(*plan.line_of_class) if plan.line_of_class else bytes(len(answers))
    codes = [code.encode() for code in plan.lines or (DEFAULT,)]
    texts = b"".join(_short(code) for code in codes)
    groups = column.pack(*plan.group_of_class) if plan.group_of_class else b""
    step = b"\x0e" if groups else b"\x05"
    return b"".join([step, _U32.pack(count), answers, lines, _U16.pack(len(codes)), texts, groups])


def _answer(answer: Answer) -> bytes:
    head = _list(answer.draw, len(answer.groups), answer.weights)
    return head + b"".join(map(_group, answer.groups))


def _group(group: Group) -> bytes:
    head = _list(group.draw, len(group.rdatas), group.weights)
    return (b"\x01" if group.cname else b"\x00") + head + _rdatas(group.rdatas)


def _list(draw: Draw, length: int, weights: tuple[int, ...]) -> bytes:
    head = _LIST.pack(draw, length)
    if draw is not Draw.WEIGHT:
        return head
    if len(weights) != length:
        raise SnapshotUnreadable(f"{length} to draw from by weight, but {len(weights)} weights")
    return head + struct.pack(f"<{length}I", *weights)


def _rdatas(rdatas: tuple[bytes, ...]) -> bytes:
    return b"".join([_U16.pack(len(rdata)) + rdata for rdata in rdatas])


def _options(options: ServerOptions) -> bytes:
    if any(len(secret) != SECRET_LENGTH for secret in options.secrets):
        raise SnapshotUnreadable(f"a cookie secret has {SECRET_LENGTH} bytes")
    head = _OPTIONS.pack(7, options.extended_errors, options.tcp_idle, options.query_log, len(options.secrets))
    texts = map(_short, (options.nsid, options.version, options.hostname))
    requests = b"\x0c" + _U8.pack(options.requests) if options.requests else b""
    return head + b"".join([*options.secrets, *texts, requests])


def _limits(limits: Limits) -> bytes:
    udp = limits.identical, limits.all, limits.slip
    tcp = limits.connections, limits.connections_per_network, limits.query_timeout
    networks = [struct.pack("<BB", length, len(first)) + first for first, length in limits.exempt]
    return _LIMITS.pack(8, *udp, *tcp, len(networks)) + b"".join(networks)


def _short(text: bytes) -> bytes:
    """A name or text of at most 255 bytes after its length."""
    return _U8.pack(len(text)) + text
