"""What users write in YAML and JSON although it is not allowed.

Mistakes in JSON are explained, because the YAML reader would name another cause. Punctuation from Chinese input methods
and web pages, and surrogate escapes of JSON, are corrected.
"""

from __future__ import annotations

import json
import re

from trunkline.reasons.reason import Reason

_COMMENT = re.compile(r'"(?:[^"\\]|\\.)*"|(?<![^\s,{}\[\]"\d])(//|/\*)')
"""Matches the start of a comment, in group 1. It also matches strings, to skip what looks like a comment in them."""


def json_mistake(text: str, *, is_strict: bool = False) -> tuple[int, Reason] | None:
    """The line, counted from 1, and the reason; None if the text is not JSON, or has no such mistake.

    `is_strict` includes commas after the last element, which the YAML reader accepts.
    """
    if not text.lstrip().startswith(("{", "[", "//", "/*")):
        return None
    for match in _COMMENT.finditer(text):
        if match[1]:
            return _line(text, match.start()), Reason("json_comment")
    try:
        json.loads(text)
    except json.JSONDecodeError as error:
        character = text[error.pos : error.pos + 1]
        if error.msg == "Extra data" and character in ("{", "["):
            return _line(text, error.pos), Reason("json_several")
        if error.msg.startswith("Expecting ',' delimiter") and character not in ("", "#", ":"):
            return _line(text, error.pos), Reason("json_comma", character=character)
        if is_strict and character in ("]", "}", ","):
            follows_comma = text[: error.pos + 1].rstrip("]} \t\n").endswith(",")
            if follows_comma:
                return _line(text, error.pos), Reason("json_last_comma")
    except (ValueError, RecursionError):
        pass
    return None


def _line(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


_SPACES = "\u00a0\u2002\u2003\u2007\u2009\u200b\u202f\u3000"
_DOUBLE = "\u201c\u201d\uff02"
_SINGLE = "\u2018\u2019"
TYPED = re.compile(f"[{_SPACES}\uff1a\uff0c{_DOUBLE}{_SINGLE}]")
"""Matches the special spaces, full-width colon and comma, and typographic quotes that may need to be replaced."""

_PARTS = re.compile(
    rf"""
    (?P<kept> (?:^|(?<=\s))\#[^\n]* | (?<=[\s\[{{,:-])(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*') )
    | (?<=[\s\[{{,:\uff1a\uff0c{_SPACES}])
        (?: [{_DOUBLE}](?P<quoted>[^{_DOUBLE}"\\\n]*)[{_DOUBLE}]
        | [{_SINGLE}](?P<single>[^{_SINGLE}"\\\n]*)[{_SINGLE}] )
        (?=\s*(?:[,\uff0c}}\]:\uff1a\n]|\Z) | \s+\#)
    | (?P<space>[{_SPACES}])
    | (?P<colon>(?<=[a-z_"])\uff1a)
    | (?P<comma>\uff0c(?=\s*[a-z_]+\s*[:\uff1a]))
    """,
    re.VERBOSE | re.MULTILINE,
)
"""Matches what `ascii_punctuation` replaces. It also matches comments and quoted text (`kept`), to skip them."""

_PAIR = re.compile(r"\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})|\\.", re.IGNORECASE)
"""JSON escapes an emoji as a surrogate pair, which YAML does not support."""


def ascii_punctuation(text: str) -> str:
    """Replaces full-width punctuation and special spaces where YAML needs ASCII; comments and quoted text stay
    unchanged.

    Use it only for text that cannot be parsed: an unquoted value may contain such characters on purpose.
    """
    text = _PAIR.sub(_joined, text)
    return _PARTS.sub(_replaced, text) if TYPED.search(text) else text


def _joined(escape: re.Match[str]) -> str:
    if escape[1] is None:
        return escape[0]
    return bytes.fromhex(escape[1] + escape[2]).decode("utf-16-be")


def _replaced(part: re.Match[str]) -> str:
    match part.lastgroup:
        case "quoted" | "single" as quoted:
            return f'"{part[quoted]}"'
        case "space":
            return "  " if part["space"] == "\u3000" else " "  # an ideographic space is as wide as two
        case "colon":
            return ": "
        case "comma":
            return ", "
    return part[0]
