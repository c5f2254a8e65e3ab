"""Searches for what lists show. The node knows states, policies and reasons by their codes, not by their labels."""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from re import sub

from trunkline.client import Json
from trunkline.console.i18n import CHINESE, REASONS
from trunkline.console.parts.formatting import POLICIES
from trunkline.console.parts.state import BY_CODE
from trunkline.documents.words import words_of

MAX_WORDS, MAX_LENGTH = 20, 255

_LABELS = {
    **{f"state:{code}": state.label for code, state in BY_CODE.items()},
    **{f"policy:{code}": label for code, label in POLICIES.items()},
}

_TEXTS = {
    **{code: f"{label} {CHINESE[label]}".casefold() for code, label in _LABELS.items()},
    **{f"reason:{code}": sub("[ -~]+", " ", template) for code, template in REASONS["zh"].items()},
}
"""Code → what pages show for it. The node itself searches the English sentences of reasons."""


def search_filter(typed: str | None) -> Mapping[str, Json]:
    """The filter of the API for the text of a search in a list of statuses, in either language."""
    return {"mentions": tuple(map(_alternatives, words_of((typed or "")[:MAX_LENGTH])[:MAX_WORDS])) or ""}


@lru_cache(256)
def _alternatives(word: str) -> str:
    ttl = [f"ttl:{word}"] if word.isdecimal() else []
    return " ".join([word, *ttl, *(code for code, text in _TEXTS.items() if word in text)])
