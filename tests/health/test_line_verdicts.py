"""The verdict of a line whose locations stop reporting, and of clients whose carrier and region both decide."""

import random
from dataclasses import replace

import pytest

from tests.support import given
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.availability import Availability
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.steering.choose import choose, deciding_lines

UP = TaskState.OK
DOWN = TaskState.ALERT
TASK = Task("a", "web", 80)
VALID = 7
"""Three intervals and a timeout."""

OTHERS = {"t1": "telecom", "t2": "telecom", "u1": "unicom", "u2": "unicom"}
MOBILE = {"m1": "mobile", "m2": "mobile", "m3": "mobile"}


class Reports:
    """One server with three locations on Mobile, and four on other carriers that always reach it."""

    def __init__(self, **settings):
        places = (Location(name=name, lines=(line,)) for name, line in (MOBILE | OTHERS).items())
        monitor = given.monitor(port=80, interval=2, timeout=1)
        address = given.address("a", monitors=["web"])
        self.config = given.config(Settings(by_line=True, **settings), places, monitor, address)
        self.health = HealthState()
        self.now = 1000.0
        self.sequence = 1
        self.health.expect(expected_of(self.config, "here"), self.now)

    def send(self, after=0.0, *, others=UP, unable=False, **states):
        """Returns the addresses whose status has to be determined again. The `others` keep reporting meanwhile."""
        changed = set()
        while others and after > 2:
            changed |= self.send(2, others=others)
            after -= 2
        self.now += after
        self.sequence += 1
        report = Report(TASK, "", UP, text("seen"), 0.0, self.now + VALID, checked=self.now, sequence=self.sequence)
        local_report = replace(report, unable=True, checked=0.0) if unable else report
        reports = [replace(local_report, place=place, state=state) for place, state in states.items()]
        reports += [replace(report, place=place, state=others) for place in OTHERS if others]
        return changed | self.health.add_reports(reports, self.now)

    def status(self, line="mobile"):
        return Availability.of(self.config, self.health.verdicts).addresses["a"].on(chain(line))


@pytest.mark.slow
@pytest.mark.parametrize(("settings", "seconds"), [({}, 3600), ({"stale_seconds": 60}, 60)])
def test_a_silent_line_keeps_a_server_down_for_the_stated_time_and_says_so(settings, seconds):
    reports = Reports(**settings)
    reports.send(m1=DOWN)
    assert reports.send(VALID + 1) == {"a"}
    assert reports.status().because == "for mobile: 1 of 1 location, seen; stale, last checked 1970-01-01 00:16:40 UTC"
    reports.send(seconds - VALID - 2)
    assert not reports.status().available
    assert reports.send(1) == {"a"}
    assert reports.status().available


@pytest.mark.parametrize("place", ["m1", "m2"])
def test_a_successful_check_of_any_location_on_the_line_ends_it(place):
    reports = Reports()
    reports.send(m1=DOWN)
    reports.send(100, **{place: UP})
    assert reports.status().available


def test_deleting_the_location_ends_it():
    reports = Reports()
    reports.send(m1=DOWN)
    reports.send(100)
    reports.config = reports.config.changed((), [("place", "m1")], 2)
    reports.health.expect(expected_of(reports.config, "here"), reports.now)
    assert reports.status().available


def test_a_silent_line_does_not_keep_a_server_up():
    reports = Reports()
    reports.send(m1=UP, others=DOWN)
    assert reports.status().available
    reports.send(VALID + 1, others=DOWN)
    assert not reports.status().available


def test_nothing_changes_while_no_location_can_check():
    reports = Reports()
    reports.send(m1=UP, others=DOWN)
    reports.send(100, m1=UP, unable=True, others=None)
    assert (reports.status().available, reports.status("telecom").available) == (True, False)


def test_reports_that_expire_one_after_the_other_do_not_let_the_last_one_decide():
    reports = Reports()
    reports.send(m1=DOWN, m2=DOWN)
    reports.send(1.5, m3=UP)
    for _ in range(20):
        reports.send(0.5)
        assert not reports.status().available


def test_a_location_that_has_long_been_silent_has_no_vote():
    reports = Reports()
    reports.send(m1=UP, m2=UP)
    reports.send(100, m3=DOWN)
    reports.send(100)
    assert not reports.status().available


def test_a_location_that_cannot_check_is_like_a_silent_one():
    reports = Reports(stale_seconds=60)
    reports.send(m1=DOWN)
    reports.send(59, m1=DOWN, unable=True)
    assert not reports.status().available
    reports.send(1, m1=DOWN, unable=True)
    assert reports.status().available


def test_the_time_also_runs_out_if_the_last_check_of_a_location_that_cannot_check_is_unknown():
    """Agents of the first release do not state it."""
    reports = Reports(stale_seconds=60)
    reports.health.add_reports([Report(TASK, "m1", DOWN, text("seen"), 0.0, reports.now + VALID)], reports.now)
    reports.send(59, m1=DOWN, unable=True)
    assert not reports.status().available
    reports.send(1, m1=DOWN, unable=True)
    assert reports.status().available


def test_an_earlier_success_that_another_node_passes_on_does_not_end_it():
    """The agent lost that node before it lost the server."""
    reports = Reports()
    earlier = reports.now
    reports.send(10, m1=DOWN)
    reports.send(100)
    passed_on = Report(TASK, "m1", UP, text("seen"), 0.0, expires=reports.now, checked=earlier, sequence=1)
    reports.health.add_reports([passed_on], reports.now)
    assert not reports.status().available


CARRIERS = ["cn_telecom_guizhou", "cn_telecom_beijing", "mobile", "default"]
REGIONS = ["cn_region_guizhou", "cn_region_yunnan", "cn_region_beijing", "oversea", "default"]
CLIENTS = [chain(carrier, region) for carrier in CARRIERS for region in REGIONS]


@pytest.mark.parametrize("seed", range(60))
def test_each_monitor_is_decided_by_the_carrier_then_the_region_then_all(seed):
    """The reference judges each client directly, without any statuses by line."""
    chance = random.Random(seed)
    places = {f"p{number}": chance.choice(CLIENTS) for number in range(6)}
    runs_at = {name: chance.sample(sorted(places), chance.randint(1, 4)) for name in ("m1", "m2", "m3")}
    monitors = {name: chance.sample(sorted(runs_at), chance.randint(1, 2)) for name in "abc"}
    needed, judgement = chance.choice([(1, "any_ok"), (2, "p50_ok"), (3, "p70_ok")])
    rule, of_monitors = chance.choice([(any, "any_ok"), (all, "all_ok")])
    config = given.config(
        Settings(by_line=True),
        (Location(name=name, lines=lines[:-1]) for name, lines in places.items()),
        (given.monitor(name, port=80, places=locations) for name, locations in runs_at.items()),
        (
            given.address(name, f"192.0.2.{number}", monitors=monitors[name], judgement=of_monitors)
            for number, name in enumerate("abc", 1)
        ),
        given.pool("P", "abc", judgement=judgement, policy="round_robin"),
        given.domain(pools=["P"], all_down="servfail"),
    )
    health = HealthState()
    expected = expected_of(config, "here")
    health.expect(expected, 0.0)
    fails = {(task.address, task.monitor, place): chance.random() < 0.4 for task in expected for place in places}
    for (address, monitor, place), is_down in fails.items():
        report = Report(Task(address, monitor, 80), place, DOWN if is_down else UP, text("seen"), 0.0, 100.0)
        health.add_reports([report], 0.0)

    def passes(address, monitor, client):
        on_lines = ([place for place in runs_at[monitor] if line in places[place]] for line in client)
        deciding = next(filter(None, on_lines))
        return 2 * sum(fails[address, monitor, place] for place in deciding) < len(deciding)

    availability = Availability.of(config, health.verdicts)
    domain = config.access_domains["gtm.example.com/A"]
    lines = deciding_lines(domain, config, availability)
    for client in CLIENTS:
        up = {name for name in "abc" if rule(passes(name, monitor, client) for monitor in monitors[name])}
        assert {name for name in "abc" if availability.addresses[name].on(client).available} == up, client
        assert availability.pools["P"].on(client).available == (len(up) >= needed), client
        if len(up) >= needed:
            (pool,) = choose(domain, [line for line in client if line in lines], config, availability).pools
            assert {address.name for address in pool.addresses} == up, client
