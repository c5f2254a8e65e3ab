"""How often do lost checks take a healthy server out? Simulates a day with the node's own tallies and verdicts.

Three locations, one on each carrier, check 100 healthy servers. Checks are lost at random on each path, and then fail
at their timeout. The monitor is that of a scenario. With 1 % of independent losses, the run fails above its LIMITS.
"""

import argparse
import random
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from math import inf
from statistics import fmean

from trunkline.checks.check_queue import Tick
from trunkline.checks.early_retries import MIN_LAST_CHECK_TIME
from trunkline.checks.scheduler import rules_of
from trunkline.checks.spacing import next_quick_check
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.counting import Deadlines
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.tally import Tally
from trunkline.health.voting import Voting
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.scenarios.within import TIMINGS

DAY = 86_400.0
SERVERS = 100
CARRIERS = ("telecom", "unicom", "mobile")
TASK = Task("server", "web", 80)
PASSED = Observation(True, text("passed"))
LOST = Observation(False, text("lost"))

LIMITS = {10: 50, 30: 10}
"""The most needless failovers on an average day with `by_line`, by the promise."""

Checks = list[tuple[str, Tally]]
"""The location of each check, and the tally after it."""


def main() -> None:
    """Prints the needless failovers of each day, for each choice of `--within`."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--within", type=int, nargs="+", choices=sorted(TIMINGS), default=sorted(TIMINGS))
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="a day for each")
    parser.add_argument("--loss", type=float, default=1.0, help="per cent of the checks")
    parser.add_argument("--bursts", type=float, default=0.0, help="their mean seconds; by default there are none")
    parser.add_argument("--servers", type=int, default=SERVERS, help="simulate fewer, and scale the counts up")
    parser.add_argument("--evaluation-count", type=int, help="instead of that of the choice")
    options = parser.parse_args()
    for within in options.within:
        given = {"evaluation_count": options.evaluation_count} if options.evaluation_count else {}
        fields = TIMINGS[within].monitor_fields(given)
        monitor = Monitor.model_validate({"name": "web", "protocol": "http", **fields})
        days = [_simulate_day(monitor, options, random.Random(seed)) for seed in options.seeds]
        together = [day["together"] * SERVERS // options.servers for day in days]
        by_line = [day["by_line"] * SERVERS // options.servers for day in days]
        print(f"within {within} s: needless failovers a day {together}, with by_line {by_line}", flush=True)
        if options.loss <= 1 and not options.bursts and fmean(by_line) > LIMITS.get(within, inf):
            raise SystemExit(f"more than {LIMITS[within]} needless failovers a day at {within} s")


def _simulate_day(monitor: Monitor, options: argparse.Namespace, chance: random.Random) -> Counter[str]:
    together = Voting(frozenset(CARRIERS), Deadlines.of(monitor), monitor.failure_rate, avoids_unsteady=True)
    by_line = replace(together, lines=tuple((carrier, frozenset([carrier])) for carrier in CARRIERS))
    failovers: Counter[str] = Counter()
    for _ in range(options.servers):
        paths = {carrier: _Path(options.loss / 100, options.bursts, chance) for carrier in CARRIERS}
        checks = [(carrier, tally) for carrier, path in paths.items() for tally in _changes(monitor, path, chance)]
        checks.sort(key=lambda check: check[1].checked)
        failovers["together"] += _count_failovers(checks, together)
        failovers["by_line"] += _count_failovers(checks, by_line)
    return failovers


class _Path:
    """Loses a share of the checks: independently, or all in bursts that last `burst_seconds` on average."""

    def __init__(self, loss: float, burst_seconds: float, chance: random.Random) -> None:
        self._loss = loss
        self._burst_seconds = burst_seconds
        self._chance = chance
        self._burst_begins = 0.0
        self._burst_ends = 0.0

    def loses(self, at: float) -> bool:
        if not self._burst_seconds:
            return self._chance.random() < self._loss
        while self._burst_ends <= at:
            pause = self._chance.expovariate(self._loss / (1 - self._loss) / self._burst_seconds)
            self._burst_begins = self._burst_ends + pause
            self._burst_ends = self._burst_begins + self._chance.expovariate(1 / self._burst_seconds)
        return self._burst_begins <= at


def _changes(monitor: Monitor, path: _Path, chance: random.Random) -> Iterator[Tally]:
    """The tallies with which the state or the grade at one location changes during a day.

    A check that passes when there are no strikes changes nothing, so such checks only advance the clock.
    """
    rules = rules_of(monitor)
    tally = Tally().add(PASSED, rules, 1.0)
    yield tally
    due = 1.0 + chance.random() * monitor.interval
    while due < DAY:
        while not path.loses(due) and due < DAY:
            due += monitor.interval
        tick = Tick(due, due)
        observation = LOST
        began = ended = due
        starts = [due - monitor.interval]
        while due < DAY:
            starts.append(began)
            ended = max(ended, began + (0.0 if observation.ok else monitor.timeout))
            before = tally
            tally = tally.add(observation, rules, ended)
            if _outline(tally) != _outline(before):
                yield tally
            tick = tick.next(monitor.interval, monitor.interval, ended, chance.random())
            if not tally.steadiness.first_failed or ended > DAY:
                break
            is_retried = tally.state is TaskState.OK and not observation.ok
            retry_begins = began + monitor.retry_pause if is_retried and monitor.retry_pause else inf
            tick = tick.no_later_than(max(ended, retry_begins))
            if tally.steadiness.needs_more_checks:
                tick = tick.no_later_than(next_quick_check(monitor, starts, tally.steadiness.strikes))
            began = min(max(ended, tick.begins), retry_begins)
            observation = LOST if path.loses(began) else PASSED
            decides_early = began < ended and tally.failures + 1 == monitor.evaluation_count
            if decides_early and not observation.ok and not path.loses(began + monitor.timeout - MIN_LAST_CHECK_TIME):
                observation = PASSED
        due = tick.due


def _outline(tally: Tally) -> object:
    return tally.state, tally.steadiness.grade


def _count_failovers(checks: Checks, voting: Voting) -> int:
    """How often the server goes down for any clients. All locations stay in contact, so all reports are current."""
    tallies = {}
    failovers = 0
    was_down = False
    for location, changed in checks:
        tallies[location] = changed
        now = changed.checked
        reports = [
            Report(
                TASK, place, tally.state, tally.reason, tally.since, now + DAY, checked=now, steadiness=tally.steadiness
            )
            for place, tally in tallies.items()
        ]
        verdict = voting.verdict(reports, now)
        is_down = any(verdict.on([carrier]).state is TaskState.ALERT for carrier in CARRIERS)
        failovers += is_down and not was_down
        was_down = is_down
    return failovers


if __name__ == "__main__":
    main()
