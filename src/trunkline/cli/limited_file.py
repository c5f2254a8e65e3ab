"""Reads files up to the size that nodes accept, so that larger ones are refused at once."""

import sys
from contextlib import nullcontext
from pathlib import Path

from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

STDIN = Path("-")


def read_limited(path: Path, zone: str = "") -> bytes:
    """The content of a file or of standard input; raises OSError, or DocumentError if it is too large.

    The file of a `zone` gets another remedy, because each of its parts would replace the records of the others.
    """
    source = nullcontext(sys.stdin.buffer) if path == STDIN else path.open("rb")
    with source as file:
        data = file.read(MAX_BODY + 1)
    if len(data) > MAX_BODY:
        remedy = Reason("split_zone", zone=zone) if zone else None
        reason = Reason("file_too_large", limit=MAX_BODY >> 20, remedy=remedy)
        raise DocumentError([Problem(name_of(path), "", reason)])
    return data


def name_of(path: Path) -> str:
    """The name of a file in messages."""
    return "standard input" if path == STDIN else str(path)
