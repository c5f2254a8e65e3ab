"""Durations in words."""

from collections.abc import Callable

from trunkline.reasons.reason import Reason

MINUTE = 60
HOUR = 3600
DAY = 86_400

EXACT_SECONDS = 10 * MINUTE
"""Shorter durations keep their seconds."""

_UNITS = ("in_minutes", "minutes", MINUTE, HOUR), ("in_hours", "hours", HOUR, DAY)


def duration(seconds: float) -> Reason:
    """A duration in at most two units: 76 s, 12 min 5 s, 3 h 10 min, 2 d 4 h."""
    whole = max(0, round(seconds))
    if whole < 2 * MINUTE:
        return Reason("in_seconds", seconds=whole)
    if whole < HOUR:
        return Reason("in_minutes", minutes=whole // MINUTE, seconds=whole % MINUTE or None)
    if whole < DAY:
        return Reason("in_hours", hours=whole // HOUR, minutes=whole % HOUR // MINUTE or None)
    return Reason("in_days", days=whole // DAY, hours=whole % DAY // HOUR or None)


def rounded_duration(seconds: float, rounded: Callable[[float], int] = round) -> Reason:
    """A duration such as 76 s, 2 min 10 s, 12 min, 3 h or 2 d. Each unit is used up to twice the next."""
    if seconds < EXACT_SECONDS:
        return duration(rounded(seconds))
    for code, name, unit, limit in _UNITS:
        if seconds < 2 * limit:
            return Reason(code, **{name: max(0, rounded(seconds / unit))})
    return Reason("in_days", days=rounded(seconds / DAY))
