"""What a dynamic update does to a zone (RFC 2136 sections 3.2 and 3.4).

An update changes only *dynamic* records: those that came from earlier updates. The *configured* records, which an
operator wrote in the zone's document, are never changed.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

import dns.name
import dns.rdata
import dns.rdatatype
from dns.rcode import Rcode
from dns.rdataclass import RdataClass
from dns.rdatatype import RdataType
from dns.rrset import RRset
from dns.update import UpdateMessage

from trunkline.control.dns_requests.update_message import UpdateRefused
from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.dynamic_updates import UpdatePermission, may_change
from trunkline.documents.zones.records import ALLOWED_WITH_CNAME, InvalidRecord, ParsedRecordSet, read_dynamic_set
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import RecordSet, Zone

Key = tuple[dns.name.Name, RdataType]

SINGLE_RECORD_TYPES = frozenset({RdataType.CNAME, RdataType.DNAME, ALIAS})
"""Types of which a name can have only one record, so that a new record replaces the old one."""

DELEGATING_TYPES = frozenset({RdataType.NS, RdataType.DNAME})
"""Types that take over all names beneath their owner. Except at the apex, a name cannot have both NS and DNAME."""

APEX_TYPES = frozenset({RdataType.SOA, RdataType.NS})
"""Types that updates cannot delete at the apex of a zone (RFC 2136 section 3.4.2.3)."""


@dataclass(frozen=True, slots=True)
class Served:
    """What this node serves for a zone at present. An update is checked against it."""

    zone: Zone
    config: Config
    soa: dns.rdata.Rdata | None
    """The SOA record that this node answers with; None until the node has published the zone."""

    def types(self, name: dns.name.Name) -> set[RdataType]:
        """The record types that exist at this name, including the types that an access domain answers."""
        types = {*self.zone.contents.sets.get(name, {}), *self.steered(name)}
        if name == self.zone.contents.origin:
            types.add(RdataType.SOA)
        return types

    def steered(self, name: dns.name.Name, *, disabled: bool = False) -> Iterator[RdataType]:
        """The record types that access domains answer at this name. With `disabled`, disabled access domains count
        too."""
        for type_ in ANSWERS_WITH:
            domain = self.config.access_domains.get(f"{to_text(name)}/{type_}")
            if domain and (domain.enabled or disabled):
                yield RdataType[type_]

    def rdatas(self, name: dns.name.Name, type_: RdataType) -> set[dns.rdata.Rdata]:
        """The zone's records of that name and type."""
        if type_ == RdataType.SOA and name == self.zone.contents.origin and self.soa:
            return {self.soa}
        record_set = self.zone.contents.sets.get(name, {}).get(type_)
        return set(record_set.rdatas) if record_set else set()


def check_prerequisites(update: UpdateMessage, served: Served) -> None:
    """Raises UpdateRefused if a prerequisite is not met. A name that an access domain answers counts as existing.

    The class of a prerequisite, which dnspython calls `deleting`, says what it requires: ANY that something exists,
    NONE that it does not. The type ANY refers to the whole name, and any other type to one record set.
    """
    origin = served.zone.contents.origin
    expected_sets: dict[Key, set[dns.rdata.Rdata]] = {}
    for prerequisite in update.prerequisite:
        name = _owner(prerequisite, origin)
        type_ = prerequisite.rdtype
        if prerequisite.deleting is None:  # class IN: the record set must have exactly these records
            expected_sets.setdefault((name, type_), set()).update(prerequisite)
            continue
        types = served.types(name)
        exists = bool(types) if type_ == RdataType.ANY else type_ in types
        if prerequisite.deleting == RdataClass.ANY and not exists:
            raise _unmet(Rcode.NXDOMAIN if type_ == RdataType.ANY else Rcode.NXRRSET, prerequisite)
        if prerequisite.deleting == RdataClass.NONE and exists:
            raise _unmet(Rcode.YXDOMAIN if type_ == RdataType.ANY else Rcode.YXRRSET, prerequisite)
    for (name, type_), rdatas in expected_sets.items():
        if served.rdatas(name, type_) != rdatas:
            raise UpdateRefused(
                Rcode.NXRRSET, f"{to_text(name)} has other {_type_names([type_])} records than the client expects"
            )


class ChangedRecords:
    """Executes the update section of a message on a copy of the zone's dynamic records."""

    def __init__(self, update: UpdateMessage, served: Served, permissions: Sequence[UpdatePermission]) -> None:
        """Raises UpdateRefused."""
        zone = served.zone
        self.ignored: list[str] = []
        """A description of each record in the message that RFC 2136 says to skip. The other records are still
        written."""
        self._served = served
        self._permissions = permissions
        self._origin = zone.own_contents.origin
        self._configured = zone.own_contents.sets
        self._dynamic = zone.dynamic_contents
        self.sets: dict[dns.name.Name, Mapping[RdataType, ParsedRecordSet]] = {}
        """For each name that the update changes, all its dynamic record sets after the update."""
        for rrset in update.update:
            name = _owner(rrset, self._origin)
            if rrset.deleting is None:
                self._add(name, rrset)
            elif rrset.deleting == RdataClass.NONE:
                self._delete(name, rrset.rdtype, rrset)
            elif rrset.rdtype == RdataType.ANY:
                self._delete_name(name)
            else:
                self._delete(name, rrset.rdtype)
        # Leave out the names that end up as they were.
        self.sets = {name: types for name, types in self.sets.items() if types != self._dynamic.sets.get(name, {})}

    def _add(self, name: dns.name.Name, added: RRset) -> None:
        """Adds a record, and gives its whole set the new TTL. Adding a record that is already configured does
        nothing."""
        type_ = added.rdtype
        if reason := self._reason_to_ignore(name, added):
            self._require_permission(name)
            self.ignored.append(f"the {_type_names([type_])} record of {to_text(name)}: {reason}")
            return
        self._require_permission(name, type_)
        configured_rdatas = self._configured_rdatas(name, type_)
        if set(added) <= configured_rdatas:
            return
        if configured_rdatas and type_ in SINGLE_RECORD_TYPES:
            raise _configured_error(name, type_)
        kept_rdatas = [rdata for rdata in self._dynamic_rdatas(name, type_) if not _replaces(added[0], rdata)]
        unique_rdatas = dict.fromkeys((*kept_rdatas, *added))
        self._put(name, type_, added.ttl, unique_rdatas)

    def _reason_to_ignore(self, name: dns.name.Name, added: RRset) -> str:
        """Why an added record is skipped (RFC 2136 section 3.4.2.2, RFC 6672 section 5.2); empty if it is not."""
        type_ = added.rdtype
        if type_ == RdataType.SOA and name != self._origin:
            return "only the zone itself has a SOA record"
        if type_ == RdataType.SOA:
            serial = self._served.soa.serial if self._served.soa else 0  # type: ignore[attr-defined]
            return "" if is_newer(added[0].serial, serial) else f"the zone has the serial {serial}"
        existing_types = self._types(name)
        if type_ == RdataType.CNAME:
            other_types = {*existing_types, *self._served.steered(name, disabled=True)} - ALLOWED_WITH_CNAME
            return f"the name has {_type_names(other_types)} records, and a CNAME must be alone" if other_types else ""
        if RdataType.CNAME in existing_types and type_ not in ALLOWED_WITH_CNAME:
            return "the name has a CNAME, which must be alone"
        if name != self._origin and type_ in DELEGATING_TYPES and existing_types & (DELEGATING_TYPES - {type_}):
            return "a name cannot have both NS and DNAME records"
        return ""

    def _delete(self, name: dns.name.Name, type_: RdataType, deleted: Iterable[dns.rdata.Rdata] | None = None) -> None:
        """Deletes the records in `deleted`, or the whole set if that is None. Records that do not exist are skipped."""
        configured_rdatas = self._configured_rdatas(name, type_)
        dynamic_rdatas = self._dynamic_rdatas(name, type_)
        unwanted_rdatas = {*configured_rdatas, *dynamic_rdatas} if deleted is None else set(deleted)
        if name == self._origin and type_ in APEX_TYPES and configured_rdatas <= unwanted_rdatas:
            self._require_permission(name)
            return  # the zone would lose its SOA record or its last NS record, so the deletion is ignored
        self._require_permission(name, type_)
        if configured_rdatas & unwanted_rdatas:
            raise _configured_error(name, type_)
        sets = self._dynamic_sets(name)
        if kept_rdatas := [rdata for rdata in dynamic_rdatas if rdata not in unwanted_rdatas]:
            self._put(name, type_, sets[type_].ttl, kept_rdatas)
        elif dynamic_rdatas:
            self.sets[name] = {other_type: record_set for other_type, record_set in sets.items() if other_type != type_}

    def _delete_name(self, name: dns.name.Name) -> None:
        """Deletes all records of the name, except those that a zone needs."""
        self._require_permission(name)
        for type_ in sorted({*self._configured.get(name, {}), *self._dynamic_sets(name)}):
            self._delete(name, type_)

    def _put(self, name: dns.name.Name, type_: RdataType, ttl: int | None, rdatas: Iterable[dns.rdata.Rdata]) -> None:
        data = tuple(rdata.to_text() for rdata in rdatas)
        record = RecordSet(name=to_text(name) + ".", type=dns.rdatatype.to_text(type_), ttl=ttl, data=data)
        try:
            parsed = read_dynamic_set(self._dynamic, self._served.zone.ttl, record.compact())
        except InvalidRecord as error:
            raise UpdateRefused(Rcode.REFUSED, str(error.problem.reason)) from None
        self.sets[name] = {**self._dynamic_sets(name), type_: parsed}

    def _dynamic_sets(self, name: dns.name.Name) -> Mapping[RdataType, ParsedRecordSet]:
        """The dynamic records of this name, including the changes that the update has made so far."""
        if name in self.sets:
            return self.sets[name]
        return self._dynamic.sets.get(name, {})

    def _types(self, name: dns.name.Name) -> set[RdataType]:
        """The record types at this name, including the changes that the update has made so far."""
        types = {*self._configured.get(name, {}), *self._dynamic_sets(name), *self._served.steered(name)}
        if name == self._origin:
            types.add(RdataType.SOA)
        return types

    def _configured_rdatas(self, name: dns.name.Name, type_: RdataType) -> set[dns.rdata.Rdata]:
        record_set = self._configured.get(name, {}).get(type_)
        return set(record_set.rdatas) if record_set else set()

    def _dynamic_rdatas(self, name: dns.name.Name, type_: RdataType) -> list[dns.rdata.Rdata]:
        record_set = self._dynamic_sets(name).get(type_)
        return list(record_set.rdatas) if record_set else []

    def _require_permission(self, name: dns.name.Name, type_: RdataType | None = None) -> None:
        """Raises UpdateRefused unless the key may change that type at the name. Without a type, only the name is
        checked."""
        if not may_change(self._permissions, name, type_, self._origin):
            is_apex_ns = name == self._origin and type_ == RdataType.NS
            subject = f"{dns.rdatatype.to_text(type_)} records of {to_text(name)}" if type_ else to_text(name)
            remedy = (
                "change them in its configuration" if is_apex_ns else "add its name or type to `updates` of the zone"
            )
            raise UpdateRefused(Rcode.REFUSED, f"this key may not change {subject}", remedy)


def _replaces(added: dns.rdata.Rdata, existing: dns.rdata.Rdata) -> bool:
    """Whether the new record replaces the old one (RFC 2136 section 3.4.2.2)."""
    if added.rdtype == RdataType.WKS:
        return (added.address, added.protocol) == (existing.address, existing.protocol)  # type: ignore[attr-defined]
    return added.rdtype in SINGLE_RECORD_TYPES


def _type_names(types: Iterable[RdataType]) -> str:
    return ", ".join(sorted(map(dns.rdatatype.to_text, types)))


def _configured_error(name: dns.name.Name, type_: RdataType) -> UpdateRefused:
    return UpdateRefused(
        Rcode.REFUSED,
        f"the {_type_names([type_])} records of {to_text(name)} are in the configuration of the zone, and updates "
        "change only what came from updates",
        "change them in the configuration",
    )


def _owner(rrset: RRset, origin: dns.name.Name) -> dns.name.Name:
    if not rrset.name.is_subdomain(origin):
        raise UpdateRefused(Rcode.NOTZONE, f"{to_text(rrset.name)} is not in the zone {to_text(origin)}")
    return rrset.name.canonicalize()


def _unmet(rcode: Rcode, prerequisite: RRset) -> UpdateRefused:
    return UpdateRefused(rcode, f"a prerequisite on {to_text(prerequisite.name)} is not met")
