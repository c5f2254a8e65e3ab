"""Finds the moves that must not rest on an old result, because nothing takes them back: see `checks.evidence`."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import NamedTuple

from trunkline.documents.active_members import (
    Owner,
    active_member,
    addresses_of_member,
    is_non_preemptive,
    left_members,
    member_names,
)
from trunkline.documents.config import Config
from trunkline.documents.pool import Pool
from trunkline.health.address_status import is_set_by_operator


class Takeover(NamedTuple):
    """The addresses that have the clients of a list, and those that may take them over."""

    active: frozenset[str]
    standbys: frozenset[str]


def needs_writes(address: str, config: Config) -> bool:
    """Whether a check of this address tells a server that accepts writes from a standby."""
    return any(config.monitors[ref.monitor].needs_writes for ref in config.addresses[address].monitors)


class Takeovers:
    """The takeovers of one configuration. They are determined when they are first needed."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._by_address: dict[str, tuple[Takeover, ...]] = {}
        self._by_pool: dict[str, set[Takeover]] = {}

    def of(self, address: str) -> tuple[Takeover, ...]:
        """Those in which an address has a part."""
        if not self._may_exist:
            return ()
        if address not in self._by_address:
            pools = self._config.pools_of_address.get(address, ())
            of_pools = {*self._of_pool(pool) for pool in pools}
            own = (takeover for takeover in of_pools if address in takeover.active or address in takeover.standbys)
            self._by_address[address] = tuple(own)
        return self._by_address[address]

    @cached_property
    def _may_exist(self) -> bool:
        return bool(self._config.active_members) or self._has_write_checks

    @cached_property
    def _has_write_checks(self) -> bool:
        return any(monitor.needs_writes for monitor in self._config.monitors.values())

    def _of_pool(self, name: str) -> set[Takeover]:
        if name not in self._by_pool:
            self._by_pool[name] = set(self._find(self._config.pools[name]))
        return self._by_pool[name]

    def _find(self, pool: Pool) -> Iterator[Takeover]:
        """Without a non-preemptive list, each database of a name may take over from the others."""
        config = self._config
        domains = [config.access_domains[key] for key in config.domains_of_pool.get(pool.name, ())]
        staying = filter(is_non_preemptive, domains)
        lists: list[Owner] = [
            *{(domain.settings, active_member(domain, config)): domain for domain in staying}.values()
        ]
        if is_non_preemptive(pool):
            lists.append(pool)
        yield from map(self._of_list, lists)
        for settings in {domain.settings for domain in domains} if self._has_write_checks and not lists else ():
            addresses = (*member_names(config.pools[name]) for name in settings.pool_names)
            databases = frozenset(self._databases(addresses))
            yield Takeover(databases, self._usable(databases))

    def _of_list(self, owner: Owner) -> Takeover:
        config = self._config
        members = member_names(owner)
        active = active_member(owner, config)
        leading = [active] if active in members else members[:1]
        passed_over = {*leading, *left_members(owner, config)}
        others = [member for member in members if member not in passed_over]
        if not isinstance(owner, Pool):
            others = [name for name in others if config.pools[name].enabled]
        addresses = frozenset({*addresses_of_member(member, owner, config) for member in leading})
        standbys = {*addresses_of_member(member, owner, config) for member in others}
        return Takeover(addresses, self._usable({*standbys, *self._databases(addresses)}))

    def _databases(self, addresses: Iterable[str]) -> Iterator[str]:
        return (name for name in addresses if needs_writes(name, self._config))

    def _usable(self, addresses: Iterable[str]) -> frozenset[str]:
        config = self._config
        return frozenset(name for name in addresses if not is_set_by_operator(config.addresses[name], config))
