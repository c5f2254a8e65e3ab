"""Parses the records of a zone, and reports every problem with its field."""

import dataclasses
from collections.abc import Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Protocol

import dns.exception
import dns.name
import dns.rdata
import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import parse_name, refuse_typographic_quotes, to_text
from trunkline.documents.zones import plain, record_data
from trunkline.documents.zones.alias import ALIAS, alias_problems, type_from_text
from trunkline.documents.zones.lexer import without_apex_label
from trunkline.reasons.reason import Reason, reason_of, text


class RecordSetText(Protocol):
    """A record set as text, as in a document."""

    @property
    def name(self) -> str: ...
    @property
    def type(self) -> str: ...
    @property
    def ttl(self) -> int | None: ...
    @property
    def data(self) -> Sequence[str]: ...


@dataclass(slots=True, eq=False)
class ParsedRecordSet:
    """A parsed record set, which is never changed. `wires` has the data of its records in wire format.

    `field` is its path in the document, and `source` is the text that it was parsed from.
    """

    ttl: int
    wires: tuple[bytes, ...]
    field: str
    source: RecordSetText | None
    _rdatas: tuple[dns.rdata.Rdata, ...] = ()
    """Empty for a plain address until it is needed. Most sets of a large zone are such, and are only compiled."""

    @property
    def rdatas(self) -> tuple[dns.rdata.Rdata, ...]:
        """The data of its records, always as the same object."""
        if not self._rdatas:
            assert self.source
            address = plain.read_data(type_from_text(self.source.type), self.source.data[0], dns.name.root)
            assert address
            self._rdatas = self._rdatas or (address,)  # another thread may have been faster
        return self._rdatas

    def at(self, field: str, source: RecordSetText) -> ParsedRecordSet:
        """The same records, for an equal text at another place."""
        return ParsedRecordSet(self.ttl, self.wires, field, source, self._rdatas)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, ParsedRecordSet) or (self.ttl, self.field) != (other.ttl, other.field):
            return False
        return self is other or self.rdatas == other.rdatas

    def __hash__(self) -> int:
        return hash((self.ttl, self.rdatas, self.field))


def _set_of(ttl: int, rdatas: Sequence[dns.rdata.Rdata], field: str, source: RecordSetText | None) -> ParsedRecordSet:
    distinct = tuple(dict.fromkeys(rdatas) if len(rdatas) > 1 else rdatas)  # hashing takes longer than parsing
    return ParsedRecordSet(ttl, tuple(map(plain.wire_data, distinct)), field, source, distinct)


NamedSets = Mapping[dns.name.Name, Mapping[RdataType, ParsedRecordSet]]
"""Record sets by absolute name and type."""

DYNAMIC = "dynamic_records"
"""The `field` of every set from dynamic updates. It has no index, because the indexes change with each update."""

MANY_NAMES = 10_000
"""Zones with more names than this get no set of their names as text, because building that set would be slow."""


@dataclass(frozen=True)
class Contents:
    """The parsed record sets of a zone by absolute name and type, and the problems found in them.

    If these contents were merged from static and dynamic contents, `parts` holds those two. Cached results for the
    static records can then be reused after each dynamic update.
    """

    origin: dns.name.Name
    sets: NamedSets
    problems: tuple[FieldProblem, ...]
    parts: tuple[Contents, ...] = dataclasses.field(default=(), compare=False, repr=False)

    def has(self, name: dns.name.Name, type_: RdataType) -> bool:
        """Whether there is a record set of exactly that name and type."""
        return type_ in self.sets.get(name, {})

    @cached_property
    def types(self) -> frozenset[RdataType]:
        """All record types in the zone, and possibly some that it no longer has."""
        if self.parts:
            return frozenset().union(*(part.types for part in self.parts))
        return frozenset().union(*self.sets.values())

    @cached_property
    def existing(self) -> Mapping[dns.name.Name, dns.name.Name]:
        """The names that exist: those with records, and their ancestors (RFC 4592 section 2.2.2). Each is mapped to a
        name with records that makes it exist, which is the name itself or a name below it."""
        existing = {self.origin: self.origin}
        existing.update({name: name for name in self.sets})
        for name in self.sets:
            ancestor = name
            while ancestor != self.origin:
                ancestor = ancestor.parent()
                if ancestor in existing:
                    break
                existing[ancestor] = name
        return existing

    def name_at_or_below(self, name: str) -> str | None:
        """Looks a normalized name up in `existing`. In a small zone it needs no parsed name, which is much faster."""
        if len(self.sets) <= MANY_NAMES:
            return self._existing_texts.get(name)
        with_records = self.existing.get(parse_name(name))
        return to_text(with_records) if with_records else None

    @cached_property
    def _existing_texts(self) -> Mapping[str, str]:
        return {to_text(name): to_text(with_records) for name, with_records in self.existing.items()}

    @cached_property
    def dnames(self) -> frozenset[dns.name.Name]:
        """The names with DNAME records."""
        return self._owners_of(RdataType.DNAME)

    @cached_property
    def alias_owners(self) -> frozenset[dns.name.Name]:
        """The names with ALIAS records."""
        return self._owners_of(ALIAS)

    def _owners_of(self, type_: RdataType) -> frozenset[dns.name.Name]:
        if type_ not in self.types:
            return frozenset()
        if self.parts:
            return frozenset().union(*(part._owners_of(type_) for part in self.parts))
        if type_ not in self._owners:
            self._owners[type_] = frozenset(name for name, types in self.sets.items() if type_ in types)
        return self._owners[type_]

    @cached_property
    def _owners(self) -> dict[RdataType, frozenset[dns.name.Name]]:
        """The results of `_owners_of`, so that the static records are not searched again after a dynamic update."""
        return {}

    @cached_property
    def _has_no_delegation(self) -> bool:
        """Whether that is certain. Merged contents are not searched, because each dynamic update makes new ones."""
        return not self.parts and self._owners_of(RdataType.NS) <= {self.origin}

    @cached_property
    def _texts(self) -> tuple[str, frozenset[str]]:
        """The origin and all names in normalized form."""
        return to_text(self.origin), frozenset(to_text(name) for name in self.sets)

    @cached_property
    def has_wildcards(self) -> bool:
        """Whether a name with records begins with the label *."""
        if self.parts:
            return any(part.has_wildcards for part in self.parts)
        return any(name.is_wild() for name in self.sets)

    def has_none_at(self, name: str) -> bool:
        """Whether it is certain that there are no records at a normalized name, nor at its ancestors below the origin.

        This is a fast path that needs no parsed name, and is true for most access domains. False does not mean that
        there are records: it is also returned for the origin, for names with escapes, and in large zones.
        """
        if "\\" in name or len(self.sets) > MANY_NAMES:
            return False
        origin, names = self._texts
        if name == origin:
            return False
        while name and name != origin:
            if name in names:
                return False
            name = name.partition(".")[2]
        return True

    def delegation_above(self, name: dns.name.Name) -> dns.name.Name | None:
        """The topmost delegation at or above `name`; None if the zone itself is authoritative for it."""
        if self._has_no_delegation:
            return None
        labels_below_origin = len(name.labels) - len(self.origin.labels)
        for first_label in reversed(range(labels_below_origin)):  # from the origin's child down to the name
            candidate = dns.name.Name(name.labels[first_label:])
            if self.has(candidate, RdataType.NS):
                return candidate
        return None


DNSSEC_TYPES = (
    RdataType.DNSKEY,
    RdataType.RRSIG,
    RdataType.NSEC,
    RdataType.NSEC3,
    RdataType.NSEC3PARAM,
    RdataType.CDS,
    RdataType.CDNSKEY,
)
"""Types that a server adds when it signs a zone."""

MAX_SET_SIZE = 65_000
"""The maximum size in bytes of a record set. A message has at most 65,535 bytes, including the question and EDNS."""

RECORD_OVERHEAD = 12
"""Bytes of a record without its data, with a compressed name (RFC 1035 section 4.1.3)."""

ALLOWED_WITH_CNAME = frozenset({RdataType.CNAME, RdataType.RRSIG, RdataType.NSEC, RdataType.KEY})
"""Types allowed at a name with a CNAME (RFC 2181 section 10.1, RFC 4034 section 2.5)."""


def read_records(
    origin: str, ttl: int, raw_sets: Sequence[RecordSetText], previous: Contents | None = None
) -> Contents:
    """Parses the record sets of a zone. Invalid sets are left out of the result's `sets`, and reported in `problems`.

    `previous` are the contents of an earlier version with the same name and TTL. Its sets are not parsed again.
    """
    zone = dns.name.from_text(origin)
    sets, problems = _read_sets(zone, ttl, raw_sets, "records", previous)
    problems.extend(_whole_zone_problems(zone, sets))
    return Contents(zone, sets, tuple(problems))


def read_dynamic_records(
    origin: str, ttl: int, raw_sets: Sequence[RecordSetText], previous: Contents | None = None
) -> Contents:
    """Parses the sets from dynamic updates, as `read_records` does, but without the rules for a whole zone."""
    zone = dns.name.from_text(origin)
    sets, problems = _read_sets(zone, ttl, raw_sets, DYNAMIC, previous)
    return Contents(zone, sets, tuple(problems))


def read_dynamic_set(contents: Contents, ttl: int, raw_set: RecordSetText) -> ParsedRecordSet:
    """Parses one set from a dynamic update. Raises InvalidRecord."""
    _, _, record_set = _read_set(contents.origin, ttl, raw_set, field=DYNAMIC, set_field=DYNAMIC)
    return record_set


def with_dynamic_records(static: Contents, dynamic: Contents) -> Contents:
    """All records of a zone. Static and dynamic records of the same name and type become one set with the lower TTL."""
    sets, problems = _with_names(static.sets, static, dynamic, dynamic.sets)
    return Contents(static.origin, sets, (*static.problems, *dynamic.problems, *problems), parts=(static, dynamic))


def with_changed_names(
    before: Contents, static: Contents, dynamic: Contents, names: Collection[dns.name.Name]
) -> Contents:
    """All records of a zone after the dynamic records at `names` have changed. `before` must have no problems."""
    sets, problems = _with_names(before.sets, static, dynamic, names)
    contents = Contents(static.origin, sets, tuple(problems), parts=(static, dynamic))
    # Fill the cached properties, which would otherwise read all records again.
    contents.__dict__["types"] = before.types.union(*(sets.get(name, {}) for name in names))
    if not any(name.is_wild() for name in names):
        contents.__dict__["has_wildcards"] = before.has_wildcards
    return contents


def _with_names(
    sets: NamedSets, static: Contents, dynamic: Contents, names: Iterable[dns.name.Name]
) -> tuple[NamedSets, list[FieldProblem]]:
    """A copy of `sets` in which each of the `names` has its static and dynamic records merged. Also returns the
    problems that the dynamic records cause at these names."""
    changed: dict[dns.name.Name, Mapping[RdataType, ParsedRecordSet]] = {}
    problems: list[FieldProblem] = []
    for name in names:
        static_sets = static.sets.get(name, {})
        merged_sets = dict(static_sets)
        for type_, dynamic_set in dynamic.sets.get(name, {}).items():
            merged_sets[type_] = _merge_sets(static_sets.get(type_), dynamic_set)
        changed[name] = merged_sets
        for problem in _problems_at(static.origin, name, changed[name]):
            if problem not in static.problems:
                remedy = Reason("delete_dynamic_records", name=to_text(name))
                problems.append(FieldProblem(problem.field, problem.reason.with_remedy(remedy)))
    put = {name: types for name, types in changed.items() if types}
    return with_changes(sets, put, changed.keys() - put.keys()), problems


def _merge_sets(static_set: ParsedRecordSet | None, dynamic_set: ParsedRecordSet) -> ParsedRecordSet:
    if static_set is None:
        return dynamic_set
    rdatas = (*static_set.rdatas, *dynamic_set.rdatas)
    return _set_of(min(static_set.ttl, dynamic_set.ttl), rdatas, static_set.field, source=None)


def text_of(record_set: RecordSetText) -> Hashable:
    """The fields of a record set as a tuple, which is compared and hashed much faster than the object."""
    return record_set.name, record_set.type, record_set.ttl, record_set.data


def _read_sets(
    zone: dns.name.Name,
    ttl: int,
    raw_sets: Sequence[RecordSetText],
    section: str,
    previous: Contents | None,
) -> tuple[dict[dns.name.Name, dict[RdataType, ParsedRecordSet]], list[FieldProblem]]:
    """Parses the sets in the document's field `section`. Returns the valid sets, and the problems of the others."""
    sets: dict[dns.name.Name, dict[RdataType, ParsedRecordSet]] = {}
    problems: list[FieldProblem] = []
    already_parsed = {
        text_of(record_set.source): (name, type_, record_set)
        for name, types in (previous.sets.items() if previous else ())
        for type_, record_set in types.items()
        if record_set.source
    }
    for index, item in enumerate(raw_sets):
        field = f"{section}.{index}"
        set_field = DYNAMIC if section == DYNAMIC else field
        parsed = already_parsed.get(text_of(item)) if already_parsed else None
        try:
            name, type_, record_set = parsed or _read_set(zone, ttl, item, field, set_field)
            if record_set.source is not item or record_set.field != set_field:
                record_set = record_set.at(set_field, item)
        except InvalidRecord as error:
            problems.append(error.problem)
            continue
        sets_of_name = sets.setdefault(name, {})
        if earlier := sets_of_name.get(type_):
            reason = Reason("record_set_twice", name=to_text(name), type=type_.name, field=earlier.field)
            problems.append(FieldProblem(field, reason))
            continue
        sets_of_name[type_] = record_set
    return sets, problems


def owner_name(raw_name: str, zone: dns.name.Name) -> dns.name.Name:
    """The absolute name of a record set, in lower case. As in zone files, the label @ in a longer name is the apex."""
    name = plain.read_name(raw_name, zone) or dns.name.from_text(without_apex_label(raw_name), zone)
    return name if b"".join(name.labels).islower() else name.canonicalize()


def name_problem(zone: dns.name.Name, raw_name: str, field: str) -> FieldProblem | None:
    """What is wrong with a name that should be in this zone; None if it is valid."""
    try:
        _read_name(zone, raw_name, field)
        _refuse_missing_dot(zone, raw_name, field)
    except InvalidRecord as error:
        return error.problem
    return None


class InvalidRecord(Exception):
    """A record that cannot be parsed."""

    def __init__(self, field: str, reason: Reason) -> None:
        self.problem = FieldProblem(field, reason)


def _read_set(
    zone: dns.name.Name, ttl: int, item: RecordSetText, field: str, set_field: str
) -> tuple[dns.name.Name, RdataType, ParsedRecordSet]:
    """Parses one set. Problems are reported at the path `field`. The parsed set gets `set_field` as its path."""
    name_field = f"{field}.name"
    name = _read_name(zone, item.name, name_field)
    _refuse_missing_dot(zone, item.name, name_field)
    type_ = _read_type(item.type, f"{field}.type")
    set_ttl = ttl if item.ttl is None else item.ttl
    if len(item.data) == 1 and (wire := plain.address_wire(type_, item.data[0])):
        return name, type_, ParsedRecordSet(set_ttl, (wire,), set_field, item)
    rdatas = [_read_rdata(zone, type_, text, f"{field}.data.{index}") for index, text in enumerate(item.data)]
    record_set = _set_of(set_ttl, rdatas, set_field, item)
    _refuse_too_large(record_set.wires, name, type_, f"{field}.data")
    return name, type_, record_set


def _refuse_too_large(wires: Collection[bytes], name: dns.name.Name, type_: RdataType, field: str) -> None:
    """Refuses a set that fits in no message, because a response cannot contain part of a set (RFC 2181 section 5)."""
    size = sum(map(len, wires)) + RECORD_OVERHEAD * len(wires)
    if size > MAX_SET_SIZE:
        reason = Reason("records_too_large", type=type_.name, name=to_text(name), size=size, limit=MAX_SET_SIZE)
        raise InvalidRecord(field, reason)


def _read_name(zone: dns.name.Name, raw_name: str, field: str) -> dns.name.Name:
    try:
        refuse_typographic_quotes(raw_name)
        name = owner_name(raw_name, zone)
    except (dns.exception.DNSException, UnicodeError) as error:
        reason = Reason("not_a_domain_name", given=repr(raw_name), cause=text(str(error)))
        raise InvalidRecord(field, reason) from None
    except ValueError as error:
        raise InvalidRecord(field, reason_of(error)) from None
    if not plain.is_in_zone(name, zone):
        raise InvalidRecord(field, Reason("outside_zone", name=raw_name, zone=to_text(zone)))
    return name


def _read_type(text: str, field: str) -> RdataType:
    try:
        type_ = type_from_text(text)
    except dns.rdatatype.UnknownRdatatype, ValueError:
        raise InvalidRecord(
            field, Reason("unknown_record_type", given=repr(text), remedy=Reason("as_in_zone_file"))
        ) from None
    if type_ == RdataType.NONE or dns.rdatatype.is_metatype(type_):  # such as OPT and ANY, which no zone can have
        raise InvalidRecord(field, Reason("no_type_of_records", given=text))
    return type_


def _read_rdata(zone: dns.name.Name, type_: RdataType, text: str, field: str) -> dns.rdata.Rdata:
    """Parses the data of one record. Raises InvalidRecord, also if the data cannot be converted to wire format."""
    try:
        rdata = plain.read_data(type_, text, zone)
        if rdata is None:
            rdata = record_data.read_record_data(type_, text, zone)
            rdata.to_wire()
    except record_data.UnquotedSemicolon:
        raise InvalidRecord(field, Reason("semicolon_unquoted", given=record_data.short_data(text))) from None
    except record_data.MultipleLines:
        raise InvalidRecord(field, Reason("record_of_several_lines", given=record_data.short_data(text))) from None
    except Exception as error:  # dnspython also raises ValueError and others for some types
        raise InvalidRecord(field, record_data.invalid_data(type_, text, error)) from None
    if type_ in ENDS_WITH_NAME:
        _refuse_missing_dot(zone, text, field)
    return rdata


def _refuse_missing_dot(zone: dns.name.Name, text: str, field: str) -> None:
    """Refuses www.example.com in the zone example.com: without a final dot it means www.example.com.example.com."""
    if text.endswith("."):
        return
    suffix = to_text(zone)
    if f".{text}".lower().endswith((f".{suffix}", f" {suffix}")):
        raise InvalidRecord(field, Reason("final_dot_missing", given=text, zone=suffix))


ENDS_WITH_NAME = frozenset(
    {RdataType.CNAME, RdataType.DNAME, RdataType.MX, RdataType.NS, RdataType.PTR, RdataType.SRV, ALIAS}
)
"""Types whose data end with a domain name."""


def _whole_zone_problems(
    zone: dns.name.Name, sets: Mapping[dns.name.Name, Mapping[RdataType, ParsedRecordSet]]
) -> FieldProblems:
    if RdataType.NS not in sets.get(zone, {}):
        yield FieldProblem("records", Reason("no_ns_records", zone=to_text(zone)))
    for name, types in sets.items():
        if not _RESTRICTED_TYPES.isdisjoint(types):
            yield from _problems_at(zone, name, types)


_RESTRICTED_TYPES = frozenset({RdataType.CNAME, ALIAS, RdataType.DNAME, RdataType.SOA})
"""The types that `_problems_at` has rules for."""


def _problems_at(zone: dns.name.Name, name: dns.name.Name, types: Mapping[RdataType, ParsedRecordSet]) -> FieldProblems:
    if cname := types.get(RdataType.CNAME):
        other_types = tuple(sorted(type_.name for type_ in types if type_ not in ALLOWED_WITH_CNAME))
        if other_types and name == zone:
            target = to_text(cname.rdatas[0].target)  # type: ignore[attr-defined]
            yield FieldProblem(cname.field, Reason("apex_is_cname", name=to_text(name), target=target))
        elif other_types:
            yield FieldProblem(cname.field, Reason("cname_with_others", name=to_text(name), types=other_types))
        if len(cname.rdatas) > 1:
            reason = Reason("several_cnames", name=to_text(name), count=len(cname.rdatas))
            yield FieldProblem(f"{cname.field}.data", reason)
    if alias := types.get(ALIAS):
        yield from alias_problems(zone, name, alias.rdatas, f"{alias.field}.data")
    if dname := types.get(RdataType.DNAME):
        if name != zone and RdataType.NS in types:
            yield FieldProblem(dname.field, Reason("dname_with_ns", name=to_text(name)))
        if len(dname.rdatas) > 1:
            reason = Reason("several_dnames", name=to_text(name), count=len(dname.rdatas))
            yield FieldProblem(f"{dname.field}.data", reason)
    if soa := types.get(RdataType.SOA):
        if name != zone:
            yield FieldProblem(soa.field, Reason("soa_below_apex", name=to_text(name), zone=to_text(zone)))
        if len(soa.rdatas) > 1:
            yield FieldProblem(f"{soa.field}.data", Reason("several_soas", count=len(soa.rdatas)))
