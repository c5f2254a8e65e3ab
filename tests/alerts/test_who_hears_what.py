"""From changes of health and overrides to the messages that channels receive, with the time as an argument."""

import re
from dataclasses import replace
from unittest.mock import patch
from zoneinfo import ZoneInfo

import pytest

from tests.support import given
from trunkline.alerts.alert import Alert
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.impacts import Situation
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.documents.pool import Address, Override
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.documents.silence import Silence
from trunkline.health.address_status import tasks_of
from trunkline.health.availability import Availability
from trunkline.health.events import AlertReasons, Message
from trunkline.health.verdict import UNKNOWN
from trunkline.impact.changes.dead_ends import find_dead_ends
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.impact.problems.outages import find_outages
from trunkline.impact.problems.server_problems import critical_addresses
from trunkline.node.alerting.entries import alert_entry, alert_of
from trunkline.node.alerting.status_tracker import StatusTracker
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.snapshot.compile import Compiler

MAIL = Channel(url="json://127.0.0.1/all")
SMS = Channel(url="json://127.0.0.1/urgent", severity="critical")
POOLS = Channel(url="json://127.0.0.1/pools", events=(Event.ADDR_POOL_UNAVAILABLE,))
ROOMY = TextLimit(250, 32_768)


def _critical(config: Config, availability: Availability) -> set[str]:
    compiled = Compiler(given.carriers()).compile(config, availability)
    outages = find_outages(compiled, availability, find_dead_ends(compiled, availability))
    return critical_addresses(outages, find_object_problems(compiled, availability, {}))


class Site:
    """Two names with the pools A and B of the servers a and b, which have the monitors http and tcp."""

    def __init__(self, flapping_seconds: int = 300) -> None:
        self.config = given.config(
            [given.monitor(name, port=80, interval=10, timeout=1, evaluation_count=2) for name in ("http", "tcp")],
            given.addresses("a", "b", monitors=["http", "tcp"]),
            given.pool("A", ["a"]),
            given.pool("B", ["b"]),
            [given.domain(f"{name}.example.com", ["A", "B"], policy="sequence") for name in ("one", "two")],
            ContactGroup(name="ops", channels=(MAIL, SMS, POOLS)),
            Settings(alert_groups=("ops",), alerts=AlertSettings(flapping_seconds=flapping_seconds)),
        )
        self.tracker = StatusTracker()
        self.gate = Gate()
        self.now = 0.0
        self.logged: list[Alert] = []
        self.tracker.log_was_read({})
        self.step("")

    def step(self, state: str) -> list[Alert]:
        """After a second, or `+seconds`: `a` is down, `a/http` fails one monitor, `~a` is drained, `!a` with alerts,
        `a@mobile` is down for that line, `-a` is disabled, `?a` is silenced, `*a` is in a drill.
        `^a` is forced up, `=a` has no monitor, and `=a/tcp` only that one.
        `restart`: a new process takes over before. Failures get the time to wait for others, except with `briefly`."""
        words = state.split()
        if "restart" in words:
            self.gate = Gate()
            self.gate.restore(self.logged, self.tracker.newest, 0.0, self.config)
        self.now += next((float(word[1:]) for word in words if word[0] == "+"), 1)
        drains = [
            Override(name=word[1:], state="drain", reason="disks", alert=word[0] == "!")
            for word in words
            if word[0] in "~!"
        ]
        disabled = [
            self.config.addresses[word[1:]].model_copy(update={"enabled": False}) for word in words if word[0] == "-"
        ]
        silences = [Silence(name=word[1:], reason="known", expires=9e9) for word in words if word[0] == "?"]
        drills = [Override(name=word[1:], state="down", reason="failover drill") for word in words if word[0] == "*"]
        forced = [Override(name=word[1:], state="up", reason="seen") for word in words if word[0] == "^"]
        edited = [
            Address(name=name, endpoint=self.config.addresses[name].endpoint, monitors=monitors)
            for name, *monitors in (word[1:].split("/") for word in words if word[0] == "=")
        ]
        config = self.config.changed([*drains, *drills, *disabled, *silences, *forced, *edited], (), 2)
        verdicts = {
            task: replace(UNKNOWN, state=TaskState.ALERT if fails else TaskState.OK, reason=text("seen"))
            for address in config.addresses.values()
            for task in tasks_of(address, config)
            for fails in [address.name in words or f"{address.name}/{task.monitor}" in words]
        }
        for address, _, line in (word.partition("@") for word in words if "@" in word):
            for task in tasks_of(config.addresses[address], config):
                on_line = line, replace(UNKNOWN, state=TaskState.ALERT, reason=text("seen"))
                verdicts[task] = replace(verdicts[task], lines=(*verdicts[task].lines, on_line))
        availability = Availability.of(config, verdicts)
        _, changes = self.tracker.take(EngineUpdate(self.now, config, availability, (), (), (), config.documents))
        situation = Situation(config, availability, critical_addresses=lambda: _critical(config, availability))
        alerts = alerts_for(changes, situation, self.gate, self.now)
        if self.gate.holds_failures and "briefly" not in words:
            self.now += MAX_WAIT
            alerts += alerts_for((), situation, self.gate, self.now)
        self.logged += (alert_of(alert_entry(alert)) for alert in alerts)
        return alerts

    def titles(self, states: str, channel: Channel = MAIL) -> list[str]:
        """Of the messages for the states, which are separated by commas."""
        steps = [self.step(state) for state in states.split(",")]
        sent = [
            [alert for alert in step if alert.groups and channel.wants(alert.event, alert.severity)] for step in steps
        ]
        return [message_of_all(alert, ROOMY).title.removeprefix("trunkline: ") for alert in sent if alert]


NONE = ": no working server for 2 names"
STABLE = "a is up again, and no longer flapping"
UNCHECKED = "counts as up again, although no check has seen a recovery"
DISABLED = "a is disabled, which ends its alert"
DRILL = ["failover drill of a: pool A is no longer available", "failover drill of a: pool A is available again"]

STORIES = {
    "a failover is one message, not one more for the pool": ("a,", ["a is down", "a is up again"]),
    "a silenced failure and its recovery": ("?a,?a a,?a,", []),
    "a silenced server flaps": ("?a a,?a,?a a,?a,?a a,?a,+600", []),
    "a silenced standby is degraded": ("?b b/http,?b b/http +60", []),
    "users get a silenced server that is degraded": ("?a a/http,?a a/http +60", ["a is degraded"]),
    "a silenced server is down for one line": ("?a a@mobile,?a a@mobile +60", []),
    "a failure outlasts its silence": ("?a a,a,", ["a is down", "a is up again"]),
    "a known failure outlasts its silence": ("a,?a a,a", ["a is down", "a is down"]),
    "a known failure ends during its silence": ("a,?a a,?a,", ["a is down", "a is up again"]),
    "the last server is silenced": ("?a ?b a,?a ?b a b", [f"b is down{NONE}"]),
    "the other server is silenced": ("?a a,?a a b", [f"b is down{NONE}"]),
    "the last server": ("a,a b", ["a is down", f"b is down{NONE}"]),
    "two at once": ("a b", [f"a is down{NONE} (+1 more)"]),
    "one of two monitors": ("a/http,a/http +60,", ["a is degraded", "a is up again"]),
    "two within the wait": ("a briefly,a b", [f"a is down{NONE} (+1 more)"]),
    "locations notice one after the other": ("a@mobile briefly,a", ["a is down"]),
    "a failure that ends within the wait": ("a briefly,", ["a failure came and went: a is up again"]),
    "monitors notice one after the other": ("a/http,a,a/http,,+60", ["a is down", "a is up again"]),
    "one monitor fails briefly": ("a/http,,+60", []),
    "only one monitor recovers": (
        "a,a/http,a/http +60",
        ["a is down", "a is up again", "a is degraded"],
    ),
    "a drain with a restart": ("~a,~a a,~a,", []),
    "a drain that ends too early": ("~a,~a a,a,", ["a is down", "a is up again"]),
    "a drain with alerts": ("!a,!a a", ["pool A is no longer available", "a is down"]),
    "a drain of the last server, which users still get": ("~a,~a ~b,~a", []),
    "the other server fails during a drain": ("~a,~a b", [f"b is down{NONE}"]),
    "a repair during a drain": ("a,~a a,~a", ["a is down", "a is up again"]),
    "flapping ends up": ("a,,a,,a,,a,,+299,+1", ["a is down", "a is up again", "a is flapping", STABLE]),
    "a failure soon after flapping has ended": (
        "a,,a,,+300,a +60",
        ["a is down", "a is up again", "a is flapping", STABLE, "a is down"],
    ),
    "flapping ends down": (
        "a,,a,,a,a +300,",
        ["a is down", "a is up again", "a is flapping", "a is down", "a is up again"],
    ),
    "flapping ends in a drain": ("a,,a,,a,~a a,~a a +300", ["a is down", "a is up again", "a is flapping"]),
    "flapping is repaired while it is disabled": (
        "a,,a,-a a,-a,,+300",
        ["a is down", "a is up again", "a is flapping", DISABLED, "pool A is available again, and no longer flapping"],
    ),
    "a drain begins while the other monitor has time": ("a/http,~a a/http,~a a/http +60", []),
    "flapping ends degraded": (
        "a,,a,a/http,a/http +300",
        ["a is down", "a is up again", "a is flapping", "a is degraded; 1 earlier alert has ended"],
    ),
    "a dead server loses its monitors": ("a,a =a", ["a is down", f"a {UNCHECKED}"]),
    "it loses the monitor that fails": ("a/http,a/http +60,a/http =a/tcp", ["a is degraded", f"a {UNCHECKED}"]),
    "a dead server is forced up": ("a,a ^a,^a", ["a is down", f"pool A {UNCHECKED}", "a is up again"]),
    "a dead server is disabled, and enabled too early": ("a,a -a,a", ["a is down", DISABLED, "a is down"]),
    "it is disabled after a restart": ("a,restart a -a,restart a -a", ["a is down", DISABLED]),
    "a silenced server is disabled": ("?a a,?a a -a", ["pool A is no longer available"]),
    "a drill": ("*a,", DRILL),
    "a drill soon after a failure": ("a,,*a,,+300", ["a is down", "a is up again", *DRILL]),
    "two drills": ("*a,,*a,", DRILL * 2),
    "a real failure during a drill": ("*a,*a b", [DRILL[0], f"b is down{NONE}"]),
    "the server fails during its drill": ("*a,*a a,a,", [DRILL[0], "a is down", "a is up again"]),
    "rare failures": ("a,,a +300", ["a is down", "a is up again", "a is down"]),
    "flapping becomes critical": (
        "a,,a,,b,a b,b,a b",
        ["a is down", "a is up again", "a is flapping", "b is down", f"a is flapping{NONE}"],
    ),
}


@pytest.mark.parametrize(("states", "titles"), STORIES.values(), ids=STORIES)
def test_people_get_one_message_for_each_thing_that_they_must_know(states: str, titles: list[str]) -> None:
    assert Site().titles(states) == titles


@pytest.mark.parametrize("edit", ["=a =b", "^a"])
def test_no_server_is_said_to_work_because_of_an_edit(edit: str) -> None:
    site = Site()
    site.step("a b")
    message = message_of_all(site.step(f"a b {edit}"), ROOMY)
    assert UNCHECKED in message.title
    assert not re.search("works again|is up again|available again|Resolved", message.body)


def test_the_alert_about_a_dead_server_continues_under_its_new_name() -> None:
    site = Site()
    site.step("a")
    renamed = site.config.addresses["a"].model_copy(update={"name": "c"})
    site.config = site.config.changed([renamed, given.pool("A", ["c"])], [("address", "a")], 2)
    titles = [alert.title for alert in site.step("c") if alert.groups]
    assert titles == ["a was deleted or renamed, which ends its alert", "c is down"]


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "states", [states for states, _ in STORIES.values() if "-" not in states and "briefly" not in states]
)
@pytest.mark.parametrize("channel", [MAIL, SMS], ids=["mail", "sms"])
def test_restarts_change_no_message(states: str, channel: Channel) -> None:
    assert Site().titles(states.replace(",", ",restart "), channel) == Site().titles(states, channel)


def test_a_failure_soon_after_a_drill_is_not_flapping() -> None:
    assert Site().titles("*a,,a", POOLS) == [DRILL[0], "pool A is no longer available"]


def test_every_change_is_sent_if_flapping_is_turned_off() -> None:
    assert Site(flapping_seconds=0).titles("a,,a,") == ["a is down", "a is up again"] * 2


def test_a_failure_that_waits_is_sent_by_the_next_process() -> None:
    assert Site().titles("a briefly,restart a") == ["a is down"]
    assert Site().titles("a@mobile,a briefly,restart a") == ["a is down for China Mobile", "a is down"]


def test_the_first_message_does_not_wait_for_the_alerts_of_very_many_servers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.alerts.gate.MAX_IN_FIRST_MESSAGE", 1)
    site = Site()
    assert [[alert.key for alert in site.step("a b")] for _ in range(2)] == [["a"], ["b", "A", "B"]]


def test_a_clock_that_is_set_back_does_not_prolong_the_wait() -> None:
    assert Site().titles("a briefly,+-28800 a briefly") == ["a is down"]


FLAPPING = "a is flapping for China Mobile"
ONLY_UNICOM = "a is now down only for China Unicom"


@pytest.mark.parametrize(
    ("states", "titles"),
    [
        ("a@mobile briefly, , " * 6 + "+200, +200", ["a failure came and went: a is up again", FLAPPING, STABLE]),
        ("a@unicom, a@unicom a@mobile briefly, a@unicom", ["a is down for China Unicom", ONLY_UNICOM]),
    ],
)
def test_short_failures_on_one_line(states: str, titles: list[str]) -> None:
    assert Site().titles(states) == titles


def test_a_restart_just_after_a_drain_does_not_lose_the_failure() -> None:
    assert Site().titles("~a,~a a,a briefly,restart a,") == ["a is down", "a is up again"]


def test_a_short_failure_is_logged_with_its_end() -> None:
    site = Site()
    site.step("a@mobile briefly")
    titles = [alert.title for alert in site.step("") if alert.kind == "address"]
    assert titles == ["a is down for China Mobile", "a is up again"]


def test_a_channel_gets_only_its_severity_or_events() -> None:
    assert Site().titles("a,a b,a,", SMS) == [f"b is down{NONE}", "b is up again"]
    assert Site().titles("a,", POOLS) == ["pool A is no longer available"]


@pytest.mark.parametrize(
    ("states", "titles"),
    [
        ("a/http,a/http +60,", ["a is degraded", "a is up again"]),
        ("b/http,b/http +60,", []),
        ("a@mobile,a@mobile +60,", []),
        ("a,a b@mobile,a b@mobile +60", ["b is down for China Mobile"]),
        ("?b a,?b a b@mobile,?b a b@mobile +60", ["b is down for China Mobile"]),
    ],
)
def test_an_alert_is_critical_if_users_get_the_failing_server(states: str, titles: list[str]) -> None:
    assert Site().titles(states, SMS) == titles


def test_the_access_domains_of_a_pool_are_read_once_for_all_its_addresses() -> None:
    site = Site()
    read: list[str] = []
    more = [given.address(name, f"192.0.2.{ord(name)}", monitors=["http"]) for name in "cdefgh"]
    site.config = site.config.changed([*more, given.pool("A", [*"acdefgh"])], (), 2)
    site.step("")

    class Counting(dict[str, AccessDomain]):
        def __getitem__(self, key: str) -> AccessDomain:
            read.append(key)
            return super().__getitem__(key)

    with patch.object(Config, "access_domains", Counting(site.config.access_domains)):
        assert len(site.step("a c d e f g h")) == 8
    assert 0 < read.count("one.example.com/A") <= 3


def test_what_is_not_sent_is_logged_with_the_reason() -> None:
    assert [(str(alert.not_sent), alert.groups) for alert in Site().step("~a")] == [("planned maintenance", ())]
    assert {(str(alert.not_sent), alert.groups) for alert in Site().step("?a a")} == {("it is silenced", ())}


def _latin_words(message: Message) -> set[str]:
    return set(re.findall("[A-Za-z]{2,}", f"{message.title} {message.body}"))


@pytest.mark.slow
def test_every_alert_of_these_stories_is_in_chinese_also_after_a_restart() -> None:
    names = {"trunkline", "one", "two", "example", "com", "http", "tcp", "seen", "disks", "known", "UTC"}
    command = {"status"}
    messages = []
    for states, *_ in STORIES.values():
        site = Site()
        sent = [alert for state in states.split(",") for alert in site.step(state) if alert.groups]
        from_log = [alert_of(alert_entry(alert)) for alert in sent]
        for alerts in filter(None, [*([alert] for alert in sent), from_log]):
            messages += [message_of_all(alerts, limit, "zh") for limit in (ROOMY, TextLimit(250, 80))]
    assert len(messages) > 100
    cut_names = {name[:length] for name in names for length in range(len(name))}
    cut_names |= {name[length:] for name in names for length in range(len(name))}
    assert set().union(*map(_latin_words, messages)) - names - cut_names - command == set()


def test_times_within_the_text_are_local_too() -> None:
    alert = Site().step("a")[0]
    reasons = AlertReasons(Reason("deleted"), Reason("draining", at=0, why="disks"))
    body = message_of_all([replace(alert, reasons=reasons, time_zone=ZoneInfo("Asia/Shanghai"))], ROOMY).body
    assert body.splitlines()[0] == "draining since 1970-01-01 08:00:00 UTC+08:00: disks"


def test_a_message_ends_with_severity_local_time_and_link() -> None:
    site = Site()
    site.step("a")
    place = {"console_url": "https://gtm.example.com", "time_zone": ZoneInfo("Asia/Shanghai")}
    body = message_of_all([replace(alert, **place) for alert in site.step("a b")], ROOMY).body
    assert body.splitlines()[-2:] == ["Critical, 1970-01-01 08:00:11 UTC+08:00", "https://gtm.example.com/addresses/b"]


def test_unused_fields_are_not_written_because_earlier_versions_refuse_them() -> None:
    assert MAIL.model_dump().keys() == {"title", "url", "url_env"}
    assert "alerts" not in Settings().model_dump()
    assert "alert" not in Override(name="a", state="drain", reason="disks").model_dump()
