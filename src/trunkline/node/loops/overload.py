"""Reports overload: of this node, and of addresses that exceed their `capacity`, for example after a failover."""

import asyncio
import math
from collections.abc import Callable, Mapping, Sequence

from trunkline.documents.capacity import is_spill_address
from trunkline.documents.pool import Address
from trunkline.engine import Engine
from trunkline.health.utilisation import Overload, StatedOverload
from trunkline.impact.analyses import spills_of
from trunkline.impact.load.loads import Distribution
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.loops.senders import Senders, first_sender, main_senders
from trunkline.node.problems import Finding
from trunkline.node.traffic.query_rates import MIN_COUNTED_SECONDS
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DNS_OVERLOAD, OVERLOAD
from trunkline.results.traffic import NEARLY_FULL, Load, overload_threshold
from trunkline.snapshot.state import EngineState

MAX_NAMED_ADDRESSES = 5
"""The maximum number of addresses that the problem lists by name."""

LOSS_CLEAR_DELAY = 30.0
"""The problem of lost queries ends after this many seconds without a loss. So a flood that comes in waves is reported
as one problem."""


class OverloadWatch(Loop):
    """Reports addresses whose load is above their capacity.

    The loads are the counted answers; see Load for the nodes whose answers count.
    `stated` returns the overloads that servers state themselves.
    """

    name = "overload"
    interval = 2.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        queries: QuerySum,
        published: Callable[[], EngineState],
        stated: Callable[[], Sequence[StatedOverload]] = tuple,
    ) -> None:
        super().__init__()
        self._stated = stated
        self._queries = queries
        self._published = published
        self.present: Sequence[Overload] = ()
        """The loads above capacity at the last step, the worst first."""
        self.senders = Senders(self._is_any_address_busy)
        """The senders of recent queries. They are noted before an overload begins, so that its alert can name one."""
        self.main_senders: Mapping[str, Reason] = {}
        """For overloaded and full addresses: the sender that makes most of their demand."""
        self._is_nearly_full = False
        self._overloaded: frozenset[str] = frozenset()
        self._capacity_cache: tuple[Mapping[str, Address], dict[str, int]] = ({}, {})

    async def step(self, now: Now) -> Outcome:
        """Reports the addresses that are above their capacity."""
        loads = await asyncio.to_thread(self.overloads)
        self.present = loads
        self._overloaded = frozenset(load.name for load in loads)
        self.main_senders = await self._find_main_senders(now.monotonic)
        if not loads:
            return Outcome()
        named = loads[:MAX_NAMED_ADDRESSES]
        warnings = tuple(load.warning for load in named if load.warning)
        unnamed = loads[MAX_NAMED_ADDRESSES:]
        compiled = self._published().compiled
        config = compiled.config
        too_coarse = tuple(load.name for load in named if load.name in compiled.demand.too_coarse)
        without_spill = tuple(load.name for load in named if not is_spill_address(load.name, config))
        reason = Reason(
            OVERLOAD.code,
            causes=warnings,
            more=len(unnamed) or None,
            sender=first_sender(self.main_senders, (load.name for load in named)),
            too_coarse=too_coarse or None,
            without_spill=without_spill or None,
        )
        reason = config.servers.retitled(reason)
        return Outcome(findings=[Finding(OVERLOAD, reason, self._overloaded, objects={Address.kind: self._overloaded})])

    def overloads(self) -> list[Overload]:
        """The addresses that are overloaded now, the worst first. Blocks, so call it in a thread."""
        loads: list[Overload] = [*self._above_capacity(), *self._stated()]
        by_address = {load.name: load for load in loads}  # what a server states is more exact than its queries
        return sorted(by_address.values(), key=lambda load: (-load.used, load.name))

    def _above_capacity(self) -> list[Load]:
        published = self._published()
        capacities = self._capacities_of(published.compiled.config.addresses)
        if not capacities:
            self._is_nearly_full = False
            return []
        counted = self._queries.read()
        if counted.local.seconds < MIN_COUNTED_SECONDS:
            return []
        distribution = Distribution.present(counted, published)
        queried_names = capacities.keys() & distribution.total.addresses.keys()
        loads = [distribution.address(name) for name in queried_names]
        self._is_nearly_full = any(load.used >= NEARLY_FULL for load in loads)
        return [load for load in loads if self._is_overloaded(load, distribution.chance_error(load))]

    async def _find_main_senders(self, now: float) -> Mapping[str, Reason]:
        samples = self.senders.recent(now)
        published = self._published()
        overloaded = self._overloaded

        def find() -> Mapping[str, Reason]:
            spills = spills_of(published)
            return main_senders(samples, overloaded.union(spills.full_addresses if spills else ()), published.compiled)

        return await asyncio.to_thread(find) if samples and (overloaded or published.compiled.spill.spilling) else {}

    def _is_any_address_busy(self) -> bool:
        return bool(self._is_nearly_full or self.present or self._published().compiled.spill.spilling)

    def _is_overloaded(self, load: Load, chance_error: float) -> bool:
        was_overloaded = load.name in self._overloaded
        threshold = overload_threshold(spill_over=load.spill_over, is_overloaded=was_overloaded)
        return load.used > threshold + (0 if was_overloaded else chance_error)

    def _capacities_of(self, addresses: Mapping[str, Address]) -> dict[str, int]:
        """The capacities by address. They are cached, because most nodes have many addresses and no capacity."""
        cached_addresses, capacities = self._capacity_cache
        if cached_addresses is not addresses:
            capacities = {name: address.capacity for name, address in addresses.items() if address.capacity}
            self._capacity_cache = addresses, capacities
        return capacities


class LostQueryWatch(Loop):
    """Reports queries that are lost because they arrive too fast. Two steps in a row must find new losses."""

    name = "lost_queries"
    interval = 2.0

    def __init__(self, count_lost: Callable[[], int]) -> None:
        super().__init__()
        self._count_lost = count_lost
        self._lost: int | None = None
        self._was_losing = False
        self._last_loss_at = -math.inf
        self._findings: list[Finding] = []

    async def step(self, now: Now) -> Outcome:
        """Compares the number of lost queries with the number at the last step."""
        lost = self._count_lost()
        is_losing = self._lost is not None and lost > self._lost
        if is_losing:
            self._last_loss_at = now.monotonic
        if is_losing and self._was_losing:
            self._findings = [Finding(DNS_OVERLOAD, Reason(DNS_OVERLOAD.code))]
        elif now.monotonic - self._last_loss_at >= LOSS_CLEAR_DELAY:
            self._findings = []
        self._lost = lost
        self._was_losing = is_losing
        return Outcome(findings=self._findings)


def lost_queries(engine: Engine) -> int:
    """The queries that were lost at the sockets and through AF_XDP since the process started."""
    counters = engine.counters()
    at_interfaces = sum(state.overflowed for state in engine.xdp_states())
    return counters.socket_overflowed + counters.socket_shed + counters.shed + at_interfaces
