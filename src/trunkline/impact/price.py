"""Estimates the requests and the traffic that checks cause at each server."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from math import ceil
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import CheckCost
from trunkline.health.observation import Task
from trunkline.health.web.shared_names import (
    MANY_NAMES,
    MAX_BYTES_PER_SECOND,
    QUICK_ROUND_SECONDS,
    REQUEST_GAP,
    ROUND_SECONDS,
    NameCheck,
    name_checks,
)
from trunkline.health.web.unexpected_status import MAX_NAMED, named_servers
from trunkline.reasons.durations import DAY, duration
from trunkline.reasons.reason import Reason
from trunkline.steering.failing_pages import may_move_alone

Costs = Mapping[Task, CheckCost]
"""What one check of each task costs, as far as that is known. The tasks have no `ip`."""

_UNMEASURED = CheckCost(1, 0)


class CheckLoad(NamedTuple):
    """One task, which all locations together check `rate` times a second."""

    task: Task
    monitor: Monitor
    rate: float
    cost: CheckCost

    @property
    def traffic(self) -> float:
        """Bytes a second."""
        return self.rate * self.cost.size


@dataclass(frozen=True)
class ServerPrice:
    """What a working server gets from the health checks, and from the `names` that each of the `nodes` asks for."""

    server: str
    loads: Sequence[CheckLoad]
    names: Sequence[NameCheck]
    nodes: int
    quick_names: int = 0
    """How many of the `names` have the quick round."""

    @property
    def web_loads(self) -> list[CheckLoad]:
        """The checks that fetch a page. The traffic of the others is not estimated."""
        return [load for load in self.loads if isinstance(load.monitor, WebMonitor)]

    @property
    def requests(self) -> float:
        """Requests a second."""
        return sum(load.rate * load.cost.requests for load in self.loads) + self._name_rate * self._name_cost.requests

    @property
    def megabits(self) -> float:
        """The Mbit/s that the server is known to send."""
        return 8e-6 * (sum(load.traffic for load in self.loads) + self._name_rate * self._name_cost.size)

    @property
    def round_seconds(self) -> float:
        """The shortest time in which a node can ask for all names."""
        cost = self._name_cost
        return len(self.names) * max(cost.requests * REQUEST_GAP, cost.size / MAX_BYTES_PER_SECOND)

    @property
    def _name_cost(self) -> CheckCost:
        """Like the shared check, without its page."""
        costs = (load.cost for load in self.loads if self.names and load.task == self.names[0].task)
        shared = next(costs, _UNMEASURED)
        return CheckCost(shared.requests, shared.size - shared.body)

    @property
    def _name_rate(self) -> float:
        others = self.nodes - 1
        wanted = self.quick_names / QUICK_ROUND_SECONDS + (len(self.names) - self.quick_names) / ROUND_SECONDS
        of_sender = min(wanted, len(self.names) / self.round_seconds) if self.names else 0.0
        if len({check.name for check in self.names}) > MANY_NAMES and self.quick_names:
            of_sender *= 2  # at most, for the round of the busiest names
        rounds_of_others = others / max(ROUND_SECONDS, others * self.round_seconds)
        return of_sender + len(self.names) * rounds_of_others


def tasks_by_server(config: Config, addresses: Iterable[str]) -> dict[str, list[Task]]:
    """All tasks of the servers of these addresses. Those of a flattened address stand for each of its IP addresses."""
    servers = set(config.servers.names(addresses))
    tasks: dict[str, list[Task]] = {}
    for address in config.addresses.values():
        if address.monitors and (server := config.servers.of(address.name).name) in servers:
            for reference in address.monitors:
                port = config.monitors[reference.monitor].port_for(reference.port)
                tasks.setdefault(server, []).append(Task(address.name, reference.monitor, port))
    return tasks


def server_prices(
    config: Config, location: str, tasks: Mapping[str, Sequence[Task]], costs: Costs
) -> list[ServerPrice]:
    """The price for each server in `tasks`. A page of unknown size is taken to be as on another of these servers."""
    locations = config.locations | {location}
    names = name_checks(config)
    cost_of_monitor = {task.monitor: cost for task, cost in costs.items()}
    prices = []
    for server, of_server in sorted(tasks.items()):
        cost_on_server = {task.monitor: costs[task] for task in of_server if task in costs}
        loads = []
        for task in of_server:
            monitor = config.monitors[task.monitor]
            cost = costs.get(task) or cost_on_server.get(task.monitor) or cost_of_monitor.get(task.monitor, _UNMEASURED)
            loads.append(CheckLoad(task, monitor, len(monitor.places or locations) / monitor.interval, cost))
        checks = names.get(server, ())
        quick_names = sum(may_move_alone(config.access_domains[check.domain], config) for check in checks)
        prices.append(ServerPrice(server, loads, checks, max(1, len(config.nodes)), quick_names))
    return prices


def price_notes(prices: Sequence[ServerPrice]) -> tuple[Reason, ...]:
    """One sentence for servers with about the same price, the highest first, and one about shared names."""
    groups: dict[tuple[float, float], list[ServerPrice]] = {}
    for price in prices:
        groups.setdefault((_rounded(price.megabits, digits=1), _rounded(price.requests)), []).append(price)
    ranked = [groups[key] for key in sorted(groups, reverse=True)]
    notes = [price_sentence(group) for group in ranked[:MAX_NAMED]]
    if cheaper := sum(map(len, ranked[MAX_NAMED:])):
        notes.append(Reason("price_of_cheaper", count=cheaper))
    seconds = max((price.round_seconds for price in prices), default=0)
    if any(price.quick_names for price in prices):
        notes.append(Reason("price_of_moving_names", length=duration(max(seconds, QUICK_ROUND_SECONDS))))
    elif seconds:
        notes.append(Reason("price_of_names", minutes=ceil(max(seconds, ROUND_SECONDS) / 60)))
    return tuple(notes)


def price_sentence(prices: Sequence[ServerPrice]) -> Reason:
    """The price of these servers, which is about the same for all."""
    price = prices[0]
    is_complete = all(load.cost.size for load in price.web_loads)
    traffic = None if is_complete else Reason("price_traffic_unknown")
    if price.megabits:
        code = "price_traffic" if is_complete else "price_traffic_at_least"
        traffic = Reason(code, megabits=_rounded(price.megabits), gigabytes=_rounded(price.megabits * 30 * DAY / 8000))
    code = "price_of_server" if len(prices) == 1 else "price_of_servers"
    servers = named_servers(member.server for member in prices)
    return Reason(code, servers=servers, requests=_rounded(price.requests), traffic=traffic)


def _rounded(value: float, digits: int = 2) -> float:
    """At least 0.001, because smaller numbers would be printed with an exponent."""
    return max(0.001, float(f"{value:.{digits}g}"))
