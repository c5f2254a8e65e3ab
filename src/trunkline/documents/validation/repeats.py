"""Joins warnings that are repeated very often, so that they hide no others, and their number has a bound."""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

MAX_NAMED_PLACES = 3

JOINED = "more_of_kind"
"""The code of the warning that stands for further ones like the warning before it."""


def join_repeats(warnings: Sequence[Problem], most: int = DocumentError.MAX_REPEATS) -> tuple[Problem, ...]:
    """The warnings in their order. A kind with more than `most` has only its first different texts, and then a count of
    the rest."""
    positions_by_kind: dict[str, list[int]] = defaultdict(list)
    for position, warning in enumerate(warnings):
        positions_by_kind[kind_of(warning)].append(position)
    listed: dict[int, list[Problem]] = {}
    for positions in positions_by_kind.values():
        is_frequent = len(positions) > most
        kept = _first_different(warnings, positions) if is_frequent else positions
        listed |= {position: [warnings[position]] for position in kept}
        if left_out := [warnings[position] for position in positions if position not in listed]:
            listed[kept[-1]].append(_in_place_of(left_out))
    return tuple(warning for position in sorted(listed) for warning in listed[position])


def kind_of(warning: Problem) -> str:
    """What similar warnings have in common. The code of a plain text does not say what it is about."""
    return warning.message if warning.reason.code == "text" else warning.reason.code


def count_of(warnings: Iterable[Problem]) -> int:
    """How many warnings these were before they were joined."""
    return sum(dict(each.reason.parameters)["count"] if each.reason.code == JOINED else 1 for each in warnings)


def _first_different(warnings: Sequence[Problem], positions: Iterable[int]) -> list[int]:
    first_positions: dict[Reason, int] = {}
    for position in positions:
        first_positions.setdefault(warnings[position].reason, position)
        if len(first_positions) == DocumentError.MAX_REPEATS:
            break
    return list(first_positions.values())


def _in_place_of(left_out: Sequence[Problem]) -> Problem:
    places = dict.fromkeys(warning.place for warning in left_out[:MAX_NAMED_PLACES] if warning.place)
    return Problem("", "", Reason("more_of_kind", count=len(left_out), examples=tuple(places) or None))
