"""Recognizes the reasons that trunkline has given to its own changes.

The history has one English text for each change, in which users also write reasons of their own. So the code of such a
reason is not stored, but found again from the text.
"""

import re
from collections.abc import Mapping
from functools import cache
from string import Formatter

from trunkline.reasons.reason import Reason
from trunkline.reasons.texts.changes import TEXTS

FORMER_SENTENCES: Mapping[str, str] = {
    "the secret of cookies: it served for long": "change_cookie_secret_rotated",
    "the secret of cookies: no cookie of the one before is good any more": "change_cookie_secret_expired",
    "kept while the store took no writes": "change_written_late",
}
"""A template that only stored entries of the history have → its code."""


def read_change_reason(stored_text: str) -> Reason | None:
    """The reason that was stored as this text; None if it is a user's own text."""
    for pattern, code in _patterns():
        if match := pattern.fullmatch(stored_text):
            return Reason(code, **match.groupdict())
    return None


@cache
def _patterns() -> list[tuple[re.Pattern[str], str]]:
    code_by_template = {**FORMER_SENTENCES, **{text.en: code for code, text in TEXTS.items()}}
    return [(_pattern_of(template), code) for template, code in code_by_template.items()]


def _pattern_of(template: str) -> re.Pattern[str]:
    """Matches the sentences of a template, if each of its parameters is one word. Only a rename may have more."""
    pattern = ""
    for literal, name, _, _ in Formatter().parse(template):
        pattern += re.escape(literal)
        if name:
            may_have_spaces = "{new_name}" in template and name != "kind"
            pattern += rf"(?P<{name}>.+)" if may_have_spaces else rf"(?P<{name}>\S+)"
    return re.compile(pattern)
