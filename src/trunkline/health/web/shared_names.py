"""Finds the names that users type and whose home page no monitor asks for, and how often nodes ask for them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cache
from typing import NamedTuple

from trunkline.documents.accepted_gap import AcceptedGap, name_for
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.pool import Address
from trunkline.health.observation import Task

ROUND_SECONDS = 300.0
"""A node asks an address for a name at most this often, except to confirm a fault."""

QUICK_ROUND_SECONDS = 15.0
"""The same for a name that may fail over alone, at the node that decides this."""

REQUEST_GAP = 1.5
"""The fewest seconds between two requests of a node to one server."""

MAX_BYTES_PER_SECOND = 8000
"""What a server sends to one node for these requests, on average."""

NO_WEB_SITE = "no_web_site"
"""The rule of `trunkline doctor` with whose gaps operators stop the requests for a name."""


class NameCheck(NamedTuple):
    """A request to one address for a `name` that users type to reach the access domain with the key `domain`.

    `task` is the health check of that address from which it takes protocol and port.
    """

    name: str
    domain: str
    task: Task

    @property
    def site(self) -> tuple[str, str]:
        """Equal for the checks that should get the same response, over IPv4 and IPv6."""
        return self.name, self.domain.rpartition("/")[0]


class WebTask(NamedTuple):
    """A web check of an address. All its checks together ask for these `hosts`, and for the `home_pages` of some."""

    task: Task
    hosts: set[str]
    home_pages: set[str]


def name_checks(config: Config) -> dict[str, list[NameCheck]]:
    """The checks of all enabled access domains, by the name of the server. One without `public_names` stands for
    itself if a check asks for it."""
    tasks_of = cache(lambda pools: list(web_tasks(pools, config)))
    checks: dict[str, list[NameCheck]] = {}
    all_hosts = _hosts_of(monitor for monitor in config.monitors.values() if isinstance(monitor, WebMonitor))
    for domain in config.access_domains.values():
        is_known = domain.public_names or domain.name in all_hosts
        for name in permitted_names(domain, config) if domain.enabled and is_known else ():
            host = host_for(name)
            for task, hosts, home_pages in tasks_of(domain.settings.pool_names):
                if host and host not in home_pages and (domain.public_names or host in hosts):
                    server = config.servers.of(task.address)
                    checks.setdefault(server.name, []).append(NameCheck(name, domain.key, task))
    return {server: sorted(of_server) for server, of_server in checks.items()}


def acceptance_times(config: Config) -> dict[str, float]:
    """When each accepted gap was accepted, by its id."""
    documents = config.of_kind(AcceptedGap.kind).values()
    return {document.gap: document.at for document in documents if isinstance(document, AcceptedGap)}


def permitted_names(domain: AccessDomain, config: Config) -> list[str]:
    """The public names that are web sites. One team must not cause requests for the names of another, nor messages
    about them."""
    accepted = config.of_kind(AcceptedGap.kind)
    names = domain.public_names or (domain.name,)
    sites = [name for name in names if name_for(f"{NO_WEB_SITE}:{name}") not in accepted]
    team = config.team_of(domain)
    return [name for name in sites if not team or config.name_owners.team_of(name) in (None, team)]


def web_tasks(pool_names: tuple[str, ...], config: Config) -> Iterator[WebTask]:
    """One web check of each address in these pools, over HTTPS if it has one."""
    pools = (config.pools[name] for name in pool_names)
    for name in {member.address for pool in pools if pool.enabled for member in pool.addresses}:
        address = config.addresses[name]
        if address.enabled and not address.flatten and (monitors := dict(_web_monitors(address, config))):
            task, _ = max(monitors.items(), key=_likeness_to_users)
            of_home_pages = (monitor for monitor in monitors.values() if monitor.path == "/")
            yield WebTask(task, _hosts_of(monitors.values()), _hosts_of(of_home_pages))


def _hosts_of(monitors: Iterable[WebMonitor]) -> set[str]:
    return {monitor.host.partition(":")[0] for monitor in monitors if monitor.host}


def _likeness_to_users(check: tuple[Task, WebMonitor]) -> tuple[bool, bool]:
    task, monitor = check
    return isinstance(monitor, HttpsMonitor), task.port == monitor.default_port


def _web_monitors(address: Address, config: Config) -> Iterator[tuple[Task, WebMonitor]]:
    for reference in address.monitors:
        monitor = config.monitors[reference.monitor]
        if isinstance(monitor, WebMonitor):
            yield Task(address.name, monitor.name, monitor.port_for(reference.port)), monitor
