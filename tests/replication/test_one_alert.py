"""Only one of several nodes sends alerts; if it fails, the next one sends those that are missing."""

import time
from dataclasses import replace

import pytest

from trunkline.alerts.alert import Alert
from trunkline.alerts.gate import Gate
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.node.alerting.alert_sender import AlertSender

GROUP = ContactGroup(name="ops", channels=(Channel(url="json://127.0.0.1:9"),))
START = time.time() + 86_400
"""Later than the end of the test run, so that no alert is too old to be sent."""


class Delivered(list[str]):
    """What one node delivers."""

    is_sender = False

    def take(self, alert: Alert, groups: object) -> None:
        self.append(alert.key)


def alert(key: str, at: float, kind: str = "address", event: Event = Event.ADDR_ALERT) -> Alert:
    return Alert(-1, START + at, event, kind, key, "", "", (GROUP.name,))


def sender(delivered: Delivered, flapping_seconds: int = 0) -> AlertSender:
    config = Config().changed([GROUP, Settings(alerts=AlertSettings(flapping_seconds=flapping_seconds))], [], 1)
    return AlertSender(delivered, lambda: config, lambda: delivered.is_sender, console_url="", gate=Gate())


def test_other_nodes_send_only_alerts_about_themselves() -> None:
    delivered = Delivered()
    other = sender(delivered)
    other.send([alert("web", 0), alert("ns2", 0, kind="node")])
    assert delivered == ["ns2"]


def test_an_alert_is_remembered_only_while_it_could_be_sent_again(monkeypatch: pytest.MonkeyPatch) -> None:
    other = sender(Delivered())
    for hour in range(5):
        monkeypatch.setattr(time, "monotonic", lambda hour=hour: hour * 3600.0)
        monkeypatch.setattr(time, "time", lambda hour=hour: START + hour * 3600.0)
        other.send([alert(f"hour {hour}", hour * 3600)])
    assert [key for _, _, key, _ in other._sent] == ["hour 2", "hour 3", "hour 4"]
    assert [held.alert.key for held in other._held] == ["hour 4"]


def test_problem_that_all_nodes_notice_is_not_sent_again_by_the_next_sender() -> None:
    delivered = Delivered()
    next_one = sender(delivered)
    next_one.send([alert("all", 3, kind="node"), alert("all", 30, kind="node")])
    delivered.is_sender = True
    next_one.release(after=START)  # the former sender noticed the first one earlier
    assert delivered == ["all"]
    assert next_one.last == START + 30


def test_next_sender_sends_the_alerts_that_the_previous_one_did_not() -> None:
    delivered = Delivered()
    next_one = sender(delivered)
    next_one.send([alert("sent", 1), alert("not sent", 2)])
    delivered.is_sender = True
    next_one.release(after=START + 1)
    next_one.release(after=START + 1)
    assert delivered == ["not sent"]
    assert next_one.last == START + 2


def test_a_node_that_has_sent_a_failure_sends_its_end_although_the_former_sender_is_back() -> None:
    delivered = Delivered()
    stand_in = sender(delivered)
    delivered.is_sender = True
    stand_in.send([alert("web", 0)])
    delivered.is_sender = False
    stand_in.send([alert(key, 1, event=Event.ADDR_RESUME) for key in ("web", "other")])
    assert delivered == ["web", "web"]


@pytest.mark.anyio
async def test_the_next_sender_would_send_an_end_that_still_waits() -> None:
    delivered = Delivered()
    delivered.is_sender = True
    first = sender(delivered, flapping_seconds=300)
    first.send([alert("web", 0, event=Event.ADDR_RESUME), replace(alert("ns1", 5, kind="node"), problem="store")])
    assert delivered == ["ns1"]
    assert first.last < START
