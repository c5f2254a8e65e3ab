"""The gaps of `trunkline doctor` that operators have accepted."""

import re
from hashlib import sha256
from typing import ClassVar

from pydantic import Field

from trunkline.documents.document import Document

MAX_READABLE = 100
"""The most characters of a gap's id in the name of its object."""

_NOT_IN_NAME = re.compile(r"[/\x00-\x1f\x7f]")


class AcceptedGap(Document):
    """A gap that `trunkline doctor` no longer counts. It is not part of files, so that no apply or rollback ends it."""

    kind: ClassVar[str] = "accepted_gap"

    gap: str = Field(description="the id of a gap, or a code for all gaps of a rule")
    why: str = Field(description="the reason")
    by: str = Field(description="the author")
    at: float = Field(description="when, in seconds since the epoch")


def name_for(gap: str) -> str:
    """The name of the object that accepts a gap: its id, with a digest if the id is not a valid name."""
    readable = _NOT_IN_NAME.sub(" ", gap)[:MAX_READABLE]
    return gap if readable == gap else f"{readable} {sha256(gap.encode()).hexdigest()[:8]}"
