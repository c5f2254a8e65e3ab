"""Explains syntax errors in YAML, and how to fix them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any, NamedTuple

import yaml

from trunkline.documents.reading.secret_values import is_near_secret, without_text
from trunkline.reasons.reason import Reason

_WITH_MEANING = re.compile(r"[*&!%@`|>][^\s,\]}]*")
"""A word that begins with a character that has a special meaning at the start of a value."""


def explain(text: str, error: yaml.YAMLError) -> tuple[int | None, Reason]:
    """The line of an error of libyaml in `text`, counted from 1 or None if it is unknown, and the reason."""
    if isinstance(error, yaml.reader.ReaderError):
        line = text.count("\n", 0, error.position) + 1
        return line, Reason("control_character", character=f"U+{error.character:04X}")
    if not isinstance(error, yaml.MarkedYAMLError) or not (mark := error.problem_mark or error.context_mark):
        return None, Reason("yaml_invalid", error=str(error))
    lines = [*text.split("\n"), ""]
    start = _position(lines, error.context_mark or mark)
    stop = _position(lines, mark)
    line, reason = _cause(error.context or "", error.problem or "", start, stop)
    return line, without_text(reason) if is_near_secret(text, stop.line) else reason


class _Position(NamedTuple):
    """The number of a line, and its text before and after a position."""

    line: int
    before: str
    rest: str


def _position(lines: Sequence[str], mark: Any) -> _Position:
    written = lines[min(mark.line, len(lines) - 1)]
    return _Position(mark.line + 1, written[: mark.column].rstrip(), written[mark.column :])


def _cause(context: str, problem: str, start: _Position, stop: _Position) -> tuple[int, Reason]:
    """The first mistake that fits the message. libyaml stopped at `stop`, in the part that began at `start`."""
    if stop.rest.startswith("\t") or "tab character" in problem:
        return stop.line, Reason("yaml_tab")
    for line, _, rest in (start, stop):
        if rest.startswith("```"):
            return line, Reason("yaml_markdown")
    for line, _, rest in (start, stop):
        word = _WITH_MEANING.match(rest)
        if word and "expected key" not in problem:
            return line, Reason("yaml_special_character", character=rest[0], word=word[0])
    if "unknown escape" in problem:
        return stop.line, Reason("yaml_escape", given=stop.rest[:2])
    if "mapping values are not allowed" in problem:
        return stop.line, Reason("yaml_colon")
    if start.rest.startswith(('"', "'", "[", "{")) and "expected" in problem:
        return start.line, Reason("yaml_not_closed", character=start.rest[0])
    if not stop.rest and "flow" in context:
        return stop.line, Reason("yaml_bracket")
    if not stop.before and "while parsing a block" in context and not stop.rest.startswith(("]", "}")):
        return stop.line, Reason("yaml_indentation")
    if stop.rest and stop.before.endswith(("'", '"')):
        return stop.line, Reason("yaml_after_quotes", character=stop.before[-1], found=repr(stop.rest[:20].strip()))
    return stop.line, Reason("yaml_invalid", error=": ".join(filter(None, (context, problem))))
