"""The line table in use, stored in the node's state folder, and the jobs that replace it.

A line table has the carrier, region or cloud of each network. It consists of layers: the embedded table, which is part
of trunkline, and above it the files that operators imported. Each table has a number, and a new table never overwrites
the files of another table.
"""

import asyncio
import json
import sys
import time
from asyncio.subprocess import PIPE, create_subprocess_exec
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import mkdtemp

from trunkline.errors import Conflict, LayerRefused, LineTableUnreadable
from trunkline.line_tables.folder import EMBEDDED, Folder, InUse, WaitingTable
from trunkline.line_tables.generation import (
    has_other_base,
    new_info,
    pack_table,
    read_info,
    read_table,
    unpack_table,
    write_generation,
)
from trunkline.line_tables.jobs import EXIT_NO_RESULT, REQUEST_JSON, RESULT_JSON, JobRequest, JobResult, Jobs
from trunkline.lines.embedded import manifest, provinces, read_embedded, with_provinces
from trunkline.lines.layer import Layer
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.line_table import Progress, TableInfo
from trunkline.runtime.logs import log

JOB_TIMEOUT = 3600.0
"""Seconds after which a job is stopped. A file of five million rows takes only a few minutes."""

WORKER = (sys.executable, "-m", "trunkline.line_tables.worker")
"""The command of the process that runs a job."""

MAX_STDERR_LENGTH = 2000
"""The number of characters at the end of a worker's standard error that are used to explain its failure."""


@dataclass(frozen=True, slots=True)
class LoadedTable:
    """A table in memory, its number, and how it was built; `info` is None for the embedded table."""

    number: int
    table: LineTable
    info: TableInfo | None

    @property
    def layers(self) -> tuple[Layer, ...]:
        """The layers of the table, the lowest first."""
        return self.table.layers

    @property
    def needs_rebuild(self) -> bool:
        """Whether the table was made from the embedded layers of another release. `layers` has this release's."""
        return self.info is not None and has_other_base(self.info)


def begin_with_provinces(path: Path) -> None:
    """Gives a new installation the embedded layer of provinces. In an existing one, the operator decides."""
    folder = Folder(path)
    number = folder.next_number()
    table = with_provinces()
    layers = (provinces(),)
    info = new_info(act="first start", by="trunkline", reason="", at=time.time(), table=table, layers=layers)
    try:
        write_generation(folder.of(number), info, table, layers, before=None)
        folder.use(InUse(current=number, previous=EMBEDDED))
    except OSError as error:
        log.warning(f"provinces are not known yet: {error}; `trunkline lines rebuild` adds them")


class LineTables:
    """The current line table and the jobs on it. Only one job runs at a time.

    `waiting` is a table that was chosen but is not in use yet, because other nodes have to try it first. `built_in` is
    a function that returns the embedded table.
    """

    def __init__(self, path: Path, built_in: Callable[[], LineTable] = read_embedded) -> None:
        self.jobs = Jobs()
        self._built_in = built_in
        self._folder = Folder(path)
        self._folder.delete_incoming()
        self._folder.delete_unused()
        self.current, self._in_use = self._load_current()
        self._since = self._folder.in_use_since
        self.waiting = self._folder.waiting
        self._locked = False

    @property
    def previous(self) -> int | None:
        """The number of the table that a rollback returns to, if there is one."""
        return self._in_use.previous

    def lock(self) -> None:
        """Reserves the table for one job until `unlock`; raises Conflict if it is reserved already."""
        if self._locked:
            raise Conflict(Reason("line_table_busy"))
        self._locked = True

    def unlock(self) -> None:
        """Allows the next job."""
        self._locked = False

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Holds the lock inside a `with` block."""
        self.lock()
        try:
            yield
        finally:
            self.unlock()

    def new_job_folder(self) -> Path:
        """A folder for the files of one job."""
        self._folder.incoming.mkdir(parents=True, exist_ok=True)
        return Path(mkdtemp(dir=self._folder.incoming))

    async def run(self, request: JobRequest, job_folder: Path, on_progress: Callable[[Progress], None]) -> JobResult:
        """Runs a job in a worker process; the caller holds the lock, and decides whether to use the new table.

        Raises LayerRefused if the job cannot be done, its result cannot be stored, or it takes too long.
        """
        try:
            await asyncio.to_thread(self._save_in_use)
            await asyncio.to_thread((job_folder / "request.json").write_bytes, REQUEST_JSON.dump_json(request))
        except OSError as error:
            raise LayerRefused(Reason("table_not_saved", error=str(error))) from error
        exit_code, stderr = await _run_worker(self._folder.path, job_folder, on_progress)
        try:
            result = RESULT_JSON.validate_json((job_folder / "result.json").read_bytes())
        except FileNotFoundError:
            raise LayerRefused(request.file, _failure(exit_code, stderr)) from None
        if result.error:
            raise LayerRefused(read_reason(result.error_reason, result.error))
        return result

    async def load(self, number: int) -> LoadedTable:
        """Reads a stored table; raises LineTableUnreadable."""
        return await asyncio.to_thread(self._load, number)

    def use(self, chosen: LoadedTable) -> None:
        """Makes `chosen` the current table, on disk too. The table that was current becomes the previous table."""
        still_kept = tuple(number for number in self._in_use.kept if number != chosen.number)
        in_use = InUse(current=chosen.number, previous=self.current.number, kept=still_kept)
        self._folder.use(in_use)
        self._in_use = in_use
        self.current = chosen
        # Other threads read the time first and then `current`. Setting the time last ensures that they never combine
        # the new time with the old table.
        self._since = self._folder.in_use_since
        self._save_waiting(None)

    @property
    def in_use_since(self) -> float:
        """When the current table was chosen, in seconds since the epoch; 0 if no table was ever chosen."""
        return self._since

    def record_choice_time(self, at: float) -> None:
        """Sets `in_use_since`, on disk too."""
        self._folder.in_use_since = at
        self._since = at

    @property
    def chosen_since(self) -> float:
        """When the most recent table was chosen: the waiting table if there is one, otherwise the current table."""
        return self.waiting.since if self.waiting else self._since

    def set_waiting(self, chosen: LoadedTable, since: float) -> None:
        """Stores a table as waiting, until other nodes use it. It replaces a table that is already waiting."""
        self._save_waiting(WaitingTable(chosen.number, since))
        self._folder.delete_unused()

    def discard_waiting(self) -> None:
        """Chooses the current table again, so that neither this node nor others use the waiting one."""
        now = round(time.time(), 3)
        # Nodes adopt the most recent choice, so this choice must be later than that of the waiting table.
        since = max(now, self.chosen_since + 0.001)
        self._save_in_use()
        self.record_choice_time(since)
        self._save_waiting(None)
        self._folder.delete_unused()

    def _save_waiting(self, table: WaitingTable | None) -> None:
        if table != self.waiting:
            self._folder.waiting = table
            self.waiting = table

    def export_chosen(self) -> bytes:
        """The most recently chosen table as an archive for another node. Empty means the embedded table."""
        number = self.waiting.number if self.waiting else self.current.number
        return b"" if number == EMBEDDED else pack_table(self._folder.of(number))

    def add(self, archive: bytes) -> LoadedTable:
        """Stores and reads a table that another node exported; raises LineTableUnreadable."""
        if not archive:
            return self._load(EMBEDDED)
        self._save_in_use()
        number = self._folder.next_number()
        unpack_table(archive, self._folder.of(number))
        return self._load(number)

    @property
    def has_chosen_embedded(self) -> bool:
        """Whether the embedded table is in use, and not because a stored table is damaged."""
        return self._in_use.current == EMBEDDED and not self._in_use.kept

    def keep(self, former: LineTable) -> None:
        """Stores and uses the embedded table of an earlier release; raises OSError.

        It counts as chosen a moment after the embedded one, so that it reaches new nodes, and replaces no later choice.
        """
        self._save_in_use()
        number = self._folder.next_number()
        info = TableInfo("upgrade", "trunkline", "", time.time(), former.version, former.version, layers=())
        write_generation(self._folder.of(number), info, former, layers=(), before=None)
        self.current = self._load(number)
        self._in_use = replace(self._in_use, current=number)
        self._since = round(self._since + 0.001, 3)
        self._save_in_use()
        _warn_if_outdated(self.current)

    def delete_unused(self) -> None:
        """Deletes tables that a job wrote and that are not in use."""
        self._folder.delete_unused()

    def _save_in_use(self) -> None:
        """Writes `in_use.json` again. It may be missing or damaged, and a worker is about to read it."""
        self._folder.save(self._in_use)
        self._folder.in_use_since = self._since

    def _load(self, number: int) -> LoadedTable:
        if number == EMBEDDED:
            return LoadedTable(EMBEDDED, self._built_in(), info=None)
        folder = self._folder.of(number)
        return LoadedTable(number, read_table(folder), read_info(folder))

    def _load_current(self) -> tuple[LoadedTable, InUse]:
        """The table in use. If it cannot be read, the previous table is tried, and then the embedded table.

        An older table gives some clients the answer of another line, which is better than no answer. After such a
        fallback, no table is deleted.
        """
        for in_use in self._candidates():
            try:
                loaded = self._load(in_use.current)
            except LineTableUnreadable as error:
                log.error(f"the line table cannot be read: {error}; an older one is used")
                continue
            _warn_if_outdated(loaded)
            self._warn_of_kept(in_use)
            return loaded, in_use
        raise AssertionError("the built-in table can be read")

    def _candidates(self) -> Iterator[InUse]:
        """The tables to try when the node starts, in order: the recorded one, the previous one, the embedded one."""
        try:
            recorded = self._folder.without_deleted(self._folder.in_use())
        except LineTableUnreadable as error:
            newest = self._folder.newest()
            remedy = f"; `trunkline lines rollback` uses the newest one, {newest}" if newest else ""
            log.error(f"cannot read which line table is in use: {error}; the built-in one is used{remedy}")
            recorded = self._folder.keeping_all(EMBEDDED, newest)
        yield recorded
        yield self._folder.keeping_all(recorded.previous or EMBEDDED)
        yield self._folder.keeping_all(EMBEDDED)

    def _warn_of_kept(self, in_use: InUse) -> None:
        leftovers = [number for number in in_use.kept if number != in_use.previous]
        if leftovers:
            folders = ", ".join(str(self._folder.of(number)) for number in leftovers)
            log.warning(f"line tables kept after a damaged file: {folders}; delete those that you do not need")


def _warn_if_outdated(loaded: LoadedTable) -> None:
    info = loaded.info
    version = str(manifest()["version"])
    if info and has_other_base(info):
        log.warning(
            f"the line table is based on the built-in table of {info.embedded}; "
            f"this version has the table of {version}: `trunkline lines rebuild` builds a new one"
        )


async def _run_worker(folder: Path, job_folder: Path, on_progress: Callable[[Progress], None]) -> tuple[int, str]:
    """The exit code of the worker process, and the end of its standard error. The process is killed on cancellation."""
    command = (*WORKER, str(folder), str(job_folder))
    with (job_folder / "stderr").open("wb") as stderr:
        process = await create_subprocess_exec(*command, stdin=PIPE, stdout=PIPE, stderr=stderr)
        try:
            assert process.stdout
            async with asyncio.timeout(JOB_TIMEOUT):
                async for line in process.stdout:
                    on_progress(Progress(**json.loads(line)))
                exit_code = await process.wait()
        except TimeoutError:
            raise LayerRefused(Reason("job_timeout", minutes=JOB_TIMEOUT / 60)) from None
        finally:
            if process.returncode is None:
                process.kill()
                await process.wait()
    stderr_text = (job_folder / "stderr").read_text("utf-8", "replace")
    return exit_code, stderr_text[-MAX_STDERR_LENGTH:]


def _failure(exit_code: int, stderr: str) -> Reason:
    """Why a worker process ended without a result."""
    if exit_code == EXIT_NO_RESULT:
        return Reason("job_result_not_written")
    lines = stderr.strip().splitlines()
    detail = lines[-1] if lines else f"exit code {exit_code}"
    was_killed_by_signal = exit_code < 0
    if "MemoryError" in stderr or was_killed_by_signal:
        return Reason("job_process_ended", detail=detail)
    return Reason("job_internal_error", error=detail)
