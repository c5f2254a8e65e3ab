"""The names that users type, and the order in which several names are shown.

Users of www.gtm.example.com type www.example.com, whose CNAME record is at another provider. The node knows that name
only because the health checks ask for it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from heapq import nsmallest
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.dns_name import with_parents
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.demand import Counts
from trunkline.scenarios.way_in import parent_of, usual_alias

MAX_SHOWN = 20
"""The number of names that are listed."""


class ShownNames(NamedTuple):
    """The busiest of `total` names of access domains. `typed` has what users type for each."""

    names: tuple[str, ...]
    typed: tuple[str, ...]
    total: int


class Naming:
    """Orders and shows names at one moment. `queries` is called only if there are several names to order."""

    def __init__(self, config: Config | None = None, queries: Callable[[], Counts] = dict) -> None:
        known = config or Config()
        self.config = known
        self._queries = cache(lambda: _by_name(queries()))
        self.typed = cache(lambda name: typed_name(name, known))
        """The name that users type."""
        self.shown = cache(self._shown)
        """The busiest of the names in these groups."""

    def busiest(self, names: Iterable[str], count: int) -> list[str]:
        """At most `count` of the names, the busiest first. Names with equally many queries are sorted."""
        candidates = list(names)
        if len(candidates) < 2:
            return candidates
        queries = self._queries()
        return nsmallest(count, candidates, key=lambda name: (-queries.get(name, 0), name))

    def _shown(self, groups: frozenset[frozenset[str]]) -> ShownNames:
        names: frozenset[str] = frozenset().union(*groups)
        first = self.busiest(names, MAX_SHOWN)
        return ShownNames(tuple(first), tuple(map(self.typed, first)), len(names))


def typed_name(name: str, config: Config) -> str:
    """The name that users type to reach an access domain.

    A checked host counts only if it fits the name, because one monitor may serve many names.
    """
    zone = config.zone_of(name)
    if zone is None:
        return name
    aliases = {usual_alias(name), name.removesuffix(zone.name) + parent_of(zone.name)}
    outside = {alias for alias in aliases if "." in alias and not config.zone_of(alias)}
    return next(filter(outside.__contains__, _checked_hosts(name, config)), name) if outside else name


def name_behind(typed: str, config: Config) -> str:
    """The name of the access domain for a name that users type; that name itself if there is none."""
    if config.zone_of(typed):
        return typed
    parents = set(with_parents(typed))
    for zone in config.zones:
        if (parent := parent_of(zone)) in parents:
            for name in (typed.removesuffix(parent) + zone, zone):
                if typed_name(name, config) == typed:
                    return name
    return typed


def _checked_hosts(name: str, config: Config) -> Iterator[str]:
    domains = (config.access_domains.get(f"{name}/{type_}") for type_ in ACCESS_DOMAIN_TYPES)
    pools = (config.pools[reference.pool] for domain in domains if domain for reference in domain.pools)
    addresses = (config.addresses[reference.address] for pool in pools for reference in pool.addresses)
    monitors = (config.monitors[reference.monitor] for address in addresses for reference in address.monitors)
    return (monitor.host.partition(":")[0] for monitor in monitors if isinstance(monitor, WebMonitor) and monitor.host)


def _by_name(counts: Counts) -> dict[str, float]:
    queries: defaultdict[str, float] = defaultdict(float)
    for (key, _), by_line in counts.items():
        queries[key[: key.rindex("/")]] += sum(by_line)
    return queries
