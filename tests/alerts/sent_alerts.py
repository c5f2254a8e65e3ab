"""Alerts and contact groups for tests, and a record of their delivery."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from zoneinfo import ZoneInfo

from tests.support.waiting import TIMEOUT
from trunkline.alerts.alert import Alert
from trunkline.alerts.delivery import Delivery
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.results.logs import DeliveryResult


def alert(number: int = 1, event: Event = Event.ADDR_ALERT, title: str = "", body: str = "why") -> Alert:
    """In UTC, at 2026-01-02 03:04:05 UTC plus `number` seconds."""
    return Alert(
        number,
        1767323045.0 + number,
        event,
        "address",
        f"a{number}",
        title or f"alert {number}",
        body,
        ("ops",),
        time_zone=ZoneInfo("UTC"),
    )


def group(*urls: str, name: str = "ops") -> ContactGroup:
    """A contact group with these Apprise URLs; its channels are called 0, 1, …"""
    return ContactGroup(name=name, channels=tuple(Channel(title=str(at), url=url) for at, url in enumerate(urls)))


class Results:
    """Collects delivery results, and lets a test wait for them."""

    def __init__(self) -> None:
        self._queue: asyncio.Queue[DeliveryResult] = asyncio.Queue()

    async def __call__(self, outcome: DeliveryResult) -> None:
        self._queue.put_nowait(outcome)

    async def next(self, number: int = 1) -> list[DeliveryResult]:
        return [await asyncio.wait_for(self._queue.get(), TIMEOUT) for _ in range(number)]


@asynccontextmanager
async def running(delivery: Delivery) -> AsyncIterator[None]:
    """Runs the delivery during the block, and checks that it does not end by itself."""
    loop = asyncio.create_task(delivery.run())
    try:
        yield
        assert not loop.done()
    finally:
        loop.cancel()
        await asyncio.wait({loop})


class Clock:
    """Sleeps end when a test lets them."""

    def __init__(self) -> None:
        self._sleeping: asyncio.Queue[float] = asyncio.Queue()
        self._over: asyncio.Queue[None] = asyncio.Queue()
        self.now = 0.0

    def monotonic(self) -> float:
        return self.now

    async def sleep(self, seconds: float) -> None:
        self._sleeping.put_nowait(seconds)
        await self._over.get()
        self.now += seconds

    async def sleeping(self) -> float:
        """Waits until somebody sleeps; returns for how many seconds."""
        return await asyncio.wait_for(self._sleeping.get(), TIMEOUT)

    def wake(self) -> None:
        self._over.put_nowait(None)
