"""What a validation rule reports about one field of a document.

An internal error in a rule is reported as a problem of the document that caused it. Other documents are still checked.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from itertools import islice
from typing import Any

from trunkline.documents.line_names import similar_line
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason


@dataclass(frozen=True, slots=True)
class FieldProblem:
    """A problem of one field. `field` is a dotted path inside the document, or empty for the whole document."""

    field: str
    reason: Reason

    def at(self, source: str) -> Problem:
        """This problem together with its `source`: the name of the document, or its position in a file."""
        return Problem(source, self.field, self.reason)


@dataclass(frozen=True, slots=True)
class MissingReference(FieldProblem):
    """A reference to a document that does not exist. Suggestions are taken from `existing_names`."""

    name: str = ""
    existing_names: Iterable[str] = ()
    alternative: Reason | None = None

    def with_suggestion(self) -> FieldProblem:
        """Suggests the most similar name, if there is one. This is slow with many names."""
        similar_names = get_close_matches(self.name, list(self.existing_names), n=1)
        if not similar_names:
            return self
        suggestion = Reason("did_you_mean", name=similar_names[0], alternative=self.alternative)
        return FieldProblem(self.field, self.reason.with_remedy(suggestion))


@dataclass(frozen=True, slots=True)
class MissingLine(MissingReference):
    """A reference to a line that does not exist. `existing_names` has only the custom lines."""

    def with_suggestion(self) -> FieldProblem:
        """Suggests the line with the most similar code or name, if there is one."""
        similar = similar_line(self.name, tuple(self.existing_names))
        return FieldProblem(self.field, Reason("line_missing", name=self.name, close=similar))


FieldProblems = Iterator[FieldProblem]


def missing(
    field: str, kind: str, name: str, existing_names: Iterable[str], alternative: Reason | None = None
) -> MissingReference:
    """The problem of a reference to a missing document. `alternative` is a remedy other than creating the document."""
    reason = Reason("document_missing", noun=kind.replace("_", " "), name=name, alternative=alternative)
    return MissingReference(field, reason, name, existing_names, alternative)


def duplicate_members(field: str, noun: str, members: Sequence[tuple[str, int | None]]) -> FieldProblems:
    """A problem for each repeated member of a list. A member is the name of a document, with a port if it has one."""
    seen: set[tuple[str, int | None]] = set()
    for index, member in enumerate(members):
        if member in seen:
            name, port = member
            yield FieldProblem(f"{field}.{index}", Reason("listed_twice", noun=noun, name=name, port=port or None))
        seen.add(member)


def internal_error(error: Exception) -> Reason:
    """The type of the error and its position in the code. Its message is left out, because it may contain secrets."""
    innermost = error.__traceback__
    while innermost and innermost.tb_next:
        innermost = innermost.tb_next
    position = f" at {innermost.tb_frame.f_globals.get('__name__')}:{innermost.tb_lineno}" if innermost else ""
    return Reason("internal_error", error=f"{type(error).__name__}{position}")


def run_rule(rule: Callable[..., Iterable[FieldProblem]], *arguments: Any) -> list[FieldProblem]:
    """The problems from `rule(*arguments)`. If the rule raises an exception, that becomes one more problem."""
    problems: list[FieldProblem] = []
    try:
        problems += rule(*arguments)  # keeps the problems that were yielded before an exception
    except Exception as error:
        problems.append(FieldProblem("", internal_error(error)))
    return problems


def first_problems(problems: Iterable[Problem], limit: int) -> list[Problem]:
    """The first `limit` problems. If there is another, a last one says that reading has stopped at its place."""
    remaining = iter(problems)
    first = list(islice(remaining, limit))
    if following := next(remaining, None):
        first.append(Problem(following.place, "", Reason("reading_stopped", limit=limit)))
    return first


def problems_of(error: Exception, source: str) -> Sequence[Problem]:
    """What prevented the document or file at `source` from being read."""
    return error.problems if isinstance(error, DocumentError) else [Problem(source, "", internal_error(error))]
