"""Writes snapshots and changes in the format of the engine.

`engine/src/snapshot/format/mod.rs`, which reads them, describes the format. Entries are sorted, so the same change
always gives the same bytes.
"""

import io
import struct
import sys
from array import array
from collections.abc import Iterable
from operator import itemgetter
from zlib import crc32

from trunkline.documents.containers.large_sort import sorted_in_steps
from trunkline.errors import SnapshotUnreadable
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.snapshot.snapshot import (
    Answer,
    ChangedNames,
    Draw,
    Group,
    Limits,
    Plan,
    ServerOptions,
    Snapshot,
    SnapshotChange,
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

_HEAD = struct.Struct("<4sHHQ")  # magic, version, reserved, length of the steps
_FRAME = struct.Struct("<QI")  # length, CRC-32
_CLASSES = struct.Struct("<III")  # numbers of classes, IPv4 ranges and IPv6 ranges
_SET = struct.Struct("<HIH")  # type, TTL, number of records
_STEERED = struct.Struct("<HIIH")  # type, TTL, plan, number of answers
_PLAN_CHANGE = struct.Struct("<HI")  # type, plan
_LIST = struct.Struct("<BH")  # draw, number of members
_OPTIONS = struct.Struct("<BHIB")  # extended errors, TCP idle time, query log, number of secrets
_LIMITS = struct.Struct("<5IHH")  # three UDP limits, three TCP limits, number of exempt networks
_U8 = struct.Struct("<B")
_U16 = struct.Struct("<H")
_U32 = struct.Struct("<I")


class _Step:
    """The first byte of each step."""

    CLASSES = b"\x01"
    REMOVE_ZONE = b"\x02"
    PUT_ZONE = b"\x03"
    STOP_STEERING = b"\x04"
    PLAN = b"\x05"
    STEER = b"\x06"
    OPTIONS = b"\x07"
    LIMITS = b"\x08"
    CHANGE_PLAN = b"\x09"
    PRIVATE = b"\x0a"
    SIGN_ZONE = b"\x0b"
    REQUESTS = b"\x0c"
    CHANGE_ZONE = b"\x0d"
    GROUPED_PLAN = b"\x0e"
    NEGATIVE_TTL = b"\x0f"


class _Form:
    """The first byte of a group."""

    RECORDS = b"\x00"
    CNAMES = b"\x01"
    MEMBERS = b"\x02"


_OWN_TTL = b"\x80"
"""The first byte of an answer that has its own TTL."""

_BY_NETWORK = b"\x81"
"""The byte before the list of an answer that is valid for one client network only."""


def whole(snapshot: Snapshot) -> SnapshotChange:
    """The change from an empty snapshot."""
    return SnapshotChange(
        client_classes=snapshot.client_classes,
        zones=snapshot.zones,
        steered=snapshot.steered,
        server_options=snapshot.server_options,
        limits=snapshot.limits,
        negative_ttls=snapshot.negative_ttls,
    )


def encode(change: SnapshotChange) -> bytes:
    """The change as bytes. Raises SnapshotUnreadable if a number or a name is too large for its field."""
    try:
        steps = [*_steps(change)]
    except (struct.error, OverflowError) as error:
        raise SnapshotUnreadable(f"the snapshot cannot be written: {error}") from error
    return b"".join([_HEAD.pack(MAGIC, VERSION, 0, sum(map(len, steps))), *steps])


def append_frame(change: bytes) -> bytes:
    """Frames a change for appending it to a snapshot file. `split_frames` checks whether it is complete."""
    return _FRAME.pack(len(change), crc32(change)) + change


def split_frames(encoded: bytes) -> list[bytes]:
    """Splits a file into its snapshot and the appended changes. A change that a crash left incomplete is dropped."""
    if len(encoded) < _HEAD.size:
        return [encoded]
    _magic, _version, _reserved, snapshot_length = _HEAD.unpack_from(encoded)
    offset = _HEAD.size + snapshot_length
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


def intact_length(encoded: bytes) -> int:
    """The length of a file without the changes that `split_frames` drops."""
    snapshot, *changes = split_frames(encoded)
    return len(snapshot) + sum(_FRAME.size + len(change) for change in changes)


def read_client_classes(encoded: bytes) -> ClientClasses | None:
    """The classes of clients, with which a saved snapshot begins; None for any other bytes."""
    file = io.BytesIO(encoded)
    try:
        magic, version, _, _ = _HEAD.unpack(file.read(_HEAD.size))
        if (magic, version, file.read(1)) != (MAGIC, VERSION, _Step.CLASSES):
            return None
        count, v4_count, v6_count = _CLASSES.unpack(file.read(_CLASSES.size))
        v4 = Ranges(32, _read_array(file, "I", v4_count), _read_array(file, "H", v4_count))
        v6 = Ranges(128, _read_array(file, "Q", 2 * v6_count), _read_array(file, "H", v6_count))
        private = _read_array(file, "H", 1)[0] if file.read(1) == _Step.PRIVATE else None
    except struct.error, EOFError, ValueError:
        return None
    return ClientClasses(count, v4, v6, private)


def _read_array(file: io.BytesIO, typecode: str, length: int) -> array[int]:
    numbers: array[int] = array(typecode)
    numbers.fromfile(file, length)
    if sys.byteorder != "little":
        numbers.byteswap()
    return numbers


def _steps(change: SnapshotChange) -> Iterable[bytes | memoryview]:
    if change.client_classes is not None:
        yield from _classes(change.client_classes)
    for origin in sorted(change.removed_zones):
        yield _Step.REMOVE_ZONE + _with_length(origin)
    for _, zone in sorted(change.zones.items()):
        yield from _zone(zone)
    for origin, names in sorted(change.changed_zones.items()):
        yield _Step.CHANGE_ZONE + _with_length(origin)
        yield from _names(names)
    for name, type_ in sorted(change.removed_steered):
        yield _Step.STOP_STEERING + _with_length(name) + _U16.pack(type_)
    yield from _all_steered(change)
    for (name, type_), ttl in sorted(change.negative_ttls.items()):
        yield _Step.NEGATIVE_TTL + _with_length(name) + _U16.pack(type_) + _U32.pack(ttl)
    if change.server_options is not None:
        yield _options(change.server_options)
    if change.limits is not None:
        yield _limits(change.limits)


def _classes(table: ClientClasses) -> Iterable[bytes | memoryview]:
    v6_range_count = len(table.v6.starts) // 2  # each IPv6 start is stored as two 64-bit numbers
    yield _Step.CLASSES + _CLASSES.pack(table.classes, len(table.v4.starts), v6_range_count)
    yield _raw("I", table.v4.starts)
    yield _raw("H", table.v4.classes)
    yield _raw("Q", table.v6.starts)
    yield _raw("H", table.v6.classes)
    if table.private is not None:
        yield _Step.PRIVATE + _U16.pack(table.private)


def _raw(typecode: str, numbers: array[int]) -> memoryview:
    """The bytes of the array, converted to the type of the format if necessary."""
    if numbers.typecode != typecode or sys.byteorder != "little":
        numbers = array(typecode, numbers)
    if sys.byteorder != "little":
        numbers.byteswap()
    return memoryview(numbers).cast("B")


def _zone(zone: ZoneRecords) -> Iterable[bytes]:
    yield _Step.PUT_ZONE + _with_length(zone.origin)
    yield from _names(zone.names)
    if zone.keys:
        keys = b"".join(map(_zone_key, zone.keys))
        yield _Step.SIGN_ZONE + _with_length(zone.origin) + _U8.pack(len(zone.keys)) + keys


def _names(names: ChangedNames) -> Iterable[bytes]:
    yield _U32.pack(len(names))
    for name, sets in sorted(names.items(), key=itemgetter(0)):
        yield _with_length(name) + _U16.pack(len(sets))
        for records in sets:
            yield _SET.pack(records.type, records.ttl, len(records.rdatas)) + _rdatas(records.rdatas)


def _zone_key(key: ZoneKey) -> bytes:
    if (len(key.private), len(key.public)) != (PRIVATE_LENGTH, PUBLIC_LENGTH):
        raise SnapshotUnreadable(f"a zone's key has {PRIVATE_LENGTH} private and {PUBLIC_LENGTH} public bytes")
    return _U16.pack(key.tag) + key.private + key.public


def _all_steered(change: SnapshotChange) -> Iterable[bytes]:
    """The steps for plan changes, then for changed entries. Each plan is written once, before the steps that use it."""
    plan_changes = sorted(change.plan_changes.items())
    entries = [change.steered[name] for name in sorted_in_steps(change.steered)]
    plans = [*(plan for _, plan in plan_changes), *(entry.plan for entry in entries)]
    # Hashing a plan is slow, because it has many classes. Most entries share a plan object, so each is hashed once.
    distinct = {id(plan): plan for plan in plans}
    numbers: dict[Plan, int] = {}
    number_by_identity: dict[int, int] = {}
    for identity, plan in distinct.items():
        number_by_identity[identity] = numbers.setdefault(plan, len(numbers))
    yield from map(_plan, numbers)
    for (name, type_), plan in plan_changes:
        yield _Step.CHANGE_PLAN + _with_length(name) + _PLAN_CHANGE.pack(type_, number_by_identity[id(plan)])
    answers: dict[int, bytes] = {}  # by identity, because many entries share one tuple of answers
    for entry in entries:
        encoded = answers.get(id(entry.answers))
        if encoded is None:
            encoded = b"".join(map(_answer, entry.answers))
            answers[id(entry.answers)] = encoded
        head = _STEERED.pack(entry.type, entry.ttl, number_by_identity[id(entry.plan)], len(entry.answers))
        yield _Step.STEER + _with_length(entry.name) + head + encoded


def _plan(plan: Plan) -> bytes:
    """The step that defines a plan. If the plan has no lines, all queries are counted under the line `default`."""
    count = len(plan.answer_of_class)
    column = struct.Struct(f"<{count}H")  # one number per class; struct packs them three times as fast as `array`
    answers = column.pack(*plan.answer_of_class)
    lines = column.pack(*plan.line_of_class) if plan.line_of_class else bytes(len(answers))
    codes = [code.encode() for code in plan.lines or (DEFAULT,)]
    texts = b"".join(_with_length(code) for code in codes)
    groups = column.pack(*plan.group_of_class) if plan.group_of_class else b""
    step = _Step.GROUPED_PLAN if groups else _Step.PLAN
    return b"".join([step, _U32.pack(count), answers, lines, _U16.pack(len(codes)), texts, groups])


def _answer(answer: Answer) -> bytes:
    head = _list(answer.draw, len(answer.groups), answer.weights, answer.keys)
    if answer.by_network:
        head = _BY_NETWORK + head
    if answer.ttl is not None:
        head = _OWN_TTL + _U32.pack(answer.ttl) + head
    return head + b"".join(map(_group, answer.groups))


def _group(group: Group) -> bytes:
    head = _list(group.draw, len(group.sizes or group.rdatas), group.weights, group.keys)
    if not group.sizes:
        form = _Form.CNAMES if group.cname else _Form.RECORDS
        return form + head + _rdatas(group.rdatas)
    if group.cname or sum(group.sizes) != len(group.rdatas):
        raise SnapshotUnreadable("the sizes of a group's members do not fit its records")
    sizes = struct.pack(f"<{len(group.sizes)}H", *group.sizes)
    return _Form.MEMBERS + head + sizes + _rdatas(group.rdatas)


def _list(draw: Draw, length: int, weights: tuple[int, ...], keys: tuple[int, ...]) -> bytes:
    head = _LIST.pack(draw, length)
    if not draw.is_weighted:
        return head
    if len(weights) != length:
        raise SnapshotUnreadable(f"a weighted list has {length} members, but {len(weights)} weights")
    head += struct.pack(f"<{length}I", *weights)
    return head + struct.pack(f"<{length}Q", *keys) if draw is Draw.STICKY else head


def _rdatas(rdatas: tuple[bytes, ...]) -> bytes:
    return b"".join([_U16.pack(len(rdata)) + rdata for rdata in rdatas])


def _options(options: ServerOptions) -> bytes:
    if any(len(secret) != SECRET_LENGTH for secret in options.secrets):
        raise SnapshotUnreadable(f"a cookie secret has {SECRET_LENGTH} bytes")
    head = _OPTIONS.pack(options.extended_errors, options.tcp_idle, options.query_log, len(options.secrets))
    texts = map(_with_length, (options.nsid, options.version, options.hostname))
    requests = _Step.REQUESTS + _U8.pack(options.requests) if options.requests else b""
    return _Step.OPTIONS + head + b"".join([*options.secrets, *texts, requests])


def _limits(limits: Limits) -> bytes:
    udp = limits.identical, limits.all, limits.slip
    tcp = limits.connections, limits.connections_per_network, limits.query_timeout
    networks = [struct.pack("<BB", length, len(first)) + first for first, length in limits.exempt]
    return _Step.LIMITS + _LIMITS.pack(*udp, *tcp, len(networks)) + b"".join(networks)


def _with_length(text: bytes) -> bytes:
    """A name or text of at most 255 bytes, preceded by its length."""
    return _U8.pack(len(text)) + text
