"""Turns search text into filters of the API.

Users search for the labels that lists show, but the node knows states, policies and reasons only by their codes.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from re import sub

from trunkline.client import Json
from trunkline.console.i18n import CHINESE, REASONS
from trunkline.console.parts.formatting import POLICIES
from trunkline.console.parts.state import BY_CODE, DOWN_FOR_SOME
from trunkline.documents.words import words_of

MAX_WORDS = 20
MAX_LENGTH = 255

_LABELS = {
    **{f"state:{code}": state.label for code, state in BY_CODE.items()},
    **{f"policy:{code}": label for code, label in POLICIES.items()},
    "reason:up_for": DOWN_FOR_SOME.label,
}

_ASCII_TEXT = "[ -~]+"
"""Matches printable ASCII characters: in a Chinese template, its placeholders and English words."""

_TEXTS = {
    **{f"reason:{code}": sub(_ASCII_TEXT, " ", template) for code, template in REASONS["zh"].items()},
    **{code: f" {label} {CHINESE[label]}".casefold() for code, label in _LABELS.items()},
}
"""Code → what pages show for it. The node itself searches the English sentences of reasons."""


def search_filter(typed: str | None) -> Mapping[str, Json]:
    """The filter of the API for the text of a search in a list of statuses, in either language."""
    words = words_of((typed or "")[:MAX_LENGTH])[:MAX_WORDS]
    return {"mentions": tuple(map(_alternatives, words)) or ""}


@lru_cache(256)
def _alternatives(word: str) -> str:
    """The word and the codes of everything that pages show with this word, separated by spaces."""
    ttl = [f"ttl:{word}"] if word.isdecimal() else []
    sought = f" {word}" if word.isascii() else word  # from the beginning of a word: "test" does not mean "Fastest"
    return " ".join([word, *ttl, *(code for code, text in _TEXTS.items() if sought in text)])
