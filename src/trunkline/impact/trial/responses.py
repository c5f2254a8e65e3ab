"""The requests of a trial, their responses, and when one response is worse than another."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import NamedTuple

from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Task
from trunkline.health.responding import is_response
from trunkline.health.verdict import Verdict
from trunkline.health.web.certificate_flaws import flaws_in, is_about_chain
from trunkline.health.web.name_faults import Grade, NameResult
from trunkline.health.web.shared_names import NameCheck
from trunkline.health.web.unexpected_status import passed_status
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


@dataclass(frozen=True, slots=True)
class Request:
    """A health check or, with `page`, a request for the home page of a name. Equal requests are sent only once."""

    endpoint: str
    content: tuple[object, ...]
    task: Task = field(compare=False)
    monitor: Monitor = field(compare=False)
    page: NameCheck | None = field(default=None, compare=False)

    def for_page(self, name: str, domain: str) -> Request:
        """The request for a name, with the protocol and the port of this check."""
        content = name, self.monitor.protocol, self.task.port
        return Request(self.endpoint, content, self.task, self.monitor, NameCheck(name, domain, self.task))


class Response(NamedTuple):
    """How well a server responds. It has no measured values, so a plan and its write say the same."""

    grade: Grade
    cause: Reason | None = None
    """The failure or the HTTP status. None if a check has passed without showing a status."""
    refusals: tuple[Reason, ...] | None = None
    """Why browsers refuse the certificate. None if no certificate was seen."""

    @classmethod
    def of_check(cls, monitor: Monitor, reason: Reason, *, passes: bool) -> Response:
        """A 4xx is no fault if the monitor asks for that status."""
        if not passes:
            return cls(Grade.FAILS, reason)
        status = passed_status(reason)
        if status is None or not isinstance(monitor, WebMonitor):
            return cls(Grade.WORKS)
        is_client_error = status >= HTTPStatus.BAD_REQUEST and monitor.passes_unasked(status)
        grade = Grade.CLIENT_ERROR if is_client_error else Grade.WORKS
        return cls(grade, Reason("trial_status", status=status), _refusals(monitor, flaws_in(reason)))

    @classmethod
    def of_page(cls, monitor: Monitor, result: NameResult) -> Response:
        """The response for a home page, which was requested with the protocol of this monitor."""
        if isinstance(result.failure, Reason):
            return cls(Grade.FAILS, result.failure)
        return cls(result.grade, Reason("trial_status", status=result.failure), _refusals(monitor, result.flaws))

    @property
    def fails(self) -> bool:
        """Whether the check fails, or the page has a 5xx or no response."""
        return self.grade is Grade.FAILS

    @property
    def verdict(self) -> Verdict:
        """The verdict on a check if all locations keep getting this response."""
        passed = Verdict(TaskState.OK)
        if not (self.fails and self.cause):
            return passed
        return Verdict(TaskState.ALERT, self.cause, responding=passed if is_response(self.cause) else None)

    @property
    def status(self) -> int | None:
        """The HTTP status, if the cause names one."""
        return dict(self.cause.parameters).get("status") if self.cause else None

    @property
    def badness(self) -> tuple[Grade, int]:
        """The sort key that puts the best response first."""
        return self.grade, len(self.refusals or ())

    @property
    def faults(self) -> tuple[Reason, ...]:
        """All that is wrong with it."""
        of_status = (self.cause,) if self.grade and self.cause else ()
        return (*of_status, *(self.refusals or ()))

    def is_worse_than(self, present: Response) -> bool:
        """What both have in common does not count: an API may have no home page, and users may trust a private CA."""
        if present.fails or self.fails:
            return not present.fails
        if self.grade > present.grade and present.status:
            return True
        if not self.refusals or present.refusals is None:
            return False
        has_private_authority = all(map(is_about_chain, present.refusals))
        return not present.refusals or (has_private_authority and not all(map(is_about_chain, self.refusals)))

    def takes_page_from(self, present: Response) -> bool:
        """For home pages. With an expired certificate or one for another name, users have no page to lose."""
        return self.is_worse_than(present) and all(map(is_about_chain, present.refusals or ()))


Result = Response | Reason
"""A response, or why the request was not tried."""

UNCHECKED = Response(Grade.WORKS)
"""What stands for a server without monitors, and for plain records: their users count as served."""

OVER_LIMIT = Reason("trial_over_limit")


def _refusals(monitor: Monitor, flaws: Iterable[Reason]) -> tuple[Reason, ...] | None:
    if not isinstance(monitor, HttpsMonitor):
        return None
    return tuple(flaw for flaw in flaws if flaw.code in ("browsers_refuse", "certificate_expired"))
