"""Computes which clients another line table would move to other lines, and whose answers it would change."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.lines.table_diff import LineTableDiff
from trunkline.node.publisher import EngineState
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import DomainImpact, LineImpact, TableImpact
from trunkline.snapshot.compile import AnswerKey, answer_key
from trunkline.snapshot.views import View
from trunkline.steering.choose import choose_for_each, deciding_lines

Answer = tuple[str, ...]
Amount = tuple[int, int]
"""IPv4 addresses, and IPv6 /48 networks."""


def impact_on_answers(diff: LineTableDiff, answered: EngineState) -> TableImpact:
    """The impact of these changes on these answers. Both tables must include the custom lines.

    Takes 0.4 s for a thousand different access domains and as many changes: not for the event loop.
    """
    lines = (
        LineImpact(line, one.gained_v4, one.lost_v4, one.gained_v6, one.lost_v6) for line, one in diff.by_line().items()
    )
    domains = sorted(_domain_impacts(diff, answered), key=lambda one: (-one.v4_share - one.v6_share, one.access_domain))
    return TableImpact(*diff.share(), tuple(lines), tuple(domains))


def _domain_impacts(diff: LineTableDiff, answered: EngineState) -> Iterator[DomainImpact]:
    """Access domains with the same settings have the same answers, so these are compared only once."""
    views: dict[frozenset[str], Mapping[tuple[View, View], Amount]] = {}
    compared: dict[AnswerKey, Mapping[tuple[Answer, Answer], Amount]] = {}
    config = answered.compiled.config
    for key in answered.compiled.choices:
        domain = config.access_domains[key]
        if (settings := answer_key(domain, config)) not in compared:
            configured = deciding_lines(domain, config, answered.availability)
            if configured not in views:
                views[configured] = _changes_by_view(diff, configured)
            compared[settings] = _changed_answers(views[configured], domain, answered)
        if changes := compared[settings]:
            yield _domain_impact(key, changes, diff)


def _changes_by_view(diff: LineTableDiff, configured: frozenset[str]) -> Mapping[tuple[View, View], Amount]:
    """The changes as seen by an access domain that uses only these lines."""

    def view(lines: Iterable[str]) -> View:
        return tuple(filter(configured.__contains__, lines))

    return _added_up((view(one.before), view(one.after), (one.v4, one.v6)) for one in diff.changes)


def _changed_answers(
    views: Mapping[tuple[View, View], Amount], domain: AccessDomain, answered: EngineState
) -> Mapping[tuple[Answer, Answer], Amount]:
    """The answers before and after, where they differ."""
    views_to_choose = dict.fromkeys(view for both in views for view in both)
    choices = choose_for_each(domain, views_to_choose, answered.compiled.config, answered.availability)
    changes = ((choices[old].answers, choices[new].answers, amount) for (old, new), amount in views.items())
    return _added_up(changes) if choices else {}


def _added_up(changes: Iterable[tuple[Answer, Answer, Amount]]) -> Mapping[tuple[Answer, Answer], Amount]:
    """The clients of each pair of views or answers, before and after, that differ."""
    found: dict[tuple[Answer, Answer], Amount] = {}
    for before, after, (v4, v6) in changes:
        if before != after:
            known_v4, known_v6 = found.get((before, after), (0, 0))
            found[before, after] = known_v4 + v4, known_v6 + v6
    return found


def _domain_impact(key: str, changes: Mapping[tuple[Answer, Answer], Amount], diff: LineTableDiff) -> DomainImpact:
    v4, v6 = (sum(amounts) for amounts in zip(*changes.values(), strict=True))
    shares = v4 / max(diff.v4, 1), v6 / max(diff.v6, 1)
    before, after = max(changes, key=lambda change: changes[change])
    reason = Reason(
        "other_answers" if len(changes) == 1 else "other_answers_mostly",
        access_domain=key,
        v4=_percent(shares[0]),
        v6=_percent(shares[1]),
        before=before,
        after=after,
    )
    return DomainImpact(key, v4, v6, *shares, str(reason), reason)


def _percent(share: float) -> str:
    if 0 < share < 0.001:
        return "less than 0.1 %"
    return f"{100 * share:.1f} %" if share else "0 %"
