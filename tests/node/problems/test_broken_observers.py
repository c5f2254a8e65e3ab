"""No observer can stop a failover, or silence another. Its error is a problem until it works again."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import NoReturn

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, web
from tests.support.waiting import wait_until
from trunkline.node.loops.loop import Trigger
from trunkline.store.contract import ALERT

pytestmark = pytest.mark.anyio

NAME = "www.example.com"
ENDPOINTS = "192.0.2.1", "192.0.2.2", "192.0.2.3"
OBSERVERS = {
    "statuses": "node.alerting.status_tracker.StatusTracker.take",
    "events": "node.alerting.reporter.Reporter.take",
    "answer_log": "node.alerting.reporter.log_answers",
    "answer_changes": "snapshot.step.Step.changes",
    "clocks": "node.alerting.clocks.ClockWatch._look",
    "incidents": "node.alerting.incidents.IncidentRecord.advance",
    "incident_news": "node.alerting.incidents.IncidentRecord.naming",
    "alerts": "alerts.gate.Gate.ready",
    "alert_delays": "alerts.gate.Gate._take",
    "alert_texts": "alerts.compose.alert_message",
    "alert_queue": "node.alerting.alert_sender.AlertSender.send",
    "log_queue": "node.alerting.log.EventLog.add",
    "event_log": "node.alerting.log.entries_of",
    "charts": "node.traffic.series_recorder.SeriesRecorder.sample",
    "recent_checks": "health.recent.Recent.note",
    "query_counts": "node.traffic.query_rates.QueryMeter.note_published",
    "saved_health": "node.answers.restart_state.RestartState.record",
    "short_ttls": "node.answers.short_ttls.ShortTtls.added_to",
    "saved_answers": "node.answers.restart_state.RestartState.note_published",
    "notifications": "node.node.Node._engine_updated",
    "status_news": "node.answers.publish_loop.PublishLoop.touch",
}
"""By the name in the problem: a function of each observer."""


def broken(*arguments: object) -> NoReturn:
    raise KeyError("an internal error")


def break_observers(monkeypatch: pytest.MonkeyPatch, *names: str) -> None:
    for name in names:
        monkeypatch.setattr(f"trunkline.{OBSERVERS[name]}", property(broken) if name == "answer_changes" else broken)


@asynccontextmanager
async def three_servers(folder: Path) -> AsyncIterator[NodeHarness]:
    harness = NodeHarness(folder)
    for endpoint in ENDPOINTS:
        harness.prober.set_result(endpoint, UP)
    addresses = given.addresses("a", "b", "c", monitors=["web"])
    pool = given.pool("All", ["a", "b", "c"], policy="sequence")
    await harness.put(web(), given.zone("example.com"), *addresses, pool, given.domain(NAME, ["All"]))
    async with harness.running():
        await harness.first_checks()
        yield harness


async def lose_two_in_turn(harness: NodeHarness) -> None:
    first, second, third = ENDPOINTS
    harness.prober.set_result(first, DOWN)
    await wait_until(lambda: harness.query(NAME) == {second})
    harness.prober.set_result(second, DOWN)
    await wait_until(lambda: harness.query(NAME) == {third})


def problem_of(harness: NodeHarness) -> str:
    harness.node.loops.wake(Trigger.PUBLICATION)
    return "".join(problem.message for problem in harness.node.problems.present if problem.code == "reporting_fails")


async def test_failover_continues_while_all_observers_fail(tmp_path, monkeypatch):
    break_observers(monkeypatch, *OBSERVERS)
    monkeypatch.setattr("trunkline.node.alerting.reporter.Reporter.node_problem", broken)
    async with three_servers(tmp_path) as harness:
        node = harness.node
        node.monitoring.checks.listeners.append(broken)
        await lose_two_in_turn(harness)
        await wait_until(lambda: problem_of(harness), lambda text: "relay" in text and "problem_alerts" in text)
        worst, *others = node.problem_lister.list(node.problem_sources).problems
        assert (worst.id, worst.severity) == ("node:reporting_fails", "critical")
        assert {name for problem in others for name in problem.addresses} == {"a", "b"}
        await harness.put(given.override("a", "up"))
        assert harness.query(NAME) == {ENDPOINTS[0]}


@pytest.mark.slow
@pytest.mark.parametrize("name", OBSERVERS)
async def test_a_broken_observer_is_named_and_logged_once(tmp_path, monkeypatch, capsys, name):
    break_observers(monkeypatch, name)
    async with three_servers(tmp_path) as harness:
        await lose_two_in_turn(harness)
        await wait_until(lambda: f"the part {name} has an internal error: KeyError" in problem_of(harness))
        assert "also failing" not in problem_of(harness)
        assert harness.node.failure is None
    assert capsys.readouterr().out.count(f"internal error in {name};") == 1


@pytest.mark.slow
async def test_failures_are_alerted_while_the_other_observers_fail(tmp_path, monkeypatch):
    break_observers(monkeypatch, "answer_log", "clocks", "incidents", "incident_news", "query_counts", "saved_health")
    async with three_servers(tmp_path) as harness:
        await lose_two_in_turn(harness)
        await wait_until(lambda: harness.store.read_log(ALERT), lambda log: {"a", "b"} <= {entry.key for entry in log})


@pytest.mark.slow
async def test_the_problem_is_alerted_and_ends_when_the_observer_works_again(tmp_path, monkeypatch):
    async with three_servers(tmp_path) as harness:
        break_observers(monkeypatch, "statuses")
        await lose_two_in_turn(harness)
        (alert,) = await wait_until(lambda: harness.store.read_log(ALERT))
        assert (alert.body["event"], alert.body["severity"]) == ("node_problem", "critical")
        monkeypatch.undo()
        monkeypatch.setattr("trunkline.runtime.observers.CALM_TIME", 0.0)
        harness.prober.set_result(ENDPOINTS[0], UP)
        await wait_until(lambda: not problem_of(harness))
