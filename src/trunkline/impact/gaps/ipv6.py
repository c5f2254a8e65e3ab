"""Agents that cannot check IPv6."""

from __future__ import annotations

from collections.abc import Sequence

from trunkline.documents.config import Config
from trunkline.health.by_line import lines_of_location
from trunkline.health.health_state import ReportsByTask
from trunkline.impact.gaps.installation import Finding, Findings, Installation
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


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
