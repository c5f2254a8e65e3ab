"""The records of a zone during a transfer, behind the transaction interface through which dnspython changes them.

Only the changed record sets are copied, so that a small change of a large zone takes little time.
"""

from bisect import bisect_left
from collections.abc import Iterable, Mapping

import dns.name
import dns.rdataclass
import dns.rdataset
import dns.rdatatype
from dns.rdataset import Rdataset
from dns.rdatatype import RdataType
from dns.transaction import Transaction, TransactionManager

from trunkline.documents.zones.alias import type_from_text
from trunkline.documents.zones.zone import RecordSet, Zone

Key = tuple[dns.name.Name, RdataType]
Order = tuple[tuple[bytes, ...], bool, RdataType]


class ReceivedZone(TransactionManager):
    """The records of `zone`, which a transfer changes. With `whole`, the transfer begins without any records."""

    def __init__(self, zone: Zone, *, whole: bool) -> None:
        self._zone = zone
        self.is_whole = whole
        self.origin = zone.contents.origin
        self.changed: Mapping[Key, Mapping[RdataType, Rdataset]] = {}
        """The changed record sets; a deleted set is empty. dnspython keeps one Rdataset for each type that an RRSIG
        record covers, so each set maps covered types to Rdatasets. Sets of other types have a single entry."""

    def writer(self, replacement: bool = False) -> Transaction:
        """See TransactionManager."""
        return _Changes(self, replacement)

    def origin_information(self) -> tuple[dns.name.Name, bool, dns.name.Name]:
        """See TransactionManager."""
        return self.origin, False, self.origin  # False: names stay absolute

    def get_class(self) -> dns.rdataclass.RdataClass:
        """See TransactionManager."""
        return dns.rdataclass.IN

    def present(self, key: Key) -> dict[RdataType, Rdataset]:
        """A record set as it was before the transfer, in the form that `changed` uses."""
        name, type_ = key
        record_set = self._zone.contents.sets.get(name, {}).get(type_)
        if record_set is None:
            return {}
        by_covered_type: dict[RdataType, Rdataset] = {}
        for rdata in record_set.rdatas:
            rdataset = by_covered_type.setdefault(rdata.covers(), Rdataset(self.get_class(), type_, rdata.covers()))
            rdataset.add(rdata, record_set.ttl)
        return by_covered_type

    def record_sets(self) -> tuple[RecordSet, ...]:
        """All record sets after the transfer. They are in canonical order, so that the same records always give the
        same document. Unchanged record sets are the same Python objects as in the former zone."""
        return self._after_whole_transfer() if self.is_whole else self._after_changes()

    def _after_whole_transfer(self) -> tuple[RecordSet, ...]:
        former_sets = {
            (record_set.name, record_set.type, record_set.ttl, record_set.data): record_set
            for record_set in self._zone.records
        }
        received_sets = sorted((_order(key), _texts(key, sets.values())) for key, sets in self.changed.items() if sets)
        return tuple(former_sets.get(texts) or _record_set(texts) for _, texts in received_sets)

    def _after_changes(self) -> tuple[RecordSet, ...]:
        records: list[RecordSet | None] = list(self._zone.records)
        added: list[tuple[Order, RecordSet]] = []
        for key, sets in self.changed.items():
            name, type_ = key
            new_set = _record_set(_texts(key, sets.values())) if sets else None
            if old_set := self._zone.contents.sets.get(name, {}).get(type_):
                _, _, index = old_set.field.rpartition(".")  # the field is like "records.17"
                records[int(index)] = new_set
            elif new_set:
                added.append((_order(key), new_set))
        result = [record_set for record_set in records if record_set]
        for order, new_set in added:
            result.insert(bisect_left(result, order, key=self._order_of), new_set)
        return tuple(result)

    def _order_of(self, record_set: RecordSet) -> Order:
        name = dns.name.from_text(record_set.name, self.origin)
        return _order((name, type_from_text(record_set.type)))


class _Changes(Transaction):
    """The changes of a transfer. They take effect together."""

    manager: ReceivedZone

    def __init__(self, manager: ReceivedZone, replacement: bool) -> None:
        super().__init__(manager, replacement)
        self._edited: dict[Key, dict[RdataType, Rdataset]] = {}

    def _sets(self, name: dns.name.Name, type_: RdataType) -> dict[RdataType, Rdataset]:
        key = name, type_
        sets = self._edited.get(key)
        if sets is None:
            sets = {} if self.replacement else self.manager.present(key)
            self._edited[key] = sets
        return sets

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
"""The name, type, TTL and data of a record set, as a document has them."""


def _order(key: Key) -> Order:
    """The sort key of a record set: canonical order (RFC 4034 section 6.1), except that the SOA record comes first."""
    name, type_ = key
    labels_from_root = tuple(label.lower() for label in reversed(name.labels))
    comes_after_soa = type_ != RdataType.SOA
    return labels_from_root, comes_after_soa, type_


def _texts(key: Key, sets: Iterable[Rdataset]) -> Texts:
    """The fields of a record set in a document."""
    name, type_ = key
    rdatasets = sorted(sets, key=lambda rdataset: rdataset.covers)
    data = tuple(rdata.to_text() for rdataset in rdatasets for rdata in sorted(rdataset))
    ttl = min(rdataset.ttl for rdataset in rdatasets)
    return name.to_text(), dns.rdatatype.to_text(type_), ttl, data


def _record_set(texts: Texts) -> RecordSet:
    name, type_, ttl, data = texts
    return RecordSet(name=name, type=type_, ttl=ttl, data=data).compact()
