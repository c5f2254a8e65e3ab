"""Lookups whose threads cannot be late: the event loop waits until each has its result, or hangs on purpose."""

import threading
from types import SimpleNamespace

import pytest

from trunkline.checks import resolver


class AwaitedThread(threading.Thread):
    def start(self) -> None:
        self.has_settled = threading.Event()
        super().start()
        self.has_settled.wait()

    def run(self) -> None:
        try:
            super().run()
        finally:
            self.has_settled.set()


def await_lookups(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(resolver, "threading", SimpleNamespace(Thread=AwaitedThread))


def hang_until(event: threading.Event) -> None:
    """Blocks the lookup that calls it, and lets the event loop continue."""
    threading.current_thread().has_settled.set()
    event.wait()
