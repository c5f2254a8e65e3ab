"""Walks through the lines of a text, so that empty lines take no memory and hardly any time."""

import re
from collections.abc import Iterator
from operator import itemgetter

_NOT_SPACE = re.compile(r"\S")

BLOCK_SIZE = 4096
"""About so many characters are split into lines at once."""


def filled_lines(text: str, content: re.Pattern[str] = _NOT_SPACE) -> Iterator[tuple[int, str]]:
    """Each line that has a character of `content`, without its line end, and its number, counted from 1."""
    number = 1
    position = 0
    while character := content.search(text, position):
        start = text.rfind("\n", position, character.start()) + 1
        number += text.count("\n", position, start)
        position = text.find("\n", character.start() + BLOCK_SIZE)
        if position < 0:
            position = len(text)
        lines = text[start:position].split("\n")
        for line_number, line in filter(itemgetter(1), enumerate(lines, number)):
            if content.search(line):
                yield line_number, line
        number += len(lines) - 1
