"""Text for users has the encoding of their locale, and never fails for it. JSON and YAML are written in UTF-8."""

import codecs
import sys
from io import TextIOWrapper
from typing import TypeGuard

SUBSTITUTE = "trunkline.substitute"
"""The name of the error handler."""

ASCII_SIGNS = {"→": "->", "←": "<-", "…": "...", "–": "-", "—": "-", "−": "-", "×": "x", "·": "-", "“": '"', "”": '"'}


def substitute_missing_characters() -> None:
    """Makes standard output and error write a similar sign, or an escape sequence, for what their encoding lacks."""
    codecs.register_error(SUBSTITUTE, _substitute)
    for stream in (sys.stdout, sys.stderr):
        if _has_other_encoding(stream):
            stream.reconfigure(errors=SUBSTITUTE)


def print_data(text: str) -> None:
    """Prints JSON or YAML, without adding a line break. Only a terminal gets it in the encoding of the locale."""
    if _has_other_encoding(sys.stdout) and not sys.stdout.isatty():
        sys.stdout.reconfigure(encoding="utf-8", errors="backslashreplace")
    print(text, end="", flush=True)


def _has_other_encoding(stream: object) -> TypeGuard[TextIOWrapper]:
    return isinstance(stream, TextIOWrapper) and stream.encoding != "utf-8"


def _substitute(error: UnicodeError) -> tuple[str, int]:
    if not isinstance(error, UnicodeEncodeError):
        raise error
    missing = error.object[error.start : error.end]
    similar = "".join(ASCII_SIGNS.get(character, character) for character in missing)
    return similar.encode("ascii", "backslashreplace").decode(), error.end
