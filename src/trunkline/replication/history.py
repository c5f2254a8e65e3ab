"""What a primary does for its replicas: it sends them its documents and past writes, and executes their writes."""

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from weakref import WeakKeyDictionary

from trunkline.control.writes.new_problems import check_again, work_for
from trunkline.documents.node_documents import Promotion
from trunkline.errors import Conflict
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.diffs import DiffMismatch, diffed_keys, stored_texts, whole_request, with_diffs
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import Copy, DiffChange, DiffRequest, SentWrite, WriteRequest, digest_of
from trunkline.runtime.threads import off_loop
from trunkline.store.contract import Body, Edit, Recheck, Revision, Store, StoredChange, UsedToken, Write
from trunkline.store.edits import require_document_revision
from trunkline.store.json_object import JsonObject
from trunkline.store.sqlite.store import SqliteStore
from trunkline.store.text_diff import diff_of
from trunkline.store.text_parts import LARGE_TEXT_LENGTH

MAX_PROMOTIONS = 100
"""The most promotions in one response."""

MAX_WRITES = 100
"""The most writes in one response."""

MAX_RESPONSE_BYTES = 2_000_000
"""The maximum total size of the documents in one response with writes."""

DIFF_COST_BYTES = 200_000
"""Towards MAX_RESPONSE_BYTES, each diff counts as its length plus this many bytes. A diff is short, but computing the
digest of its whole object takes time."""

MAX_CHANGES = 2000
"""The most changed objects in one response of `earlier_writes`."""

MAX_KEYS = 2000
"""The most idempotency keys in a response that has documents or writes."""

MAX_IDLE_KEYS = 20
"""The most idempotency keys in one response without writes."""

_confirmed: WeakKeyDictionary[Store, tuple[Write, str]] = WeakKeyDictionary()
"""For each store: the summary and the digest of the last write of several objects that `is_known` has confirmed. Each
replica asks again every two seconds, and an import may have thousands of objects."""


async def copy_of(store: Store) -> Copy:
    """All current documents and the last write."""
    contents = await store.read()
    last_writes = await store.history(limit=1, before=contents.revision + 1)
    used_keys = await store.newest_used_keys(MAX_KEYS) if isinstance(store, SqliteStore | ReplicatedStore) else ()
    return Copy(contents, last_writes[0] if last_writes else None, used_keys)


async def used_tokens(store: Store, after: Revision, writes: Sequence[SentWrite]) -> tuple[UsedToken, ...]:
    """The idempotency keys for a replica that gets the `writes` after the revision `after`.

    The keys of revision `after` itself are included. A write that changes nothing uses a key but creates no revision,
    so that revision may have gained keys since the replica got it.
    """
    if not isinstance(store, SqliteStore | ReplicatedStore):
        return ()
    if not writes:
        return await store.used_keys_between(after, after, MAX_IDLE_KEYS)
    return await store.used_keys_between(after, writes[-1].revision, MAX_KEYS)


async def is_known(store: Store, revision: Revision, digest: str) -> bool:
    """Whether the history still contains the write with this revision and digest. Raises Conflict if the store has a
    different write of that revision, or has not reached the revision."""
    newest = await store.revision()
    if revision > newest:
        raise older_source(newest, revision)
    if revision == 0:
        return True
    summary = await _write_of(store, revision, changes=1)
    if summary is None:
        return False
    if _confirmed.get(store) == (summary, digest):
        return True
    stored_write = await _write_of(store, revision) if summary.left_out else summary
    if stored_write is None:
        return False
    stored_digest = await off_loop(partial(digest_of, stored_write), work_for(stored_write.changes))
    if stored_digest != digest:
        raise Conflict(Reason("source_has_others", revision=revision))
    if summary.left_out:
        _confirmed[store] = summary, digest
    return True


async def _write_of(store: Store, revision: Revision, changes: int | None = None) -> Write | None:
    writes = await store.history(limit=1, before=revision + 1, changes=changes)
    return writes[0] if writes and writes[0].revision == revision else None


async def earlier_writes(store: Store, before: Revision, *, diffs: bool = False) -> tuple[SentWrite, ...]:
    """The last writes before a revision, newest first. They stay within MAX_WRITES, MAX_CHANGES and MAX_RESPONSE_BYTES,
    except that the first write is returned whatever its size."""
    # The summaries have only one change each. They are cheap to read, and show how many whole writes fit.
    summaries = await store.history(limit=MAX_WRITES, before=before, changes=1)
    change_counts = (len(write.changes) + write.left_out for write in summaries)
    write_count = _count_within(change_counts, MAX_CHANGES)
    writes: list[SentWrite] = []
    size = 0
    for write in await store.history(limit=write_count, before=before):
        sent = await _with_diffs(write) if diffs else write
        size += _size_of(sent)
        if writes and size > MAX_RESPONSE_BYTES:
            break
        writes.append(sent)
    return tuple(writes)


def _count_within(sizes: Iterable[int], limit: int) -> int:
    """How many of the first `sizes` fit into `limit` together. The result is at least 1, even if none fits."""
    count = 0
    total = 0
    for size in sizes:
        total += size
        if total > limit:
            break
        count += 1
    return max(count, 1)


async def promotions(store: Store) -> tuple[Write, ...]:
    """The writes that made a node the primary, with all their changes, oldest first."""
    writes: list[Write] = []
    for promotion in reversed(await store.history(kind=Promotion.kind, limit=MAX_PROMOTIONS)):
        writes.extend(await store.history(limit=1, before=promotion.revision + 1))
    return tuple(writes)


def older_source(source_revision: Revision, replica_revision: Revision) -> Conflict:
    """The error for a replica that has a later revision than the node that it follows."""
    return Conflict(Reason("source_is_older", found=source_revision, revision=replica_revision))


async def next_writes(store: Store, after: Revision, *, diffs: bool = False) -> tuple[SentWrite, ...]:
    """The writes after a revision. They stay within MAX_WRITES and MAX_RESPONSE_BYTES, except that the first write is
    returned whatever its size. Responses are small, so that a replica loses little if its slow connection breaks."""
    count = min(await store.revision() - after, MAX_WRITES)
    watch = store.watch(after)
    writes: list[SentWrite] = []
    size = 0
    for _ in range(count):
        write = await anext(watch)
        sent = await _with_diffs(write) if diffs else write
        if isinstance(sent, Write):
            sent = replace(sent, changes=tuple(map(_without_large_before, sent.changes)))
        size += _size_of(sent)
        if writes and size > MAX_RESPONSE_BYTES:
            break
        writes.append(sent)
    return tuple(writes)


async def _with_diffs(write: Write) -> SentWrite:
    return await off_loop(partial(with_diffs, write), work_for(write.changes))


def _without_large_before(change: StoredChange) -> StoredChange:
    """Leaves out the former version of a large object, because the replica has that version itself."""
    is_large = diff_of(change) is not None or _text_length(change.before) >= LARGE_TEXT_LENGTH
    return replace(change, before={}) if is_large else change


def _size_of(write: SentWrite) -> int:
    """What a write counts towards MAX_RESPONSE_BYTES."""
    size = 0
    for change in write.changes:
        if isinstance(change, DiffChange):
            size += DIFF_COST_BYTES + sum(len(step.before) + len(step.after) for step in change.diff)
        else:
            size += _text_length(change.before) + _text_length(change.after)
    return size


def _text_length(body: Body | None) -> int:
    return len(body.text) if isinstance(body, JsonObject) else 0


async def apply_request_diffs(node: Node, sent: DiffRequest) -> WriteRequest:
    """The request of a replica, with whole objects in place of its diffs.

    If a diff does not fit the stored text, this raises one of two errors: Conflict if another write has changed one of
    the objects, and otherwise DiffMismatch, after which the replica sends whole objects.
    """
    store = node.store
    if not isinstance(store, ReplicatedStore):
        raise DiffMismatch(Reason("diffs_unsupported"))
    texts = await stored_texts(store.local, diffed_keys(sent.edits_with_diffs))
    try:
        return await asyncio.to_thread(whole_request, sent, texts)
    except DiffMismatch:
        key = sent.request.token
        is_repeated = key is not None and await store.written_with(key) is not None
        if not is_repeated:
            for edit in sent.edits_with_diffs:
                expectation = Edit(edit.kind, edit.key, body=None, expected=edit.expected)
                stored_revision = node.stored.revisions.get((edit.kind, edit.key), 0)
                require_document_revision(expectation, stored_revision)
        raise


async def write_for_other(node: Node, request: WriteRequest) -> Revision:
    """Makes the write of another node. Raises Conflict if it does not fit this node's documents, which may be newer."""
    async with node.storage.writing.for_other_node():
        expected = request.expected
        recheck = recheck_of(node, request)
        if recheck and not (request.token and await node.store.written_with(request.token)):
            newest = await node.store.revision()
            if newest != expected:  # otherwise the sender's check still holds; checking a large zone may take long
                expected = await recheck.run(newest)
        revision = await node.store.write(
            request.edits,
            by=request.by,
            why=request.why,
            at=request.at,
            expected=expected,
            idempotency_key=request.token,
            recheck=recheck,
        )
        await node.answers.revisions.wait_for(revision, published=False)
    return revision


def recheck_of(node: Node, request: WriteRequest) -> Recheck | None:
    """How to check the write of another node against newer writes; None if its sender allows none."""
    if request.judged and request.expected is not None:
        return Recheck(partial(check_again, node, request.edits, judged_at=request.expected), is_judged=True)
    return Recheck(partial(check_again, node, request.edits)) if request.rechecked else None
