"""Finds what is wrong now, by cause: the addresses, pools and access domains that are not available, and their effect.

An access domain is a DNS name that is answered from pools of addresses. If it has no available address, its addresses
or pools are the problems. The access domain itself is a problem only if it has no pool.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import can_serve
from trunkline.documents.config import Config
from trunkline.health.availability import NO_ENABLED_ADDRESS, Availability, domain_status
from trunkline.health.status import DISABLED, Health, Status
from trunkline.impact.changes.dead_ends import causes, find_dead_ends
from trunkline.impact.problems.effects import (
    Effect,
    EffectFinder,
)
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incident, State
from trunkline.snapshot.compile import Compiled

ObjectProblem = Incident
"""The problem of one address, pool or access domain. Only the API calls it an incident."""


@dataclass(frozen=True, slots=True)
class _Cause:
    state: State
    reason: Reason
    lines: tuple[str, ...] = ()


def find_object_problems(
    compiled: Compiled, availability: Availability, held: Mapping[str, Status]
) -> tuple[ObjectProblem, ...]:
    """The problems, the worst first: those that leave access domains without an available address, then those that
    change answers, then degraded addresses that clients get, then the others.

    `held` has the status of the failing addresses that the brake keeps in answers.
    """
    config = compiled.config
    addresses = dict(_address_causes(config, availability.addresses, held))
    pools = dict(_pool_causes(config))
    held_names = [name for name, cause in addresses.items() if cause.state == "held"]
    address_effects, pool_effects = EffectFinder(compiled, availability, addresses, held_names).effects(
        addresses, pools
    )
    degraded = {name: cause for name, cause in _degraded(availability.addresses) if name not in addresses}
    degraded_effects, _ = EffectFinder(compiled, availability, degraded).effects(degraded)
    address_effects |= degraded_effects
    addresses |= degraded
    dead_ends = find_dead_ends(compiled, availability)
    for name, reason in causes(dead_ends, compiled).items():
        keys = dead_ends.users[name]
        unavailable = [key for key in keys if not dead_ends.access_domains[key].available]
        addresses[name] = _Cause("down", reason)
        address_effects[name] = Effect.on(keys, unavailable)
    problems = [_problem("address", name, cause, address_effects[name], config) for name, cause in addresses.items()]
    problems += [_problem("pool", name, cause, pool_effects[name], config) for name, cause in pools.items()]
    problems += _domains_without_pools(compiled)
    return tuple(sorted(problems, key=_urgency))


def find_effects(compiled: Compiled, availability: Availability, names: Collection[str]) -> dict[str, Reason]:
    """The effect of each failing address in `names`, as its problem would describe it. Only the access domains of
    these addresses are examined, so the time does not grow with the failures elsewhere."""
    config = compiled.config
    statuses = {name: availability.addresses[name] for name in _in_same_domains(names, config)}
    down = dict(_address_causes(config, statuses, {})).keys()
    degraded = dict(_degraded(statuses)).keys() - down
    reasons: dict[str, Reason] = {}
    for failing in (down, degraded):
        effects, _ = EffectFinder(compiled, availability, failing).effects(failing & set(names))
        reasons |= {name: effect.reason for name, effect in effects.items()}
    return reasons


def _in_same_domains(addresses: Collection[str], config: Config) -> set[str]:
    """These addresses, if they exist, and all other addresses of their access domains."""
    own_pools = {pool for name in addresses for pool in config.pools_of_address.get(name, ())}
    keys = {key for pool in own_pools for key in config.domains_of_pool.get(pool, ())}
    distinct_settings = {config.access_domains[key].settings for key in keys}
    pools = {*settings.pool_names for settings in distinct_settings}
    existing = {name for name in addresses if name in config.addresses}
    return existing.union(ref.address for pool in pools for ref in config.pools[pool].addresses)


def _urgency(problem: ObjectProblem) -> tuple[int, int, int, str]:
    if not problem.access_domains:
        rank = 3
    elif problem.state == "degraded":
        rank = 2
    elif problem.unavailable or problem.state == "held":
        rank = 0
    else:
        rank = 1
    return rank, -problem.unavailable, -problem.access_domains, problem.name


def _address_causes(
    config: Config, statuses: Mapping[str, Status], held: Mapping[str, Status]
) -> Iterator[tuple[str, _Cause]]:
    """Addresses that are enabled and not available for all or some lines, and those that the brake keeps in answers."""
    for name, status in statuses.items():
        current = held.get(name)
        if current:
            down_lines = current.down_lines if current.is_split else ()
            yield name, _Cause("held", Reason("held_failing", cause=current.reason), down_lines)
        elif status.is_split:
            yield name, _Cause("down", status.reason, status.down_lines)
        elif not (status.available or status.is_standby) and config.addresses[name].enabled:
            yield name, _address_cause(name, status, config)


def _degraded(statuses: Mapping[str, Status]) -> Iterator[tuple[str, _Cause]]:
    """Addresses that are available for all lines although some of their checks fail."""
    for name, status in statuses.items():
        is_failing = status.health in (Health.OK_ALERT, Health.EXCEPTIONAL) or status.fails_somewhere
        if status.available and is_failing and not status.is_split:
            yield name, _Cause("degraded", status.reason)


def _address_cause(name: str, status: Status, config: Config) -> _Cause:
    if override := config.overrides.get(name):
        failing = dict(status.reason.parameters).get("cause")
        reason = Reason("set_by_hand", why=override.reason, by=override.by or None, cause=failing)
        return _Cause("drain" if override.state == "drain" else "forced_down", reason)
    return _Cause("forced_down" if config.addresses[name].mode == "manual" else "down", status.reason)


def _pool_causes(config: Config) -> Iterator[tuple[str, _Cause]]:
    """Pools that an access domain uses, but that have nothing to answer with. A disabled pool counts only if it leaves
    an access domain without any other pool."""
    for name, pool in config.pools.items():
        if can_serve(pool, config):
            continue
        domains = [config.access_domains[key] for key in config.domains_of_pool.get(name, ())]
        if pool.enabled and any(domain.enabled for domain in domains):
            yield name, _Cause("empty", NO_ENABLED_ADDRESS)
        elif any(domain.enabled and not _has_usable_pool(domain, config) for domain in domains):
            yield name, _Cause("empty", DISABLED)


def _has_usable_pool(domain: AccessDomain, config: Config) -> bool:
    return any(can_serve(config.pools[ref.pool], config) for ref in domain.pools)


def _domains_without_pools(compiled: Compiled) -> Iterator[ObjectProblem]:
    config = compiled.config
    for key in [key for key, choices in compiled.choices.items() if not choices]:
        domain = config.access_domains[key]
        if not domain.pools:
            cause = _Cause("empty", domain_status(domain, config, {}).reason)
            effect = Effect.on([key], unavailable=[key])
            yield _problem("access_domain", key, cause, effect, config)


def _problem(kind: str, name: str, cause: _Cause, effect: Effect, config: Config) -> ObjectProblem:
    address = config.addresses.get(name) if kind == "address" else None
    reason = effect.reason
    return ObjectProblem(
        kind=kind,
        name=name,
        endpoint=address.endpoint if address else None,
        state=cause.state,
        since=None,
        because=_sentence(cause.reason),
        reason=cause.reason,
        effect=_sentence(reason),
        effect_reason=reason,
        access_domains=effect.affected.domain_count,
        name_count=effect.affected.name_count,
        unavailable=effect.unavailable.domain_count,
        examples=tuple(effect.examples),
        changes=effect.changes,
        lines=cause.lines,
    )


@lru_cache(maxsize=64)
def _sentence(reason: Reason) -> str:
    """Thousands of servers that fail together have the same few reasons."""
    return str(reason)
