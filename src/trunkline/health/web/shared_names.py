"""Finds the names whose home pages nodes ask for besides the health checks, and says how often they do."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cache
from heapq import nsmallest
from http import HTTPStatus
from typing import NamedTuple

from trunkline.documents.accepted_gap import AcceptedGap, name_for
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.page import NO_PAGE
from trunkline.documents.pool import Address
from trunkline.health.observation import Task

ROUND_SECONDS = 300.0
"""A node asks an address for a name at most this often, except to confirm a fault."""

QUICK_ROUND_SECONDS = 15.0
"""The same for a name that may fail over alone, at the node that decides this."""

REQUEST_GAP = 1.5
"""The fewest seconds between two requests in a round of one server."""

MANY_NAMES = 20
"""At a server with more names, the busiest have a round of their own, with the same limits again."""

BUSY_NAMES = 15
"""How many those are. The ten busiest are among them, although counts of queries vary from minute to minute."""

MAX_BYTES_PER_SECOND = 8000
"""What a server sends to one node for these requests, on average."""

MAX_OWN_NAMES = 1000
"""How many access domains with the same pools can stand for themselves. A round for so many takes 25 minutes, so more
would only cost time and memory."""

MISSING_PAGE = (HTTPStatus.NOT_FOUND, HTTPStatus.GONE)
"""The 4xx statuses for which a name leaves a server. Any other may be meant only for the node."""

NO_WEB_SITE = "no_web_site"
"""The rule of `trunkline doctor` whose accepted gaps stop the requests for a name, like `page: none`."""


class NameCheck(NamedTuple):
    """A request to one address for a `name` that users type to reach the access domain with the key `domain`.

    `task` is the health check of that address from which it takes protocol and port. `stated` is the name's `page`.
    """

    name: str
    domain: str
    task: Task
    stated: str = ""


class WebTask(NamedTuple):
    """A web check of an address. All its checks together ask for these `hosts`, and for the `home_pages` of some."""

    task: Task
    hosts: set[str]
    home_pages: set[str]
    guarded_pages: set[str]
    """The home pages whose loss fails a check, even if it is only a 404 or a refused certificate."""

    def asks_for(self, host: str, domain: AccessDomain) -> bool:
        """Whether nodes ask this address for the home page of a host, on behalf of an access domain."""
        if domain.fail_over_alone:
            return host not in self.guarded_pages
        return host not in self.home_pages and (bool(domain.public_names) or host in self.hosts)


def name_checks(config: Config) -> dict[str, list[NameCheck]]:
    """The checks of all enabled access domains, by the name of the server. One without `public_names` is asked for if
    it stands for itself or states a page, or if a check has its name."""
    if not any(isinstance(monitor, WebMonitor) for monitor in config.monitors.values()):
        return {}
    tasks_of = cache(lambda pools: list(web_tasks(pools, config)))
    checks: dict[str, list[NameCheck]] = {}
    checked_hosts = _checked_hosts(config)
    own_names = standing_for_themselves(config)
    for key, domain in config.access_domains.items():
        stated = config.page_of(domain)
        is_watched = stated or key in own_names or domain.public_names or domain.name in checked_hosts
        tasks = tasks_of(domain.settings.pool_names) if domain.enabled and is_watched else ()
        for name in permitted_names(domain, config) if tasks else ():
            host = host_for(name)
            for web_task in tasks:
                if host and (stated or web_task.asks_for(host, domain)):
                    server = config.servers.of(web_task.task.address)
                    checks.setdefault(server.name, []).append(NameCheck(name, key, web_task.task, stated))
    return {server: sorted(of_server) for server, of_server in checks.items()}


def standing_for_themselves(config: Config) -> set[str]:
    """The keys of the access domains without `public_names` whose own names are asked for."""
    by_pools: defaultdict[tuple[str, ...], list[str]] = defaultdict(list)
    for key, domain in config.access_domains.items():
        if domain.fail_over_alone and domain.enabled and not domain.public_names:
            by_pools[domain.settings.pool_names].append(key)
    return {key for keys in by_pools.values() for key in nsmallest(MAX_OWN_NAMES, keys)}


def guessed_names(names: Iterable[str], config: Config) -> set[str]:
    """The names that perhaps nobody types, because neither `public_names` nor a check has them."""
    return {name for name in names if name not in config.domains_of_public_name} - _checked_hosts(config)


def acceptance_times(config: Config) -> dict[str, float]:
    """When each accepted gap was accepted, by its id."""
    documents = config.of_kind(AcceptedGap.kind).values()
    return {document.gap: document.at for document in documents if isinstance(document, AcceptedGap)}


def permitted_names(domain: AccessDomain, config: Config) -> list[str]:
    """The public names that are web sites. One team must not cause requests for the names of another, nor messages
    about them."""
    accepted = config.of_kind(AcceptedGap.kind)
    names = () if config.page_of(domain) == NO_PAGE else domain.public_names or (domain.name,)
    sites = [name for name in names if name_for(f"{NO_WEB_SITE}:{name}") not in accepted]
    team = config.team_of(domain)
    return [name for name in sites if not team or config.name_owners.team_of(name) in (None, team)]


def web_tasks(pool_names: tuple[str, ...], config: Config) -> Iterator[WebTask]:
    """One web check of each address in these pools, over HTTPS if it has one."""
    pools = (config.pools[name] for name in pool_names)
    for name in sorted({member.address for pool in pools if pool.enabled for member in pool.addresses}):
        address = config.addresses[name]
        if address.enabled and not address.flatten and (monitors := dict(_web_monitors(address, config))):
            task, _ = max(monitors.items(), key=_likeness_to_users)
            of_home_pages = [monitor for monitor in monitors.values() if monitor.path == "/"]
            strict = filter(_is_strict, of_home_pages)
            yield WebTask(task, _hosts_of(monitors.values()), _hosts_of(of_home_pages), _hosts_of(strict))


def _is_strict(monitor: WebMonitor) -> bool:
    accepts_any_certificate = isinstance(monitor, HttpsMonitor) and not monitor.verify
    return not (accepts_any_certificate or any(map(monitor.accepts, MISSING_PAGE)))


def _checked_hosts(config: Config) -> set[str]:
    return _hosts_of(monitor for monitor in config.monitors.values() if isinstance(monitor, WebMonitor))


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
