"""Converts between failures and entries of the log INCIDENT. A changed failure is logged again; its last entry counts.

The kinds of entries:

    failure  one failure, with its interruptions; their names are given as the key of an entry of the kind `names`
    names    a set of names, which may be large and is shared by many failures
    gap      a period without reports
    day      written daily, so that the oldest entry shows since when the log is complete
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, astuple
from typing import Any

from trunkline.impact.history.exposure import Audience, Part
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.reasons.reason import read_reason
from trunkline.results.incidents import Bounds, ReportGap
from trunkline.store.contract import INCIDENT, LogEntry

FAILURE = "failure"
NAMES = "names"
GAP = "gap"
DAY = "day"


def failure_entry(at: float, failure: Failure, key_of: Callable[[frozenset[str]], str]) -> LogEntry:
    """The entry for a failure. `key_of` gives the key of the entry that has these names."""
    kind, name = failure.cause
    body = {
        "incident": failure.incident,
        "cause": [kind, name],
        "because": str(failure.reason),
        "reason": failure.reason.as_json(),
        "began": _json_of(failure.began),
        "detected": failure.detected,
        "ended": _json_of(failure.ended),
        "beside": list(failure.beside),
        "parts": [list(part) for part in sorted(failure.parts)],
        "interruptions": [_interruption_json(period, key_of(period.names)) for period in failure.interruptions],
    }
    return LogEntry(INCIDENT, at, FAILURE, f"{failure.detected!r} {kind} {name}", body)


def names_entry(at: float, names: frozenset[str]) -> LogEntry:
    """The entry for a set of names. Equal sets have the same key."""
    text = "\n".join(sorted(names))
    key = hashlib.sha256(text.encode()).hexdigest()[:16]
    return LogEntry(INCIDENT, at, NAMES, key, {"names": text})


def gap_entry(at: float, gap: ReportGap) -> LogEntry:
    """The entry for a period without reports."""
    return LogEntry(INCIDENT, at, GAP, f"{gap.since!r} {gap.location}", asdict(gap))


def day_entry(at: float) -> LogEntry:
    """The entry that says that incidents were recorded at this time."""
    return LogEntry(INCIDENT, at, DAY, f"{at:.0f}", {})


def names_of(entry: LogEntry) -> frozenset[str]:
    """The names in an entry of the kind `names`."""
    return frozenset(entry.body["names"].split("\n"))


def gap_of(entry: LogEntry) -> ReportGap:
    """The gap in an entry of the kind `gap`."""
    return ReportGap(entry.body["location"], entry.body["since"], entry.body["until"])


def failure_of(entry: LogEntry, names: Mapping[str, frozenset[str]]) -> Failure | None:
    """The failure in an entry; None if the entry with its names is no longer in the log."""
    body = entry.body
    if not all(part["names"] in names for part in body["interruptions"]):
        return None
    kind, name = body["cause"]
    return Failure(
        incident=body["incident"],
        cause=(kind, name),
        reason=read_reason(body["reason"], body["because"]),
        began=Bounds(*body["began"]),
        detected=body["detected"],
        interruptions=tuple(_interruption_of(part, names[part["names"]]) for part in body["interruptions"]),
        beside=tuple(body["beside"]),
        ended=_bounds_of(body["ended"]),
        parts=frozenset(Part(*part) for part in body.get("parts", ())),
    )


def _interruption_json(interruption: Interruption, names_key: str) -> dict[str, Any]:
    return {
        **interruption.audience._asdict(),
        "names": names_key,
        "ttl": interruption.ttl,
        "began": _json_of(interruption.began),
        "cleared": interruption.cleared,
        "ended": _json_of(interruption.ended),
    }


def _interruption_of(body: Mapping[str, Any], names: frozenset[str]) -> Interruption:
    audience = Audience(body["level"], body["line"], body["is_partial"])
    began = Bounds(*body["began"])
    return Interruption(audience, names, body["ttl"], began, body["cleared"], _bounds_of(body["ended"]))


def _json_of(bounds: Bounds | None) -> list[float] | None:
    return list(astuple(bounds)) if bounds else None


def _bounds_of(pair: Sequence[float] | None) -> Bounds | None:
    return Bounds(*pair) if pair else None
