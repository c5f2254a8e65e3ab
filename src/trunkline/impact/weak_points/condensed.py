"""Merges access domains that always have the same answers: one of them is kept, and gets the queries of the others.

Spill-over and the loads of addresses stay the same, but a compilation takes a fraction of the time.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from operator import add

from trunkline.documents.access_domain import AccessDomain
from trunkline.health.demand import Lines, Rates
from trunkline.impact.counted import Counted
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.steering.candidates import AnswerKey, answer_key


def condensed(state: EngineState, counted: Counted) -> tuple[EngineState, Counted]:
    """The answers and the queries after the merge. Of access domains with the same answers, only the first remains."""
    config = state.compiled.config
    firsts: dict[AnswerKey, str] = {}
    replacements = {}
    for key in sorted(config.access_domains):
        first = firsts.setdefault(answer_key(config.access_domains[key], config), key)
        if first != key:
            replacements[key] = first
    if not replacements:
        return state, counted
    smaller = config.changed((), [(AccessDomain.kind, key) for key in replacements], config.revision)
    demand = replace(state.compiled.demand, rates=_added_up(state.compiled.demand.rates, replacements))
    sources = counted.sources
    if sources:
        sources = sources._replace(local=counted.local._replace(counts=_added_up(counted.local.counts, replacements)))
    counted = counted._replace(counts=_added_up(counted.counts, replacements), sources=sources)
    return advance(state, config=smaller, demand=demand).state, counted


def _added_up(rates: Rates, replacements: Mapping[str, str]) -> Rates:
    sums: dict[tuple[str, Lines], Sequence[float]] = {}
    for (key, lines), by_line in rates.items():
        target = replacements.get(key, key), lines
        sums[target] = tuple(map(add, sums[target], by_line)) if target in sums else by_line
    return sums
