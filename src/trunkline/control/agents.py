"""Checks at other locations: assignments and reports of agents, the status of all locations, and the last results."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence

from trunkline.documents.failover_time import lasts
from trunkline.documents.monitors.monitor import Location
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.health.address_status import tasks_of
from trunkline.health.by_line import lines_of_location
from trunkline.health.lookup import HostNews, SerialOffset
from trunkline.health.observation import Report
from trunkline.node.node import Node
from trunkline.probes.agent_protocol import Assignments, CheckReport, Reports, encode_assignments
from trunkline.probes.assignment import assignment_of, assignments_of, runs_at
from trunkline.reasons.reason import Reason
from trunkline.results.checks import AcceptedReports, CheckedTask, LocationStatus


def assignments_for(node: Node, location: str) -> Assignments:
    """The checks for the agent at that location. Raises NotFound, or DocumentError for the node's own location."""
    _require_agent(node, location)
    assignments = assignments_of(node.applied, location, resolutions=node.hosts.resolutions)
    return encode_assignments(location, assignments, node.hosts.usage)


def assignments_watch(node: Node) -> Callable[[], bool]:
    """A function that returns whether the assignments may have changed since this call."""
    config = node.applied
    hosts = node.hosts.usage.keys()
    resolutions = node.hosts.resolutions
    has_checked_ips = any(address.monitors for address in config.flattened.values())

    def has_changed() -> bool:
        has_other_ips = has_checked_ips and node.hosts.resolutions is not resolutions
        return node.applied is not config or has_other_ips or node.hosts.usage.keys() != hosts

    return has_changed


def with_reports(node: Node, assignments: Assignments) -> Assignments:
    """The assignments with the last reports of the location: an agent that restarts continues from them."""
    now = time.time()
    reports = []
    for assignment in (*assignments.tasks, *assignments.ip_tasks):
        last_report = node.health.reports.get(assignment.task, {}).get(assignments.place)
        if last_report:
            reports.append(CheckReport.of(last_report, assignment.endpoint, now))
    return assignments.model_copy(update={"reports": tuple(reports)})


def accept_reports(node: Node, sent: Reports, *, pass_on: bool = True) -> AcceptedReports:
    """Accepts the reports of an agent, and raises as `assignments_for` does.

    Reports are ignored if the agent's location does not run the check, or if they are about a former endpoint.
    """
    _require_agent(node, sent.place)
    reports = list(_reports(node, sent, time.time()))
    node.take_reports(reports, pass_on=pass_on)
    node.hosts.take(_host_news(node, sent, time.time()), pass_on=pass_on)
    if pass_on:  # otherwise another node has relayed the reports, and may have had them for a long time
        note_contact(node, sent.place)
    return AcceptedReports(len(reports), len(sent.reports) - len(reports))


def note_contact(node: Node, location: str) -> None:
    """Records that the location has sent something."""
    node.health.last_contact[location] = time.time()


def location_statuses(node: Node) -> dict[str, LocationStatus]:
    """Every location by name: the configured locations, and the location of each node, which needs no object."""
    config = node.config
    locations = {name: Location(name=name) for name in (node.place, *config.nodes)}
    locations.update(config.location_documents)
    monitors = [config.monitors[ref.monitor] for address in config.addresses.values() for ref in address.monitors]
    check_counts = Counter(name for name in locations for monitor in monitors if runs_at(monitor, name))
    reporting = node.health.reporting_locations(time.time())
    return {
        name: LocationStatus(
            name,
            location.city,
            location.carrier,
            location.remark,
            here=name == node.place,
            tasks=check_counts[name],
            heard=node.health.last_contact.get(name),
            silent=check_counts[name] > 0 and name not in reporting,
            node=name == node.place or name in config.nodes,
            lines=lines_of_location(name, config),
        )
        for name, location in locations.items()
    }


def checks(node: Node, addresses: Sequence[str], last: int) -> tuple[CheckedTask, ...]:
    """The `last` results of each health check of these addresses at each location; raises NotFound."""
    for name in addresses:
        if name not in node.config.addresses:
            raise NotFound(Reason("not_found", kind="address", name=name))
    return tuple(task for name in addresses for task in _results(node, name, last))


def _require_agent(node: Node, location: str) -> None:
    if location == node.place:
        raise DocumentError([Problem(f"place {location}", "", Reason("checked_by_node"))])
    if location not in node.config.locations:
        raise NotFound(f"there is no location {location}: add it to `places` in the configuration first")


def _reports(node: Node, sent: Reports, now: float) -> Iterable[Report]:
    for report in sent.reports:
        assigned = assignment_of(report.task, node.applied, sent.place)
        if assigned and assigned.endpoint == report.endpoint:
            yield report.report(sent.place, now, lasts(assigned.monitor))


def _host_news(node: Node, sent: Reports, now: float) -> Iterator[HostNews]:
    """The lookups in a message. Only nodes ask with client subnets and change serials, so agents cannot send that."""
    is_node = sent.place in node.config.nodes
    for report in sent.lookups:
        if is_node or not report.line:
            yield report.lookup(sent.place, now)
    if is_node:
        yield from (SerialOffset(zone, offset) for zone, offset in sent.serial_offsets.items())


def _results(node: Node, name: str, last: int) -> Iterator[CheckedTask]:
    for task in tasks_of(node.config.addresses[name], node.config, node.hosts.resolutions):
        for location, results in node.health.recent.of(task, last).items():
            yield CheckedTask(name, task.monitor, task.port, location, results, task.ip or None)
