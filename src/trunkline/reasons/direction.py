"""Marks that change the direction of text (Unicode Standard Annex 9).

If a user's reason or remark contained such a mark, it could also reverse the text that trunkline prints after it.
"""

import re

DIRECTION_MARKS = "\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069"
"""The marks, as the content of a character class in a regular expression."""

_MARK = re.compile(f"[{DIRECTION_MARKS}]")


def without_direction_marks(text: str) -> str:
    """The text with a visible sign in place of each mark."""
    return text if text.isascii() else _MARK.sub("\N{REPLACEMENT CHARACTER}", text)
