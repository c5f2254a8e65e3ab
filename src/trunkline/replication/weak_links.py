"""Finds connections that are not needed yet, but would be missed when a node fails."""

from collections import Counter
from collections.abc import Collection, Container, Mapping

from trunkline.health.observation import Report, Task
from trunkline.results.nodes import Member, NodeRole
from trunkline.runtime.destinations import is_local


def nodes_without_url(members: Collection[Member]) -> list[str]:
    """The running nodes that name no URL which works on the other nodes' machines. The primary needs none, because the
    replicas have its URL in `serve --follow`."""
    running = [member for member in members if member.reachable and member.heard is not None]
    has_remote_node = any(member.url and not is_local(member.url) for member in running)
    with_loopback_url = [member for member in running if has_remote_node and is_local(member.url)]
    without_url = [member for member in running if member.role is NodeRole.REPLICA and not member.url]
    return sorted(member.name for member in (*with_loopback_url, *without_url) if member.role is not NodeRole.PRIMARY)


def agents_with_one_node(members: Collection[Member], agents: Container[str]) -> list[str]:
    """The agents that report to only one of several running nodes. Empty while a node does not name its agents."""
    running = [member for member in members if member.reachable]
    if len(running) < 2 or any(member.agents is None for member in running):
        return []
    node_counts = Counter(agent for member in running for agent in member.agents or ())
    return sorted(agent for agent, count in node_counts.items() if count == 1 and agent in agents)


def has_checked_since(agent: str, since: float, reports: Mapping[Task, Mapping[str, Report]], now: float) -> bool:
    """Whether an agent has a current report on a check after `since`. Times are in seconds since the epoch.

    A node that has restarted hears from an agent only at its next check. So until then, it is unknown whether the agent
    reports to that node. An agent that has stopped, or has no tasks, never makes that check.
    """
    own_reports = (by_location[agent] for by_location in reports.values() if agent in by_location)
    return any(report.checked > since and report.expires > now for report in own_reports)
