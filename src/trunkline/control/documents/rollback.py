"""Reads earlier versions of the documents, and restores them."""

from __future__ import annotations

import asyncio
from contextlib import suppress

from trunkline.control.documents.apply import is_declared
from trunkline.control.documents.exclusive import change_to, read_ahead
from trunkline.control.documents.new_problems import new_problems
from trunkline.documents.config import Config
from trunkline.documents.zones.secondary_zone import with_stored_records
from trunkline.errors import DocumentError, NotFound
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder
from trunkline.store.contract import IdempotencyKey, Revision
from trunkline.store.document_codec import config_of


async def config_at(node: Node, revision: Revision) -> Config:
    """All documents at that revision; raises NotFound if the history does not go back that far."""
    present = node.config
    return await asyncio.to_thread(config_of, await node.store.read_at(revision), present)


async def revision_at(node: Node, at: float) -> Revision:
    """The revision at a time, in seconds since the epoch; raises NotFound for a time before the history."""
    written = await node.store.history(until=at, limit=1)
    if written:
        return written[0].revision
    first = await node.store.first_revision()
    oldest = await node.store.history(before=first + 1, limit=1)
    if not oldest:
        raise NotFound(Reason("nothing_written"))
    raise NotFound(Reason("history_cut" if first > 1 else "history_begins", at=oldest[0].at))


async def rollback(
    node: Node,
    revision: Revision,
    *,
    by: Holder,
    why: str,
    expected: Revision | None = None,
    token: IdempotencyKey | None = None,
) -> ApplyResult:
    """Restores every document of that revision in one write, and deletes those created since.

    Overrides, tokens and internal documents stay as they are: they are not configuration. `expected` is the revision of
    the store. Raises NotFound, Conflict, or DocumentError if the restored documents do not fit those that stay.
    """
    past = None
    with suppress(NotFound):  # this node may not have that revision yet
        past = await config_at(node, revision)
        past = past.changed(await read_ahead(node, [*past.zones.values()]), (), revision)

    async def derive(present: Config) -> Config:
        return await rolled_back(present, past or await config_at(node, revision))

    return await change_to(node, derive, by=by, why=why, expected=expected, token=token, of_all=True)


async def rolled_back(present: Config, past: Config) -> Config:
    """The documents after a rollback; raises as `rollback` does."""
    candidate = await asyncio.to_thread(_restored, present, past)
    if problems := await new_problems(present, candidate, None, []):
        raise DocumentError(problems)
    return candidate


def _restored(present: Config, past: Config) -> Config:
    """Records from transfers and dynamic updates stay: older ones are of no use to anybody."""
    declared = [document for key, document in past.documents.items() if is_declared(key)]
    restored = {(one.kind, one.key): one for one in with_stored_records(declared, present)}
    put = [document for key, document in restored.items() if document != present.documents.get(key)]
    deleted = [key for key in present.documents if is_declared(key) and key not in restored]
    return present.changed(put, deleted, present.revision)
