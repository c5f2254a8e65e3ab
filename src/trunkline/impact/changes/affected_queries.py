"""Finds the queries that a change may answer differently, besides those for the access domains that it touches.

Nothing is judged here: a comparison before and after decides. Queries are written as in `snapshot.sources`.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import NamedTuple

from dns.name import Name
from dns.rdatatype import RdataType
from dns.rdatatype import to_text as type_text

from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.values.dns_name import to_text, with_parents
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.challenges import CHALLENGE_LABEL
from trunkline.documents.zones.records import NamedSets
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.impact.name_counts import names_of
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.sources import IP_TYPES, Source, Sources

VITAL_TYPES = frozenset({RdataType.A, RdataType.AAAA, RdataType.CNAME, ALIAS, RdataType.MX, RdataType.NS})
"""A name stops resolving if it loses one of these types. Other types count only if it has no records left."""

CHALLENGE_PREFIX = f"{CHALLENGE_LABEL}."
"""TXT records with such names are needed only while a certificate is issued (RFC 8555)."""

_QUERIED_AS: Mapping[RdataType, Sequence[str]] = {
    RdataType.CNAME: IP_TYPES,
    ALIAS: IP_TYPES,
    RdataType.NS: (),
    RdataType.DS: (),
}
"""The queries that show whether a delegation hides records, if they have another type. Its own records never are."""

Uses = Mapping[str, Sequence[str]]
"""For each name that is known to be in use: the queries that are answered with a CNAME to it, which may be none."""


class IndirectChange(NamedTuple):
    """A query that a change affects through another name or type, with its sources before and after."""

    query: str
    old: Source
    new: Source

    @property
    def is_implied(self) -> bool:
        """Whether the changed answers of an access domain with this name say it all, because they have the CNAME."""
        name, _, _ = self.query.rpartition("/")
        if self.old.key and self.old.key == self.new.key:
            return True
        has_steered_cname = f"{name}/CNAME" in (self.old.key, self.new.key)
        return has_steered_cname and not (self.old.has_addresses or self.new.has_addresses)


def queries_of_records(zone_names: Collection[str], before: Config, after: Config) -> Iterator[str]:
    """The queries that were answered by records which the change of these zones deletes, changes or hides."""
    for zone_name, names in _below_changed_cuts(zone_names, before, after).items():
        if zone_name in before.zones:
            yield from _queries_at(names, before.zones[zone_name], after)
    for old_zone in filter(None, map(before.zones.get, zone_names)):
        new_zone = after.zones.get(old_zone.name)
        changed = _with_other_records(old_zone, new_zone) if new_zone else old_zone.contents.sets
        yield from _queries_at(changed, old_zone, after)


def _queries_at(names: Iterable[Name], old_zone: Zone, after: Config) -> Iterator[str]:
    for name in names:
        types = old_zone.contents.sets.get(name, {}).keys() - {RdataType.SOA}
        if not types:
            continue
        text = to_text(name)
        if text.startswith(CHALLENGE_PREFIX):
            types.discard(RdataType.TXT)
        new_zone = after.zone_of(text)
        for type_ in types & VITAL_TYPES if new_zone and name in new_zone.contents.sets else types:
            yield f"{text}/{'A' if type_ == ALIAS else type_text(type_)}"


def _with_other_records(old_zone: Zone, new_zone: Zone) -> Iterator[Name]:
    """The names of which a record set is changed or deleted."""
    for name in changed_names(old_zone, new_zone, with_ttl=False):
        old = old_zone.contents.sets.get(name, {})
        new = new_zone.contents.sets.get(name, {})
        if any(type_ not in new or new[type_].rdatas != old[type_].rdatas for type_ in old):
            yield name


def changed_cuts(zone_name: str, before: Config, after: Config) -> set[str]:
    """The names at which the change of this zone begins or ends a zone, a delegation or a DNAME record."""
    old_zone = before.zones.get(zone_name)
    new_zone = after.zones.get(zone_name)
    if old_zone is None or new_zone is None:
        return {zone_name}
    old = old_zone.contents
    new = new_zone.contents
    changed = changed_names(old_zone, new_zone, with_ttl=False)
    cuts = {name for name in changed if old.has(name, RdataType.NS) != new.has(name, RdataType.NS)}
    return {to_text(name) for name in cuts | (old.dnames ^ new.dnames)}


def _below_changed_cuts(zone_names: Collection[str], before: Config, after: Config) -> Mapping[str, NamedSets]:
    """The records that a child zone, a delegation or a DNAME record begins or ceases to hide, by their zone.

    A parent is searched once for all its children, of which there may be thousands.
    """
    cuts_by_zone: defaultdict[tuple[str, bool], set[str]] = defaultdict(set)
    for zone_name in zone_names:
        is_deleted = zone_name not in after.zones
        zone = (after if is_deleted else before).zone_of(zone_name)
        if zone and (cuts := changed_cuts(zone_name, before, after)):
            cuts_by_zone[zone.name, is_deleted] |= cuts
    below: dict[str, NamedSets] = {}
    for (zone_name, is_uncovered), cuts in cuts_by_zone.items():
        all_sets = (after if is_uncovered else before).zones[zone_name].contents.sets
        found = {name: sets for name, sets in all_sets.items() if not cuts.isdisjoint(with_parents(to_text(name)))}
        below[zone_name] = {**below.get(zone_name, {}), **found}
    return below


def indirect_changes(
    before: Compiled, after: Compiled, keys: Collection[str], zone_names: Collection[str]
) -> list[IndirectChange]:
    """The queries that go to a wildcard or leave one, whose records are hidden or uncovered, or that get the
    CNAME of the other IP version."""
    old_sources = Sources(before)
    new_sources = Sources(after)

    def changes_of(names: Iterable[str], types: Sequence[str] = IP_TYPES) -> Iterator[IndirectChange]:
        pairs = product(sorted(names), types)
        queries = (f"{name}/{type_}" for name, type_ in pairs if type_ not in IP_TYPES or is_host(name))
        return (IndirectChange(query, old_sources.of(query), new_sources.of(query)) for query in queries)

    below_cuts = _below_changed_cuts(zone_names, before.config, after.config).values()
    below_wildcards = changes_of(_names_below_wildcards(before, after, keys, zone_names, below_cuts))
    changes = [change for change in below_wildcards if change.old.wildcard != change.new.wildcard]
    for named_sets in below_cuts:
        for name, record_sets in named_sets.items():
            types = {text for type_ in record_sets for text in _QUERIED_AS.get(type_, [type_text(type_)])}
            changes += (change for change in changes_of([to_text(name)], sorted(types)) if change.old != change.new)
    for change in changes_of(_names_with_aliases(before, after, keys, zone_names)):
        is_borrowed = any(source.key not in ("", change.query) for source in (change.old, change.new))
        if is_borrowed and change.old.answers and change.old.choices is not change.new.choices:
            changes.append(change)
    return list({change.query: change for change in changes}.values())


def _names_with_aliases(
    before: Compiled, after: Compiled, keys: Collection[str], zone_names: Collection[str]
) -> set[str]:
    """The changed names whose access domains may begin or cease to answer with a CNAME."""
    if not (before.config.cname_addresses or after.config.cname_addresses):
        return set()
    with_aliases: set[str] = set()
    for config in (before.config, after.config):
        pools = (name for name, pool in config.pools.items() if pool.type == "domain")
        with_aliases.update(key for pool in pools for key in config.domains_of_pool.get(pool, ()))
    changed = with_aliases if zone_names else with_aliases.intersection(keys)
    lasting = (key for key in changed if before.choices.get(key) and after.choices.get(key))
    return names_of(changed.difference(key for key in lasting if key.endswith("/CNAME")))


def _names_below_wildcards(
    before: Compiled,
    after: Compiled,
    keys: Collection[str],
    zone_names: Collection[str],
    below_cuts: Iterable[NamedSets],
) -> set[str]:
    """The names that may begin or cease to exist. Of the countless names below them, it has those in use."""
    domains = [key for key in keys if (key in before.choices) != (key in after.choices)]
    parents = _wildcard_parents(before) | _wildcard_parents(after) if domains or zone_names else ()
    if not parents:
        return set()
    changed = names_of(domains)
    changed.update(to_text(name) for named_sets in below_cuts for name in named_sets)
    for zone_name in zone_names:
        changed.update(_added_and_removed(zone_name, before.config, after.config))
    names = {name for below in changed for name in _up_to_wildcards(below, parents)}
    return names.union(names_below(names, uses_of(after.config))) if names else names


def _wildcard_parents(compiled: Compiled) -> set[str]:
    """The names below which a wildcard may be. For records, it is the name of their zone."""
    of_zones = {name for name, zone in compiled.config.zones.items() if zone.contents.has_wildcards}
    return of_zones | {key[2:].rpartition("/")[0] for key in compiled.choices if key.startswith("*.")}


def _added_and_removed(zone_name: str, before: Config, after: Config) -> Iterable[str]:
    old = before.zones.get(zone_name)
    new = after.zones.get(zone_name)
    if old and new:
        names = changed_names(old, new, with_ttl=False)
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


def is_host(name: str) -> bool:
    """Nobody asks for the address of a name such as _dmarc.example.com."""
    return "._" not in f".{name}"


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
