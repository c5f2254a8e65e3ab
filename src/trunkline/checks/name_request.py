"""Asks a server for the page of a shared name."""

from http import HTTPStatus
from typing import NamedTuple

from trunkline.checks.prober import Prober
from trunkline.documents.monitors.host import host_for, port_suffix
from trunkline.documents.monitors.http import REDIRECTS, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.monitors.status_codes import is_listed
from trunkline.documents.page import read_page
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.health.web.response import Response
from trunkline.health.web.shared_names import NameCheck
from trunkline.reasons.check_results import CLOSED
from trunkline.reasons.reason import Reason

TIMEOUT = 10.0
"""Seconds for a response. A home page may be much slower than the page of a monitor."""


class NameReply(NamedTuple):
    """`needs_get` says that the next request should not try HEAD first."""

    response: Response
    cost: CheckCost
    needs_get: bool


async def ask_for_name(
    prober: Prober,
    check: NameCheck,
    shared: Monitor,
    endpoint: str,
    *,
    needs_get: bool = False,
    has_failed: bool = False,
) -> NameReply:
    """Sends HEAD, and GET if the server may have refused that. Raises CannotProbe if there is no result.

    Servers ban HEAD with all kinds of errors, and by closing the connection. `needs_get` is that of the last result.
    A page that `has_failed` gets GET at once, which saves a request.
    """

    async def ask(method: str) -> tuple[Response, CheckCost]:
        response, observation = await _ask(prober, check, _monitor_for(check, shared, method), endpoint)
        return response, observation.cost or _cost_of_failure(observation)

    first, first_cost = await ask("GET" if needs_get or has_failed else "HEAD")
    may_be_ban = first.grade and (not first.failure or first.failure.code in CLOSED)
    if needs_get or has_failed or not may_be_ban:
        return NameReply(first, first_cost, needs_get)
    second, second_cost = await ask("GET")
    is_outage = second == first and second.fails
    return NameReply(second, first_cost.plus(second_cost), needs_get=not is_outage)


async def fetch_page(prober: Prober, check: NameCheck, shared: Monitor, endpoint: str) -> Response:
    """Sends GET at once, which alone shows an empty page. Raises CannotProbe if there is no result."""
    response, observation = await _ask(prober, check, _monitor_for(check, shared, "GET"), endpoint)
    is_empty = response.status == HTTPStatus.OK and observation.is_empty and not check.stated
    return response._replace(is_empty=is_empty, certificate=0)


async def _ask(prober: Prober, check: NameCheck, monitor: Monitor, endpoint: str) -> tuple[Response, Observation]:
    observation = await prober.check(monitor, endpoint, check.task.port)
    response = Response.of_page(monitor, observation.reason, check.stated)
    if response.status == HTTPStatus.TOO_MANY_REQUESTS:
        raise CannotProbe(Reason("http_rate_limited"))
    return response._replace(certificate=observation.certificate), observation


def _monitor_for(check: NameCheck, shared: Monitor, method: str) -> Monitor:
    """Copies only fields that hold no secret. Every status passes, so that the certificate is always judged."""
    fields = shared.model_dump(include={"protocol", "ip_version", "certificate_days", "team"})
    host = host_for(check.name)
    if host and isinstance(shared, WebMonitor):
        host += port_suffix(shared.host)
    fields |= {"name": "shared names", "host": host, "method": method, "status_codes": ["200-599"]}
    page = read_page(check.stated)
    fields |= {"path": page.path, "follow_redirects": not any(is_listed(code, page.statuses) for code in REDIRECTS)}
    fields |= {"same_host_only": True, "interval": TIMEOUT, "timeout": TIMEOUT}
    # A stored monitor needs `verify` beside its CA. This one lets the handshake pass, and judges the chain afterwards.
    return Monitor.model_validate(fields).model_copy(update=shared.model_dump(include={"ca_certificate"}))


def _cost_of_failure(observation: Observation) -> CheckCost:
    redirects = dict(observation.reason.parameters)["count"] if observation.reason.code == "redirects" else 0
    return CheckCost(1 + redirects, 0)
