"""A transfer of changes gives the same records as one of the whole zone."""

import dns.name
import dns.rdata
from dns.transaction import Transaction
from hypothesis import given
from hypothesis import strategies as st

from trunkline.control.transfers.received_zone import ReceivedZone
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.zone import Zone

Record = tuple[str, str, str]

NEVER_TRANSFERRED = Zone.model_validate({"name": "example.com", "primaries": ["192.0.2.1"]})
SIGNATURES = tuple(f"{type_} 13 2 60 20300101000000 20200101000000 1 example.com. AAAA" for type_ in ("A", "TXT"))
DATA = {"A": ("192.0.2.1", "192.0.2.2"), "TXT": ("a", "b"), "RRSIG": SIGNATURES}
NAMES = ("@", "www", "a.www", "b", "*")
RECORDS = st.sets(
    st.sampled_from([(name, type_, data) for name in NAMES for type_, all_data in DATA.items() for data in all_data])
)


def parsed(record: Record) -> tuple[dns.name.Name, int, dns.rdata.Rdata]:
    name, type_, data = record
    return dns.name.from_text(name, dns.name.from_text("example.com")), 60, dns.rdata.from_text("IN", type_, data)


def add(transaction: Transaction, records: set[Record]) -> None:
    for record in sorted(records):
        transaction.add(*parsed(record))


def transferred(records: set[Record]) -> Zone:
    received = ReceivedZone(NEVER_TRANSFERRED, whole=True)
    with received.writer(True) as transaction:
        add(transaction, records)
    return with_records(NEVER_TRANSFERRED, received.record_sets())


@given(RECORDS, RECORDS)
def test_changes_give_the_same_records_as_a_whole_transfer(before: set[Record], after: set[Record]) -> None:
    zone = transferred(before)
    received = ReceivedZone(zone, whole=False)
    with received.writer() as transaction:
        for record in before - after:
            name, _, rdata = parsed(record)
            transaction.delete_exact(name, rdata)
        add(transaction, after - before)
    sets = received.record_sets()
    assert sets == transferred(after).records
    touched = {(f"{name}.example.com.".removeprefix("@."), type_) for name, type_, _ in before ^ after}
    same = [record_set for record_set in sets if (record_set.name, record_set.type) not in touched]
    assert all(any(record_set is known for known in zone.records) for record_set in same)


def test_abandoned_transfer_changes_nothing() -> None:
    zone = transferred({("www", "A", "192.0.2.1")})
    received = ReceivedZone(zone, whole=False)
    transaction = received.writer(True)
    add(transaction, {("b", "A", "192.0.2.1")})
    transaction.rollback()
    assert received.record_sets() == zone.records
