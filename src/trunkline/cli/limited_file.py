"""Reads files up to the size that nodes accept, so that larger ones are refused at once."""

import sys
from contextlib import nullcontext
from pathlib import Path

from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

STDIN = Path("-")


def read_limited(path: Path) -> bytes:
    """The content of a file or of standard input; raises OSError, or DocumentError if it is too large."""
    source = nullcontext(sys.stdin.buffer) if path == STDIN else path.open("rb")
    with source as file:
        data = file.read(MAX_BODY + 1)
    if len(data) > MAX_BODY:
        reason = Reason("file_too_large", limit=MAX_BODY // 2**20)  # in MiB
        raise DocumentError([Problem(name_of(path), "", reason)])
    return data


def name_of(path: Path) -> str:
    """The name of a file in messages."""
    return "standard input" if path == STDIN else str(path)
