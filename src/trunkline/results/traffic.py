"""Queries per second by address and pool, as the API returns them."""

from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason

NEARLY_FULL = 0.8
"""An address gets a warning when its queries reach this share of its capacity."""

SPILL_OVERLOAD_SHARE = 1.1
"""Spill-over fills an address to about its capacity on purpose, so its overload only begins above this share."""

RECOVERY_MARGIN = 0.05
"""An overload ends this far below the share at which it begins, so that a load near that share is a single problem."""

SPILL_TOLERANCE = SPILL_OVERLOAD_SHARE - RECOVERY_MARGIN
"""With spill-over, an address up to this share of its capacity is merely full."""

MAX_NAMED = 5
"""The most addresses that a note names."""

ROUNDING_ERROR = 0.0025
"""Rates are rounded, so two equal changes of a rate can appear to differ by up to this many queries per second."""


@dataclass(frozen=True)
class Rates:
    """Queries per second. `now` is the current rate. `then` is the rate after a planned change or a simulated failure;
    it is null if nothing is projected."""

    now: float
    then: float | None = None

    @property
    def rate(self) -> float:
        """The rate after the change, or else the current rate."""
        return self.now if self.then is None else self.then

    @property
    def gain(self) -> float:
        """The queries per second that the change adds."""
        return self.rate - self.now


@dataclass(frozen=True)
class Load:
    """The queries per second whose answer begins with this address, or with an address from this pool.

    `now` is the counted rate at this node. `then` is the computed rate after a planned change or a simulated failure;
    it is null if nothing is projected. `total` has both rates for all nodes together; it is null on a single node.

    Only an address has a `capacity`. If an access domain with `spill_over` uses the address, the capacity is for the
    queries of all nodes, and otherwise for those of this node. `warning` is set when the rate reaches 80 % of the
    capacity. With spill-over, which fills addresses on purpose, that threshold is 105 %.

    Previews also have the `learned_capacity` of a server that states its load: the queries of all nodes at which it
    would state 100 %. The capacity that is fuller counts. With `capacity_unknown`, the server states its load, but has
    no capacity of either kind yet.

    `server` is set in previews if the address has only a part of that server's queries. `title` names its machine.
    """

    name: str
    now: float
    then: float | None = None
    capacity: int | None = None
    total: Rates | None = None
    spill_over: bool = False
    learned_capacity: float | None = None
    capacity_unknown: bool = False
    server: str = ""
    title: str = field(default="", compare=False)
    warning: Reason | None = field(default=None, init=False)

    def __post_init__(self) -> None:
        if self.used >= (SPILL_TOLERANCE if self.spill_over else NEARLY_FULL):
            rate = rate_text(self._judged_rate)
            figures = {"rate": rate, "percent": round(100 * self.used), "capacity": self.capacity}
            if self.is_judged_by_learned:
                code = "learned_capacity_needed"
                figures["capacity"] = rate_text(self.limit)
            elif self.is_judged_at_one_node:
                code = "node_capacity_used" if self.then is None else "node_capacity_needed"
            else:
                code = "capacity_used" if self.then is None else "capacity_needed"
            title = None if self.title in ("", self.name) else self.title
            object.__setattr__(self, "warning", Reason(code, name=self.name, shown_name=title, **figures))

    @property
    def rate(self) -> float:
        """The rate at this node after the change, or else the current rate."""
        return self.now if self.then is None else self.then

    @property
    def summed(self) -> Rates:
        """The rates of all nodes together, also if there is only one node."""
        return self.total or Rates(self.now, self.then)

    @property
    def is_judged_at_one_node(self) -> bool:
        """Whether there are several nodes, and the capacity is for the queries of one of them."""
        return bool(self.total and self.capacity) and not (self.spill_over or self.is_judged_by_learned)

    @property
    def is_judged_by_learned(self) -> bool:
        """Whether the learned capacity counts, because there is no other or it is the fuller one."""
        if not (self.learned_capacity and self.capacity):
            return bool(self.learned_capacity)
        rate = self.summed.rate if self.spill_over else self.rate
        return self.summed.rate / self.learned_capacity > rate / self.capacity

    @property
    def limit(self) -> float:
        """The capacity that counts; 0 if there is none."""
        return (self.learned_capacity if self.is_judged_by_learned else self.capacity) or 0

    @property
    def used(self) -> float:
        """The share of the capacity that is in use, after the change if there is one; 0 without a capacity."""
        return self._judged_rate / self.limit if self.limit else 0.0

    @property
    def is_over_capacity(self) -> bool:
        """Whether the address gets more than its capacity, beyond what spill-over tolerates."""
        return self.used > (SPILL_TOLERANCE if self.spill_over else 1)

    @property
    def _judged_rate(self) -> float:
        return self.rate if self.is_judged_at_one_node else self.summed.rate


@dataclass(frozen=True)
class Total:
    """Which nodes the summed rates cover.

    The sums include the queries at the `nodes`. They leave out the `missing` nodes, which are unreachable or have just
    started. The other fields are as in Loads.
    """

    nodes: tuple[str, ...]
    missing: tuple[str, ...] = ()
    seconds: float = 0.0
    estimated: float = 0.0
    left_out: float = 0.0
    sticky: float = 0.0


@dataclass(frozen=True)
class Loads:
    """The query rate of each address and pool under the current answers, measured over `seconds` (about 60).

    Queries at other nodes are only in the fields `total`, which are null on a single node. All numbers except
    `seconds` are queries per second.

    `estimated`  the rate from lines whose clients get different answers; it is split among these answers in proportion
                 to the size of the clients' networks
    `left_out`   the rate for access domains beyond the 10,000 with the most queries
    `sticky`     the rate for sticky lists and spill-over that is split by weight or share, although each client network
                 gets only one member

    Present rates are counted. So `estimated` and `sticky` concern forecasts, and the time just after a change of
    answers.

    Previews have the totals of the `servers` whose queries are divided among several addresses.
    """

    seconds: float = 0.0
    addresses: tuple[Load, ...] = ()
    pools: tuple[Load, ...] = ()
    estimated: float = 0.0
    left_out: float = 0.0
    sticky: float = 0.0
    total: Total | None = None
    servers: tuple[Load, ...] = ()

    @property
    def distinct_addresses(self) -> tuple[Load, ...]:
        """The addresses that need a row of their own. Beside a server's total, only its fullest address does."""
        by_use = sorted(self.addresses, key=lambda load: (bool(load.warning), load.used))
        fullest = {load.server: load for load in by_use if load.used}
        return tuple(load for load in self.addresses if not load.server or fullest.get(load.server) is load)

    @property
    def distinct_pools(self) -> tuple[Load, ...]:
        """The pools that need a row of their own. A pool is left out if it gains or loses as many queries as a single
        address, because its row would only repeat the row of that address. Totals of servers replace all pools."""
        if self.servers:
            return ()
        gains = [load.summed.gain for load in self.addresses if load.then is not None]

        def repeats_address(pool: Load) -> bool:
            return any(abs(pool.summed.gain - gain) <= ROUNDING_ERROR for gain in gains)

        return tuple(pool for pool in self.pools if not repeats_address(pool))

    @property
    def notes(self) -> tuple[Reason, ...]:
        """Notes for users on what the rates cover, and which of them are estimates."""
        covered = self.total or self
        if self.total:
            notes = [Reason("traffic_summed", seconds=round(covered.seconds), nodes=self.total.nodes)]
        else:
            notes = [Reason("traffic_counted", seconds=round(self.seconds))]
        if self.total and self.total.missing:
            notes.append(Reason("traffic_missing", nodes=self.total.missing))
        if any(load.is_judged_at_one_node for load in self.addresses):
            notes.append(Reason("traffic_capacity_per_node"))
        if unknown := sorted({load.server or load.name for load in self.addresses if load.capacity_unknown}):
            more = len(unknown[MAX_NAMED:]) or None
            notes.append(Reason("traffic_capacity_unknown", names=tuple(unknown[:MAX_NAMED]), more=more))
        if covered.estimated:
            notes.append(Reason("traffic_estimated", rate=rate_text(covered.estimated)))
        if covered.sticky:
            notes.append(Reason("traffic_sticky", rate=rate_text(covered.sticky)))
        if covered.left_out:
            notes.append(Reason("traffic_left_out", rate=rate_text(covered.left_out)))
        return tuple(notes)


def overload_threshold(*, spill_over: bool, is_overloaded: bool) -> float:
    """The share of its capacity above which an address counts as overloaded. The share is lower for an address that is
    already overloaded."""
    threshold = SPILL_OVERLOAD_SHARE if spill_over else 1
    return threshold - RECOVERY_MARGIN if is_overloaded else threshold


def rate_text(rate: float) -> str:
    """Queries per second as a number; with decimals only if it is small."""
    return f"{rate:,.0f}" if rate >= 10 else f"{round(rate, 3):.2g}"


@dataclass(frozen=True)
class PriceNote:
    """One sentence of a price, as text and as data."""

    because: str
    reason: Reason


@dataclass(frozen=True)
class Price:
    """What checks cost servers. There are no notes for servers without checks."""

    notes: tuple[PriceNote, ...] = ()

    @classmethod
    def of(cls, reasons: tuple[Reason, ...]) -> Price:
        """The price with these reasons."""
        return cls(tuple(PriceNote(str(reason), reason) for reason in reasons))

    @property
    def reasons(self) -> tuple[Reason, ...]:
        """The notes as data."""
        return tuple(note.reason for note in self.notes)
