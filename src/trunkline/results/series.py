"""Time series, as the API returns them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Literal

Range = Literal["1h", "24h", "7d", "30d"]

RANGES: Mapping[str, tuple[int, int]] = {"1h": (60, 60), "24h": (300, 288), "7d": (3600, 168), "30d": (14400, 180)}
"""For each range: the seconds in a step, and the number of steps."""

DEFAULT_RANGE: Range = "24h"


class SeriesKind(StrEnum):
    """What a series shows.

    Queries are per second. Latency is the mean in seconds. Uptime is the share of checks after which an address was up.
    """

    LINE_QUERIES = "line_queries"
    ACCESS_DOMAIN_QUERIES = "access_domain_queries"
    ADDRESS_LATENCY = "address_latency"
    ADDRESS_UPTIME = "address_uptime"
    ACCESS_DOMAIN_LINE_QUERIES = "access_domain_line_queries"
    ADDRESS_QUERIES = "address_queries"
    POOL_QUERIES = "pool_queries"


@dataclass(frozen=True)
class Series:
    """The value of each step, the oldest first; null for a step without data.

    `key` is a line, NAME/TYPE, NAME/TYPE/LINE, an address or a pool.
    """

    kind: SeriesKind
    key: str
    values: tuple[float | None, ...]


@dataclass(frozen=True)
class Day:
    """The series of one range.

    `start` is when the first step began, in seconds since the epoch. Each step takes `step` seconds, and the last one
    is not over yet.
    """

    start: float
    step: int
    series: tuple[Series, ...]
