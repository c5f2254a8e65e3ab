"""Reads YAML 1.2, and finds the line of each value.

Only true, false, null and decimal numbers are converted. `on`, `no`, `010`, `1:30` and dates stay text.

The data are built from libyaml's events. These do not make the C stack grow with the nesting: the composer of libyaml's
binding crashes with 100,000 brackets.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from sys import intern
from typing import Any

import yaml
from yaml.events import (
    AliasEvent,
    CollectionEndEvent,
    CollectionStartEvent,
    DocumentStartEvent,
    Event,
    MappingStartEvent,
    ScalarEvent,
)

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.reading.decode import SURROGATE, undecoded_byte_problem
from trunkline.documents.reading.known_domains import around_name, domain_in_data
from trunkline.documents.reading.secret_values import is_near_secret, without_text
from trunkline.documents.reading.text_length import Path
from trunkline.documents.reading.yaml_errors import explain
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

LOADER: type[Any] = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

MAX_DEPTH = 32

MAX_REPEATED = 100_000
"""Values that aliases may repeat in one text. Without a limit a few lines could expand to billions of values."""

_SECTION = re.compile(r"^access_domains:(?=\n( *)- )", re.MULTILINE)
_NEXT_SECTION = re.compile(r"\n(?=[^ \n#-])")


def read_yaml(source: str, text: str) -> Any:
    """The data of a text, None if it is empty. Valid access domains in it are read already.

    Raises DocumentError with source and line for syntax errors and exceeded limits.
    """
    with suppress(DocumentError):
        if data := _read_alike(text):
            return data
    return _Builder(source, text).build()


def _read_alike(text: str) -> Any:
    """The data of a text with access domains, of which only one is parsed where others differ only in the name.

    None if that is not possible. A line that looks like the beginning of an access domain can be part of a text in
    quotation marks: then the data have fewer of them, or lack the empty one that is added at the end.
    """
    section = _SECTION.search(text)
    if not section or text.count("access_domains") > 1 or not text.endswith("\n"):
        return None
    following = _NEXT_SECTION.search(text, section.end() + 1)
    end = following.start() if following else len(text) - 1
    begin = f"\n{section[1]}- "
    domains = [around_name(one) for one in text[section.end() : end].split(begin)[1:]]
    first = dict[tuple[str, str], str]()
    for before, name, after in domains:
        first.setdefault((before, after), name)
    different = [before + name + after for (before, after), name in first.items()]
    builder = _Builder("", begin.join([text[: section.end()], *different, text[end:]]))
    data = builder.build()
    rows = data.get("access_domains") if isinstance(data, dict) else None
    if builder.anchored or not isinstance(rows, list) or len(rows) <= len(first) or rows[-1] is not None:
        return None
    if not all(map(_has_name, rows, first.values())):
        return None
    known = {around: domain_in_data(row) or row for around, row in zip(first, rows, strict=False)}
    data["access_domains"] = [_named(known[before, after], name) for before, name, after in domains]
    return data


def _has_name(row: Any, name: str) -> bool:
    return not name or (isinstance(row, dict) and row.get("name") == name)


def _named(first: Any, name: str) -> Any:
    """The access domain or its data with another name. Without a name there is only this one."""
    if isinstance(first, AccessDomain):
        return first.named(name) if name else first
    return {**first, "name": name} if name else first


class YamlLines:
    """Finds the lines of values in a valid text. It is parsed again for that, because few texts have problems."""

    def __init__(self, source: str, text: str) -> None:
        self._builder = _Builder(source, text, with_lines=True)
        self._source = source

    def __call__(self, path: Path) -> str:
        """Source and line of the value at `path`, or of its closest existing parent."""
        found = self._whole
        line = 1
        for step in (0, *path):
            line = self._builder.lines.get(id(found), {}).get(step, line)
            try:
                found = found[step]
            except (LookupError, TypeError):
                break
        return f"{self._source}:{line}"

    @cached_property
    def _whole(self) -> Any:
        return [self._builder.build()]


@dataclass(slots=True)
class _Open:
    """A list or mapping that is not complete yet.

    `key` is the field that gets the next value: None before its name, and empty in a list. `size` counts the values
    with aliases expanded, `lines` has the line of each.
    """

    values: Any
    key: str | None
    line: int
    anchor: str | None = None
    size: int = 1
    lines: dict[str | int, int] = field(default_factory=dict)


class _Builder:
    """Builds lists, mappings and scalars from events.

    `anchored` has the values with an anchor, and their sizes. `lines` has those of the values in each list or mapping,
    by its id().
    """

    def __init__(self, source: str, text: str, *, with_lines: bool = False) -> None:
        self.anchored: dict[str, tuple[Any, int]] = {}
        self.lines: dict[int, dict[str | int, int]] = {}
        self._source = source
        self._text = text
        self._with_lines = with_lines
        self._open = [_Open([], "", 1)]
        """The first one has the whole document as its only value."""
        self._repeated = 0

    def build(self) -> Any:
        """Raises DocumentError with source and line for syntax errors and exceeded limits."""
        text = self._text.translate(_TO_PRIVATE) if SURROGATE.search(self._text) else self._text
        try:
            for event in yaml.parse(text, Loader=LOADER):
                self._take(event, event.start_mark.line + 1)  # type: ignore[union-attr]  # every event has it
        except yaml.YAMLError as error:
            raise self._explained(error, text) from None
        except UnicodeEncodeError as error:
            line = text.count("\n", 0, error.start) + 1
            raise self._refuse(line, Reason("not_readable", error=error.reason)) from None
        return self._open[0].values[0] if self._open[0].values else None

    def _explained(self, error: yaml.YAMLError, text: str) -> DocumentError:
        line, reason = explain(text, error)
        if "nesting" in str(error):  # libyaml 0.2.6 and later have a limit of their own
            return self._refuse(line, Reason("yaml_too_deep", limit=MAX_DEPTH))
        for written in text.split("\n")[line - 1 : line] if line else ():  # none if the text ends too early
            if _PRIVATE.search(written):
                return self._refuse_byte(written, line)
        return self._refuse(line, reason)

    def _refuse(self, line: int | None, reason: Reason, field: str = "") -> DocumentError:
        return DocumentError([Problem(f"{self._source}:{line}" if line else self._source, field, reason)])

    def _refuse_byte(self, written: str, line: int | None) -> DocumentError:
        """For text with invalid UTF-8."""
        problem = undecoded_byte_problem(written.translate(_TO_SURROGATE), f"{self._source}:{line}")
        return DocumentError([replace(problem, reason=self._without_secrets(problem.reason, line))])

    def _without_secrets(self, reason: Reason, line: int | None) -> Reason:
        return without_text(reason) if line and is_near_secret(self._text, line) else reason

    def _take(self, event: Event, line: int) -> None:
        if isinstance(event, ScalarEvent):
            value = self._scalar(event, line)
            if event.anchor:
                self.anchored[event.anchor] = value, 1
            self._put(value, line, 1)
        elif isinstance(event, CollectionStartEvent):
            self._begin(event, line)
        elif isinstance(event, CollectionEndEvent):
            self._close()
        elif isinstance(event, AliasEvent):
            self._put(*self._repeat(event.anchor or "", line))
        elif isinstance(event, DocumentStartEvent) and self._open[0].values:
            raise self._refuse(line, Reason("yaml_second_document"))

    def _scalar(self, event: ScalarEvent, line: int) -> Any:
        text = event.value
        tag = event.tag
        if not text.isascii() and _PRIVATE.search(text):
            return self._decode_remark(text, line)
        if tag and tag not in ("!", "tag:yaml.org,2002:str"):
            raise self._refuse(line, self._without_secrets(Reason("yaml_tag", tag=tag), line))
        return text if tag or not event.implicit[0] or self._open[-1].key is None else plain_value(text)

    def _decode_remark(self, value: str, line: int) -> str:
        """Text with invalid UTF-8. It is decoded as Windows-1252 in a remark, and refused elsewhere."""
        if self._open[-1].key != "remark":
            raise self._refuse_byte(value, line)
        text = value.translate(_TO_SURROGATE)
        return SURROGATE.sub(lambda found: bytes([ord(found[0]) - 0xDC00]).decode("cp1252", "replace"), text)

    def _repeat(self, anchor: str, line: int) -> tuple[Any, int, int]:
        if anchor not in self.anchored:
            raise self._refuse(line, self._without_secrets(Reason("yaml_no_anchor", name=anchor), line))
        value, size = self.anchored[anchor]
        self._repeated += size
        if self._repeated > MAX_REPEATED:
            raise self._refuse(line, Reason("yaml_aliases", limit=MAX_REPEATED))
        return value, line, size

    def _begin(self, event: CollectionStartEvent, line: int) -> None:
        if event.tag:
            raise self._refuse(line, self._without_secrets(Reason("yaml_tag", tag=event.tag), line))
        if len(self._open) > MAX_DEPTH:
            raise self._refuse(line, Reason("yaml_too_deep", limit=MAX_DEPTH))
        is_mapping = isinstance(event, MappingStartEvent)
        self._open.append(_Open({}, None, line, event.anchor) if is_mapping else _Open([], "", line, event.anchor))

    def _close(self) -> None:
        done = self._open.pop()
        if self._with_lines:
            self.lines[id(done.values)] = done.lines
        if "<<" in done.lines:
            self._merge(done.values, done.line)
        if done.anchor:
            self.anchored[done.anchor] = done.values, done.size
        self._put(done.values, done.line, done.size)

    def _put(self, value: Any, line: int, size: int) -> None:
        top = self._open[-1]
        top.size += size
        if top.key is None:
            self._begin_field(top, value, line)
        elif top.values.__class__ is list:
            top.lines[len(top.values)] = line
            top.values.append(value)
        else:
            top.values[top.key] = value
            top.key = None

    def _begin_field(self, top: _Open, key: Any, line: int) -> None:
        if not isinstance(key, str):
            raise self._refuse(line, Reason("yaml_field_name"))
        if key in top.lines:
            raise self._refuse(line, Reason("yaml_field_twice", name=key, first=top.lines[key]), field=key)
        top.lines[key] = line
        top.key = intern(key)

    def _merge(self, values: dict[str, Any], line: int) -> None:
        """`<<: *other` adds fields that are not set; with a list, earlier entries take precedence."""
        merged = values.pop("<<")
        for other in merged if isinstance(merged, list) else [merged]:
            if not isinstance(other, dict):
                raise self._refuse(line, Reason("yaml_merge"), field="<<")
            for key, value in other.items():
                values.setdefault(key, value)


_TO_PRIVATE = {0xDC00 + byte: 0xF700 + byte for byte in range(0x80, 0x100)}
"""libyaml refuses surrogates, so invalid bytes are mapped to private-use characters while it parses."""
_TO_SURROGATE = {private: surrogate for surrogate, private in _TO_PRIVATE.items()}
_PRIVATE = re.compile("[\uf780-\uf7ff]")

_WORDS: Mapping[str, bool | None] = {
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

    Equal texts become one object, because large files repeat most of them.
    """
    if text in _WORDS:
        return _WORDS[text]
    if text[0] not in "+-.0123456789":
        return text
    if _INTEGER.fullmatch(text):
        return int(text)
    return float(text) if _DECIMAL.fullmatch(text) else text
