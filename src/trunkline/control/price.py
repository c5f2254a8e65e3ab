"""Says what checks cost servers. The size of a page comes from this node's last check, or from one request for it."""

import asyncio
import socket
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from ipaddress import ip_address, ip_network
from itertools import islice

from trunkline.checks.target import family_of
from trunkline.control.lookup import dependencies
from trunkline.control.roles import Principal
from trunkline.documents.config import Config, Key
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.pool import Address
from trunkline.documents.role import Role
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import CannotProbe, NotFound
from trunkline.health.assignment import Assignment, assignment_of
from trunkline.health.observation import Task
from trunkline.impact.price import Costs, price_notes, server_prices, tasks_by_server
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason

MAX_FETCHES = 12
"""The most pages that one estimate fetches."""

FETCH_TIMEOUT = 1.5
"""Seconds for which they delay it."""

_EXAMPLE_NETWORKS = tuple(map(ip_network, ("192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32")))


async def price_of_address(node: Node, name: str) -> tuple[Reason, ...]:
    """The price for the server of an address. Sends no request. Raises NotFound."""
    if name not in node.stored.addresses:
        raise NotFound(Reason("not_found", kind=Address.kind, name=name))
    return await _price(node, node.stored, [(Address.kind, name)], may_fetch=False)


async def price_of_change(node: Node, after: Config, keys: Iterable[Key], principal: Principal) -> tuple[Reason, ...]:
    """The price for the servers that these objects use, after a change that the principal is permitted to plan."""
    return await _price(node, after, keys, may_fetch=principal.role is not Role.VIEWER)


async def _price(node: Node, config: Config, keys: Iterable[Key], *, may_fetch: bool) -> tuple[Reason, ...]:
    used = await asyncio.to_thread(dependencies, config, keys)
    addresses = {name for kind, name in used if kind == Address.kind}
    tasks = await asyncio.to_thread(tasks_by_server, config, addresses)
    costs = _known_costs(node, config, tasks)
    if may_fetch:
        unknown = (task for of_server in tasks.values() for task in of_server if task not in costs)
        costs |= await _fetch_costs(node, config, (task for task in unknown if task.address in addresses))
    return price_notes(await asyncio.to_thread(server_prices, config, node.place, tasks, costs))


def _known_costs(node: Node, config: Config, tasks: Mapping[str, Sequence[Task]]) -> dict[Task, CheckCost]:
    """The costs of the running checks that are the same in `config`."""
    costs = node.monitoring.checks.scheduler.costs()
    measured = (task for of_server in tasks.values() for task in of_server if task in costs)
    return {
        task: costs[task]
        for task in measured
        if assignment_of(task, config, node.place) == assignment_of(task, node.answering, node.place)
    }


async def _fetch_costs(node: Node, config: Config, tasks: Iterable[Task]) -> Costs:
    costs = {}

    async def fetch(task: Task, assignment: Assignment) -> None:
        monitor = assignment.monitor.model_copy(update={"same_host_only": True})
        with suppress(CannotProbe, TimeoutError):
            async with asyncio.timeout(FETCH_TIMEOUT):
                observation = await node.prober.check(monitor, assignment.endpoint, task.port)
            if observation.ok and observation.cost:
                costs[task] = observation.cost

    assignments = ((task, assignment_of(task, config, node.place)) for task in tasks)
    fetches = (
        fetch(task, assignment)
        for task, assignment in assignments
        if assignment and _is_plain_request(assignment.monitor) and _is_real_ip(assignment.endpoint)
    )
    await asyncio.gather(*islice(fetches, MAX_FETCHES))
    return costs


def _is_plain_request(monitor: Monitor) -> bool:
    """A server that was only typed into a preview gets no credentials, and no request that changes something."""
    return isinstance(monitor, WebMonitor) and monitor.suits_any_server


def _is_real_ip(endpoint: str) -> bool:
    """False for a host name, and for an address from an example (RFC 5737, RFC 3849) unless this machine has it."""
    if not is_address(endpoint):
        return False
    if not any(ip_address(endpoint) in network for network in _EXAMPLE_NETWORKS):
        return True
    with suppress(OSError), socket.socket(family_of(endpoint), socket.SOCK_DGRAM) as udp:
        udp.bind((endpoint, 0))
        return True
    return False
