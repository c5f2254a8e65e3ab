"""The gap of checks that take a noticeable part of a small server's capacity."""

from itertools import islice

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.copies import CopyComparison
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.assignment import runs_at
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown
from trunkline.impact.price import ServerPrice, price_notes, server_prices, tasks_by_server
from trunkline.impact.typed_names import typed_name
from trunkline.reasons.reason import Reason, several
from trunkline.reasons.shell import shell_arguments

MAX_MEGABITS = 0.5
"""A tenth of the uplink of a small server."""

MAX_WEB_REQUESTS = 10
"""Requests a second."""

MIN_COPIES = 3
"""From this number of names with checks of their own, sharing saves more than a smaller page."""

MAX_CANDIDATES = 10
"""The most access domains of a server that are compared with all others."""


def costly_checks(installation: Installation) -> Findings:
    """Servers with a high price. Servers with the same remedy are one gap."""
    config = installation.config
    tasks = tasks_by_server(config, (name for name, address in config.addresses.items() if address.monitors))
    by_remedy: dict[Reason, list[ServerPrice]] = {}
    for price in server_prices(config, installation.location, tasks, installation.check_costs):
        if price.megabits > MAX_MEGABITS or _web_requests(price) > MAX_WEB_REQUESTS:
            by_remedy.setdefault(_cheapest_remedy(price, config), []).append(price)
    for remedy, prices in by_remedy.items():
        name = dict(remedy.parameters).get("name")
        commands = [f"trunkline share --pools-of {shell_arguments(name)}"] if name else []
        yield Finding(prices[0].server, several(price_notes(prices)), remedy, commands)
    web_monitors = (monitor for monitor in installation.monitors if isinstance(monitor, WebMonitor))
    if unmeasured := next((monitor for monitor in web_monitors if not runs_at(monitor, installation.location)), None):
        cause = Reason("trial_other_locations", monitor=unmeasured.name)
        yield Unknown(several([Reason("price_traffic_unknown"), cause]))


def _web_requests(price: ServerPrice) -> float:
    return sum(load.rate * load.cost.requests for load in price.web_loads)


def _cheapest_remedy(price: ServerPrice, config: Config) -> Reason:
    if name := _name_to_share(price, config):
        return Reason("close_by_sharing", name=name)
    costliest = max(price.web_loads, key=lambda load: (load.traffic, load.rate))
    cost = costliest.cost
    if 2 * cost.body <= cost.size or _web_requests(price) > MAX_WEB_REQUESTS:
        return Reason("close_by_fewer_checks", monitor=costliest.monitor.name)
    code = "close_by_small_page" if cost.is_compressed else "close_by_compression"
    return Reason(code, monitor=costliest.monitor.name)


def _name_to_share(price: ServerPrice, config: Config) -> str | None:
    """A name of whose pools enough others have equal copies. It prefers the most used pools, and then the oldest."""
    pools = {pool for load in price.web_loads for pool in config.pools_of_address.get(load.task.address, ())}
    users: dict[frozenset[str], list[AccessDomain]] = {}
    for key in {key for pool in pools for key in config.domains_of_pool.get(pool, ())}:
        domain = config.access_domains[key]
        users.setdefault(frozenset(domain.settings.pool_names), []).append(domain)

    def age(domain: AccessDomain) -> tuple[int, str]:
        return config.revisions.get((domain.kind, domain.key), 0), domain.key

    groups = sorted(users.values(), key=lambda group: (-len(group), min(map(age, group))))
    domains = [min(group, key=age) for group in groups]
    for original in domains[:MAX_CANDIDATES]:
        copies = (domain for domain in domains if not any(CopyComparison(config, ()).differences(domain, original)))
        if len(list(islice(copies, MIN_COPIES))) == MIN_COPIES:
            return typed_name(original.name, config)
    return None
