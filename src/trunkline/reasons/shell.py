"""Quotes users' text as a word of a command that an operator pastes into Bash, Zsh or Fish."""

from __future__ import annotations

import re

_PLAIN = re.compile(r"[\w@+:,./-][\w@%+=:,./-]*")
"""A word that needs no quotes. At the start of a word, = has a meaning in Zsh, and % has one in Fish."""

_QUOTABLE = re.compile(r"[^'\\]+|(?P<special>.)")
"""Text that can be put in single quotes, or else a single quote or backslash, which has to be escaped outside them.

Fish reads a backslash as an escape even within single quotes.
"""


def shell_word(text: str) -> str:
    """A word that each of these shells reads as exactly this text."""
    if not text:
        return "''"
    if _PLAIN.fullmatch(text):
        return text
    return _QUOTABLE.sub(_quoted, text)


def _quoted(part: re.Match[str]) -> str:
    text = part[0]
    if part["special"]:
        return "\\" + text
    return f"'{text}'"


def shell_arguments(*texts: str) -> str:
    """The last arguments of a command, quoted. If one begins with a dash, `--` is put before all of them."""
    separator = ["--"] if any(text.startswith("-") for text in texts) else []
    return " ".join([*separator, *map(shell_word, texts)])
