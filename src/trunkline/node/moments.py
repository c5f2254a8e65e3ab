"""Sums up the answers that changed at one moment. One failure can change those of thousands of access domains, which
is too many entries to read and count each time that somebody looks."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from functools import cache
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.node.publisher import MAX_CHANGES
from trunkline.reasons.causes import causes_in
from trunkline.results.answers import AnswerChange
from trunkline.store.contract import MOMENT, LogEntry

MAX_GROUPS = 100
"""Different changes that are kept of one moment, those of the most access domains."""


def moment_entry(at: float, changes: Sequence[AnswerChange]) -> LogEntry:
    """The entry for all changes of that moment, grouped by line, answers and cause; see LoggedMoment."""
    causes = cache(lambda reason: frozenset(causes_in(reason)))
    groups: dict[Hashable, list[AnswerChange]] = {}
    for one in changes:
        groups.setdefault((one.line, one.before, one.after, causes(one.reason)), []).append(one)
    largest = sorted(groups.values(), key=lambda group: (-len(group), group[0].line))[:MAX_GROUPS]
    body = {
        "count": len({one.access_domain for one in changes}),
        "is_complete": len(changes) < MAX_CHANGES,
        "changes": [*map(_group, largest)],
        "left_out": len(groups) - len(largest),
    }
    return LogEntry(MOMENT, at, AccessDomain.kind, "", body)


def _group(changes: Sequence[AnswerChange]) -> dict[str, Any]:
    first = changes[0]
    return {
        "line": first.line,
        "before": list(first.before),
        "after": list(first.after),
        "because": first.because,
        "reason": first.reason.as_json(),
        "access_domains": sorted({one.access_domain for one in changes}),
    }
