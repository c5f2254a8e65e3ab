"""The health checks before or after a change, and what is known of their responses."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from operator import attrgetter

from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.address_status import checked_endpoints
from trunkline.health.observation import Report, Task
from trunkline.impact.present import Present
from trunkline.impact.trial.responses import Request, Response
from trunkline.results.checks import TaskState


class Checks:
    """The checks of the configuration from which a node answers."""

    def __init__(self, present: Present) -> None:
        self.config = present.state.config
        self._present = present
        self._resolutions = present.resolutions
        self._requests: dict[str, Sequence[Request]] = {}
        self._check_keys: dict[str, str] = {}

    def of(self, address: str) -> Sequence[Request]:
        """The checks of an address; none if it does not exist."""
        if address not in self._requests:
            stored = self.config.addresses.get(address)
            endpoints = checked_endpoints(stored, self.config, self._resolutions) if stored else {}
            self._requests[address] = [self._request(task, endpoint) for task, endpoint in endpoints.items()]
        return self._requests[address]

    def _request(self, task: Task, endpoint: str) -> Request:
        monitor = self.config.monitors[task.monitor]
        if task.monitor not in self._check_keys:
            self._check_keys[task.monitor] = monitor.check_key
        return Request(endpoint, (task.ip, task.port, monitor.timeout, self._check_keys[task.monitor]), task, monitor)

    def web_check_of(self, addresses: Iterable[str]) -> Request | None:
        """The check of these addresses that best shows how to ask for pages: over HTTPS, if there is one."""
        requests = (request for address in addresses for request in self.of(address))
        web_checks = (request for request in requests if isinstance(request.monitor, WebMonitor))
        return max(web_checks, key=lambda request: request.monitor.protocol == "https", default=None)

    def hosts_of(self, addresses: Iterable[str]) -> set[str]:
        """The names that the web checks of these addresses ask for."""
        monitors = (request.monitor for address in addresses for request in self.of(address))
        hosts = (monitor.host for monitor in monitors if isinstance(monitor, WebMonitor))
        return {host.partition(":")[0] for host in hosts if host}

    def last_response(self, request: Request, *, at_this_node: bool) -> Response | None:
        """The best response to a running check. A trial is made at this node, so it is compared with what this node
        sees, if it runs the check: it may be the only location that a firewall refuses."""
        reports = self._reports_on(request.task)
        own = reports.get(self._present.location) if at_this_node else None
        responses = (
            Response.of_check(request.monitor, report.reason, passes=report.state is TaskState.OK)
            for report in ([own] if own else reports.values())
        )
        return min(responses, key=attrgetter("badness"), default=None)

    def _reports_on(self, task: Task) -> Mapping[str, Report]:
        reports = self._present.health.reports_on(task, self._present.now)
        counting = (report for report, counts in reports if counts and not report.unable)
        return {report.place: report for report in counting if report.state is not TaskState.NO_DATA}
