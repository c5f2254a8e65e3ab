"""The names that users type, and the order in which several names are shown.

Users of www.gtm.example.com type www.example.com, whose CNAME record is at another provider. An access domain states
that name in `public_names`. Without this field, the node knows it only if the health checks ask for it.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator, Set
from functools import cache
from heapq import nsmallest
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.values.dns_name import with_parents
from trunkline.health.demand import Counts
from trunkline.reasons.reason import Reason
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
        self._checked_names = cache(lambda name: checked_names(name, known))
        self.shown = cache(self._shown)
        """The busiest of the names in these groups."""

    def busiest(self, names: Iterable[str], count: int) -> list[str]:
        """At most `count` of the names: the leading one, and then the busiest. Equally busy ones are sorted."""
        candidates = list(names)
        if len(candidates) < 2:
            return candidates
        queries = self._queries()
        first = nsmallest(count, candidates, key=lambda name: (-queries.get(name, 0), name))
        leading = leading_name(first[0], self._checked_names(first[0]), candidates)
        return [leading, *(name for name in first if name != leading)][:count]

    def _shown(self, groups: frozenset[frozenset[str]]) -> ShownNames:
        names: frozenset[str] = frozenset().union(*groups)
        first = self.busiest(names, MAX_SHOWN)
        return ShownNames(tuple(first), tuple(map(self.typed, first)), len(names))


def typed_names(name: str, config: Config) -> tuple[str, ...]:
    """The names that users type to reach an access domain; its own name if no other is known."""
    stated = [*domain.public_names for domain in config.domains_named(name)]
    return tuple(dict.fromkeys(stated)) or (_guessed_name(name, config),)


def typed_name(name: str, config: Config) -> str:
    """The one of `typed_names` that messages show: one that the checks ask for, or else the first."""
    first, *others = typed_names(name, config)
    return (asked_name(name, _checked_hosts(name, config), config) if others else None) or first


def asked_name(name: str, hosts: Iterable[str], config: Config) -> str | None:
    """The one of `typed_names` that requests for these hosts ask for. Their order has no effect."""
    asked = set(hosts)
    return min((typed for typed in typed_names(name, config) if host_for(typed) in asked), default=None)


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
                if typed in typed_names(name, config):
                    return name
    keys = config.domains_of_public_name.get(typed)
    return config.access_domains[keys[0]].name if keys else typed


def names_for_host(host: str, config: Config) -> frozenset[str]:
    """The names of the access domains whose users type the host which a check asks for."""
    label, _, parent = host.partition(".")
    names = set()
    for typed in (host, f"*.{parent}") if label == "any" else (host,):
        stating = (config.access_domains[key].name for key in config.domains_of_public_name.get(typed, ()))
        for name in {name_behind(typed, config), *stating}:
            if config.domains_named(name) and typed in (name, *typed_names(name, config)):
                names.add(name)
    return frozenset(names)


def checked_names(name: str, config: Config) -> frozenset[str]:
    """The names that the checks of this name's servers ask for."""
    return frozenset().union(*(names_for_host(host, config) for host in set(_checked_hosts(name, config))))


def leading_name(first: str, checked: Set[str], names: Container[str]) -> str:
    """The name that stands for several. If the `first` shares the check of another, that one does, so that all
    messages about a failure begin with the same name."""
    return first if first in checked else min(filter(names.__contains__, checked), default=first)


def with_subject(code: str, name: str, count: int, /, **parameters: object) -> Reason:
    """A sentence about `count` names, of which this is the first."""
    if count == 1:
        return Reason(code, name=name, **parameters)
    return Reason(code, names=Reason("name_and_more", name=name, count=count - 1), **parameters)


def _checked_hosts(name: str, config: Config) -> Iterator[str]:
    monitors = config.monitors_of(config.domains_named(name))
    return (monitor.host.partition(":")[0] for monitor in monitors if isinstance(monitor, WebMonitor) and monitor.host)


def _by_name(counts: Counts) -> dict[str, float]:
    queries: defaultdict[str, float] = defaultdict(float)
    for (key, _), by_line in counts.items():
        queries[key[: key.rindex("/")]] += sum(by_line)
    return queries
