"""What a primary does for its replicas: reads documents and writes from its store, and makes their writes."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import accumulate, takewhile

from trunkline.control.documents.new_problems import check_again
from trunkline.documents.node_documents import Promotion
from trunkline.errors import Conflict
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import Copy, WriteRequest, digest_of
from trunkline.store.contract import Body, Revision, Store, StoredChange, UsedToken, Write
from trunkline.store.json_object import JsonObject
from trunkline.store.sqlite import SqliteStore
from trunkline.store.text_diff import diff_of
from trunkline.store.text_parts import LARGE_TEXT_LENGTH

MAX_PROMOTIONS = 100

AT_ONCE = 100
"""Maximum number of writes in one response."""


MAX_BYTES = 2_000_000
"""Of the documents in one response with writes."""

MAX_CHANGES = 2000
"""Changes in one response with earlier writes."""


MAX_TOKENS, FEW_TOKENS = 2000, 20
"""Client tokens in one response: with documents or writes, and without."""


async def copy_of(store: Store) -> Copy:
    """All current documents and the last write."""
    contents = await store.read()
    last = await store.history(limit=1, before=contents.revision + 1)
    tokens = await store.newest_tokens(MAX_TOKENS) if isinstance(store, SqliteStore | ReplicatedStore) else ()
    return Copy(contents, last[0] if last else None, tokens)


async def used_tokens(store: Store, after: Revision, writes: Sequence[Write]) -> tuple[UsedToken, ...]:
    """The client tokens for a replica that gets these writes after that revision. It already has some of those used at
    that revision, but perhaps not all: writes without effect make no new one."""
    if not isinstance(store, SqliteStore | ReplicatedStore):
        return ()
    last = writes[-1].revision if writes else after
    return await store.tokens_between(after, last, MAX_TOKENS if writes else FEW_TOKENS)


async def is_known(store: Store, revision: Revision, digest: str) -> bool:
    """Whether the history still contains that write. Raises Conflict if the write of that revision is another one."""
    if revision > (present := await store.revision()):
        raise older_source(present, revision)
    if revision == 0:
        return True
    found = [one for one in await store.history(limit=1, before=revision + 1) if one.revision == revision]
    if found and digest_of(found[0]) != digest:
        raise Conflict(Reason("source_has_others", revision=revision))
    return bool(found)


async def earlier_writes(store: Store, before: Revision) -> tuple[Write, ...]:
    """The last writes before that revision, newest first: at most AT_ONCE, and no more than have MAX_CHANGES and
    MAX_BYTES in all, unless a single one has more."""
    counted = await store.history(limit=AT_ONCE, before=before, changes=1)
    sizes = accumulate(len(one.changes) + one.left_out for one in counted)
    found = await store.history(limit=max(sum(size <= MAX_CHANGES for size in sizes), 1), before=before)
    fitting = takewhile(lambda size: size <= MAX_BYTES, accumulate(map(_size_of, found)))
    return found[: max(len([*fitting]), 1)]


async def promotions(store: Store) -> tuple[Write, ...]:
    """The writes that made a node the primary, with all their changes, oldest first."""
    found = await store.history(kind=Promotion.kind, limit=MAX_PROMOTIONS)
    return tuple([(await store.history(limit=1, before=one.revision + 1))[0] for one in reversed(found)])


def older_source(found: Revision, revision: Revision) -> Conflict:
    """The error for a replica at `revision` that follows a node at an earlier one."""
    return Conflict(Reason("source_is_older", found=found, revision=revision))


async def next_writes(store: Store, after: Revision) -> tuple[Write, ...]:
    """The writes after that revision: at most AT_ONCE, and of at most MAX_BYTES unless a single one has more. A slow
    connection then keeps what it has transferred."""
    count = min(await store.revision() - after, AT_ONCE)
    watch: AsyncIterator[Write] = store.watch(after)
    found: list[Write] = []
    size = 0
    for _ in range(count):
        write = await anext(watch)
        write = replace(write, changes=tuple(map(_without_large_before, write.changes)))
        size += _size_of(write)
        if found and size > MAX_BYTES:
            break
        found.append(write)
    return tuple(found)


def _without_large_before(change: StoredChange) -> StoredChange:
    """A replica has the former version itself."""
    is_large = diff_of(change) is not None or _size(change.before) >= LARGE_TEXT_LENGTH
    return replace(change, before={}) if is_large else change


def _size_of(write: Write) -> int:
    return sum(_size(one.before) + _size(one.after) for one in write.changes)


def _size(body: Body | None) -> int:
    return len(body.text) if isinstance(body, JsonObject) else 0


async def write_for_other(node: Node, asked: WriteRequest) -> Revision:
    """Makes the write. Raises Conflict if it does not fit the documents, which may be newer than those at that node."""
    async with node.writing:
        expected = asked.expected
        recheck = partial(check_again, node, asked.edits) if asked.rechecked else None
        if recheck and not (asked.token and await node.store.written_with(asked.token)):
            newest = await node.store.revision()
            expected = newest if newest == expected else await recheck(newest)  # it may take long for a large zone
        revision = await node.store.write(
            asked.edits, by=asked.by, why=asked.why, at=asked.at, expected=expected, token=asked.token, recheck=recheck
        )
        await node.wait_for_revision(revision, published=False)
    return revision
