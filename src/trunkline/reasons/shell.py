"""Users' text as a word of a command that an operator pastes into Bash, Zsh or Fish."""

from __future__ import annotations

import re

_PLAIN = re.compile(r"[\w@+:,./-][\w@%+=:,./-]*")
"""At the start of a word, = has a meaning in Zsh and % in Fish."""

_QUOTABLE = re.compile(r"[^'\\]+|(.)")
"""Fish reads a backslash as an escape even between single quotes, so it stands outside of them, as a quote does."""


def shell_word(text: str) -> str:
    """A word that each of these shells reads as exactly this text."""
    if _PLAIN.fullmatch(text):
        return text
    return _QUOTABLE.sub(lambda part: f"\\{part[0]}" if part[1] else f"'{part[0]}'", text) or "''"


def shell_arguments(*texts: str) -> str:
    """The last arguments of a command. They follow `--` if one would be read as an option otherwise."""
    separator = ["--"] if any(text.startswith("-") for text in texts) else []
    return " ".join([*separator, *map(shell_word, texts)])
