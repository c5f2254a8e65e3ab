"""Lets a further name take the servers of an existing one. It gets separate pools and addresses, for its checks."""

from __future__ import annotations

from collections.abc import Iterator
from operator import attrgetter

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config
from trunkline.errors import DocumentError, Problem
from trunkline.health.availability import is_non_preemptive
from trunkline.reasons.reason import Reason
from trunkline.scenarios.scenario import PoolPlan, Scenario, Server, ServerScenario
from trunkline.scenarios.way_in import name_in_zone, small_zone


def with_servers(scenario: Scenario, config: Config) -> Scenario:
    """The scenario with the pools of the name `servers_of`, which may be the one that users type. Raises DocumentError
    if that name has no servers, or if the copy would give users other servers than it does."""
    if not (isinstance(scenario, ServerScenario) and (given := scenario.servers_of)):
        return scenario
    domains = _domains(given, config) or _domains(name_in_zone(given, small_zone(given)), config)
    plans = {domain.type: list(_plans(domain, config)) for domain in domains}
    plans = {record_type: pools for record_type, pools in plans.items() if pools}
    other_policies = {domain.policy for domain in domains} - {scenario.policy}
    if not plans:
        reason = Reason("name_without_servers", name=given)
    elif other_policies:
        reason = Reason("servers_of_other_policy", name=given, policy=min(other_policies), wanted=scenario.policy)
    elif any(map(is_non_preemptive, domains)):
        reason = Reason("servers_of_non_preemptive", name=given)
    elif names := sorted({name for domain in domains for name in _taken_out(domain, config)}):
        reason = Reason("servers_of_out_of_service", names=tuple(names))
    else:
        return scenario.with_pools(plans)
    raise DocumentError([Problem(f"scenario {scenario.command()}", "servers_of", reason)])


def _domains(name: str, config: Config) -> list[AccessDomain]:
    """The enabled record types of the name, or all while none is."""
    domains = list(filter(None, (config.access_domains.get(f"{name}/{record_type}") for record_type in ANSWERS_WITH)))
    return [domain for domain in domains if domain.enabled] or domains


def _taken_out(domain: AccessDomain, config: Config) -> Iterator[str]:
    for member in (member for reference in domain.pools for member in config.pools[reference.pool].addresses):
        address = config.addresses[member.address]
        override = config.overrides.get(address.name)
        is_unavailable = address.mode == "manual" and address.manual_status != "available"
        if address.enabled and (override.state != "up" if override else is_unavailable):
            yield address.name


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
