"""Checks whether a team's change of records or access domains would alter the answers for names that it does not own.

Owning the changed name is not always enough. A delegation, a DNAME or a zone decides about all names below it. A
wildcard answers for names that do not exist, and a name exists as soon as any name below it does (RFC 4592).
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import MAX_NAME_LENGTH, parse_name, to_text, with_parents
from trunkline.documents.zones.zone import Zone

TYPES_FOR_ALL_BELOW = frozenset(
    RdataType[name] for name in ("NS", "DNAME", "DS", "SOA", "DNSKEY", "CDS", "CDNSKEY", "NSEC3PARAM")
)
"""A record of one of these types also affects the answers for all names below the record's own name."""


class ForeignName(NamedTuple):
    """A name that the teams do not own. `team` is None if no team owns it."""

    name: str
    team: str | None


class NameRights:
    """Judges the changes that the members of `teams` make between two configurations.

    Each method returns the first foreign name that a change affects, or None if the change is permitted.
    """

    def __init__(self, teams: Collection[str], before: Config, after: Config) -> None:
        self._teams = teams
        self._owners = before.name_owners
        self._before = before
        self._after = after

    def foreign_within(self, name: str) -> ForeignName | None:
        """Judges a change that affects the name and everything below it."""
        return self._foreign(name) or next(self._foreign_below(name), None)

    def foreign_for_records(self, name: str, record_type: RdataType) -> ForeignName | None:
        """Judges a change of one record set."""
        if record_type in TYPES_FOR_ALL_BELOW:
            return self.foreign_within(name) or self.foreign_for_name(name)
        return self.foreign_for_name(name)

    def foreign_for_name(self, name: str) -> ForeignName | None:
        """Judges a change of the data at one name: of records, an access domain, or the existence of a zone."""
        if foreign := self._foreign(name):
            return foreign
        for ancestor in with_parents(name):
            zone = self._before.zone_of(ancestor)
            if zone is None:
                continue
            owns_whole_zone = self.foreign_within(zone.name) is None
            if owns_whole_zone:
                continue
            if ancestor == zone.name:
                # Resolvers reach the whole zone through the addresses of its name servers.
                foreign = self.foreign_within(zone.name) if name in _name_servers(zone) else None
            else:
                foreign = self._foreign_for_wildcard(ancestor, zone) or self._foreign_for_existence(ancestor, zone)
            if foreign:
                return foreign
        return None

    def _foreign(self, name: str) -> ForeignName | None:
        team = self._owners.team_of(name)
        return None if team in self._teams else ForeignName(name, team)

    def _foreign_below(self, name: str) -> Iterator[ForeignName]:
        for listed_name, team in self._owners.listed_below(name).items():
            if team not in self._teams:
                yield ForeignName(listed_name, team)

    def _foreign_for_wildcard(self, name: str, zone: Zone) -> ForeignName | None:
        """If `name` is a wildcard: a foreign name that the wildcard answers for. Otherwise None."""
        if not name.startswith("*."):
            return None
        parent = name.removeprefix("*.")
        for foreign in self._foreign_below(parent):
            ancestors = with_parents(foreign.name)
            # For *.example.com and a.b.example.com, the sibling is b.example.com. A sibling that exists hides itself
            # and all names below it from the wildcard.
            sibling = ancestors[ancestors.index(parent) - 1]
            is_hidden = _exists(sibling, zone, self._before) and _exists(sibling, zone, self._after)
            if not is_hidden and self._is_in_zone(foreign.name, zone):
                return foreign
        return None

    def _foreign_for_existence(self, name: str, zone: Zone) -> ForeignName | None:
        """A foreign name whose answer changes because `name` begins or ceases to exist."""
        foreign = self.foreign_within(name)
        if foreign is None or _existence(name, zone, self._before) == _existence(name, zone, self._after):
            return None
        if foreign.name == name and foreign.team:
            return foreign
        # Names below `name` are affected only if there is a wildcard. Otherwise just the answer for `name` changes,
        # between NXDOMAIN and an empty one.
        wildcards = [f"*.{ancestor}" for ancestor in with_parents(name)]
        configs = (self._before, self._after)
        has_wildcard = any(_exists(wildcard, zone, config) for wildcard in wildcards for config in configs)
        return foreign if has_wildcard else None

    def _is_in_zone(self, name: str, zone: Zone) -> bool:
        closest_zone = self._after.zone_of(name)
        return closest_zone is not None and closest_zone.name == zone.name


def _existence(name: str, zone: Zone, config: Config) -> str:
    """Why a name exists; empty if it does not exist.

    The result is "data" if there are records at or below the name. It is "zone" if there is only a hosted zone at or
    below the name. Such a zone does not keep a wildcard from matching.
    """
    if _exists(name, zone, config):
        return "data"
    return "zone" if any(f".{hosted}".endswith(f".{name}") for hosted in config.zones) else ""


def _exists(name: str, zone: Zone, config: Config) -> bool:
    """Whether there is a record or an enabled access domain at or below the name. Records are looked up in the version
    of the zone that `config` has."""
    version = config.zones.get(zone.name)
    if version is None or len(name) > MAX_NAME_LENGTH:  # a wildcard below the longest name cannot exist
        return False
    return parse_name(name) in version.contents.existing or name in config.answered_names


def _name_servers(zone: Zone) -> list[str]:
    record_set = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.NS)
    return [to_text(rdata.target) for rdata in record_set.rdatas] if record_set else []  # type: ignore[attr-defined]
