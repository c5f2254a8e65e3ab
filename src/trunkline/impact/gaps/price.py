"""The gap of checks that take a noticeable part of a small server's capacity."""

from __future__ import annotations

from collections import Counter

from trunkline.documents.config import Config
from trunkline.impact.gaps.installation import Finding, Findings, Installation
from trunkline.impact.price import CheckLoad, ServerPrice, price_notes, server_prices, tasks_by_server
from trunkline.impact.typed_names import typed_name
from trunkline.reasons.reason import Reason, several
from trunkline.reasons.shell import shell_arguments

MAX_MEGABITS = 0.5
"""A tenth of the uplink of a small server."""

MAX_WEB_REQUESTS = 10
"""Requests a second."""

MIN_COPIES = 3
"""From this number of names with checks of their own, sharing saves more than a smaller page."""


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
    """If names have copies of the server: the name that its most used, or else its oldest, address is checked for."""
    names_of = {load.task.address: _names_using(load, config) for load in price.web_loads}
    addresses = [config.addresses[name] for name, names in names_of.items() if names]
    copies = Counter(endpoint for endpoint, _ in {(address.endpoint, names_of[address.name]) for address in addresses})
    if max(copies.values(), default=0) < MIN_COPIES:
        return None
    first = min(names_of, key=lambda name: (-len(names_of[name]), config.revisions.get(("address", name), 0), name))
    hosts = {getattr(load.monitor, "host", None) for load in price.web_loads if load.task.address == first}
    typed = {typed_name(name, config) for name in names_of[first]}
    return min(typed & hosts or typed)


def _names_using(load: CheckLoad, config: Config) -> frozenset[str]:
    pools = config.pools_of_address.get(load.task.address, ())
    return frozenset(config.access_domains[key].name for pool in pools for key in config.domains_of_pool.get(pool, ()))
