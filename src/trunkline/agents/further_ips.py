"""The IP addresses of flattened hosts that the nodes use, apart from the node that assigns an agent's checks.

Nodes that have lost each other have different lookups. Without the agent's checks, each would judge its own IP
addresses alone, and would take the agent for lost.
"""

import asyncio
from collections.abc import Callable, Collection, Mapping
from typing import Protocol

from trunkline.checks.agent_protocol import decode_assignments
from trunkline.client import Json
from trunkline.errors import TrunklineError
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task

REQUEST_GAP = 1.0
"""Minimum seconds between two requests to a node."""


class AssigningNode(Protocol):
    async def changed_assignments(self, etag: str) -> tuple[Json, str] | None: ...


class FurtherIps:
    """Follows the assignments of some nodes, and calls `on_change` when it has new ones."""

    def __init__(self, on_change: Callable[[], None]) -> None:
        self._on_change = on_change
        self._following: dict[AssigningNode, asyncio.Task[None]] = {}
        self._assignments: dict[AssigningNode, Mapping[Task, Assignment]] = {}

    def follow(self, nodes: Collection[AssigningNode], group: asyncio.TaskGroup) -> None:
        """Follows only these nodes from now on."""
        for node in self._following.keys() - nodes:
            self._following.pop(node).cancel()
            self._assignments.pop(node, None)
        for node in nodes:
            if node not in self._following:
                self._following[node] = group.create_task(self._follow(node))

    def added_to(self, assigned: Mapping[Task, Assignment]) -> dict[Task, Assignment]:
        """These tasks, and the same checks of further IP addresses. A node with other documents adds nothing."""
        of_hosts = {task._replace(ip=""): assignment for task, assignment in assigned.items() if task.ip}
        combined = dict(assigned)
        for of_node in self._assignments.values():
            for task, assignment in of_node.items():
                if task not in combined and task.ip and of_hosts.get(task._replace(ip="")) == assignment:
                    combined[task] = assignment
        return combined

    async def _follow(self, node: AssigningNode) -> None:
        etag = ""
        while True:
            try:
                response = await node.changed_assignments(etag)
            except TrunklineError:  # the loop that sends the reports logs it
                etag = ""
                if self._assignments.pop(node, None):
                    self._on_change()
            else:
                if response:
                    body, etag = response
                    self._assignments[node], _ = decode_assignments(body)
                    self._on_change()
            await asyncio.sleep(REQUEST_GAP)
