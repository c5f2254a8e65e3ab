"""The permissions of each role, with and without teams: which kinds of objects it may read and write."""

from collections.abc import Collection, Sequence, Set
from dataclasses import dataclass

from trunkline.documents.accepted_gap import AcceptedGap
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.containers.index import in_order
from trunkline.documents.document import Document
from trunkline.documents.kind_names import KINDS_WITH_TEAM, OPERATIONS, SECTION_OF
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.node_documents import ActiveMember, BrakeRelease
from trunkline.documents.pool import Address, Pool
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.documents.team import NameOwners, Team
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Forbidden
from trunkline.reasons.reason import Parameter, Reason
from trunkline.runtime.audit import Entry

ADMINS = frozenset({Role.ADMIN})
OPERATORS = ADMINS | {Role.OPERATOR}
VIEWERS = OPERATORS | {Role.VIEWER}
AGENTS = ADMINS | {Role.AGENT}
REPLICAS = ADMINS | {Role.REPLICA}
ALL = VIEWERS | AGENTS | REPLICAS

OPERATOR_KINDS = frozenset(
    model.kind for model in (Zone, Monitor, Address, Pool, AccessDomain, CustomLine, Location)
).union(OPERATIONS)
"""The kinds that operators may write. Two kinds are left to admins: settings, which affect the whole node, and contact
groups, which contain secrets."""

OPERATOR_INTERNAL_KINDS = frozenset({BrakeRelease.kind, ZoneKeys.kind, AcceptedGap.kind, ActiveMember.kind})
"""Internal objects that operators write when they release the brake, roll a key, accept a gap or fail back."""

VIEWER_KINDS = OPERATOR_KINDS | {Settings.kind, Team.kind}
"""Kinds that viewers read. Other kinds are for admins."""

TEAM_KINDS = frozenset({Zone.kind, AccessDomain.kind, *KINDS_WITH_TEAM, *OPERATIONS})
"""The kinds that teams can own. `teams/rights.py` decides about each object."""

MAX_NAMED_OBJECTS = 10
"""The most objects that an error message names. The others are only counted."""


@dataclass(frozen=True, slots=True)
class Principal:
    """Who makes a request. Usually this is the holder of an API token; for a dynamic update, it is the TSIG key."""

    name: str
    """The author that the history shows."""
    role: Role
    expires: float | None = None
    """When its token expires, in seconds since the epoch; None if it never does."""
    location: str | None = None
    """The only location that it may send reports for; None if it may send them for any location."""
    teams: tuple[str, ...] = ()
    """The teams whose names and objects it may change; empty if only its role limits it. The name of a deleted team
    stays here, and permits nothing."""
    token_name: str = ""
    """The name of its token. It differs from `name` for a user who has signed in."""
    issuer: str = ""
    """The identity provider at which the user has signed in; empty if the principal is not a signed-in user."""
    subject: str = ""
    """The user's permanent identifier at the identity provider."""

    def sign(self, entry: Entry) -> None:
        """Records this principal as the user in an audit log entry, unless the entry already has a user."""
        if entry.user is None:
            entry.user = self.name
            entry.token = self.token_name or None
            entry.role = self.role.value
            entry.teams = self.teams or None
            entry.issuer = self.issuer or None
            entry.subject = self.subject or None

    @property
    def is_team_operator(self) -> bool:
        """Whether it may change what its teams own, and nothing else."""
        return bool(self.teams) and self.role is Role.OPERATOR


def readers(kind: str) -> frozenset[Role]:
    """The roles that may read objects of that kind."""
    return VIEWERS if kind in VIEWER_KINDS else ADMINS


def writers(kind: str) -> frozenset[Role]:
    """The roles that may change objects of that kind."""
    return OPERATORS if kind in OPERATOR_KINDS or kind in OPERATOR_INTERNAL_KINDS else ADMINS


def writable_kinds(principal: Principal) -> tuple[str, ...]:
    """The kinds of configuration objects that the principal may change. A team operator may change only some objects of
    these kinds."""
    if principal.is_team_operator:
        return tuple(kind for kind in SECTION_OF if kind in TEAM_KINDS)
    return tuple(kind for kind in SECTION_OF if principal.role in writers(kind))


def is_owned(document: Document, teams: Collection[str], config: Config) -> bool:
    """Whether the whole object belongs to these teams. For a zone, all names in it must belong to them."""
    return _owns(teams, document.kind, document.name, config.team_of(document), config)


def _owns(teams: Collection[str], kind: str, name: str, team: str | None, config: Config) -> bool:
    """Whether these teams own the whole object with this kind, name and team."""
    owners = config.name_owners.teams_within(name) if kind == Zone.kind else {team}
    return all(owner in teams and owner in config.teams for owner in owners)


def is_zone_of_others(principal: Principal, name: str, owners: NameOwners) -> bool:
    """Whether the principal is limited to teams that do not have the whole zone, according to `owners`."""
    return principal.is_team_operator and not owners.teams_within(name).issubset(principal.teams)


def readable_keys(principal: Principal, kind: str, keys: Sequence[str], config: Config) -> Sequence[str]:
    """The keys of those objects of a kind that the principal may read. Teams also read their own contact groups."""
    if principal.role in readers(kind):
        return keys
    if not principal.is_team_operator:
        return ()
    return [key for key in keys if is_owned(config.documents[kind, key], principal.teams, config)]


def reads_secrets(principal: Principal, kind: str, name: str, team: str | None, config: Config) -> bool:
    """Whether the principal sees the secrets in the object with this kind, name and team. That requires the permission
    to write the object."""
    if principal.is_team_operator:
        return _owns(principal.teams, kind, name, team, config)
    return principal.role in writers(kind)


def authorise(principal: Principal, changed_keys: Sequence[Key]) -> None:
    """Raises Forbidden, naming the objects that the principal may not change.

    If a change includes objects of the configuration, the internal objects that change along with them need no
    permission of their own. For example, an operator who renames a location also moves the tokens of its agents.
    """
    if principal.is_team_operator:
        return  # `prepare` has already made a stricter check, object by object
    changed_kinds = {kind for kind, _ in changed_keys}
    configured_kinds = changed_kinds & SECTION_OF.keys()
    checked_kinds = configured_kinds or changed_kinds
    forbidden_kinds = {kind for kind in checked_kinds if principal.role not in writers(kind)}
    if forbidden_kinds:
        forbidden = [(kind, name) for kind, name in changed_keys if kind in forbidden_kinds]
        sufficient_roles = frozenset.intersection(*map(writers, forbidden_kinds))
        raise refusal(principal, sufficient_roles, name_documents(in_order(forbidden)))


def require_location(principal: Principal, location: str) -> None:
    """Raises Forbidden if the principal's token is bound to another location."""
    if principal.location not in (None, location):
        raise Forbidden(Reason("token_of_place", name=principal.name, place=principal.location))


def refusal(principal: Principal, sufficient_roles: Set[Role], object_names: Parameter | None = None) -> Forbidden:
    """The error for a principal whose role is not sufficient. It names the lowest sufficient role.

    If particular objects are the cause, the error also lists these objects.
    """
    lowest_role = next(role for role in Role if role in sufficient_roles)
    cause = _cause(principal.role, lowest_role, object_names)
    advice = Reason("ask_admin") if lowest_role is Role.ADMIN else Reason("ask_for_token", wanted=lowest_role.value)
    role = Reason(f"role_{principal.role}")
    return Forbidden(Reason("role_refused", name=principal.name, role=role, cause=cause, advice=advice))


def name_documents(keys: Sequence[Key]) -> Parameter:
    """The first few objects, and the number of the others, as a parameter of a reason."""
    titles = [Reason("document", kind=kind, name=name) for kind, name in keys[:MAX_NAMED_OBJECTS]]
    return first_titles(titles, len(keys))


def first_titles(titles: Sequence[Reason], total: int = 0) -> Parameter:
    """The first few titles, and the number of the others. If `titles` is already shortened, `total` counts all."""
    names = tuple(titles[:MAX_NAMED_OBJECTS])
    unnamed_count = (total or len(titles)) - len(names)
    return Reason("and_more", names=names, more=unnamed_count) if unnamed_count else names


def _cause(role: Role, needed_role: Role, object_names: Parameter | None) -> Reason:
    if role is Role.AGENT:
        return Reason("agents_report")
    if role is Role.REPLICA:
        return Reason("replicas_copy")
    if needed_role is Role.OPERATOR:
        return Reason("viewers_read")
    if object_names is None:
        return Reason("this_takes", role=Reason(f"role_{needed_role}"))
    return Reason("change_takes", names=object_names, role=Reason(f"role_{needed_role}"))
