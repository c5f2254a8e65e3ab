"""Warns of what a change takes from teams, because its author may not know that they had it."""

from collections.abc import Collection, Iterable, Iterator

from trunkline.control.record_changes import record_differences
from trunkline.control.roles import first_titles
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.team import Team, TeamObject
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

Loss = tuple[str | None, Reason]
"""The team that loses something, if any, and what it loses."""


def warn_of_losses(
    before: Config, after: Config, changed_keys: Iterable[Key], own_teams: Collection[str]
) -> Iterator[Problem]:
    """One warning for each team that loses objects, records or names. A member of only that team needs none."""
    if not before.teams or len(own_teams) == 1:
        return
    lost_by_team: dict[str, list[Reason]] = {}
    for key in changed_keys:
        old = before.documents.get(key)
        if old is None or old.kind in OPERATIONS:
            continue
        for team, lost in _losses(old, before, after):
            if team:
                lost_by_team.setdefault(team, []).append(lost)
    for team, titles in sorted(lost_by_team.items()):
        yield Problem("", "", Reason("team_loses", team=team, names=first_titles(titles)))


def _losses(old: Document, before: Config, after: Config) -> Iterator[Loss]:
    new = after.documents.get((old.kind, old.key))
    title = Reason("document", kind=old.kind, name=old.key)
    if isinstance(old, Team):
        lost_names = (name for name in old.names if after.name_owners.team_of(name) != old.name)
        yield from ((old.name, Reason("dns_name", name=name)) for name in lost_names)
    elif isinstance(old, Zone):
        yield from _losses_in_zone(old, before, after)
    elif new is None or (isinstance(new, TeamObject) and after.team_of(new) != before.team_of(old)):
        yield before.team_of(old), title


def _losses_in_zone(old: Zone, before: Config, after: Config) -> Iterator[Loss]:
    new = after.zones.get(old.name)
    owners = before.name_owners.teams_within(old.name)
    if new is None and len(owners) == 1:
        yield before.team_of(old), Reason("document", kind=Zone.kind, name=old.name)
    elif any(owners):
        for difference in record_differences(old, new, "own_contents", with_ttl=False):
            remaining = difference.new.rdatas if difference.new else ()
            if difference.old and not set(difference.old.rdatas).issubset(remaining):
                name = to_text(difference.name)
                yield before.name_owners.team_of(name), Reason("record_set", name=name, type=difference.type.name)
