"""Checks a new line table before it is used.

If carriers or regions would lose many addresses, the table is refused unless the operator passes `--force`.
"""

from collections.abc import Iterator, Sequence
from functools import cache

from trunkline.lines.catalogue import DEFAULT, Category, catalogue
from trunkline.lines.known_resolvers import Result
from trunkline.lines.ranges import Labels
from trunkline.lines.table_diff import LineChange, LineTableDiff

MIN_KEPT_SHARE = 0.8
"""The share of its addresses that a line must keep. It applies to each carrier and to the lines in WIDEST_REGIONS."""

MAX_CHANGED_SHARE = 0.05
"""The share of all carriers' addresses that may move to another carrier, or lose their carrier."""

LARGE_CARRIER_SHARE = 0.01
"""A carrier is large if it has at least this share of all carriers' addresses."""

WIDEST_REGIONS = frozenset({"internal", "oversea"})
"""The lines of mainland China and of the rest of the world. A broken list of countries changes these lines but no
carrier line, so they are checked too."""

MAX_NAMED_RESOLVERS = 5
"""The most resolvers on a wrong line that are reported individually. The others are only counted."""

FORCE_HINT = "--force overrides this check"
_UNITS = ("IPv4 addresses", "IPv6 /48s")


def violations(diff: LineTableDiff, results: Sequence[Result]) -> tuple[str, ...]:
    """The reasons why the new table may not replace the current one; empty if it may.

    `diff` compares the two tables. `results` are the results of the known resolvers in the new table. IPv4 and IPv6 are
    checked separately. Addresses that have no carrier now may change to any carrier.

    The losses of a small carrier are no violation, because databases disagree about them; `notices` reports them.
    """
    requirement = f"at least {100 * MIN_KEPT_SHARE:.0f} % are required"
    losses = [
        f"{loss}, and {requirement}; {FORCE_HINT}" for share, loss in _losses(diff) if share >= LARGE_CARRIER_SHARE
    ]
    return (*losses, *_carrier_changes(diff), *_wrong_resolvers(results))


def notices(diff: LineTableDiff) -> tuple[str, ...]:
    """The losses of small carriers. They do not prevent the use of the table."""
    losses = [loss for share, loss in _losses(diff) if share < LARGE_CARRIER_SHARE]
    return tuple(f"{loss}, which is accepted, because the carrier is small" for loss in losses)


@cache
def carriers() -> frozenset[str]:
    """The widest lines of all carriers: telecom, unicom, edu …"""
    lines = catalogue().values()
    return frozenset(line.code for line in lines if line.category is Category.ISP and line.parent == DEFAULT)


def _losses(diff: LineTableDiff) -> Iterator[tuple[float, str]]:
    """For each line that would lose too many addresses: its share of all carriers' addresses, and a description.

    The lines in WIDEST_REGIONS get the share 1, so that they always count as large.
    """
    by_line = diff.by_line()
    carrier_totals = _carrier_totals(diff)
    checked_lines = carriers() | WIDEST_REGIONS
    for line in sorted(checked_lines & by_line.keys()):
        old_sizes = diff.old_sizes.get(line, (0, 0))
        losses = (by_line[line].lost_v4, by_line[line].lost_v6)
        for total, size, lost, unit in zip(carrier_totals, old_sizes, losses, _UNITS, strict=True):
            remaining = size - lost
            if size and remaining < MIN_KEPT_SHARE * size:
                share = 1.0 if line in WIDEST_REGIONS else size / total
                yield share, f"{line} would keep {_percent(remaining, size)} of its {size:,} {unit}"


def _carrier_changes(diff: LineTableDiff) -> Iterator[str]:
    """A violation for each address family in which too many addresses would leave their carrier."""
    changes = [change for change in diff.changes if _leaves_carrier(change)]
    v4_sizes = [change.v4 for change in changes]
    v6_sizes = [change.v6 for change in changes]
    for total, sizes, unit in zip(_carrier_totals(diff), (v4_sizes, v6_sizes), _UNITS, strict=True):
        changed = sum(sizes)
        if changed > MAX_CHANGED_SHARE * total:
            largest = changes[sizes.index(max(sizes))]
            example = f"{_carrier(largest.before)} → {_carrier(largest.after) or 'none'}"
            share = f"{_percent(changed, total)} of the {total:,} {unit} that have a carrier (such as {example})"
            limit = f"more than {100 * MAX_CHANGED_SHARE:.0f} % are not allowed"
            yield f"{share} would change to another carrier or to none, and {limit}; {FORCE_HINT}"


def _leaves_carrier(change: LineChange) -> bool:
    old_carrier = _carrier(change.before)
    return bool(old_carrier) and old_carrier != _carrier(change.after)


def _carrier_totals(diff: LineTableDiff) -> tuple[int, int]:
    """The size of all carriers in the old table: IPv4 addresses, IPv6 /48 networks."""
    sizes = [diff.old_sizes.get(line, (0, 0)) for line in carriers()]
    return sum(v4 for v4, _ in sizes), sum(v6 for _, v6 in sizes)


def _wrong_resolvers(results: Sequence[Result]) -> Iterator[str]:
    wrong = [result for result in results if not result.right]
    for result in wrong[:MAX_NAMED_RESOLVERS]:
        name = f" ({result.resolver.name})" if result.resolver.name else ""
        yield f"the known resolver {result.resolver.address}{name} {result.reason}; {FORCE_HINT}"
    if len(wrong) > MAX_NAMED_RESOLVERS:
        yield f"{len(wrong) - MAX_NAMED_RESOLVERS} more known resolvers would be on the wrong line; {FORCE_HINT}"


def _carrier(lines: Labels) -> str:
    """The widest carrier line among these lines, such as `telecom`; empty if there is none."""
    return next((line for line in lines if line in carriers()), "")


def _percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.1f} %"
