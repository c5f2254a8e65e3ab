"""Writes that only this node has when it takes the documents of the primary. They are saved in a file that `trunkline
plan` and `trunkline apply` read, so that an operator can decide about each write.

The histories of two nodes show these writes exactly. But a history is pruned, so whenever a node replaces its documents
for another reason, it compares the objects themselves.
"""

import asyncio
import json
import time
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.node_documents import Promotion
from trunkline.documents.sign_in import SIGN_IN_AUTHOR
from trunkline.documents.token import Token
from trunkline.errors import Conflict, StoreNotWritable
from trunkline.node.problems import Problems
from trunkline.node.storage.unwritten_file import UNWRITTEN, read_unwritten, save_unwritten
from trunkline.reasons.reason import Reason
from trunkline.replication.remote_node import RemoteNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.revocations import revocations_in
from trunkline.replication.source import Copy, digest_of
from trunkline.results.problem_types import UNREPLICATED
from trunkline.runtime.logs import log
from trunkline.store.contract import Body, Contents, Revision, StoredChange, StoredDocument, Write
from trunkline.store.json_object import fields_of

PREFIX = "unreplicated-"
SUFFIX = ".yaml"

SEARCH_INTERVAL = 5.0
"""Seconds between searches for these files."""

MAX_OWN_REVISIONS = 100
"""How many writes `_unreplicated` goes back from a promotion, at most, to find the last write that both nodes have."""

UNKNOWN = "unknown"
"""Stands for the author and the reason of a write that is not in the history."""

ENTRY = "# revision "
"""The start of the comment line that describes one write in the file."""


async def give_up_own_writes(store: ReplicatedStore, primary: RemoteNode) -> bool:
    """If this node has writes that the new primary lacks, saves them in a file and replaces all documents with the new
    primary's. Returns whether it did so. False means that no promotion explains a difference between the histories."""
    for promotion in await primary.promotions():
        local_history = await _history_around(store, promotion)
        if local_history is None:
            continue
        last_before, later_writes = local_history
        writes = await _unreplicated(store, primary, last_before, later_writes)
        if not writes:
            continue  # the promotion comes with the next writes
        copy = await primary.copy()  # fetched before the file is saved; otherwise each failed fetch would leave a file
        await asyncio.to_thread(_save, store.local.path.parent, writes, primary.name)
        await store.local_copy.replace(copy, is_saved=True)
        return True
    return False


async def save_own_objects(store: ReplicatedStore, copy: Copy) -> None:
    """Saves the changes of this node that the `copy` is about to replace, unless the primary is known to have had them.
    Raises StoreNotWritable."""
    local = await store.read()
    changed, lacking, last_shared = await asyncio.to_thread(_compare, local, copy.contents)
    unknown_write = Write(local.revision, time.time(), UNKNOWN, UNKNOWN, ())
    writes = []
    for revision, changes in sorted(changed.items()):
        history = await store.history(limit=1, before=revision + 1, changes=1)
        writes.append(replace(next(iter(history), unknown_write), revision=revision, changes=tuple(changes)))
    for stored in lacking:
        history = await store.history(kind=stored.kind, key=stored.key, limit=1)
        if history or stored.revision <= last_shared:  # otherwise the primary may have created it by itself
            deletion = StoredChange(stored.kind, stored.key, stored.body, None)
            writes.append(replace(next(iter(history), unknown_write), changes=(deletion,)))
    if writes:
        await asyncio.to_thread(_save, store.local.path.parent, writes, "the primary")


class _Difference(NamedTuple):
    changed: Mapping[Revision, Sequence[StoredChange]]
    """The local objects that the primary may never have had, by their revision."""
    lacking: Sequence[StoredDocument]
    """The primary's objects that this node would have if it had only followed the primary."""
    last_shared: Revision
    """The revision up to which both nodes are taken to have had the same writes."""


def _compare(local: Contents, primary: Contents) -> _Difference:
    """Compares the objects of two nodes. An object with the same revision and body at both proves that they shared all
    writes up to that revision."""
    local_objects = {(stored.kind, stored.key): stored for stored in local.documents}
    primary_objects = {(stored.kind, stored.key): stored for stored in primary.documents}
    due = {key: stored for key, stored in primary_objects.items() if stored.revision <= local.revision}
    shared = [stored.revision for key, stored in due.items() if stored == local_objects.get(key)]
    missed = [stored for key, stored in due.items() if stored != local_objects.get(key)]
    promoted_at = next((stored.revision for stored in missed if stored.kind == Promotion.kind), None)
    proven = max((revision for revision in shared if promoted_at is None or revision < promoted_at), default=0)
    changed = defaultdict(list)
    for key, stored in local_objects.items():
        before = primary_objects[key].body if key in primary_objects else None
        if stored.revision > proven and stored.body != before:
            changed[stored.revision].append(StoredChange(*key, before, stored.body))
    lacking = [stored for key, stored in due.items() if key not in local_objects]
    return _Difference(changed, lacking, promoted_at - 1 if promoted_at else proven)


def _save(folder: Path, writes: Sequence[Write], primary: str) -> None:
    """Raises StoreNotWritable if the writes cannot be saved, so that the node keeps them."""
    try:
        save_writes(folder, writes, primary)
    except OSError as error:
        raise StoreNotWritable(Reason("unreplicated_not_saved", path=str(folder), error=str(error.strerror))) from None
    _keep_revocations(folder / UNWRITTEN, writes)


def _keep_revocations(path: Path, writes: Sequence[Write]) -> None:
    """Saves the revocations among the writes. The node reads the file with the new documents, and revokes the tokens
    again. A token that was deleted together with its node or agent stays, as these do."""
    writes_of_tokens = [write for write in writes if all(change.kind == Token.kind for change in write.changes)]
    if revocations := list(revocations_in(writes_of_tokens)):
        save_unwritten(path, [*read_unwritten(path), *revocations])


async def _history_around(store: ReplicatedStore, promotion: Write) -> tuple[Write, Sequence[Write]] | None:
    """Splits the local history at the revision of a promotion. Returns the last write before that revision, and all
    later writes, oldest first.

    Returns None if the store has the promotion too, or if its history does not go back that far.
    """
    promoted_at = promotion.revision
    if await store.revision() < promoted_at:
        newest = await store.history(limit=1)
        return (newest[0], ()) if newest else None
    writes = await store.history(limit=2, before=promoted_at + 1)
    if [write.revision for write in writes] != [promoted_at, promoted_at - 1]:
        return None
    at_promotion, last_before = writes
    if digest_of(at_promotion) == digest_of(promotion):
        return None
    later_count = await store.revision() - promoted_at + 1
    newest_first = await store.history(limit=later_count)
    return last_before, newest_first[::-1]


async def _unreplicated(
    store: ReplicatedStore, primary: RemoteNode, last_before: Write, later_writes: Sequence[Write]
) -> Sequence[Write]:
    """All writes that the new primary lacks, oldest first: the `later_writes`, and possibly writes before the
    promotion. Raises Conflict if no common write is found within MAX_OWN_REVISIONS.

    The new primary may lack earlier writes if it was restored from a backup, and made writes before it was promoted.
    """
    unreplicated = deque(later_writes)
    write = last_before
    for _ in range(MAX_OWN_REVISIONS):
        with suppress(Conflict):  # the new primary has a different write of this revision
            await primary.require_write(write.revision, digest_of(write))
            return unreplicated
        unreplicated.appendleft(write)
        earlier = await store.history(limit=1, before=write.revision)
        if not earlier:
            break
        write = earlier[0]
    raise Conflict(Reason("source_has_others", revision=unreplicated[0].revision))


def save_writes(folder: Path, writes: Sequence[Write], primary: str) -> None:
    """Saves the writes that operators made in a new file in the folder. Writes that nodes made by themselves are left
    out."""
    without_sign_ins = [write for write in writes if write.by != SIGN_IN_AUTHOR]
    operator_writes = [write for write in without_sign_ins if any(map(_is_by_operator, write.changes))]
    if not operator_writes:
        log.info(f"taking over the configuration of {primary}: no write is lost")
        return
    entries = "\n".join([*map(_comment_on, operator_writes), *_document_lines(operator_writes)]) + "\n"
    if any(path.read_text(encoding="utf-8").endswith(entries) for path in saved_writes(folder)):
        return  # an earlier attempt was interrupted before it could replace the documents
    now = datetime.now(UTC)
    path = folder / f"{PREFIX}{now:%Y%m%dT%H%M%S}{SUFFIX}"
    path.touch(mode=0o600, exist_ok=False)  # documents can contain passwords
    lines = [
        "# Writes that only this node had when it took the configuration of the primary.",
        f"# What they would change now: trunkline plan {path} --with-overrides",
        entries,
    ]
    try:
        path.write_text("\n".join(lines), encoding="utf-8")
    except OSError:
        path.unlink()
        raise
    log.warning(f"{len(operator_writes)} writes that only this node had are saved in {path}; {primary} never got them")


async def report_saved_writes(folder: Path, problems: Problems) -> None:
    """Reports a problem while the folder has files with unreplicated writes. Runs until cancelled."""
    counts_by_file: Mapping[Path, int] = {}
    while True:
        with suppress(OSError):  # such as no free file descriptor: the next attempt may succeed
            counts_by_file = await asyncio.to_thread(saved_writes, folder)
        paths = tuple(map(str, counts_by_file))
        reason = Reason(UNREPLICATED.code, count=sum(counts_by_file.values()), paths=paths)
        problems.note(UNREPLICATED, reason if counts_by_file else None)
        await asyncio.sleep(SEARCH_INTERVAL)


def saved_writes(folder: Path) -> Mapping[Path, int]:
    """The files with unreplicated writes in a folder, and the number of writes in each."""
    files = sorted(folder.glob(f"{PREFIX}*{SUFFIX}"))
    return {path: path.read_text(encoding="utf-8").count(f"\n{ENTRY}") for path in files}


def _comment_on(write: Write) -> str:
    """One line with the time, author, reason and changed objects of a write."""
    objects = []
    for change in filter(_is_by_operator, write.changes):
        suffix = "" if change.after else " deleted"
        objects.append(f"{change.kind} {change.key}{suffix}")
    at = datetime.fromtimestamp(write.at, UTC)
    time_author_reason = f"{at:%Y-%m-%d %H:%M:%S} UTC, {_one_line(write.by)}, {_one_line(write.why)}"
    return f"{ENTRY}{write.revision}, {time_author_reason}: {_one_line(', '.join(objects))}"


def _document_lines(writes: Iterable[Write]) -> Iterator[str]:
    """The changed objects in YAML, each as the last write left it."""
    bodies_by_kind: dict[str, dict[str, Body]] = {kind: {} for kind in SECTION_OF}
    changes = [*write.changes for write in writes]
    for change in changes:
        if change.kind not in SECTION_OF:
            continue
        bodies = bodies_by_kind[change.kind]
        bodies.pop(change.key, None)  # an object that is changed again moves to the end
        if change.after:
            bodies[change.key] = change.after
    for kind, bodies in bodies_by_kind.items():
        if bodies:
            yield f"{SECTION_OF[kind]}:"
        for body in bodies.values():
            yield f"- {json.dumps(fields_of(body), ensure_ascii=False)}"


def _is_by_operator(change: StoredChange) -> bool:
    return change.kind in SECTION_OF or change.kind == Token.kind


def _one_line(text: str) -> str:
    """The text without line breaks, which would end a comment."""
    return " ".join(text.split())
