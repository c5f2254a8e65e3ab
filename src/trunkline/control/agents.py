"""Health checks at other locations: the checks assigned to agents, their reports, and the status of each location."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence

from trunkline.checks.agent_protocol import Assignments, CheckReport, Reports, encode_assignments
from trunkline.documents.failover_time import lasts
from trunkline.documents.monitors.monitor import Location
from trunkline.errors import DocumentError, NotFound, NotReady, Problem
from trunkline.health.address_status import tasks_of
from trunkline.health.assignment import assignment_of, assignments_of, runs_at
from trunkline.health.by_line import lines_of_location
from trunkline.health.lookup import HostNews, SerialOffset
from trunkline.health.observation import Report
from trunkline.health.receipt import Receipt
from trunkline.health.report_delay import MANY_TASKS, MAX_DELAY
from trunkline.health.report_order import is_new_report, sequence_gap
from trunkline.health.takeover import Takeovers
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.checks import AcceptedReports, CheckedTask, LocationStatus


def assignments_for(node: Node, location: str) -> Assignments:
    """The checks for the agent at that location. Raises NotFound, or DocumentError for the node's own location."""
    _require_agent(node, location)
    assignments = assignments_of(node.allowed, location, resolutions=node.monitoring.hosts.resolutions)
    takeovers = Takeovers(node.allowed)
    of_tasks = {*takeovers.of(task.address) for task in assignments}
    return encode_assignments(location, assignments, node.monitoring.hosts.usage, of_tasks)


def assignments_watch(node: Node) -> Callable[[], bool]:
    """Returns a function that says whether the assignments of any agent may have changed since this call."""
    config = node.allowed
    authority = node.stored.authority
    hosts = node.monitoring.hosts.usage.keys()
    resolutions = node.monitoring.hosts.resolutions
    has_checked_ips = any(address.monitors for address in config.flattened.values())

    def has_changed() -> bool:
        ips_have_changed = has_checked_ips and node.monitoring.hosts.resolutions is not resolutions
        documents_have_changed = node.allowed is not config or node.stored.authority != authority
        return documents_have_changed or ips_have_changed or node.monitoring.hosts.usage.keys() != hosts

    return has_changed


def with_reports(node: Node, assignments: Assignments) -> Assignments:
    """Adds the location's last reports to its assignments, so that an agent that restarts continues from them."""
    now = time.time()
    reports = []
    for assignment in (*assignments.tasks, *assignments.ip_tasks):
        last_report = node.monitoring.health.reports.get(assignment.task, {}).get(assignments.place)
        if last_report:
            reports.append(CheckReport.of(last_report, assignment.endpoint, now))
    return assignments.model_copy(update={"reports": tuple(reports)})


def accept_reports(node: Node, message: Reports) -> AcceptedReports:
    """Accepts the reports of an agent, and passes them on to the other nodes. Raises the same errors as
    `assignments_for`, and NotReady right after a pause.

    Reports are ignored if the agent's location does not run the check, or if they are about a former endpoint.
    """
    _require_agent(node, message.place)
    _require_awake(node)
    unknown = _unknown(node, message)
    reports = list(_read(node, message.place, unknown, node.monitoring.checks.now()))
    node.monitoring.checks.take([report for report in reports if not report.sequence or _is_new(node, report)])
    node.monitoring.hosts.take(_host_news(node, message, time.time()))
    note_contact(node, message.place)
    if message.workers:
        node.watches.workers.note(message.place, message.workers)
    ignored = len(unknown) - len(reports)
    if not ignored and all(report.task in node.monitoring.health.reports for report in reports):
        _give_receipt(node, message)
    return AcceptedReports(taken=len(message.reports) - ignored, ignored=ignored)


def _give_receipt(node: Node, message: Reports) -> None:
    """A message has all of an agent's unsent reports, so a number that is missing in it is outdated."""
    sequences = [report.sequence for report in message.reports if report.sequence]
    if sequences and len(node.monitoring.health.reports) >= MANY_TASKS:
        receipt = Receipt(message.place, min(sequences), max(sequences))
        node.monitoring.checks.pass_on([receipt], delay=MAX_DELAY)


def accept_relayed(node: Node, messages: Iterable[Reports], sender: str) -> None:
    """Accepts the reports that the node `sender` relays, and passes on to the other nodes those that are new here.

    Unknown locations are skipped, because the two nodes may be at different revisions.
    """
    _require_awake(node)
    for message in messages:
        if message.place == node.place or message.place not in node.stored.locations:
            continue
        now = node.monitoring.checks.now()
        received = _read(node, message.place, _unknown(node, message), now)
        reports = [report for report in received if _is_new(node, report)]
        delay = node.monitoring.health.relay_delay(reports, now)
        node.monitoring.checks.take(reports, pass_on=False)
        host_news = node.monitoring.hosts.take(
            filter(node.monitoring.hosts.is_new, _host_news(node, message, now)), pass_on=False
        )
        # A report that this node has not stored would be new each time, and could circle among the nodes.
        stored_reports = [report for report in reports if not _is_new(node, report)]
        node.monitoring.checks.pass_on(stored_reports, sender, delay)
        node.monitoring.checks.pass_on(host_news, sender)
        if message.received and sender:
            node.monitoring.checks.pass_on([Receipt(message.place, *message.received)], sender, MAX_DELAY)


def _require_awake(node: Node) -> None:
    """Messages state ages, so one that has waited during a pause would seem new. After an error, the sender repeats all
    its current reports."""
    if node.alerting.reporter.clocks.is_waking():
        raise NotReady(Reason("reports_after_pause"))


def _is_new(node: Node, report: Report) -> bool:
    return is_new_report(report, node.monitoring.health.reports.get(report.task, {}).get(report.place))


def note_contact(node: Node, location: str) -> None:
    """Records that the location has sent something."""
    node.monitoring.health.last_contact[location] = time.time()


def location_statuses(node: Node) -> dict[str, LocationStatus]:
    """The status of every location, by name. Each node is a location too, even if no object declares it."""
    config = node.stored
    locations = {name: Location(name=name) for name in (node.place, *config.nodes)}
    locations.update(config.location_documents)
    monitors = []  # one entry for each health check
    for address in config.addresses.values():
        monitors += [config.monitors[ref.monitor] for ref in address.monitors]
    check_counts = Counter(name for name in locations for monitor in monitors if runs_at(monitor, name))
    reporting_locations = node.monitoring.health.reporting_locations(time.time())
    return {
        name: LocationStatus(
            name,
            location.city,
            location.carrier,
            location.remark,
            here=name == node.place,
            tasks=check_counts[name],
            heard=node.monitoring.health.last_contact.get(name),
            silent=check_counts[name] > 0 and name not in reporting_locations,
            node=name == node.place or name in config.nodes,
            lines=lines_of_location(name, config),
            address=next(reversed(node.watches.location_lines.last_addresses(name)), ""),
        )
        for name, location in locations.items()
    }


def checks(node: Node, addresses: Sequence[str], last: int) -> tuple[CheckedTask, ...]:
    """The newest results for these addresses: up to `last` results per check and location. Raises NotFound."""
    for name in addresses:
        if name not in node.stored.addresses:
            raise NotFound(Reason("not_found", kind="address", name=name))
    return tuple(task for name in addresses for task in _results(node, name, last))


def _require_agent(node: Node, location: str) -> None:
    if location == node.place:
        raise DocumentError([Problem(f"place {location}", "", Reason("checked_by_node"))])
    if location not in node.stored.locations:
        raise NotFound(Reason("location_not_found", name=location))


def _unknown(node: Node, message: Reports) -> list[CheckReport]:
    """Skips the reports that their numbers show to be known. Most relayed reports have already come directly. And after
    an error a sender repeats all, so on an overloaded node reading them again would cause the next error."""
    stored = node.monitoring.health.reports
    unknown = []
    for report in message.reports:
        known = stored.get(report.task, {}).get(message.place)
        gap = sequence_gap(report, known) if known else None
        if gap is None or gap > 0:
            unknown.append(report)
    return unknown


def _read(node: Node, location: str, reports: Iterable[CheckReport], now: float) -> Iterator[Report]:
    """The reports on checks that the location runs now."""
    config = node.allowed
    for report in reports:
        assignment = assignment_of(report.task, config, location)
        if assignment and assignment.endpoint == report.endpoint:
            yield report.report(location, now, lasts(assignment.monitor))


def _host_news(node: Node, message: Reports, now: float) -> Iterator[HostNews]:
    """What a message reports about flattened hosts: lookups, and offsets of zone serials.

    Only nodes make lookups with a client subnet, and only nodes change serials. If an agent sends such a lookup or an
    offset, it is ignored.
    """
    is_node = message.place in node.stored.nodes
    for report in message.lookups:
        if is_node or not report.line:
            yield report.lookup(message.place, now)
    if is_node:
        yield from (SerialOffset(zone, offset) for zone, offset in message.serial_offsets.items())


def _results(node: Node, name: str, last: int) -> Iterator[CheckedTask]:
    for task in tasks_of(node.stored.addresses[name], node.stored, node.monitoring.hosts.resolutions):
        for location, results in node.monitoring.health.recent.of(task, last).items():
            yield CheckedTask(name, task.monitor, task.port, location, results, task.ip or None)
