"""Determines whether each address, pool and access domain is available, from the verdicts of the health checks.

An address or a pool has a judgement, such as `any_ok` or `p50_ok`: how many of its monitors or addresses must be up.
With `by_line` in the settings, an address or a pool can be up for the clients on some lines and down for others.
"""

from collections import Counter
from collections.abc import Callable, Collection, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from trunkline.documents.access_domain import AccessDomain, SharedSettings, SteeringSettings
from trunkline.documents.active_members import (
    can_serve,
    is_non_preemptive,
    left_members,
    remaining_addresses,
    remaining_pools,
)
from trunkline.documents.config import Config, Key
from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.containers.index import names_by_kind
from trunkline.documents.host import TYPE_OF_POOL
from trunkline.documents.pool import Address, Pool
from trunkline.health.address_status import Verdicts, address_status
from trunkline.health.resolution import NOTHING_RESOLVED, Resolutions
from trunkline.health.status import DISABLED, SIDELINED_RANKS, Health, Rank, Status, split_status
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.policies import find_policy
from trunkline.policies.policy import down_reason
from trunkline.reasons.reason import Reason, several, steps

NO_ENABLED_ADDRESS = Reason("no_enabled_address")
ALL_ADDRESSES_AVAILABLE = Reason("all_addresses_available")

MAX_NAMED_LINES = 5
"""The maximum number of lines that are listed in the status of an access domain."""


HEALTHY_POOL = Status(Health.OK, True, ALL_ADDRESSES_AVAILABLE)
"""The usual status of a pool. It is a single object, because there may be very many pools."""


@dataclass(frozen=True)
class Availability:
    """The status of every address and every pool, by name.

    `resolutions` has the IP addresses that the flattened hosts had when these statuses were determined.
    """

    addresses: Mapping[str, Status] = frozendict()
    pools: Mapping[str, Status] = frozendict()
    resolutions: Resolutions = NOTHING_RESOLVED

    @classmethod
    def of(cls, config: Config, verdicts: Verdicts, resolutions: Resolutions = NOTHING_RESOLVED) -> Availability:
        """The status of all addresses and pools."""
        addresses = {
            name: address_status(address, config, verdicts, resolutions) for name, address in config.addresses.items()
        }
        pools = {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()}
        return cls(addresses, pools, resolutions)

    def with_resolutions(self, resolutions: Resolutions) -> Availability:
        """A copy with other resolutions. The statuses stay as they are until they are updated."""
        return self if resolutions is self.resolutions else replace(self, resolutions=resolutions)

    def of_type(self, record_type: str) -> Availability:
        """The availability in answers of this record type. It differs only for flattened addresses."""
        return replace(self, addresses=_StatusView(self.addresses, lambda status: status.of_type(record_type)))

    def in_pool(self, pool: Pool) -> Availability:
        """The availability for the record type of a pool."""
        return self.of_type(TYPE_OF_POOL[pool.type]) if pool.type in TYPE_OF_POOL else self

    def seen_from(self, lines: Sequence[str]) -> Availability:
        """The availability for a client on these lines, the most specific first."""
        return self._view(lambda status: status.on(lines))

    @cached_property
    def anywhere(self) -> Availability:
        """A view in which an address or a pool counts as available if it is available for at least one line."""
        return self._view(lambda status: status.anywhere)

    def tolerating(self, rank: Rank) -> Availability:
        """A view in which servers of this rank or a better one count as up."""
        return self._view(lambda status: status.tolerating(rank)) if rank else self

    def _view(self, select: Callable[[Status], Status]) -> Availability:
        return Availability(_StatusView(self.addresses, select), _StatusView(self.pools, select), self.resolutions)

    def reevaluated(self, config: Config, verdicts: Verdicts, keys: Collection[Key]) -> Availability:
        """Updates or removes the addresses and pools among `keys`, after new documents, verdicts or resolutions.

        `keys` must contain all objects that changed, and all objects that refer to a changed object.
        """
        names = names_by_kind(keys)
        address_names = names.get(Address.kind, {}).keys()
        pool_names = names.get(Pool.kind, {}).keys()
        address_statuses = {
            name: address_status(config.addresses[name], config, verdicts, self.resolutions)
            for name in address_names
            if name in config.addresses
        }
        addresses = with_changes(self.addresses, address_statuses, address_names - address_statuses.keys())
        pool_statuses = {
            name: pool_status(config.pools[name], config, addresses) for name in pool_names if name in config.pools
        }
        pools = with_changes(self.pools, pool_statuses, pool_names - pool_statuses.keys())
        return Availability(addresses, pools, self.resolutions)

    def with_statuses(self, config: Config, statuses: Mapping[str, Status]) -> Availability:
        """Replaces the status of some addresses, such as those that the brake holds, and updates their pools."""
        if not statuses:
            return self
        addresses = with_changes(self.addresses, statuses)
        affected_pools = {pool for name in statuses for pool in config.pools_of_address.get(name, ())}
        pools = {name: pool_status(config.pools[name], config, addresses) for name in affected_pools}
        return Availability(addresses, with_changes(self.pools, pools), self.resolutions)


class _StatusView(Mapping[str, Status]):
    """The statuses as some clients see them. `select` is applied to a status when it is read."""

    def __init__(self, statuses: Mapping[str, Status], select: Callable[[Status], Status]) -> None:
        self._statuses = statuses
        self._select = select

    def __getitem__(self, name: str) -> Status:
        return self._select(self._statuses[name])

    def __iter__(self) -> Iterator[str]:
        return iter(self._statuses)

    def __len__(self) -> int:
        return len(self._statuses)


def pool_status(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> Status:
    """The status of a pool. If the status differs between lines, it includes the status for each line."""
    if _is_healthy(pool, config, addresses):
        return HEALTHY_POOL
    status = _pool_status_by_line(pool, config, addresses)
    if not any(addresses[ref.address].tolerated for ref in pool.addresses):
        return status
    tolerant = (Availability(addresses).tolerating(rank).addresses for rank in SIDELINED_RANKS)
    return replace(status, tolerated=tuple(_pool_status_by_line(pool, config, assumed) for assumed in tolerant))


def _pool_status_by_line(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> Status:
    record_type = TYPE_OF_POOL.get(pool.type, "CNAME")
    statuses = {ref.address: addresses[ref.address].of_type(record_type) for ref in pool.addresses}
    status = _pool_status(pool, config, statuses)
    statuses_by_line = [address.lines for address in statuses.values() if address.is_split]
    if not (statuses_by_line and pool.enabled):
        return status
    split = split_status(statuses_by_line, lambda lines: _pool_status(pool, config, _on_lines(lines, statuses)))
    if split.lines:
        return split
    if status.health is Health.OK:
        return replace(status, health=Health.OK_ALERT, reason=_some_lines_down(statuses))
    return status


def _is_healthy(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> bool:
    """Whether the pool is enabled, and has only enabled addresses that are available on all lines."""
    for ref in pool.addresses:
        status = addresses[ref.address]
        if status.lines or status.types or not status.available or not config.addresses[ref.address].enabled:
            return False
    return pool.enabled and bool(pool.addresses)


def _on_lines(lines: Sequence[str], addresses: Mapping[str, Status]) -> Mapping[str, Status]:
    """The statuses for a client on these lines, with reasons that name no line."""
    statuses = {}
    for name, address in addresses.items():
        status = address.on(lines)
        if status.reason.code == "for_line":
            status = replace(status, reason=dict(status.reason.parameters)["cause"])
        statuses[name] = status
    return statuses


def _some_lines_down(addresses: Mapping[str, Status]) -> Reason:
    split = ((name, status.down_lines) for name, status in addresses.items() if status.is_split)
    return several([Reason("address_down_for", address=name, lines=lines) for name, lines in split])


def _pool_status(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> Status:
    """The status of a pool, in which disabled and left addresses and standbys do not count. Without others, it is
    unavailable."""
    members = [ref.address for ref in remaining_addresses(pool, config) if config.addresses[ref.address].enabled]
    enabled = [name for name in members if not addresses[name].is_standby]
    if members and not enabled and pool.enabled:
        return Status(Health.OK, False, addresses[members[0]].reason, is_standby=True)
    up = {name for name in enabled if addresses[name].available}
    health, reason = _judge_pool(pool, enabled, up, addresses)
    if not pool.enabled:
        return Status(health, False, DISABLED)
    if health is not Health.EXCEPTIONAL:
        return Status(health, True, reason)
    unsteady_count = sum(addresses[name].unsteady for name in enabled)
    is_unsteady = unsteady_count > 0 and pool.judgement.met(len(up) + unsteady_count, len(enabled))
    return Status(health, False, reason, unsteady=is_unsteady)


def _judge_pool(pool: Pool, enabled: list[str], up: set[str], addresses: Mapping[str, Status]) -> tuple[Health, Reason]:
    if not enabled:
        return Health.EXCEPTIONAL, NO_ENABLED_ADDRESS
    if len(up) == len(enabled):
        return Health.OK, ALL_ADDRESSES_AVAILABLE
    if len(enabled) == 1:
        return Health.EXCEPTIONAL, addresses[enabled[0]].reason
    cause = down_reason("address", [(name, addresses[name].reason) for name in enabled if name not in up])
    if pool.judgement.met(len(up), len(enabled)):
        return Health.OK_ALERT, Reason("some_addresses_available", up=len(up), count=len(enabled), cause=cause)
    if not up:
        return Health.EXCEPTIONAL, cause
    reason = Reason("judgement_not_met", up=len(up), count=len(enabled), judgement=str(pool.judgement), cause=cause)
    return Health.EXCEPTIONAL, reason


def domain_status(domain: SteeringSettings, config: Config, pools: Mapping[str, Status]) -> Status:
    """The status of an access domain. If no pool is available, the fallback answers."""
    refs = remaining_pools(domain, config)
    refs = [ref for ref in refs if not pools[ref.pool].is_standby] or refs
    up = {ref.pool for ref in refs if pools[ref.pool].anywhere.available}
    split_pools = [ref.pool for ref in refs if pools[ref.pool].lines]
    passing = {ref.pool for ref in refs if pools[ref.pool].has_service}
    if not passing:
        health = Health.EXCEPTIONAL
    elif split_pools or len(up) < len(refs):
        health = Health.OK_ALERT
    else:
        health = Health.OK
    if not domain.enabled:
        return Status(health, False, DISABLED)
    if not domain.pools:
        return Status(health, False, Reason("no_pool"))
    if not any(can_serve(config.pools[ref.pool], config) for ref in refs):
        return Status(health, False, steps(NO_ENABLED_ADDRESS, Reason("zone_records")))
    if not passing and any(pools[ref.pool].tolerating(SIDELINED_RANKS[-1]).anywhere.available for ref in refs):
        return Status(health, False, Reason("only_unsteady"), unsteady=True)
    if not passing:
        return Status(health, False, Reason("fallback_active"))
    if lines := lines_without_pool(domain, config, passing):
        return Status(Health.EXCEPTIONAL, False, _fallback_for(lines))
    if not up and (is_non_preemptive(domain) or all(is_non_preemptive(config.pools[name]) for name in passing)):
        return Status(Health.EXCEPTIONAL, False, Reason("fallback_active"))  # the active member stays, even if dead
    if not up:
        statuses = (pools[ref.pool] for ref in refs)
        some_fail = any(pool.tolerating(Rank.PASSING) != pool.tolerating(Rank.FAILING_OFTEN) for pool in statuses)
        return Status(health, True, Reason("only_unsteady" if some_fail else "held_but_passing"))
    down = tuple(ref.pool for ref in refs if ref.pool not in up)
    reasons = [Reason("some_pools_down", pools=down)] if down else []
    reasons += (Reason("pool_down_for", pool=name, lines=pools[name].down_lines) for name in split_pools)
    return Status(health, True, several(reasons) if reasons else Reason("all_pools_available"))


def _fallback_for(lines: Sequence[str]) -> Reason:
    unnamed = len(lines[MAX_NAMED_LINES:])
    return Reason("fallback_active_for", lines=tuple(lines[:MAX_NAMED_LINES]), more=unnamed or None)


def stays_on_lines(domain: SteeringSettings) -> bool:
    """Whether a client gets the fallback, and not the pool of another line, if nothing is available on its lines."""
    return domain.all_down == "as_if_up" and find_policy(domain.policy).by_line


def lines_without_pool(domain: SteeringSettings, config: Config, available_pools: Container[str]) -> list[str]:
    """The lines whose clients get the fallback because `stays_on_lines` is true for the access domain.

    Such a line has pools, but no pool is available on the line itself, on its permitted wider lines or on `default`.
    """
    if not stays_on_lines(domain):
        return []
    refs = [ref for ref in domain.pools if ref.pool in config.pools and can_serve(config.pools[ref.pool], config)]
    used_lines = {canonical(line) for ref in refs for line in ref.lines}
    served_lines = {canonical(line) for ref in refs if ref.pool in available_pools for line in ref.lines}
    if DEFAULT in served_lines:
        return []
    unserved = sorted(used_lines - served_lines)
    if not domain.parent_lines:
        return unserved
    return [line for line in unserved if served_lines.isdisjoint(ancestors(line))]


def missed_pools(domain: SteeringSettings, config: Config, available_pools: Collection[str]) -> frozenset[str]:
    """The pools whose recovery would help the clients who get the fallback. `available_pools` are the available pools
    of this access domain."""
    remaining = frozenset(ref.pool for ref in remaining_pools(domain, config))
    if remaining.isdisjoint(available_pools):
        return remaining
    unserved = lines_without_pool(domain, config, available_pools)
    if not unserved:
        return frozenset()
    wider = [wider_line for line in unserved for wider_line in ancestors(line)] if domain.parent_lines else []
    lines = {*unserved, *wider, DEFAULT}
    return frozenset(ref.pool for ref in domain.pools if not lines.isdisjoint(map(canonical, ref.lines)))


class DomainStatuses(Mapping[str, Status]):
    """The status of each access domain, by key.

    A status is determined when it is read, once for all access domains that have the same settings. For the keys in
    `exceptions`, the status in that mapping is returned instead.
    """

    def __init__(
        self, config: Config, pools: Mapping[str, Status], exceptions: Mapping[str, Status] | None = None
    ) -> None:
        self._domains = config.access_domains
        self._exceptions = exceptions or {}
        self._config = config
        self._pools = pools
        self._known: dict[tuple[SharedSettings, Sequence[str]], Status] = {}

    def __getitem__(self, key: str) -> Status:
        return self._exceptions.get(key) or self._status_of(self._domains[key])

    def _status_of(self, domain: AccessDomain) -> Status:
        situation = domain.settings, left_members(domain, self._config)
        if situation not in self._known:
            self._known[situation] = domain_status(domain, self._config, self._pools)
        return self._known[situation]

    def __iter__(self) -> Iterator[str]:
        return iter(self._domains)

    def __len__(self) -> int:
        return len(self._domains)

    def counted(self) -> Iterator[tuple[Status, int]]:
        """Each status with the number of access domains that have it. A status can occur several times."""
        yield from ((status, 1) for status in self._exceptions.values())
        others = (domain.settings for key, domain in self._domains.items() if key not in self._exceptions)
        for settings, count in Counter(others).items():
            yield domain_status(settings, self._config, self._pools), count
