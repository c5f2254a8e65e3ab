"""Checks each `Reason` that a test creates against its template, also in the processes that are forked for tests.

A wrong reason raises an error only when it is shown, which many tests never do. The mistakes are written to a file,
because a node survives errors and another process cannot fail a test.
"""

import os
import traceback
from functools import cache
from pathlib import Path

from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.reason import SHOWN, Reason, names_in, required_names

MISTAKES_FILE = "TRUNKLINE_TESTS_WRONG_REASONS"
"""The environment variable with the path of that file."""

_create = Reason.__init__


@cache
def mistake_in(code: str, *names: str) -> str:
    """Why a reason with this code and these parameters cannot be shown as meant; empty if it can."""
    if code not in TEMPLATES:
        return f"the reason {code} has no text"
    if missing := required_names(TEMPLATES[code]).difference(names):
        return f"the reason {code} lacks {', '.join(sorted(missing))}"
    if unknown := {name.removeprefix(SHOWN) for name in names} - names_in(TEMPLATES[code]) - {"remedy"}:
        return f"the text of the reason {code} has no {', '.join(sorted(unknown))}"
    return ""


def check_reasons(mistakes: Path) -> None:
    """From now on, each wrong reason is added to that file, with the code that made it."""

    def create_and_check(self: Reason, code: str, /, **parameters: object) -> None:
        _create(self, code, **parameters)
        if mistake := mistake_in(code, *dict(self.parameters)):
            with mistakes.open("a") as file:
                print(mistake, *traceback.format_stack(limit=3)[:-1], sep="\n", file=file)

    Reason.__init__ = create_and_check
    os.environ[MISTAKES_FILE] = str(mistakes)


def take_mistakes() -> str:
    """The wrong reasons since the last call."""
    mistakes = Path(os.environ[MISTAKES_FILE])
    found = mistakes.read_text()
    if found:
        mistakes.write_text("")
    return found


def unchecked_reason(code: str, /, **parameters: object) -> Reason:
    """A reason that is wrong on purpose, or whose parameters do not matter."""
    reason = Reason.__new__(Reason)
    _create(reason, code, **parameters)
    return reason
