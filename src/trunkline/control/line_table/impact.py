"""Computes which clients another line table would move to other lines, and whose answers it would change."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.lines.table_diff import LineTableDiff
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import DomainImpact, LineImpact, TableImpact
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choose import choose_for_each, deciding_lines

Answer = tuple[str, ...]
"""The addresses in an answer. `_changes_by_view` uses the same type for the lines of a client."""

Amount = tuple[int, int]
"""A number of clients: (IPv4 addresses, IPv6 /48 networks)."""

Moves = Mapping[tuple[Answer, Answer], Amount]
"""For each pair (before, after), how many clients move from the first answer or list of lines to the second."""


def impact_on_answers(diff: LineTableDiff, published: EngineState) -> TableImpact:
    """How the changes in `diff` would affect the published answers. The compared tables must include custom lines.

    Call it in a thread: it takes 0.4 s for a thousand different access domains and as many changes.
    """
    lines = [
        LineImpact(line, change.gained_v4, change.lost_v4, change.gained_v6, change.lost_v6)
        for line, change in diff.by_line().items()
    ]
    domains = list(_domain_impacts(diff, published))
    domains.sort(key=lambda impact: (-impact.v4_share - impact.v6_share, impact.access_domain))
    return TableImpact(*diff.share(), tuple(lines), tuple(domains))


def _domain_impacts(diff: LineTableDiff, published: EngineState) -> Iterator[DomainImpact]:
    """The impact on each access domain whose answers change.

    Access domains with the same settings have the same answers, so their answers are compared only once.
    """
    view_changes: dict[frozenset[str], Moves] = {}
    answer_changes: dict[AnswerKey, Moves] = {}
    config = published.compiled.config
    for key in published.compiled.choices:
        domain = config.access_domains[key]
        settings = answer_key(domain, config)
        if settings not in answer_changes:
            lines = deciding_lines(domain, config, published.availability)
            if lines not in view_changes:
                view_changes[lines] = _changes_by_view(diff, lines)
            answer_changes[settings] = _changed_answers(view_changes[lines], domain, published)
        if changes := answer_changes[settings]:
            yield _domain_impact(key, changes, diff)


def _changes_by_view(diff: LineTableDiff, used_lines: frozenset[str]) -> Moves:
    """The changes as they appear to an access domain that uses only `used_lines`: all other lines are dropped."""

    def view(lines: Iterable[str]) -> View:
        return tuple(line for line in lines if line in used_lines)

    return _add_up((view(change.before), view(change.after), (change.v4, change.v6)) for change in diff.changes)


def _changed_answers(view_changes: Moves, domain: AccessDomain, published: EngineState) -> Moves:
    """How many clients move between different answers of an access domain.

    A "view" consists of those lines of a client that the access domain uses.
    """
    views = dict.fromkeys(view for before_and_after in view_changes for view in before_and_after)
    choices = dict(choose_for_each(domain, views, published.compiled.config, published.availability))
    if not choices:
        return {}
    choices |= {
        view: choice for view, choice in published.compiled.choices[domain.key].items() if choice.spill or choice.hold
    }
    return _add_up((choices[old].answers, choices[new].answers, amount) for (old, new), amount in view_changes.items())


def _add_up(changes: Iterable[tuple[Answer, Answer, Amount]]) -> Moves:
    """Adds up the clients of equal changes, and leaves out those for whom nothing changes."""
    moves: dict[tuple[Answer, Answer], Amount] = {}
    for before, after, (v4, v6) in changes:
        if before != after:
            total_v4, total_v6 = moves.get((before, after), (0, 0))
            moves[before, after] = total_v4 + v4, total_v6 + v6
    return moves


def _domain_impact(key: str, changes: Moves, diff: LineTableDiff) -> DomainImpact:
    v4 = sum(addresses for addresses, _ in changes.values())
    v6 = sum(networks for _, networks in changes.values())
    v4_share = v4 / max(diff.v4, 1)
    v6_share = v6 / max(diff.v6, 1)
    before, after = max(changes, key=lambda change: changes[change])  # the change that affects the most clients
    reason = Reason(
        "other_answers" if len(changes) == 1 else "other_answers_mostly",
        access_domain=key,
        v4=_percent(v4_share),
        v6=_percent(v6_share),
        before=before,
        after=after,
    )
    return DomainImpact(key, v4, v6, v4_share, v6_share, str(reason), reason)


def _percent(share: float) -> str:
    if 0 < share < 0.001:
        return "less than 0.1 %"
    return f"{100 * share:.1f} %" if share else "0 %"
