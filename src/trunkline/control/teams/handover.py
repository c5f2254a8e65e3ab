"""Warns of the keys and servers that can still change names which a team has just got."""

from collections.abc import Iterable, Iterator

import dns.name

from trunkline.documents.config import Config, Key
from trunkline.documents.team import Team
from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def warn_of_handovers(before: Config, after: Config, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    """One warning for each zone and new team. Keys and primary servers belong to no team, so nothing limits them."""
    if not any(kind == Team.kind for kind, _ in changed_keys):
        return
    listed_names = {name for config in (before, after) for team in config.teams.values() for name in team.names}
    zones = {name: zone for name, zone in after.zones.items() if name in before.zones}
    names_by_zone_and_team: dict[tuple[str, str], list[str]] = {}
    for name in sorted(listed_names | zones.keys()):
        team = after.name_owners.team_of(name)
        zone_name = next((ancestor for ancestor in with_parents(name) if ancestor in zones), None)
        if team and zone_name and team != before.name_owners.team_of(name):
            names_by_zone_and_team.setdefault((zone_name, team), []).append(name)
    for (zone_name, team), names in names_by_zone_and_team.items():
        zone = zones[zone_name]
        source = f"{Zone.kind} {zone_name}"
        if keys := _keys_that_reach(zone, before.zones[zone_name], names):
            yield Problem(source, "updates", Reason("keys_reach_team", keys=keys, name=names[0], team=team))
        if zone.primaries:
            reason = Reason("primaries_reach_team", servers=zone.primaries, name=names[0], team=team)
            yield Problem(source, "primaries", reason)


def _keys_that_reach(zone: Zone, former_zone: Zone, names: Iterable[str]) -> tuple[str, ...]:
    """The names of the keys that the zone keeps, and that may change one of the names or a name below it."""
    origin = dns.name.from_text(zone.name)
    subtrees = [dns.name.from_text(name) for name in names]
    former_keys = {permission.key for permission in former_zone.updates}
    reaching = (
        permission.key.name
        for permission in zone.updates
        if permission.key in former_keys and any(permission.reaches(subtree, origin) for subtree in subtrees)
    )
    return tuple(dict.fromkeys(reaching))
