"""Applies changes of documents: all are checked together, and written all or none.

Each function returns when the engine answers from the new documents. A request that is repeated with the same client
token is executed once, and gets the result of the first time.
"""

from __future__ import annotations

import asyncio
from collections.abc import Coroutine, Iterable, Sequence
from dataclasses import replace
from typing import Any

import dns.name

from trunkline.alerts.channels import channel_problems
from trunkline.control.documents.commit import (
    allowed_changes,
    commit,
    name_documents,
    override_without_store,
    published,
    require_revision,
)
from trunkline.control.documents.exclusive import Condition, change, read_ahead, stored_change
from trunkline.control.documents.new_problems import find_new_problems, new_problems, work_for
from trunkline.control.lookup import references
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.dns_name import normalize_name, parse_name
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTION_OF
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Address, Override
from trunkline.documents.secrets import with_stored_secrets
from trunkline.documents.zones.secondary_zone import unused_records, with_records, with_stored_records
from trunkline.errors import DocumentError, NotFound, Problem, StillReferenced, StoreUnreadable
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder
from trunkline.runtime.threads import off_loop
from trunkline.store.contract import Edit, IdempotencyKey
from trunkline.store.document_codec import edit_of

WITHIN = 0.6
"""Seconds that an override waits until it is stored."""


async def apply(
    node: Node,
    documents: Sequence[Document],
    *,
    by: Holder,
    why: str,
    prune: bool = False,
    expected: int | None = None,
    token: IdempotencyKey | None = None,
) -> ApplyResult:
    """Creates or replaces these documents in one write. `prune` deletes all others, except overrides.

    `expected` is the revision of the store. Raises DocumentError with every problem, also if `prune` would delete
    everything: an empty file is more likely a mistake. Raises Conflict.
    """
    documents = await read_ahead(node, documents)

    async def attempt() -> ApplyResult:
        present = node.config
        require_revision(present, expected)
        put, unused = await asyncio.to_thread(with_stored_parts, documents, present)
        candidate = await candidate_of(present, put, prune=prune)
        # No variable here: `commit` frees the edits before it waits for the publication.
        before = present if prune else Config()  # without `prune` nothing is deleted
        result = await commit(
            node,
            (present, candidate),
            await asyncio.to_thread(_edits, put, before, candidate),
            by=by,
            why=why,
            token=token,
            expected=expected,
        )
        return replace(result, warnings=(*unused, *result.warnings))

    writing = stored_change(node, token, attempt, lambda config: expected in (None, config.revision), of_all=prune)
    is_urgent = not prune and expected is None
    return await published(node, await at_once(node, writing, documents, (), by) if is_urgent else await writing)


async def put(
    node: Node,
    document: Document,
    *,
    by: Holder,
    why: str,
    expected: int | None = None,
    token: IdempotencyKey | None = None,
) -> ApplyResult:
    """Creates or replaces one document. `expected` is the document's revision, 0 if it must not exist."""
    documents = await read_ahead(node, [document])
    size = work_for([document])

    async def attempt() -> ApplyResult:
        present = node.config
        (put,), unused = await off_loop(lambda: with_stored_parts(documents, present), size)
        candidate = await candidate_of(present, [put])
        edit = await off_loop(lambda: edit_of(put, expected), size)
        result = await commit(node, (present, candidate), [edit], by=by, why=why, token=token)
        return replace(result, warnings=(*unused, *result.warnings))

    writing = stored_change(node, token, attempt, _is_at(document.kind, document.key, expected))
    is_urgent = expected is None
    return await published(node, await at_once(node, writing, [document], (), by) if is_urgent else await writing)


async def delete(
    node: Node,
    kind: str,
    key: str,
    *,
    by: Holder,
    why: str,
    expected: int | None = None,
    token: IdempotencyKey | None = None,
) -> ApplyResult:
    """Deletes one document, an address with its override. Raises NotFound, or StillReferenced with the documents that
    refer to it."""

    async def attempt() -> ApplyResult:
        present = node.config
        candidate = await without_document(present, kind, key)
        edits = [Edit(kind, key, None, expected), *(Edit(*along, None) for along in _deleted_along(present, kind, key))]
        return await commit(node, (present, candidate), edits, by=by, why=why, token=token)

    writing = stored_change(node, token, attempt, _is_at(kind, key, expected))
    is_urgent = (kind, key) in node.config.documents and expected is None
    return await published(node, await at_once(node, writing, (), [(kind, key)], by) if is_urgent else await writing)


async def delete_dynamic_records(
    node: Node, name: str, type_: str | None = None, *, by: Holder, why: str, token: IdempotencyKey | None = None
) -> ApplyResult:
    """Deletes the records of a name that came from dynamic updates, such as those that a tool has forgotten, or only
    one type of them. Raises NotFound if there are none."""
    try:
        name = normalize_name(name)
    except ValueError as error:
        raise NotFound(reason_of(error)) from None

    async def attempt() -> ApplyResult:
        present = node.config
        zone = present.zone_of(name)
        records = zone.dynamic_records if zone else ()
        origin = parse_name(zone.name if zone else name)
        owner = parse_name(name)
        kept = [
            one
            for one in records
            if dns.name.from_text(one.name, origin) != owner or (type_ and type_.upper() != one.type.upper())
        ]
        if zone is None or len(kept) == len(records):
            raise NotFound(Reason("no_dynamic_records", name=name, type=type_, zone=zone.name if zone else None))
        put = with_records(zone, kept, "dynamic_records")
        candidate = await candidate_of(present, [put])
        return await commit(node, (present, candidate), [edit_of(put)], by=by, why=why, token=token)

    return await change(node, token, attempt)


def _is_at(kind: str, key: str, expected: int | None) -> Condition:
    return lambda config: expected in (None, config.revisions.get((kind, key), 0))


async def at_once(
    node: Node, write: Coroutine[Any, Any, ApplyResult], put: Iterable[Document], deleted: Iterable[Key], by: Holder
) -> ApplyResult:
    """The result of a write. If it only changes overrides and takes too long, they take effect before, and are written
    later."""
    put = tuple(put)
    deleted = tuple(deleted)
    keys = [*((one.kind, one.key) for one in put), *deleted]
    if not keys or any(kind != Override.kind for kind, _ in keys):
        return await write
    before = node.config
    writing = asyncio.create_task(write)
    try:
        await asyncio.wait({writing}, timeout=WITHIN)
        cause = node.documents.cause_of_delay()
    finally:
        writing.cancel()
        await asyncio.wait({writing})
    if not writing.cancelled():
        return writing.result()
    present = node.config
    candidate = present.changed(put, deleted, present.revision)
    if problems := await new_problems(present, candidate, keys, put):
        raise DocumentError(problems)
    # The cancelled write may have put the overrides into effect already, so `present` would show no change.
    changes = allowed_changes(before, before.changed(put, deleted, before.revision), by)
    return await override_without_store(node, candidate, keys, changes, StoreUnreadable(cause))


def with_author(document: Document, config: Config, *, by: str, at: float) -> Document:
    """The document; in an override, `by` is the writer whatever the document says, and `since` is filled in.

    Writing an override again in the same state keeps its start, and with the same reason and end also its author, so
    that applying the same file twice changes nothing. A new state begins `at` (seconds since the epoch). Raises
    DocumentError if the override has expired by then.
    """
    if isinstance(document, Maintenance):
        if document.ends.timestamp() <= at:
            raise DocumentError([Problem(f"maintenance {document.name}", "ends", Reason("maintenance_over"))])
        planned = config.maintenance.get(document.name)
        is_same = planned and planned == document.model_copy(update={"by": planned.by})
        return planned if planned and is_same else document.model_copy(update={"by": by})
    if not isinstance(document, Override):
        return document
    if document.expires is not None and document.expires <= at:
        raise DocumentError([Problem(f"override {document.name}", "expires", Reason("override_expired"))])
    present = config.overrides.get(document.name)
    since = document.since if document.expires is None else 0  # nodes measure the time until the end from it
    if present and present.state == document.state:
        since = since or present.since
        if (present.reason, present.expires) == (document.reason, document.expires):
            by = present.by or by
    elif present and present.since == since:  # read, then written with another state
        since = 0
    return document.model_copy(update={"by": by, "since": since or at})


def with_stored_parts(documents: Iterable[Document], stored: Config) -> tuple[list[Document], tuple[Problem, ...]]:
    """The documents with the stored secrets in place of placeholders, and with the stored records that documents do not
    change; and warnings about records that are therefore not used. Raises DocumentError."""
    put = with_stored_secrets(documents, stored)
    return with_stored_records(put, stored), unused_records(put, stored)


async def without_document(config: Config, kind: str, key: str) -> Config:
    """The documents after deleting that one; raises NotFound or StillReferenced."""
    if (kind, key) not in config.documents:
        raise NotFound(Reason("not_found", kind=kind, name=key))
    candidate = config.changed([], [(kind, key), *_deleted_along(config, kind, key)], config.revision)
    problems = await new_problems(config, candidate, [(kind, key)], [])
    if referrers := dict.fromkeys(problem.place for problem in problems):
        raise StillReferenced(_still_needed(config, (kind, key), list(referrers)))
    return candidate


def _deleted_along(config: Config, kind: str, key: str) -> list[Key]:
    """The override of an address: it would apply to the next address of that name."""
    return [(Override.kind, key)] if kind == Address.kind and key in config.overrides else []


async def candidate_of(present: Config, documents: Iterable[Document], *, prune: bool = False) -> Config:
    """The documents after an apply; raises DocumentError if they are invalid."""
    put = list(documents)
    candidate, problems = await asyncio.to_thread(_candidate, present, put, prune=prune)
    if problems := [*problems, *await _channel_problems(put)]:
        raise DocumentError(problems)
    return candidate


def _candidate(present: Config, put: Sequence[Document], *, prune: bool) -> tuple[Config, list[Problem]]:
    """The documents after an apply, and the problems that it causes."""
    keys = [(document.kind, document.key) for document in put]
    kept = {*keys}
    deleted = [key for key in present.documents if key not in kept and is_declared(key)] if prune else []
    if deleted and not put:
        raise DocumentError([Problem("documents", "", Reason("prune_deletes_all", count=len(deleted)))])
    changed = [one for key, one in zip(keys, put, strict=True) if present.documents.get(key) != one]
    candidate = present.changed(changed, deleted, present.revision)
    written = None if deleted else [(one.kind, one.key) for one in changed]
    return candidate, find_new_problems(present, candidate, written, put)


def is_declared(key: Key) -> bool:
    """Whether a document belongs in a file. Overrides and maintenance are operations, not configuration; tokens and
    what nodes store for each other are in no file."""
    return key[0] in SECTION_OF and key[0] not in (Override.kind, Maintenance.kind)


def _edits(documents: Iterable[Document], before: Config, candidate: Config) -> list[Edit]:
    put = [edit_of(document) for document in documents]
    return put + [Edit(*key, None) for key in before.documents if key not in candidate.documents]


async def _channel_problems(documents: Iterable[Document]) -> list[Problem]:
    """Channel URLs that Apprise does not accept. Only Apprise knows which ones these are."""
    groups = [one for one in documents if isinstance(one, ContactGroup)]
    if not groups:
        return []
    return await asyncio.to_thread(lambda: [problem for group in groups for problem in channel_problems(group)])


def _still_needed(config: Config, key: Key, referrers: Sequence[str]) -> Reason:
    """Names the documents that would break, and those that depend on them."""
    found = references(config, *key).referrers
    indirect = name_documents([(one.kind, one.key) for one in found if one.through])
    others = name_documents([(kind, name) for kind, _, name in (one.partition(" ") for one in referrers)])
    document = Reason("document", kind=key[0], name=key[1])
    return Reason("still_needed", document=document, others=others, indirect=indirect or None)
