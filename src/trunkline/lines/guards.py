"""Checks a new line table before it is used. A table in which carriers or regions lose many addresses needs
`--force`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache

from trunkline.lines.catalogue import DEFAULT, Category, catalogue
from trunkline.lines.known_resolvers import Result
from trunkline.lines.ranges import Labels
from trunkline.lines.table_diff import LineTableDiff

MIN_KEPT = 0.8
"""The share of its addresses that each carrier must keep, and so must mainland China and the rest of the world."""

MAX_CHANGED = 0.05
"""The share of all carriers' addresses that may change to another carrier or to none."""

LARGE = 0.01
"""A carrier is large if it has at least this share of all carriers' addresses."""

WORLD = frozenset({"internal", "oversea"})
"""The lines of mainland China and of the rest of the world. A broken country list affects these, but no carrier."""

MAX_RESOLVERS = 5
"""Known resolvers that are listed by name."""

OVERRIDE = "--force overrides this check"
_UNITS = ("IPv4 addresses", "IPv6 /48s")


def violations(diff: LineTableDiff, results: Sequence[Result], *, large: float = 0.0) -> tuple[str, ...]:
    """The reasons why the new table may not replace the current one; empty if it may.

    `diff` compares the two tables. `results` are the known resolvers in the new table. IPv4 and IPv6 are checked
    separately. Addresses that have no carrier now may change to any. Carriers with less than the share `large` of all
    carriers' addresses are not checked; `notices` reports their losses.
    """
    few = f"and at least {100 * MIN_KEPT:.0f} % are required"
    lost = (f"{sentence}, {few}; {OVERRIDE}" for share, sentence in _lost(diff) if share >= large)
    return (*lost, *_changed_carrier(diff), *_wrong(results))


def notices(diff: LineTableDiff, *, large: float) -> tuple[str, ...]:
    """Losses of smaller carriers, which do not prevent the use of the table."""
    lost = (sentence for share, sentence in _lost(diff) if share < large)
    return tuple(f"{sentence}, which is accepted, because the carrier is small" for sentence in lost)


@cache
def carriers() -> frozenset[str]:
    """The widest lines of all carriers: telecom, unicom, edu …"""
    lines = catalogue().values()
    return frozenset(line.code for line in lines if line.category is Category.ISP and line.parent == DEFAULT)


def _lost(diff: LineTableDiff) -> Iterator[tuple[float, str]]:
    """Each carrier that would lose too many addresses, and its share of all carriers' addresses; for the lines in
    WORLD, which are always checked, that share is 1."""
    by_line = diff.by_line()
    had = _had(diff)
    for line in sorted((carriers() | WORLD) & by_line.keys()):
        now = diff.had.get(line, (0, 0))
        moved = by_line[line]
        for all_, own, lost, unit in zip(had, now, (moved.lost_v4, moved.lost_v6), _UNITS, strict=True):
            if own and (own - lost) < MIN_KEPT * own:
                share = f"{_percent(own - lost, own)} of its {own:,} {unit}"
                yield 1.0 if line in WORLD else own / all_, f"{line} would keep {share}"


def _changed_carrier(diff: LineTableDiff) -> Iterator[str]:
    changed = [move for move in diff.changes if _carrier(move.before) not in ("", _carrier(move.after))]
    amounts = (sum(one.v4 for one in changed), sum(one.v6 for one in changed))
    for all_, amount, unit in zip(_had(diff), amounts, _UNITS, strict=True):
        if amount > MAX_CHANGED * all_:
            largest = max(changed, key=lambda one: one.v4 if unit == _UNITS[0] else one.v6)
            moved = f"{_carrier(largest.before)} → {_carrier(largest.after) or 'none'}"
            share = f"{_percent(amount, all_)} of the {all_:,} {unit} that have a carrier (such as {moved})"
            limit = f"more than {100 * MAX_CHANGED:.0f} % are not allowed"
            yield f"{share} would change to another carrier or to none, and {limit}; {OVERRIDE}"


def _had(diff: LineTableDiff) -> tuple[int, int]:
    """Addresses of all carriers: IPv4 addresses, IPv6 /48 networks."""
    had = [diff.had.get(line, (0, 0)) for line in carriers()]
    return sum(v4 for v4, _ in had), sum(v6 for _, v6 in had)


def _wrong(results: Sequence[Result]) -> Iterator[str]:
    wrong = [one for one in results if not one.right]
    for one in wrong[:MAX_RESOLVERS]:
        name = f" ({one.resolver.name})" if one.resolver.name else ""
        yield f"the known resolver {one.resolver.address}{name} {one.reason}; {OVERRIDE}"
    if len(wrong) > MAX_RESOLVERS:
        yield f"{len(wrong) - MAX_RESOLVERS} more known resolvers would be on the wrong line; {OVERRIDE}"


def _carrier(lines: Labels) -> str:
    return next((line for line in lines if line in carriers()), "")


def _percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.1f} %"
