"""Reports the sequences in which two databases accept writes, because the data of their clients may part."""

from collections.abc import Callable
from operator import attrgetter

from trunkline.documents.active_members import Owner, addresses_of_member, member_names
from trunkline.documents.config import Config, Key
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.pool import Address
from trunkline.health.address_status import tasks_of
from trunkline.health.health_state import HealthState
from trunkline.health.takeover import needs_writes
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import TWO_WRITERS
from trunkline.runtime.memory import Latest


class TwoWriters(Loop):
    """A switchover may promote the standby first, so two writers are tolerated for the detection time."""

    name = "two_writers"
    interval = 2.0

    def __init__(self, health: HealthState, config: Callable[[], Config]) -> None:
        super().__init__()
        self._health = health
        self._config = config
        self._sequences = Latest[list[Owner]]()
        self._due: dict[Key, float] = {}
        """When the two writers of each list become a problem, on the monotonic clock."""

    async def step(self, now: Now) -> Outcome:
        """Finds the lists whose two writers have lasted."""
        config = self._config()
        former_due = self._due
        self._due = {}
        lasting = []
        for owner in self._sequences.of((config,), lambda: _sequences_of_databases(config)):
            writers = self._writers_in(owner, config, now)
            if len({address.endpoint for address in writers}) > 1:
                key = owner.kind, owner.key
                self._due[key] = former_due.get(key, now.monotonic + _detection_time(writers[0], config))
                if self._due[key] <= now.monotonic:
                    lasting.append([address.name for address in writers])
        return Outcome(findings=[_finding(lasting, config)] if lasting else [])

    def _writers_in(self, owner: Owner, config: Config, now: Now) -> list[Address]:
        """One address of each member. Members that the list has left count too: clients may still be connected."""
        members = (addresses_of_member(member, owner, config) for member in member_names(owner))
        watched = ([config.addresses[name] for name in names if name not in config.silences] for names in members)
        writing = ([address for address in addresses if self._writes(address, config, now)] for addresses in watched)
        return [addresses[0] for addresses in writing if addresses]

    def _writes(self, address: Address, config: Config, now: Now) -> bool:
        """Whether the newest check of the address has found it writable."""
        tasks = (task for task in tasks_of(address, config) if config.monitors[task.monitor].needs_writes)
        reports = [*self._health.reports.get(task, {}).values() for task in tasks]
        current = (report for report in reports if report.expires > now.wall and report.checked)
        newest = max(current, key=attrgetter("checked"), default=None)
        return address.enabled and newest is not None and not (newest.is_standby or newest.steadiness.last_failed)


def _sequences_of_databases(config: Config) -> list[Owner]:
    if not any(monitor.needs_writes for monitor in config.monitors.values()):
        return []
    databases = (name for name in config.addresses if needs_writes(name, config))
    pools = sorted({*config.pools_of_address.get(name, ()) for name in databases})
    domains = sorted({*config.domains_of_pool.get(name, ()) for name in pools})
    owners: list[Owner] = [*map(config.pools.__getitem__, pools), *map(config.access_domains.__getitem__, domains)]
    sequences = (owner for owner in owners if owner.enabled and find_policy(owner.policy).keeps_active)
    return list({(owner.kind, member_names(owner)): owner for owner in sequences}.values())


def _detection_time(address: Address, config: Config) -> float:
    return max(monitor_detection_time(config.monitors[ref.monitor]) for ref in address.monitors)


def _finding(groups: list[list[str]], config: Config) -> Finding:
    addresses = {*names for names in groups}
    reason = Reason(TWO_WRITERS.code, servers=tuple(config.servers.titles(groups[0])), more=len(groups) - 1 or None)
    return Finding(TWO_WRITERS, reason, addresses, objects={Address.kind: addresses})
