"""Explains syntax errors in YAML, and how to fix them."""

import re
from collections.abc import Sequence
from typing import Any, NamedTuple

import yaml

from trunkline.documents.reading.secret_values import is_near_secret, without_text
from trunkline.reasons.reason import Reason

_WORD_WITH_INDICATOR = re.compile(r"[*&!%@`|>][^\s,\]}]*")
"""A word that begins with an indicator: a character to which YAML gives a special meaning at the start of a value."""


def explain(text: str, error: yaml.YAMLError) -> tuple[int, Reason]:
    """Explains an error of libyaml in `text`. Returns the line number (from 1) and the reason."""
    if isinstance(error, yaml.reader.ReaderError):
        line = text.count("\n", 0, error.position) + 1
        return line, Reason("control_character", character=f"U+{error.character:04X}")
    assert isinstance(error, yaml.MarkedYAMLError)  # all other errors are the scanner's or the parser's
    mark = error.problem_mark
    assert mark
    lines = [*text.split("\n"), ""]
    start = _position(lines, error.context_mark or mark)
    stop = _position(lines, mark)
    line, reason = _cause(error.context or "", error.problem or "", start, stop)
    return line, without_text(reason) if is_near_secret(text, stop.line) else reason


class _Position(NamedTuple):
    """A position in a text: the number of its line, and the text of that line before and after the position."""

    line: int
    before: str
    rest: str


def _position(lines: Sequence[str], mark: Any) -> _Position:
    line_text = lines[min(mark.line, len(lines) - 1)]
    return _Position(mark.line + 1, line_text[: mark.column].rstrip(), line_text[mark.column :])


def _cause(context: str, problem: str, start: _Position, stop: _Position) -> tuple[int, Reason]:
    """The line and the reason of the first known mistake that fits libyaml's `context` and `problem` messages.

    libyaml stopped at `stop`, while it parsed a value that began at `start`.
    """
    if stop.rest.startswith("\t") or "tab character" in problem:
        return stop.line, Reason("yaml_tab")
    for line, _, rest in (start, stop):
        if rest.startswith("```"):
            return line, Reason("yaml_markdown")
    for line, _, rest in (start, stop):
        word = _WORD_WITH_INDICATOR.match(rest)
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
