"""Restores a backup in the state folder of a stopped node, completely or not at all.

restoring/draft/     the files from the backup, while they are written and checked
restoring/new/       the same, once they are complete. From then on, a starting node finishes an interrupted restore
restoring/old/       the files that they replace
before-restore-N/    the same, after the restore
"""

import asyncio
import shutil
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import count
from pathlib import Path

from trunkline.errors import LineTableUnreadable, StoreNotWritable, StoreUnreadable
from trunkline.line_tables.folder import EMBEDDED, Folder
from trunkline.line_tables.generation import read_info
from trunkline.lines.provinces import PROVINCE
from trunkline.node.answers.saved_state import RELEASED
from trunkline.node.answers.state_file import STATE
from trunkline.node.backups.backup import LINES, STORE, pack_lines, unpack_lines
from trunkline.node.storage.delegations_file import DELEGATIONS
from trunkline.node.storage.documents_file import DOCUMENTS
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.disk import give_to_owner_of, sync_folder, sync_tree
from trunkline.runtime.member_file import MEMBER_FILE, SavedMember, save_member
from trunkline.store.contract import TABLE, Contents, LogEntry, Revision
from trunkline.store.sqlite.backup import back_up
from trunkline.store.sqlite.backup_extras import Origin, read_extras, read_origin, remove_extras
from trunkline.store.sqlite.errors import translate_errors
from trunkline.store.sqlite.file import lock_store
from trunkline.store.sqlite.store import SqliteStore

RESTORING = "restoring"

REPLACED = (
    STATE,
    "snapshot.bin",
    DOCUMENTS,
    DELEGATIONS,
    *RELEASED,
    STORE,
    *(f"{STORE}{suffix}" for suffix in ("-wal", "-shm", "-journal", ".format-1", ".format-2")),
)
"""The store and what a node derives from it. All other files stay unless the restore brings them, such as tokens."""

ChooseMember = Callable[[Contents, Origin], SavedMember | None]
"""Chooses the name and options of the restored node from the backup. With None, the folder keeps its own."""


@dataclass(frozen=True, slots=True)
class Restored:
    """What a restore has put into the folder.

    `member`   the name and the options that the node has got, if any
    `warning`  what the backup lacked
    `layers`   the added layers of the line table
    `former`   the folder with the replaced files, if there were any
    """

    revision: Revision
    contents: Contents
    origin: Origin
    member: SavedMember | None
    warning: Reason | None = None
    layers: tuple[str, ...] = ()
    former: Path | None = None


def restore(
    backup: Path, state: Path, lines: Path | None = None, choose_member: ChooseMember | None = None
) -> Restored:
    """Replaces the store and the line table. `lines` is a folder of line tables to use instead of the backup's.

    Raises StoreInUse if a node has the store, and StoreUnreadable or LineTableUnreadable for unusable files.
    """
    if not backup.is_file():
        raise StoreUnreadable(Reason("backup_missing", path=str(backup)))
    with translate_errors(backup):
        backup.open("rb").close()  # SQLite would not say that only the permission is missing
    if lines and not (lines / "in_use.json").is_file():
        raise LineTableUnreadable(Reason("not_a_lines_folder", path=str(lines)))
    work = state / RESTORING
    with translate_errors(state):
        state.mkdir(mode=0o700, parents=True, exist_ok=True)
    with _locked(state):
        former = _finish(state)
        try:
            restored = _write_draft(backup, lines, state, choose_member)
            give_to_owner_of(state, work)
            sync_tree(work)
        except BaseException:
            shutil.rmtree(work, ignore_errors=True)
            raise
        (work / "draft").rename(work / "new")
        sync_folder(work)
        sync_folder(state)
        former = _finish(state) or former
        return replace(restored, layers=_layers(state / LINES), former=former)


def finish_restore(state: Path) -> None:
    """Completes or discards an interrupted restore. Raises StoreInUse if it still runs, or StoreUnreadable."""
    with _locked(state):
        _finish(state)


@contextmanager
def _locked(state: Path) -> Iterator[None]:
    with translate_errors(state), lock_store(state / STORE) as lock:
        give_to_owner_of(state, Path(lock.name))
        yield


def _write_draft(backup: Path, lines: Path | None, state: Path, choose_member: ChooseMember | None) -> Restored:
    """Writes and checks the new files."""
    draft = state / RESTORING / "draft"
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir(mode=0o700, parents=True)
    store = draft / STORE
    with _blaming(backup):
        revision = back_up(backup, store)
        contents, last_change = asyncio.run(_read_store(store))
        table = read_extras(store)
        origin = read_origin(store)
        remove_extras(store)
    member = choose_member(contents, origin) if choose_member else None
    if member:
        save_member(draft, member)
    restored = Restored(revision, contents, origin, member)
    if lines:
        table = pack_lines(lines)
    if table is None:
        return replace(restored, warning=_missing_lines(state, last_change))
    with _blaming(backup):
        unpack_lines(table, draft / LINES)
    return restored


@contextmanager
def _blaming(backup: Path) -> Iterator[None]:
    """Reports damage in the backup's copy as that of the backup, without the usual advice to restore a backup."""
    try:
        yield
    except StoreNotWritable:
        raise
    except (StoreUnreadable, LineTableUnreadable) as error:
        reason = reason_of(error)
        parameters = dict(reason.parameters) | {"path": str(backup)}
        if reason.code in ("store_of_other_version", "store_of_other_program"):
            raise StoreUnreadable(Reason(reason.code, **parameters)) from error
        message, _ = reason.parts
        damage = parameters.get("error", message)
        raise StoreUnreadable(Reason("backup_unusable", path=str(backup), error=damage)) from error


async def _read_store(path: Path) -> tuple[Contents, LogEntry | None]:
    """All documents, and the last logged change of the line table. The file is not converted."""
    store = SqliteStore.open(path, create=False, read_only=True)
    try:
        return await store.read(), next(iter(await store.read_log(TABLE, limit=1)), None)
    finally:
        await store.close()


def _missing_lines(state: Path, last_change: LogEntry | None) -> Reason:
    change = None
    if last_change:
        day = time.strftime("%Y-%m-%d", time.gmtime(last_change.at))
        change = Reason("last_table_change", action=last_change.key, day=day, version=last_change.body["version"])
    code = "restored_with_own_lines" if (state / LINES).exists() else "restored_without_lines"
    return Reason(code, change=change)


def _layers(lines: Path) -> tuple[str, ...]:
    folder = Folder(lines)
    try:
        number = folder.in_use().current
        names = () if number == EMBEDDED else read_info(folder.of(number)).layers
    except LineTableUnreadable:  # the folder's own table, which stayed
        return ()
    return tuple(name for name in names if name != PROVINCE)  # every node adds that one at its first start


def _finish(state: Path) -> Path | None:
    """Puts complete new files in place, or discards a draft. Returns the folder with the replaced files, if any.

    Each step is a rename that is skipped if it was done, so this can be interrupted and repeated.
    """
    work = state / RESTORING
    new = work / "new"
    old = work / "old"
    if (new / STORE).exists():
        old.mkdir(mode=0o700, exist_ok=True)
        give_to_owner_of(state, old)
        _move(REPLACED, state, old)
        for name in (LINES, MEMBER_FILE):
            if (new / name).exists():
                _move((name,), state, old)
                _move((name,), new, state)
        _move((STORE,), new, state)
    former = None
    if old.exists() and any(old.iterdir()):
        candidates = (state / f"before-restore-{number}" for number in count(1))
        former = old.rename(next(path for path in candidates if not path.exists()))
        sync_folder(state)
    shutil.rmtree(work, ignore_errors=True)
    return former


def _move(names: tuple[str, ...], source: Path, target: Path) -> None:
    for name in names:
        if (source / name).exists():
            (source / name).rename(target / name)
    sync_folder(target)
    sync_folder(source)
