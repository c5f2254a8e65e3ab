"""Says where a change moves users, from server to server, in a few lines for any number of names."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from rich.text import Text

from trunkline.cli.output import Output, count, display_key, first_names, more
from trunkline.client.answer_groups import answer_text
from trunkline.results.shares import listed_shares
lazy from trunkline.documents.regions import population_within
lazy from trunkline.results.answers import AnswerChange
lazy from trunkline.results.documents import Plan

MAX_MOVES = 4

MAX_NAMED = 3
"""The most servers of an answer, and the most lines, that a move names."""


def move_lines(answers: Sequence[AnswerChange], plan: Plan) -> Output:
    """Lines such as "telecom-1 → mobile-1 for 20 names (line telecom)", the largest first."""
    titles = plan.server_titles
    moves: dict[str, list[AnswerChange]] = {}
    for change in answers:
        moves.setdefault(_move(change, titles, plan.server_of), []).append(change)
    for move, changes in sorted(moves.items(), key=lambda pair: _size(pair[1]), reverse=True)[:MAX_MOVES]:
        names = _names({change.access_domain for change in changes})
        yield Text(f"{move} for {names} ({_clients(changes)})")
    yield from more(len(moves) - MAX_MOVES, "moves; a preview with --json lists all")


def _size(changes: Sequence[AnswerChange]) -> tuple[int, int]:
    """The people in the summarised regions, and the number of answers."""
    return sum(population_within(change.line) for change in changes if change.regions), len(changes)


def _move(change: AnswerChange, titles: Mapping[str, str], server_of: Mapping[str, str]) -> str:
    """Servers that only one side has come first. If both sides have the same servers, their records are shown."""
    before = {titles.get(record, record) for record in change.before}
    after = {titles.get(record, record) for record in change.after}
    sides = []
    for servers, others, shares in ((before, after, change.shares_before), (after, before, change.shares_after)):
        named_shares = [replace(share, address=server_of.get(share.address, share.address)) for share in shares]
        listed = first_names([*sorted(servers - others), *sorted(servers & others)], MAX_NAMED)
        sides.append(str(listed_shares(named_shares)) if shares else listed or "no record")
    if sides[0] == sides[1]:
        sides = [answer_text(change, after=is_after, servers=titles) for is_after in (False, True)]
    return " → ".join(sides)


def _names(keys: Collection[str]) -> str:
    names = {key.rpartition("/")[0] for key in keys}
    text = display_key(min(names)) if len(names) == 1 else count(len(names), "name")
    return f"{text} over IPv6" if all(key.endswith("/AAAA") for key in keys) else text


def _clients(changes: Sequence[AnswerChange]) -> str:
    summaries = dict.fromkeys(change.regions for change in changes if change.regions)
    parts = [str(summary) for summary in summaries]
    if lines := list(dict.fromkeys(change.line for change in changes if not change.regions)):
        parts.append(_lines(lines))
    return "; ".join(parts[:MAX_NAMED]) + ("; …" if parts[MAX_NAMED:] else "")


def _lines(lines: Sequence[str]) -> str:
    if lines == ["any"]:
        return "all lines"
    noun = "line" if len(lines) == 1 else "lines"
    return f"{noun} {first_names(lines, MAX_NAMED)}"
