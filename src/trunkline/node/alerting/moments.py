"""Summarises the answers that changed at one moment.

One failure can change the answers of thousands of access domains. Without a summary, each request would have to read
and count all these log entries.
"""

from collections.abc import Hashable, Sequence
from functools import cache
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.reasons.causes import causes_in
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.step import MAX_CHANGES
from trunkline.store.contract import MOMENT, LogEntry

MAX_GROUPS = 100
"""The maximum number of groups of changes that are kept for one moment. The largest groups are kept."""


def moment_entry(at: float, changes: Sequence[AnswerChange]) -> LogEntry:
    """The entry for all changes of that moment, grouped by line, answers and cause; see LoggedMoment."""
    causes = cache(lambda reason: frozenset(causes_in(reason)))
    groups: dict[Hashable, list[AnswerChange]] = {}
    group_by_content: dict[Hashable, list[AnswerChange]] = {}
    for change in changes:
        content = shared_content(change)
        if content not in group_by_content:
            group_key = change.regions or change.line, change.before, change.after, causes(change.reason)
            group_by_content[content] = groups.setdefault(group_key, [])
        group_by_content[content].append(change)
    largest = sorted(groups.values(), key=lambda group: (-len(group), group[0].line))[:MAX_GROUPS]
    body = {
        "count": len({change.access_domain for change in changes}),
        "is_complete": len(changes) < MAX_CHANGES,
        "changes": [_group(group) for group in largest],
        "left_out": len(groups) - len(largest),
    }
    return LogEntry(MOMENT, at, AccessDomain.kind, "", body)


def shared_content(change: AnswerChange) -> Hashable:
    """Equal for the same change of names that share their answers. It has ids, because hashing a reason is slow."""
    return change.line, change.before, change.after, id(change.reason), id(change.regions)


def _group(changes: Sequence[AnswerChange]) -> dict[str, Any]:
    first = changes[0]
    summary = {"regions": first.regions.as_json()} if first.regions else {}
    return {
        "line": first.line,
        **summary,
        "before": list(first.before),
        "after": list(first.after),
        "because": first.because,
        "reason": first.reason.as_json(),
        "access_domains": sorted({change.access_domain for change in changes}),
    }
