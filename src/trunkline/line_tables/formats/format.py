"""The definition of a file format for imports."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from trunkline.lines.layer import Row

MAX_ROWS = 5_000_000
"""The most rows that a file may have."""

Progress = Callable[[int, int], None]
"""A function that is called regularly while a file is read, with the bytes read so far and the size of the file."""


@dataclass(frozen=True, slots=True)
class ImportOptions:
    """The options of an import."""

    line: str = ""
    """For a plain list of networks, the line that they belong to."""
    cities: bool = False
    """Whether `Facts.evidence` is set to the name of the city, for networks in mainland China, and elsewhere to the
    code of the state."""
    notices: list[str] = field(default_factory=list, compare=False)
    """An output: the format's reader appends its remarks for the operator to this list."""


@dataclass(frozen=True, slots=True)
class Format:
    """A file format that can be imported."""

    name: str
    """The name that the option `--format` takes."""
    title: str
    """A short description."""
    looks_like: Callable[[bytes, bytes], bool]
    """Whether a file has this format, judging by its first and its last 64 KiB. For a gzip file, the first argument is
    decompressed and the second is empty."""
    read: Callable[[Path, ImportOptions, Progress], Iterator[Row]]
    """Yields the rows of a file. Raises LayerRefused for invalid content, and OSError if the file cannot be read."""
    built_at: Callable[[Path], float] = lambda path: 0.0
    """The date of the data in a file, in seconds since the epoch; 0 if it is unknown."""
