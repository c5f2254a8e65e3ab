"""Quotes text from users, so that it is safe in a command that an operator pastes into Bash, Zsh or Fish."""

import re

_PLAIN = re.compile(r"[\w@+:,./-][\w@%+=:,./-]*")
"""A word that needs no quotes. At the start of a word, = has a meaning in Zsh, and % has one in Fish."""

_QUOTABLE = re.compile(r"[^'\\]+|(?P<special>.)")
"""One piece of a word: either text that can be put in single quotes, or one `special` character. The special characters
are the single quote and the backslash, which must be escaped outside the quotes.

Fish reads a backslash as an escape even within single quotes.
"""


def shell_word(text: str) -> str:
    """Quotes a text, so that Bash, Zsh and Fish all read it as one word with exactly this content."""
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
    """Quotes the last arguments of a command. If any of them begins with a dash, `--` is put in front of them all, so
    that it is not read as an option."""
    separator = ["--"] if any(text.startswith("-") for text in texts) else []
    return " ".join([*separator, *map(shell_word, texts)])
