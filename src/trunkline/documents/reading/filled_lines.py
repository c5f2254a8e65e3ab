"""Walks through the lines of a text, so that empty lines take no memory and hardly any time."""

import re
from collections.abc import Iterator

_NOT_SPACE = re.compile(r"\S")


def filled_lines(text: str, content: re.Pattern[str] = _NOT_SPACE) -> Iterator[tuple[int, str]]:
    """Each line that has a character of `content`, without its line end, and its number, counted from 1."""
    number = 1
    position = 0
    while character := content.search(text, position):
        start = text.rfind("\n", position, character.start()) + 1
        number += text.count("\n", position, start)
        position = text.find("\n", character.start())
        if position < 0:
            position = len(text)
        yield number, text[start:position]
