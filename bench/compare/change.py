"""Measures the time from the change of an address to the first answer with it."""

import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor

from compare.queries import ask
from compare.servers.server import ORIGINAL_ADDRESS, ChangeMethod
from compare.workload import Question, Workload

FLIPS = 6
CHANGE_TIMEOUT = 300.0
MAX_SECONDS_PER_METHOD = 60.0
"""Seconds after which a method is not repeated: one server needs minutes for each change."""
QUERY_TIMEOUT = 0.02


def changes(
    workload: Workload, port: int, change_methods: Iterable[ChangeMethod], flips: int = FLIPS
) -> dict[str, list[float]]:
    """Seconds for each change by each method, at most `flips` of them. The server is left as it was."""
    question = workload.from_line(1, 0)
    durations_by_method: dict[str, list[float]] = {}
    for method in change_methods:
        durations: list[float] = []
        while len(durations) < flips and sum(durations) < MAX_SECONDS_PER_METHOD:
            durations += [_flip(port, question, method, changed) for changed in (True, False)]
        durations_by_method[method.name] = durations
    return durations_by_method


def _flip(port: int, question: Question, method: ChangeMethod, changed: bool) -> float:
    method.edit(changed)
    took = _timed(port, question, lambda: method.apply(changed), str(method.changed if changed else ORIGINAL_ADDRESS))
    time.sleep(method.rest)
    return took


def _timed(port: int, question: Question, apply: Callable[[], None], wanted: str) -> float:
    with ThreadPoolExecutor(1) as thread:
        began = time.monotonic()
        applying = thread.submit(apply)
        while True:
            reply = ask(port, question, QUERY_TIMEOUT)
            if reply and str(reply.only) == wanted:
                break
            if applying.done():
                applying.result()  # raises what went wrong
            if time.monotonic() - began > CHANGE_TIMEOUT:
                raise TimeoutError(f"{wanted} is not answered within {CHANGE_TIMEOUT:g} s")
        ended = time.monotonic()
    return ended - began
