"""Lets a further name take the servers of an existing one. It gets separate pools and addresses, for its checks."""

from collections.abc import Iterator
from operator import attrgetter

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import is_non_preemptive
from trunkline.documents.config import Config
from trunkline.documents.drains.server_orders import common_orders
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.pool import Override
from trunkline.errors import DocumentError
from trunkline.reasons.reason import Reason
from trunkline.scenarios.pool_plan import PoolPlan, Server
from trunkline.scenarios.server_scenario import ServerScenario
from trunkline.scenarios.way_in import label_of, name_in_zone, small_zone


def with_servers(scenario: ServerScenario, given: str, config: Config) -> ServerScenario:
    """The scenario with copies of the pools of the given name, and the path of its checks. Raises DocumentError if that
    name has no servers, or if the copy would give users other servers than it does."""
    domains = model_domains(given, config)
    plans = {domain.type: list(_plans(domain, config)) for domain in domains}
    plans = {record_type: pools for record_type, pools in plans.items() if pools}
    paths = (monitor.path for monitor in config.monitors_of(domains) if isinstance(monitor, WebMonitor))
    takes_path = scenario.protocol in ("http", "https") and not (scenario.path or scenario.check)
    path = next(paths, None) if takes_path else None
    other_policies = {domain.policy for domain in domains} - {scenario.policy}
    if not plans:
        reason = Reason("name_without_servers", name=given)
    elif other_policies:
        reason = Reason("servers_of_other_policy", name=given, policy=min(other_policies), wanted=scenario.policy)
    elif any(map(is_non_preemptive, domains)):
        reason = Reason("servers_of_non_preemptive", name=given)
    elif names := sorted({name for domain in domains for name in _taken_out(domain, config)}):
        reason = Reason("servers_of_out_of_service", names=tuple(names))
    elif path and "?" in path:  # whoever may not read the query would find it in the copy
        reason = Reason("servers_of_secret_query", name=given)
    else:
        return scenario.following(domains, config).fitted(copied_pools=plans, copied_path=path)
    raise DocumentError([scenario.problem("servers_of", reason)])


def model_domains(name: str, config: Config) -> list[AccessDomain]:
    """The enabled record types of a name that another is to follow, or all while none is."""
    domains = config.domains_named(name) or config.domains_named(name_in_zone(name, small_zone(name)))
    return [domain for domain in domains if domain.enabled] or domains


def _taken_out(domain: AccessDomain, config: Config) -> Iterator[str]:
    """The addresses that are out, and whose copies would not be. A copy takes over the drain of a whole server."""
    for address in config.addresses_of([domain]):
        orders = common_orders([*config.servers.of(address.name).types], config)
        if any(order.kind == Override.kind for order in orders):
            continue
        override = config.overrides.get(address.name)
        is_unavailable = address.mode == "manual" and address.manual_status != "available"
        if address.enabled and (override.state != "up" if override else is_unavailable):
            yield address.name


def _plans(domain: AccessDomain, config: Config) -> Iterator[PoolPlan]:
    """The enabled pools with their enabled addresses."""

    first_words = {pool.name.partition(" ")[0] for pool in config.pools_of([domain])}
    label = min(first_words) if len(first_words) == 1 and len(domain.pools) > 1 else label_of(domain.name)

    def title(name: str) -> str:
        return name.removeprefix(f"{label} ").removeprefix(f"{domain.type} ")

    for reference in sorted(domain.pools, key=attrgetter("serial")):
        pool = config.pools[reference.pool]
        members = sorted(pool.addresses, key=attrgetter("serial"))
        servers = [
            Server(title(address.name), address.endpoint, member.weight, address.server, member.lines, address.flatten)
            for member, address in ((member, config.addresses[member.address]) for member in members)
            if address.enabled
        ]
        if pool.enabled and servers:
            fields = reference.model_dump(include={"weight", "lines"})
            yield PoolPlan(title(pool.name), servers, pool.policy, fields, pool.site)
