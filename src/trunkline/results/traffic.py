"""Queries per second by address and pool, as the API returns them."""

from __future__ import annotations

from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason

NEARLY_FULL = 0.8
"""The part of its capacity from which an address has a warning."""


@dataclass(frozen=True)
class Load:
    """The queries per second whose answer begins with this address, or with one from this pool.

    `then` is the same after a change or a failure, null if there is none. `capacity` is that of the address;
    `warning` says that 80 % of it or more are needed.
    """

    name: str
    now: float
    then: float | None = None
    capacity: int | None = None
    warning: Reason | None = field(default=None, init=False)

    def __post_init__(self) -> None:
        if self.used >= NEARLY_FULL:
            figures = {"rate": rate_text(self.rate), "percent": round(100 * self.used), "capacity": self.capacity}
            code = "capacity_used" if self.then is None else "capacity_needed"
            object.__setattr__(self, "warning", Reason(code, name=self.name, **figures))

    @property
    def rate(self) -> float:
        """The later one of both."""
        return self.now if self.then is None else self.then

    @property
    def used(self) -> float:
        """The part of the capacity that `rate` takes; 0 without one."""
        return self.rate / self.capacity if self.capacity else 0.0


@dataclass(frozen=True)
class Loads:
    """How the present answers divide the queries that this node counted in the last `seconds`, about a minute. Queries
    at other nodes are not included.

    All other numbers are queries per second. `estimated` are divided by the size of the clients' networks, because the
    answers distinguish clients that were counted under one line. `left_out` are for access domains beyond the 10,000
    with the most queries.
    """

    seconds: float = 0.0
    addresses: tuple[Load, ...] = ()
    pools: tuple[Load, ...] = ()
    estimated: float = 0.0
    left_out: float = 0.0

    @property
    def notes(self) -> tuple[Reason, ...]:
        """What the numbers cover."""
        parts = {"traffic_estimated": self.estimated, "traffic_left_out": self.left_out}
        limits = (Reason(code, rate=rate_text(rate)) for code, rate in parts.items() if rate)
        return Reason("traffic_counted", seconds=round(self.seconds)), *limits


def rate_text(rate: float) -> str:
    """Queries per second as a number; with decimals only if it is small."""
    return f"{rate:,.0f}" if rate >= 10 else f"{round(rate, 3):.2g}"
