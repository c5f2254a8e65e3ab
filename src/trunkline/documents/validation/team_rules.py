"""Checks that no object depends on an object or a secret of another team.

These rules hold for everybody who writes, admins too. Otherwise a team could change the answers of another team by
changing only its own objects.
"""

from collections.abc import Iterator

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems, missing
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.secrets import without_secrets
from trunkline.documents.settings import Settings
from trunkline.documents.team import Team, TeamObject
from trunkline.reasons.reason import Reason


def team_problems(document: Document, config: Config) -> FieldProblems:
    """The problems of an object that concern teams."""
    if isinstance(document, Team):
        yield from _names_of_other_teams(document, config)
        return
    team_name = config.team_of(document)
    if team_name and team_name not in config.teams:
        if isinstance(document, TeamObject):
            yield missing("team", Team.kind, team_name, config.teams)
        return
    team = config.teams[team_name] if team_name else None
    if team:
        yield from _forbidden_variables(document, team)
    for field, key in _references(document):
        used = config.documents.get(key)
        if isinstance(used, TeamObject) and (reason := _why_unusable(used, team)):
            yield FieldProblem(field, reason)


def _names_of_other_teams(team: Team, config: Config) -> FieldProblems:
    other_teams = {name: other.name for other in config.teams.values() if other is not team for name in other.names}
    for index, name in enumerate(team.names):
        if name in other_teams:
            yield FieldProblem(f"names.{index}", Reason("name_of_two_teams", name=name, team=other_teams[name]))


def _why_unusable(used: TeamObject, team: Team | None) -> Reason | None:
    """Why the objects of a team may not refer to `used`; None if they may. `team` is None for shared objects."""
    document = Reason("document", kind=used.kind, name=used.name)
    if team is None:
        return Reason("shared_uses_team", document=document, team=used.team) if used.team else None
    if used.team == team.name:
        return None
    if used.team:
        return Reason("team_uses_other_team", document=document, other=used.team, team=team.name)
    # A monitor sends its credentials to the server that it checks, and the team chooses that server.
    if isinstance(used, Monitor) and (without_secrets(used) != used or any(_forbidden_variables(used, team))):
        return Reason("shared_monitor_with_secret", name=used.name, team=team.name)
    return None


def _forbidden_variables(document: Document, team: Team) -> FieldProblems:
    for field, variable in _variables(document):
        if variable not in team.variables:
            yield FieldProblem(field, Reason("variable_not_given", name=variable, team=team.name))


def _variables(document: Document) -> Iterator[tuple[str, str]]:
    """The environment variables that an object uses, each with its field."""
    if isinstance(document, Monitor):
        for header, variable in getattr(document, "header_env", {}).items():
            yield f"header_env.{header}", variable
    elif isinstance(document, ContactGroup):
        for index, channel in enumerate(document.channels):
            if channel.url_env:
                yield f"channels.{index}.url_env", channel.url_env


def _references(document: Document) -> Iterator[tuple[str, Key]]:
    """The references of an object to kinds that can have a team, each with its field."""
    if isinstance(document, Address):
        for index, monitor_ref in enumerate(document.monitors):
            yield f"monitors.{index}.monitor", (Monitor.kind, monitor_ref.monitor)
    if isinstance(document, Pool):
        for index, address_ref in enumerate(document.addresses):
            yield f"addresses.{index}.address", (Address.kind, address_ref.address)
    if isinstance(document, AccessDomain):
        for index, pool_ref in enumerate(document.pools):
            yield f"pools.{index}.pool", (Pool.kind, pool_ref.pool)
    if isinstance(document, AccessDomain | Settings):
        for index, group in enumerate(document.alert_groups or ()):
            yield f"alert_groups.{index}", (ContactGroup.kind, group)
