"""A host that replaces its IP addresses all the time, checked by a node and agents on a simulated clock."""

import asyncio
import random
import time
from contextlib import AsyncExitStack
from dataclasses import replace
from itertools import groupby
from types import SimpleNamespace

import pytest

from tests.simulation.processes import Timeline
from tests.support import given
from tests.support.in_process_node import DOWN, UP
from trunkline.checks import scheduler
from trunkline.checks.agent_protocol import decode_assignments, encode_assignments, sequence_numbers
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.host import Host
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.address_status import address_status
from trunkline.health.assignment import assignments_of, expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.health.succession import MEMORY
from trunkline.results.checks import TaskState

HOST = Host("shop.cdn.example.net", "A")
MOBILE_NETWORK = "198.51.100."
OTHER_NETWORK = "203.0.113."
LIFETIME = 5
"""Seconds after which the host has other IP addresses."""

LAG = 0.25
"""Seconds by which the agents get new IP addresses after the node, and the replica after the agents."""


@pytest.fixture
def run():
    """Runs a coroutine on the simulation's clock."""

    def run_to_its_end(coroutine):
        timeline = Timeline()
        with timeline.as_the_clock():
            task = timeline.world.create_task(coroutine)
            while not task.done():
                timeline.run(timeline.now + 10)
        task.result()

    return run_to_its_end


def now():
    return time.time()


def always_new(generation):
    return [2 * generation % 250, 2 * generation % 250 + 1]


class Installation(AsyncExitStack):
    """`numbers` gives the last parts of the IP addresses in each generation. `fails` gets a location and an IP address,
    and `delay` is how long a failed check takes; None means until its timeout."""

    def __init__(self, numbers=always_new, agents=(), **fields):
        super().__init__()
        self.fails = lambda location, ip: False
        self.delay = None
        self.monitor = given.monitor(port=80, **fields)
        self.node = HealthState("here")
        self.replica = HealthState("replica")
        self._numbers = numbers
        self._agents = agents
        self._config = given.config(
            self.monitor,
            given.address("cdn", HOST.name, flatten=True, monitors=["web"]),
            given.pool("Shop", ["cdn"]),
            Settings(by_line=bool(agents)),
            *(Location(name=line, lines=(line,)) for line in agents),
        )
        self._resolutions = {}
        self._schedulers = {location: self._scheduler(location) for location in ("here", *agents)}

    async def __aenter__(self):
        for location in self._schedulers.values():
            await self.enter_async_context(location.running())
        self.callback(asyncio.create_task(self._rotate()).cancel)
        await asyncio.sleep(1)
        return self

    def _scheduler(self, location):
        numbers = sequence_numbers()

        async def check(monitor, endpoint, port, ip):
            if not self.fails(location, ip):
                return UP
            await asyncio.sleep(monitor.timeout if self.delay is None else self.delay)
            return DOWN

        async def report(result):
            numbered = replace(result, sequence=next(numbers))
            for health in (self.node, self.replica):
                health.add_reports([numbered], now())

        return scheduler.CheckScheduler(SimpleNamespace(check=check), location, report, chance=lambda: 1.0)

    async def _rotate(self):
        for generation in range(10_000):
            networks = {"mobile": MOBILE_NETWORK, "default": OTHER_NETWORK}
            results = tuple(
                (line, HostResult(tuple(f"{network}{number}" for number in self._numbers(generation)), LIFETIME))
                for line, network in networks.items()
            )
            resolutions = Resolutions({HOST: Resolution(results)})
            self._expect(self.node, resolutions)
            self._assign(["here"], resolutions)
            await asyncio.sleep(LAG)
            self._assign(self._agents, resolutions)
            await asyncio.sleep(LAG)
            self._expect(self.replica, resolutions)
            await asyncio.sleep(LIFETIME - 2 * LAG)

    def _expect(self, health, resolutions):
        self._resolutions[health] = resolutions
        health.expect(expected_of(self._config, "here", resolutions=resolutions), now())

    def _assign(self, locations, resolutions):
        for location in locations:
            message = encode_assignments(location, assignments_of(self._config, location, resolutions=resolutions))
            assignments, _ = decode_assignments(message.model_dump(mode="json"))
            self._schedulers[location].assign(assignments)

    def statuses(self):
        address = self._config.addresses["cdn"]
        return [address_status(address, self._config, health.verdicts, at) for health, at in self._resolutions.items()]

    async def watch(self, seconds, look=None):
        """All that the two nodes have shown in that time; by default whether Mobile and Telecom get the host."""
        look = look or (lambda status: (status.on(["mobile"]).available, status.on(["telecom"]).available))
        seen = set()
        for _ in range(round(seconds / 0.7)):
            seen.update(map(look, self.statuses()))
            await asyncio.sleep(0.7)
        return seen

    def failing_since(self):
        reports = (report for by_location in self.node.reports.values() for report in by_location.values())
        return max(report.since for report in reports if report.state is TaskState.ALERT)


class LinesInTurn(Installation):
    """Each line of Mobile is looked up at its own times, so it gets IP addresses that another line has had for a while.
    `history` has the availability on each line after each lookup at the node."""

    LINES = ("cn_mobile_huabei", "cn_mobile_huanan", "mobile")

    def __init__(self, seed):
        super().__init__(agents=("mobile",), interval=5, timeout=2, evaluation_count=3, retry_interval=1)
        self.history = []
        self._random = random.Random(seed)
        self._results = dict.fromkeys((*self.LINES, "default"), HostResult((f"{OTHER_NETWORK}1",), LIFETIME))

    async def _rotate(self):
        await asyncio.gather(*map(self._look_up, self.LINES))

    async def _look_up(self, line):
        while True:
            ips = tuple(f"{MOBILE_NETWORK}{number}" for number in always_new(int(now() / LIFETIME)))
            self._note_availability()
            self._results[line] = HostResult(ips, LIFETIME)
            self._expect(self.node, Resolutions({HOST: Resolution(tuple(self._results.items()))}))
            self._note_availability()
            await asyncio.sleep(2 * LAG)
            self._assign(["here", "mobile"], self._resolutions[self.node])
            await asyncio.sleep(self._random.uniform(3, 8))

    def _note_availability(self):
        self.history += ([status.on([line, "mobile"]).available for line in self.LINES] for status in self.statuses())


FAILURES = {
    "all": ((), lambda location, ip: True, (False, False)),
    "the servers for Mobile": ((), lambda location, ip: ip.startswith(MOBILE_NETWORK), (False, True)),
    "all, with agents": (("mobile", "telecom"), lambda location, ip: True, (False, False)),
    "the paths from Mobile": (("mobile", "telecom"), lambda location, ip: location == "mobile", (False, True)),
}

MONITORS = [
    {"interval": 10, "timeout": 5, "evaluation_count": 2},
    {"interval": 12, "timeout": 12, "evaluation_count": 3},
    {"interval": 5, "timeout": 2, "evaluation_count": 3, "retry_interval": 1},
]


@pytest.mark.slow_cases
@pytest.mark.parametrize("failure", FAILURES)
@pytest.mark.parametrize(("fields", "moment"), list(zip(MONITORS, (4.6, 0, 2), strict=True)))
def test_users_leave_a_hanging_host_in_the_promised_time_and_stay_away_until_it_works(run, failure, fields, moment):
    agents, fails, expected = FAILURES[failure]

    async def story():
        async with Installation(agents=agents, **fields) as installation:
            assert await installation.watch(LIFETIME + moment) == {(True, True)}
            installation.fails = fails
            await asyncio.sleep(monitor_detection_time(installation.monitor))
            detected = now()
            assert await installation.watch(3 * LIFETIME) == {expected}
            assert installation.failing_since() <= detected
            installation.fails = lambda location, ip: False
            await asyncio.sleep(LIFETIME + 1)
            assert await installation.watch(3 * LIFETIME) == {(True, True)}

    run(story())


@pytest.mark.parametrize("seed", [4, 5, 10])
def test_a_line_stays_down_when_it_gets_failing_ip_addresses_from_another_line(run, seed):
    async def story():
        async with LinesInTurn(seed) as installation:
            await asyncio.sleep(2 * LIFETIME)
            installation.fails = lambda location, ip: location == "mobile"
            await asyncio.sleep(5 * LIFETIME)
        for of_line in zip(*installation.history, strict=True):
            assert [is_up for is_up, _ in groupby(of_line)] == [True, False]

    run(story())


def test_a_host_with_few_ip_addresses_waits_for_its_delay_and_then_stays_up(run):
    async def story():
        fields = {"interval": 5, "timeout": 1, "fail_back_delay": 20}
        async with Installation(lambda generation: [generation % 6], **fields) as installation:
            installation.fails = lambda location, ip: True
            await asyncio.sleep(8 * LIFETIME)
            installation.fails = lambda location, ip: False
            assert await installation.watch(20) == {(False, False)}
            await asyncio.sleep(2 * LIFETIME)
            for _ in range(30 * LIFETIME):  # also at the moment at which an IP address returns
                assert all(status.is_available_everywhere for status in installation.statuses())
                await asyncio.sleep(LAG)

    run(story())


@pytest.mark.slow_cases
@pytest.mark.parametrize("agents", [(), ("mobile", "telecom")])
@pytest.mark.parametrize("delay", [0, None], ids=["refuses", "hangs"])
def test_a_dead_ip_address_that_returns_is_left_out_until_it_passes_a_check(run, agents, delay):
    dead = f"{MOBILE_NETWORK}1"

    def gives_dead_ip(status):
        return any(task.ip == dead for task in installation.node.expected) and dead not in dict(status.down_ips)

    async def story():
        async with installation:
            await asyncio.sleep(7 * LIFETIME)
            for _ in range(20 * LIFETIME):
                at_node, _ = installation.statuses()
                assert (gives_dead_ip(at_node), at_node.is_split) == (False, False)
                await asyncio.sleep(LAG)
            installation.fails = lambda location, ip: False
            await asyncio.sleep(3 * LIFETIME)
            assert await installation.watch(3 * LIFETIME, lambda status: status.down_ips) == {()}

    fields = {"interval": 10, "timeout": 5, "recovery_count": 3}
    installation = Installation(lambda generation: [generation % 3, 100 + generation], agents, **fields)
    installation.delay = delay
    installation.fails = lambda location, ip: ip == dead
    run(story())


@pytest.mark.parametrize(("pause", "is_up"), [(3, False), (MEMORY / LIFETIME + 1, True)])
def test_a_failure_outlasts_a_short_time_without_ip_addresses(run, pause, is_up):
    def numbers(generation):
        return [] if 4 <= generation < 4 + pause else [generation]

    async def story():
        async with Installation(numbers, interval=10, timeout=5) as installation:
            installation.fails = lambda location, ip: True
            await asyncio.sleep((4 + pause) * LIFETIME)
            assert await installation.watch(2) == {(is_up, is_up)}

    run(story())


def test_the_first_round_ends_although_each_check_outlasts_its_ip_address(run):
    async def story():
        installation = Installation(interval=12, timeout=12)
        installation.fails = lambda location, ip: True
        async with installation:
            await asyncio.sleep(monitor_detection_time(installation.monitor))
            assert await installation.watch(2 * LIFETIME, lambda _: len(installation.node.pending)) == {0}

    run(story())
