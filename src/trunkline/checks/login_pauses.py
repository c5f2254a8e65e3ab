"""Pauses the checks whose login has failed, because databases delay or block a client that keeps trying."""

from typing import NamedTuple

from trunkline.documents.monitors.requests import Login
from trunkline.reasons.reason import Reason

PAUSES = (60.0, 300.0, 1200.0, 3600.0)
"""The seconds after the first failed login, the second, and so on. The last one repeats."""

MAX_REMEMBERED = 10_000

Attempt = tuple[str, str, int]
"""The `check_key` of a monitor, which has its password, and the endpoint and port."""


class _Failures(NamedTuple):
    pauses: int
    until: float
    reason: Reason


class LoginPauses:
    """The logins that have failed since their last success. Times are monotonic."""

    def __init__(self) -> None:
        self._failures: dict[Attempt, _Failures] = {}

    def obstacle(self, attempt: Attempt, now: float) -> Reason | None:
        """Why this login must not be tried now; None if it may."""
        failures = self._failures.get(attempt)
        return failures.reason if failures and now < failures.until else None

    def note_failure(self, attempt: Attempt, login: Login, reason: Reason, now: float) -> None:
        """One unanswered login causes no pause: the server may have failed in that moment."""
        earlier = self._failures.pop(attempt, None)
        if earlier is None and login is Login.UNANSWERED:
            self._failures[attempt] = _Failures(0, now, reason)
        else:
            pauses = min(earlier.pauses if earlier else 0, len(PAUSES) - 1)
            self._failures[attempt] = _Failures(pauses + 1, now + PAUSES[pauses], reason)
        if len(self._failures) > MAX_REMEMBERED:
            del self._failures[next(iter(self._failures))]

    def note_success(self, attempt: Attempt) -> None:
        self._failures.pop(attempt, None)
