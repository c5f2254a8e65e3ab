"""What operators should know about the objects of a new access domain: the promise, its price, and shared servers."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import islice

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.pool import Address
from trunkline.reasons.reason import Reason

MAX_NAMED_ADDRESSES = 5
"""How many other addresses of one endpoint a note names."""


def promised_seconds(domain: AccessDomain, config: Config) -> int | None:
    """The seconds within which users have another server after a failure; None if there is no failover."""
    times = dict(domain_failover(domain, config).parameters)
    return times["seconds"] + times["ttl"] if times else None


def promise(domain: AccessDomain, config: Config) -> Reason:
    """How soon the users of an access domain have another server after a failure, as a sentence."""
    failover = domain_failover(domain, config)
    seconds = promised_seconds(domain, config)
    return failover if seconds is None else Reason("users_move_within", seconds=seconds, cause=failover)


def price(interval: float, timeout: float, ttl: int) -> Reason:
    """What checks and a TTL with these values cost, as a sentence."""
    return Reason("failover_price", interval=interval, timeout=timeout, ttl=ttl)


def notes_on(created: Config, others: Iterable[Address]) -> Iterator[Reason]:
    """The notes on the objects that a scenario creates. `others` are the addresses that existed before."""
    for domain in islice(created.access_domains.values(), 1):  # both record types have the same times
        for monitor in created.monitors.values():
            yield promise(domain, created)
            yield price(monitor.interval, monitor.timeout, domain.ttl)
            if isinstance(monitor, WebMonitor) and monitor.host:
                yield Reason("checks_ask_for", host=monitor.host, monitor=monitor.name)
    yield from second_addresses(created.addresses.values(), others)


def second_addresses(created: Iterable[Address], others: Iterable[Address]) -> Iterator[Reason]:
    """A note for each created address whose server has another address already, and no name for them all."""
    names_by_endpoint = defaultdict(list)
    for other in others:
        names_by_endpoint[other.endpoint].append(other.name)
    for address in created:
        if not address.server and (names := sorted(names_by_endpoint[address.endpoint])):
            named = tuple(names[:MAX_NAMED_ADDRESSES])
            more = len(names) - len(named)
            yield Reason(
                "second_address", name=address.name, endpoint=address.endpoint, others=named, more=more or None
            )
