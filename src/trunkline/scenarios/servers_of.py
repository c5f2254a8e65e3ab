"""Lets a further name take the servers of an existing one. It gets separate pools and addresses, for its checks."""

from __future__ import annotations

from collections.abc import Iterator
from operator import attrgetter

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.scenarios.scenario import PoolPlan, Scenario, Server, ServerScenario
from trunkline.scenarios.way_in import name_in_zone, small_zone


def with_servers(scenario: Scenario, config: Config) -> Scenario:
    """The scenario with the pools of the name `servers_of`, which may be the one that users type. Raises DocumentError
    if that name has no servers, or chooses among its pools in another way than the scenario."""
    if not (isinstance(scenario, ServerScenario) and (given := scenario.servers_of)):
        return scenario
    domains = _domains(given, config) or _domains(name_in_zone(given, small_zone(given)), config)
    plans = {domain.type: list(_plans(domain, config)) for domain in domains}
    plans = {record_type: pools for record_type, pools in plans.items() if pools}
    other_policies = {domain.policy for domain in domains} - {scenario.policy}
    if plans and not other_policies:
        return scenario.with_pools(plans)
    reason = Reason("name_without_servers", name=given)
    if plans:
        reason = Reason("servers_of_other_policy", name=given, policy=min(other_policies), wanted=scenario.policy)
    raise DocumentError([Problem(f"scenario {scenario.command()}", "servers_of", reason)])


def _domains(name: str, config: Config) -> list[AccessDomain]:
    return list(filter(None, (config.access_domains.get(f"{name}/{record_type}") for record_type in ANSWERS_WITH)))


def _plans(domain: AccessDomain, config: Config) -> Iterator[PoolPlan]:
    """The enabled pools with their enabled addresses."""

    def title(name: str) -> str:
        return name.removeprefix(f"{domain.name.partition('.')[0]} ").removeprefix(f"{domain.type} ")

    for reference in sorted(domain.pools, key=attrgetter("serial")):
        pool = config.pools[reference.pool]
        members = sorted(pool.addresses, key=attrgetter("serial"))
        servers = [
            Server(title(address.name), address.endpoint, member.weight, address.server, member.lines, address.flatten)
            for member, address in ((member, config.addresses[member.address]) for member in members)
            if address.enabled
        ]
        if pool.enabled and servers:
            yield PoolPlan(title(pool.name), servers, pool.policy, reference.model_dump(include={"weight", "lines"}))
