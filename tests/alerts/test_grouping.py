"""Which alerts share a message, and when it is sent."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from tests.alerts.sent_alerts import alert, group
from trunkline.alerts.alert import IncidentTitle
from trunkline.alerts.grouping import Grouping
from trunkline.alerts.kept import Addressed
from trunkline.documents.contact_group import Event, Severity
from trunkline.reasons.reason import text

PROBLEMS = {
    "lost": "node_unreachable",
    "silent": "locations_silent",
    "disk": "state_file",
    "disagree": "locations_disagree",
    "cut": "locations_cut_off",
    "brake": "brake",
    "full": "overload",
}


def addressed(word, at):
    """`a1` is server a in incident 1, and `lost:ns2` a node problem. `+` marks an end, `@` another contact group.
    x and y are addresses of one server. `a1m` also says that the users m are affected."""
    word, _, team = word.partition("@")
    name = word.removeprefix("+")
    problem = PROBLEMS.get(name.partition(":")[0])
    if problem:
        event = Event.NODE_PROBLEM if name == word else Event.NODE_RECOVERED
        severity = Severity.WARNING if problem.startswith("locations_") else Severity.CRITICAL
        fields = {"kind": "node", "key": "all", "problem": f"{problem}/{team}", "severity": severity}
    else:
        event = Event.ADDR_ALERT if name == word else Event.ADDR_RESUME
        fields = {"key": name[0], "incident": IncidentTitle(name[1], text(name[2:]) if name[2:] else None)}
        if name[0] in "xy":
            fields["parts"] = (SimpleNamespace(server=SimpleNamespace(name="xy")),)
    return Addressed(replace(alert(event=event, title=word), at=at, **fields), [group("json://a", name=team or "ops")])


def messages(story, flapping_seconds=300):
    """`story` has the alerts by second. `?a` says that a failure of that server waits, until its alert. An alert
    with `~` is not sent."""
    waiting = set()
    gate = SimpleNamespace(holds_failure=lambda kind, name: name in waiting, holds_failures=False)
    grouping = Grouping(gate)
    sent = {}
    for now in range(1000):
        for word in story.get(now, "").split():
            if word[0] == "?":
                waiting.add(word[1])
            elif word[0] == "~":
                grouping.note_unsent(addressed(word[1:], now).alert, now)
            else:
                waiting.discard(word[0])
                grouping.add(addressed(word, now), now)
            gate.holds_failures = bool(waiting)
        if now in story or now == grouping.next_due:
            sent[now] = " ".join(one.alert.title for one in grouping.take_due(now, flapping_seconds))
    return {now: titles for now, titles in sent.items() if titles}


STORIES = {
    "servers return one after the other": ({0: "a1 b1", 50: "+a1", 90: "+b1"}, {0: "a1 b1", 120: "+a1 +b1"}),
    "two addresses of a server": ({0: "x1", 1: "y2", 10: "+x1", 20: "+y2"}, {0: "x1", 1: "y2", 50: "+x1 +y2"}),
    "one of them stays down": ({0: "a1 b1", 50: "+a1"}, {0: "a1 b1", 110: "+a1"}),
    "a failure is over before its message": ({0: "a1 +a1", 5: "b1"}, {5: "a1 +a1 b1"}),
    "so is a later one": ({0: "a1", 8: "a1 +a1"}, {0: "a1", 38: "a1 +a1"}),
    "and the server fails again": ({0: "a1", 8: "a1 +a1", 20: "a1"}, {0: "a1", 20: "a1 +a1 a1"}),
    "an end that no longer holds": ({0: "a1", 10: "+a1", 35: "?a", 43: "a1"}, {0: "a1", 43: "+a1 a1"}),
    "a server fails again in another incident": ({0: "a1", 10: "+a1", 20: "a2"}, {0: "a1", 20: "+a1 a2"}),
    "also after the second message": (
        {0: "a1", 5: "b1", 10: "+a1 +b1", 20: "a2"},
        {0: "a1", 5: "b1", 20: "+a1 +b1 a2"},
    ),
    "a late change for the same users waits for the end": (
        {0: "a1m", 15: "a1n", 30: "a1n", 400: "+a1"},
        {0: "a1m", 15: "a1n", 430: "a1n +a1"},
    ),
    "one for other users does not": ({0: "a1m", 15: "a1n", 30: "a1o"}, {0: "a1m", 15: "a1n", 330: "a1o"}),
    "a server fails for one line after another": (
        {0: "a1", 15: "a1", 30: "a1", 45: "b1", 400: "a1"},
        {0: "a1", 15: "a1", 45: "a1 b1", 400: "a1"},
    ),
    "a site with a node": (
        {0: "?a", 3: "lost:ns2", 8: "a1", 60: "silent:ns2", 200: "+lost:ns2 +silent:ns2", 205: "+a1"},
        {8: "lost:ns2 a1", 235: "silent:ns2 +lost:ns2 +silent:ns2 +a1"},
    ),
    "a critical symptom after a warning": ({0: "silent:m", 9: "lost:ns2"}, {0: "silent:m", 9: "lost:ns2"}),
    "a team gets its own first symptom": ({0: "lost:ns2", 9: "silent:m@shop"}, {0: "lost:ns2", 9: "silent:m"}),
    "a later symptom is another cause": ({0: "lost:ns2", 100: "silent:m"}, {0: "lost:ns2", 100: "silent:m"}),
    "a symptom spreads later": ({0: "silent:m", 100: "silent:m,t"}, {0: "silent:m", 100: "silent:m,t"}),
    "a second node is lost soon": ({0: "lost:ns2", 20: "lost:ns2,ns3"}, {0: "lost:ns2", 20: "lost:ns2,ns3"}),
    "a second agent is silent soon": ({0: "silent:m", 20: "silent:m,t"}, {0: "silent:m", 20: "silent:m,t"}),
    "a second node is lost after a warning": (
        {0: "lost:ns2", 10: "silent:ns2", 15: "silent:ns2,m", 20: "+lost:ns2", 30: "lost:ns3"},
        {0: "lost:ns2", 30: "silent:ns2 silent:ns2,m +lost:ns2 lost:ns3"},
    ),
    "the brake holds the failures": (
        {0: "brake", 8: "a1 b1", 100: "+brake +a1 +b1"},
        {8: "brake a1 b1", 130: "+brake +a1 +b1"},
    ),
    "a failover overloads the other servers": (
        {0: "a1", 90: "full", 200: "+a1", 240: "+full"},
        {0: "a1", 90: "full", 240: "+a1 +full"},
    ),
    "the overload ends first": (
        {0: "a1", 90: "full", 120: "+full", 300: "+a1"},
        {0: "a1", 90: "full", 330: "+full +a1"},
    ),
    "an overload without a failure": ({0: "full", 20: "+full"}, {0: "full", 20: "+full"}),
    "another node is lost after the first is back": (
        {0: "lost:ns2", 20: "+lost:ns2", 100: "lost:ns3"},
        {0: "lost:ns2", 100: "+lost:ns2 lost:ns3"},
    ),
    "a node is lost again while its server is still down": (
        {0: "a1 lost:ns2", 50: "+lost:ns2", 900: "lost:ns2"},
        {0: "a1 lost:ns2", 350: "+lost:ns2", 900: "lost:ns2"},
    ),
    "a server is silenced and fails before its end is sent": (
        {0: "a1", 10: "+a1", 20: "~a1", 500: "~+a1"},
        {0: "a1", 530: "+a1"},
    ),
    "an agent that comes and goes does not delay the end of a server": (
        {0: "a1 silent:m", 20: "+a1", 25: "+silent:m", 45: "silent:m", 70: "+silent:m"},
        {0: "a1 silent:m", 70: "+a1 +silent:m silent:m +silent:m"},
    ),
    "an agent is lost while locations disagree": ({0: "disagree", 50: "silent:u"}, {0: "disagree", 50: "silent:u"}),
    "a kept symptom that lasts": ({0: "cut:m", 50: "silent:u"}, {0: "cut:m", 350: "silent:u"}),
    "a kept failure of a server that lasts": ({0: "a1", 15: "a1", 30: "a1"}, {0: "a1", 15: "a1", 330: "a1"}),
    "other node problems wait for nothing": ({0: "a1", 1: "disk", 2: "+disk"}, {0: "a1", 1: "disk", 2: "+disk"}),
}


@pytest.mark.parametrize(("story", "expected"), STORIES.values(), ids=STORIES)
def test_a_message_has_the_alerts_of_one_cause(story, expected):
    assert messages(story) == expected


def test_the_end_of_a_server_does_not_wait_if_flapping_is_turned_off():
    assert messages({0: "a1", 10: "+a1"}, flapping_seconds=0) == {0: "a1", 10: "+a1"}


def test_short_failures_of_a_server_share_a_message_also_without_the_detection_of_flapping():
    assert messages({0: "x1 +x1", 2: "y2 +y2"}, flapping_seconds=0) == {8: "x1 +x1 y2 +y2"}
