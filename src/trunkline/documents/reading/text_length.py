"""Limits on the length of texts in new and changed documents.

They are not part of the field types, because stores may contain longer texts and must stay readable.
"""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class MaxText:
    """Annotates a text field with its maximum length. The description of the field mentions the limit too."""

    characters: int


REMARK = MaxText(10_000)
REASON = MaxText(4_000)
SHORT_TEXT = MaxText(500)
"""For titles and names."""
ADDRESS = MaxText(16_000)
"""For URLs and paths."""
CONTENT = MaxText(65_536)
"""For the expected content of a reply."""

MAX_BODY = 64 * 1024 * 1024
"""The most bytes in a file with documents, or in a request, also after aliases, $GENERATE and $INCLUDE are expanded.
It is enough for 200,000 documents."""

MAX_WRITE = 2 * MAX_BODY
"""The most bytes in an apply or its plan, for a caller who may write. A zone cannot be applied in parts, and JSON adds
about 50 bytes to each of the million records that its file may have."""

MAX_VALUE = 300_000
"""The most characters in a value whose field has no MaxText. The largest record has 65,535 bytes, and needs 262,911
characters if every byte is written as an escape like \\065."""

MAX_DEPTH = 8
"""How many levels of nested lists and mappings are searched for long values. No valid document has more levels."""

Path = tuple[str | int, ...]
"""The fields and list indexes that lead to a value."""


def byte_count(text: str) -> int:
    """The size of a text in UTF-8. A surrogate counts as the one byte that it stands for."""
    return len(text) if text.isascii() else len(text.encode(errors="replace"))
