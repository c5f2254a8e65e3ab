"""Saves all documents in a journal next to the snapshot. A node uses the journal when it cannot read its store.

Each write of the store appends a group of rows, which ends with the write's revision. A change of a large document is
saved as a row of the kind REPLACED, which has only the replacements in the document's text.
"""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import chain
from pathlib import Path

from trunkline.documents.config import Config, Key
from trunkline.errors import StoreReplaced
from trunkline.node.problems import Problems
from trunkline.node.storage.journal import Journal, Row
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DOCUMENTS_NOT_SAVED
from trunkline.runtime.logs import log
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, in_background
from trunkline.store.contract import Contents, Revision, Store, StoredChange, StoredDocument, Write
from trunkline.store.document_codec import stored_body_of
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.text_diff import Replacement, apply_diff, diff_of

DOCUMENTS = "documents.jsonl"
"""The name of the file, next to the saved snapshot."""

RETRY_DELAY = 60.0
"""Seconds until the next attempt after an error."""


REPLACED = "replaced"


class DocumentsFile:
    """The journal of all documents. `follow` keeps it up to date.

    The other methods block, so call them in a thread, and never while `follow` runs.
    """

    def __init__(self, path: Path, problems: Problems) -> None:
        self._journal = Journal(path)
        self._problems = problems
        self._is_outdated = False
        self._last_read_mtime: int | None = None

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
                self._problems.report(DOCUMENTS_NOT_SAVED, Reason("documents_not_saved", path=path, error=text))
                await asyncio.sleep(RETRY_DELAY)

    async def _follow(self, store: Store) -> None:
        """Appends each write, until the file is so large that it has to be written again."""
        revision = await store.revision()
        writes = store.watch(revision)
        if self._is_outdated or await asyncio.to_thread(self._journal.last) != revision:
            contents = await store.read()
            writes = store.watch(contents.revision)
            rows = ((document.kind, document.key, document.revision, document.body) for document in contents.documents)
            await asyncio.to_thread(self._journal.write, rows, contents.revision)
            self._is_outdated = False
            del contents  # frees the texts of all objects, which would stay for as long as writes are followed
        self._problems.clear(DOCUMENTS_NOT_SAVED)
        async for written in writes:
            # A small write is appended at once, while the store still has it in memory. After a delay, the store would
            # have to read it again.
            run = asyncio.to_thread if len(written.changes) <= MAX_OBJECTS_IN_LOOP else in_background
            await run(self._append, written)
            del written  # frees a write that may be large, instead of keeping it until the next one arrives
            if self._journal.is_too_large:
                self._is_outdated = True
                return

    def _append(self, written: Write) -> None:
        self._journal.append((_row(change, written.revision) for change in written.changes), written.revision)

    def complete(self, config: Config) -> None:
        """Saves `config` if the file has an older revision.

        The file is behind if the store fails before `follow` has read the last writes. Those writes were acknowledged,
        and `config` may be their only copy.
        """
        if (self._journal.last() or 0) >= config.revision:
            return
        rows = ((*key, config.revisions[key], stored_body_of(document)) for key, document in config.documents.items())
        try:
            self._journal.write(rows, config.revision)
        except OSError as error:
            log.error(f"the last configuration cannot be saved in {self._journal.path}: {error.strerror}")

    def read(self) -> Contents | None:
        """The documents in the file; None if it is missing or damaged, or has not changed since the last call."""
        path = self._journal.path
        try:
            mtime = path.stat().st_mtime_ns
            if mtime == self._last_read_mtime:
                return None
            self._last_read_mtime = mtime
            rows, revision = self._journal.read()
            if revision == 0:
                return None
            return Contents(int(revision), tuple(_documents(rows.values())))
        except FileNotFoundError:
            return None
        except Exception as error:  # whatever a damaged file contains, it must not prevent a start
            log.warning(f"the configuration saved in {path} cannot be used: {error!r}")
            return None


def _row(change: StoredChange, revision: Revision) -> Row:
    """The journal row for a change: the whole document, or a row of the kind REPLACED if the change has a diff."""
    diff = diff_of(change)
    if diff is None:
        return change.kind, change.key, revision, change.after
    body = {"kind": change.kind, "key": change.key, "replaced": diff}
    return REPLACED, f"{revision} {change.kind} {change.key}", revision, body


def _documents(rows: Iterable[Row]) -> Iterator[StoredDocument]:
    """The documents in these rows. The rows of the kind REPLACED must be in the order in which they were written."""
    documents: list[StoredDocument] = []
    diffs: defaultdict[Key, dict[Revision, list[Replacement]]] = defaultdict(dict)
    for kind, key, revision, body in rows:
        if kind == REPLACED and body:
            diffs[body["kind"], body["key"]][revision] = [Replacement(*fields) for fields in body["replaced"]]
        elif body is not None:
            documents.append(StoredDocument(kind, key, body, revision))
    for document in documents:
        diffs_by_revision = diffs.get((document.kind, document.key))
        yield _with_diffs(document, diffs_by_revision) if diffs_by_revision else document


def _with_diffs(document: StoredDocument, diffs: Mapping[Revision, list[Replacement]]) -> StoredDocument:
    """The document with the diffs of all later revisions applied."""
    revisions = [revision for revision in diffs if revision > document.revision]
    if not revisions:
        return document
    replacements = chain.from_iterable(diffs[revision] for revision in revisions)
    text = apply_diff(encode(document.body), replacements)
    return replace(document, body=JsonObject(text), revision=revisions[-1])
