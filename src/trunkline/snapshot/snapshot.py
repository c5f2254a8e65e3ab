"""The data types of snapshots, and the difference between two snapshots. A snapshot has the engine's answers.

A name is a DNS name in uncompressed wire format, lower case (b"\\x03www\\x07example\\x03com\\x00"). An rdata is
uncompressed wire bytes without its length. A TTL is in seconds.

Types with very many instances are named tuples, which are created and compared several times as fast.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from enum import IntFlag
from typing import NamedTuple

from trunkline.documents.containers.copy_on_write import changed_keys
from trunkline.lines.ranges import ClientClasses
from trunkline.policies.policy import Draw as Draw


class Group(NamedTuple):
    """The records of one pool in an answer, and how a query selects from them."""

    draw: Draw
    rdatas: tuple[bytes, ...]
    weights: tuple[int, ...] = ()
    """The weight of each member if `draw` is weighted; otherwise empty."""
    cname: bool = False
    """Whether the rdatas are domain names although the query asks for IP addresses. The answer is then one CNAME."""
    sizes: tuple[int, ...] = ()
    """If `draw` is weighted: how many of the rdatas belong to each member. Empty if each member has one rdata."""
    keys: tuple[int, ...] = ()
    """If `draw` is STICKY: the number that identifies each member."""

    def __repr__(self) -> str:
        """Omits unused optional fields: nodes compare digests of this text, also with nodes of earlier releases."""
        optional = f", sizes={self.sizes}, keys={self.keys}" if self.sizes or self.keys else ""
        return f"Group(draw={self.draw!r}, rdatas={self.rdatas}, weights={self.weights}, cname={self.cname}{optional})"


class Answer(NamedTuple):
    """The answer for a client class: one group per pool, and how a query selects from them."""

    draw: Draw
    groups: tuple[Group, ...]
    weights: tuple[int, ...] = ()
    ttl: int | None = None
    """The TTL of this answer. It is used only if it is lower than the TTL of the steered name."""
    keys: tuple[int, ...] = ()
    """If `draw` is STICKY: the number that identifies each group."""
    by_network: bool = False
    """Whether the client subnet scope is never wider than the client's network, even if no draw is STICKY now."""

    def __repr__(self) -> str:
        """Omits unused optional fields: nodes compare digests of this text, also with nodes of earlier releases."""
        optional = "" if self.ttl is None else f", ttl={self.ttl}"
        if self.keys or self.by_network:
            optional += f", keys={self.keys}, by_network={self.by_network}"
        return f"Answer(draw={self.draw!r}, groups={self.groups}, weights={self.weights}{optional})"


@dataclass(frozen=True, slots=True)
class Plan:
    """For each client class of the line table, the index of its answer.

    `line_of_class` has the index in `lines` of the line that each class is counted under. Without lines, all classes
    are counted under "default". A line may be a combination, such as `telecom+cn_region_xinan`: logs and metrics then
    show its first line.

    `group_of_class` has the group of each class: a client subnet scope ends where the answer or the group changes.
    Without it, all classes are in one group.
    """

    answer_of_class: tuple[int, ...]
    line_of_class: tuple[int, ...] = ()
    lines: tuple[str, ...] = ()
    group_of_class: tuple[int, ...] = ()


class Steered(NamedTuple):
    """An enabled access domain. It replaces the zone's records of the same name and type."""

    name: bytes
    type: int
    ttl: int
    plan: Plan
    answers: tuple[Answer, ...]

    @property
    def key(self) -> tuple[bytes, int]:
        return (self.name, self.type)


@dataclass(frozen=True, slots=True)
class RecordSet:
    """The zone's own records of one name and type."""

    type: int
    ttl: int
    rdatas: tuple[bytes, ...]


class ZoneKey(NamedTuple):
    """A private key that signs a zone with ECDSA P-256 and SHA-256 (RFC 6605).

    `tag` is the key tag (RFC 4034 appendix B). `private` has the 32 bytes of the scalar, big-endian. `public` has the
    64 bytes of X and Y, as in the DNSKEY record.
    """

    tag: int
    private: bytes
    public: bytes

    def __repr__(self) -> str:
        """Without the private key, because logs and errors may contain it."""
        return f"ZoneKey(tag={self.tag})"


@dataclass(frozen=True, slots=True)
class ZoneRecords:
    """An authoritative zone. The origin has its SOA and NS record sets.

    With `keys`, the engine signs all records with each of them. The DNSKEY records are in `names`, like all others.
    """

    origin: bytes
    names: Mapping[bytes, tuple[RecordSet, ...]]
    keys: tuple[ZoneKey, ...] = ()


ChangedNames = Mapping[bytes, tuple[RecordSet, ...]]
"""The names of a zone whose records have changed, with their new records. A name with no records is to be removed."""


class RequestKinds(IntFlag):
    """Messages that Python answers. The engine answers all others."""

    NONE = 0
    NOTIFY = 1
    UPDATE = 2
    TRANSFER = 4


@dataclass(frozen=True, slots=True)
class ServerOptions:
    """Settings that apply to all clients; everything is off by default. Texts have at most 255 bytes.

    nsid               for queries with NSID (RFC 5001); empty: not sent
    version, hostname  for queries of class CHAOS (RFC 4892); empty: not sent
    secrets            cookie secrets of 16 bytes: the current one, then previous ones whose cookies are still valid;
                       empty: cookies are ignored (RFC 9018)
    tcp_idle           in tenths of a second, sent to clients that ask for it (RFC 7828); 0: not sent
    extended_errors    whether errors are sent with a reason (RFC 8914)
    query_log          one in this many queries is logged, on average; 0: none
    requests           the messages that are passed to Python; the engine refuses the other kinds
    """

    nsid: bytes = b""
    version: bytes = b""
    hostname: bytes = b""
    secrets: tuple[bytes, ...] = field(default=(), repr=False)
    tcp_idle: int = 0
    extended_errors: bool = False
    query_log: int = 0
    requests: RequestKinds = RequestKinds.NONE


@dataclass(frozen=True, slots=True)
class Limits:
    """Limits for one network, a /24 or /56. The defaults are those of the engine.

    identical, all  responses per second over UDP; 0: unlimited
    slip            one in this many responses above a limit is truncated, so that the client retries over TCP;
                    0: all are dropped
    connections     TCP connections of all networks together
    query_timeout   in seconds
    exempt          networks (packed address, prefix length) without rate limits and without `connections_per_network`
    """

    identical: int = 0
    all: int = 0
    slip: int = 2
    connections: int = 1024
    connections_per_network: int = 128
    query_timeout: int = 5
    exempt: tuple[tuple[bytes, int], ...] = ()


SteeredKey = tuple[bytes, int]
"""A name in wire format and a record type."""

MAX_STEPS = 64
"""A snapshot remembers at most this many of the latest changes that led to it."""

MAX_NAMES_PER_STEP = 1000
"""A change is remembered if it has at most this many steered names. Otherwise whole snapshots are compared."""


@dataclass(frozen=True, slots=True)
class Snapshot:
    """All data for answering queries.

    `steps` has the latest changes that led to this snapshot. Each step is a pair: the `identity` of the snapshot before
    the change, and the steered names that were replaced or removed. So two snapshots can be compared without looking at
    all names.

    `negative_ttls` has the TTL of each access domain that gives no answer, because it or all its addresses are
    disabled. Resolvers keep a denial of such a name for no longer.
    """

    client_classes: ClientClasses
    zones: Mapping[bytes, ZoneRecords] = frozendict()
    steered: Mapping[SteeredKey, Steered] = frozendict()
    server_options: ServerOptions = ServerOptions()
    limits: Limits = Limits()
    negative_ttls: Mapping[SteeredKey, int] = frozendict()
    steps: tuple[tuple[object, Collection[SteeredKey]], ...] = field(default=(), compare=False, repr=False)
    identity: object = field(default_factory=object, init=False, compare=False, repr=False)

    def steps_with(self, steered: Collection[SteeredKey]) -> tuple[tuple[object, Collection[SteeredKey]], ...]:
        """The `steps` of the next snapshot, which replaces or removes these names."""
        if len(steered) > MAX_NAMES_PER_STEP:
            return ()
        return (*self.steps, (self.identity, steered))[-MAX_STEPS:]

    def follows(self, before: Snapshot) -> bool:
        """Whether this snapshot is `before`, or `steps` goes back to it."""
        return self is before or any(base is before.identity for base, _ in self.steps)

    def changed_since(self, before: Snapshot) -> Collection[SteeredKey]:
        """The steered names that may differ from `before`. All names if `steps` does not go back to `before`."""
        names: set[SteeredKey] = set()
        for base, steered in reversed(self.steps):
            names.update(steered)
            if base is before.identity:
                return names
        return self.names | before.names

    @property
    def names(self) -> set[SteeredKey]:
        """The name and type of each access domain and ALIAS record."""
        return {*self.steered, *self.negative_ttls}


@dataclass(frozen=True, slots=True)
class SnapshotChange:
    """The difference between two snapshots. `client_classes`, `server_options` and `limits` are None if unchanged.
    `zones` are published as a whole. `changed_zones` has only the names that differ; the other names of these
    zones stay as they are.

    A new line table has other client classes, so all steered names need new plans. `plan_changes` has the new plans of
    the names whose answers stay the same, by name and type.
    """

    client_classes: ClientClasses | None = None
    zones: Mapping[bytes, ZoneRecords] = frozendict()
    changed_zones: Mapping[bytes, ChangedNames] = frozendict()
    removed_zones: frozenset[bytes] = frozenset()
    steered: Mapping[tuple[bytes, int], Steered] = frozendict()
    removed_steered: frozenset[tuple[bytes, int]] = frozenset()
    plan_changes: Mapping[tuple[bytes, int], Plan] = frozendict()
    server_options: ServerOptions | None = None
    limits: Limits | None = None
    negative_ttls: Mapping[SteeredKey, int] = frozendict()
    """Those that have changed; 0 removes one."""


NAMES_PER_CHANGE = 4
"""A zone is published as a whole if more than one in this many of its names have changed."""


def difference(before: Snapshot, after: Snapshot) -> SnapshotChange:
    """The change from `before` to `after`. A part counts as unchanged if both have the same object for it."""
    has_new_table = after.client_classes is not before.client_classes
    if has_new_table:
        touched_keys: Collection[SteeredKey] = before.names | after.names
    else:
        touched_keys = after.changed_since(before)
    steered: dict[SteeredKey, Steered] = {}
    plan_changes: dict[SteeredKey, Plan] = {}
    for key in touched_keys:
        former_entry = before.steered.get(key)
        entry = after.steered.get(key)
        if entry is None:
            continue
        if has_new_table and former_entry and (former_entry.ttl, former_entry.answers) == (entry.ttl, entry.answers):
            plan_changes[key] = entry.plan
        elif entry is not former_entry:
            steered[key] = entry
    zones, changed_zones = zone_changes(before.zones, after.zones)
    former_ttls = before.negative_ttls
    ttls = after.negative_ttls
    switched = () if ttls is former_ttls else [key for key in touched_keys if ttls.get(key) != former_ttls.get(key)]
    return SnapshotChange(
        client_classes=after.client_classes if has_new_table else None,
        zones=zones,
        changed_zones=changed_zones,
        removed_zones=frozenset(before.zones.keys() - after.zones.keys()),
        steered=steered,
        removed_steered=frozenset(key for key in touched_keys if key in before.steered and key not in after.steered),
        plan_changes=plan_changes,
        server_options=after.server_options if after.server_options != before.server_options else None,
        limits=after.limits if after.limits != before.limits else None,
        negative_ttls={key: ttls.get(key, 0) for key in switched},
    )


def zone_changes(
    before: Mapping[bytes, ZoneRecords], after: Mapping[bytes, ZoneRecords]
) -> tuple[dict[bytes, ZoneRecords], dict[bytes, ChangedNames]]:
    """The zones to publish as a whole, and those of which only some names differ."""
    whole: dict[bytes, ZoneRecords] = {}
    changed: dict[bytes, ChangedNames] = {}
    if after is before:
        return whole, changed
    for origin, zone in after.items():
        former_zone = before.get(origin)
        if former_zone is zone:
            continue
        names = None
        if former_zone and former_zone.keys == zone.keys:  # with other signing keys, the whole zone is published
            names = changed_keys(former_zone.names, zone.names)
        if names is None or len(names) > len(zone.names) // NAMES_PER_CHANGE:
            whole[origin] = zone
        else:
            changed[origin] = {name: zone.names.get(name, ()) for name in names}
    return whole, changed
