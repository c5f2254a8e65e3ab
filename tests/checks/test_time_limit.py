"""Only time in which the event loop ran counts towards a timeout. These tests use a simulated clock."""

import asyncio
import socket
from collections.abc import Coroutine
from typing import Any

import pytest

from tests.support.virtual_loop import VirtualLoop
from trunkline.checks.handshake import open_socket
from trunkline.checks.time_limit import LAST_READ_SECONDS, MIN_PARTS, TimeLimit


def run(main: Coroutine[Any, Any, None]) -> float:
    """The duration."""
    with asyncio.Runner(loop_factory=VirtualLoop) as runner:
        runner.run(main)
        loop = runner.get_loop()
        assert isinstance(loop, VirtualLoop)
        return loop.now


async def wait_without_events(limit: TimeLimit, pause: float = 0.0, every: float = 3600.0) -> None:
    """The process is paused for `pause` seconds whenever it has run for `every` seconds."""
    loop = asyncio.get_running_loop()
    assert isinstance(loop, VirtualLoop)

    async def pause_repeatedly() -> None:
        while True:
            await asyncio.sleep(every)
            loop.pause(pause)

    pausing = asyncio.create_task(pause_repeatedly())
    with pytest.raises(TimeoutError):
        async with limit:
            await asyncio.Event().wait()
    pausing.cancel()


@pytest.mark.parametrize("seconds", [0.05, 1.0, 60.0])
def test_loop_without_delays_keeps_the_limit(seconds: float) -> None:
    limit = TimeLimit(seconds)
    assert run(wait_without_events(limit)) == pytest.approx(seconds + LAST_READ_SECONDS)
    assert (limit.lost, limit.paused) == (0.0, False)


@pytest.mark.parametrize("seconds", [0.05, 1.0, 60.0])
def test_pause_extends_the_limit_by_its_length(seconds: float) -> None:
    limit = TimeLimit(seconds)
    took = run(wait_without_events(limit, pause=100.0, every=seconds * 0.7))
    assert 100 + seconds <= took <= 200 + 2 * seconds + LAST_READ_SECONDS
    assert limit.paused


@pytest.mark.parametrize(
    ("is_silent", "pause", "is_extended"), [(True, 0.2, False), (True, 1.0, True), (False, 0.2, True)]
)
def test_a_busy_loop_does_not_extend_the_wait_for_a_handshake(is_silent: bool, pause: float, is_extended: bool) -> None:
    async def wait_for_greeting(address: tuple[str, int]) -> None:
        loop = asyncio.get_running_loop()
        assert isinstance(loop, VirtualLoop)

        def compute() -> None:
            loop.pause(pause)
            loop.call_soon(compute)

        loop.call_soon(compute)
        began = loop.time()
        with pytest.raises(TimeoutError):  # noqa: PT012
            async with TimeLimit(20.0) as limit:
                with await open_socket(*address, seconds=20.0):
                    await asyncio.Event().wait()
        assert (limit.lost > 0) == is_extended
        assert loop.time() - began >= 20.0

    with socket.create_server(("127.0.0.1", 0), backlog=0) as listener, socket.socket() as earlier:
        if is_silent:
            earlier.connect(listener.getsockname())  # fills the backlog
        run(wait_for_greeting(listener.getsockname()))


def test_process_that_hardly_runs_still_reaches_the_limit() -> None:
    limit = TimeLimit(1.0)
    took = run(wait_without_events(limit, pause=1.8, every=0.05))
    assert took <= MIN_PARTS * (1.8 + 0.1) + 0.1
    assert limit.paused


def test_short_delays_are_not_pauses() -> None:
    limit = TimeLimit(2.0)
    assert run(wait_without_events(limit, pause=0.09, every=0.01)) <= 2.2
    assert not limit.paused


@pytest.mark.parametrize("iterations", range(1, 6))
def test_data_received_during_a_pause_is_read_before_the_limit_ends(iterations: int) -> None:
    """However many iterations of the loop it takes, such as for a TLS handshake."""

    async def answer() -> None:
        loop = asyncio.get_running_loop()
        assert isinstance(loop, VirtualLoop)
        loop.call_later(0.02, loop.pause, 1.8)
        async with TimeLimit(0.05):
            await asyncio.sleep(0.03)
            for _ in range(iterations):
                await asyncio.sleep(0)

    assert run(answer()) == pytest.approx(1.82)


def test_error_inside_the_limit_is_raised_unchanged() -> None:
    async def fail() -> None:
        async with TimeLimit(1.0):
            raise ConnectionResetError

    with pytest.raises(ConnectionResetError):
        run(fail())
