"""The rule for the members of teams: a change is permitted if each object that it changes is theirs, before and after
the change. For a zone, each record set counts as an object."""

from collections.abc import Collection, Iterable, Iterator
from itertools import islice

from trunkline.alerts.channels import may_read_files
from trunkline.control.record_changes import record_differences
from trunkline.control.roles import MAX_NAMED_OBJECTS, Principal, is_owned, is_zone_of_others
from trunkline.control.teams.names import ForeignName, NameRights
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.kind_names import KINDS_WITH_TEAM, OPERATIONS, SECTION_OF
from trunkline.documents.node_documents import ActiveMember, LastGood, Ranking
from trunkline.documents.pool import Address
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.secrets import without_secrets
from trunkline.documents.silence import Silence
from trunkline.documents.team import NameOwners
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import RECORD_FIELDS, Zone
from trunkline.errors import Forbidden
from trunkline.reasons.reason import Reason

_ZONE_SETTINGS = tuple(Zone.model_fields.keys() - RECORD_FIELDS.keys())

_KINDS_OF_LIST_STATE = (ActiveMember.kind, Ranking.kind, LastGood.kind)
"""Internal objects that belong to a pool or an access domain, and change when its members are renamed."""


def authorise_team(
    principal: Principal, before: Config, after: Config, changed_keys: Iterable[Key], *, has_whole_zones: bool = False
) -> None:
    """Raises Forbidden if the principal is in teams, and the change affects what these teams do not own.

    With `has_whole_zones`, the refusal of deleted records says how to apply only the team's own.
    """
    if not principal.teams:
        return
    judge = _Judge(principal.teams, before, after)
    objections = (objection for key in changed_keys for objection in judge.objections(key))
    if first_objections := tuple(islice(objections, MAX_NAMED_OBJECTS)):
        reason = _refusal(principal, before, first_objections, unnamed_count=sum(1 for _ in objections))
        if has_whole_zones and "deletion_of" in reason.codes:
            reason = reason.with_remedy(Reason("apply_own_records", team=principal.teams[0]))
        raise Forbidden(reason)


def refuse_foreign_secrets(principal: Principal, sent: Iterable[Document], config: Config) -> None:
    """Raises Forbidden if a team member sends a foreign object that contains a secret instead of the placeholder.

    The secret is refused even if it equals the stored one. Otherwise the response would confirm a correct guess.
    """
    if not principal.teams:
        return
    for document in sent:
        stored = config.documents.get((document.kind, document.key))
        if stored is None or without_secrets(document) == document:
            continue
        if not is_owned(stored, principal.teams, config):
            title = Reason("document", kind=document.kind, name=document.key)
            raise Forbidden(Reason("secret_of_others", name=principal.name, document=title, placeholder=HIDDEN))


def refuse_former_keys(principal: Principal, restored: Iterable[Document], owners: NameOwners, config: Config) -> None:
    """Raises Forbidden if a team member restores TSIG keys from a time when the zone was not all theirs. `owners` are
    those of that time."""
    for zone in restored:
        if not isinstance(zone, Zone) or not is_zone_of_others(principal, zone.name, owners):
            continue
        if not _tsig_secrets(zone) <= _tsig_secrets(config.zones.get(zone.name)):
            raise Forbidden(Reason("keys_of_former_owner", name=principal.name, zone=zone.name))


def _tsig_secrets(zone: Zone | None) -> set[str]:
    keys = (zone.tsig, *(permission.key for permission in zone.updates)) if zone else ()
    return {key.secret for key in keys if key}


def require_owned(principal: Principal, document: Document, config: Config) -> None:
    """Raises Forbidden if the principal is in teams, and these do not own the object."""
    if principal.teams:
        # For a zone, check the right to change its keys, because that right requires owning the whole zone.
        kind = ZoneKeys.kind if document.kind == Zone.kind else document.kind
        authorise_team(principal, config, config, [(kind, document.key)])


def require_member(principal: Principal, teams: Iterable[str], config: Config) -> None:
    """Raises Forbidden if the principal is in teams, but not in all of these. "" stands for what no team owns."""
    foreign = [team for team in teams if team not in principal.teams]
    if principal.teams and foreign:
        objections = tuple(_with_owner(Reason("whole_part"), team) for team in foreign[:MAX_NAMED_OBJECTS])
        raise Forbidden(_refusal(principal, config, objections))


def _refusal(principal: Principal, config: Config, objections: tuple[Reason, ...], unnamed_count: int = 0) -> Reason:
    """The reason for a member of teams, with the objects that it may not change."""
    if not any(team in config.teams for team in principal.teams):
        return Reason("teams_deleted", name=principal.name, teams=principal.teams)
    more = unnamed_count or None
    return Reason("team_refused", name=principal.name, teams=principal.teams, names=objections, more=more)


def _objection_to(key: Key, team: str | None) -> Reason:
    """An objection that names an object and its team. `team` is None for a shared object."""
    kind, name = key
    return _with_owner(Reason("document", kind=kind, name=name), team)


def _with_owner(document: Reason, team: str | None) -> Reason:
    return Reason("of_team", document=document, team=team) if team else Reason("of_no_team", document=document)


class _Judge:
    """Finds what members of the `teams` may not change between two configurations."""

    def __init__(self, teams: Collection[str], before: Config, after: Config) -> None:
        self._teams = {team for team in teams if team in before.teams}
        self._before = before
        self._after = after
        self._names = NameRights(self._teams, before, after)

    def objections(self, key: Key) -> Iterator[Reason]:
        """The objections to the change of one object. Kinds that are not listed here belong to no team."""
        kind, name = key
        if kind == Zone.kind:
            yield from self._zone_objections(name)
        elif kind == ZoneKeys.kind:
            yield from self._whole_zone_objections(name)
        elif kind == AccessDomain.kind:
            yield from self._access_domain_objections(key)
        elif kind in KINDS_WITH_TEAM:
            yield from self._owner_objections(key, owner_key=key)
            yield from self._channel_objections(key)
        elif kind == Silence.kind and (name in self._before.silenced_names or name in self._after.silenced_names):
            yield from self._owner_objections(key, owner_key=key)
        elif kind in OPERATIONS:
            yield from self._owner_objections(key, owner_key=(Address.kind, name))
        elif kind in _KINDS_OF_LIST_STATE:
            for owner_key in {*self._before.referrers(*key), *self._after.referrers(*key)}:
                yield from self._owner_objections(owner_key, owner_key)
        elif kind in SECTION_OF:
            yield _objection_to(key, team=None)
        else:
            yield Reason("state_of_all_teams")

    def _owner_objections(self, key: Key, owner_key: Key) -> Iterator[Reason]:
        """Yields an objection to the change of `key` if the object `owner_key` does not belong to the teams, either
        before or after the change."""
        for config, is_result in ((self._before, False), (self._after, True)):
            owner = config.documents.get(owner_key)
            if owner is None or (team := config.team_of(owner)) in self._teams:
                continue
            objection = _objection_to(key, team)
            is_given_away = is_result and owner_key in self._before.documents
            yield Reason("as_result", cause=objection) if is_given_away else objection
            return

    def _channel_objections(self, key: Key) -> Iterator[Reason]:
        group = self._after.documents.get(key)
        if not isinstance(group, ContactGroup):
            return
        stored = self._before.contact_groups.get(group.name)
        stored_urls = {channel.url for channel in stored.channels} if stored else set()
        new_urls = {channel.url for channel in group.channels if channel.url} - stored_urls
        if any(map(may_read_files, new_urls)):
            yield Reason("channel_may_read_files", name=group.name)

    def _access_domain_objections(self, key: Key) -> Iterator[Reason]:
        kind, domain_key = key
        name, _, _ = domain_key.rpartition("/")
        if foreign := self._names.foreign_for_name(name):
            yield _objection_by_name(Reason("document", kind=kind, name=domain_key), name, foreign)

    def _whole_zone_objections(self, name: str) -> Iterator[Reason]:
        if foreign := self._names.foreign_within(name):
            yield _objection_by_name(Reason("document", kind=Zone.kind, name=name), name, foreign)

    def _zone_objections(self, name: str) -> Iterator[Reason]:
        old = self._before.zones.get(name)
        new = self._after.zones.get(name)
        if old is None or new is None:
            if foreign := self._names.foreign_within(name) or self._names.foreign_for_name(name):
                yield _objection_by_name(Reason("document", kind=Zone.kind, name=name), name, foreign)
            return
        if self._names.foreign_within(name) is None:
            return
        if any(getattr(old, field) != getattr(new, field) for field in _ZONE_SETTINGS):
            yield from self._whole_zone_objections(name)
            return
        # Static and dynamic records are compared separately, because one may hide a change of the other.
        for contents in RECORD_FIELDS.values():
            for difference in record_differences(old, new, contents):
                owner = to_text(difference.name)
                if foreign := self._names.foreign_for_records(owner, difference.type):
                    record_set = Reason("record_set", name=owner, type=difference.type.name)
                    if difference.new is None:  # users may not know that a file replaces all records of its zone
                        record_set = Reason("deletion_of", document=record_set)
                    yield _objection_by_name(record_set, owner, foreign)


def _objection_by_name(document: Reason, name: str, foreign: ForeignName) -> Reason:
    """An objection that mentions the changed object, which is at the DNS name `name`, and the affected foreign name."""
    if foreign.name != name:
        if foreign.team is None:
            return Reason("affects_no_team", document=document, name=foreign.name)
        return Reason("affects_team", document=document, name=foreign.name, team=foreign.team)
    return _with_owner(document, foreign.team)
