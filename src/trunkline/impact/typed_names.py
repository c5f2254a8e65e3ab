"""The names that users type, and the order in which several names are shown.

Users of www.gtm.example.com type www.example.com, whose CNAME record is at another provider. An access domain states
that name in `public_names`. Without this field, the node knows it only if the health checks ask for it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from heapq import nsmallest
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.values.dns_name import with_parents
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


def typed_names(name: str, config: Config) -> tuple[str, ...]:
    """The names that users type to reach an access domain; its own name if no other is known."""
    stated = [typed for domain in config.domains_named(name) for typed in domain.public_names]
    return tuple(dict.fromkeys(stated)) or (_guessed_name(name, config),)


def typed_name(name: str, config: Config) -> str:
    """The first of `typed_names`, which messages show."""
    return typed_names(name, config)[0]


def _guessed_name(name: str, config: Config) -> str:
    """A checked host counts only if it fits the name, because one monitor may serve many names."""
    zone = config.zone_of(name)
    if zone is None:
        return name
    aliases = {usual_alias(name), name.removesuffix(zone.name) + parent_of(zone.name)}
    outside = {alias for alias in aliases if "." in alias and not config.zone_of(alias)}
    by_host = {host_for(alias): alias for alias in outside}
    hosts = _checked_hosts(name, config) if outside else ()
    return next((by_host[host] for host in hosts if host in by_host), name)


def name_behind(typed: str, config: Config) -> str:
    """The name of the access domain for a name that users type; that name itself if there is none."""
    if config.domains_named(typed):
        return typed
    parents = set(with_parents(typed))
    for zone in config.zones:
        if (parent := parent_of(zone)) in parents:
            for name in (typed.removesuffix(parent) + zone, zone):
                if typed_name(name, config) == typed:
                    return name
    keys = config.domains_of_public_name.get(typed)
    return config.access_domains[keys[0]].name if keys else typed


def _checked_hosts(name: str, config: Config) -> Iterator[str]:
    monitors = config.monitors_of(config.domains_named(name))
    return (monitor.host.partition(":")[0] for monitor in monitors if isinstance(monitor, WebMonitor) and monitor.host)


def _by_name(counts: Counts) -> dict[str, float]:
    queries: defaultdict[str, float] = defaultdict(float)
    for (key, _), by_line in counts.items():
        queries[key[: key.rindex("/")]] += sum(by_line)
    return queries
