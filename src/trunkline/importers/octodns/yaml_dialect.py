"""Reads YAML as octoDNS does, within the limits of trunkline's own reader.

octoDNS reads YAML 1.1, in which `on` is true and `010` is 8. This module applies those rules to the names of records,
and to the fields that hold a number or a flag. Other values stay as they were written: octoDNS fails on a TXT value
such as `1.10`.

A key may be repeated, and `!include` inserts another file.
"""

import math
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from yaml import SafeLoader, ScalarNode
from yaml.events import MappingEndEvent, ScalarEvent

from trunkline.cli.limited_file import read_limited
from trunkline.documents.reading.yaml_text import MERGE_KEY, YamlBuilder, line_of
from trunkline.importers.export import ExportFile
from trunkline.reasons.reason import text

INCLUDE_TAG = "!include"

MAX_INCLUDE_DEPTH = 4

MAX_SCALAR_LENGTH = 40
"""Longer unquoted values stay text. No setting has such a number, and converting a very long one is slow."""

NUMBER_AND_FLAG_FIELDS = frozenset(
    [
        *["ttl", "default_ttl", "weight", "port", "preference", "priority", "order", "svcpriority", "key_tag"],
        *["auto-ttl", "escaped_semicolons", "evaluate-target-health", "ignored", "proxied", "auto_arpa"],
        *["disable_zonefile", "ignore_missing_zones"],
    ]
)

_YAML_1_1 = SafeLoader("")


@dataclass
class OctodnsYaml:
    """The data of a file. Each of the `notes` is a position in the file and a warning about a surprising meaning."""

    data: Any = None
    notes: list[tuple[str, str]] = field(default_factory=list)
    included: dict[tuple[Path, bool], Any] = field(default_factory=dict)
    """A cache of the data of included files. Its key is a file's path, and whether the file's keys are record names."""


def read_octodns_yaml(file: ExportFile) -> OctodnsYaml:
    """Reads a file. Raises DocumentError for invalid YAML, an exceeded limit, or a file that cannot be included."""
    result = OctodnsYaml()
    result.data = _OctodnsBuilder(file, result, Path(file.name).parent, has_names=True).build()
    return result


def _value_in_yaml_1_1(written: str) -> Any:
    """The value of an unquoted scalar."""
    if len(written) > MAX_SCALAR_LENGTH:
        return written
    tag = _YAML_1_1.resolve(ScalarNode, written, (True, False))
    if not tag.endswith((":bool", ":float", ":int", ":null")):
        return written
    try:
        return _YAML_1_1.yaml_constructors[tag](_YAML_1_1, ScalarNode(tag, written))
    except ValueError:  # such as 0x_
        return written


class _OctodnsBuilder(YamlBuilder):
    """Builds the data of one file. If it `has_names`, its outermost keys are the names of records.

    Included files must be below `folder` or the current folder, so that a zone that others have written cannot publish
    a private file.
    """

    max_fields = math.inf  # each name of a zone is a key

    def __init__(self, file: ExportFile, result: OctodnsYaml, folder: Path, *, has_names: bool, level: int = 0) -> None:
        super().__init__(file.name, file.text)
        self._result = result
        self._folder = folder
        self._has_names = has_names
        self._level = level
        self._merges_names = False

    def _value(self, event: Any, depth: int, field: str = "") -> Any:
        if type(event) is not ScalarEvent:
            return super()._value(event, depth, field)
        if event.tag == INCLUDE_TAG:
            # The outermost `<<` merges one file (at depth 2), or a list of files (at depth 3).
            is_merged_at_top = self._merges_names and field in ("", MERGE_KEY) and depth <= 3
            is_outermost = depth == 1 or is_merged_at_top
            value = self._include(event, has_names=self._has_names and is_outermost)
        else:
            value = super()._value(event, depth, field)
            if value is not None and _is_unquoted(event):
                value = _value_in_yaml_1_1(event.value) if field in NUMBER_AND_FLAG_FIELDS else event.value
        if event.anchor:
            self._anchored[event.anchor] = value
        return value

    def _mapping(self, start: Any, depth: int) -> dict[str, Any]:
        """Reads a mapping. If a key is repeated, the last value wins, even if it is merged in with `<<`."""
        values: dict[str, Any] = {}
        written_keys = set()
        event = self._next_event()
        while type(event) is not MappingEndEvent:
            key = self._name(event) if depth == 1 and self._has_names else self._key(event, depth)
            if depth == 1:
                self._merges_names = key == MERGE_KEY
            value = self._value(self._next_event(), depth + 1, key)
            if key == MERGE_KEY:
                merged = {MERGE_KEY: value}
                self._merge(merged, line_of(event))
                values |= merged
            else:
                if key in written_keys:
                    self._note(event, f"{key!r} is written twice: as in octoDNS, only the last counts")
                written_keys.add(key)
                values[key] = value
            event = self._next_event()
        return values

    def _name(self, event: Any) -> str:
        """The name of a record. octoDNS parses an unquoted name as a YAML value, and converts that back to text."""
        written = self._key(event, depth=1)
        if type(event) is not ScalarEvent or not _is_unquoted(event):
            return written
        name = str(_value_in_yaml_1_1(written))
        if name.lower() != written.lower():
            self._note(event, f"the name {written!r} has no quotes, so as in octoDNS it means {name.lower()}")
        return name

    def _include(self, event: ScalarEvent, *, has_names: bool) -> Any:
        line = line_of(event)
        path = Path(self._source).parent / event.value
        if self._level >= MAX_INCLUDE_DEPTH:
            cause = f"!include is nested more than {MAX_INCLUDE_DEPTH} times"
            raise self._error(line, text(cause, "check that no file includes itself"))
        key = self._permitted_file(path, line), has_names
        if key in self._result.included:
            return self._repeated(self._result.included[key], line)
        file = ExportFile(str(path), read_limited(path.absolute()))
        self._result.notes += [(warning.place, str(warning.reason)) for warning in file.warnings]
        builder = _OctodnsBuilder(file, self._result, self._folder, has_names=has_names, level=self._level + 1)
        self._result.included[key] = builder.build()
        self._add_bytes(builder._expanded_bytes, line)
        return self._result.included[key]

    def _permitted_file(self, path: Path, line: int) -> Path:
        """The real path of a file. Raises DocumentError unless it may be included."""
        try:
            real_path = path.resolve()
            is_file = real_path.is_file()
        except (OSError, RuntimeError, ValueError) as error:
            raise self._error(line, text(f"!include names {path}, which cannot be read: {error}")) from None
        if not any(real_path.is_relative_to(folder.resolve()) for folder in (self._folder, Path())):
            cause = f"!include names {path}, which is outside the zone's folder and the current one"
            raise self._error(line, text(cause, "run the command in a folder that contains both files"))
        if not is_file:
            raise self._error(line, text(f"!include names {path}, which is not a file", "copy the file to that path"))
        return real_path

    def _note(self, event: Any, note: str) -> None:
        self._result.notes.append((f"{self._source}:{line_of(event)}", note))


def _is_unquoted(event: ScalarEvent) -> bool:
    return bool(event.implicit[0] and not event.tag)
