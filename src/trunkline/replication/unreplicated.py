"""Writes that only the old primary had when another node was promoted: saved in a file that `trunkline plan` and
`trunkline apply` read, so that an operator can decide about each."""

from __future__ import annotations

import asyncio
import json
from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path

from trunkline.documents.kinds import SECTION_OF
from trunkline.documents.token import Token
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason
from trunkline.replication.primary import PrimaryNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import digest_of
from trunkline.runtime.logs import log
from trunkline.store.contract import Body, StoredChange, Write
from trunkline.store.json_object import fields_of

PREFIX = "unreplicated-"
SUFFIX = ".yaml"

MAX_OWN_REVISIONS = 100
"""Writes that a new primary may have made before its promotion, and that no other node has."""

ENTRY = "# revision "
"""Begins the line of each write in the file."""


async def give_up_own_writes(store: ReplicatedStore, primary: PrimaryNode) -> bool:
    """Replaces the documents by those of the new primary, if this node made writes after that was promoted. These
    writes are saved in a file. Returns False if the histories differ for another reason."""
    for promoted in await primary.promotions():
        own = await _own_writes_after(store, promoted)
        if own is None:
            continue
        writes = await _not_in_common(store, primary, *own)
        if not writes:
            continue  # the promotion comes with the next writes
        copy = await primary.copy()  # first: a failed attempt would leave a file each time
        await asyncio.to_thread(save_writes, store.local.path.parent, writes, primary.name)
        await store.replace(copy)
        return True
    return False


async def _not_in_common(
    store: ReplicatedStore, primary: PrimaryNode, last: Write, writes: Sequence[Write]
) -> Sequence[Write]:
    """These writes, and those before that the new primary does not have either: it may have been restored from a
    backup, and have made some writes before it was promoted. Raises Conflict if these are too many."""
    found = deque(writes)
    before = [last]
    while before and len(found) < len(writes) + MAX_OWN_REVISIONS:
        try:
            await primary.require_write(before[0].revision, digest_of(before[0]))
        except Conflict:
            found.appendleft(before[0])
            before = [*await store.history(limit=1, before=before[0].revision)]
        else:
            return found
    raise Conflict(Reason("source_has_others", revision=found[0].revision))


async def _own_writes_after(store: ReplicatedStore, promoted: Write) -> tuple[Write, Sequence[Write]] | None:
    """The last write before a promotion, and those that this store has in place of that and later, oldest first; None
    if it has the promotion too. If it does not go as far, the last write of all."""
    first = promoted.revision
    if await store.revision() < first:
        newest = await store.history(limit=1)
        return (newest[0], ()) if newest else None
    found = await store.history(limit=2, before=first + 1)
    if [one.revision for one in found] != [first, first - 1] or digest_of(found[0]) == digest_of(promoted):
        return None
    own = await store.history(limit=await store.revision() - first + 1)
    return found[1], own[::-1]


def save_writes(folder: Path, writes: Sequence[Write], primary: str) -> None:
    """Writes them to a new file there. What nodes write by themselves does not count."""
    wanted = [one for one in writes if any(map(_is_for_people, one.changes))]
    if not wanted:
        log.info(f"taking over the configuration of {primary}: no write is lost")
        return
    now = datetime.now(UTC)
    path = folder / f"{PREFIX}{now:%Y%m%dT%H%M%S}{SUFFIX}"
    path.touch(mode=0o600)  # documents can contain passwords
    path.write_text("\n".join(_lines(wanted, path)) + "\n", encoding="utf-8")
    log.warning(f"{len(wanted)} writes that only this node had are saved in {path}; {primary} never got them")


def saved_writes(folder: Path) -> Mapping[Path, int]:
    """The files there are, and the number of writes in each."""
    files = sorted(folder.glob(f"{PREFIX}*{SUFFIX}"))
    return {path: path.read_text(encoding="utf-8").count(f"\n{ENTRY}") for path in files}


def _lines(writes: Iterable[Write], path: Path) -> Iterator[str]:
    """The writes as comments, then each document as the last of them left it."""
    yield "# Writes that only this node had when another one was made the primary."
    yield f"# What they would change now: trunkline plan {path}"
    last: dict[str, dict[str, Body]] = {section: {} for section in SECTION_OF.values()}
    for one in writes:
        changes = [change for change in one.changes if _is_for_people(change)]
        what = ", ".join(f"{change.kind} {change.key}{'' if change.after else ' deleted'}" for change in changes)
        at = datetime.fromtimestamp(one.at, UTC)
        yield f"{ENTRY}{one.revision}, {at:%Y-%m-%d %H:%M:%S} UTC, {_line(one.by)}, {_line(one.why)}: {_line(what)}"
        for change in changes:
            documents = last.get(SECTION_OF.get(change.kind, ""), {})
            documents.pop(change.key, None)
            if change.after:
                documents[change.key] = change.after
    for section, documents in last.items():
        if documents:
            yield f"{section}:"
            yield from (f"- {json.dumps(fields_of(body), ensure_ascii=False)}" for body in documents.values())


def _is_for_people(change: StoredChange) -> bool:
    return change.kind in SECTION_OF or change.kind == Token.kind


def _line(text: str) -> str:
    """Text that may end no comment."""
    return " ".join(text.split())
