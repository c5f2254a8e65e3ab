"""The kinds of problems, the worst first. Home, `status`, the API, alerts and metrics all rank by this table.

When a part of the node reports a problem, the problem has a code. To rank the problem, add its code to a kind. Codes
that no kind lists have the kind `node`.

A new kind needs a row in KINDS, a label in `console/problem_panel.py`, and a row in docs/problems.md.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason
from trunkline.results.problems import ListedProblem

MAX_LISTED_ADDRESSES = 10
"""The maximum number of addresses in the field `addresses` of a problem."""


@dataclass(frozen=True)
class Kind:
    """A kind of problem. A node problem has this kind if its own code or the code of its reason is in `codes`."""

    name: str
    severity: Literal["critical", "warning", "planned"]
    codes: tuple[str, ...] = ()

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
    ) -> ListedProblem:
        """A problem of this kind. `subject` distinguishes it from the others of its kind."""
        return ListedProblem(
            id=f"{self.name}:{subject}",
            kind=self.name,
            severity=self.severity,
            summary=str(summary),
            summary_reason=summary,
            because=str(details) if details else "",
            reason=details,
            since=since,
            addresses=tuple(addresses[:MAX_LISTED_ADDRESSES]),
            overridden=overridden,
            access_domains=access_domains,
            examples=tuple(examples),
        )


OUTAGE = Kind("outage", "critical")
DISABLED_NAMES = Kind("disabled_names", "critical", ("disabled_names",))
BROKEN_DELEGATION = Kind("broken_delegation", "critical", ("delegation_broken",))
ANSWERING = Kind("answering", "critical", ("dns_overload", "dns_proxy", "publishing", "compiling"))
FAILING_SERVER = Kind("failing_server", "critical")
UNCHECKED = Kind(
    "unchecked",
    "critical",
    ("cannot_check", "no_checks", "resolver_down", "locations_silent", "monitors_skipped", "hosts_unresolved"),
)
OVERLOAD = Kind("overload", "critical", ("overload",))
NODE = Kind("node", "critical")
DNSTAP = Kind("dnstap", "warning", ("dnstap",))
DELEGATION = Kind("delegation", "warning", ("delegation_faulty", "delegation_unchecked"))
FLAPPING = Kind("flapping", "warning")
FAILOVER = Kind("failover", "warning")
SPILL_OVER = Kind("spill_over", "warning", ("spilling",))
SPARE = Kind("spare", "warning")
LOAD_IGNORED = Kind("load_ignored", "warning", ("load_ignored",))
SIGN_IN = Kind("sign_in", "warning", ("sign_in",))
NOTICE = Kind("notice", "warning", ("certificate_ends", "clocks_differ", "locations_cut_off", "demand_incomplete"))
SILENCED = Kind("silenced", "planned")
DRAIN = Kind("drain", "planned")
MAINTENANCE = Kind("maintenance", "planned")

KINDS = (
    OUTAGE,
    DISABLED_NAMES,
    BROKEN_DELEGATION,
    ANSWERING,
    FAILING_SERVER,
    UNCHECKED,
    OVERLOAD,
    NODE,
    DNSTAP,
    DELEGATION,
    FLAPPING,
    FAILOVER,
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

_RANKS = {kind.name: rank for rank, kind in enumerate(KINDS)}
_BY_CODE = {code: kind for kind in KINDS for code in kind.codes}


def kind_of(reason: Reason, code: str = "") -> Kind:
    """The kind of a node problem with this reason and code."""
    return _BY_CODE.get(reason.code) or _BY_CODE.get(code, NODE)


def rank(problem: ListedProblem) -> tuple[int, int]:
    """The sort key that puts the worst problem first."""
    return _RANKS[problem.kind], -problem.access_domains
