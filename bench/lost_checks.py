"""How often do lost checks take a healthy server out? Simulates a day with the node's own tallies and verdicts.

Three locations, one on each carrier, check 100 healthy servers. Each check is lost at random, independently of all
others, and then fails at its timeout. The run fails if a day at 30 s has more than one needless failover.
"""

from __future__ import annotations

import argparse
import random
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from trunkline.checks.check_queue import Tick
from trunkline.checks.scheduler import rules_of
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.counting import Deadlines
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.tally import Tally
from trunkline.health.verdict import Voting
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.scenarios.within import TIMINGS

DAY = 86_400.0
SERVERS = 100
CARRIERS = ("telecom", "unicom", "mobile")
TASK = Task("server", "web", 80)
PASSED = Observation(True, text("passed"))
LOST = Observation(False, text("lost"))

Checks = list[tuple[str, Tally]]
"""The location of each check, and the tally after it."""


def main() -> None:
    """Prints the needless failovers of each day, for each choice of `--within`."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--within", type=int, nargs="+", choices=sorted(TIMINGS), default=sorted(TIMINGS))
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="a day for each")
    parser.add_argument("--loss", type=float, default=1.0, help="per cent of the checks")
    parser.add_argument("--evaluation-count", type=int, help="instead of that of the choice")
    options = parser.parse_args()
    for within in options.within:
        given = {"evaluation_count": options.evaluation_count} if options.evaluation_count else {}
        monitor = Monitor.model_validate({"name": "web", "protocol": "http", **TIMINGS[within].monitor_fields(given)})
        days = [_simulate_day(monitor, options.loss / 100, random.Random(seed)) for seed in options.seeds]
        together = [day["together"] for day in days]
        by_line = [day["by_line"] for day in days]
        print(f"within {within} s: needless failovers a day {together}, with by_line {by_line}", flush=True)
        if within == 30 and max(together) > 1:
            raise SystemExit("more than one needless failover in a day at 30 s")


def _simulate_day(monitor: Monitor, loss: float, chance: random.Random) -> Counter[str]:
    together = Voting(frozenset(CARRIERS), Deadlines.of(monitor), monitor.failure_rate)
    by_line = replace(together, lines=tuple((carrier, frozenset([carrier])) for carrier in CARRIERS))
    failovers: Counter[str] = Counter()
    for _ in range(SERVERS):
        checks = [(carrier, tally) for carrier in CARRIERS for tally in _changes(monitor, loss, chance)]
        checks.sort(key=lambda check: check[1].checked)
        failovers["together"] += _count_failovers(checks, together)
        failovers["by_line"] += _count_failovers(checks, by_line)
    return failovers


def _changes(monitor: Monitor, loss: float, chance: random.Random) -> Iterator[Tally]:
    """The tallies with which the state at one location changes during a day.

    A check that passes after another one has passed changes nothing, so such checks only advance the clock.
    """
    assert monitor.retry_interval is not None
    rules = rules_of(monitor)
    tally = Tally().add(PASSED, rules, 1.0)
    yield tally
    due = 1.0 + chance.random() * monitor.interval
    while due < DAY:
        while chance.random() >= loss and due < DAY:
            due += monitor.interval
        tick = Tick(due, due)
        observation = LOST
        ended = due
        while due < DAY:
            ended = max(ended, tick.begins) + (0.0 if observation.ok else monitor.timeout)
            before = tally.state
            tally = tally.add(observation, rules, ended)
            if tally.state is not before:
                yield tally
            tick = tick.next(monitor.interval, monitor.interval, ended, chance.random())
            if observation.ok:
                break
            if tally.state is TaskState.OK:
                tick = tick.no_later_than(ended + monitor.retry_interval)
            observation = LOST if chance.random() < loss else PASSED
        due = tick.due


def _count_failovers(checks: Checks, voting: Voting) -> int:
    """How often the server goes down for any clients. All locations stay in contact, so all reports are current."""
    tallies = {}
    failovers = 0
    was_down = False
    for location, changed in checks:
        tallies[location] = changed
        now = changed.checked
        reports = [
            Report(TASK, place, tally.state, tally.reason, tally.since, expires=now + DAY, checked=now)
            for place, tally in tallies.items()
        ]
        verdict = voting.verdict(reports, now)
        is_down = any(verdict.on([carrier]).state is TaskState.ALERT for carrier in CARRIERS)
        failovers += is_down and not was_down
        was_down = is_down
    return failovers


if __name__ == "__main__":
    main()
