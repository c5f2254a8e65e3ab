"""Checks ask little of a server: few bytes, no burst at the start, and at most twice the usual rate."""

import asyncio
import socket
import time
from itertools import pairwise
from types import SimpleNamespace

import pytest

from tests.simulation.processes import Timeline
from tests.support.in_process_node import DOWN, UP
from trunkline.checks.prober import NetworkProber
from trunkline.checks.scheduler import CheckScheduler
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task
from trunkline.scenarios.within import TIMINGS

SEND_WINDOW = slice(228, 232)
"""Where tcpi_snd_wnd is in Linux's struct tcp_info."""


def web(within=30, **fields):
    return Monitor.model_validate({"name": "web", "protocol": "http", **TIMINGS[within].monitor_fields(), **fields})


def times_of_checks(monitor, endpoints, failing=()):
    """When each check of two simulated minutes begins. `failing` has the numbers of those that fail."""
    times = []

    async def check(*arguments):
        times.append(time.monotonic())
        return DOWN if len(times) in failing else UP

    async def run():
        scheduler = CheckScheduler(SimpleNamespace(check=check), "here", asyncio.Queue().put, chance=lambda: 0.0)
        tasks = {Task(f"server-{number}", "web", 80): Assignment(monitor, ip) for number, ip in enumerate(endpoints)}
        async with scheduler.running():
            scheduler.assign(tasks)
            await asyncio.sleep(120)

    timeline = Timeline()
    with timeline.as_the_clock():
        running = timeline.world.create_task(run())
        timeline.run(121)
    running.result()
    return [at - times[0] for at in times]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("within", "names"), [(30, 10), (30, 50), (10, 10)])
def test_the_first_checks_of_one_server_are_spread_over_at_most_an_interval(within, names):
    monitor = web(within)
    times = times_of_checks(monitor, ["192.0.2.1"] * names)
    assert sum(at < monitor.interval / 10 for at in times) < names / 2
    assert times[names - 1] < monitor.interval


def test_different_servers_get_their_first_checks_at_once():
    times = times_of_checks(web(), [f"192.0.2.{number}" for number in range(10)])
    assert times[9] < 0.01


@pytest.mark.parametrize("within", [30, 90])
def test_the_checks_after_a_lost_one_stay_within_twice_the_usual_rate(within):
    monitor = web(within, avoid_unsteady=True)
    times = times_of_checks(monitor, ["192.0.2.1"], failing=[6])
    counts = [sum(first <= at <= first + 3 * monitor.interval for at in times) for first in times]
    assert max(counts) == 6


def test_retries_are_on_time_while_a_server_is_checked_more_often():
    times = times_of_checks(web(avoid_unsteady=True), ["192.0.2.1"], failing=[6, 14, 15, 16])
    assert [round(later - earlier, 1) for earlier, later in pairwise(times[13:16])] == [1, 1]


def test_a_server_that_keeps_failing_is_checked_without_longer_pauses():
    times = times_of_checks(web(avoid_unsteady=True), ["192.0.2.1"], failing=[6, 8, 10])
    assert max(round(later - earlier, 1) for earlier, later in pairwise(times[5:20])) == 2.5


@pytest.mark.anyio
@pytest.mark.parametrize(("fields", "is_small"), [({}, True), ({"body_text": "well"}, False)])
async def test_a_server_may_send_little_ahead_unless_the_page_is_searched(fields, is_small):
    windows = []

    async def respond(reader, writer):
        await reader.readuntil(b"\r\n\r\n")
        info = writer.get_extra_info("socket").getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, SEND_WINDOW.stop)
        windows.extend(memoryview(info[SEND_WINDOW]).cast("I"))
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n" + b" " * 60_000 + b"well")
        writer.close()

    async with await asyncio.start_server(respond, "127.0.0.1", 0) as server:
        _, port = server.sockets[0].getsockname()
        observation = await NetworkProber().check(web(90, **fields), "127.0.0.1", port)
    assert observation.ok
    assert (windows[0] < 30_000) is is_small
