"""Subjects with the same status share the body of their log entries."""

from dataclasses import replace

from trunkline.health.events import StatusRecord
from trunkline.health.status import Health, Status
from trunkline.node.alerting.entries import PendingEvents, entries_of, status_entry
from trunkline.reasons.reason import text


def test_shared_bodies_are_those_that_each_status_gives_by_itself() -> None:
    usual = StatusRecord(Health.EXCEPTIONAL, available=False, enabled=True, reason=text("refused"), at=1.0)
    up = Status(Health.OK, True, text("connected"))
    differences = [
        {},
        {"at": 2.0},
        {"reason": text("reset")},
        {"planned": True},
        {"lines": (("mobile", up),)},
        {"lines": (("unicom", up),)},
        {"responding": up},
        {"by_outlook": (up,)},
    ]
    statuses = {("address", f"a{number}"): replace(usual, **fields) for number, fields in enumerate(differences)}
    entries, _ = entries_of([PendingEvents(3.0, statuses)], {})
    assert entries == [status_entry(subject, status) for subject, status in statuses.items()]
    assert entries[0].body is entries[1].body
