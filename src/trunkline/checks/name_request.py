"""Asks a server for the home page of a shared name."""

from __future__ import annotations

from http import HTTPStatus

from trunkline.checks.prober import Prober
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import HttpsMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import CheckCost
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.health.web.certificate_flaws import flaws_in
from trunkline.health.web.name_faults import Grade, NameResult
from trunkline.health.web.shared_names import NameCheck
from trunkline.health.web.unexpected_status import passed_status
from trunkline.reasons.reason import Reason

TIMEOUT = 10.0
"""Seconds for a response. A home page may be much slower than the page of a monitor."""

_CLOSED = "hung_up", "connection_reset", "connection_closed", "connection_lost"

_WRONG_NAME = Reason("browsers_refuse", cause=Reason("certificate_for_another_name"))
"""It leaves out the name, so that many names have one cause."""


async def ask_for_name(
    prober: Prober, check: NameCheck, shared: Monitor, endpoint: str, *, needs_get: bool = False
) -> tuple[NameResult, CheckCost]:
    """Sends HEAD, and GET if the server may have refused that. Raises CannotProbe if there is no result.

    Servers ban HEAD with all kinds of errors, and by closing the connection. `needs_get` is that of the last result.
    """

    async def ask(method: str) -> tuple[NameResult, CheckCost]:
        observation = await prober.check(_monitor_for(check.name, shared, method), endpoint, check.task.port)
        result = _result_of(observation.reason, has_tls=isinstance(shared, HttpsMonitor))
        return result, observation.cost or _cost_of_failure(observation)

    first, first_cost = await ask("GET" if needs_get else "HEAD")
    may_be_ban = first.grade and (isinstance(first.failure, int) or first.failure.code in _CLOSED)
    if needs_get or not may_be_ban:
        return first._replace(needs_get=needs_get), first_cost
    second, second_cost = await ask("GET")
    is_outage = second == first and second.grade is Grade.FAILS
    return second._replace(needs_get=not is_outage), first_cost.plus(second_cost)


def _monitor_for(name: str, shared: Monitor, method: str) -> Monitor:
    """Copies only fields that hold no secret. Every status passes, so that the certificate is always judged."""
    fields = shared.model_dump(include={"protocol", "ip_version", "certificate_days"})
    fields |= {"name": "shared names", "host": host_for(name), "method": method, "status_codes": ["200-599"]}
    fields |= {"follow_redirects": True, "same_host_only": True, "interval": TIMEOUT, "timeout": TIMEOUT}
    return Monitor.model_validate(fields)


def _cost_of_failure(observation: Observation) -> CheckCost:
    redirects = dict(observation.reason.parameters)["count"] if observation.reason.code == "redirects" else 0
    return CheckCost(1 + redirects, 0)


def _result_of(reason: Reason, *, has_tls: bool) -> NameResult:
    status = passed_status(reason)
    if status is None:
        return NameResult(Grade.FAILS, reason)
    if status == HTTPStatus.TOO_MANY_REQUESTS:
        raise CannotProbe(Reason("http_rate_limited"))
    grade = {4: Grade.CLIENT_ERROR, 5: Grade.FAILS}.get(status // 100, Grade.WORKS)
    flaws = tuple(_WRONG_NAME if "certificate_of_other_name" in flaw.codes else flaw for flaw in flaws_in(reason))
    return NameResult(grade, status, flaws, is_trusted=has_tls and "browsers_refuse" not in reason.codes)
