"""The ranked list of problems, as the API returns it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class ListedProblem:
    """One cause of trouble, and what it means for users.

    `id`              stays the same while the problem lasts
    `kind`            decides the rank; see docs/reference/problems.md
    `severity`        "critical", "warning", or "planned" for what operators did or have planned
    `summary`         one short line
    `because`         the details; empty if the summary says everything
    `since`           when the problem began, in seconds since the epoch; None if that is unknown
    `addresses`       the names of the first few addresses that cause it
    `overridden`      whether each of these addresses has an override
    `access_domains`  the number of affected access domains
    `examples`        the keys of the first few affected access domains
    `nodes`           with several nodes: those that have the problem, unless it is the same for all
    """

    id: str
    kind: str
    severity: str
    summary: str
    summary_reason: Reason
    because: str = ""
    reason: Reason | None = None
    since: float | None = None
    addresses: tuple[str, ...] = ()
    overridden: bool = False
    access_domains: int = 0
    examples: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class ProblemList:
    """The worst problems, in the order of their kinds. Within a kind, problems with more access domains come first.

    `count` is the number of all problems, and `kinds` has the number of problems of each kind that occurs.

    `names_down` counts the names that have no working server for all or some lines. It also counts disabled names that
    have no records and are still queried. `headline` states `names_down` in words, and is empty if that number is 0.

    The list covers all nodes except the `unknown_nodes`. `unknown` says why their problems are missing.
    """

    count: int
    problems: tuple[ListedProblem, ...]
    kinds: Mapping[str, int] = field(default_factory=dict)
    names_down: int = 0
    headline: str = ""
    headline_reason: Reason | None = None
    unknown_nodes: tuple[str, ...] = ()
    unknown: str = ""
    unknown_reason: Reason | None = None

    @property
    def critical_count(self) -> int:
        """How many problems at the beginning of the list are critical. They are never folded away."""
        return sum(problem.severity == "critical" for problem in self.problems)
