"""Gives a short TTL to the answers that contain a server in doubt, so that caches are empty when it is found down.

Only the engine gets these entries. They are in no `Snapshot`, so nothing that reads, compares or saves answers reacts.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cache
from math import ceil
from typing import NamedTuple

from trunkline.documents.capacity import has_limit
from trunkline.documents.pool import Address
from trunkline.health.address_status import is_set_by_operator
from trunkline.health.observation import Task
from trunkline.snapshot.answers import endpoint_to_wire
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.snapshot import Answer, Steered

MAX_QUERY_FACTOR = 8
"""A busy resolver queries at most so many times as often. Slow checks leave a server in doubt for minutes."""


class ShortTtl(NamedTuple):
    """The answers of the access domain `key` have at most this `ttl` if they contain one of the `records`.

    It does not depend on the present answers, so it stays valid through a failover.
    """

    key: str
    ttl: int
    records: Mapping[bytes, str]
    """The name of the address in doubt, by rdata."""


def short_ttls(
    keys: Iterable[str], doubted: Mapping[str, Collection[Task]], compiled: Compiled
) -> Iterator[tuple[str, ShortTtl | None]]:
    """Each of these access domains with its short TTL, if it has one. `doubted` has the tasks in doubt by address.

    A name with a limit on one of its addresses keeps its TTL, because further queries would count as further load.
    """
    config = compiled.config

    @cache
    def records_in(pools: tuple[str, ...]) -> Mapping[bytes, str]:
        addresses = [config.addresses[member.address] for pool in pools for member in config.pools[pool].addresses]
        records = {
            endpoint_to_wire(endpoint): address.name
            for address in addresses
            for task in doubted.get(address.name, ())
            for endpoint in _decided_by(task, address, compiled)
        }
        return {} if records and any(has_limit(address, config) for address in addresses) else records

    def short_ttl(key: str) -> ShortTtl | None:
        domain = config.access_domains.get(key)
        records = records_in(domain.settings.pool_names) if domain else {}
        if not (domain and records and (zone := config.zone_of(domain.name))):
            return None
        ttl = max(ceil(domain.ttl / MAX_QUERY_FACTOR), zone.min_ttl)
        return ShortTtl(key, ttl, records) if ttl < domain.ttl else None

    return ((key, short_ttl(key)) for key in keys)


def _decided_by(task: Task, address: Address, compiled: Compiled) -> list[str]:
    """The endpoints that would leave the answers if this task were down."""
    if is_set_by_operator(address, compiled.config):
        return []
    if task.ip or not address.flatten:
        return [task.ip or address.endpoint]
    return [*compiled.resolutions.of(host).ips for host in compiled.config.hosts_of(address)]


class Shortener:
    """Applies short TTLs to the entries of one snapshot. Entries that share their answers still do so afterwards."""

    def __init__(self) -> None:
        self._known: dict[tuple[int, int, int], tuple[Answer, ...]] = {}

    def shortened(self, entry: Steered, short: ShortTtl | None) -> Steered:
        if short is None:
            return entry
        alike = id(entry.answers), id(short.records), short.ttl
        answers = self._known.get(alike)
        if answers is None:
            answers = self._known[alike] = tuple([_shortened(answer, short) for answer in entry.answers])
        return Steered(entry.name, entry.type, entry.ttl, entry.plan, answers)


def _shortened(answer: Answer, short: ShortTtl) -> Answer:
    for group in answer.groups:
        if not short.records.keys().isdisjoint(group.rdatas):
            return answer._replace(ttl=short.ttl if answer.ttl is None else min(short.ttl, answer.ttl))
    return answer
