"""Files in the state folder: written whole, and then appended to, so that a change does not write everything again.

A journal has a line of JSON for each row, `[kind, key, revision, body]`, in groups. A row replaces an earlier one with
the same kind and key; the body of a deleted one is null. Each group ends with a line of its own, which says something
about the rows so far, such as the revision of the documents. After a crash the last group may have no such line, and is
ignored.

This module has few imports, because a starting node reads a journal before it has loaded everything else.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator, Mapping
from itertools import islice
from pathlib import Path
from threading import Lock
from typing import Any, cast

from trunkline.store.json_object import JsonObject

PRIVATE = 0o600
"""File mode: only the owner may read and write. Snapshots and documents contain keys and passwords."""

LINES_AT_ONCE = 1000
"""Lines that are written together: all may take much memory."""

SPARE = 1 << 20
"""A journal is too large if it has more than twice the size of its rows, plus this many bytes."""

Row = tuple[str, str, int, Mapping[str, Any] | None]


class Journal:
    """One file. Thread-safe."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._lock = Lock()
        self._later: list[bytes] | None = None
        self._written: int | None = None
        """Its size when it was written whole or, if this process has not done so yet, before the first change."""

    @property
    def is_too_large(self) -> bool:
        """Whether it should be written whole again, because most of it may be outdated."""
        return self._written is not None and self.path.stat().st_size > 2 * self._written + SPARE

    def begin(self) -> None:
        """Called before the rows for the next `write` are determined. It keeps what is appended after this."""
        with self._lock:
            self._later = []

    def write(self, rows: Iterable[Row], end: object) -> None:
        """Replaces the whole content atomically. If this raises OSError, the file still has the old one."""
        new = write_beside(self.path, _lines(rows, end))
        with self._lock:
            if self._later:
                append(new, b"".join(self._later), sync=False)
            self._later = None
            self._written = new.stat().st_size
            new.replace(self.path)

    def append(self, rows: Iterable[Row], end: object, *, sync: bool = True) -> None:
        """Appends a group. Without `sync` it survives if the process is killed, but not a power failure."""
        with self._lock:
            if self._written is None:
                self._written = self.path.stat().st_size if self.path.exists() else 0
            if self._later is None:
                append(self.path, _lines(rows, end), sync=sync)
            else:
                self._later.append(b"".join(_lines(rows, end)))
                append(self.path, self._later[-1], sync=sync)

    def read(self) -> tuple[dict[tuple[str, str], Row], Any]:
        """The rows by kind and key, and the last line of a group. What follows a damaged line is ignored, and the last
        line is None then."""
        found: dict[tuple[str, str], Row] = {}
        group: list[Row] = []
        end = None
        for line in self.path.read_bytes().split(b"\n")[:-1]:
            try:
                row = json.loads(line)
            except (ValueError, RecursionError):
                return found, None
            if isinstance(row, list):
                group.append(cast(Row, row))
            else:
                found.update(((kind, key), (kind, key, revision, body)) for kind, key, revision, body in group)
                group = []
                end = row
        return found, end

    def last(self) -> Any:
        """The last line; None if the file is missing or ends with an incomplete group."""
        try:
            with self.path.open("rb") as file:
                begin = file.seek(max(0, file.seek(0, 2) - 32))
                lines = file.read().split(b"\n")
        except FileNotFoundError:
            return None
        is_whole = len(lines) > (1 if begin == 0 else 2) and not lines[-1]
        return json.loads(lines[-2]) if is_whole and lines[-2].isalnum() else None


_ENCODER = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))


def _lines(rows: Iterable[Row], end: object) -> Iterator[bytes]:
    encode = _ENCODER.encode
    lines = (
        f"[{encode(kind)},{encode(key)},{revision},{body.text if isinstance(body, JsonObject) else encode(body)}]\n"
        for kind, key, revision, body in rows
    )
    while part := "".join(islice(lines, LINES_AT_ONCE)):
        yield part.encode()
    yield f"{json.dumps(end)}\n".encode()


def write_whole(path: Path, content: bytes | Iterable[bytes]) -> None:
    """Replaces a file atomically. If this raises OSError, it still has the old content."""
    write_beside(path, content).replace(path)


def write_beside(path: Path, content: bytes | Iterable[bytes]) -> Path:
    """Writes a new file next to this one, with fsync. If the disk is full, a partial file is deleted, so that it does
    not take space from the store."""
    beside = path.with_suffix(".new")
    try:
        with open(beside, "wb", opener=_private) as file:
            os.fchmod(file.fileno(), PRIVATE)  # it may be left over from a crash
            _write(file.fileno(), content)
    except OSError:
        beside.unlink(missing_ok=True)
        raise
    return beside


def append(path: Path, content: bytes | Iterable[bytes], *, sync: bool = True) -> None:
    """Appends to a file. A partial write because of a full disk is removed again.

    After a crash the file may end with a partial write, which its reader has to detect.
    """
    with open(path, "ab", opener=_private) as file:
        size = file.tell()
        try:
            _write(file.fileno(), content, sync=sync)
        except OSError:
            file.truncate(size)
            raise


def _private(path: str, flags: int) -> int:
    return os.open(path, flags, PRIVATE)


def _write(file: int, content: bytes | Iterable[bytes], *, sync: bool = True) -> None:
    for part in (content,) if isinstance(content, bytes) else content:
        rest = memoryview(part)
        while rest:
            rest = rest[os.write(file, rest) :]
    if sync:
        os.fsync(file)
