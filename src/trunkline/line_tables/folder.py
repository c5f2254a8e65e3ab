"""The folder of stored line tables, called generations, and the file that records which one is in use.

lines/in_use.json     {"current": 7, "previous": 5, …}    0 is the embedded table; replaced atomically
lines/waiting.json    {"number": 8, "since": 1767225600.0}    a new table that other nodes must try first
lines/7/              table · made.json · NAME.layer …     written before it is used, never changed afterwards
lines/incoming/…/     files of running jobs, one folder each
"""

import os
import shutil
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from pydantic import TypeAdapter

from trunkline.errors import LineTableUnreadable
from trunkline.line_tables.generation import read_info, read_json_file
from trunkline.reasons.reason import reason_of
from trunkline.runtime.disk import PUBLIC_MODE, write_whole

EMBEDDED = 0
"""The number of the embedded table."""


@dataclass(frozen=True, slots=True)
class InUse:
    """The content of `in_use.json`: the numbers of the generations that must not be deleted."""

    current: int = EMBEDDED
    previous: int | None = None
    """The generation that a rollback returns to; None if there is none."""
    kept: tuple[int, ...] = ()
    """Generations that are never deleted automatically, because a file was damaged and they may have been in use."""


@dataclass(frozen=True, slots=True)
class WaitingTable:
    """A generation that was chosen at `since` (seconds since the epoch), and that this node does not use yet."""

    number: int
    since: float


_IN_USE = TypeAdapter(InUse)
_WAITING = TypeAdapter(WaitingTable)


class Folder:
    """Reads and writes the folder of generations."""

    def __init__(self, path: Path) -> None:
        self.path = path

    @property
    def incoming(self) -> Path:
        """The folder for files of running jobs."""
        return self.path / "incoming"

    def of(self, number: int) -> Path:
        """The folder of a generation; the embedded table has none."""
        return self.path / str(number)

    def in_use(self) -> InUse:
        """The generations in use.

        Raises LineTableUnreadable if `in_use.json` is damaged, or is missing although there are generations.
        """
        try:
            return read_json_file(self.path / "in_use.json", _IN_USE)
        except FileNotFoundError as error:
            if self._numbers():
                raise LineTableUnreadable(reason_of(error)) from error
            return InUse()
        except OSError as error:
            raise LineTableUnreadable(reason_of(error)) from error

    @property
    def in_use_since(self) -> float:
        """When the current table was chosen, in seconds since the epoch; 0 if no table was ever chosen."""
        try:
            modified = (self.path / "in_use.json").stat().st_mtime
            return round(modified, 3)  # a time that was set with os.utime is exact only to the millisecond
        except OSError:
            return 0.0

    @in_use_since.setter
    def in_use_since(self, at: float) -> None:
        os.utime(self.path / "in_use.json", (at, at))

    @property
    def waiting(self) -> WaitingTable | None:
        """The waiting table, or None. A damaged `waiting.json` is ignored, because other nodes still have the table."""
        try:
            return read_json_file(self.path / "waiting.json", _WAITING)
        except OSError, LineTableUnreadable:
            return None

    @waiting.setter
    def waiting(self, table: WaitingTable | None) -> None:
        if table:
            self._write("waiting", _WAITING.dump_json(table))
        else:
            (self.path / "waiting.json").unlink(missing_ok=True)

    def use(self, in_use: InUse) -> None:
        """Saves which generations are in use, and deletes the others."""
        self.save(in_use)
        self.delete_unused()

    def save(self, in_use: InUse) -> None:
        """Saves which generations are in use, so that this survives a crash; raises OSError."""
        self._write("in_use", _IN_USE.dump_json(in_use))

    def _write(self, name: str, content: bytes) -> None:
        self.path.mkdir(parents=True, exist_ok=True)
        write_whole(self.path / f"{name}.json", content, mode=PUBLIC_MODE, sync_name=True)

    def delete_unused(self) -> None:
        """Deletes unused generations: old, incomplete and refused ones. Does nothing if `in_use.json` is damaged."""
        try:
            in_use = self.in_use()
        except LineTableUnreadable:
            return
        needed_numbers = {in_use.current, in_use.previous, *in_use.kept}
        if waiting := self.waiting:
            needed_numbers.add(waiting.number)
        for number in self._numbers() - needed_numbers:
            shutil.rmtree(self.of(number), ignore_errors=True)

    def keeping_all(self, current: int, previous: int | None = None) -> InUse:
        """An InUse in which `current` is the current generation, and all other generations are `kept`.

        `previous` is listed in `kept` too, so that it is not deleted when a later job replaces it.
        """
        others = self._numbers() - {current}
        return InUse(current, previous, kept=tuple(sorted(others)))

    def without_deleted(self, in_use: InUse) -> InUse:
        """A copy of `in_use` whose `kept` lacks the generations that an operator has deleted."""
        remaining = self._numbers().intersection(in_use.kept)
        return replace(in_use, kept=tuple(sorted(remaining)))

    def newest(self) -> int | None:
        """The newest generation that was written completely; None if there is none. It may be damaged in other ways."""
        for number in sorted(self._numbers(), reverse=True):
            with suppress(LineTableUnreadable):
                read_info(self.of(number))
                return number
        return None

    def next_number(self) -> int:
        """The number for a new generation."""
        return max(self._numbers(), default=EMBEDDED) + 1

    def delete_incoming(self) -> None:
        """Deletes files of jobs that a previous process did not finish."""
        shutil.rmtree(self.incoming, ignore_errors=True)

    def _numbers(self) -> set[int]:
        """The numbers of all generations in the folder."""
        if not self.path.is_dir():
            return set()
        return {int(entry.name) for entry in self.path.iterdir() if entry.name.isdecimal() and entry.is_dir()}
