"""Finds the configuration files in folders, and reports those that are not read."""

import os
import re
import stat
from collections.abc import Container, Iterator, Sequence
from pathlib import Path

import typer

from trunkline.cli.limited_file import STDIN
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.reading.json_errors import ascii_punctuation
from trunkline.documents.reading.json_text import read_json
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import text
lazy from trunkline.documents.reading.yaml_text import read_yaml

ZONE_SUFFIX = ".zone"
SUFFIXES = (".yaml", ".yml", ".json", ZONE_SUFFIX)

TEXT_SUFFIX = ".txt"
"""Notepad may add it to the name that a user has typed."""

MAX_LISTED_FILES = 5
"""A warning lists at most this many ignored files."""

SEARCH_BYTES = 65_536
"""How many bytes at the start of an ignored file are searched for an SOA record."""

NEVER_CONFIGURATION = (".git", "lost+found")

COMMON_SECTIONS = frozenset({"teams", "settings", "lines", "overrides"})
"""The files of other programs have such lists too, as .github/settings.yml and .eslintrc.json do."""

_SOA = re.compile(r"^[^;\n]*\sSOA\s", re.MULTILINE | re.IGNORECASE)
_ZONE_START = re.compile(r"(\s*;.*)*+\s*+(\$|([\w@*.-]+\s+)?(\d\w*|IN|SOA)\s)", re.IGNORECASE)
"""Comments, and then a directive or a record. A README or a script that mentions an SOA record begins otherwise."""
_SECTION = rf"""["']?({"|".join(SECTIONS)})["']?\s*[:\N{{FULLWIDTH COLON}}]"""


def suffix_of(path: Path) -> str:
    """The extension in lower case. Windows and some editors write it in capitals."""
    return path.suffix.lower()


def find_files(paths: Sequence[Path], problems: list[Problem], *, prune: bool) -> tuple[list[Path], list[Problem]]:
    """The files to read, each once, and warnings about the others. An empty folder adds to `problems`.

    With `prune`, so does configuration that is not read, because its objects would be deleted.
    """
    files: dict[tuple[str, str], Path] = {}
    folders = []
    for path in paths:
        if not (path == STDIN or path.exists()):
            raise typer.BadParameter(f"there is no file or folder {path}")
        members = [path]
        if path.is_dir():
            folder = _Folder(path)
            folders.append(folder)
            members = [file for file in folder.files if suffix_of(file) in SUFFIXES]
        if not members:
            remedy = f"their names end in {', '.join(SUFFIXES)}, and do not begin with a dot"
            problems.append(Problem(str(path), "", text("there are no configuration files in this folder", remedy)))
        for file in members:
            zone = file.stem if suffix_of(file) == ZONE_SUFFIX else ""  # links let several zones share a file
            files.setdefault((os.path.realpath(file), zone), file)
    real_paths = {real_path for real_path, _ in files}
    warnings = [warning for folder in folders for warning in folder.warnings(real_paths)]
    if prune and warnings:
        refusal = text("--prune would delete the objects in files that are not read, so nothing was changed")
        problems += [*warnings, Problem("", "", refusal)]
    return list(files.values()), warnings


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
            if entry.name in NEVER_CONFIGURATION:
                continue
            if entry.name.startswith("."):
                self._hidden += sorted(file for file in _in_and_below(entry) if suffix_of(file) in SUFFIXES)
            else:
                self._add(entry)

    def warnings(self, read_paths: Container[str]) -> Iterator[Problem]:
        """Warns of what may be configuration, but is not among the real paths that are read."""
        yield from self._failures
        misnamed = list(filter(_is_misnamed_zone, self.files))
        saved_as_text = list(filter(_is_saved_as_text, self.files))
        hidden = list(filter(_is_configuration, self._hidden))
        for files, cause, remedy in (
            (misnamed, f"the name does not end in {ZONE_SUFFIX}", "rename zone files, or move them away"),
            (saved_as_text, f"the name ends in {TEXT_SUFFIX}", "remove that ending, or move the file away"),
            (
                hidden,
                "the file or its folder is hidden",
                "name such a file in the command, or move it away",
            ),
        ):
            names = [str(file.relative_to(self._path)) for file in files if os.path.realpath(file) not in read_paths]
            name_list = ", ".join(names[:MAX_LISTED_FILES])
            if len(names) > MAX_LISTED_FILES:
                name_list += f" … ({len(names)})"
            if names:
                yield Problem(str(self._path), "", text(f"not read, because {cause}: {name_list}", remedy))


def _in_and_below(path: Path) -> Iterator[Path]:
    yield path
    for parent, _, names in os.walk(path):
        yield from (Path(parent, name) for name in names)


def _is_misnamed_zone(path: Path) -> bool:
    """Zone files have an SOA record; files for $INCLUDE do not. A copy, as a.zone.bak beside a.zone, does not count."""
    before, suffix, _ = path.name.lower().rpartition(ZONE_SUFFIX)
    original = path.name[: len(before + suffix)]
    try:
        if suffix_of(path) in SUFFIXES or (suffix and path.with_name(original).is_file()):
            return False
        content = _start_of(path, SEARCH_BYTES)
    except OSError:
        return False
    return bool(_ZONE_START.match(content) and _SOA.search(content))


def _is_saved_as_text(path: Path) -> bool:
    """Whether this is a file with objects, such as gtm.yaml.txt."""
    return suffix_of(path) == TEXT_SUFFIX and suffix_of(path.with_suffix("")) in SUFFIXES and _is_configuration(path)


def _is_configuration(path: Path) -> bool:
    """Whether an ignored file may have objects. One that cannot be opened may."""
    try:
        if not path.is_file() or path.name.startswith("._"):  # an editor's lock, or attributes from macOS
            return False
        return suffix_of(path) == ZONE_SUFFIX or _has_objects(_start_of(path, MAX_BODY))
    except OSError:
        return True


def _has_objects(content: str) -> bool:
    if not re.search(_SECTION, content):  # spares most files the parser
        return False
    try:
        data = read_json(content) or read_yaml("", ascii_punctuation(content))
    except DocumentError:
        data = None
    if not isinstance(data, dict):
        return bool(re.search(rf"(^|\A\s*{{\s*){_SECTION}", content, re.MULTILINE))
    sections = {section for section in SECTIONS if _is_list_of_objects(section, data.get(section))}
    return bool(sections if data.keys() <= SECTIONS.keys() else sections - COMMON_SECTIONS)


def _is_list_of_objects(section: str, value: object) -> bool:
    """All objects but the settings need a name."""
    items = value if isinstance(value, list) else ()
    return any(isinstance(item, dict) and ("name" in item or section == "settings") for item in items)


def _start_of(path: Path, size: int) -> str:
    with path.open("rb") as file:
        return decode_text(file.read(size))
