"""Time series, as the API returns them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Literal

Range = Literal["1h", "24h", "7d", "30d"]

RANGES: Mapping[str, tuple[int, int]] = {"1h": (60, 60), "24h": (300, 288), "7d": (3600, 168), "30d": (14400, 180)}
"""For each time range that can be requested: the seconds in one step of a series, and the number of steps."""

DEFAULT_RANGE: Range = "24h"

MIN_UPTIME_SECONDS = 3600
"""Checks must cover more than this before their share means something."""


def mean_uptime(values: Iterable[float | None], step: float) -> float | None:
    """The share of the time in which checks found an address up; None if they cover too little time."""
    measured = [value for value in values if value is not None]
    return sum(measured) / len(measured) if len(measured) * step > MIN_UPTIME_SECONDS else None


class SeriesKind(StrEnum):
    """What a series shows.

    A series of queries is in queries per second. A series of latency has the mean, in seconds. A series of uptime has
    the share of the time in which checks found the address up.

    The two kinds with "total" are sums over several nodes. They have no value while the figures of a node are missing.
    All other kinds are counted at this node.
    """

    LINE_QUERIES = "line_queries"
    ACCESS_DOMAIN_QUERIES = "access_domain_queries"
    ADDRESS_LATENCY = "address_latency"
    ADDRESS_UPTIME = "address_uptime"
    ACCESS_DOMAIN_LINE_QUERIES = "access_domain_line_queries"
    ADDRESS_QUERIES = "address_queries"
    POOL_QUERIES = "pool_queries"
    ADDRESS_TOTAL_QUERIES = "address_total_queries"
    POOL_TOTAL_QUERIES = "pool_total_queries"


@dataclass(frozen=True)
class Series:
    """The value of each step, the oldest first; null for a step without data.

    `key` is what the series is about: a line, an address, a pool, an access domain as NAME/TYPE, or NAME/TYPE/LINE.
    """

    kind: SeriesKind
    key: str
    values: tuple[float | None, ...]


@dataclass(frozen=True)
class Day:
    """The series for one time range, such as the last 24 hours.

    `start` is when the first step began, in seconds since the epoch. Each step takes `step` seconds, and the last one
    is not over yet.
    """

    start: float
    step: int
    series: tuple[Series, ...]
