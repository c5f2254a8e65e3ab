"""Repeats a comparison, and logs when differences begin and end."""

import time
from collections.abc import Callable, Iterator
from datetime import datetime
from typing import NamedTuple, NoReturn

from trunkline.cli.errors import escape
from trunkline.compare import report
from trunkline.compare.other_server import Question
from trunkline.compare.result import Comparison, Difference
from trunkline.errors import TrunklineError


class Key(NamedTuple):
    """Identifies a difference from one round to the next."""

    question: Question
    answers: object


class Changes:
    """Remembers the previous round, so that the log has only what is new."""

    def __init__(self, server: str) -> None:
        self._server = server
        self._differences: dict[Key, str] = {}
        self._remarks: set[str] = set()

    def after(self, comparison: Comparison) -> Iterator[str]:
        """The lines of the log for a round. A difference has not ended if its question was left unanswered."""
        server = self._server
        unanswered = {Question(question.name, question.type) for question in comparison.unanswered}
        present = {key: text for key, text in self._differences.items() if key.question in unanswered}
        for difference in comparison.differences:
            present[_key(difference)] = report.describe(difference, comparison, server)
        yield from (f"+ {text}" for key, text in present.items() if key not in self._differences)
        yield from (f"- {text}" for key, text in self._differences.items() if key not in present)
        self._differences = present
        remarks = [*report.ttls(comparison, server), *report.limits(comparison, server)]
        new_remarks = [remark for remark in remarks if remark not in self._remarks]
        self._remarks = {*remarks}
        for text in (report.summary(comparison), *report.unanswered(comparison, server), *new_remarks):
            yield f"  {text}"


def watch(
    compare: Callable[[], Comparison], server: str, pause: float, sleep: Callable[[float], None] = time.sleep
) -> NoReturn:
    """Repeats the comparison forever, and logs each round.

    An error in the first round is raised, because its cause is probably a wrong option. Later errors are only logged.
    """
    changes = Changes(server)
    _log([*changes.after(compare())])
    while True:
        sleep(pause)
        try:
            _log([*changes.after(compare())])
        except TrunklineError as error:
            _log([f"! not compared: {error}"])


def _key(difference: Difference) -> Key:
    """What identifies a difference in the next round. Lines and records are left out if chance decides them."""
    question = Question(difference.name, difference.type)
    if difference.their_shares or difference.our_shares:
        return Key(question, difference.ours)
    return Key(question, (difference.ours, difference.theirs, frozenset(difference.lines)))


def _log(texts: list[str]) -> None:
    moment = f"{datetime.now().astimezone():%Y-%m-%d %H:%M:%S%z}"
    for text in texts:
        print(moment, escape(text), flush=True)
