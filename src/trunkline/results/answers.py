"""Changed answers, incidents and query counters, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason
from trunkline.results.shares import ClientShare

State = Literal["down", "forced_down", "drain", "held", "degraded", "empty"]


@dataclass(frozen=True)
class AnswerChange:
    """The answer for clients on one line, before and after a change.

    `access_domain` has the name and type. If no such access domain answers, the answer is that of the zone's records or
    of a wildcard. The TTL is in seconds, and None for records.

    `line` is the most specific line that affects the answer, or "any" if the answer is the same on all lines.

    `shares_before` and `shares_after` are empty unless spill-over divides the clients. Previews also list a change of
    the shares or weights alone; `before` and `after` are then equal.

    If the name has many lines that are regions, `regions` sums up all those with the same change.
    """

    access_domain: str
    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason
    ttl_before: int | None = None
    ttl_after: int | None = None
    shares_before: tuple[ClientShare, ...] = ()
    shares_after: tuple[ClientShare, ...] = ()
    regions: Reason | None = None


@dataclass(frozen=True)
class DomainQueries:
    """The number of queries for one access domain."""

    name: str
    type: str
    queries: int


@dataclass(frozen=True)
class Traffic:
    """Query counters since the process started, read at the time `at` (seconds since the epoch).

    The difference between two readings gives a rate. `access_domains` has the names with the most queries, and `others`
    is the number of queries for all other names. `lines` counts the queries by the client's line, for the lines that
    access domains use. `queries_per_second` is the mean of about the last minute.
    """

    at: float
    queries: int
    access_domains: tuple[DomainQueries, ...]
    others: int
    lines: Mapping[str, int]
    queries_per_second: float | None = None


@dataclass(frozen=True)
class Incident:
    """Something that fails or is not available, and what clients get because of it.

    `kind` is address, pool or access_domain. Only an address has an `endpoint`. `state` is one of:

    down         its health checks fail, or its endpoint is a name in a hosted zone, and that name has no address
    forced_down  an operator forced it down
    drain        an operator drains it
    held         its health checks fail, but answers still contain it, because the brake limits how many may change
    degraded     health checks fail, but it is available: enough other monitors or locations succeed, or an operator
                 forced it up
    empty        a pool or an access domain without anything to answer with

    The other fields:

    `since`           when the state began, in seconds since the epoch; None if that is unknown
    `access_domains`  the number of affected access domains
    `unavailable`     how many of the affected access domains have no available address; with `all_down: as_if_up`,
                      an access domain also counts if only the clients of one line have no available address
    `examples`        the names of the first few affected access domains
    `effect`          a sentence that sums up what clients get, with the most frequent of the `changes`
    `lines`           the lines for which an address is down, if it is not down for all lines
    `name_count`      the number of names that the affected access domains have
    """

    kind: str
    name: str
    endpoint: str | None
    state: State
    since: float | None
    because: str
    reason: Reason
    effect: str
    effect_reason: Reason
    access_domains: int
    unavailable: int
    examples: tuple[str, ...]
    changes: tuple[AnswerEffect, ...]
    lines: tuple[str, ...] = ()
    name_count: int = 0


@dataclass(frozen=True)
class Incidents:
    """The worst incidents, and the total number of incidents."""

    count: int
    incidents: tuple[Incident, ...]


@dataclass(frozen=True)
class AnswerEffect:
    """Clients on `lines` get `after`, and would get `before` without the incident.

    The line "any" stands for all clients. `access_domains` is the number of access domains with this change. It is a
    lower bound if the affected access domains have more than a thousand different settings. `servers` has the
    names of the addresses in `after`. `shares` is empty unless spill-over divides the clients among these addresses.
    """

    lines: tuple[str, ...]
    before: tuple[str, ...]
    after: tuple[str, ...]
    access_domains: int
    servers: tuple[str, ...] = ()
    shares: tuple[ClientShare, ...] = ()
