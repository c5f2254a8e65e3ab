"""Turns search text into filters of the API.

Users search for the labels that lists show, but the node knows states, policies and reasons only by their codes.
"""

from collections.abc import Mapping
from functools import lru_cache
from re import sub

from trunkline.client import Json
from trunkline.console.i18n import CHINESE, REASONS
from trunkline.console.parts.formatting import POLICIES
from trunkline.console.parts.state import (
    BY_CODE,
    DEGRADED,
    DOWN_FOR_SOME,
    FAILED_OVER,
    NO_PAGE,
    REDUCED,
    UNSTEADY,
)
from trunkline.documents.values.words import words_of

MAX_WORDS = 20
MAX_LENGTH = 255

_LABEL_BY_CODE = {
    **{f"state:{code}": state.label for code, state in BY_CODE.items()},
    **{f"policy:{code}": label for code, label in POLICIES.items()},
    "reason:unsteady": UNSTEADY.label,
    "reason:page_fails": NO_PAGE.label,
    "reason:up_for": DOWN_FOR_SOME.label,
}

_PARTLY_FAILING_LABELS = [state.label for state in (DEGRADED, FAILED_OVER, REDUCED)]
"""The labels for the health `ok_alert`, which depend on the kind of object."""

_ASCII_TEXT = "[ -~]+"
"""Matches printable ASCII characters: in a Chinese template, its placeholders and English words."""

_TEXT_BY_CODE = {
    **{f"reason:{code}": sub(_ASCII_TEXT, " ", template) for code, template in REASONS["zh"].items()},
    **{code: f" {label} {CHINESE.get(label, '')}".casefold() for code, label in _LABEL_BY_CODE.items()},
    "state:ok_alert": "".join(f" {label} {CHINESE.get(label, '')}".casefold() for label in _PARTLY_FAILING_LABELS),
}
"""Search code, such as `state:ok` → the texts that pages show for it. Reasons have only their Chinese text, because the
node itself searches their English sentences."""


def search_filter(typed: str | None) -> Mapping[str, Json]:
    """The API filter for what a user typed, in English or Chinese, to search a list of statuses."""
    text = (typed or "")[:MAX_LENGTH]
    words = words_of(text)[:MAX_WORDS]
    mentions = tuple(map(_alternatives, words))
    return {"mentions": mentions or ""}


@lru_cache(256)
def _alternatives(word: str) -> str:
    """The word itself and the code of every label or reason whose text has the word, separated by spaces."""
    ttl_codes = [f"ttl:{word}"] if word.isdecimal() else []
    # An English word must match from the beginning of a word, so that "test" does not find "Fastest".
    search_text = f" {word}" if word.isascii() else word
    matching_codes = [code for code, text in _TEXT_BY_CODE.items() if search_text in text]
    return " ".join([word, *ttl_codes, *matching_codes])
