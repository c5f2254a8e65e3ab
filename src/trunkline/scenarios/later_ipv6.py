"""Adds IPv6 to a name that has IPv4, with the same result as if it had had both from the start."""

from collections.abc import Iterator, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.editing.unused import left_unused
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.sites import find_site
from trunkline.scenarios.scenario import Scenario
from trunkline.scenarios.server_scenario import ServerScenario

_INHERITED = ("public_names", "fail_over_alone", "alert_mode", "alert_groups", "alert_events")


def beside_ipv4(
    scenario: Scenario, documents: Sequence[Document], config: Config
) -> tuple[Sequence[Document], Sequence[Address]]:
    """The objects to create, and existing addresses with the `server` that pairs them with new ones.

    If a name has only A, and the scenario has AAAA alone or with the same IPv4 addresses, only AAAA is created.
    """
    planned = Config.of(documents)
    paired: list[Address] = []
    for domain in tuple(planned.access_domains.values()):
        ipv4 = config.access_domains.get(f"{domain.name}/A")
        if domain.type != "AAAA" or ipv4 is None or domain.key in config.access_domains:
            continue
        repeated = planned.access_domains.get(ipv4.key)
        if repeated and _endpoints(repeated, config if scenario.pools_of else planned) != _endpoints(ipv4, config):
            continue
        put: list[Document] = [_like_ipv4(domain, ipv4, scenario)]
        deleted = [(ipv4.kind, ipv4.key)]
        if isinstance(scenario, ServerScenario) and not scenario.pools_of:
            deleted += left_unused(planned, deleted=deleted)
            deleted += [(Monitor.kind, name) for name in planned.monitors]
            monitor = _monitor(scenario, ipv4, planned, config)
            put += [] if config.monitors.get(monitor.name) is monitor else [monitor]
            find_pairs = _given_pairs if repeated else _pairs_by_position
            pairs = dict(find_pairs(domain, ipv4, planned, config))
            pairs = {name: address for name, address in pairs.items() if address.team == config.team_of(ipv4)}
            put += _addresses(planned.addresses_of([domain]), monitor, pairs)
            paired += pairs.values()
        planned = planned.changed(put, deleted, planned.revision)
    return list(planned.documents.values()), paired


def _endpoints(domain: AccessDomain, config: Config) -> set[str]:
    return {address.endpoint for address in config.addresses_of([domain])}


def _like_ipv4(domain: AccessDomain, ipv4: AccessDomain, scenario: Scenario) -> AccessDomain:
    fields = {field: getattr(ipv4, field) for field in _INHERITED}
    fields["public_names"] = ipv4.public_names or domain.public_names
    fields["page"] = domain.page or ipv4.page
    if not scenario.model_fields_set & {"ttl", "within"}:
        fields["ttl"] = ipv4.ttl
    if ipv4.policy == domain.policy and "sequence_mode" not in scenario.model_fields_set:
        fields["sequence_mode"] = ipv4.sequence_mode
    return domain.model_copy(update={**fields, "all_down": "empty"})


def _monitor(scenario: ServerScenario, ipv4: AccessDomain, planned: Config, config: Config) -> Monitor:
    """The only monitor of the IPv4 addresses, unless the scenario asks for another check."""
    (new,) = planned.monitors.values()
    references = {address.monitors for address in config.addresses_of([ipv4])}
    is_plain = all(len(refs) == 1 and not (refs[0].port or refs[0].endpoint) for refs in references)
    if len(references) == 1 and is_plain:
        (existing,) = config.monitors_of([ipv4])
        needs_host = scenario.host is not None and not scenario.check  # a URL is compared below
        has_host = not needs_host or getattr(existing, "host", None) == getattr(new, "host", None)
        is_as_fast = not scenario.within or monitor_detection_time(existing) <= monitor_detection_time(new)
        if has_host and is_as_fast and not existing.ip_version and not scenario.differences_from_check(existing):
            return existing
    if threshold := scenario.following([ipv4], config).status_threshold:
        new = new.model_copy(update={"status_threshold": threshold})
    return new.model_copy(update={"name": scenario.prefixed("check", "AAAA")})


def _given_pairs(
    domain: AccessDomain, ipv4: AccessDomain, planned: Config, config: Config
) -> Iterator[tuple[str, Address]]:
    """The name of each new address, with the IPv4 address of its machine."""
    existing = {address.endpoint: address for address in config.addresses_of([ipv4])}
    repeated = planned.addresses_of([planned.access_domains[ipv4.key]])
    by_server = {address.server: existing[address.endpoint] for address in repeated if address.server}
    for new in planned.addresses_of([domain]):
        if address := by_server.get(new.server or ""):
            yield new.name, address.model_copy(update={"server": address.server or new.server})


def _pairs_by_position(
    domain: AccessDomain, ipv4: AccessDomain, planned: Config, config: Config
) -> Iterator[tuple[str, Address]]:
    """Like `_given_pairs`, if only IPv6 addresses were given. As in a new name, the first of a pool
    belongs to the first, and so on. If the pools do not correspond, there are no pairs."""
    seen = set()
    for new_pool, pool in _corresponding_pools(domain, ipv4, planned, config):
        for new, existing in zip(new_pool.addresses, pool.addresses, strict=False):
            address = config.addresses[existing.address]
            is_first = new.address not in seen
            seen.add(new.address)
            is_clear = is_first and len(new_pool.addresses) == len(pool.addresses)
            are_both_versions = (address.type, planned.addresses[new.address].type) == ("IPv4", "IPv6")
            if is_clear and are_both_versions:
                label = config.servers.label_of(address) or planned.addresses[new.address].server
                yield new.address, address.model_copy(update={"server": label})


def _corresponding_pools(
    domain: AccessDomain, ipv4: AccessDomain, planned: Config, config: Config
) -> Iterator[tuple[Pool, Pool]]:
    """Each new pool, with the first IPv4 pool at its site, or else with the one at its position."""
    new_pools = planned.pools_of([domain])
    pools = config.pools_of([ipv4])
    if new_by_site := {find_site(pool.site): pool for pool in new_pools if pool.site}:
        for pool in pools:
            if pool.site and (new_pool := new_by_site.pop(find_site(pool.site), None)):
                yield new_pool, pool
    elif [reference.lines for reference in domain.pools] == [reference.lines for reference in ipv4.pools]:
        yield from zip(new_pools, pools, strict=True)


def _addresses(addresses: Sequence[Address], monitor: Monitor, pairs: dict[str, Address]) -> Iterator[Address]:
    for address in addresses:
        monitors = (address.monitors[0].model_copy(update={"monitor": monitor.name}),)
        yield address.model_copy(update={"monitors": monitors, "server": pairs.get(address.name, address).server})
