"""What a dynamic update does to a zone (RFC 2136 sections 3.2 and 3.4).

It changes only records that came from updates. Those in the document of the zone belong to its operator.
"""

from __future__ import annotations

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
from trunkline.documents.dns_name import to_text
from trunkline.documents.zones.dynamic_updates import UpdatePermission, may_change
from trunkline.documents.zones.records import ALLOWED_WITH_CNAME, InvalidRecord, ParsedRecordSet, read_dynamic_set
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import RecordSet, Zone

Key = tuple[dns.name.Name, RdataType]

SINGLE = frozenset({RdataType.CNAME, RdataType.DNAME})
"""Types of which a name has one record: a new one replaces the old."""

DELEGATING = frozenset({RdataType.NS, RdataType.DNAME})
"""Types that answer for all names below, so that a name below the top of the zone can have only one of them."""

OF_THE_APEX = frozenset({RdataType.SOA, RdataType.NS})
"""Types that updates cannot delete at the top of a zone (RFC 2136 section 3.4.2.3)."""


@dataclass(frozen=True, slots=True)
class Served:
    """What an update is compared with: the zone, all documents, and the SOA record that this node answers with, if it
    has published the zone."""

    zone: Zone
    config: Config
    soa: dns.rdata.Rdata | None

    def types(self, name: dns.name.Name) -> set[RdataType]:
        """The types at this name, also those that an access domain answers."""
        found = {*self.zone.contents.sets.get(name, {}), *self.steered(name)}
        return found | {RdataType.SOA} if name == self.zone.contents.origin else found

    def steered(self, name: dns.name.Name, *, disabled: bool = False) -> Iterator[RdataType]:
        """The types of the access domains of this name; with `disabled` also of those that do not answer."""
        for type_ in ANSWERS_WITH:
            domain = self.config.access_domains.get(f"{to_text(name)}/{type_}")
            if domain and (domain.enabled or disabled):
                yield RdataType[type_]

    def rdatas(self, name: dns.name.Name, type_: RdataType) -> set[dns.rdata.Rdata]:
        """The records of the zone."""
        if type_ == RdataType.SOA and name == self.zone.contents.origin and self.soa:
            return {self.soa}
        found = self.zone.contents.sets.get(name, {}).get(type_)
        return {*found.rdatas} if found else set()


def check_prerequisites(update: UpdateMessage, served: Served) -> None:
    """Raises UpdateRefused if one is not met. Names that access domains answer count as present."""
    origin = served.zone.contents.origin
    wanted: dict[Key, set[dns.rdata.Rdata]] = {}
    for one in update.prerequisite:
        name = _owner(one, origin)
        type_ = one.rdtype
        if one.deleting is None:  # a set with exactly these data
            wanted.setdefault((name, type_), set()).update(one)
            continue
        types = served.types(name)
        exists = bool(types) if type_ == RdataType.ANY else type_ in types
        if one.deleting == RdataClass.ANY and not exists:
            raise _unmet(Rcode.NXDOMAIN if type_ == RdataType.ANY else Rcode.NXRRSET, one)
        if one.deleting == RdataClass.NONE and exists:
            raise _unmet(Rcode.YXDOMAIN if type_ == RdataType.ANY else Rcode.YXRRSET, one)
    for (name, type_), rdatas in wanted.items():
        if served.rdatas(name, type_) != rdatas:
            raise UpdateRefused(
                Rcode.NXRRSET, f"{to_text(name)} has other {_names([type_])} records than the client expects"
            )


class ChangedRecords:
    """The dynamic records of a zone after an update: `sets` has those of the names that it changes.

    `ignored` says which records of the message are not written although the others are, because the RFC wants that.
    """

    def __init__(self, update: UpdateMessage, served: Served, permissions: Sequence[UpdatePermission]) -> None:
        """Raises UpdateRefused."""
        zone = served.zone
        self.ignored: list[str] = []
        self._served = served
        self._permissions = permissions
        self._origin = zone.own_contents.origin
        self._own = zone.own_contents.sets
        self._dynamic = zone.dynamic_contents
        self.sets: dict[dns.name.Name, Mapping[RdataType, ParsedRecordSet]] = {}
        for one in update.update:
            name = _owner(one, self._origin)
            if one.deleting is None:
                self._add(name, one)
            elif one.deleting == RdataClass.NONE:
                self._delete(name, one.rdtype, one)
            elif one.rdtype == RdataType.ANY:
                self._delete_name(name)
            else:
                self._delete(name, one.rdtype)
        self.sets = {name: types for name, types in self.sets.items() if types != self._dynamic.sets.get(name, {})}

    def _add(self, name: dns.name.Name, added: RRset) -> None:
        """Adds a record, and gives its set the new TTL. One that the document has is present already."""
        type_ = added.rdtype
        if why := self._why_ignored(name, added):
            self._require_permission(name)
            self.ignored.append(f"the {_names([type_])} record of {to_text(name)}: {why}")
            return
        self._require_permission(name, type_)
        own = self._own_rdatas(name, type_)
        if {*added} <= own:
            return
        if own and type_ in SINGLE:
            raise _of_document(name, type_)
        kept = [one for one in self._rdatas(name, type_) if not _replaces(added[0], one)]
        self._put(name, type_, added.ttl, dict.fromkeys((*kept, *added)))

    def _why_ignored(self, name: dns.name.Name, added: RRset) -> str:
        """Why the record is not written (RFC 2136 section 3.4.2.2, RFC 6672 section 5.2); "" if it is."""
        type_ = added.rdtype
        if type_ == RdataType.SOA and name != self._origin:
            return "only the zone itself has a SOA record"
        if type_ == RdataType.SOA:
            serial = self._served.soa.serial if self._served.soa else 0  # type: ignore[attr-defined]
            return "" if is_newer(added[0].serial, serial) else f"the zone has the serial {serial}"
        present = self._types(name)
        if type_ == RdataType.CNAME:
            others = {*present, *self._served.steered(name, disabled=True)} - ALLOWED_WITH_CNAME
            return f"the name has {_names(others)} records, and a CNAME must be alone" if others else ""
        if RdataType.CNAME in present and type_ not in ALLOWED_WITH_CNAME:
            return "the name has a CNAME, which must be alone"
        if name != self._origin and type_ in DELEGATING and present & DELEGATING - {type_}:
            return "a name cannot have both NS and DNAME records"
        return ""

    def _delete(self, name: dns.name.Name, type_: RdataType, deleted: Iterable[dns.rdata.Rdata] | None = None) -> None:
        """Deletes these records, or without them the whole set. What does not exist is deleted already."""
        own = self._own_rdatas(name, type_)
        present = self._rdatas(name, type_)
        unwanted = {*own, *present} if deleted is None else {*deleted}
        if name == self._origin and type_ in OF_THE_APEX and (deleted is None or not own - unwanted):
            self._require_permission(name)
            return
        self._require_permission(name, type_)
        if own & unwanted:
            raise _of_document(name, type_)
        if rest := [one for one in present if one not in unwanted]:
            self._put(name, type_, self._at(name)[type_].ttl, rest)
        elif present:
            self.sets[name] = {one: found for one, found in self._at(name).items() if one != type_}

    def _delete_name(self, name: dns.name.Name) -> None:
        """Deletes all records of the name, except those that a zone needs."""
        self._require_permission(name)
        for type_ in sorted({*self._own.get(name, {}), *self._at(name)}):
            self._delete(name, type_)

    def _put(self, name: dns.name.Name, type_: RdataType, ttl: int | None, rdatas: Iterable[dns.rdata.Rdata]) -> None:
        data = tuple(one.to_text() for one in rdatas)
        record = RecordSet(name=to_text(name) + ".", type=dns.rdatatype.to_text(type_), ttl=ttl, data=data)
        try:
            found = read_dynamic_set(self._dynamic, self._served.zone.ttl, record.compact())
        except InvalidRecord as error:
            raise UpdateRefused(Rcode.REFUSED, str(error.problem.reason)) from None
        self.sets[name] = {**self._at(name), type_: found}

    def _at(self, name: dns.name.Name) -> Mapping[RdataType, ParsedRecordSet]:
        """The dynamic records of this name after the part of the update that is executed."""
        found = self.sets.get(name)
        return self._dynamic.sets.get(name, {}) if found is None else found

    def _types(self, name: dns.name.Name) -> set[RdataType]:
        """The types at this name after the part of the update that is executed."""
        apex = {RdataType.SOA} if name == self._origin else set[RdataType]()
        return {*self._own.get(name, {}), *self._at(name), *self._served.steered(name), *apex}

    def _own_rdatas(self, name: dns.name.Name, type_: RdataType) -> set[dns.rdata.Rdata]:
        found: ParsedRecordSet | None = self._own.get(name, {}).get(type_)
        return {*found.rdatas} if found else set()

    def _rdatas(self, name: dns.name.Name, type_: RdataType) -> list[dns.rdata.Rdata]:
        found = self._at(name).get(type_)
        return [*found.rdatas] if found else []

    def _require_permission(self, name: dns.name.Name, type_: RdataType | None = None) -> None:
        """Without a type only for the name."""
        if not may_change(self._permissions, name, type_, self._origin):
            at_apex = name == self._origin and type_ == RdataType.NS
            what = f"{dns.rdatatype.to_text(type_)} records of {to_text(name)}" if type_ else to_text(name)
            remedy = "change them in its configuration" if at_apex else "add its name or type to `updates` of the zone"
            raise UpdateRefused(Rcode.REFUSED, f"this key may not change {what}", remedy)


def _replaces(added: dns.rdata.Rdata, present: dns.rdata.Rdata) -> bool:
    """Whether the new record takes the place of the old one (RFC 2136 section 3.4.2.2)."""
    if added.rdtype == RdataType.WKS:
        return (added.address, added.protocol) == (present.address, present.protocol)  # type: ignore[attr-defined]
    return added.rdtype in SINGLE


def _names(types: Iterable[RdataType]) -> str:
    return ", ".join(sorted(map(dns.rdatatype.to_text, types)))


def _of_document(name: dns.name.Name, type_: RdataType) -> UpdateRefused:
    return UpdateRefused(
        Rcode.REFUSED,
        f"the {_names([type_])} records of {to_text(name)} are in the configuration of the zone, and updates change "
        "only what came from updates",
        "change them in the configuration",
    )


def _owner(one: RRset, origin: dns.name.Name) -> dns.name.Name:
    if not one.name.is_subdomain(origin):
        raise UpdateRefused(Rcode.NOTZONE, f"{to_text(one.name)} is not in the zone {to_text(origin)}")
    return one.name.canonicalize()


def _unmet(rcode: Rcode, one: RRset) -> UpdateRefused:
    return UpdateRefused(rcode, f"a prerequisite on {to_text(one.name)} is not met")
