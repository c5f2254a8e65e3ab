"""The current problems of this node, for its status, `/readyz`, alerts and the list of all problems."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass

from trunkline.health import delegation
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log

NOT_PUBLISHED = "publishing"
"""The code for an internal error that prevents changes from being published."""

NOT_COMPILED = "compiling"
"""The code for zones and access domains that keep their former answers because of an internal error."""

LOOP_FAILING = "loop_failing"
"""The code for repeated failures of the loops that derive state."""

ROLLOUT = "rollout"
"""The code for a staged rollout that is held."""

CLOCKS = "clocks_differ"
"""The code for nodes whose clocks differ."""

CANNOT_CHECK = "cannot_check"
"""The code for checks that no location can run."""

LOCATIONS_SILENT = "locations_silent"
"""The code for locations without reports."""

LOCATIONS_CUT_OFF = "locations_cut_off"
"""The code for locations that reach no server."""

MONITORS_SKIPPED = "monitors_skipped"
"""The code for agents that are running but send no results for some monitors."""

OVERLOAD = "overload"
"""The code for addresses that get more queries than their capacity."""

SPILLING = "spilling"
"""The code for full addresses whose clients spill over to other addresses."""

LOAD_IGNORED = "load_ignored"
"""The code for servers that state an invalid utilisation, or none."""

DEMAND_INCOMPLETE = "demand_incomplete"
"""The code for nodes whose query counts are missing, although spill-over needs them."""

DISABLED_NAMES = "disabled_names"
"""The code for disabled access domains that are still queried, and have no records."""

DNS_OVERLOAD = "dns_overload"
"""The code for more queries than this node can answer."""

DNS_PROXY = "dns_proxy"
"""The code for messages that are dropped at the addresses for proxies."""

DNSTAP = "dnstap"
"""The code for dnstap messages that cannot be written, or are lost."""

HOSTS_UNRESOLVED = "hosts_unresolved"
"""The code for flattened host names that cannot be resolved."""

MOVE_OVERDUE = "move_overdue"
"""The code for signed zones whose move from or to another provider was never finished."""

SIGN_IN = "sign_in"
"""The code for an identity provider that is down, or does not fit the settings."""

DELEGATION_PROBLEMS = (delegation.BROKEN, delegation.FAULTY, delegation.UNCHECKED)
"""The codes for the delegation of a zone. Each zone has its own problems, so `:ZONE` follows the code."""

SHARED = frozenset(
    {
        ROLLOUT,
        CLOCKS,
        CANNOT_CHECK,
        LOCATIONS_SILENT,
        LOCATIONS_CUT_OFF,
        MONITORS_SKIPPED,
        HOSTS_UNRESOLVED,
        LOAD_IGNORED,
        SPILLING,
        MOVE_OVERDUE,
        SIGN_IN,
        DEMAND_INCOMPLETE,
        *DELEGATION_PROBLEMS,
    }
)
"""Problems that several nodes have at the same time. Only one node sends the alert."""

ALERT_DELAYS = {LOCATIONS_SILENT: 55.0, **dict.fromkeys(DELEGATION_PROBLEMS, 0.0)}
"""Seconds for which these problems must last before an alert is sent. The delay for silent locations is longer
than a restart of an agent. Problems of a delegation need no delay, because they are reported only when confirmed."""

PRIMARY_GONE = frozenset({"node_silent", "node_unreachable"})
"""The reason codes with which a replica reports that it cannot reach the primary. Such problems cause no alert of their
own, because one node already sends an alert that the primary is gone."""


@dataclass(frozen=True, slots=True)
class NodeProblem:
    """A part of the node that does not work. `since` is when the problem began, in seconds since the epoch.

    `code` identifies the part, such as "store". `reason` says what is broken, why, and what still works.
    """

    code: str
    reason: Reason
    since: float
    is_resumed: bool = False
    """Whether an earlier process has found the problem, and has sent its alert."""

    @property
    def base_code(self) -> str:
        """The code without the name of an object, which may follow a colon."""
        return self.code.partition(":")[0]

    @property
    def message(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


@dataclass(frozen=True, slots=True)
class Finding:
    """A problem as a loop finds it. For `subjects`, see `Problems.note_about`."""

    code: str
    reason: Reason
    subjects: Collection[str] = ()
    resumed_since: float | None = None
    """When the problem began, if an earlier process has found it and has sent its alert."""


class Problems:
    """The current problems, one for each code. Use it only in the event loop's thread.

    `changed` is called with True when a problem begins or spreads, and with False when it ends. `updated` is called
    when only the reason of a problem has changed.
    """

    def __init__(
        self,
        changed: Callable[[NodeProblem, bool], None] = lambda problem, exists: None,
        updated: Callable[[], None] = lambda: None,
    ) -> None:
        self._changed = changed
        self._updated = updated
        self._known: dict[str, NodeProblem] = {}
        self._subjects: dict[str, set[str]] = {}
        self._codes_by_source: dict[str, set[str]] = {}

    @property
    def present(self) -> tuple[NodeProblem, ...]:
        """All current problems, the oldest first."""
        return tuple(self._known.values())

    def report(self, code: str, reason: Reason, *, log_update: bool = True) -> None:
        """Adds a problem, or updates its reason. An update is logged unless `log_update` is False."""
        existing = self._known.get(code)
        if existing and existing.reason == reason:
            return
        problem = NodeProblem(code, reason, existing.since if existing else time.time())
        self._known[code] = problem
        if existing is None or log_update:
            log.error(str(reason))
        if existing is None:
            self._changed(problem, True)
        else:
            self._updated()

    def note(self, code: str, reason: Reason | None) -> None:
        """Reports a problem. If `reason` is None, ends the problem instead."""
        if reason:
            self.report(code, reason)
        else:
            self.clear(code)

    def note_about(self, code: str, subjects: Collection[str], reason: Reason) -> None:
        """Reports a problem of some `subjects`, such as addresses or locations. Without subjects, ends the problem.

        Each time the problem spreads to a new subject, it is logged and causes an alert again. Otherwise a problem that
        operators tolerate for one subject would hide the same problem for others.
        """
        if not subjects:
            self.clear(code)
            return
        known_subjects = self._subjects.setdefault(code, set())
        has_spread = bool(known_subjects) and not known_subjects.issuperset(subjects)
        known_subjects.update(subjects)
        self.report(code, reason, log_update=has_spread)
        if has_spread:
            self._changed(self._known[code], True)

    def replace(self, source: str, findings: Iterable[Finding]) -> None:
        """Reports these findings of a source, and ends the problems that the source reported before but not now."""
        codes = set()
        for finding in findings:
            codes.add(finding.code)
            if finding.resumed_since is not None:
                self._resume(finding, finding.resumed_since)
            elif finding.subjects:
                self.note_about(finding.code, finding.subjects, finding.reason)
            else:
                self.report(finding.code, finding.reason)
        for code in self._codes_by_source.get(source, set()) - codes:
            self.clear(code)
        self._codes_by_source[source] = codes

    def _resume(self, finding: Finding, since: float) -> None:
        problem = NodeProblem(finding.code, finding.reason, since, is_resumed=True)
        self._known[finding.code] = problem
        self._subjects[finding.code] = set(finding.subjects)
        log.error(f"as before the start: {problem.message}")
        self._changed(problem, True)

    def clear(self, code: str) -> None:
        """Removes a problem, if it exists."""
        self._subjects.pop(code, None)
        if problem := self._known.pop(code, None):
            log.info(f"over: {problem.message}")
            self._changed(problem, False)
