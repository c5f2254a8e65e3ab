"""The node's real prober, which notes the requests of trials, and spares the machines most routine checks."""

import asyncio
import time
from contextvars import ContextVar

from tests.previews.pages.browser import Page
from tests.previews.pages.machines import Machine
from tests.previews.pages.network import machine_of
from trunkline.checks.prober import Prober
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

IS_FOR_OPERATOR = ContextVar("is_for_operator", default=False)
"""Set in the tasks that serve a request to the API."""


class SparingProber:
    """A routine check is sent once for each condition of its machine. After that it gets the same result after the same
    time, because handshakes would take most of a story's time. The requests of trials are always sent."""

    def __init__(self, prober: Prober, machines: dict[str, Machine]) -> None:
        self.tried: set[Page] = set()
        self._prober = prober
        self._machines = machines
        self._results: dict[tuple, tuple[Observation, float]] = {}

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        if IS_FOR_OPERATOR.get():
            if monitor.protocol != "tcp":
                self.tried.add(Page(endpoint, monitor.host, port, monitor.path))
            return await self._prober.check(monitor, endpoint, port, ip)
        machine = self._machines[machine_of(endpoint)]
        condition = machine.condition
        key = monitor.model_dump_json(), endpoint, port, condition
        if key in self._results:
            observation, seconds = self._results[key]
            await asyncio.sleep(seconds)
            return observation
        began = time.monotonic()
        observation = await self._prober.check(monitor, endpoint, port, ip)
        if machine.condition is condition:
            self._results[key] = observation, round(time.monotonic() - began, 1)
        return observation
