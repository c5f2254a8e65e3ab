"""The kinds of problems, the worst first. Home, `status`, the API, alerts and metrics all rank by this table.

A new kind needs a row in KINDS, a label in `console/problem_panel.py`, and a row in docs/reference/problems.md.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason
from trunkline.results.problems import ListedProblem

MAX_LISTED_ADDRESSES = 10
"""The maximum number of addresses that the API lists for a problem, unless all are requested."""


@dataclass(frozen=True)
class Kind:
    """A kind of problem. `problem_types` has the kind of each node problem."""

    name: str
    severity: Literal["critical", "warning", "planned"]

    def id_of(self, subject: str) -> str:
        """The ID of the problem of this kind with this subject."""
        return f"{self.name}:{subject}"

    def problem(
        self,
        subject: str,
        summary: Reason,
        details: Reason | None = None,
        *,
        since: float | None = None,
        addresses: Sequence[str] = (),
        overridden: bool = False,
        access_domains: int = 0,
        examples: Sequence[str] = (),
        cause: Reason | None = None,
    ) -> ListedProblem:
        """A problem of this kind. `subject` distinguishes it from the others of its kind."""
        return ListedProblem(
            id=self.id_of(subject),
            kind=self.name,
            severity=self.severity,
            summary=str(summary),
            summary_reason=summary,
            because=str(details) if details else "",
            reason=details,
            since=since,
            addresses=tuple(addresses),
            overridden=overridden,
            access_domains=access_domains,
            examples=tuple(examples),
            address_count=len(addresses),
            cause=str(cause or ""),
            cause_reason=cause,
        )


OUTAGE = Kind("outage", "critical")
DISABLED_NAMES = Kind("disabled_names", "critical")
BROKEN_DELEGATION = Kind("broken_delegation", "critical")
ANSWERING = Kind("answering", "critical")
FAILING_SERVER = Kind("failing_server", "critical")
DATABASE = Kind("database", "critical")
UNCHECKED = Kind("unchecked", "critical")
OVERLOAD = Kind("overload", "critical")
NODE = Kind("node", "critical")
FAILOVER = Kind("failover", "warning")
ALERTS = Kind("alerts", "warning")
DNSTAP = Kind("dnstap", "warning")
DELEGATION = Kind("delegation", "warning")
UNEXPECTED_STATUS = Kind("unexpected_status", "warning")
FLAPPING = Kind("flapping", "warning")
SPILL_OVER = Kind("spill_over", "warning")
SPARE = Kind("spare", "warning")
LOAD_IGNORED = Kind("load_ignored", "warning")
SIGN_IN = Kind("sign_in", "warning")
NOTICE = Kind("notice", "warning")
SILENCED = Kind("silenced", "planned")
DRAIN = Kind("drain", "planned")
MAINTENANCE = Kind("maintenance", "planned")

KINDS = (
    OUTAGE,
    DISABLED_NAMES,
    BROKEN_DELEGATION,
    ANSWERING,
    FAILING_SERVER,
    DATABASE,
    UNCHECKED,
    OVERLOAD,
    NODE,
    FAILOVER,
    ALERTS,
    DNSTAP,
    DELEGATION,
    UNEXPECTED_STATUS,
    FLAPPING,
    SPILL_OVER,
    SPARE,
    LOAD_IGNORED,
    SIGN_IN,
    NOTICE,
    SILENCED,
    DRAIN,
    MAINTENANCE,
)
"""All kinds, the worst first. Critical kinds come before warnings, and warnings before planned work."""

BY_NAME = {kind.name: kind for kind in KINDS}

_RANKS = {kind.name: rank for rank, kind in enumerate(KINDS)}


def rank(problem: ListedProblem) -> tuple[int, int]:
    """The sort key that puts the worst problem first."""
    return _RANKS[problem.kind], -problem.access_domains
