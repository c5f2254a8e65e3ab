"""Changed answers, what is not available, and the number of queries, as the API returns them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason

State = Literal["down", "forced_down", "drain", "held", "degraded", "empty"]


@dataclass(frozen=True)
class AnswerChange:
    """The answer for clients on one line before and after: the zone's own records if the name is not steered.

    `line` is the narrowest one that makes a difference, or "any". The TTLs are in seconds, and None if the name is not
    steered.
    """

    access_domain: str
    line: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    because: str
    reason: Reason
    ttl_before: int | None = None
    ttl_after: int | None = None


@dataclass(frozen=True)
class DomainQueries:
    """The number of queries for one access domain."""

    name: str
    type: str
    queries: int


@dataclass(frozen=True)
class Traffic:
    """Counters since the process started, at the time `at` (seconds since the epoch): two of these make a rate.

    `access_domains` are those with the most queries, `others` is the sum of the rest. `lines` are the clients' lines,
    as far as access domains use them.
    """

    at: float
    queries: int
    access_domains: tuple[DomainQueries, ...]
    others: int
    lines: Mapping[str, int]


@dataclass(frozen=True)
class Incident:
    """Something that fails or is not available, and what clients get because of it.

    `kind` is address, pool or access_domain; `endpoint` is that of an address. `state` is

    down         its health checks fail, or it is a name of a hosted zone that has no address
    forced_down  an operator set it down
    drain        an operator drains it
    held         its health checks fail, but answers still contain it, because the brake limits how many may change
    degraded     health checks fail, but it is available: enough other monitors or locations succeed, or an operator
                 set it up
    empty        a pool or an access domain without anything to answer with

    `since` is in seconds since the epoch, None if unknown. `access_domains` is the number of those affected,
    `unavailable` of those among them without any available address; `examples` are the first of them, by name.
    `effect` says the same as a sentence, with the most frequent of the `changes`. `lines` are those for which an
    address is down, if it is up for others.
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


@dataclass(frozen=True)
class Incidents:
    """The worst incidents, and the number of all."""

    count: int
    incidents: tuple[Incident, ...]


@dataclass(frozen=True)
class AnswerEffect:
    """Clients on `lines` of so many access domains get `after`, and would get `before` without the incident. The line
    "any" is all clients. If more than a thousand different settings are concerned, not all are counted."""

    lines: tuple[str, ...]
    before: tuple[str, ...]
    after: tuple[str, ...]
    access_domains: int
