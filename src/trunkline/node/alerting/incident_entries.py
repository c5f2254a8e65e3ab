"""Converts between failures and entries of the log INCIDENT. A changed failure is logged again; its last entry counts.

The kinds of entries:

    failure    one failure, with its interruptions; their names are given as the key of an entry of the kind `names`
    names      a set of names, which may be large and is shared by many failures
    gap        a period without reports from a location
    unknown    a period without evidence about the users on a line
    half_dead  a period in which users got an address that failed many of its checks
    planned    a period in which a name was silenced
    clock      what the `ExpiryClock` showed; written hourly, so that a backup shows until when it is complete
    day        written daily, so that the oldest entry shows since when the log is complete
"""

import hashlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failing import Part
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.reasons import durations
from trunkline.reasons.reason import read_reason
from trunkline.results.incidents import Bounds, ReportGap
from trunkline.store.contract import INCIDENT, LogEntry

FAILURE = "failure"
NAMES = "names"
GAP = "gap"
UNKNOWN = "unknown"
HALF_DEAD = "half_dead"
PLANNED = "planned"
CLOCK = "clock"
DAY = "day"

OPTIONAL_FIELDS = (
    "endpoint",
    "is_checked",
    "revision",
    "failed_percent",
    "clock_step",
    "logged_at",
    "failing_locations",
    "locations",
    "is_continued",
    "server",
)
"""Fields of a failure that are logged as they are. An entry may lack them."""


def failure_entry(at: float, failure: Failure, key_of: Callable[[frozenset[str]], str]) -> LogEntry:
    """The entry for a failure. `key_of` gives the key of the entry that has these names."""
    (kind, name), logged_at = failure.id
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
        "lines": list(failure.lines),
        **{field: getattr(failure, field) for field in OPTIONAL_FIELDS},
    }
    return LogEntry(INCIDENT, at, FAILURE, f"{logged_at!r} {kind} {name}", body)


def names_entry(at: float, names: frozenset[str]) -> LogEntry:
    """The entry for a set of names. Equal sets have the same key."""
    text = "\n".join(sorted(names))
    key = hashlib.sha256(text.encode()).hexdigest()[:16]
    return LogEntry(INCIDENT, at, NAMES, key, {"names": text})


def gap_entry(kind: str, at: float, gap: ReportGap) -> LogEntry:
    """The entry of the kind `gap`, `unknown`, `half_dead` or `planned`."""
    return LogEntry(INCIDENT, at, kind, f"{gap.since!r} {gap.location}", asdict(gap))


def day_entry(at: float) -> LogEntry:
    """The entry that says that incidents were recorded at this time."""
    return LogEntry(INCIDENT, at, DAY, f"{at:.0f}", {})


def clock_entry(at: float, expiry_time: float) -> LogEntry:
    """The entry for what the `ExpiryClock` shows at this time of day."""
    return LogEntry(INCIDENT, at, CLOCK, "expiry", {"time": expiry_time})


def expiry_time_at(last_ran: float, logged: Sequence[LogEntry]) -> float:
    """What the `ExpiryClock` showed when the previous process last ran. That process has logged it daily."""
    entry = next((entry for entry in logged if entry.kind == CLOCK), None)
    if entry is None:
        return last_ran
    since_then = last_ran - entry.at
    return float(entry.body["time"]) + (since_then if 0 < since_then <= durations.DAY else 0.0)


def names_of(entry: LogEntry) -> frozenset[str]:
    """The names in an entry of the kind `names`."""
    return frozenset(entry.body["names"].split("\n"))


def gap_of(entry: LogEntry) -> ReportGap:
    """The gap in an entry of the kind `gap`, `unknown`, `half_dead` or `planned`."""
    return ReportGap(entry.body["location"], entry.body["since"], entry.body["until"])


def failure_of(entry: LogEntry, names: Mapping[str, frozenset[str]]) -> Failure | None:
    """The failure in an entry; None if the entry with its names is no longer in the log."""
    body = entry.body
    if not all(part["names"] in names for part in body["interruptions"]):
        return None
    kind, name = body["cause"]
    of_all = {"is_unproven": body.get("is_unproven", False)}  # an entry may have it for the whole failure
    return Failure(
        incident=body["incident"],
        cause=(kind, name),
        reason=read_reason(body["reason"], body["because"]),
        began=Bounds(*body["began"]),
        detected=body["detected"],
        interruptions=tuple(_interruption_of(of_all | part, names[part["names"]]) for part in body["interruptions"]),
        beside=tuple(body["beside"]),
        ended=_bounds_of(body["ended"]),
        parts=frozenset(Part(*part) for part in body.get("parts", ())),
        lines=tuple(body.get("lines", ())),
        **{field: body[field] for field in OPTIONAL_FIELDS if field in body},
    )


def _interruption_json(interruption: Interruption, names_key: str) -> dict[str, Any]:
    audience = interruption.audience._asdict()
    excluded = audience.pop("excluded")
    if excluded is not None:
        audience["excluded"] = list(excluded)
    return {
        **audience,
        "names": names_key,
        "ttl": interruption.ttl,
        "began": _json_of(interruption.began),
        "cleared": interruption.cleared,
        "ended": _json_of(interruption.ended),
    }


def _interruption_of(body: Mapping[str, Any], names: frozenset[str]) -> Interruption:
    excluded = tuple(body["excluded"]) if "excluded" in body else None
    audience = Audience(body["level"], body["line"], body["is_partial"], excluded, body["is_unproven"])
    began = Bounds(*body["began"])
    return Interruption(audience, names, body["ttl"], began, body["cleared"], _bounds_of(body["ended"]))


def _json_of(bounds: Bounds | None) -> list[float] | None:
    return [bounds.low, bounds.high] if bounds else None


def _bounds_of(pair: Sequence[float] | None) -> Bounds | None:
    return Bounds(*pair) if pair else None
