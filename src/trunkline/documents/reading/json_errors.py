"""Handles common mistakes in YAML and JSON texts.

Mistakes in JSON are explained here, because the YAML reader would report a misleading cause. Two other things are
corrected automatically: punctuation from Chinese input methods and web pages, and JSON's surrogate escapes, which YAML
does not support.
"""

import json
import re

from trunkline.reasons.reason import Reason

_COMMENT = re.compile(r'"(?:[^"\\]++|\\.)*+"|(?<![^\s,{}\[\]"\d])(//|/\*)')
"""Matches the start of a comment, in group 1. It also matches strings, to skip what looks like a comment in them."""


def json_mistake(text: str, *, is_strict: bool = False) -> tuple[int, Reason] | None:
    """Finds a typical mistake in a JSON text. Returns its line number, counted from 1, and the reason.

    Returns None if the text does not look like JSON, or has no such mistake. With `is_strict`, a comma after the last
    element is a mistake too; the YAML reader accepts such a comma.
    """
    if not text.lstrip().startswith(("{", "[", "//", "/*")):
        return None
    for match in _COMMENT.finditer(text):
        if match[1]:
            return _line_number(text, match.start()), Reason("json_comment")
    try:
        json.loads(text)
    except json.JSONDecodeError as error:
        character = text[error.pos : error.pos + 1]
        if error.msg == "Extra data" and character in ("{", "["):
            return _line_number(text, error.pos), Reason("json_several")
        if error.msg.startswith("Expecting ',' delimiter") and character not in ("", "#", ":"):
            return _line_number(text, error.pos), Reason("json_comma", character=character)
        if is_strict and character in ("]", "}", ","):
            follows_comma = text[: error.pos + 1].rstrip("]} \t\n").endswith(",")
            if follows_comma:
                return _line_number(text, error.pos), Reason("json_last_comma")
    except ValueError, RecursionError:
        pass
    return None


def _line_number(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


_SPECIAL_SPACES = "\u00a0\u2002\u2003\u2007\u2009\u200b\u202f\u3000"
_DOUBLE_QUOTES = "\u201c\u201d\uff02"
_SINGLE_QUOTES = "\u2018\u2019"
TYPED = re.compile(f"[{_SPECIAL_SPACES}\uff1a\uff0c{_DOUBLE_QUOTES}{_SINGLE_QUOTES}]")
"""Matches the special spaces, full-width colon and comma, and typographic quotes that may need to be replaced."""

_PUNCTUATION = re.compile(
    rf"""
    # A comment, or a string in ASCII quotes.
    (?P<kept> (?:^|(?<=\s))\#[^\n]* | (?<=[\s\[{{,:-])(?:"(?:[^"\\]++|\\.)*+"|'(?:[^']|'')*') )
    # A whole key or value in typographic quotes.
    | (?<=[\s\[{{,:\uff1a\uff0c{_SPECIAL_SPACES}])
        (?: [{_DOUBLE_QUOTES}](?P<quoted>[^{_DOUBLE_QUOTES}"\\\n]*)[{_DOUBLE_QUOTES}]
        | [{_SINGLE_QUOTES}](?P<single>[^{_SINGLE_QUOTES}"\\\n]*)[{_SINGLE_QUOTES}] )
        (?=\s*(?:[,\uff0c}}\]:\uff1a\n]|\Z) | \s+\#)
    | (?P<space>[{_SPECIAL_SPACES}])
    # A full-width colon after a key.
    | (?P<colon>(?<=[a-z_"])\uff1a)
    # A full-width comma before a key.
    | (?P<comma>\uff0c(?=\s*[a-z_]+\s*[:\uff1a]))
    """,
    re.VERBOSE | re.MULTILINE,
)
"""Matches what `ascii_punctuation` replaces. It also matches comments and quoted text (`kept`), to skip them."""

_SURROGATE_PAIR = re.compile(r"\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})|\\.", re.IGNORECASE)
"""Matches the two escapes with which JSON writes an emoji, and which YAML does not support. It also matches any other
escape, to skip it."""


def ascii_punctuation(text: str) -> str:
    """Replaces full-width punctuation and special spaces where YAML needs ASCII. Comments and quoted text are kept.

    Use it only for text that cannot be parsed, because an unquoted value may contain such characters on purpose.
    """
    text = _SURROGATE_PAIR.sub(_decode_surrogate_pair, text)
    return _PUNCTUATION.sub(_ascii_replacement, text) if TYPED.search(text) else text


def _decode_surrogate_pair(escape: re.Match[str]) -> str:
    if escape[1] is None:  # another kind of escape
        return escape[0]
    return bytes.fromhex(escape[1] + escape[2]).decode("utf-16-be")


def _ascii_replacement(part: re.Match[str]) -> str:
    match part.lastgroup:
        case "quoted" | "single" as quoted:
            return f'"{part[quoted]}"'
        case "space":
            return "  " if part["space"] == "\u3000" else " "  # an ideographic space is as wide as two spaces
        case "colon":
            return ": "
        case "comma":
            return ", "
    return part[0]
