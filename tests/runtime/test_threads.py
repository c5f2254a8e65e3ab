"""Calls in daemon threads: the event loop gets the result, and nothing waits for a call that never ends."""

import asyncio
import subprocess
import sys
import threading

import pytest

from trunkline.runtime.threads import in_daemon_thread

pytestmark = pytest.mark.anyio


async def test_result_or_exception_of_a_call_is_returned_to_the_loop() -> None:
    assert await in_daemon_thread(divmod, 7, 2) == (3, 1)
    assert await in_daemon_thread(int, "11", base=2) == 3
    with pytest.raises(ZeroDivisionError):
        await in_daemon_thread(divmod, 7, 0)


async def test_missing_threads_are_an_error_of_the_call(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(self: threading.Thread) -> None:
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(threading.Thread, "start", refuse)
    with pytest.raises(RuntimeError):
        await in_daemon_thread(divmod, 7, 2)


async def test_call_can_end_after_its_caller_was_cancelled() -> None:
    release = threading.Event()
    ended = threading.Event()

    def call() -> None:
        release.wait(10)
        ended.set()

    with pytest.raises(TimeoutError):
        await asyncio.wait_for(in_daemon_thread(call), 0.01)
    release.set()
    assert await asyncio.to_thread(ended.wait, 10)


async def test_call_that_ends_after_its_loop_is_ignored(monkeypatch: pytest.MonkeyPatch) -> None:
    failed: list[object] = []
    monkeypatch.setattr(threading, "excepthook", failed.append)
    release = threading.Event()
    started: list[threading.Thread] = []

    def call() -> None:
        started.append(threading.current_thread())
        release.wait(10)

    async def begin() -> None:
        in_daemon_thread(call)

    await asyncio.to_thread(lambda: asyncio.run(begin()))
    release.set()
    assert started
    for thread in started:
        await asyncio.to_thread(thread.join)
    assert failed == []


def test_process_ends_while_a_call_hangs() -> None:
    script = """
import asyncio, threading
from trunkline.runtime.threads import in_daemon_thread
async def main():
    in_daemon_thread(threading.Event().wait, 600)
asyncio.run(main())
"""
    done = subprocess.run([sys.executable, "-c", script], timeout=30, capture_output=True, text=True, check=True)
    assert done.stderr == ""
