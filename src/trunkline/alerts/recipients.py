"""Finds the contact groups that an alert goes to."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import Event
from trunkline.documents.pool import Address
from trunkline.health.events import Users, users_of

DNS_NAME = "name"
"""Among the kinds of objects that a problem is about: a DNS name, which need not be an access domain."""


def recipients(event: Event, subject: Key, users: Users, config: Config) -> tuple[str, ...]:
    """The names of the contact groups that receive an alert about an address or a pool.

    An access domain can have its own groups. The groups in the global settings receive the alerts for all other access
    domains, and for addresses and pools that no access domain of their owner uses. So the names of a team cannot take
    away the alerts about a shared object. The team that owns the subject is always alerted; see `_owner_groups`.
    """
    owner = _team_of(subject, config)
    with_own_groups = _with_own_groups(users.settings)
    is_global = len(with_own_groups) < len(users.settings) or owner not in users.settings_by_team
    groups = [*config.alert_groups] if is_global and event in config.settings.alert_events else []
    groups += _subscribed(event, with_own_groups)
    if owner:
        groups += _owner_groups(event, owner, users.settings, config)
    return tuple(dict.fromkeys(groups))


def node_recipients(event: Event, config: Config) -> tuple[str, ...]:
    """The names of the contact groups that are alerted of a node's own problems: those of the global settings."""
    return tuple(dict.fromkeys(config.alert_groups)) if config.settings.alerts_of(event) else ()


def page_recipients(event: Event, keys: Collection[str], checked: Collection[str], config: Config) -> list[str]:
    """Who is alerted that the pages of these access domains fail: also the teams that own them, or that own the
    addresses whose own checks have `checked` it."""
    objects = {AccessDomain.kind: keys, Address.kind: checked}
    owners = {_team_of((kind, name), config) for kind, names in objects.items() for name in names}
    concerns = (concern for team, concern in concerns_of(objects, config).items() if team in owners)
    return [*node_recipients(event, config), *sorted(group for concern in concerns for group in concern.groups)]


@dataclass
class Concern:
    """The objects of a problem that concern one team, and the contact groups that the team has for them."""

    objects: set[Key] = field(default_factory=set)
    groups: set[str] = field(default_factory=set)


def concerns_of(objects: Mapping[str, Collection[str]], config: Config) -> dict[str, Concern]:
    """The teams that a problem of these objects concerns: those that own them, and those whose names use them.

    `objects` has keys by kind. A team's groups are those that it would have for a failure of the objects.
    """
    concerns: dict[str, Concern] = {}
    for kind, names in objects.items():
        for name in names:
            for team, groups in _groups_by_team((kind, name), config):
                concern = concerns.setdefault(team, Concern())
                concern.objects.add((kind, name))
                concern.groups.update(groups)
    return concerns


def _groups_by_team(key: Key, config: Config) -> Iterator[tuple[str, list[str]]]:
    kind, name = key
    owner = _team_of(key, config)
    settings_by_team: Mapping[str | None, Collection[SharedSettings]] = {}
    if kind == Address.kind:
        settings_by_team = users_of(config.pools_of_address.get(name, ()), config).settings_by_team
    elif kind == AccessDomain.kind and name in config.access_domains:
        settings_by_team = {owner: [config.access_domains[name].settings]}
    for team, settings in settings_by_team.items():
        if team:
            yield team, _subscribed(Event.ADDR_ALERT, _with_own_groups(settings))
    if owner:
        yield owner, _owner_groups(Event.ADDR_ALERT, owner, settings_by_team.get(owner, ()), config)


def _owner_groups(event: Event, team: str, users: Collection[SharedSettings], config: Config) -> list[str]:
    """All groups of the team, unless the access domains that use its object have chosen among them, or all exclude the
    event."""
    choosing = _with_own_groups(users)
    groups = sorted(name for name, group in config.contact_groups.items() if group.team == team)
    has_chosen = not set(groups).isdisjoint(_subscribed(event, choosing))
    excluding = [settings for settings in choosing if event not in settings.alert_events]
    is_excluded = bool(users) and len(excluding) == len(users)
    return [] if has_chosen or is_excluded else groups


def _with_own_groups(all_settings: Iterable[SharedSettings]) -> list[SharedSettings]:
    return [settings for settings in all_settings if settings.alert_mode == "instance_config"]


def _subscribed(event: Event, all_settings: Iterable[SharedSettings]) -> list[str]:
    return [*settings.alert_groups for settings in all_settings if event in settings.alert_events]


def _team_of(key: Key, config: Config) -> str | None:
    kind, name = key
    if kind == DNS_NAME:
        return config.name_owners.team_of(name)
    document = config.documents.get(key)
    return config.team_of(document) if document else None
