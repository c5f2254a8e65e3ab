"""Converts the reasons in reports to and from JSON. Thousands of reports a second share few reasons, so both
directions are cached."""

from functools import lru_cache
from typing import Any, NamedTuple

from pydantic_core import from_json, to_json

from trunkline.reasons.reason import Reason, read_reason, text

MAX_REASON_LENGTH = 10_000
"""The most characters of a reason as text, and the most bytes as JSON."""

MAX_CACHED_REASONS = 2048

ReasonData = dict[str, Any] | None


class SentReason(NamedTuple):
    """The two forms of a reason in a report. `data` is shared, and must not be changed."""

    data: ReasonData
    sentence: str


@lru_cache(MAX_CACHED_REASONS)
def sent_reason(reason: Reason) -> SentReason:
    return SentReason(reason.as_json(), str(reason)[:MAX_REASON_LENGTH])


def received_reason(data: ReasonData, sentence: str) -> Reason:
    """The reason in `data`. If that is missing, malformed or too long, the `sentence` takes its place."""
    try:
        encoded = to_json(data)
        return _decoded(encoded, sentence) if len(encoded) <= MAX_REASON_LENGTH else text(sentence)
    except ValueError:  # half of a surrogate pair, or endless nesting
        return text(sentence)


@lru_cache(MAX_CACHED_REASONS)
def _decoded(encoded: bytes, sentence: str) -> Reason:
    return read_reason(from_json(encoded), sentence)
