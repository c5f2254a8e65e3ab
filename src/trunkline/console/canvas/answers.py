"""The answers that get a card on the canvas, and the members that they come from."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from trunkline.console.parts.state import line_state, urgency
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.results.status import DomainStatus, LineStatus

CHOICE_REASONS = (
    "selected",
    "first_available",
    "stays_active",
    "fastest",
    "not_measured",
    "nearest_site",
    "next_site",
    "site_of_line",
    "unknown_origin",
    "in_turn",
    "by_weight",
    "by_network",
    "share",
    "first_pool",
    "active_member_kept",
)
"""The codes of the reasons that name a chosen pool or address. The other reasons name members that were not chosen."""


def chosen_names(reason: Reason) -> Iterator[str]:
    """The names of the chosen pools and addresses that a reason mentions."""
    parameters = dict(reason.parameters)
    if reason.code in CHOICE_REASONS:
        names = (parameters.get("name"), *parameters.get("names", ()))
        yield from (name for name in names if name)
    for inner in (*parameters.get("steps", ()), *parameters.get("shares", ())):
        if isinstance(inner, Reason):
            yield from chosen_names(inner)


def shown_answers(row: DomainStatus) -> Sequence[LineStatus]:
    """The answer of each line. With sites there are dozens, so the line in the worst state stands for all with its
    answer, and the answer takes the place of its code."""
    if not find_policy(row.policy).by_distance:
        return row.answers
    by_answer: dict[str, LineStatus] = {}
    for answer in sorted(row.answers, key=_rank):
        by_answer.setdefault(", ".join(answer.answer), answer)
    merged = [replace(answer, line=text) for text, answer in by_answer.items()]
    return sorted(merged, key=lambda answer: [*map(row.pools.index, chosen_pools(answer, row))])


def chosen_pools(answer: LineStatus, row: DomainStatus) -> list[str]:
    """The pools that the reason of an answer names as chosen."""
    names = set(chosen_names(answer.reason))
    return [pool for pool in row.pools if pool in names]


def _rank(answer: LineStatus) -> tuple[int, bool]:
    return urgency(line_state(answer)), "nearest_site" not in answer.reason.codes
