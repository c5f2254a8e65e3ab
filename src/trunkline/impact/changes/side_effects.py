"""Warns of what a change does besides what it says: to names below a wildcard, and to lists that do not move back."""

from collections.abc import Iterable, Iterator, Sequence

from trunkline.errors import Problem
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.changes.moved_names import is_edit, moved_keys
from trunkline.reasons.reason import Reason

MAX_NAMED = 5


def with_side_effects(warnings: Sequence[Problem], transitions: Iterable[Transition]) -> tuple[Problem, ...]:
    """The warnings of a change, after those about the side effects of its transitions."""
    effects: list[Problem] = []
    for transition in transitions:
        of_transition = (*_warn_of_wildcards(transition, warnings), *_warn_of_lasting_failovers(transition))
        effects += [effect for effect in of_transition if effect not in effects]
    return (*effects, *warnings)


def _warn_of_wildcards(transition: Transition, warnings: Iterable[Problem]) -> Iterator[Problem]:
    """Names that lose a wildcard's address, unless `warnings` say so, and access domains that a wildcard replaces."""
    gaps = {dict(warning.reason.parameters)["name"] for warning in warnings if warning.reason.code == "wildcard_gap"}
    queries: dict[tuple[str, str], list[str]] = {}
    for query, old, new in transition.indirect:
        if old.wildcard and not new.answers and query.rpartition("/")[0] not in gaps:
            queries.setdefault(("wildcard_lost", old.wildcard), []).append(query)
        elif old.key and new.wildcard and not old.wildcard:
            queries.setdefault(("wildcard_takes_name", new.wildcard), []).append(query)
    for (code, wildcard), affected in queries.items():
        more = len(affected[MAX_NAMED:]) or None
        yield Problem("", "", Reason(code, wildcard=wildcard, names=tuple(affected[:MAX_NAMED]), more=more))


def _warn_of_lasting_failovers(transition: Transition) -> Iterator[Problem]:
    """Names that a drain or a forced state moves to another active member. For an edit, that is harm."""
    has_orders = transition.before.state.config.overrides is not transition.after.state.config.overrides
    if has_orders and not is_edit(transition) and (keys := sorted(moved_keys(transition))):
        more = len(keys[MAX_NAMED:]) or None
        yield Problem("", "", Reason("failover_lasts", names=tuple(keys[:MAX_NAMED]), more=more))
