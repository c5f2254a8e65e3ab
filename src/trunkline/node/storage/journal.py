"""Files in the state folder that are written whole and then appended to, so that a change does not rewrite everything.

A journal has a line of JSON for each row: `[kind, key, revision, body]`. A row replaces an earlier row with the same
kind and key; the body of a deleted row is null.

Rows are written in groups. Each group is closed by an end marker: a line with a value such as the revision of the
documents. After a crash the last group may have no end marker, and is then ignored.

This module has few imports, because a starting node reads a journal before it has loaded everything else.
"""

import json
import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import islice
from pathlib import Path
from threading import Lock
from typing import Any, cast

from trunkline.runtime.disk import PRIVATE_MODE, write_beside
from trunkline.store.json_object import JsonObject

LINES_PER_WRITE = 1000
"""Lines that are written together. Encoding all lines at once may take much memory."""

SPARE_BYTES = 1 << 20
"""A journal is too large above 2 * size + SPARE_BYTES, where size is its size when it was last written whole."""

_TAIL_BYTES = 32
"""The end marker of the last group is within this many bytes of the end of the file."""

Row = tuple[str, str, int, Mapping[str, Any] | None]


class Journal:
    """One journal file. Thread-safe."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._lock = Lock()
        self._appended_since_begin: list[bytes] | None = None
        self._whole_size: int | None = None
        """The size of the file when this process last wrote it whole. If it never did, the size at its first append."""

    @property
    def is_too_large(self) -> bool:
        """Whether the file should be written whole again, because most of it may be outdated."""
        return self._whole_size is not None and self.path.stat().st_size > 2 * self._whole_size + SPARE_BYTES

    def begin(self) -> None:
        """Call this before collecting the rows for the next `write`. Groups that are appended in the meantime are then
        copied into the new file, so that `write` does not lose them."""
        with self._lock:
            self._appended_since_begin = []

    def write(self, rows: Iterable[Row], end: object) -> None:
        """Replaces the whole content atomically. If this raises OSError, the file still has its old content."""
        new_file = write_beside(self.path, _lines(rows, end))
        with self._lock:
            if self._appended_since_begin:
                append(new_file, b"".join(self._appended_since_begin), sync=False)
            self._appended_since_begin = None
            self._whole_size = new_file.stat().st_size
            new_file.replace(self.path)

    def append(self, rows: Iterable[Row], end: object, *, sync: bool = True) -> None:
        """Appends a group. Without `sync` the group survives a killed process, but not a power failure."""
        with self._lock:
            if self._whole_size is None:
                self._whole_size = self.path.stat().st_size if self.path.exists() else 0
            if self._appended_since_begin is None:
                append(self.path, _lines(rows, end), sync=sync)
            else:
                group = b"".join(_lines(rows, end))
                self._appended_since_begin.append(group)
                append(self.path, group, sync=sync)

    def read(self) -> tuple[dict[tuple[str, str], Row], Any]:
        """The rows by kind and key, and the last end marker. Reading stops at a damaged line, with None as marker."""
        rows: dict[tuple[str, str], Row] = {}
        group: list[Row] = []
        end = None
        *complete_lines, _ = self.path.read_bytes().split(b"\n")
        for line in complete_lines:
            try:
                row = json.loads(line)
            except ValueError, RecursionError:
                return rows, None
            if isinstance(row, list):
                group.append(cast(Row, row))
            else:
                rows.update(((kind, key), (kind, key, revision, body)) for kind, key, revision, body in group)
                group = []
                end = row
        return rows, end

    def last(self) -> Any:
        """The last end marker; None if the file is missing or ends with an incomplete group."""
        try:
            with self.path.open("rb") as file:
                size = file.seek(0, os.SEEK_END)
                start = file.seek(max(0, size - _TAIL_BYTES))
                *lines, unfinished = file.read().split(b"\n")
        except FileNotFoundError:
            return None
        if start > 0:
            lines = lines[1:]  # the tail may begin in the middle of a line
        if unfinished or not lines or not lines[-1].isalnum():  # an end marker is a number, true or false
            return None
        return json.loads(lines[-1])


_ENCODER = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))


def _line(row: Row) -> str:
    kind, key, revision, body = row
    encode = _ENCODER.encode
    body_text = body.text if isinstance(body, JsonObject) else encode(body)
    return f"[{encode(kind)},{encode(key)},{revision},{body_text}]\n"


def _lines(rows: Iterable[Row], end: object) -> Iterator[bytes]:
    lines = map(_line, rows)
    while part := "".join(islice(lines, LINES_PER_WRITE)):
        yield part.encode()
    yield f"{json.dumps(end)}\n".encode()


def append(path: Path, content: bytes | Iterable[bytes], *, sync: bool = True) -> None:
    """Appends to a file. A partial write because of a full disk is removed again.

    After a crash the file may end with a partial write, which its reader has to detect.
    """
    with open(path, "ab", opener=_open_private) as file:
        size = file.tell()
        try:
            _write(file.fileno(), content, sync=sync)
        except OSError:
            file.truncate(size)
            raise


def _open_private(path: str, flags: int) -> int:
    return os.open(path, flags, PRIVATE_MODE)


def _write(file: int, content: bytes | Iterable[bytes], *, sync: bool = True) -> None:
    parts = [content] if isinstance(content, bytes) else content
    for part in parts:
        unwritten = memoryview(part)
        while unwritten:
            written = os.write(file, unwritten)
            unwritten = unwritten[written:]
    if sync:
        os.fsync(file)


def last_written(*paths: Path) -> float | None:
    """When the newest of these files was written, in seconds since the epoch; None if none exists."""
    times = []
    for path in paths:
        with suppress(OSError):
            times.append(path.stat().st_mtime)
    return max(times, default=None)
