"""Derives and validates a change. These steps write nothing, so a plan uses them too."""

import hashlib
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from trunkline.alerts.channels import channel_problems, with_apprise_urls
from trunkline.control.change import ConfigChange, Draft
from trunkline.control.roles import Principal
from trunkline.control.teams.handover import warn_of_handovers
from trunkline.control.teams.losses import warn_of_losses
from trunkline.control.teams.rights import authorise_team, refuse_foreign_secrets, refuse_former_keys
from trunkline.control.writes.authors import with_author
from trunkline.control.writes.exported_members import lists_with_active_member, restored_members
from trunkline.control.writes.former_names import warn_of_former_names
from trunkline.control.writes.hand_changes import (
    adopted_by_file,
    following_rename,
    noted_by_hand,
    oldest_beyond_limit,
    undone_by_file,
)
from trunkline.control.writes.lost_orders import lost_orders
from trunkline.control.writes.new_problems import find_new_problems
from trunkline.control.writes.server_comparison import compare_servers
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.drains.drain_tags import NO_REASON_YET
from trunkline.documents.drains.overlapping_drains import with_room_for
from trunkline.documents.drains.server_orders import inherited_orders, orders_of_deleted
from trunkline.documents.drains.site_orders import has_site_orders, inherited_from_sites
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF
from trunkline.documents.line_references import with_line_codes
from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.operations import is_exported
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.role import Role
from trunkline.documents.secrets import ignoring_new_secrets, without_secrets
from trunkline.documents.validation.databases import missing_modes, punished_checks
from trunkline.documents.validation.single_writer import second_writers
from trunkline.documents.validation.unstated import unstated_fields
from trunkline.documents.zones.serial import kept_serials, noted_deletions
from trunkline.errors import Conflict, DocumentError, Problem
from trunkline.impact.changes.safeguards import Safeguards, warn_of_fewer_partners
from trunkline.node.cluster import Cluster
from trunkline.reasons.reason import Reason
from trunkline.steering.following import followed_members


@dataclass(frozen=True)
class PreparedChange:
    """A change that has been derived from the configuration `before`, and validated."""

    before: Config
    after: Config
    """The configuration with the change. It still has the revision of `before`."""
    draft: Draft
    changed_keys: Sequence[Key]
    """The objects of the draft that differ from the stored ones."""
    lost_orders: Safeguards = field(default_factory=dict)

    @property
    def digest(self) -> str:
        """Identifies the objects that change, in their stored versions, and what becomes of them. A write of another
        object affects it only if this change then has another outcome."""
        keys = sorted({key for key in self.changed_keys if key[0] in SECTION_OF or key[0] == ActiveMember.kind})
        versions = [(key, self.before.revisions.get(key, 0), self._outcome(key)) for key in keys]
        return hashlib.sha256(repr(versions).encode()).hexdigest()[:32]

    def _outcome(self, key: Key) -> str | bool:
        """The content, if the node has derived it and it steers users. Otherwise only whether the object remains:
        orders have the time of their write, and other kinds have secrets."""
        document = self.after.documents.get(key)
        if isinstance(document, Address | Pool | AccessDomain | ActiveMember) and not self.draft.as_sent:
            return document.model_dump_json()
        return document is not None


def prepare(
    cluster: Cluster, change: ConfigChange, principal: Principal, present: Config, *, is_plan: bool = False
) -> PreparedChange:
    """Derives the change from the present configuration, and validates the result. Call it in a thread.

    Raises whatever `change.derive` raises, and also:

    - Conflict if the precondition is not met
    - the error from the draft's `refusal` if the result is invalid
    - DocumentError if an older node could not read the changed objects
    - Forbidden if the change affects objects that the principal's teams do not own
    """
    change.expected.require_of_store(present)
    draft = change.derive(present)
    is_for_all_names = change.covers_all and not (draft.as_sent or draft.warnings)  # or else it says what it leaves
    if exported := lists_with_active_member(draft.put):
        plain = {key_of(owner): owner.model_copy(update={"active": None}) for owner in exported}
        draft = replace(draft, put=[plain.get(key_of(document), document) for document in draft.put])
    draft = _with_authors(draft, present, principal)
    draft = replace(draft, put=with_line_codes(draft.put, present.lines))
    draft = _with_orders_of_servers(_with_apprise_urls(draft), present)
    draft = replace(draft, deleted=[*draft.deleted, *orders_of_deleted(present, draft.written, draft.deleted)])
    draft = _with_orders_of_sites(draft, present)
    if principal.role is Role.VIEWER:
        draft = _without_guesses(draft, present)
    changed = []
    changed_keys = []
    for document in draft.written:
        key = key_of(document)
        stored = present.documents.get(key)
        if stored is None or (document is not stored and document != stored):
            changed.append(document)
            changed_keys.append(key)
    changed_keys += draft.deleted
    after = present.changed(changed, draft.deleted, present.revision)

    # Rights are checked first: if the caller may not make the change, a list of its problems would only mislead.
    refuse_foreign_secrets(principal, draft.as_sent, present)
    assumed_keys = _planned_drains(changed, present) if is_plan else ()
    judged_keys = [key for key in changed_keys if key not in assumed_keys]
    authorise_team(principal, present, after, judged_keys, has_whole_zones=draft.has_whole_zones)
    if draft.former_owners:
        refuse_former_keys(principal, draft.put, draft.former_owners, present)

    keys_to_check = None if change.covers_all else changed_keys  # None checks all objects
    problems = find_new_problems(present, after, keys_to_check, draft.put)
    problems += _channel_problems(draft.put)
    problems += unstated_fields(draft.as_sent, present.documents)
    if not (problems or draft.is_renaming):
        problems += punished_checks(present, after, changed_keys)
    problems = problems or [*missing_modes(draft.as_sent, after), *second_writers(present, after, changed_keys)]
    if problems:
        raise draft.refusal(problems)
    if problems := list(cluster.unreadable_by_others(changed)):
        raise DocumentError(problems)
    change.expected.require_of_object(present)
    warnings = [*draft.warnings, *warn_of_handovers(present, after, changed_keys)]
    if not (draft.is_renaming or change.revision_only):
        warnings += warn_of_losses(present, after, changed_keys, principal.teams)
        warnings += compare_servers(present, after, changed_keys, is_for_all_names=is_for_all_names)
        warnings += warn_of_fewer_partners(present, after)
        warnings += warn_of_former_names(present, after, draft.deleted)
    stand_ins = {key_of(document) for document in changed if is_plan and _is_stand_in(document)}
    lost = lost_orders(
        present, after, (key for key in judged_keys if key not in stand_ins), principal.name, time.time()
    )
    if change.origin == "file":
        lost = {**lost, **undone_by_file(present, after, changed_keys)}
    draft = replace(draft, warnings=tuple(warnings))
    prepared = PreparedChange(present, after, draft, changed_keys, lost)
    if change.previewed and change.previewed != prepared.digest:
        raise Conflict(Reason("preview_outdated"))
    return _with_restored_members(_with_active_members(prepared), exported, principal)


def _is_stand_in(document: Document) -> bool:
    """Whether a preview only asks what happens while the address is out. The real order may have a tag or start later,
    so this drain says nothing about what it replaces."""
    return type(document) is Override and document.reason == NO_REASON_YET and not document.tag


def _with_active_members(prepared: PreparedChange) -> PreparedChange:
    """Adds the active members of new and changed lists to the same write, so that no node ever answers with another."""
    if not prepared.before.active_members:
        return prepared
    return _with_members(prepared, followed_members(prepared.before, prepared.after, prepared.changed_keys))


def _with_restored_members(prepared: PreparedChange, lists: Sequence[Owner], principal: Principal) -> PreparedChange:
    """Adds the active members that a file has in these lists."""
    if not lists:
        return prepared
    restored = list(restored_members(lists, prepared.before, prepared.after))
    members = [active for active in restored if isinstance(active, ActiveMember)]
    warnings = (*prepared.draft.warnings, *(problem for problem in restored if isinstance(problem, Problem)))
    keys = list(map(key_of, members))
    draft = replace(prepared.draft, warnings=warnings)
    prepared = _with_members(replace(prepared, draft=draft, changed_keys=[*prepared.changed_keys, *keys]), members)
    authorise_team(principal, prepared.before, prepared.after, keys)
    return prepared


def _with_members(prepared: PreparedChange, members: Sequence[ActiveMember]) -> PreparedChange:
    if not members:
        return prepared
    keys = set(map(key_of, members))
    others = [document for document in prepared.draft.carried_over if key_of(document) not in keys]
    deleted = [key for key in prepared.draft.deleted if key not in keys]
    draft = replace(prepared.draft, carried_over=[*others, *members], deleted=deleted)
    return replace(prepared, after=prepared.after.changed(members, (), prepared.after.revision), draft=draft)


def with_serials(prepared: PreparedChange) -> PreparedChange:
    """Adds internal objects to a change, so that the SOA serials of the changed zones increase."""
    serials, outdated_serials = kept_serials(prepared.before, prepared.after)
    deletions = noted_deletions(prepared.after, prepared.draft.deleted)
    return _with_internal(prepared, [*deletions, *serials], outdated_serials)


def with_origin(prepared: PreparedChange, change: ConfigChange, principal: Principal) -> PreparedChange:
    """Adds the internal objects that tell which values were set by hand."""
    before = prepared.before
    if change.origin == "file":
        is_everything = change.covers_all and prepared.draft.has_whole_zones and not principal.teams
        return _with_internal(prepared, *adopted_by_file(before, prepared.draft, is_everything=is_everything))
    if change.origin == "hand":
        note = noted_by_hand(before, prepared.after, prepared.changed_keys, principal.name, change.reason)
        if note:
            forgotten = oldest_beyond_limit(before)
            earlier = (other for other in following_rename(before, prepared.draft) if key_of(other) not in forgotten)
            return _with_internal(prepared, [note, *earlier], forgotten)
    return prepared


def _with_internal(prepared: PreparedChange, put: Sequence[Document], deleted: Sequence[Key]) -> PreparedChange:
    if not (put or deleted):
        return prepared
    draft = prepared.draft
    draft = replace(draft, carried_over=[*draft.carried_over, *put], deleted=[*draft.deleted, *deleted])
    return replace(prepared, after=prepared.after.changed(put, deleted, prepared.after.revision), draft=draft)


def key_of(document: Document) -> Key:
    """The kind and the key of an object."""
    return document.kind, document.key


def _planned_drains(documents: Iterable[Document], present: Config) -> set[Key]:
    """The drains that planned maintenance will make anyway. A plan may assume them, whoever owns the addresses."""
    drains = (document for document in documents if isinstance(document, Override) and document.state == "drain")
    planned = present.maintenance
    return {key_of(drain) for drain in drains if drain.name in planned and planned[drain.name].reason == drain.reason}


def _with_authors(draft: Draft, present: Config, principal: Principal) -> Draft:
    now = time.time()
    is_undo = draft.former_owners is not None
    has_only_orders = bool(draft.as_sent) and all(document.kind in OPERATIONS for document in draft.as_sent)
    sign = partial(with_author, config=present, by=principal.name, at=now, keeps_author=is_undo)
    put = [sign(new, is_order=has_only_orders and not is_exported(new)) for new in draft.put]
    if draft.as_sent:  # an undo restores an override as a whole
        # An override with a start time is no new order: it has been read from the node, and edited or exported.
        pairs = zip(draft.put, put, strict=True)
        orders = [signed for sent, signed in pairs if type(signed) is Override and not getattr(sent, "since", 0)]
        stored = {**present.overrides, **with_room_for(orders, present, now)}
        put = [_beside_other_drains(document, stored, now) for document in put]
    return replace(draft, put=put)


def _beside_other_drains(document: Document, stored: Mapping[str, Override], now: float) -> Document:
    if type(document) is not Override:
        return document
    signed = tuple(drain.model_copy(update={"by": document.by}) for drain in document.others)
    override = document.model_copy(update={"others": signed}) if signed else document
    return override.beside(stored.get(document.name), now)


def _with_orders_of_servers(draft: Draft, present: Config) -> Draft:
    """Adds the drains, maintenance and silences that new addresses take over from their servers."""
    has_orders = any(map(present.count, OPERATIONS))
    addresses = [document for document in draft.written if type(document) is Address] if has_orders else []
    if draft.former_owners is not None and addresses:  # an undo knows which orders its copies have missed
        in_service = {old.endpoint for name, old in present.addresses.items() if name not in present.overrides}
        addresses = [new for new in addresses if new.name in present.addresses or new.endpoint not in in_service]
    if draft.is_renaming or not addresses:
        return draft
    after = present.changed(draft.written, draft.deleted, present.revision)
    orders, warnings = inherited_orders(present, after, addresses)
    deleted = set(draft.deleted)
    carried_over = [*draft.carried_over, *(order for order in orders if key_of(order) not in deleted)]
    return replace(draft, carried_over=carried_over, warnings=(*draft.warnings, *warnings))


def _with_orders_of_sites(draft: Draft, present: Config) -> Draft:
    """Adds the drains and maintenance that machines take over from the sites that they join."""
    if draft.is_renaming or not has_site_orders(present):
        return draft
    kinds = {document.kind for document in draft.written} | {kind for kind, _ in draft.deleted}
    if kinds.isdisjoint([Address.kind, Pool.kind, AccessDomain.kind]):
        return draft
    after = present.changed(draft.written, draft.deleted, present.revision)
    orders, warnings = inherited_from_sites(present, after, time.time())
    keys = set(map(key_of, orders))
    put = [document for document in draft.put if key_of(document) not in keys]
    others = [document for document in draft.carried_over if key_of(document) not in keys]
    deleted = [key for key in draft.deleted if key not in keys]
    draft = replace(draft, put=put, carried_over=[*others, *orders], deleted=deleted)
    return replace(draft, warnings=(*draft.warnings, *warnings))


def _with_apprise_urls(draft: Draft) -> Draft:
    put = [with_apprise_urls(document) if type(document) is ContactGroup else document for document in draft.put]
    return replace(draft, put=put)


def _without_guesses(draft: Draft, present: Config) -> Draft:
    """Ignores the secrets that the caller has sent for stored objects, and says so. Otherwise a viewer's plan would
    show whether a guess is right."""
    with_secrets = (key_of(document) for document in draft.as_sent if without_secrets(document) != document)
    stored = {key: present.documents[key] for key in with_secrets if key in present.documents}
    put = [ignoring_new_secrets(sent, stored[key_of(sent)]) if key_of(sent) in stored else sent for sent in draft.put]
    warnings = (Problem(f"{kind} {name}", "", Reason("secrets_not_compared")) for kind, name in stored)
    return replace(draft, put=put, warnings=(*draft.warnings, *warnings))


def _channel_problems(documents: Iterable[Document]) -> list[Problem]:
    """The problems of channel URLs in contact groups. Only Apprise, the library that sends alerts, can find them."""
    groups = [document for document in documents if type(document) is ContactGroup]
    return [problem for group in groups for problem in channel_problems(group)]
