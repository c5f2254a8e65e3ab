"""Pauses the checks whose login has failed, because databases delay or block a client that keeps trying."""

from typing import NamedTuple

from trunkline.documents.monitors.requests import Login
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

PAUSES = (60.0, 300.0, 1200.0, 3600.0)
"""The seconds after the first failed login, the second, and so on. The last one repeats."""

MAX_REMEMBERED = 10_000

Attempt = tuple[str, str, int]
"""The `check_key` of a monitor, which has its password, and the endpoint and port."""


class _Failures(NamedTuple):
    pauses: int
    until: float
    last: Observation
    was_refused: bool


class LoginPauses:
    """The logins that have failed since their last success. Times are monotonic."""

    def __init__(self) -> None:
        self._failures: dict[Attempt, _Failures] = {}

    def standing_result(self, attempt: Attempt, now: float) -> Observation | None:
        """The failure that stands for a check during a pause; None if the login may be tried.

        Raises CannotProbe after a refusal, which says nothing about clients, and may be the cause of later delays.
        """
        failures = self._failures.get(attempt)
        if failures is None or now >= failures.until:
            return None
        if failures.was_refused:
            raise CannotProbe(failures.last.reason)
        return failures.last

    def note(self, attempt: Attempt, seen: Observation, now: float) -> None:
        """One unanswered login causes no pause: the server may have failed in that moment."""
        if seen.ok:
            self._failures.pop(attempt, None)
        if seen.login is None:
            return
        earlier = self._failures.pop(attempt, None)
        if earlier is None and seen.login is Login.UNANSWERED:
            self._failures[attempt] = _Failures(0, now, seen, was_refused=False)
        else:
            pauses = min(earlier.pauses if earlier else 0, len(PAUSES) - 1)
            was_refused = seen.login is Login.REFUSED or (earlier is not None and earlier.was_refused)
            self._failures[attempt] = _Failures(pauses + 1, now + PAUSES[pauses], seen, was_refused)
        if len(self._failures) > MAX_REMEMBERED:
            del self._failures[next(iter(self._failures))]
