"""Zones and their records."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cached_property, lru_cache
from itertools import compress, count
from operator import is_not
from sys import intern
from typing import Annotated, Any, ClassVar, Self
from weakref import WeakValueDictionary

import dns.name
from dns.rdatatype import RdataType
from pydantic import Field, ValidationInfo, field_validator

from trunkline.documents.containers.compact import construct, empty_fields, shared_set
from trunkline.documents.containers.copy_on_write import changed_keys, is_copy
from trunkline.documents.document import MAX_TTL, Document, Part, Ttl
from trunkline.documents.host import Alias, Host
from trunkline.documents.reading.text_length import MAX_VALUE
from trunkline.documents.values.dns_name import DomainName, to_text
from trunkline.documents.zones import hosts
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.challenges import names_above_challenges
from trunkline.documents.zones.dynamic_updates import UpdatePermission
from trunkline.documents.zones.move import Move, require_keys_of
from trunkline.documents.zones.primaries import ServerAddress, TsigKey
from trunkline.documents.zones.records import (
    Contents,
    owner_name,
    read_dynamic_records,
    read_records,
    text_of,
    with_dynamic_records,
)
from trunkline.documents.zones.targets import aliases_by_target

RECORD_FIELDS = {"dynamic_records": "dynamic_contents", "records": "own_contents"}
"""Maps each field of a zone that holds record sets to the property that holds them in parsed form."""

_WITHOUT_TTL = frozenset({"found_by_rule", "targets"})
"""The cached properties of a zone that its default TTL does not affect."""

MANY_RECORDS = 1000
"""A zone with more record sets than this is large: the sets that were parsed for its previous version are reused."""


class RecordSet(Part):
    """A record set as in a zone file: `@` is the apex, names without a final dot are relative."""

    name: str = Field("@", description="relative to the zone, or absolute with a final dot")
    type: str = Field(description="any record type: A, MX, TXT, HTTPS, ALIAS, TYPE65280 …")
    ttl: Ttl | None = Field(None, description="seconds; default: the zone's")
    data: tuple[str, ...] = Field(
        min_length=1, fail_fast=True, description="one text per record, in zone file notation"
    )

    @field_validator("data", mode="before")
    @classmethod
    def _from_one(cls, value: Any) -> Any:
        # A number is wrapped too, so that the error asks for quotes around it, and not for a list.
        return (value,) if isinstance(value, str | int | float) else value

    @classmethod
    def if_plain(cls, fields: Any) -> RecordSet | None:
        """A compact record set, if validation would certainly accept the `fields` as they are. That is much faster."""
        if type(fields) is not dict or not _REQUIRED_FIELDS <= (names := frozenset(fields)) <= _ALL_FIELDS:
            return None
        name = fields.get("name", "@")
        type_ = fields["type"]
        ttl = fields.get("ttl")
        data = fields["data"]
        if type(data) is not list or not data or not (ttl is None or (type(ttl) is int and 0 <= ttl <= MAX_TTL)):
            return None
        for text in name, type_, *data:
            if type(text) is not str or not text.isascii() or len(text) > MAX_VALUE or text.strip() != text:
                return None
        return compact_record_set(name, type_, ttl, tuple(data), names)


_REQUIRED_FIELDS = frozenset({"type", "data"})
_ALL_FIELDS = frozenset(RecordSet.model_fields)


def compact_record_set(
    name: str, type_: str, ttl: int | None, data: tuple[str, ...], explicit_names: frozenset[str] = _ALL_FIELDS
) -> RecordSet:
    """A record set of values that are known to be valid."""
    values = empty_fields(RecordSet).copy()
    values["name"] = name
    values["type"] = intern(type_)
    values["ttl"] = _shared(ttl)
    values["data"] = data
    return construct(RecordSet, values, shared_set(explicit_names))


@lru_cache(256)
def _shared(ttl: int | None) -> int | None:
    return ttl


class Zone(Document):
    """A zone that the nodes are authoritative for. If it has no SOA record, one is created with the revision as
    serial."""

    kind: ClassVar[str] = "zone"

    name: DomainName = Field(description="the name of the zone, such as example.com")
    ttl: Ttl = Field(600, description="seconds; default TTL of its record sets")
    min_ttl: Annotated[int, Field(strict=True, ge=1, le=86_400)] = Field(
        1, description="seconds; the lowest TTL that its access domains may have"
    )
    records: tuple[RecordSet, ...] = Field(
        (),
        description="record sets; NS records at @ are required, unless it has primaries. Without this field, a stored "
        "zone keeps its own",
    )
    dnssec: bool = Field(
        False, description="sign the zone; `trunkline zone dnssec NAME` shows the DS record that its parent needs"
    )
    move: Move | None = Field(
        None,
        description="the other provider, while a signed zone moves; `trunkline zone dnssec NAME` shows the next step",
    )
    watch_delegation: bool = Field(
        True,
        description="repeat `trunkline zone check` every ten minutes, and alert if it keeps finding a fault after the "
        "delegation has been right",
    )
    parent_server: ServerAddress | None = Field(
        None,
        description="IP address of a server of the parent zone, for that check and those of DNSSEC; with a :port, the "
        "name servers are queried at that port too. Default: looked up",
    )
    primaries: tuple[ServerAddress, ...] = Field(
        (), description="IP addresses of the servers that the records are transferred from, with an optional :port"
    )
    secondaries: tuple[ServerAddress, ...] = Field(
        (), description="IP addresses of the name servers that keep a copy of the zone, with an optional :port"
    )
    tsig: TsigKey | None = Field(None, description="the key that signs transfers from primaries and to secondaries")
    updates: tuple[UpdatePermission, ...] = Field(
        (), description="keys of tools that may change records by dynamic updates, such as certbot"
    )
    dynamic_records: tuple[RecordSet, ...] = Field(
        (),
        description="record sets from dynamic updates; a stored zone keeps its own, and an apply does not change them",
    )

    @classmethod
    def with_plain_parts(cls, data: Mapping[str, Any]) -> Mapping[str, Any]:
        """The data with objects in place of the plain record sets."""
        lists = {field: data[field] for field in RECORD_FIELDS if type(data.get(field)) is list}
        records = {field: [RecordSet.if_plain(item) or item for item in items] for field, items in lists.items()}
        return {**data, **records}

    @field_validator("primaries", "secondaries", mode="before")
    @classmethod
    def _from_one(cls, value: Any) -> Any:
        return (value,) if isinstance(value, str) else value

    @field_validator("move", mode="before")
    @classmethod
    def _with_keys_of_this_zone(cls, value: Any, info: ValidationInfo) -> Any:
        if "name" in info.data:
            require_keys_of(info.data["name"], value)
        return value

    @property
    def awaits_transfer(self) -> bool:
        """Whether its records have never been transferred, so that it cannot be answered yet."""
        return bool(self.primaries) and not self.records

    @property
    def is_large(self) -> bool:
        """Whether reading its records takes long enough to delay other work."""
        return len(self.records) + len(self.dynamic_records) > MANY_RECORDS

    @cached_property
    def contents(self) -> Contents:
        """All parsed records, with their problems."""
        static = self.own_contents
        return with_dynamic_records(static, self.dynamic_contents) if self.dynamic_records else static

    @cached_property
    def dynamic_contents(self) -> Contents:
        """The parsed `dynamic_records` alone."""
        return _parsed(read_dynamic_records, self.name, self.ttl, self.dynamic_records)

    @cached_property
    def above_challenges(self) -> frozenset[str]:
        """The names that wildcards ignore; see `names_above_challenges`."""
        return names_above_challenges(self.own_contents, self.dynamic_contents) if self.dynamic_records else frozenset()

    @cached_property
    def soa_serial(self) -> int | None:
        """The serial in its SOA record, if it has one."""
        soa = self.contents.sets.get(self.contents.origin, {}).get(RdataType.SOA)
        return int(soa.rdatas[0].serial) if soa else None  # type: ignore[attr-defined]

    @cached_property
    def aliases(self) -> Mapping[str, Alias]:
        """The ALIAS records by name and type, such as example.com/A. A name's own A or AAAA records take precedence."""
        aliases = {}
        for name in self.contents.alias_owners:
            types = self.contents.sets[name]
            record_set = types[ALIAS]
            target = to_text(record_set.rdatas[0].target.canonicalize())  # type: ignore[attr-defined]
            for host in (Host(target, "A"), Host(target, "AAAA")):
                if RdataType[host.type] not in types:
                    aliases[f"{to_text(name)}/{host.type}"] = Alias(host, record_set.ttl, self.name, record_set.field)
        return aliases

    @cached_property
    def targets(self) -> Mapping[str, Sequence[str]]:
        """See `aliases_by_target`."""
        return aliases_by_target(self.contents)

    @cached_property
    def hosts_without_alias(self) -> hosts.HostRecords:
        """The zone's MX, NS and SRV records, by host."""
        return hosts.hosts_without_alias(self.contents.sets)

    @cached_property
    def hosts_with_hints(self) -> hosts.HostRecords:
        """The zone's SVCB and HTTPS records with address hints, by host."""
        has_services = not hosts.SERVICE_TYPES.isdisjoint(self.contents.types)
        return hosts.hosts_with_hints(self.contents.sets) if has_services else {}

    @cached_property
    def own_contents(self) -> Contents:
        """The parsed `records`, without those from dynamic updates."""
        return _parsed(read_records, self.name, self.ttl, self.records)

    def once[T](self, rule: Callable[[Zone], Iterable[T]]) -> Sequence[T]:
        """What a rule finds that reads only the name and records, but no TTL. It runs again only if these change."""
        if rule not in self.found_by_rule:
            self.found_by_rule[rule] = tuple(rule(self))
        return self.found_by_rule[rule]

    @cached_property
    def found_by_rule(self) -> dict[object, Sequence[Any]]:
        """The results of `once`."""
        return {}

    def model_copy(self, *, update: Mapping[str, Any] | None = None, deep: bool = False) -> Self:
        """A copy with other values. Records that stay the same need not be parsed again."""
        return super().model_copy(update=update, deep=deep)._with_parsed(self)

    def with_known_records(self, previous: Zone | None) -> Zone:
        """An equal zone that uses the objects of the `previous` version for all unchanged record sets. The time to
        compare, parse, store and compile the zone then depends mostly on what has changed."""
        if previous is None:
            return self
        shared = {field: _reuse_equal_sets(getattr(self, field), getattr(previous, field)) for field in RECORD_FIELDS}
        update = {field: records for field, records in shared.items() if records is not getattr(self, field)}
        zone = self.model_copy(update=update) if update else self
        return zone._with_parsed(previous)

    def _with_parsed(self, other: Zone) -> Self:
        """Reuses the parsed records of the `other` zone for each field in which both zones hold the same tuple.

        If that is so for all fields, it reuses every cached property. So none of these may read another setting.
        With another default TTL, only those in _WITHOUT_TTL are reused.
        """
        if self.name != other.name:
            return self
        cached = other.__dict__.copy()  # another thread may add to it
        if self.ttl != other.ttl:
            cached = {name: cached[name] for name in cached.keys() & _WITHOUT_TTL}
        same = [name for field, name in RECORD_FIELDS.items() if getattr(self, field) is getattr(other, field)]
        for name in cached if len(same) == len(RECORD_FIELDS) else cached.keys() & same:
            self.__dict__.setdefault(name, cached[name])
        return self


Records = tuple[RecordSet, ...]


def changed_records(before: Records, after: Records) -> tuple[Sequence[RecordSet], Sequence[RecordSet]]:
    """The record sets that only `before` has, and the sets that only `after` has. Sets are compared by identity, so the
    two results may contain equal sets."""
    if before is after:
        return (), ()
    # Skip the common beginning and end, because the comparison with sets below is much slower.
    head = _common_prefix_length(before, after)
    tail = _common_prefix_length(before[head:][::-1], after[head:][::-1])
    before = before[head : len(before) - tail]
    after = after[head : len(after) - tail]
    old_ids = set(map(id, before))
    new_ids = set(map(id, after))
    removed = [record_set for record_set in before if id(record_set) not in new_ids]
    added = [record_set for record_set in after if id(record_set) not in old_ids]
    return removed, added


def changed_names(before: Zone, after: Zone, *, with_ttl: bool = True) -> Collection[dns.name.Name]:
    """All names whose records differ between two versions of a zone, and possibly more.

    Without `with_ttl`, names may be left out that differ only by the zone's default TTL.
    """
    old = before.contents
    new = after.contents
    if is_copy(old.sets, new.sets):
        return changed_keys(old.sets, new.sets)
    changed: list[RecordSet] = []
    for field in RECORD_FIELDS:
        removed, added = changed_records(getattr(before, field), getattr(after, field))
        changed += [*removed, *added]
    if (with_ttl and before.ttl != after.ttl) or old.problems or new.problems or len(changed) > len(new.sets):
        return new.sets.keys() | old.sets.keys()
    return {owner_name(record_set.name, new.origin) for record_set in changed}


def _common_prefix_length(first: Records, second: Records) -> int:
    """How many objects at the beginning of both tuples are identical. Iterators keep this fast for a million sets."""
    differs = map(is_not, first, second, strict=False)
    differing_indexes = compress(count(), differs)
    return next(differing_indexes, min(len(first), len(second)))


def _reuse_equal_sets(records: Records, previous: Records) -> Records:
    """The `records`, with each set replaced with the equal object from `previous` if there is one. Returns `previous`
    itself if all sets are equal, and `records` itself if none is replaced."""
    removed, added = changed_records(previous, records)
    previous_by_text = {text_of(record_set): record_set for record_set in removed}
    replacements = {}
    for record_set in added:
        if equal := previous_by_text.get(text_of(record_set)):
            replacements[id(record_set)] = equal
    if replacements:
        records = tuple([replacements.get(id(record_set), record_set) for record_set in records])
    return previous if records and records == previous else records


def _parsed(
    read: Callable[[str, int, Records, Contents | None], Contents], name: str, ttl: int, records: Records
) -> Contents:
    """Parses records with `read`, and caches the result, because parsing ten thousand zones takes many seconds.

    Small zones with the same records share the result, such as a zone before and after it is stored. A large zone is
    always read, but reuses the sets that were parsed for its previous version.
    """
    is_large = len(records) > MANY_RECORDS
    key = (read, name, ttl, None if is_large else records)
    contents = _PARSED.get(key)
    if contents is None or is_large:
        contents = read(name, ttl, records, contents)
        _PARSED[key] = contents
    return contents


_PARSED = WeakValueDictionary[object, Contents]()
"""The cache of `_parsed`. An entry lasts as long as a zone uses it."""
