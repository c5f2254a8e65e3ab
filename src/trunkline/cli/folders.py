"""Finds the configuration files in folders, and warns of those that are not read."""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Container, Iterator, Sequence
from pathlib import Path

import typer

from trunkline.cli.limited_file import STDIN
from trunkline.documents.kinds import SECTIONS
from trunkline.errors import Problem
from trunkline.reasons.reason import text

ZONE_SUFFIX = ".zone"
SUFFIXES = (".yaml", ".yml", ".json", ZONE_SUFFIX)

MAX_LISTED_FILES = 5
"""A warning lists at most this many ignored files."""

SEARCH_BYTES = 65_536
"""How many bytes at the start of an ignored file are searched for an SOA record, or for sections."""

_SOA = re.compile(rb"^[^;\n]*\sSOA\s", re.MULTILINE | re.IGNORECASE)
_TOP_KEY = re.compile(rb'(?:^|\A\{\s*")([\w-]+)"?:', re.MULTILINE)
"""Each outermost key of YAML, or the first key of JSON."""


def find_files(paths: Sequence[Path], problems: list[Problem]) -> tuple[list[Path], list[Problem]]:
    """The files to read, each once, and warnings about the others. An empty folder adds to `problems`."""
    files: dict[tuple[str, str], Path] = {}
    folders = []
    for path in paths:
        if not (path == STDIN or path.exists()):
            raise typer.BadParameter(f"there is no file or folder {path}")
        members = [path]
        if path.is_dir():
            folder = _Folder(path)
            folders.append(folder)
            members = [file for file in folder.files if file.suffix in SUFFIXES]
        if not members:
            remedy = f"their names end in {', '.join(SUFFIXES)}, and do not begin with a dot"
            problems.append(Problem(str(path), "", text("there are no configuration files in this folder", remedy)))
        for file in members:
            zone = file.stem if file.suffix == ZONE_SUFFIX else ""  # links let several zones share a file
            files.setdefault((os.path.realpath(file), zone), file)
    real_paths = {real_path for real_path, _ in files}
    return list(files.values()), [warning for folder in folders for warning in folder.warnings(real_paths)]


class _Folder:
    """The files in and below a folder. Links are followed, unless they lead back up. Hidden entries are skipped."""

    def __init__(self, path: Path) -> None:
        self.files: list[Path] = []
        self._path = path
        self._hidden: list[Path] = []
        self._failures: list[Problem] = []
        self._visited = set(path.resolve().parents)
        self._add(path)

    def _add(self, path: Path) -> None:
        try:
            mode = path.stat().st_mode
            if stat.S_ISREG(mode):
                self.files.append(path)
            elif stat.S_ISDIR(mode) and path.resolve() not in self._visited:
                self._visited.add(path.resolve())
                self._add_entries(path)
        except OSError as error:
            reason = text(f"not read: {error.strerror}", "correct the link or the permissions, or remove it")
            self._failures.append(Problem(str(path), "", reason))

    def _add_entries(self, folder: Path) -> None:
        for entry in sorted(folder.iterdir()):
            if not entry.name.startswith("."):
                self._add(entry)
            elif entry.name != ".git":
                below = (Path(parent, name) for parent, _, names in os.walk(entry) for name in names)
                self._hidden += sorted(file for file in (entry, *below) if file.suffix in SUFFIXES)

    def warnings(self, read_paths: Container[str]) -> Iterator[Problem]:
        """Warns of what may be configuration, but is not among the real paths that are read."""
        yield from self._failures
        # Zone files have an SOA record; files for $INCLUDE do not.
        misnamed = [file for file in self.files if file.suffix not in SUFFIXES and _SOA.search(_start_of(file))]
        hidden = list(filter(_is_configuration, self._hidden))
        for files, cause, remedy in (
            (misnamed, f"the name does not end in {ZONE_SUFFIX}", "rename zone files"),
            (hidden, "the file or its folder is hidden", "to read such a file, name it in the command"),
        ):
            names = [str(file.relative_to(self._path)) for file in files if os.path.realpath(file) not in read_paths]
            name_list = ", ".join(names[:MAX_LISTED_FILES])
            if len(names) > MAX_LISTED_FILES:
                name_list += f" … ({len(names)})"
            if names:
                yield Problem(str(self._path), "", text(f"not read, because {cause}: {name_list}", remedy))


def _is_configuration(path: Path) -> bool:
    keys = {key.decode() for key in _TOP_KEY.findall(_start_of(path))}
    return path.suffix == ZONE_SUFFIX or (bool(keys) and keys <= SECTIONS.keys())


def _start_of(path: Path) -> bytes:
    try:
        if not path.is_file():
            return b""
        with path.open("rb") as file:
            return file.read(SEARCH_BYTES)
    except OSError:
        return b""
