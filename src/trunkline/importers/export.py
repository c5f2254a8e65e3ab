"""The files of an export, and the definition of a provider."""

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from trunkline.documents.reading.decode import (
    Decoded,
    decode,
    decode_export,
    decoding_warnings,
    is_packed,
    refuse_zero_bytes,
    undecoded_problem,
)
from trunkline.errors import DocumentError, Problem
from trunkline.importers.conversion import Conversion
from trunkline.importers.settings import NoEffect
from trunkline.reasons.reason import text

Json = Mapping[str, Any]

_SEPARATOR = re.compile(r"[ \r\n\t,]*")
"""What may separate two JSON values in a file."""


@dataclass(frozen=True)
class ExportFile:
    """A file of an export. `name` is used in messages. In some formats it also contains the name of the zone."""

    name: str
    data: bytes

    @cached_property
    def text(self) -> str:
        """The content as text. An archive is refused."""
        if is_packed(self.data):
            raise refused(self, "it is an archive or a workbook", "unpack it, or export it as text")
        refuse_zero_bytes(self._decoded.text, self.name)
        return self._decoded.text

    @property
    def warnings(self) -> list[Problem]:
        """Why `text` may differ from what was written: a guessed encoding, or invalid bytes."""
        if is_packed(self.data) or "\0" in self._decoded.text:  # a workbook, or refused as text
            return []
        invalid_byte = undecoded_problem(self._decoded.text, self.name)
        return [invalid_byte] if invalid_byte else decoding_warnings(self._decoded, self.name)

    @cached_property
    def _decoded(self) -> Decoded:
        is_yaml = self.name.endswith((".yaml", ".yml"))  # people edit it, and no spreadsheet saves it
        return decode(self.data) if is_yaml else decode_export(self.data)


@dataclass(frozen=True, slots=True)
class Provider:
    """A provider's export format. `name` is used on the command line, and `export` says how to get the files.

    `read` adds everything in the files to the conversion. It raises DocumentError for files that are damaged,
    incomplete or of another kind. Settings that it does not read are listed, unless they are in `no_effect`.
    """

    name: str
    title: str
    export: str
    read: Callable[[Sequence[ExportFile], Conversion], None]
    no_effect: NoEffect = field(default_factory=dict)


def responses(files: Sequence[ExportFile]) -> Iterator[tuple[ExportFile, Json]]:
    """The JSON objects in the files. One file may have several, such as all pages of a list one after the other."""
    for file in files:
        objects = [*_objects(file)]
        if not objects:
            raise refused(file, "it is empty")
        for response in objects:
            # Tencent Cloud's API wraps each response in {"Response": ...}.
            is_wrapper = isinstance(response.get("Response"), dict) and len(response) == 1
            yield file, response["Response"] if is_wrapper else response


def _objects(file: ExportFile) -> Iterator[Json]:
    decoder = json.JSONDecoder()
    position = 0
    content = file.text.strip()
    while position < len(content):
        try:
            value, position = decoder.raw_decode(content, position)
        except json.JSONDecodeError as error:
            source = f"{file.name}:{error.lineno}"
            raise DocumentError([Problem(source, "", text(f"not JSON: {error.msg}", "export it again"))]) from None
        except RecursionError, ValueError:
            raise refused(file, "it is nested too deeply, or a number is too long", "export it again") from None
        elements = value if isinstance(value, list) else [value]
        for element in elements:
            if not isinstance(element, dict):
                raise refused(file, "it has a value instead of an object")
            yield element
        if separator := _SEPARATOR.match(content, position):
            position = separator.end()


def refused(file: ExportFile, cause: str, remedy: str = "") -> DocumentError:
    """The error for a file that cannot be used."""
    return DocumentError([Problem(file.name, "", text(cause, remedy))])


def require_all(file: ExportFile, plural_noun: str, count: int, total: object, remedy: str) -> None:
    """Refuses an export that lacks a page: the names on that page would be lost when the zone is moved."""
    if isinstance(total, int) and count < total:
        raise refused(file, f"{total - count:,} of {total:,} {plural_noun} are missing", remedy)
