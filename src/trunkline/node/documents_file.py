"""Saves all documents in a journal next to the snapshot. A node uses them when it cannot read its store.

Each write of the store appends a group, which ends with its revision. Of the change of a large document, a row of the
kind REPLACED has only what is replaced in its text.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import chain
from pathlib import Path

from trunkline.documents.config import Config, Key
from trunkline.errors import StoreReplaced
from trunkline.node.journal import Journal, Row
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, in_background
from trunkline.store.contract import Contents, Revision, Store, StoredChange, StoredDocument, Write
from trunkline.store.document_codec import body_of
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.text_diff import Replacement, apply_diff, diff_of

DOCUMENTS = "documents.jsonl"
"""The name of the file, next to the saved snapshot."""

RETRY = 60.0
"""Seconds until the next attempt after an error."""

PROBLEM = "saved_documents"

REPLACED = "replaced"


class DocumentsFile:
    """`follow` writes the file. The other methods must not be called at the same time; they block, so call them in a
    thread."""

    def __init__(self, path: Path, problems: Problems) -> None:
        self._journal = Journal(path)
        self._problems = problems
        self._is_outdated = False
        self._seen: int | None = None

    async def follow(self, store: Store) -> None:
        """Keeps the file up to date until cancelled. After an error, such as a full disk, it tries again."""
        while True:
            try:
                await self._follow(store)
            except StoreReplaced:
                self._is_outdated = True
            except OSError as error:
                path = str(self._journal.path)
                text = str(error.strerror)
                self._problems.report(PROBLEM, Reason("documents_not_saved", path=path, error=text))
                await asyncio.sleep(RETRY)

    async def _follow(self, store: Store) -> None:
        """Appends each write, until the file is so large that it has to be written again."""
        revision = await store.revision()
        if self._is_outdated or await asyncio.to_thread(self._journal.last) != revision:
            contents = await store.read()
            rows = ((one.kind, one.key, one.revision, one.body) for one in contents.documents)
            revision = contents.revision
            await asyncio.to_thread(self._journal.write, rows, revision)
            self._is_outdated = False
        self._problems.clear(PROBLEM)
        async for written in store.watch(revision):
            # The store still has a small write in memory, so this need not wait until it has to be read again.
            run = asyncio.to_thread if len(written.changes) <= MAX_OBJECTS_IN_LOOP else in_background
            await run(self._append, written)
            del written  # it may be large
            if self._journal.is_too_large:
                self._is_outdated = True
                return

    def _append(self, written: Write) -> None:
        self._journal.append((_row(one, written.revision) for one in written.changes), written.revision)

    def complete(self, config: Config) -> None:
        """Saves these documents if the file lacks some of their writes, because the store failed before `follow` read
        them. These writes were acknowledged, and this may be the only copy."""
        if (self._journal.last() or 0) >= config.revision:
            return
        rows = ((*key, config.revisions[key], body_of(document)) for key, document in config.documents.items())
        try:
            self._journal.write(rows, config.revision)
        except OSError as error:
            log.error(f"the last configuration cannot be saved in {self._journal.path}: {error.strerror}")

    def read(self) -> Contents | None:
        """The documents in the file; None if it is missing or damaged, or has not changed since the last call."""
        path = self._journal.path
        try:
            before = self._seen
            self._seen = path.stat().st_mtime_ns
            if self._seen == before:
                return None
            found, revision = self._journal.read()
            return Contents(int(revision), tuple(_documents(found.values()))) if revision != 0 else None
        except FileNotFoundError:
            return None
        except Exception as error:  # whatever a damaged file contains, it must not prevent a start
            log.warning(f"the configuration saved in {path} cannot be used: {error!r}")
            return None


def _row(change: StoredChange, revision: Revision) -> Row:
    diff = diff_of(change)
    if diff is None:
        return change.kind, change.key, revision, change.after
    body = {"kind": change.kind, "key": change.key, "replaced": diff}
    return REPLACED, f"{revision} {change.kind} {change.key}", revision, body


def _documents(rows: Iterable[Row]) -> Iterator[StoredDocument]:
    """The documents in these rows. Those with the kind REPLACED are in the order in which they were written."""
    documents: list[StoredDocument] = []
    replaced = defaultdict[Key, list[tuple[Revision, list[Replacement]]]](list)
    for kind, key, at, body in rows:
        if kind == REPLACED and body:
            replaced[body["kind"], body["key"]].append((at, [Replacement(*one) for one in body["replaced"]]))
        elif body is not None:
            documents.append(StoredDocument(kind, key, body, at))
    for one in documents:
        later = [(at, change) for at, change in replaced.get((one.kind, one.key), ()) if at > one.revision]
        if later:
            text = apply_diff(encode(one.body), chain.from_iterable(change for _, change in later))
            one = replace(one, body=JsonObject(text), revision=later[-1][0])
        yield one
