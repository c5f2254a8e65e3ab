"""Says which addresses can be full, and which access domains then send clients elsewhere."""

from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.active_members import has_manual_list
from trunkline.documents.config import Config
from trunkline.documents.pool import Address


def has_limit(address: Address, config: Config) -> bool:
    """Whether an address can be full."""
    return address.capacity is not None or states_utilisation(address, config)


def states_utilisation(address: Address, config: Config) -> bool:
    """Whether a monitor of an address reads the server's utilisation."""
    return any(config.monitors[ref.monitor].utilisation_header for ref in address.monitors)


def wants_spill_over(domain: SteeringSettings, config: Config) -> bool:
    """Whether spill-over is switched on for an access domain, by its own field or by the settings. With
    manual_failback it never is, because all clients must use one server."""
    is_on = config.settings.spill_over if domain.spill_over is None else domain.spill_over
    return is_on and not has_manual_list(domain, config)


def spills_over(domain: SteeringSettings, config: Config) -> bool:
    """Whether spill-over is switched on for an access domain, and one of its addresses can be full."""
    if not wants_spill_over(domain, config):
        return False
    names = (member.address for ref in domain.pools for member in config.pools[ref.pool].addresses)
    return any(has_limit(config.addresses[name], config) for name in names)


def spill_addresses(config: Config) -> frozenset[str]:
    """The addresses that can be full, and that an enabled access domain with spill-over uses."""
    limited = config.limited_addresses
    pools = {pool for name in limited for pool in config.pools_of_address.get(name, ())}
    spill_pools = {pool for pool in pools if _is_used_with_spill_over(pool, config)}
    return frozenset(name for name in limited if not spill_pools.isdisjoint(config.pools_of_address.get(name, ())))


def is_spill_address(name: str, config: Config) -> bool:
    """Whether an enabled access domain with spill-over uses an address."""
    return any(_is_used_with_spill_over(pool, config) for pool in config.pools_of_address.get(name, ()))


def _is_used_with_spill_over(pool: str, config: Config) -> bool:
    domains = (config.access_domains[key] for key in config.domains_of_pool.get(pool, ()))
    return any(domain.enabled and wants_spill_over(domain, config) for domain in domains)
