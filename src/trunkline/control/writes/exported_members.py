"""Carries active members through files: an export has them in the field `active` of their lists."""

from collections.abc import Iterator, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    active_member,
    active_position,
    is_non_preemptive,
    member_names,
    moved_to,
    stored_member,
    with_cause,
)
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.exported_member import ExportedMember
from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.pool import Pool
from trunkline.errors import Problem
from trunkline.node.storage.unwritten_changes import SYSTEM_USER, lead_of
from trunkline.reasons.reason import Reason


def with_active_member(document: Document, config: Config) -> Document:
    """An object for an export. A list has its active member if it is on a standby, or has come back from one."""
    if not (type(document) is AccessDomain or type(document) is Pool):
        return document
    active = stored_member(document, config)
    member = active_member(document, config) if active else None
    if not (active and member and (active.returns or active_position(document, config))):
        return document
    exported = ExportedMember(member=member, returns=active.returns, is_ordered=active.is_ordered, by=SYSTEM_USER)
    return document.model_copy(update={"active": exported})


def lists_with_active_member(documents: Sequence[Document]) -> list[Owner]:
    """The lists that have the field `active`."""
    lists = (document for document in documents if type(document) is AccessDomain or type(document) is Pool)
    return [owner for owner in lists if owner.active]


def restored_members(lists: Sequence[Owner], before: Config, after: Config) -> Iterator[ActiveMember | Problem]:
    """The active members to take from the lists of a file, and warnings about those that clients would notice.

    A list that exists takes only a move that is later than its own, and from an export only on request. Without
    manual_failback, moves have no order.
    """
    for owner in lists:
        exported = owner.active
        if not (exported and is_non_preemptive(owner)):
            continue
        place = f"{owner.kind} {owner.key}"
        names = member_names(owner)
        if exported.member not in names:
            yield Problem(place, "active", Reason("not_a_member", given=exported.member, name=owner.key, names=names))
            continue
        active = moved_to(exported.member, owner, None).model_copy(update={"returns": exported.returns})
        active = with_cause(active, owner, after, is_ordered=exported.is_ordered)
        stored = stored_member(owner, after)
        if stored and lead_of(active, stored) <= 0:
            continue
        is_move = exported.member != (active_member(owner, after) or names[0])
        if exported.by and (owner.kind, owner.key) in before.documents:
            yield from [Problem(place, "active", Reason("operation_exported"))] if is_move else ()
            continue
        yield active
        if is_move:
            yield Problem(place, "active", Reason("active_member_restored", member=exported.member))
