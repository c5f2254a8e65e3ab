"""Writes a checked change to the store. Every change of documents ends here.

The caller holds the lock `node.writing` from before it reads the current documents, so that no other request changes
them in between. `candidate` always means all documents as they will be after the change.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from functools import partial

from trunkline.control.documents.differences import document_changes, written_changes
from trunkline.control.documents.new_problems import check_again, with_stored_revisions, work_for
from trunkline.control.roles import refusal, writers
from trunkline.documents.config import Config, Key
from trunkline.documents.line import CustomLine
from trunkline.documents.pool import Override
from trunkline.documents.warn import warn
from trunkline.documents.zones.serial import kept_serials, noted_deletions
from trunkline.errors import Conflict, Problem, StoreUnreadable
from trunkline.lines.custom_lines import unknown_asns
from trunkline.lines.unmatched import warn_of_unmatched
from trunkline.node.node import Node
from trunkline.reasons.reason import Parameter, Reason, reason_of
from trunkline.results.documents import ApplyResult, DocumentChange
from trunkline.results.security import Holder
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Edit, IdempotencyKey, Revision
from trunkline.store.document_codec import edit_of

PUBLISH_WITHIN = 10.0
"""Seconds that a write waits for the engine to publish it; it is safe in the store long before."""

MAX_NAMED = 10
"""Documents that an error message names; of the others it gives the number."""


async def recorded_result(node: Node, token: IdempotencyKey | None) -> ApplyResult | None:
    """The result of an earlier request with this client token; None if there was none. The caller holds `node.writing`.

    Waits first until this node has read all earlier writes, also those made at other nodes. Call this before all other
    checks: after the first request the repeated one may look invalid. Raises Conflict if the token was used for another
    request. If the store cannot be read, the write itself reports that.
    """
    try:
        await node.wait_for_revision(await node.store.catch_up(), published=False)
        first = await node.store.written_with(token) if token else None
    except StoreUnreadable:
        return None
    if first is None:
        return None
    return ApplyResult(first.revision, await asyncio.to_thread(written_changes, first), published=False)


async def commit(
    node: Node,
    change: tuple[Config, Config],
    edits: Sequence[Edit],
    *,
    by: Holder,
    why: str,
    token: IdempotencyKey | None,
    expected: Revision | None = None,
) -> ApplyResult:
    """Writes a change, which `published` completes. `change` has all documents before it, and as they will be.

    Raises Forbidden if the writer's role may not make it, and Conflict if it does not fit what others have written
    since: the lock does not stop other nodes. If the client `expected` a revision of the store, any write of others is
    a conflict.
    """
    before, candidate = change
    compared = before.revision
    del change
    size = work_for(edits)
    changes = await off_loop(partial(allowed_changes, before, candidate, by), size)
    candidate, edits = await off_loop(partial(with_notes, before, candidate, edits), size)
    # Warnings about a few documents must not delay them. Those about many are found before the node begins to check new
    # servers, which would make the search several times as slow.
    found = await warnings(node, candidate, changes) if len(changes) > MAX_OBJECTS_IN_LOOP else ()
    edits = await off_loop(partial(with_stored_revisions, edits, before), size)
    recheck = partial(check_again, node, edits) if expected is None else None
    del before
    try:
        revision = await node.documents.write(edits, candidate, by=by.name, why=why, token=token, recheck=recheck)
    except StoreUnreadable as failure:
        if not edits or any(one.kind != Override.kind for one in edits):
            raise
        return await override_without_store(node, candidate, [(one.kind, one.key) for one in edits], changes, failure)
    del edits, candidate, recheck
    await node.wait_for_revision(revision, published=False)
    # Without changes it is at the revision that it was compared with: others may have written since.
    return ApplyResult(revision if changes else compared, changes, published=False, warnings=found)


async def published(node: Node, result: ApplyResult) -> ApplyResult:
    """The result of a write, after waiting until the engine answers from it. The next write need not wait for that."""
    is_published = result.published or (
        node.ready and await node.wait_for_revision(result.revision, within=PUBLISH_WITHIN)
    )
    found = await warnings(node, node.config, result.documents) if len(result.documents) <= MAX_OBJECTS_IN_LOOP else ()
    return replace(result, published=is_published, warnings=(*result.warnings, *found))


async def override_without_store(
    node: Node, candidate: Config, keys: Sequence[Key], changes: tuple[DocumentChange, ...], failure: StoreUnreadable
) -> ApplyResult:
    """Applies overrides (addresses that an operator forced up or down) on this node while the store takes no writes: in
    an outage a server must be taken out at once. The node writes them later."""
    put = [candidate.documents[key] for key in keys if key in candidate.documents]
    await node.documents.change_without_store(put, [key for key in keys if key not in candidate.documents])
    published = await node.wait_until_published(within=PUBLISH_WITHIN)
    reason = Reason("override_not_stored", error=reason_of(failure))
    problems = tuple(Problem(f"{kind} {key}", "", reason) for kind, key in sorted(keys))
    return ApplyResult(node.config.revision, changes, published, problems)


def with_notes(before: Config, candidate: Config, edits: Sequence[Edit]) -> tuple[Config, Sequence[Edit]]:
    """The change with what has to be written together with it, so that the serials of zones increase."""
    put, outdated = kept_serials(before, candidate)
    notes = [*noted_deletions(candidate, [(one.kind, one.key) for one in edits if one.body is None]), *put]
    if not (notes or outdated):
        return candidate, edits
    added = [*map(edit_of, notes), *(Edit(*key, None) for key in outdated)]
    return candidate.changed(notes, outdated, candidate.revision), [*edits, *added]


def allowed_changes(before: Config, candidate: Config, by: Holder) -> tuple[DocumentChange, ...]:
    """The changes of documents. Raises Forbidden if the writer's role may not make them."""
    changes = document_changes(before, candidate)
    _refuse_forbidden(by, changes)
    return changes


def _refuse_forbidden(by: Holder, changes: Iterable[DocumentChange]) -> None:
    """Raises Forbidden, naming the documents that the writer's role may not change. Unchanged documents are allowed."""
    forbidden = [one for one in changes if by.role not in writers(one.kind)]
    if forbidden:
        wanted = frozenset.intersection(*(writers(one.kind) for one in forbidden))
        raise refusal(by, wanted, name_documents([(one.kind, one.key) for one in forbidden]))


def name_documents(keys: Sequence[Key]) -> Parameter:
    """The first few documents, and the number of the others, as a parameter of a reason."""
    names = tuple(Reason("document", kind=kind, name=key) for kind, key in keys[:MAX_NAMED])
    return Reason("and_more", names=names, more=len(keys) - MAX_NAMED) if len(keys) > MAX_NAMED else names


async def warnings(node: Node, config: Config, changes: Collection[DocumentChange]) -> tuple[Problem, ...]:
    """Valid but unusual settings in the changed documents and what depends on them."""
    return tuple(await asyncio.to_thread(_warnings, node, config, changes)) if changes else ()


def _warnings(node: Node, config: Config, changes: Iterable[DocumentChange]) -> list[Problem]:
    changed = [(one.kind, one.key) for one in changes]
    lines = (config.lines[name] for kind, name in changed if kind == CustomLine.kind and name in config.lines)
    asns = (
        _unknown_asns_warning(line, unknown)
        for line in lines
        if line.asns and (unknown := unknown_asns(node.table.layers, line))
    )
    unmatched = warn_of_unmatched(config, node.table.unmatched, changed)
    return [*warn(config, changed), *unmatched, *asns]


def _unknown_asns_warning(line: CustomLine, unknown: Sequence[int]) -> Problem:
    """A warning that AS numbers of a custom line match nobody: the built-in line table knows few AS numbers."""
    reason = Reason("asns_unknown", asns=tuple(f"AS{asn}" for asn in unknown))
    return Problem(f"{line.kind} {line.key}", "asns", reason)


def require_revision(present: Config, expected: Revision | None) -> None:
    """Raises Conflict if the documents are not at the expected revision."""
    if expected is not None and expected != present.revision:
        raise Conflict(Reason("revision_changed", revision=present.revision, expected=expected))
