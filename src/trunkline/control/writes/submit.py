"""Every request changes the configuration by this path.

    derive ──► validate ──► authorise ──► write ──► wait until the engine answers from it
      ▲                                     │
      └──── another node was faster ────────┘

The rights of teams depend on each object, and plans need them too, so `prepare` checks them.

The `Guard` judges harm after a change is authorised. A change that may do harm is written only if no other such
write came in between. If the guard needs no trial, the change is tried after its write.

Asking the other nodes for their newest writes ("catching up") takes a request to another machine. So the first attempt
uses the configuration that this node has, and the node catches up only if that attempt fails or changes nothing.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AbstractAsyncContextManager, nullcontext, suppress
from dataclasses import replace
from functools import partial

from trunkline.control.change import NO_PRECONDITION, ConfigChange
from trunkline.control.present import present_without_queries, with_learned_capacities
from trunkline.control.roles import Principal, authorise, is_owned, name_documents
from trunkline.control.teams.rights import authorise_team
from trunkline.control.writes.differences import document_changes, written_changes
from trunkline.control.writes.guard import Guard, NeedsTrial
from trunkline.control.writes.new_problems import check_again, work_for
from trunkline.control.writes.plan import with_consequences, with_lookups
from trunkline.control.writes.prepare import PreparedChange, key_of, prepare, with_origin, with_serials
from trunkline.control.writes.trial import Trial
from trunkline.control.writes.warnings import find_warnings, warn_of_internal_ips, warn_of_unresolved_hosts
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ActiveMember, HandChange
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.settings import Settings
from trunkline.documents.token import Token
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, NotReady, Problem, StoreUnreadable, TrunklineError
from trunkline.impact.load.counted import Counted
from trunkline.impact.present import Present
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import ApplyResult, DocumentChange
from trunkline.runtime.audit import Entry, audited
from trunkline.runtime.deadline import deadline
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Edit, Recheck, Revision, Write
from trunkline.store.document_codec import edit_of

RETRY_TIMEOUT = 20.0
"""Seconds after which a change that keeps conflicting with the writes of other nodes fails."""

URGENT_TIMEOUT = 0.6
"""Seconds that an override waits for the store before it takes effect without it."""

SECONDS_PER_OBJECT = 0.002
"""Added to the waits for the store and the engine, because a healthy node also needs longer for a large change."""

ORDERED_TIMEOUT = 5.0
"""Seconds that a sign-in, a revocation or an override with a guard waits for the store before it takes effect
without it. They wait longer than other overrides, because only the store can order them against simultaneous ones."""

PUBLISH_TIMEOUT = 10.0
"""Seconds that a change waits until the engine answers from it. The change is already stored when this wait begins.
If it ends too soon, the answers are compiled a second time, to find the harm."""

MAX_PUBLISH_TIMEOUT = 120.0
"""The longest wait for a large change. Commands wait 300 s for the whole response."""

KINDS_WRITTEN_AS_SENT = frozenset(
    model.kind for model in (Address, Pool, AccessDomain, CustomLine, Location, Settings)
).union(OPERATIONS)
"""Kinds whose objects may overwrite a newer stored version. Objects of other kinds keep parts of the stored version,
such as secrets, so they must be derived from the newest one."""


async def submit(node: Node, change: ConfigChange, principal: Principal) -> ApplyResult:
    """Makes the whole change or none of it, and returns when the engine answers from the new configuration.

    Raises what `prepare` raises, Forbidden if the principal may not change these objects, Conflict if other nodes keep
    changing them, and StoreUnreadable.
    """
    with audited() as entry:
        principal.sign(entry)
        entry.why = change.reason or None
        return await _submit(node, change, principal, entry)


async def _submit(node: Node, change: ConfigChange, principal: Principal, entry: Entry) -> ApplyResult:
    submission = _Submission(node, change, principal, entry)
    if change.revision_only:
        return await submission.store()
    earlier = _present_if_published(node)
    result = await submission.store()
    if node.ready and not result.published:
        seconds = _publish_timeout(submission.prepared)
        result = replace(result, published=await node.answers.revisions.wait_for(result.revision, within=seconds))
    if not _warns_first(change, result.documents):
        result = await submission.with_warnings(result, node.stored)
    prepared = submission.prepared
    foreseen = submission.guard.foreseen if submission.guard else None
    if foreseen:
        earlier = foreseen.present
    elif earlier and prepared:  # a node that waits for a rollout has not looked up the new hosts
        earlier = await with_lookups(earlier, node, prepared)
    resolutions = node.monitoring.hosts.resolutions.with_further(earlier.new_hosts if earlier else {})
    if resolutions.hosts:
        unresolved = warn_of_unresolved_hosts(node.stored, resolutions, result.documents)
        internal = warn_of_internal_ips(node.stored, node.monitoring.hosts.internal_ips, result.documents)
        result = replace(result, warnings=(*result.warnings, *unresolved, *internal))
    if earlier and prepared and result.documents and not foreseen:
        counted = submission.counted or await asyncio.to_thread(node.traffic.queries.read)
        earlier = replace(earlier, counted=counted)
        if change.wants_plan:
            earlier = await with_learned_capacities(earlier, node)
    if prepared and result.documents:
        trial = (submission.guard and submission.guard.trial) or Trial(node, change, principal, can_stop=False)
        transitions = foreseen.transitions if foreseen else ()
        result = await with_consequences(
            result,
            prepared,
            earlier,
            node,
            trial,
            transitions,
            wants_plan=change.wants_plan,
            object_warnings=submission.object_warnings,
        )
    return replace(result, undoable=change.is_undoable and submission.is_stored and bool(result.documents))


def _publish_timeout(prepared: PreparedChange | None) -> float:
    """Each record set of a zone counts as an object."""
    changed = map(prepared.after.documents.get, prepared.changed_keys) if prepared else ()
    size = sum(len(document.records) if type(document) is Zone else 1 for document in changed)
    return min(PUBLISH_TIMEOUT + SECONDS_PER_OBJECT * size, MAX_PUBLISH_TIMEOUT)


def _present_if_published(node: Node) -> Present | None:
    """The answers and health checks. None before the first publication, even if a saved snapshot answers."""
    try:
        return present_without_queries(node)
    except NotReady:
        return None


async def wait_for_unknown_revision(node: Node, revision: Revision) -> None:
    """Catches up with the other nodes if this node lacks that revision: the client may have read it at another node."""
    if revision > node.stored.revision:
        with suppress(StoreUnreadable):
            await catch_up(node)


class _Submission:
    """One change on its way into the store."""

    def __init__(self, node: Node, change: ConfigChange, principal: Principal, entry: Entry) -> None:
        self._node = node
        self._entry = entry
        # A team's rights, and harm, depend on the stored versions. So such a change must not overwrite a version that
        # this node has not seen yet.
        self._change = replace(change, overwrites=False) if principal.teams or change.consent else change
        self._principal = principal
        self.guard = Guard(node, change, principal, change.consent) if change.consent else None
        self.prepared: PreparedChange | None = None
        """The change of the latest attempt, once it is valid and authorised."""
        self.counted: Counted | None = None
        """The queries before the write, if they had to be read then."""
        self.object_warnings: Sequence[Problem] | None = None
        """What `with_warnings` has added last."""
        self.is_stored = True
        """False if the change has taken effect without the store, and so has no revision of its own yet."""
        self._has_caught_up = False
        """Whether the node has asked the other nodes for their newest writes since the request arrived."""

    async def store(self) -> ApplyResult:
        """Stores the change, after its trial if the guard needs one."""
        return await self._with_trials(self._store)

    async def _with_trials[T](self, step: Callable[[], Awaitable[T]]) -> T:
        """Repeats the step after each trial that the guard asks for."""
        while True:
            try:
                return await step()
            except NeedsTrial as need:
                assert self.guard
                await self.guard.try_out(need)
                self._has_caught_up = False

    async def _store(self) -> ApplyResult:
        """If the store fails, the change takes effect only if it consists of overrides, or is an urgent change of
        tokens."""
        try:
            async with self._deadline_if_urgent():
                return await self._write_with_retries()
        except StoreUnreadable as failure:
            prepared = self.prepared
            if prepared is None and self._is_urgent():
                prepared = await self._with_trials(lambda: self._prepare(self._node.stored))
                self.prepared = prepared
            if prepared is None or not self._works_without_store(prepared):
                raise
            while self.guard and prepared.before is not self._node.stored:  # no lock orders these
                prepared = await self._with_trials(lambda: self._prepare(self._node.stored))
                self.prepared = prepared
            self.is_stored = False
            if _has_only(Token.kind, prepared):
                return await self._change_tokens_without_store(prepared)
            return await self._override_without_store(prepared, failure)

    def _works_without_store(self, prepared: PreparedChange) -> bool:
        if _has_only(Token.kind, prepared):
            # A process that hands the store over is about to end, and the change would end with it.
            return self._change.is_urgent and not self._node.storage.documents.is_used_elsewhere
        return _has_only(Override.kind, prepared)

    @property
    def _is_judged(self) -> bool:
        """Whether the guard has let the latest attempt pass because of the rest of the configuration."""
        return bool(self.guard and self.guard.foreseen)

    def _is_urgent(self) -> bool:
        """Whether the change may bypass a slow store. It may not if it has a precondition, which needs the store."""
        return self._change.is_urgent and self._change.expected == NO_PRECONDITION

    def _deadline_if_urgent(self) -> AbstractAsyncContextManager[None]:
        if not self._is_urgent():
            return nullcontext()
        needs_order = self._change.revision_only or self.guard
        seconds = ORDERED_TIMEOUT if needs_order else URGENT_TIMEOUT
        seconds += SECONDS_PER_OBJECT * self._change.size
        return deadline(seconds, lambda: StoreUnreadable(self._node.storage.documents.cause_of_delay()))

    async def _write_with_retries(self) -> ApplyResult:
        """Repeats a change that other nodes keep overtaking. Between its turns, the waiting changes are made."""
        give_up_at = time.monotonic() + RETRY_TIMEOUT
        lock = self._node.storage.writing
        while True:
            async with lock if self._is_urgent() else lock.for_client():
                if result := await self._write_unless_overtaken():
                    return result
            if self.prepared and time.monotonic() > give_up_at:
                raise _contested(self.prepared, self._node.stored)

    async def _write_unless_overtaken(self) -> ApplyResult | None:
        """Attempts the change. Returns None if another node was faster although this node had caught up.

        If the attempt fails or writes nothing, catches up with the other nodes. If those nodes had newer writes, makes
        another attempt. `first_result` is the result of an earlier request with the same idempotency key.
        """
        needs_newest = self._change.covers_all or self._has_caught_up
        if needs_newest and (first_result := await self._catch_up_and_find_first_result()):
            return first_result
        while True:
            revision = self._node.stored.revision
            try:
                result = await self._attempt()
            except StoreUnreadable:
                raise
            except TrunklineError:
                is_refused = self.prepared is None
                was_current = self._has_caught_up
                if was_current and is_refused:
                    raise
                # A repeated request often looks invalid, because the first request has already made the change.
                if first_result := await self._catch_up_and_find_first_result():
                    return first_result
                if self._node.stored.revision == revision:  # no newer writes, so another attempt would fail too
                    raise
                if was_current:
                    return None
            else:
                if self._has_caught_up or result.revision > revision:
                    return result
                # Nothing was written: the request is repeated, or it changes nothing that this node knows of.
                if first_result := await self._catch_up_and_find_first_result():
                    return first_result
                if self._node.stored.revision == revision:
                    return result

    async def _attempt(self) -> ApplyResult:
        """Makes the change from the configuration that this node has now."""
        self.prepared = None
        prepared = await self._prepare(self._node.stored)
        self.prepared = prepared
        if _has_only(Override.kind, prepared) or _has_only(Token.kind, prepared):
            self._node.storage.documents.require_written(_keys_of(prepared))
        result = await self._describe(prepared)
        if _warns_first(self._change, result.documents):
            result = await self.with_warnings(result, prepared.after)
        await self._read_counters_at_risk(prepared)
        revision = await self._write(prepared)
        self._entry.name_objects(prepared.changed_keys)
        self._entry.revision = revision if prepared.changed_keys else None
        await self._node.answers.revisions.wait_for(revision, published=False)
        # If nothing changed, the result keeps the revision that the change was compared with. A later revision might
        # contain writes of other nodes, for which "no changes" is not true.
        is_written = prepared.changed_keys or prepared.after.hand_changes is not prepared.before.hand_changes
        return replace(result, revision=revision) if is_written else result

    async def with_warnings(self, result: ApplyResult, config: Config) -> ApplyResult:
        """Adds the warnings about the changed objects. `config` has the change."""
        if not result.documents:
            return result
        self.object_warnings = await asyncio.to_thread(find_warnings, config, self._node.table, result.documents)
        return replace(result, warnings=(*result.warnings, *self.object_warnings))

    async def _read_counters_at_risk(self, prepared: PreparedChange) -> None:
        """Reads the counters if an access domain changes, because the engine forgets those of a name that it no longer
        steers. Other changes do not wait for the reading, whose time grows with the number of names."""
        changes_access_domain = any(kind == AccessDomain.kind for kind, _ in prepared.changed_keys)
        if changes_access_domain and self._node.ready and not (self._change.revision_only or self._is_judged):
            self.counted = await asyncio.to_thread(self._node.traffic.queries.read)

    def _derive_validate_authorise(self, present: Config) -> PreparedChange:
        prepared = prepare(self._node.cluster, self._change, self._principal, present)
        authorise(self._principal, prepared.changed_keys)
        return with_origin(with_serials(prepared), self._change, self._principal)

    async def _prepare(self, present: Config) -> PreparedChange:
        prepared = await asyncio.to_thread(self._derive_validate_authorise, present)
        if self.guard:
            await self.guard.judge(prepared)
        return prepared

    async def _describe(self, prepared: PreparedChange) -> ApplyResult:
        """The result of the change, as far as it is known before the write."""
        result = ApplyResult(prepared.before.revision, (), published=False, warnings=prepared.draft.warnings)
        if self._change.revision_only:
            return result
        changes = await off_loop(partial(document_changes, prepared.before, prepared.after), _size_of(prepared))
        sets_member = any(kind == ActiveMember.kind for kind, _ in prepared.changed_keys)
        return replace(result, documents=changes, sets_active_member=sets_member)

    async def _write(self, prepared: PreparedChange) -> Revision:
        """Raises Conflict if the change conflicts with writes of other nodes, which can happen because the lock
        `node.storage.writing` covers only this node.

        Unchanged objects are written too, because the store may have a newer version than this node. If they are many,
        they are first left out, on the condition that the store has no newer write at all.
        """
        change = self._change
        size = _size_of(prepared)
        write = partial(
            self._node.storage.documents.write,
            candidate=prepared.after,
            by=self._principal.name,
            why=change.reason,
            idempotency_key=change.idempotency_key,
        )
        if len(prepared.draft.put) - len(prepared.changed_keys) > MAX_OBJECTS_IN_LOOP:
            edits = await off_loop(lambda: _edits(change, _without_unchanged(prepared)), size)
            with suppress(Conflict):
                return await write(edits)
        edits = await off_loop(partial(_edits, change, prepared), size)
        if change.revision_only and not edits:
            # Nothing is written. The change may be empty only because this node lacks newer writes, and an empty write
            # would use up the idempotency key that the next attempt needs.
            return await self._node.store.catch_up()
        # Any newer write of another node is a conflict in two cases: the client expects a certain revision of the
        # store, or the change may be empty only because this node lacks that write.
        may_be_outdated = not edits and not self._has_caught_up
        if change.expected.store_revision is not None or may_be_outdated:
            return await write(edits)
        judged_at = prepared.before.revision if self._is_judged else None
        return await write(edits, recheck=Recheck(partial(self._check_again, edits, judged_at), self._is_judged))

    async def _check_again(self, edits: Sequence[Edit], judged_at: Revision | None, revision: Revision) -> Revision:
        """Checks the edits against the newer writes of other nodes, which may also have changed who owns what."""
        checked_revision = await check_again(self._node, edits, revision, judged_at)
        if self._principal.teams and self.prepared:
            present = self._node.stored
            draft = self.prepared.draft
            after = present.changed(draft.written, draft.deleted, present.revision)
            await asyncio.to_thread(authorise_team, self._principal, present, after, self.prepared.changed_keys)
        return checked_revision

    async def _catch_up_and_find_first_result(self) -> ApplyResult | None:
        """The result of an earlier request with the same idempotency key, at any node; None if there was none.

        Raises Conflict if the key was used for another request. If the store cannot be read, the result is None, and
        the following write reports the failure.
        """
        self._has_caught_up = True
        try:
            await catch_up(self._node)
            write = await self._first_write()
        except StoreUnreadable:
            return None
        if write is None:
            return None
        changes = () if self._change.revision_only else await asyncio.to_thread(written_changes, write)
        warnings = self.prepared.draft.warnings if self.prepared else ()
        return ApplyResult(write.revision, changes, published=False, warnings=warnings)

    async def _first_write(self) -> Write | None:
        key = self._change.idempotency_key
        return await self._node.store.written_with(key) if key else None

    async def _override_without_store(self, prepared: PreparedChange, failure: StoreUnreadable) -> ApplyResult:
        """Applies overrides without the store: in an outage a server must be taken out at once.

        The node passes them on to the other nodes, and they are written when the store works again.
        """
        node = self._node
        overrides = prepared.draft.written
        if self._principal.teams:  # an unchanged override may be another team's, and would replace a newer one later
            overrides = [override for override in overrides if is_owned(override, self._principal.teams, node.stored)]
        await self._apply_without_store(overrides, prepared)
        is_published = await node.answers.revisions.wait_until_published(node.allowed, within=PUBLISH_TIMEOUT)
        reason = Reason("override_not_stored", error=reason_of(failure))
        warnings = tuple(Problem(f"{kind} {name}", "", reason) for kind, name in sorted(_keys_of(prepared)))
        changes = document_changes(prepared.before, prepared.after)
        return ApplyResult(node.stored.revision, changes, is_published, warnings)

    async def _change_tokens_without_store(self, prepared: PreparedChange) -> ApplyResult:
        """Applies a sign-in or a revocation in the same way: in an outage the person on call needs a token."""
        await self._apply_without_store(prepared.draft.put, prepared)
        return ApplyResult(self._node.stored.revision, (), published=False)

    async def _apply_without_store(self, put: Sequence[Document], prepared: PreparedChange) -> None:
        await self._node.storage.documents.change_without_store(
            put, prepared.draft.deleted, by=self._principal.name, why=self._change.reason
        )
        self._entry.name_objects(prepared.changed_keys)


async def catch_up(node: Node) -> None:
    """Waits until this node has all earlier writes, also those made at other nodes. Raises StoreUnreadable."""
    await node.answers.revisions.wait_for(await node.store.catch_up(), published=False)


def _contested(prepared: PreparedChange, present: Config) -> Conflict:
    """Names no object if the change depends on all of them, as one that refuses harm does."""
    keys = [key for key in _keys_of(prepared) if present.revisions.get(key) != prepared.before.revisions.get(key)]
    return Conflict(Reason("change_contested", names=name_documents(keys) or None))


def _edits(change: ConfigChange, prepared: PreparedChange) -> list[Edit]:
    """The edits for the store.

    Each edit expects its object to still have the revision from which the edit was derived, so that no change of
    another node is lost. The exception is a change that overwrites objects, whatever their revision.
    """
    overwrites = change.overwrites and change.expected.key is None and not change.previewed
    overwritten_kinds = KINDS_WRITTEN_AS_SENT if overwrites else frozenset()
    revisions = prepared.before.revisions
    edits = []
    for document in prepared.draft.written:
        expected = None if document.kind in overwritten_kinds else revisions.get(key_of(document), 0)
        edits.append(edit_of(document, expected))
    for kind, name in prepared.draft.deleted:
        # Simultaneous writes delete the same oldest HandChange, which is no conflict.
        expected = None if kind in overwritten_kinds or kind == HandChange.kind else revisions.get((kind, name), 0)
        edits.append(Edit(kind, name, body=None, expected=expected))
    return sorted(edits, key=lambda edit: edit.kind == HandChange.kind)  # the history shows the first ones


def _without_unchanged(prepared: PreparedChange) -> PreparedChange:
    """Only for the numerous kinds. Others, such as overrides, may be in effect although the store lacks them."""
    changed = set(prepared.changed_keys)
    numerous = (Address, Pool, AccessDomain)
    put = [document for document in prepared.draft.put if type(document) not in numerous or key_of(document) in changed]
    return replace(prepared, draft=replace(prepared.draft, put=put))


def _keys_of(prepared: PreparedChange) -> list[Key]:
    return [*map(key_of, prepared.draft.written), *prepared.draft.deleted]


def _has_only(wanted_kind: str, prepared: PreparedChange) -> bool:
    return {kind for kind, _ in _keys_of(prepared)} == {wanted_kind}


def _size_of(prepared: PreparedChange) -> int:
    return work_for(prepared.draft.written) + len(prepared.draft.deleted)


def _warns_first(change: ConfigChange, changes: Sequence[DocumentChange]) -> bool:
    """Whether the node looks for warnings before the write, or else after publishing.

    A small or urgent change is published first, so that the search for warnings does not delay it. For another change,
    a search after publishing would be several times as slow, because the health checks of new servers run then. A
    search during the write would not help either: its thread and the store's thread would take turns so often that the
    total time increases.
    """
    return not change.is_urgent and len(changes) > MAX_OBJECTS_IN_LOOP
