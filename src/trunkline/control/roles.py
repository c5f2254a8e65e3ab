"""The permissions of each role: which kinds of documents it may read and write."""

from __future__ import annotations

from collections.abc import Set

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.settings import Settings
from trunkline.documents.token import Role
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Forbidden
from trunkline.reasons.reason import Parameter, Reason
from trunkline.results.security import Holder

ADMINS = frozenset({Role.ADMIN})
OPERATORS = ADMINS | {Role.OPERATOR}
VIEWERS = OPERATORS | {Role.VIEWER}
AGENTS = ADMINS | {Role.AGENT}
REPLICAS = ADMINS | {Role.REPLICA}
ALL = VIEWERS | AGENTS | REPLICAS

OPERATOR_KINDS = frozenset(
    kind.kind for kind in (Zone, Monitor, Address, Pool, AccessDomain, CustomLine, Override, Maintenance, Location)
)
"""Kinds that operators write. Settings affect the whole node, and contact groups contain secrets."""

VIEWER_KINDS = OPERATOR_KINDS | {Settings.kind}
"""Kinds that viewers read. Other kinds are for admins."""


def readers(kind: str) -> frozenset[Role]:
    """The roles that may read documents of that kind."""
    return VIEWERS if kind in VIEWER_KINDS else ADMINS


def writers(kind: str) -> frozenset[Role]:
    """The roles that may change documents of that kind."""
    return OPERATORS if kind in OPERATOR_KINDS else ADMINS


def reads_secrets(role: Role, kind: str) -> bool:
    """Whether the role sees the secrets in documents of that kind: only if it may write them."""
    return role in writers(kind)


def refusal(holder: Holder, wanted: Set[Role], changes: Parameter | None = None) -> Forbidden:
    """The error for a holder whose role is not sufficient, with the least role that is. Only admins create tokens.
    `changes` names the documents that it may not change."""
    least = next(role for role in Role if role in wanted)
    cause = _reason(holder.role, least, changes)
    role = Reason(f"role_{holder.role}")
    advice = Reason("ask_admin") if least is Role.ADMIN else Reason("ask_for_token", wanted=least.value)
    return Forbidden(Reason("role_refused", name=holder.name, role=role, cause=cause, advice=advice))


def require_place(holder: Holder, place: str) -> None:
    """Raises Forbidden if the token is bound to another location."""
    if holder.place not in (None, place):
        raise Forbidden(Reason("token_of_place", name=holder.name, place=holder.place))


def _reason(role: Role, least: Role, changes: Parameter | None) -> Reason:
    if role is Role.AGENT:
        return Reason("agents_report")
    if role is Role.REPLICA:
        return Reason("replicas_copy")
    if least is Role.OPERATOR:
        return Reason("viewers_read")
    if changes is None:
        return Reason("this_takes", role=Reason(f"role_{least}"))
    return Reason("change_takes", names=changes, role=Reason(f"role_{least}"))
