"""Groups changed answers, because one failed server changes the answers of every access domain that uses it."""

from collections.abc import Callable, Hashable, Iterable, Mapping
from dataclasses import dataclass

from trunkline import results
from trunkline.reasons.causes import causes_in
lazy from trunkline.reasons.reason import Reason
lazy from trunkline.results.answers import AnswerChange
lazy from trunkline.results.diagnostics import Fallback, LostLine
lazy from trunkline.results.logs import LoggedSwitch

MAX_TIME_APART = 1.0
"""A change joins a group only if it happened within this many seconds of the group's first change."""


@dataclass(frozen=True, slots=True)
class AnswerGroup[R: (AnswerChange, Fallback, LostLine, LoggedSwitch)]:
    """Simultaneous changes with the same cause, line, old answer and new answer.

    `row` is the first of the changes, and `access_domains` has the keys of all of them. Lines with a common
    summary count as one.
    """

    row: R
    access_domains: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class GroupedAnswers[R: (AnswerChange, Fallback, LostLine, LoggedSwitch)]:
    """Groups of changes.

    If the number of groups was limited, `following` is the first row that was left out. Otherwise it is None.
    """

    groups: tuple[AnswerGroup[R], ...]
    following: R | None = None


def group_answers[R: (AnswerChange, Fallback, LostLine, LoggedSwitch)](
    rows: Iterable[R], most: int | None = None
) -> GroupedAnswers[R]:
    """Groups rows that changed in the same way, in the order of each group's first row.

    `most` limits the number of groups. Only as many rows are read as these groups need.
    """
    groups: list[tuple[R, list[str]]] = []
    newest_group_by_key: dict[Hashable, tuple[R, list[str]]] = {}
    for row in rows:
        key = _key(row)
        access_domain = row.key if isinstance(row, results.logs.LoggedSwitch) else row.access_domain
        if key in newest_group_by_key:
            first_row, access_domains = newest_group_by_key[key]
            if abs(_time(row) - _time(first_row)) <= MAX_TIME_APART:
                access_domains.append(access_domain)
                continue
        if len(groups) == most:
            return GroupedAnswers(_frozen(groups), following=row)
        group = (row, [access_domain])
        newest_group_by_key[key] = group
        groups.append(group)
    return GroupedAnswers(_frozen(groups))


def answer_text(
    row: AnswerChange, *, after: bool, servers: Mapping[str, str] | None = None, language: Callable[[Reason], str] = str
) -> str:
    """The answer before or after the change, as text. The TTL is added if it changes. Empty if there is no answer.

    `servers` maps each record to the name of its server, as in a plan. If the answer has shares of spill-over, the
    shares are shown instead of the records, and `language` puts the shares into words.
    """
    answer = row.after if after else row.before
    ttl = row.ttl_after if after else row.ttl_before
    ttl_changes = None not in (row.ttl_before, row.ttl_after) and row.ttl_before != row.ttl_after
    note = f" (TTL {ttl} s)" if answer and ttl_changes else ""
    if shares := row.shares_after if after else row.shares_before:
        return language(results.shares.listed_shares(shares)) + note
    names = servers or {}
    records = [f"{names[record]} ({record})" if record in names else record for record in answer]
    return ", ".join(records) + note


def _frozen[R: (AnswerChange, Fallback, LostLine, LoggedSwitch)](
    groups: Iterable[tuple[R, list[str]]],
) -> tuple[AnswerGroup[R], ...]:
    return tuple(AnswerGroup(row, tuple(dict.fromkeys(access_domains))) for row, access_domains in groups)


def _time(row: AnswerChange | Fallback | LostLine | LoggedSwitch) -> float:
    return row.at if isinstance(row, results.logs.LoggedSwitch) else 0.0


def _key(row: AnswerChange | Fallback | LostLine | LoggedSwitch) -> Hashable:
    """What the rows of a group have in common: line, answers, TTLs, shares and causes, if the rows have them."""
    if isinstance(row, results.diagnostics.Fallback) and row.lacks_page:
        return row.reason
    line = None if isinstance(row, results.diagnostics.Fallback) else row.line
    before = row.before if isinstance(row, results.answers.AnswerChange | results.logs.LoggedSwitch) else ()
    ttls = (row.ttl_before, row.ttl_after) if isinstance(row, results.answers.AnswerChange) else ()
    shares = (row.shares_before, row.shares_after) if isinstance(row, results.answers.AnswerChange) else ()
    regions = row.regions if isinstance(row, results.answers.AnswerChange | results.logs.LoggedSwitch) else None
    return regions or line, before, row.after, ttls, shares, frozenset(causes_in(row.reason))
