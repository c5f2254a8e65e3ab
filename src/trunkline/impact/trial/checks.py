"""The health checks before or after a change, and what is known of their responses."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from operator import attrgetter

from trunkline.documents.monitors.http import GATE_STATUSES, WebMonitor
from trunkline.health.address_status import checked_endpoints
from trunkline.health.assignment import monitor_of
from trunkline.health.observation import Report, Task
from trunkline.health.web.response import Response
from trunkline.impact.present import Present
from trunkline.impact.trial.responses import UNCHECKED, Request
from trunkline.reasons.reason import Reason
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
        monitor = monitor_of(task, self.config)
        if task.monitor not in self._check_keys:
            self._check_keys[task.monitor] = monitor.check_key
        return Request(endpoint, (task.ip, task.port, monitor.timeout, self._check_keys[task.monitor]), task, monitor)

    def _web_checks_of(self, address: str) -> list[Request]:
        return [request for request in self.of(address) if isinstance(request.monitor, WebMonitor)]

    def way_to_pages(self, address: str) -> Request | None:
        """A web check of the address, over HTTPS if it has one, aimed at the endpoint that users get."""
        check = max(self._web_checks_of(address), key=lambda check: check.monitor.protocol == "https", default=None)
        return replace(check, endpoint=self.config.addresses[address].endpoint) if check else None

    def with_obstacle(self, way: Request, address: str) -> Request:
        """Marks a way to pages if the checks of this address show that a firewall refuses only this node there."""
        checks = (
            check for check in self.of(address) if (check.endpoint, check.task.port) == (way.endpoint, way.task.port)
        )
        is_shut_out = any(map(self._works_only_elsewhere, checks))
        return replace(way, obstacle=Reason("trial_shut_out", endpoint=way.endpoint) if is_shut_out else None)

    def _works_only_elsewhere(self, check: Request) -> bool:
        """Other statuses than those of a firewall count, as this node may be the first to see a failure."""
        own = self.last_response(check, at_this_node=True)
        if not (own and own.grade) or own.fails_verification or own.status not in (None, *GATE_STATUSES):
            return False
        best = self.last_response(check, at_this_node=False)
        return best is not None and best.grade < own.grade

    def working_home_pages(self, address: str) -> set[str]:
        """The names whose home page a check of this address fetches without a fault."""
        names = set()
        for request in self.of(address):
            monitor = request.monitor
            if isinstance(monitor, WebMonitor) and monitor.host and monitor.path == "/":
                response = self.last_response(request, at_this_node=False)
                if response and not response.faults:
                    names.add(monitor.host.partition(":")[0])
        return names

    def hosts_of(self, addresses: Iterable[str]) -> set[str]:
        """The names that the web checks of these addresses ask for."""
        monitors = (request.monitor for address in addresses for request in self.of(address))
        hosts = (monitor.host for monitor in monitors if isinstance(monitor, WebMonitor))
        return {host.partition(":")[0] for host in hosts if host}

    def response_of(self, address: str, like: Request | None = None) -> Response:
        """How well an address does: as its worst web check, or else as its best other one. A flattened host does as
        well as its best IP address.

        With `like`, only the same check counts: running checks for other pages may always have had other responses.
        """
        web_checks = self._web_checks_of(address)
        by_ip: dict[str, list[Response]] = {}
        for request in web_checks or self.of(address):
            response = self.last_response(request, at_this_node=like is None)
            if response and (like is None or request.content == like.content):
                by_ip.setdefault(request.task.ip, []).append(response)
        pick = max if web_checks else min
        of_ips = (pick(responses, key=attrgetter("badness")) for responses in by_ip.values())
        return min(of_ips, key=attrgetter("badness"), default=UNCHECKED)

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
