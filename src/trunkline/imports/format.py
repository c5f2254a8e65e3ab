"""The definition of a file format for imports."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from trunkline.lines.layer import Row

MAX_ROWS = 5_000_000
"""Limit for the rows of a file."""

Progress = Callable[[int, int], None]
"""Called regularly while a file is read: bytes read, bytes in total."""


@dataclass(frozen=True, slots=True)
class ImportOptions:
    """Options of an import. `line` is the line of a plain list of networks. With `cities`, networks in mainland China
    get their city as `evidence`. The reader appends messages to `notices`."""

    line: str = ""
    cities: bool = False
    notices: list[str] = field(default_factory=list, compare=False)


@dataclass(frozen=True, slots=True)
class Format:
    """A file format. `name` is used in options, and `title` is a short description.

    `looks_like` detects the format from the first and the last 64 KiB. For a gzip file it gets only the first 64 KiB,
    after decompression. `read` returns the rows; it raises LayerRefused for invalid content and OSError if the file
    cannot be read. `built_at` returns the date of the data in seconds since the epoch, 0 if it is unknown.
    """

    name: str
    title: str
    looks_like: Callable[[bytes, bytes], bool]
    read: Callable[[Path, ImportOptions, Progress], Iterator[Row]]
    built_at: Callable[[Path], float] = lambda path: 0.0
