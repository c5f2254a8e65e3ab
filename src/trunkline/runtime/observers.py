"""Keeps the internal errors of observers away from failover, and from each other.

An observer is told of check results or new answers, but is not needed for them: alerts, incidents, logs, charts.
"""

import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import wraps
from threading import Lock

from trunkline.documents.field_problem import internal_error
from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.supervise import RESTART_DELAY, note_internal_error

CALM_TIME = 2 * RESTART_DELAY
"""Seconds after its last error for which an observer counts as failing. One that fails for only some objects, or after
each restart, is then one problem and one entry in the log."""


@dataclass(slots=True)
class _Failure:
    causes: list[Reason]
    last_at: float
    has_worked_since: bool = False


class Observers:
    """Knows which observers fail. Any thread may use it."""

    def __init__(self) -> None:
        self._failures: dict[str, _Failure] = {}
        self._lock = Lock()

    @contextmanager
    def guard(self, name: str) -> Iterator[None]:
        """An error ends only this block, and is logged once while it lasts."""
        try:
            yield
        except Exception as error:
            self.note_error(name, error)
        else:
            self.note_success(name)

    def watched[**P](self, name: str, task: Callable[P, Awaitable[None]]) -> Callable[P, Awaitable[None]]:
        """An observer that runs as a task. Its errors are noted, and passed on to `restart_on_error`."""

        @wraps(task)
        async def run(*args: P.args, **kwargs: P.kwargs) -> None:
            self.note_success(name)
            try:
                await task(*args, **kwargs)
            except Exception as error:
                if not isinstance(error, StoreUnreadable):  # the store has its own problems
                    self.note_error(name, error)
                raise

        return run

    def failing(self, monotonic: float) -> dict[str, Reason]:
        """The first error of each observer that fails at this time. Forgets those that work again."""
        with self._lock:
            for name, failure in list(self._failures.items()):
                if failure.has_worked_since and monotonic >= failure.last_at + CALM_TIME:
                    del self._failures[name]
            return {name: failure.causes[0] for name, failure in self._failures.items()}

    def note_success(self, name: str) -> None:
        if failure := self._failures.get(name):
            failure.has_worked_since = True

    def note_error(self, name: str, error: Exception) -> None:
        """Logs the error unless it is known."""
        cause = internal_error(error)
        with self._lock:
            causes = self._failures[name].causes if name in self._failures else []
            is_new = cause not in causes
            self._failures[name] = _Failure([*causes, cause] if is_new else causes, time.monotonic())
        if is_new:
            note_internal_error(name, error)
