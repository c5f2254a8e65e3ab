"""Gaps in where servers are checked from."""

import re
from collections.abc import Iterable, Sequence
from itertools import count

from trunkline.documents.config import Config
from trunkline.documents.line_names import code_of_line
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.health.assignment import runs_at
from trunkline.health.by_line import category_of, deciding_locations, lines_of_location, locations_by_line, stand_ins
from trunkline.health.health_state import ReportsByTask
from trunkline.impact.gaps.installation import (
    DAY,
    ENOUGH_LOCATIONS,
    Finding,
    Findings,
    Installation,
    Unknown,
    free_name,
    set_command,
)
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, find_line
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.results.doctor import FieldChange, NeededMember

LOST_SHARE = 0.01
"""The share of the checks of a healthy server that are assumed to be lost."""

MAX_NEEDLESS_FAILOVERS = 1
"""How often a day that may take a server out for a carrier."""


def agent_with_one_node(installation: Installation) -> Findings:
    """Agents that report to only one of several nodes."""
    nodes = installation.nodes
    for agent in installation.agents_with_one_node:
        missed = tuple(node.url or node.name for node in nodes if agent not in (node.agents or ()))
        remedy = Reason("close_agent_with_one_node", nodes=missed)
        yield Finding(agent, Reason("gap_agent_with_one_node", name=agent), remedy, [NeededMember("agent", agent)])
    silent_nodes = tuple(node.name for node in nodes if not node.reachable or node.agents is None)
    if installation.agents and silent_nodes:
        yield Unknown(Reason("unchecked_agents", nodes=silent_nodes))


def find_agents_without_ipv6(reports: ReportsByTask, config: Config, now: float) -> Sequence[str]:
    """The agents on a line that reach no IPv6 address: they have no route, or fail where another location succeeds."""
    reaching: set[str] = set()
    failing: set[str] = set()
    for task, by_location in reports.items():
        address = config.addresses.get(task.address)
        if address and ":" in address.endpoint:
            current = [report for report in tuple(by_location.values()) if report.expires > now]
            states = {report.place: report.state for report in current if not report.unable}
            reaching.update(location for location, state in states.items() if state is TaskState.OK)
            failing.update(report.place for report in current if report.unable and "no_route" in report.reason.codes)
            if TaskState.OK in states.values():
                failing.update(location for location, state in states.items() if state is TaskState.ALERT)
    agents = (failing - reaching) & (config.location_documents.keys() - config.nodes.keys())
    return sorted(agent for agent in agents if lines_of_location(agent, config))


def agent_without_ipv6(installation: Installation) -> Findings:
    """Agents whose checks say nothing about the IPv6 of their line."""
    for agent in installation.agents_without_ipv6:
        yield Finding(agent, Reason("gap_agent_without_ipv6", name=agent), Reason("close_agent_without_ipv6"))


def few_locations(installation: Installation) -> Findings:
    """Fewer than three locations, or agents in a group, although servers are checked. Nodes at one site count once."""
    checking = min(installation.groups, key=len, default=installation.checking)
    do_all_nodes_check = all(node.name in checking for node in installation.nodes)
    locations = checking - installation.nodes_at_same_site if do_all_nodes_check else checking
    if len(locations) < ENOUGH_LOCATIONS and installation.monitors:
        taken = set(installation.locations)
        agents = []
        for _ in range(ENOUGH_LOCATIONS - len(locations)):
            name = free_name("agent", taken)
            taken.add(name)
            agents.append(NeededMember("agent", name))
        remedy = Reason("close_few_locations", field=None if checking == installation.locations else "places")
        yield Finding("", Reason("gap_few_locations", count=len(locations)), remedy, agents)


def location_without_agent(installation: Installation) -> Findings:
    """Locations that have checks to run, but whose agent has never been in contact. They would hide other gaps."""
    for agent in installation.agents if installation.monitors else ():
        if agent not in installation.reporting and agent in installation.checking:
            summary = Reason("gap_location_without_agent", name=agent)
            yield Finding(agent, summary, Reason("close_location_without_agent"), [NeededMember("agent", agent)])


def carrier_without_location(installation: Installation) -> Findings:
    """Carriers that get answers of their own, but from which no location checks, or none of a group of agents."""
    uncovered = _uncovered_carriers(installation.checking, installation)
    for carrier in sorted(uncovered):
        name = free_name(carrier, installation.locations) if carrier in installation.locations else carrier
        agent = NeededMember("agent", name, (carrier,))
        summary = Reason("gap_carrier_without_location", line=carrier)
        field = None if installation.checking == installation.locations else "places"
        remedy = Reason("close_carrier_without_location", field=field)
        yield Finding(carrier, summary, remedy, [agent])
    for group in installation.groups:
        agents = tuple(sorted(group))
        for carrier in sorted(_uncovered_carriers(group, installation) - uncovered):
            summary = Reason("gap_carrier_without_location", line=carrier, places=agents)
            remedy = Reason("close_carrier_without_location", field="places")
            yield Finding(f"{carrier}/{','.join(agents)}", summary, remedy)


def _uncovered_carriers(locations: Iterable[str], installation: Installation) -> set[str]:
    covered: set[str] = set()
    for name in locations:
        covered.update(lines_of_location(name, installation.config))
        covered.add(_missing_carrier(name, installation))  # `location_without_line` reports that
    return _carriers_in_use(installation) - covered


def monitor_without_group(installation: Installation) -> Findings:
    """Monitors that a node runs, although groups of agents divide the others. Each is given to the group that
    then has the fewest checks."""

    def rate(monitor: Monitor) -> float:
        return installation.task_counts[monitor.name] / monitor.interval

    groups = installation.groups
    rates = {group: sum(map(rate, groups[group])) for group in groups if len(group) >= ENOUGH_LOCATIONS}
    for monitor in installation.monitors:
        if rates and frozenset(monitor.places) not in groups:
            group = min(rates, key=rates.__getitem__)
            rates[group] += rate(monitor)
            change = FieldChange(Monitor.kind, monitor.name, {"places": sorted(group)})
            summary = Reason("gap_monitor_without_group", monitor=monitor.name)
            yield Finding(monitor.name, summary, Reason("close_monitor_without_group"), [change])


def location_decides_alone(installation: Installation) -> Findings:
    """Monitors with which a few lost packets of one location move the users of its carrier."""
    config = installation.config
    if not config.settings.by_line:
        return
    on_lines = dict(locations_by_line(installation.locations, config))
    nodes = stand_ins(config, installation.location)
    for monitor in installation.monitors:
        name = monitor.name
        if _needless_failovers(monitor.interval, monitor.evaluation_count) <= MAX_NEEDLESS_FAILOVERS:
            continue
        running = frozenset(location for location in installation.locations if runs_at(monitor, location))
        carriers = [
            line for line in sorted(_carriers_in_use(installation)) if running & on_lines.get(line, frozenset())
        ]
        alone = tuple(line for line in carriers if len(deciding_locations(on_lines, nodes, [line], running)) == 1)
        if alone:
            counts = count(monitor.evaluation_count)
            enough = next(n for n in counts if _needless_failovers(monitor.interval, n) <= MAX_NEEDLESS_FAILOVERS)
            summary = Reason("gap_location_decides_alone", monitor=name, lines=alone)
            change = FieldChange(Monitor.kind, name, {"evaluation_count": enough})
            yield Finding(name, summary, Reason("close_location_decides_alone"), [change])


def _needless_failovers(interval: float, evaluation_count: int) -> float:
    """How often a day one location finds a healthy server down."""
    return DAY / interval * LOST_SHARE**evaluation_count


def carrier_without_node(installation: Installation) -> Findings:
    """Carriers whose resolvers reach every node only across another carrier. A node on no carrier is taken to be in a
    data centre that connects to all."""
    config = installation.config
    carriers_of_nodes = [set(map(_carrier_of, lines_of_location(node.name, config))) for node in installation.nodes]
    taken = set(installation.locations)
    if carriers_of_nodes and all(any(carriers) for carriers in carriers_of_nodes):
        for carrier in sorted(_carriers_in_use(installation).difference(*carriers_of_nodes)):
            name = free_name("ns", taken)
            taken.add(name)
            summary = Reason("gap_carrier_without_node", line=carrier)
            yield Finding(carrier, summary, Reason("close_carrier_without_node"), [NeededMember("node", name)])


def location_without_line(installation: Installation) -> Findings:
    """Agents on no line while lines matter, and locations that are not on the carrier that they name."""
    config = installation.config
    do_lines_matter = (config.settings.by_line and config.has_agent_on_carrier) or bool(_carriers_in_use(installation))
    for name in sorted(config.location_documents):
        carrier = _missing_carrier(name, installation)
        is_on_no_line = name in installation.agents and not lines_of_location(name, config)
        if is_on_no_line and name not in installation.reporting:  # its address is not known yet
            continue
        if carrier or (is_on_no_line and do_lines_matter):
            change = FieldChange(Location.kind, name, {"lines": [carrier]})
            step = change if carrier else set_command(Location.kind, name, lines=["LINE"])
            code = "gap_location_without_line" if is_on_no_line else "gap_location_on_other_line"
            summary = Reason(code, name=name, line=carrier or None)
            yield Finding(name, summary, Reason("close_location_without_line"), [step])


def location_on_other_carrier(installation: Installation) -> Findings:
    """Locations whose `lines` name another carrier than that of their address, as after two swapped invitations."""
    config = installation.config
    for name, location in sorted(config.location_documents.items()):
        detected = config.found_lines.get(name)
        if carrier := other_carrier(location.lines, detected.lines if detected else ()):
            summary = Reason("gap_location_on_other_carrier", name=name, lines=location.lines, line=carrier)
            change = FieldChange(Location.kind, name, {"lines": [carrier]})
            yield Finding(name, summary, Reason("close_location_on_other_carrier"), [change])


def other_carrier(stated_lines: Iterable[str], lines_of_address: Iterable[str]) -> str:
    """The carrier of an address, if the stated lines name only other carriers. Otherwise it is empty."""
    stated_carriers = set(filter(None, map(_carrier_of, stated_lines)))
    carrier = next(filter(None, map(_carrier_of, lines_of_address)), "")
    return carrier if stated_carriers and carrier not in stated_carriers else ""


def _missing_carrier(name: str, installation: Installation) -> str:
    """The carrier that a location without `lines` should be on, but is not; empty if there is none.

    It is named in the location's field `carrier`, or else, for a location on no line, by a word of its name.
    """
    location = installation.config.location_documents.get(name)
    if location is None or location.lines:
        return ""
    lines = lines_of_location(name, installation.config)
    hints = [location.carrier] if lines else [location.carrier, *re.split(r"[\W_]+", name)]
    carriers = (_carrier_of(code_of_line(hint)) for hint in hints if hint)
    carrier = next(filter(None, carriers), "")
    return "" if carrier in lines else carrier


def _carriers_in_use(installation: Installation) -> set[str]:
    return set(filter(None, map(_carrier_of, installation.lines)))


def _carrier_of(line: str) -> str:
    """The carrier of a line: cn_telecom_guangdong → telecom. Empty for any other text."""
    if not find_line(line) or category_of(line) is not Category.ISP:
        return ""
    return [code for code in (line, *ancestors(line)) if code != DEFAULT][-1]
