"""The values of checks and TTL that give users a working server within a chosen time.

The choice is not stored: it only fills in ordinary fields.
"""

import re
import unicodedata
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from typing import Annotated, Any

from pydantic import BeforeValidator

from trunkline.documents.monitors.known_ports import GREETING_TIMEOUT, SERVICE_BY_PORT
from trunkline.reasons.reason import Reason


@dataclass(frozen=True, slots=True)
class Timing:
    """The fields of a monitor that decide how soon it detects a failure, and the TTL of the access domain."""

    interval: float
    timeout: float
    evaluation_count: int
    retry_interval: float | None
    ttl: int

    def monitor_fields(self, given: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """The fields of the monitor. Those in `given` take precedence, and the others are made to suit them: neither
        the timeout nor the pause after a failure may be longer than the interval."""
        given = given or {}
        shortest_interval = max(given.get("timeout", 0), given.get("retry_interval", 0))
        interval = given.get("interval", max(self.interval, shortest_interval))
        timeout = min(self.timeout, interval)
        retry_interval = self.retry_interval and min(self.retry_interval, interval)
        fields = asdict(replace(self, interval=interval, timeout=timeout, retry_interval=retry_interval))
        del fields["ttl"]
        return {**fields, **given}


TIMINGS: Mapping[int, Timing] = {
    10: Timing(interval=1, timeout=1, evaluation_count=3, retry_interval=0.25, ttl=4),
    30: Timing(interval=5, timeout=2, evaluation_count=3, retry_interval=1, ttl=15),
    90: Timing(interval=10, timeout=5, evaluation_count=3, retry_interval=1, ttl=60),
}
"""The choices, by the seconds within which users have a working server."""

GREETING_TIMINGS: Mapping[int, Timing] = {
    **TIMINGS,
    30: Timing(interval=7, timeout=7, evaluation_count=2, retry_interval=1, ttl=7),
    90: Timing(interval=10, timeout=GREETING_TIMEOUT, evaluation_count=3, retry_interval=1, ttl=45),
}
"""The choices for a service that may delay its greeting. The fastest has no time for that."""

USUAL_CHOICE = 30
"""The choice that forms start with."""

_NUMBER = r"\d{1,9}(?:\.\d{1,9})?"
_DURATION = re.compile(
    rf"(?:(?P<hours>{_NUMBER}) ?(?:h|hours?|小时) ?)?"
    rf"(?:(?P<minutes>{_NUMBER}) ?(?:m|mins?|minutes?|分钟?) ?)?"
    rf"(?:(?P<seconds>{_NUMBER}) ?(?:s|secs?|seconds?|秒钟?)?)?"
)


def timing_within(seconds: float, tcp_port: int | None = None) -> Timing:
    """The slowest choice, and so the cheapest, that takes at most that long."""
    service = SERVICE_BY_PORT.get(tcp_port)
    timings = GREETING_TIMINGS if service and service.delays_greeting else TIMINGS
    return timings[max(choice for choice in timings if choice <= seconds)]


def read_within(given: Any) -> float:
    """The seconds in a number, or in a text such as 30, 30s, 1m30s or 2m. Raises ValueError for anything else, and for
    a time that no choice achieves."""
    text = unicodedata.normalize("NFKC", str(given)).strip().lower()  # Chinese input methods type wide digits
    match = _DURATION.fullmatch(text)
    if not text or not match:
        raise ValueError(Reason("within_invalid", given=repr(given)))
    hours, minutes, seconds = (float(number or 0) for number in match.groups())
    total = 3600 * hours + 60 * minutes + seconds
    if total < min(TIMINGS):
        raise ValueError(Reason("within_too_short", seconds=total, shortest=min(TIMINGS)))
    return total


Within = Annotated[float, BeforeValidator(read_within, json_schema_input_type=str | float)]
"""Seconds, which may be given as a text with units."""
