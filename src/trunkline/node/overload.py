"""Reports overload: of an address above its `capacity`, as the survivor of a failover may be, and of this node."""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Mapping

from trunkline.documents.pool import Address
from trunkline.engine import Engine
from trunkline.node.problems import DNS_OVERLOAD, OVERLOAD, Problems
from trunkline.node.publisher import EngineState
from trunkline.node.query_rates import QueryMeter
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load
from trunkline.runtime.threads import repeat
from trunkline.snapshot.traffic import divide

INTERVAL = 2.0
"""Seconds between two looks, unless there are very many access domains."""

MIN_SECONDS = 10.0
"""Seconds for which queries must have been counted: a few at the start say little."""

ENDS_BELOW = 0.9
"""The part of its capacity below which an overload ends, so that a load near the capacity is a single problem."""

MAX_NAMED = 5
"""Addresses that the problem names."""

LOSSES_END = 30.0
"""Seconds without a lost query after which that problem ends, so that the waves of a flood are a single problem."""


class OverloadWatch:
    """The loads are the queries of the last minute at this node, divided as the present answers would."""

    def __init__(self, problems: Problems, meter: QueryMeter, published: Callable[[], EngineState]) -> None:
        self._problems = problems
        self._meter = meter
        self._published = published
        self._overloaded: frozenset[str] = frozenset()
        self._capacities: tuple[Mapping[str, Address], dict[str, int]] = ({}, {})

    async def run(self) -> None:
        """Until cancelled."""
        await repeat(self.update, INTERVAL)

    async def update(self) -> None:
        """One look."""
        loads = await asyncio.to_thread(self.overloads)
        self._overloaded = frozenset(load.name for load in loads)
        warnings = tuple(load.warning for load in loads[:MAX_NAMED] if load.warning)
        reason = Reason(OVERLOAD, causes=warnings, more=len(loads[MAX_NAMED:]) or None)
        self._problems.note_about(OVERLOAD, self._overloaded, reason)

    def overloads(self) -> list[Load]:
        """The addresses above their capacity now, the worst first. Blocks, so call it in a thread."""
        published = self._published()
        capacities = self._capacities_of(published.compiled.config.addresses)
        if not capacities:
            return []
        counted = self._meter.read()
        if counted.seconds < MIN_SECONDS:
            return []
        queries = divide(counted.counts, published.compiled, published.compiler.table).addresses
        loads = (
            Load(name, counted.rate(queries.get(name, 0)), None, capacity) for name, capacity in capacities.items()
        )
        overloads = (load for load in loads if load.used > (ENDS_BELOW if load.name in self._overloaded else 1))
        return sorted(overloads, key=lambda load: (-load.used, load.name))

    def _capacities_of(self, addresses: Mapping[str, Address]) -> dict[str, int]:
        """Cached, because most nodes have many addresses and no capacity."""
        known, capacities = self._capacities
        if known is not addresses:
            capacities = {name: address.capacity for name, address in addresses.items() if address.capacity}
            self._capacities = addresses, capacities
        return capacities


class LostQueryWatch:
    """Reports that queries are lost because they arrive too fast, if that is so in two looks in a row."""

    def __init__(self, problems: Problems, engine: Engine) -> None:
        self._problems = problems
        self._engine = engine
        self._lost: int | None = None
        self._was_losing = False
        self._last_loss = -math.inf

    async def run(self) -> None:
        """Until cancelled."""
        while True:
            self.update(self.lost_queries(), time.monotonic())
            await asyncio.sleep(INTERVAL)

    def update(self, lost: int, now: float) -> None:
        """`lost` is the number of lost queries so far, `now` a monotonic time."""
        is_losing = self._lost is not None and lost > self._lost
        if is_losing:
            self._last_loss = now
        if is_losing and self._was_losing:
            self._problems.report(DNS_OVERLOAD, Reason(DNS_OVERLOAD))
        elif now - self._last_loss >= LOSSES_END:
            self._problems.clear(DNS_OVERLOAD)
        self._lost = lost
        self._was_losing = is_losing

    def lost_queries(self) -> int:
        """At the sockets and through AF_XDP, since the process started."""
        counters = self._engine.counters()
        at_interfaces = sum(state.overflowed for state in self._engine.xdp_states())
        return counters.socket_overflowed + counters.socket_shed + counters.shed + at_interfaces
