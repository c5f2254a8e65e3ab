"""Determines whether each address, pool and access domain is available, from the verdicts of the health checks.

An address or a pool has a judgement, such as `any_ok` or `p50_ok`: how many of its monitors or addresses must be up.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cache

from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.copy_on_write import with_changes
from trunkline.documents.pool import Address, Override, Pool
from trunkline.health.observation import Task
from trunkline.health.tally import UNKNOWN, Verdict
from trunkline.policies.policy import down_reason
from trunkline.reasons.reason import Reason, several, steps
from trunkline.results.checks import TaskState

Verdicts = Mapping[Task, Verdict]

DISABLED = Reason("disabled")
NO_ENABLED_ADDRESS = Reason("no_enabled_address")


class Health(StrEnum):
    """In order of severity. Only what is `exceptional` (down) is not served; `ok_alert` is degraded."""

    OK = "ok"
    OK_ALERT = "ok_alert"
    OK_NO_MONITOR = "ok_no_monitor"
    EXCEPTIONAL = "exceptional"


@dataclass(frozen=True, slots=True)
class Status:
    """Whether one address, pool or access domain is available, and why."""

    health: Health
    available: bool
    reason: Reason

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)

    @property
    def is_disabled(self) -> bool:
        """Whether an operator disabled it; its health may still be good."""
        return self.reason == DISABLED


@dataclass(frozen=True, slots=True)
class Availability:
    """The status of every address and every pool, by name."""

    addresses: Mapping[str, Status] = field(default_factory=dict)
    pools: Mapping[str, Status] = field(default_factory=dict)

    @classmethod
    def of(cls, config: Config, verdicts: Verdicts) -> Availability:
        """The status of all addresses and pools."""
        addresses = {name: address_status(one, config, verdicts) for name, one in config.addresses.items()}
        return cls(addresses, {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()})

    def with_new_verdicts(self, config: Config, verdicts: Verdicts, names: Iterable[str]) -> Availability:
        """Updates these addresses, and the pools that contain them, after their verdicts changed."""
        changed = {name: address_status(config.addresses[name], config, verdicts) for name in names}
        return self.with_statuses(config, changed)

    def with_new_documents(self, config: Config, verdicts: Verdicts, keys: Collection[Key]) -> Availability:
        """Updates or removes the addresses and pools among `keys` after a change of documents.

        `keys` must contain all documents that changed, and all that refer to them.
        """
        changed, kept = {name for kind, name in keys if kind == Address.kind}, config.addresses
        found = {name: address_status(kept[name], config, verdicts) for name in changed if name in kept}
        addresses = with_changes(self.addresses, found, changed - found.keys())
        concerned = {name for kind, name in keys if kind == Pool.kind}
        pools = {name: pool_status(config.pools[name], config, addresses) for name in concerned if name in config.pools}
        return Availability(addresses, with_changes(self.pools, pools, concerned - pools.keys()))

    def with_statuses(self, config: Config, given: Mapping[str, Status]) -> Availability:
        """Replaces the status of some addresses, such as those that the brake holds, and updates their pools."""
        if not given:
            return self
        addresses = with_changes(self.addresses, given)
        concerned = {pool for name in given for pool in config.pools_of_address.get(name, ())}
        pools = {name: pool_status(config.pools[name], config, addresses) for name in concerned}
        return Availability(addresses, with_changes(self.pools, pools))


def tasks_of(address: Address, config: Config) -> tuple[Task, ...]:
    """The health tasks of an address: one for each of its monitors and ports."""
    name, monitors = address.name, config.monitors
    return tuple([Task(name, ref.monitor, monitors[ref.monitor].port_for(ref.port)) for ref in address.monitors])


def address_status(address: Address, config: Config, verdicts: Verdicts) -> Status:
    """The status of an address. Whether it is enabled comes first, then an override, then its mode and health."""
    health, reason = _health(address, config, verdicts)
    if not address.enabled:
        return Status(health, False, DISABLED)
    failing = reason if health is Health.EXCEPTIONAL else None
    if override := config.overrides.get(address.name):
        return Status(health, override.state == "up", _forced(override, failing))
    if address.mode == "manual":
        by_hand = Reason("manual", status=address.manual_status, cause=failing)
        return Status(health, address.manual_status == "available", by_hand)
    return Status(health, health is not Health.EXCEPTIONAL, reason)


def _forced(override: Override, failing: Reason | None) -> Reason:
    by, why = override.by or None, override.reason
    if override.state != "drain":
        return Reason("forced", state=override.state, by=by, why=why, cause=failing)
    return Reason("draining", at=override.since or None, by=by, why=why, cause=failing)


def _health(address: Address, config: Config, verdicts: Verdicts) -> tuple[Health, Reason]:
    tasks = tasks_of(address, config)
    if not tasks:
        return Health.OK_NO_MONITOR, Reason("not_monitored")
    found = [(task, verdicts.get(task, UNKNOWN)) for task in tasks]
    failing = [(task, verdict) for task, verdict in found if verdict.state is TaskState.ALERT]
    if not failing:
        return Health.OK, found[0][1].reason
    if len(found) == 1:
        cause = failing[0][1].reason
    else:
        cause = several([Reason("monitor_result", monitor=task.monitor, cause=one.reason) for task, one in failing])
    if address.judgement.met(len(found) - len(failing), len(found)):
        return Health.OK_ALERT, Reason("judgement_met", cause=cause, judgement=str(address.judgement))
    return Health.EXCEPTIONAL, cause


def pool_status(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> Status:
    """The status of a pool. Disabled addresses do not count; a pool without enabled addresses is never available."""
    counted = [ref.address for ref in pool.addresses if config.addresses[ref.address].enabled]
    up = {name for name in counted if addresses[name].available}
    health, reason = _judge_pool(pool, counted, up, addresses)
    if not pool.enabled:
        return Status(health, False, DISABLED)
    return Status(health, health is not Health.EXCEPTIONAL, reason)


def _judge_pool(pool: Pool, counted: list[str], up: set[str], addresses: Mapping[str, Status]) -> tuple[Health, Reason]:
    if not counted:
        return Health.EXCEPTIONAL, NO_ENABLED_ADDRESS
    if len(up) == len(counted):
        return Health.OK, Reason("all_addresses_available")
    if len(counted) == 1:
        return Health.EXCEPTIONAL, addresses[counted[0]].reason
    cause = down_reason("address", [(name, addresses[name].reason) for name in counted if name not in up])
    if pool.judgement.met(len(up), len(counted)):
        return Health.OK_ALERT, Reason("some_addresses_available", up=len(up), count=len(counted), cause=cause)
    if not up:
        return Health.EXCEPTIONAL, cause
    reason = Reason("judgement_not_met", up=len(up), count=len(counted), judgement=str(pool.judgement), cause=cause)
    return Health.EXCEPTIONAL, reason


def domain_status(domain: SteeringSettings, config: Config, pools: Mapping[str, Status]) -> Status:
    """The status of an access domain. If no pool is available, the fallback answers."""
    up = {ref.pool for ref in domain.pools if pools[ref.pool].available}
    health = Health.EXCEPTIONAL if not up else Health.OK if len(up) == len(domain.pools) else Health.OK_ALERT
    if not domain.enabled:
        return Status(health, False, DISABLED)
    if not domain.pools:
        return Status(health, False, Reason("no_pool"))
    if not any(can_serve(config.pools[ref.pool], config) for ref in domain.pools):
        return Status(health, False, steps(NO_ENABLED_ADDRESS, Reason("zone_records")))
    if not up:
        return Status(health, False, Reason("fallback_active"))
    down = tuple(ref.pool for ref in domain.pools if ref.pool not in up)
    return Status(health, True, Reason("some_pools_down", pools=down) if down else Reason("all_pools_available"))


class DomainStatuses(Mapping[str, Status]):
    """The status of each access domain, by key. It is determined when someone asks, once for all that have the same
    settings."""

    def __init__(self, config: Config, pools: Mapping[str, Status]) -> None:
        self._domains = config.access_domains
        self._status_of = cache(lambda settings: domain_status(settings, config, pools))

    def __getitem__(self, key: str) -> Status:
        return self._status_of(self._domains[key].settings)

    def __iter__(self) -> Iterator[str]:
        return iter(self._domains)

    def __len__(self) -> int:
        return len(self._domains)

    def counted(self) -> Iterator[tuple[Status, int]]:
        """The statuses with the numbers of access domains that have them; the same status can occur several times."""
        for settings, count in Counter(one.settings for one in self._domains.values()).items():
            yield self._status_of(settings), count


def can_serve(pool: Pool, config: Config) -> bool:
    """Whether the pool has anything to answer with, if health is ignored."""
    return pool.enabled and any(config.addresses[ref.address].enabled for ref in pool.addresses)
