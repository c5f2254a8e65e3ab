"""Finds the queries that a change may answer differently, besides those for the access domains that it touches.

Nothing is judged here: a comparison before and after decides. Queries are written as in `snapshot.sources`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from dns.name import Name
from dns.rdatatype import RdataType
from dns.rdatatype import to_text as type_text

from trunkline.documents.config import Config
from trunkline.documents.dns_name import to_text, with_parents
from trunkline.documents.monitors.host import host_for
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.sources import IP_TYPES, Source, Sources

VITAL_TYPES = frozenset({RdataType.A, RdataType.AAAA, RdataType.CNAME, ALIAS, RdataType.MX, RdataType.NS})
"""A name stops resolving if it loses one of these types. Other types count only if it has no records left."""

CHALLENGE_PREFIX = "_acme-challenge."
"""TXT records with such names are needed only while a certificate is issued (RFC 8555)."""

Uses = Mapping[str, Sequence[str]]
"""For each name that is known to be in use: the queries that are answered with a CNAME to it, which may be none."""


class WildcardChange(NamedTuple):
    """A query that a wildcard begins or ceases to answer, with its sources before and after."""

    query: str
    old: Source
    new: Source

    @property
    def has_steered_cname(self) -> bool:
        """Whether the name has an access domain of the type CNAME on one side, whose key stands for this query."""
        return f"{self.query.rpartition('/')[0]}/CNAME" in (self.old.key, self.new.key)


def queries_of_records(zone_name: str, before: Config, after: Config) -> Iterator[str]:
    """The queries that were answered by records which the change of this zone deletes, changes or hides."""
    old_zone = before.zone_of(zone_name)  # for a new zone, this is its parent
    new_zone = after.zones.get(zone_name)
    if old_zone is None:
        return
    old_sets = old_zone.contents.sets
    new_sets = new_zone.contents.sets if new_zone else {}
    names: Iterable[Name] = old_sets
    if new_zone and old_zone.name == zone_name:
        names = _changed_or_hidden(old_zone, new_zone)
    elif new_zone:
        names = [name for name in old_sets if name.is_subdomain(new_zone.contents.origin)]
    for name in names:
        types = old_sets.get(name, {}).keys() - {RdataType.SOA}
        text = to_text(name) if types else ""
        if text.startswith(CHALLENGE_PREFIX):
            types.discard(RdataType.TXT)
        for type_ in types & VITAL_TYPES if name in new_sets else types:
            yield f"{text}/{'A' if type_ == ALIAS else type_text(type_)}"


def _changed_or_hidden(old_zone: Zone, new_zone: Zone) -> Iterator[Name]:
    """The names that had other records, and those at or below a new delegation."""
    old_sets = old_zone.contents.sets
    new_sets = new_zone.contents.sets
    cuts = set()
    for name in changed_names(old_zone, new_zone):
        old = old_sets.get(name, {})
        new = new_sets.get(name, {})
        if RdataType.NS in new and RdataType.NS not in old:
            cuts.add(name)
        if any(type_ not in new or new[type_].rdatas != old[type_].rdatas for type_ in old):
            yield name
    if cuts:
        yield from (name for name in old_sets if new_zone.contents.delegation_above(name) in cuts)


def wildcard_changes(
    before: Compiled, after: Compiled, keys: Collection[str], zone_names: Collection[str]
) -> list[WildcardChange]:
    """The address queries that go to a wildcard or leave one, because a name begins or ceases to exist.

    Of the countless names below such a name, only those in use are examined.
    """
    domains = [key for key in keys if (key in before.choices) != (key in after.choices)]
    if not (domains or zone_names):
        return []
    parents = _wildcard_parents(before) | _wildcard_parents(after)
    if not parents:
        return []
    changed = {key.rpartition("/")[0] for key in domains}
    for zone_name in zone_names:
        changed.update(_added_and_removed(zone_name, before.config, after.config))
    names = {name for below in changed for name in _up_to_wildcards(below, parents)}
    if names:
        names.update(names_below(names, uses_of(after.config)))
    old_sources = Sources(before)
    new_sources = Sources(after)
    queries = (f"{name}/{type_}" for name in sorted(names) if _is_host(name) for type_ in IP_TYPES)
    changes = (WildcardChange(query, old_sources.of(query), new_sources.of(query)) for query in queries)
    return [change for change in changes if change.old.wildcard != change.new.wildcard]


def _wildcard_parents(compiled: Compiled) -> set[str]:
    """The names below which a wildcard may be. For records, it is the name of their zone."""
    of_zones = {name for name, zone in compiled.config.zones.items() if zone.contents.has_wildcards}
    return of_zones | {key[2:].rpartition("/")[0] for key in compiled.choices if key.startswith("*.")}


def _added_and_removed(zone_name: str, before: Config, after: Config) -> Iterable[str]:
    old = before.zones.get(zone_name)
    new = after.zones.get(zone_name)
    if old and new:
        names = changed_names(old, new)
        return (to_text(name) for name in names if (name in old.contents.sets) != (name in new.contents.sets))
    zone = old or new
    has_parent = (after if old else before).zone_of(zone_name)
    return (zone_name, *map(to_text, zone.contents.sets)) if zone and has_parent else ()


def _up_to_wildcards(name: str, parents: Collection[str]) -> Sequence[str]:
    """The name and its ancestors, as far as they are below one of these `parents`."""
    names = with_parents(name)
    while names and names.pop() not in parents:
        pass
    return names


def _is_host(name: str) -> bool:
    """Nobody asks for the address of a name such as _dmarc.example.com."""
    return not name.startswith("_") and "._" not in name


def names_below(ancestors: Collection[str], names: Iterable[str]) -> list[str]:
    """The names that are at or below one of these `ancestors`."""
    wanted = set(ancestors)
    return [name for name in names if not wanted.isdisjoint(with_parents(name))] if wanted else []


def uses_of(config: Config) -> Uses:
    """The names to which records or addresses lead, and those that users are known to ask for."""
    uses: defaultdict[str, list[str]] = defaultdict(list)
    for zone in config.zones.values():
        for target, aliases in zone.targets.items():
            uses[target] += (f"{alias}/CNAME" for alias in aliases)
    for address in (*config.cname_addresses.values(), *config.flattened.values()):
        pools = config.pools_of_address.get(address.name, ()) if address.enabled else ()
        keys = (key for pool in pools for key in config.domains_of_pool.get(pool, ()))
        if enabled := [key for key in keys if config.access_domains[key].enabled]:
            uses[address.endpoint] += enabled
    for public_name, keys_behind in config.domains_of_public_name.items():
        targets = filter(None, (host_for(key.rpartition("/")[0]) for key in keys_behind))
        for name in (public_name, *targets):
            uses.setdefault(name, [])
    return dict(uses)
