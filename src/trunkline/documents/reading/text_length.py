"""Limits on the length of texts in new and changed documents.

They are not part of the field types, because stores of older versions may contain longer texts and must stay readable.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class MaxText:
    """Annotation of a text field: its maximum length. The description of the field mentions it too."""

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
"""Bytes of a file with documents, and of a request; enough for 200,000 documents."""

MAX_VALUE = 300_000
"""Characters of any other value. A record of 65,535 bytes needs 262,911 if every byte is an escape like \\065."""

MAX_DEPTH = 8
"""Levels of lists and mappings that are searched; no document has more."""

Path = tuple[str | int, ...]
"""The fields and list indexes that lead to a value."""
