"""Reads YAML 1.2, and finds the line of each value.

Only true, false, null and decimal numbers are converted. `on`, `no`, `010`, `1:30` and dates stay text.

The data are built here from libyaml's events. The composer in PyYAML's C binding is not used, because it recurses on
the C stack for each level of nesting, and crashes on a text with 100,000 opening brackets.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property, lru_cache
from sys import intern
from typing import Any

import yaml
from yaml.events import (
    AliasEvent,
    DocumentStartEvent,
    MappingEndEvent,
    MappingStartEvent,
    ScalarEvent,
    SequenceEndEvent,
)

from trunkline.documents.reading.decode import SURROGATE, refuse_zero_bytes, undecoded_byte_problem
from trunkline.documents.reading.secret_values import is_near_secret, without_text
from trunkline.documents.reading.text_length import MAX_BODY, Path, byte_count
from trunkline.documents.reading.yaml_errors import explain
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

LOADER: type[Any] = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

MAX_DEPTH = 32

MAX_REPEATED = 100_000
"""The most values that aliases may repeat in one text. Without a limit, a few lines could expand to billions."""

MAX_FIELDS = 100_000
"""The most keys in one mapping. No object has nearly as many, and finding the lines of millions would take a minute."""

_STRING_TAGS = ("!", "tag:yaml.org,2002:str")

MERGE_KEY = "<<"


def read_yaml(source: str, text: str) -> Any:
    """The data of a text, None if it is empty.

    Raises DocumentError with source and line for syntax errors and exceeded limits.
    """
    return YamlBuilder(source, text).build()


class YamlLines:
    """Finds the line numbers of values in a valid text.

    That needs a second parse, so it is done only on the first call: most texts have no problem to report.
    """

    def __init__(self, source: str, text: str) -> None:
        self._builder = YamlBuilder(source, text, with_lines=True)
        self._source = source

    def __call__(self, path: Path) -> str:
        """The location "source:line" of the value at `path`, or of its closest parent that exists."""
        value = self._data
        line = self._builder.first_line
        for step in path:
            line_by_step = self._builder.lines.get(id(value), {})
            line = line_by_step.get(step, line)
            try:
                value = value[step]
            except LookupError, TypeError:
                break
        return f"{self._source}:{line}"

    @cached_property
    def _data(self) -> Any:
        try:
            return self._builder.build()
        except DocumentError:  # some JSON is not valid YAML
            return None


class YamlBuilder:
    """Builds lists, mappings and scalars from events. A subclass can read another program's dialect.

    If `with_lines` is set, `lines` maps the id() of each list and mapping to the line number of each index or key.
    """

    max_fields: float = MAX_FIELDS

    def __init__(self, source: str, text: str, *, with_lines: bool = False) -> None:
        self.first_line = 1
        self.lines: dict[int, dict[Any, int]] = {}
        self._source = source
        self._text = text
        self._with_lines = with_lines
        self._anchored: dict[str, Any] = {}
        self._repeated_values = 0
        self._expanded_bytes = byte_count(text)
        self._next_event: Callable[[], Any]

    def build(self) -> Any:
        """Returns the data of the text. Raises DocumentError, with source and line, for invalid YAML or a limit."""
        refuse_zero_bytes(self._text, self._source)
        text = self._text.translate(_SURROGATE_TO_PRIVATE_USE) if SURROGATE.search(self._text) else self._text
        try:
            self._next_event = LOADER(text).get_event
            return self._document()
        except yaml.YAMLError as error:
            raise self._syntax_error(error, text) from None
        except UnicodeEncodeError as error:
            line = text.count("\n", 0, error.start) + 1
            raise self._error(line, Reason("not_readable", error=error.reason)) from None

    def _document(self) -> Any:
        self._next_event()  # the start of the stream
        if not isinstance(self._next_event(), DocumentStartEvent):
            return None
        event = self._next_event()
        self.first_line = line_of(event)
        data = self._value(event, depth=1)
        self._next_event()  # the end of the document
        event = self._next_event()
        if isinstance(event, DocumentStartEvent):
            raise self._error(line_of(event), Reason("yaml_second_document"))
        return data

    def _value(self, event: Any, depth: int, field: str = "") -> Any:
        """The value that begins with this event. `field` is its key, if it is in a mapping."""
        kind = type(event)
        if kind is ScalarEvent:
            value = event.value
            if event.tag or not value.isascii():
                value = self._checked_text(event)
            is_unquoted = event.implicit[0] and not event.tag  # PyYAML sets implicit[0] for plain scalars
            if is_unquoted:
                value = plain_value(value)
        elif kind is AliasEvent:
            return self._aliased_value(event)
        elif event.tag:
            raise self._tag_error(event)
        elif depth > MAX_DEPTH:
            raise self._error(line_of(event), Reason("yaml_too_deep", limit=MAX_DEPTH))
        elif kind is MappingStartEvent:
            value = self._mapping(event, depth)
        else:
            value = self._list(depth)
        if event.anchor:
            self._anchored[event.anchor] = value
        return value

    def _list(self, depth: int) -> list[Any]:
        values: list[Any] = []
        event = self._next_event()
        while type(event) is not SequenceEndEvent:
            if self._with_lines:
                index = len(values)
                self.lines.setdefault(id(values), {})[index] = line_of(event)
            values.append(self._value(event, depth + 1))
            event = self._next_event()
        return values

    def _mapping(self, start: Any, depth: int) -> dict[str, Any]:
        values: dict[str, Any] = {}
        key_events: dict[str, Any] = {}
        event = self._next_event()
        while type(event) is not MappingEndEvent:
            key = self._key(event, depth)
            if key in key_events:
                reason = Reason("yaml_field_twice", name=key, first=line_of(key_events[key]))
                raise self._error(line_of(event), reason, field=key)
            if len(values) >= self.max_fields:
                raise self._error(line_of(start), Reason("yaml_too_many_fields", limit=self.max_fields))
            key_events[key] = event
            values[key] = self._value(self._next_event(), depth + 1, key)
            event = self._next_event()
        if self._with_lines:
            self.lines[id(values)] = {key: line_of(event) for key, event in key_events.items()}
        if MERGE_KEY in values:
            self._merge(values, line_of(start))
        return values

    def _key(self, event: Any, depth: int) -> str:
        """The name of a field. It is text even if it looks like a number."""
        if type(event) is ScalarEvent:
            key = event.value
            if event.tag or not key.isascii():
                key = self._checked_text(event)
            if event.anchor:
                self._anchored[event.anchor] = key
        else:
            key = self._value(event, depth + 1)
            if not isinstance(key, str):
                raise self._error(line_of(event), Reason("yaml_field_name"))
        return intern(key)

    def _checked_text(self, event: ScalarEvent) -> str:
        """The text of a scalar. Raises DocumentError for invalid UTF-8, and for any tag except the string tag."""
        if _INVALID_BYTE.search(event.value):
            raise self._byte_error(event.value, line_of(event))
        if event.tag and event.tag not in _STRING_TAGS:
            raise self._tag_error(event)
        return event.value

    def _aliased_value(self, event: AliasEvent) -> Any:
        line = line_of(event)
        if event.anchor not in self._anchored:
            raise self._error(line, self._without_secrets(Reason("yaml_no_anchor", name=event.anchor), line))
        return self._repeated(self._anchored[event.anchor], line)

    def _repeated(self, value: Any, line: int) -> Any:
        """Counts a repeated use of a value, and returns the value. Raises DocumentError if too much repeats."""
        for part in _all_values(value):
            self._repeated_values += 1
            if self._repeated_values > MAX_REPEATED:
                raise self._error(line, Reason("yaml_aliases", limit=MAX_REPEATED))
            if isinstance(part, str):
                self._add_bytes(byte_count(part), line)
        return value

    def _add_bytes(self, count: int, line: int) -> None:
        self._expanded_bytes += count
        if self._expanded_bytes > MAX_BODY:
            raise self._error(line, Reason("expands_too_far", limit=MAX_BODY >> 20))

    def _merge(self, values: dict[str, Any], line: int) -> None:
        """Applies `<<: *other`, which adds the fields that `values` lacks. In a list, earlier mappings win."""
        merged = values.pop(MERGE_KEY)
        mappings = merged if isinstance(merged, list) else [merged]
        for mapping in mappings:
            if not isinstance(mapping, dict):
                raise self._error(line, Reason("yaml_merge"), field=MERGE_KEY)
            for key, value in mapping.items():
                values.setdefault(key, value)

    def _syntax_error(self, error: yaml.YAMLError, text: str) -> DocumentError:
        line, reason = explain(text, error)
        if "nesting" in str(error):  # libyaml 0.2.6 and later have a limit of their own
            return self._error(line, Reason("yaml_too_deep", limit=MAX_DEPTH))
        lines = text.split("\n")
        if line <= len(lines) and _INVALID_BYTE.search(lines[line - 1]):
            return self._byte_error(lines[line - 1], line)
        return self._error(line, reason)

    def _tag_error(self, event: Any) -> DocumentError:
        line = line_of(event)
        return self._error(line, self._without_secrets(Reason("yaml_tag", tag=event.tag), line))

    def _byte_error(self, text: str, line: int) -> DocumentError:
        """The error for text with invalid UTF-8."""
        problem = undecoded_byte_problem(text.translate(_PRIVATE_USE_TO_SURROGATE), f"{self._source}:{line}")
        return DocumentError([replace(problem, reason=self._without_secrets(problem.reason, line))])

    def _error(self, line: int, reason: Reason, field: str = "") -> DocumentError:
        return DocumentError([Problem(f"{self._source}:{line}", field, reason)])

    def _without_secrets(self, reason: Reason, line: int) -> Reason:
        return without_text(reason) if is_near_secret(self._text, line) else reason


def line_of(event: Any) -> int:
    """The line on which an event begins, counted from 1."""
    line_index: int = event.start_mark.line
    return line_index + 1


def _all_values(data: Any) -> Iterator[Any]:
    """All lists, mappings, keys and scalars, with aliases expanded."""
    pending = [data]
    while pending:
        value = pending.pop()
        yield value
        if isinstance(value, dict):
            yield from value
            pending += value.values()
        elif isinstance(value, list):
            pending += value


_SURROGATE_TO_PRIVATE_USE = {0xDC00 + byte: 0xF700 + byte for byte in range(0x80, 0x100)}
"""libyaml refuses surrogates. So before parsing, the surrogates of invalid bytes become private-use characters."""
_PRIVATE_USE_TO_SURROGATE = {private: surrogate for surrogate, private in _SURROGATE_TO_PRIVATE_USE.items()}
_INVALID_BYTE = re.compile("[\uf780-\uf7ff]")
"""Matches a private-use character that stands for an invalid byte."""

_KEYWORD_VALUES: Mapping[str, bool | None] = {
    "": None,
    "~": None,
    **dict.fromkeys(("null", "Null", "NULL"), None),
    **dict.fromkeys(("true", "True", "TRUE"), True),
    **dict.fromkeys(("false", "False", "FALSE"), False),
}
_INTEGER = re.compile(r"[-+]?(0|[1-9][0-9]{0,30})")
_DECIMAL = re.compile(r"[-+]?(\.[0-9]+|(0|[1-9][0-9]{0,30})(\.[0-9]*)?)([eE][-+]?[0-9]{1,3})?")


@lru_cache(4096)
def plain_value(text: str) -> Any:
    """Converts an unquoted scalar. Numbers with leading zeros, underscores or more than 31 digits stay text.

    The cache makes equal texts share one object, which saves memory: large files repeat most of their values.
    """
    if text in _KEYWORD_VALUES:
        return _KEYWORD_VALUES[text]
    if text[0] not in "+-.0123456789":
        return text
    if _INTEGER.fullmatch(text):
        return int(text)
    return float(text) if _DECIMAL.fullmatch(text) else text
