"""How long the failures of one incident wait for each other with a slow monitor."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.alerts.gate import Gate
from trunkline.documents.contact_group import Event, Severity
from trunkline.health.events import StatusChange, StatusRecord
from trunkline.health.status import Health, Status
from trunkline.reasons.reason import Reason, text


def fails(gate, config, down, at):
    """The last of the servers that are `down` fails now, with its pool."""
    status = StatusRecord(Health.EXCEPTIONAL, False, True, text("refused"), at=at)
    changes = [
        StatusChange(Event.ADDR_ALERT, ("address", down[-1]), status),
        StatusChange(Event.ADDR_POOL_UNAVAILABLE, ("pool", down[-1]), status),
    ]
    assert gate.ready(changes, config, given.availability(config, down), at, lambda address: "one") == []
    assert gate.oldest_failure == at


@pytest.mark.parametrize(("servers", "due"), [("abc", 72), ("ab", 20)], ids=["one is left", "none is left"])
def test_only_a_name_without_a_server_ends_the_wait_for_the_second_message(servers, due):
    pools = [given.pool(name, [name]) for name in servers]
    addresses = given.addresses(*servers, monitors=["web"])
    config = given.config(given.zone(), given.monitor(interval=60), addresses, pools, given.domain(pools=servers))
    gate = Gate()
    fails(gate, config, "a", at=0)
    assert len(gate.ready([], config, given.availability(config, "a"), 8)) == 2
    fails(gate, config, "ab", at=12)
    assert gate.next_due == pytest.approx(due, abs=1)


@pytest.mark.parametrize(("last_reason", "due"), [(Reason("unsteady", cause=text("502")), 72), (text("refused"), 38)])
def test_a_half_dead_server_has_one_second_message_unless_it_is_dead_for_further_lines(last_reason, due):
    addresses = given.addresses("a", "b", monitors=["web"])
    config = given.config(given.zone(), given.monitor(interval=5, timeout=2), addresses)
    availability = given.availability(config, "a")
    gate = Gate()

    def take(reason, at):
        status = StatusRecord(Health.EXCEPTIONAL, False, True, reason, at=at)
        lines = ("mobile", Status(Health.EXCEPTIONAL, False, reason)), ("default", Status(Health.OK, True, text("up")))
        availability.addresses["a"] = status.status
        before = StatusRecord(Health.OK_ALERT, True, True, text("down for one line"), lines=lines)
        return gate.ready([StatusChange(Event.ADDR_ALERT, ("address", "a"), status, before)], config, availability, at)

    take(Reason("unsteady", cause=text("502")), at=0)
    (first,) = gate.ready([], config, availability, 8)
    gate.decide(first, Severity.WARNING, 300)
    assert take(Reason("unsteady", cause=text("502")), at=12) == []
    assert take(last_reason, at=30) == []
    assert gate.next_due == pytest.approx(due, abs=1)


@pytest.mark.parametrize(("is_unsteady", "due"), [(True, 69), (False, 17)])
def test_a_line_that_was_told_as_dead_does_not_hasten_the_message_about_an_unsteady_one(is_unsteady, due):
    """One location can find a half-dead server dead by chance, before the others find it unsteady."""
    addresses = given.addresses("a", monitors=["web"])
    config = given.config(given.zone(), given.monitor(interval=5, timeout=2), addresses)
    availability = given.availability(config, "")
    gate = Gate()
    up = Status(Health.OK, True, text("up"))
    dead = Status(Health.EXCEPTIONAL, False, text("502"))
    unsteady = replace(dead, reason=Reason("unsteady", cause=text("502")), unsteady=True)

    def take(telecom, unicom, before, at):
        lines = ("telecom", telecom), ("unicom", unicom), ("default", up)
        status = StatusRecord(Health.OK_ALERT, True, True, text("down for some lines"), at=at, lines=lines)
        availability.addresses["a"] = status.status
        change = StatusChange(Event.ADDR_ALERT, ("address", "a"), status, before)
        assert gate.ready([change], config, availability, at) == []
        return status

    told = take(dead, up, before=None, at=0)
    (first,) = gate.ready([], config, availability, 8)
    gate.decide(first, Severity.WARNING, 300)
    take(dead, unsteady if is_unsteady else dead, before=told, at=9)
    assert gate.next_due == pytest.approx(due, abs=1)


def test_a_planned_restart_is_no_change_of_a_flapping_server_and_does_not_end_its_alert():
    config = given.config(given.zone(), given.monitor(), given.addresses("a", monitors=["web"]))
    gate = Gate()

    def sent_after(at, *, is_up, planned=False):
        status = StatusRecord(Health.OK if is_up else Health.EXCEPTIONAL, is_up, True, text("result"), at=at)
        event = Event.ADDR_RESUME if is_up else Event.ADDR_ALERT
        change = StatusChange(event, ("address", "a"), replace(status, planned=planned))
        availability = given.availability(config, "" if is_up else "a")
        gate.ready([change], config, availability, at)
        gate.ready([], config, availability, at + 8)
        return not gate.decide(change, Severity.WARNING, 300).not_sent

    assert [sent_after(at, is_up=at % 20 > 0) for at in (0, 10, 20, 30)] == [True, True, True, False]
    assert not sent_after(100, is_up=False, planned=True)
    assert gate.next_due is None
    assert not sent_after(120, is_up=True, planned=True)
    assert gate.flapping_addresses["a"] == (4, 0, 30)
    (end,) = gate.ready([], config, given.availability(config, ""), 330)
    assert end.is_stable
    assert not gate.decide(end, Severity.WARNING, 300).not_sent
