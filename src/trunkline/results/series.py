"""Numbers of the last 24 hours, as the API returns them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class SeriesKind(StrEnum):
    """What a series shows: queries per second of a line or an access domain, the mean latency of an address in seconds,
    or the share of its checks after which it was up."""

    LINE_QUERIES = "line_queries"
    ACCESS_DOMAIN_QUERIES = "access_domain_queries"
    ADDRESS_LATENCY = "address_latency"
    ADDRESS_UPTIME = "address_uptime"


@dataclass(frozen=True, slots=True)
class Series:
    """The value of each step, the oldest first; null where there is none. `key` is a line, NAME/TYPE or an address."""

    kind: SeriesKind
    key: str
    values: tuple[float | None, ...]


@dataclass(frozen=True, slots=True)
class Day:
    """Series of the last 24 hours. `start` is when the first step began, in seconds since the epoch; each takes `step`
    seconds. The last step is not over yet."""

    start: float
    step: int
    series: tuple[Series, ...]
