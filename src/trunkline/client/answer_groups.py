"""Groups changed answers: one failed server changes those of every access domain that uses it."""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from dataclasses import dataclass
from typing import Generic, TypeVar

from trunkline.reasons.causes import causes_in
from trunkline.results.answers import AnswerChange
from trunkline.results.diagnostics import Fallback, LostLine
from trunkline.results.logs import LoggedSwitch

R = TypeVar("R", AnswerChange, Fallback, LostLine, LoggedSwitch)

MOMENT = 1.0
"""Seconds within which changes belong together."""


@dataclass(frozen=True, slots=True)
class AnswerGroup(Generic[R]):
    """Changes with the same cause, line, and answers before and after, at the same moment. `row` is the first of them,
    `access_domains` are their keys."""

    row: R
    access_domains: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class GroupedAnswers(Generic[R]):
    """`following` is the first row that is in none of the groups, None if there are no more."""

    groups: tuple[AnswerGroup[R], ...]
    following: R | None = None


def group_answers(rows: Iterable[R], most: int | None = None) -> GroupedAnswers[R]:
    """The groups in the order of their first rows. Reads only as many rows as `most` groups need."""
    found: list[tuple[R, list[str]]] = []
    newest: dict[Hashable, int] = {}
    for row in rows:
        key = _key(row)
        index = len(found)
        known = newest.get(key)
        if known is not None and abs(_time(row) - _time(found[known][0])) <= MOMENT:
            index = known
        elif index == most:
            return GroupedAnswers(_groups(found), row)
        else:
            newest[key] = index
            found.append((row, []))
        found[index][1].append(row.key if isinstance(row, LoggedSwitch) else row.access_domain)
    return GroupedAnswers(_groups(found))


def answer_text(row: AnswerChange, *, after: bool) -> str:
    """The answer before or after the change, with its TTL if that changes; empty if there is none."""
    answer, ttl, other = (
        (row.after, row.ttl_after, row.ttl_before) if after else (row.before, row.ttl_before, row.ttl_after)
    )
    note = f" (TTL {ttl} s)" if answer and None not in (ttl, other) and ttl != other else ""
    return ", ".join(answer) + note


def _groups(found: Iterable[tuple[R, list[str]]]) -> tuple[AnswerGroup[R], ...]:
    return tuple(AnswerGroup(row, tuple(names)) for row, names in found)


def _time(row: AnswerChange | Fallback | LostLine | LoggedSwitch) -> float:
    return row.at if isinstance(row, LoggedSwitch) else 0.0


def _key(row: AnswerChange | Fallback | LostLine | LoggedSwitch) -> Hashable:
    line = None if isinstance(row, Fallback) else row.line
    before = row.before if isinstance(row, AnswerChange | LoggedSwitch) else ()
    ttls = (row.ttl_before, row.ttl_after) if isinstance(row, AnswerChange) else ()
    return line, before, row.after, ttls, frozenset(causes_in(row.reason))
