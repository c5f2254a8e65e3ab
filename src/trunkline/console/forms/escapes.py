"""Escapes for control characters, which a single-line input field cannot hold."""

import re

_ESCAPES = {"\\": r"\\", "\r": r"\r", "\n": r"\n", "\t": r"\t"}
_CHARACTERS = {escape: character for character, escape in _ESCAPES.items()}

_NEEDS_ESCAPE = re.compile(r"[\\\x00-\x1f\x7f]")
_ESCAPE = re.compile(r"\\[\\rnt]|\\x[0-7][0-9A-Fa-f]")


def with_escapes(text: str) -> str:
    """The text with escapes for backslashes and control characters."""
    return _NEEDS_ESCAPE.sub(lambda match: _ESCAPES.get(match[0], rf"\x{ord(match[0]):02x}"), text)


def without_escapes(typed: str) -> str:
    """Replaces the escapes in a typed text with their characters. A backslash that begins no escape is kept."""
    return _ESCAPE.sub(lambda match: _CHARACTERS.get(match[0]) or chr(int(match[0][2:], 16)), typed)
