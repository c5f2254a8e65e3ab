"""Determines whether each address, pool and access domain is available, from the verdicts of the health checks.

An address or a pool has a judgement, such as `any_ok` or `p50_ok`: how many of its monitors or addresses must be up.
With `by_line` in the settings, it can be up for the clients on some lines and down for others.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cache, cached_property

from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.copy_on_write import with_changes
from trunkline.documents.index import names_by_kind
from trunkline.documents.pool import Address, Override, Pool
from trunkline.health.by_line import ByLine, for_all_clients, for_client, main_lines
from trunkline.health.observation import Task
from trunkline.health.tally import CANNOT_CHECK, UNKNOWN, Verdict
from trunkline.lines.catalogue import DEFAULT
from trunkline.policies.policy import down_reason
from trunkline.reasons.reason import Reason, several, steps
from trunkline.results.checks import TaskState

Verdicts = Mapping[Task, Verdict]

DISABLED = Reason("disabled")
NO_ENABLED_ADDRESS = Reason("no_enabled_address")
NOT_MONITORED = Reason("not_monitored")
ALL_ADDRESSES_AVAILABLE = Reason("all_addresses_available")


class Health(StrEnum):
    """In order of severity. Only what is `exceptional` (down) is not served; `ok_alert` is degraded."""

    OK = "ok"
    OK_ALERT = "ok_alert"
    OK_NO_MONITOR = "ok_no_monitor"
    EXCEPTIONAL = "exceptional"


@dataclass(frozen=True, slots=True)
class Status:
    """Whether one address, pool or access domain is available, and why.

    If it is up for some lines and down for others, `lines` has the status for each line, with `default` last.
    `available` then applies to the line `default`.
    """

    health: Health
    available: bool
    reason: Reason
    lines: ByLine[Status] = ()

    def on(self, lines: Sequence[str]) -> Status:
        """The status for a client on these lines, the most specific first."""
        return for_client(self.lines, lines, self) if self.lines else self

    @property
    def anywhere(self) -> Status:
        """The status for a line on which it is available, if there is one."""
        return next((status for _, status in self.lines if status.available), self)

    @property
    def is_split(self) -> bool:
        """Whether it is available for some lines and not for others."""
        if not self.lines:
            return False
        return any(status.available != self.available for _, status in self.lines)

    @property
    def down_lines(self) -> tuple[str, ...]:
        """The lines for which it is down, if it is up for others."""
        return tuple(line for line, status in self.lines if status.health is Health.EXCEPTIONAL)

    def steers_as(self, other: Status) -> bool:
        """Whether this status and `other` mean availability for the same clients."""
        if not (self.is_split or other.is_split):
            return self.available == other.available
        return self._availability_by_line() == other._availability_by_line()

    def _availability_by_line(self) -> list[tuple[str, bool]]:
        return [(line, status.available) for line, status in self.lines]

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)

    @property
    def fails_somewhere(self) -> bool:
        """Whether some locations find it down, but too few for a verdict."""
        return self.reason.code in ("failing_at", "monitor_result") and "failing_at" in self.reason.codes

    @property
    def is_disabled(self) -> bool:
        """Whether an operator disabled it; its health may still be good."""
        return self.reason == DISABLED


UNMONITORED_ADDRESS = Status(Health.OK_NO_MONITOR, True, NOT_MONITORED)
HEALTHY_POOL = Status(Health.OK, True, ALL_ADDRESSES_AVAILABLE)
"""The usual statuses, which very many addresses and pools share."""


@dataclass(frozen=True)
class Availability:
    """The status of every address and every pool, by name."""

    addresses: Mapping[str, Status] = field(default_factory=dict)
    pools: Mapping[str, Status] = field(default_factory=dict)

    @classmethod
    def of(cls, config: Config, verdicts: Verdicts) -> Availability:
        """The status of all addresses and pools."""
        addresses = {name: address_status(address, config, verdicts) for name, address in config.addresses.items()}
        return cls(addresses, {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()})

    def seen_from(self, lines: Sequence[str]) -> Availability:
        """The availability for a client on these lines, the most specific first."""
        return self._view(lambda status: status.on(lines))

    @cached_property
    def anywhere(self) -> Availability:
        """The availability in which everything that is available for any line counts as available."""
        return self._view(lambda status: status.anywhere)

    def _view(self, select: Callable[[Status], Status]) -> Availability:
        return Availability(_StatusView(self.addresses, select), _StatusView(self.pools, select))

    def with_new_verdicts(self, config: Config, verdicts: Verdicts, names: Iterable[str]) -> Availability:
        """Updates these addresses, and the pools that contain them, after their verdicts changed."""
        changed = {name: address_status(config.addresses[name], config, verdicts) for name in names}
        return self.with_statuses(config, changed)

    def with_new_documents(self, config: Config, verdicts: Verdicts, keys: Collection[Key]) -> Availability:
        """Updates or removes the addresses and pools among `keys` after a change of the configuration.

        `keys` must contain all objects that changed, and all that refer to them.
        """
        names = names_by_kind(keys)
        address_names = names.get(Address.kind, set())
        pool_names = names.get(Pool.kind, set())
        address_statuses = {
            name: address_status(config.addresses[name], config, verdicts)
            for name in address_names
            if name in config.addresses
        }
        addresses = with_changes(self.addresses, address_statuses, address_names - address_statuses.keys())
        pool_statuses = {
            name: pool_status(config.pools[name], config, addresses) for name in pool_names if name in config.pools
        }
        return Availability(addresses, with_changes(self.pools, pool_statuses, pool_names - pool_statuses.keys()))

    def with_statuses(self, config: Config, statuses: Mapping[str, Status]) -> Availability:
        """Replaces the status of some addresses, such as those that the brake holds, and updates their pools."""
        if not statuses:
            return self
        addresses = with_changes(self.addresses, statuses)
        affected_pools = {pool for name in statuses for pool in config.pools_of_address.get(name, ())}
        pools = {name: pool_status(config.pools[name], config, addresses) for name in affected_pools}
        return Availability(addresses, with_changes(self.pools, pools))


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


def tasks_of(address: Address, config: Config) -> tuple[Task, ...]:
    """The health tasks of an address: one for each of its monitors and ports."""
    if not address.monitors:
        return ()
    name = address.name
    monitors = config.monitors
    return tuple([Task(name, ref.monitor, monitors[ref.monitor].port_for(ref.port)) for ref in address.monitors])


def checked_endpoints(address: Address, config: Config) -> dict[Task, str]:
    """The endpoint that each task of an address checks: the one in its monitor reference, or else the address's."""
    tasks = tasks_of(address, config)
    return {task: ref.endpoint or address.endpoint for task, ref in zip(tasks, address.monitors, strict=True)}


def address_status(address: Address, config: Config, verdicts: Verdicts) -> Status:
    """The status of an address. If lines differ, it includes the status for each line."""
    if not address.monitors:
        if address.enabled and address.mode == "auto" and address.name not in config.overrides:
            return UNMONITORED_ADDRESS
        return _address_status(address, config, Health.OK_NO_MONITOR, NOT_MONITORED)
    task_verdicts = [(task, verdicts.get(task, UNKNOWN)) for task in tasks_of(address, config)]
    status = _address_status(address, config, *_health(address, task_verdicts))
    differing = [verdict.lines for _, verdict in task_verdicts if verdict.lines]
    if not differing:
        return status

    def status_on(lines: Sequence[str]) -> Status:
        health, reason = _health(address, [(task, verdict.on(lines)) for task, verdict in task_verdicts])
        return Status(health, health is not Health.EXCEPTIONAL, reason)

    split = _split(differing, status_on)
    if not split.lines:
        return status
    by_line = []
    for line, checked in split.lines:
        by_line.append((line, _address_status(address, config, checked.health, checked.reason)))
    status = _address_status(address, config, split.health, split.reason, is_failing=True)
    return replace(status, lines=tuple(by_line))


def _split(parts: Sequence[ByLine[object]], status_on: Callable[[Sequence[str]], Status]) -> Status:
    """The status for `default`, which includes the statuses of other lines if they differ; see `for_all_clients`.

    The reason leaves out regions if a carrier explains the failure: the carrier's location is in these regions too.
    """
    lines = for_all_clients(parts, status_on, lambda status: status.available)
    _, default = lines[-1]
    if len(lines) == 1:
        return default
    up = main_lines([line for line, status in lines if status.available])
    down = main_lines([line for line, status in lines if not status.available])
    down_by_cause: dict[Reason, list[str]] = {}
    for line, status in lines:
        if line in down or (line == DEFAULT and not status.available):
            down_by_cause.setdefault(status.reason, []).append(line)
    causes = (Reason("down_for", lines=tuple(codes), cause=cause) for cause, codes in down_by_cause.items())
    reason = several([Reason("up_for", lines=up), *causes])
    health = Health.OK_ALERT if default.available else Health.EXCEPTIONAL
    by_line = tuple((line, _with_line_in_reason(line, status)) for line, status in lines)
    return Status(health, default.available, reason, by_line)


def _with_line_in_reason(line: str, status: Status) -> Status:
    return status if status.available else replace(status, reason=Reason("for_line", line=line, cause=status.reason))


def _address_status(
    address: Address, config: Config, health: Health, reason: Reason, *, is_failing: bool = False
) -> Status:
    """The status of an address. Being disabled takes precedence, then an override, then manual mode, then health."""
    if not address.enabled:
        return Status(health, False, DISABLED)
    failure = reason if is_failing or health is Health.EXCEPTIONAL else None
    if override := config.overrides.get(address.name):
        return Status(health, override.state == "up", _override_reason(override, failure))
    if address.mode == "manual":
        manual_reason = Reason("manual", status=address.manual_status, cause=failure)
        return Status(health, address.manual_status == "available", manual_reason)
    return Status(health, health is not Health.EXCEPTIONAL, reason)


def _override_reason(override: Override, failure: Reason | None) -> Reason:
    author = override.by or None
    if override.state != "drain":
        return Reason("forced", state=override.state, by=author, why=override.reason, cause=failure)
    return Reason("draining", at=override.since or None, by=author, why=override.reason, cause=failure)


def _health(address: Address, verdicts: Sequence[tuple[Task, Verdict]]) -> tuple[Health, Reason]:
    """The health of an address by the verdicts on its tasks. With several tasks, reasons name their monitors."""
    failing = [(task, verdict) for task, verdict in verdicts if verdict.state is TaskState.ALERT]
    _, first_verdict = verdicts[0]
    if len(verdicts) == 1:
        cause = first_verdict.reason
    elif failing:
        cause = several([_monitor_result(task, verdict) for task, verdict in failing])
    else:
        cause = _notable_result(verdicts) or first_verdict.reason
    if not failing:
        return Health.OK, cause
    if address.judgement.met(len(verdicts) - len(failing), len(verdicts)):
        return Health.OK_ALERT, Reason("judgement_met", cause=cause, judgement=str(address.judgement))
    return Health.EXCEPTIONAL, cause


def _notable_result(verdicts: Sequence[tuple[Task, Verdict]]) -> Reason | None:
    """The first result that operators should know about, although no task is down."""
    for task, verdict in verdicts:
        if verdict.reason.code in (*CANNOT_CHECK, "failing_at"):
            return _monitor_result(task, verdict)
    return None


def _monitor_result(task: Task, verdict: Verdict) -> Reason:
    return Reason("monitor_result", monitor=task.monitor, cause=verdict.reason)


def pool_status(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> Status:
    """The status of a pool. If lines differ, it includes the status for each line."""
    if _is_healthy(pool, config, addresses):
        return HEALTHY_POOL
    statuses = {ref.address: addresses[ref.address] for ref in pool.addresses}
    status = _pool_status(pool, config, statuses)
    differing = [address.lines for address in statuses.values() if address.is_split]
    if not (differing and pool.enabled):
        return status
    split = _split(differing, lambda lines: _pool_status(pool, config, _on_lines(lines, statuses)))
    if split.lines:
        return split
    if status.health is Health.OK:
        return replace(status, health=Health.OK_ALERT, reason=_some_lines_down(statuses))
    return status


def _is_healthy(pool: Pool, config: Config, addresses: Mapping[str, Status]) -> bool:
    """Whether the pool is enabled, and has only enabled addresses that are available on all lines."""
    for ref in pool.addresses:
        status = addresses[ref.address]
        if status.lines or not status.available or not config.addresses[ref.address].enabled:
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
    """Disabled addresses do not count; a pool without enabled addresses is never available."""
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
        return Health.OK, ALL_ADDRESSES_AVAILABLE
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
    up = {ref.pool for ref in domain.pools if pools[ref.pool].anywhere.available}
    split = [ref.pool for ref in domain.pools if pools[ref.pool].lines]
    if not up:
        health = Health.EXCEPTIONAL
    elif split or len(up) < len(domain.pools):
        health = Health.OK_ALERT
    else:
        health = Health.OK
    if not domain.enabled:
        return Status(health, False, DISABLED)
    if not domain.pools:
        return Status(health, False, Reason("no_pool"))
    if not any(can_serve(config.pools[ref.pool], config) for ref in domain.pools):
        return Status(health, False, steps(NO_ENABLED_ADDRESS, Reason("zone_records")))
    if not up:
        return Status(health, False, Reason("fallback_active"))
    down = tuple(ref.pool for ref in domain.pools if ref.pool not in up)
    reasons = [Reason("some_pools_down", pools=down)] if down else []
    reasons += (Reason("pool_down_for", pool=name, lines=pools[name].down_lines) for name in split)
    return Status(health, True, several(reasons) if reasons else Reason("all_pools_available"))


class DomainStatuses(Mapping[str, Status]):
    """The status of each access domain, by key. A status is determined when it is read, once for all access domains
    that have the same settings. `exceptions` has statuses that replace the determined ones, by key."""

    def __init__(
        self, config: Config, pools: Mapping[str, Status], exceptions: Mapping[str, Status] | None = None
    ) -> None:
        self._domains = config.access_domains
        self._exceptions = exceptions or {}
        self._status_of = cache(lambda settings: domain_status(settings, config, pools))

    def __getitem__(self, key: str) -> Status:
        return self._exceptions.get(key) or self._status_of(self._domains[key].settings)

    def __iter__(self) -> Iterator[str]:
        return iter(self._domains)

    def __len__(self) -> int:
        return len(self._domains)

    def counted(self) -> Iterator[tuple[Status, int]]:
        """Each status with the number of access domains that have it. A status can occur several times."""
        yield from ((status, 1) for status in self._exceptions.values())
        others = (domain.settings for key, domain in self._domains.items() if key not in self._exceptions)
        for settings, count in Counter(others).items():
            yield self._status_of(settings), count


def can_serve(pool: Pool, config: Config) -> bool:
    """Whether the pool has anything to answer with, if health is ignored."""
    return pool.enabled and any(config.addresses[ref.address].enabled for ref in pool.addresses)
