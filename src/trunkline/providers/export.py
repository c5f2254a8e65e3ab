"""The files of an export, and the definition of a provider."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from trunkline.errors import DocumentError, Problem
from trunkline.providers.conversion import Conversion
from trunkline.reasons.reason import text

Json = Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class ExportFile:
    """A file as text. `name` is for messages, and some formats have the name of the zone in it."""

    name: str
    text: str


@dataclass(frozen=True, slots=True)
class Provider:
    """`name` is used on the command line, `export` says how to get the files.

    `read` adds everything in the files to the conversion. It raises DocumentError for files that are damaged,
    incomplete or of another kind.
    """

    name: str
    title: str
    export: str
    read: Callable[[Sequence[ExportFile], Conversion], None]


def responses(files: Sequence[ExportFile]) -> Iterator[tuple[ExportFile, Json]]:
    """The JSON objects in the files. One file may have several, such as all pages of a list one after the other."""
    for file in files:
        found = [*_objects(file)]
        if not found:
            raise refused(file, "it is empty")
        for one in found:
            yield file, one.get("Response", one)


def _objects(file: ExportFile) -> Iterator[Json]:
    decoder = json.JSONDecoder()
    at = 0
    content = file.text.strip()
    while at < len(content):
        try:
            found, at = decoder.raw_decode(content, at)
        except json.JSONDecodeError as error:
            place = f"{file.name}:{error.lineno}"
            raise DocumentError([Problem(place, "", text(f"not JSON: {error.msg}", "export it again"))]) from None
        for one in found if isinstance(found, list) else [found]:
            if not isinstance(one, dict):
                raise refused(file, "it has a value instead of an object")
            yield one
        at += len(content[at:]) - len(content[at:].lstrip(" \r\n\t,"))


def refused(file: ExportFile, why: str, remedy: str = "") -> DocumentError:
    """The error for a file that cannot be used."""
    return DocumentError([Problem(file.name, "", text(why, remedy))])


def require_all(file: ExportFile, what: str, found: int, total: object, remedy: str) -> None:
    """Refuses exports that lack a page: the names on it would vanish at the move."""
    if isinstance(total, int) and found < total:
        raise refused(file, f"{total - found:,} of {total:,} {what} are missing", remedy)
