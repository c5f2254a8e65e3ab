"""Takes back one write of the history, and keeps those that followed it."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from trunkline.control.documents.apply import with_author
from trunkline.control.documents.new_problems import find_new_problems
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS, SECTION_OF
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.reading.read import read_document
from trunkline.documents.rename import RENAMABLE, RENAMED_ALONG
from trunkline.documents.settings import DEFAULT_SETTINGS, Settings
from trunkline.documents.zones.secondary_zone import with_stored_records
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision, StoredChange, Write
from trunkline.store.document_codec import body_of, document_of
from trunkline.store.json_object import encode

Fields = Mapping[str, Any]


async def undone(node: Node, revision: Revision, by: str, present: Config) -> Config:
    """The documents without the changes of that write. `by` is the author of overrides that come back.

    Later changes of other fields, and of other records of a zone, stay. Raises NotFound, or DocumentError if later
    writes changed the same fields or need what it created, or if nothing is left to undo.
    """
    found = await node.store.history(before=revision + 1, limit=1)
    if not found or found[0].revision != revision:
        raise NotFound(Reason("not_in_history", revision=revision))
    return await asyncio.to_thread(_without, found[0], present, by)


def _without(write: Write, present: Config, by: str) -> Config:
    restored = dict(_renamed_back(write, present))
    problems: list[Problem] = []
    for one in (one for one in write.changes if one.kind in SECTION_OF):
        try:
            restored[one.kind, one.key] = _restored(one, write.at, present, by)
        except DocumentError as error:
            problems += error.problems
    kept = with_stored_records(filter(None, restored.values()), present)
    put = [one for one in kept if one != present.documents.get((one.kind, one.key))]
    deleted = [key for key, one in restored.items() if one is None and key in present.documents]
    candidate = present.changed(put, deleted, present.revision)
    problems = problems or [*map(_as_consequence, find_new_problems(present, candidate, None, put))]
    if problems or not (put or deleted):
        raise DocumentError(problems or [Problem("", "", Reason("nothing_to_undo", revision=write.revision))])
    return candidate


def _as_consequence(problem: Problem) -> Problem:
    return Problem(problem.place, problem.field, Reason("undo_breaks", cause=problem.reason))


def _versions(one: StoredChange, present: Config) -> Iterator[Document | None]:
    """The document before and after the change, and now."""
    yield from (
        None if body is None else document_of(one.kind, one.key, body, present) for body in (one.before, one.after)
    )
    yield present.documents.get((one.kind, one.key))


def _renamed_back(write: Write, present: Config) -> Iterator[tuple[Key, Document | None]]:
    """Tokens and what nodes store, if the write gave them a new name and they have not changed since."""
    if any(one.kind in RENAMABLE for one in write.changes):
        for one in (one for one in write.changes if one.kind in RENAMED_ALONG):
            before, after, now = _versions(one, present)
            if now == after:
                yield (one.kind, one.key), before


def _restored(one: StoredChange, at: float, present: Config, by: str) -> Document | None:
    """The document after the undo of a change at that time, None if it is deleted. Raises DocumentError."""
    before, after, now = map(_without_author, _versions(one, present))
    # Maintenance that has become a drain would start again at once.
    has_started = isinstance(before, Maintenance) and after is None and before.starts.timestamp() <= at
    # An address comes back without an override that would have ended meanwhile.
    has_ended = isinstance(before, Override) and before.expires is not None and before.expires <= time.time()
    if now == before or has_started or (has_ended and one.key not in present.addresses):
        return present.documents.get((one.kind, one.key))
    restored = before if now == after else _merged(one, before, after, now, present)
    return restored and with_author(restored, present, by=by, at=time.time())


def _without_author(document: Document | None) -> Document | None:
    """An override that comes back begins anew: nodes measure its duration, and the expiry of caches, from `since`."""
    if isinstance(document, Override):
        return document.model_copy(update={"by": "", "since": 0})
    return document.model_copy(update={"by": ""}) if isinstance(document, Maintenance) else document


def _merged(
    one: StoredChange, before: Document | None, after: Document | None, now: Document | None, present: Config
) -> Document:
    """For a document that was changed again later. Raises DocumentError."""
    place = f"{one.kind} {one.key}"
    later = Reason("changed_later", revision=present.revisions.get((one.kind, one.key)))
    if one.kind == Settings.kind:
        before = before or DEFAULT_SETTINGS
        after = after or DEFAULT_SETTINGS
    if not (before and after and now):
        raise DocumentError([Problem(place, "", later if now else Reason("deleted_later"))])
    old, new, fields = (dict(body_of(document)) for document in (before, after, now))
    if conflicts := [*_take_back(old, new, fields)]:
        raise DocumentError([Problem(place, field, later) for field in conflicts])
    return read_document(KINDS[one.kind], fields, lambda path: place)


def _take_back(old: Fields, new: Fields, fields: dict[str, Any]) -> Iterator[str]:
    """Sets the fields that differ between `old` and `new` back, and yields those that have a third value."""
    for name in {**old, **new}:
        before = old.get(name)
        after = new.get(name)
        now = fields.get(name)
        if before in (after, now):
            continue
        if now == after:
            fields.pop(name, None)
            fields |= {name: before} if name in old else {}
        elif name == "records" and (records := _records(before or (), after or (), now or ())) is not None:
            fields[name] = records
        else:
            yield name


def _records(*versions: Sequence[Fields]) -> list[Fields] | None:
    """The records from before and after the write, and now, merged in the same way; None if that is not possible."""
    old, new, now = ({encode(one): one for one in records} for records in versions)
    added = new.keys() - old.keys()
    removed = [one for text, one in old.items() if text not in new and text not in now]
    kept = [one for text, one in now.items() if text not in added]
    touched = {(one.get("name"), one.get("type")) for one in (*removed, *(new[text] for text in added))}
    is_changed = any(
        (one.get("name"), one.get("type")) in touched
        for text, one in now.items()
        if text not in new and text not in old
    )
    return None if is_changed or (removed and not added <= now.keys()) else [*kept, *removed]
