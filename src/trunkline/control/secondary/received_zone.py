"""The records of a zone during a transfer, as dnspython changes them.

Only changed record sets are copied: a few changes of a large zone take little time.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Mapping

import dns.name
import dns.rdataclass
import dns.rdataset
import dns.rdatatype
from dns.rdataset import Rdataset
from dns.rdatatype import RdataType
from dns.transaction import Transaction, TransactionManager

from trunkline.documents.zones.zone import RecordSet, Zone

Key = tuple[dns.name.Name, RdataType]
Order = tuple[tuple[bytes, ...], bool, RdataType]


class ReceivedZone(TransactionManager):
    """The transfer changes the present records of `zone`; with `whole`, it begins without any."""

    def __init__(self, zone: Zone, *, whole: bool) -> None:
        self._zone = zone
        self.is_whole = whole
        self.origin = zone.contents.origin
        self.changed: Mapping[Key, Mapping[RdataType, Rdataset]] = {}
        """The changed record sets, each divided by the type that its signatures are for; empty if deleted."""

    def writer(self, replacement: bool = False) -> Transaction:
        """See TransactionManager."""
        return _Changes(self, replacement)

    def origin_information(self) -> tuple[dns.name.Name, bool, dns.name.Name]:
        """See TransactionManager."""
        return self.origin, False, self.origin

    def get_class(self) -> dns.rdataclass.RdataClass:
        """See TransactionManager."""
        return dns.rdataclass.IN

    def present(self, key: Key) -> dict[RdataType, Rdataset]:
        """A record set before the transfer, divided in the same way."""
        name, type_ = key
        found = self._zone.contents.sets.get(name, {}).get(type_)
        divided: dict[RdataType, Rdataset] = {}
        for rdata in found.rdatas if found else ():
            one = divided.setdefault(rdata.covers(), Rdataset(self.get_class(), type_, rdata.covers()))
            one.add(rdata, found.ttl if found else 0)
        return divided

    def record_sets(self) -> tuple[RecordSet, ...]:
        """All record sets in canonical order, so that the same records always give the same document. Unchanged ones
        are the same objects as before."""
        if self.is_whole:
            known = {(one.name, one.type, one.ttl, one.data): one for one in self._zone.records}
            found = sorted((_order(key), _texts(key, sets.values())) for key, sets in self.changed.items() if sets)
            return tuple(known.get(texts) or _record_set(texts) for _, texts in found)
        records: list[RecordSet | None] = [*self._zone.records]
        added = list[tuple[Order, RecordSet]]()
        for key, sets in self.changed.items():
            one = _record_set(_texts(key, sets.values())) if sets else None
            if present := self._zone.contents.sets.get(key[0], {}).get(key[1]):
                records[int(present.field.rpartition(".")[2])] = one
            elif one:
                added.append((_order(key), one))
        kept = [one for one in records if one]
        for order, one in added:
            kept.insert(bisect_left(kept, order, key=self._order_of), one)
        return tuple(kept)

    def _order_of(self, one: RecordSet) -> Order:
        return _order((dns.name.from_text(one.name, self.origin), dns.rdatatype.from_text(one.type)))


class _Changes(Transaction):
    """The changes of a transfer. They take effect together."""

    manager: ReceivedZone

    def __init__(self, manager: ReceivedZone, replacement: bool) -> None:
        super().__init__(manager, replacement)
        self._edited: dict[Key, dict[RdataType, Rdataset]] = {}

    def _sets(self, name: dns.name.Name, type_: RdataType) -> dict[RdataType, Rdataset]:
        key = name, type_
        found = self._edited.get(key)
        if found is None:
            found = self._edited[key] = {} if self.replacement else self.manager.present(key)
        return found

    def _get_rdataset(self, name: dns.name.Name, rdtype: RdataType, covers: RdataType) -> Rdataset | None:
        return self._sets(name, rdtype).get(covers)

    def _put_rdataset(self, name: dns.name.Name, rdataset: Rdataset) -> None:
        self._sets(name, rdataset.rdtype)[rdataset.covers] = rdataset

    def _delete_rdataset(self, name: dns.name.Name, rdtype: RdataType, covers: RdataType) -> None:
        self._sets(name, rdtype).pop(covers, None)

    def _end_transaction(self, commit: bool) -> None:
        if commit:
            self.manager.changed = self._edited
            self.manager.is_whole = self.replacement


Texts = tuple[str, str, int, tuple[str, ...]]


def _order(key: Key) -> Order:
    """Canonical order (RFC 4034 section 6.1), but the SOA record comes first."""
    name, type_ = key
    return tuple(label.lower() for label in reversed(name.labels)), type_ != RdataType.SOA, type_


def _texts(key: Key, sets: Iterable[Rdataset]) -> Texts:
    """The fields of a record set in a document."""
    name, type_ = key
    divided = sorted(sets, key=lambda one: one.covers)
    data = tuple(rdata.to_text() for one in divided for rdata in sorted(one))
    return name.to_text(), dns.rdatatype.to_text(type_), min(one.ttl for one in divided), data


def _record_set(texts: Texts) -> RecordSet:
    name, type_, ttl, data = texts
    return RecordSet(name=name, type=type_, ttl=ttl, data=data).compact()
