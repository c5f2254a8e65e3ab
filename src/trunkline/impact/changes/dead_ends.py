"""Finds answers that lead nowhere: CNAME records whose target is in a hosted zone, but has no IP address.

If the records alone show that, the address is down; see `Config.why_no_address`. What remains here depends on answers:
fallbacks, targets that lack one type of address, and access domains in the chain. For these, only the status that
operators see is corrected.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.chains import Chains, Step
from trunkline.documents.zones.hosted_names import look_up
from trunkline.health.availability import Availability, domain_status
from trunkline.health.status import Health, Status
from trunkline.reasons.reason import Reason, several
from trunkline.snapshot.compile import Compiled
from trunkline.steering.choice import distinct_choices


@dataclass(frozen=True, slots=True)
class DeadEnds:
    """The statuses that replace the results of health checks, by key.

    `users` has, for each address that leads nowhere, the access domains that answer with it.
    """

    addresses: dict[str, Status] = field(default_factory=dict)
    pools: dict[str, Status] = field(default_factory=dict)
    access_domains: dict[str, Status] = field(default_factory=dict)
    users: dict[str, list[str]] = field(default_factory=dict)


DeadEndFinder = Callable[[str, str], Reason | None]
"""Says why a query for a name and type gets no address; None if it gets an address. If the type is CNAME, both an A and
an AAAA record count as an address."""


def find_dead_ends(compiled: Compiled, availability: Availability) -> DeadEnds:
    """The objects that are up according to health checks, but give all or some of their clients no address."""
    config = compiled.config
    dead_ends = DeadEnds()
    finder = _finder(compiled)
    suspect_domains: dict[str, None] = {}
    for pool in config.pools.values():
        if pool.type != "domain" or not pool.enabled:
            continue
        endpoints = {
            ref.address: config.addresses[ref.address].endpoint
            for ref in pool.addresses
            if availability.addresses[ref.address].available
        }
        reasons = _reasons_by_address(endpoints, "CNAME", finder)
        for name, reason in reasons.items():
            dead_ends.addresses[name] = _with_dead_ends(availability.addresses[name], [reason], count=1)
        pool_status = availability.pools[pool.name]
        if reasons and pool_status.available:
            dead_ends.pools[pool.name] = _with_dead_ends(pool_status, reasons.values(), len(endpoints))
        has_dead_address = any(config.why_no_address(config.addresses[ref.address].endpoint) for ref in pool.addresses)
        if has_dead_address or any(
            finder(endpoint, "A") or finder(endpoint, "AAAA") for endpoint in endpoints.values()
        ):
            suspect_domains |= dict.fromkeys(config.domains_of_pool.get(pool.name, ()))
    _add_access_domains(dead_ends, suspect_domains, compiled, availability, finder)
    return dead_ends


def _add_access_domains(
    dead_ends: DeadEnds, keys: Iterable[str], compiled: Compiled, availability: Availability, finder: DeadEndFinder
) -> None:
    """Adds these access domains to `dead_ends`. Those with the same choices and settings are examined only once."""
    results: dict[tuple[int, object], tuple[Status | None, Collection[str]]] = {}
    for key in keys:
        group = id(compiled.choices.get(key)), compiled.config.access_domains[key].settings
        if group not in results:
            results[group] = _examine(key, compiled, availability, finder)
        status, dead_addresses = results[group]
        if status:
            dead_ends.access_domains[key] = status
            for name in dead_addresses:
                dead_ends.users.setdefault(name, []).append(key)


def _examine(
    key: str, compiled: Compiled, availability: Availability, finder: DeadEndFinder
) -> tuple[Status | None, Collection[str]]:
    """The corrected status of an access domain, if it needs one, and its addresses that lead nowhere."""
    domain = compiled.config.access_domains[key]
    endpoints: dict[str, str] = {}
    for choice in distinct_choices(compiled.choices.get(key, {})):
        for pool in choice.pools:
            endpoints |= {address.name: address.endpoint for address in pool.addresses}
    reasons = _reasons_by_address(endpoints, domain.type, finder)
    status = domain_status(domain, compiled.config, availability.pools)
    has_dead_address = any(compiled.config.why_no_address(endpoints[name]) for name in reasons)
    if not reasons or not (status.available or has_dead_address):
        return None, ()
    status = _with_dead_ends(status, reasons.values(), len(endpoints))
    return replace(status, available=status.available and len(reasons) < len(endpoints)), reasons.keys()


def _reasons_by_address(endpoints: Mapping[str, str], type_: str, finder: DeadEndFinder) -> dict[str, Reason]:
    """For each address that leads nowhere, the reason. `endpoints` maps the names of addresses to their endpoints."""
    reasons = {}
    for name, endpoint in endpoints.items():
        reason = finder(endpoint, type_) if endpoint_type(endpoint) == "domain" else None
        if reason:
            reasons[name] = reason
    return reasons


def causes(dead_ends: DeadEnds, compiled: Compiled) -> Mapping[str, Reason]:
    """Why each address in an answer leads nowhere."""
    config = compiled.config
    finder = _finder(compiled)
    reasons = {}
    for name, keys in dead_ends.users.items():
        if name not in config.addresses:
            continue
        domain = config.access_domains[keys[0]]
        if reason := finder(config.addresses[name].endpoint, domain.type):
            reasons[name] = reason
    return reasons


def _with_dead_ends(status: Status, reasons: Collection[Reason], count: int) -> Status:
    """The status of an object with `count` addresses. `reasons` has one reason for each address that leads nowhere."""
    health = Health.EXCEPTIONAL if len(reasons) == count else Health.OK_ALERT
    distinct_reasons = list(dict.fromkeys(reasons))
    return replace(status, health=health, reason=several(distinct_reasons))


def _finder(compiled: Compiled) -> DeadEndFinder:
    chains: dict[str, Chains] = {type_: Chains(partial(_step, compiled, type_)) for type_ in ANSWERS_WITH}
    return lambda name, type_: chains[type_].why_no_address(name)


def _step(compiled: Compiled, type_: str, name: str) -> Step:
    """Looks up one name of a chain in the hosted zones and the present answers."""

    def steered(key: str) -> list[str] | None:
        choices = compiled.choices.get(key)
        return [*choice.endpoints for choice in choices.values()] if choices else None

    def aliases(key: str) -> list[str]:
        choices = compiled.choices.get(key, {}).values()
        return [*choice.endpoints for choice in choices if choice.is_alias]

    return look_up(compiled.config, steered, aliases, type_, name)
