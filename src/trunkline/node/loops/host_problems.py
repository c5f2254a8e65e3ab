"""Reports the flattened hosts that cannot be resolved, or not as their users need it."""

from collections.abc import Collection, Iterator, Mapping

from trunkline.alerts.recipients import DNS_NAME
from trunkline.checks.lookup_queue import MAX_LOOKUPS_PER_SECOND
from trunkline.checks.subnet_round import SubnetEffect
from trunkline.documents.host import Host
from trunkline.documents.pool import Address
from trunkline.health.host_status import why_without_ips
from trunkline.health.lookup import Lookup
from trunkline.lines.catalogue import LARGE_CARRIERS
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.problems import Finding, Objects
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import (
    HOSTS_INTERNAL,
    HOSTS_NOT_BY_LINE,
    HOSTS_UNRESOLVED,
    LOOKUPS_LATE,
    ProblemType,
)

MAX_NAMED_HOSTS = 3
"""The maximum number of hosts that the problem lists by name."""

FAILURE_LIFETIME = 60.0
"""A failed lookup stops being a problem if it is not repeated for this many seconds. That happens when its line or its
location no longer exists."""

MAX_LOOKUP_DELAY = 60.0
"""Lookups that are later than this many seconds are a problem."""


class HostProblems(Loop):
    """Watches the flattened hosts that are used in answers."""

    name = "host_problems"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, hosts: HostLookups) -> None:
        super().__init__()
        self._hosts = hosts

    async def step(self, now: Now) -> Outcome:
        """Reports one problem of each type, however many hosts have it."""
        findings = self._unresolved(now.wall), self._internal(), self._not_by_line(), self._late()
        return Outcome(findings=[finding for finding in findings if finding])

    def _unresolved(self, now: float) -> Finding | None:
        causes: dict[str, Reason] = {}
        for host in sorted(self._hosts.incomplete):
            if not self._hosts.usage[host].names:
                continue
            if cause := next(self._causes(host, now), None):
                causes.setdefault(host.name, cause)
        return self._with_causes(HOSTS_UNRESOLVED, causes)

    def _internal(self) -> Finding | None:
        causes: dict[str, Reason] = {}
        for host, ips in sorted(self._hosts.internal_ips.items()):
            causes.setdefault(host.name, Reason("host_internal", host=host.name, ip=min(ips)))
        return self._with_causes(HOSTS_INTERNAL, causes)

    def _not_by_line(self) -> Finding | None:
        """The problem that a large carrier gets the result for `default`, because the resolver drops subnets."""
        scheduler = self._hosts.scheduler
        if any(scheduler.hosts_with(SubnetEffect.SCOPED)) or any(scheduler.hosts_with(SubnetEffect.UNSCOPED)):
            return None  # this resolver passes subnets on, so it is the other hosts that ignore them
        names = set()
        carriers: set[str] = set()
        for host in scheduler.hosts_with(SubnetEffect.DROPPED):
            same_for = self._hosts.resolutions.of(host).same_for
            affected_carriers = [carrier for carrier in LARGE_CARRIERS if carrier in same_for]
            if affected_carriers and self._hosts.usage[host].names:
                names.add(host.name)
                carriers.update(affected_carriers)
        if not names:
            return None
        named = tuple(sorted(names)[:MAX_NAMED_HOSTS])
        more = len(names) - len(named) or None
        reason = Reason(HOSTS_NOT_BY_LINE.code, hosts=named, more=more, lines=tuple(sorted(carriers)))
        return Finding(HOSTS_NOT_BY_LINE, reason)

    def _late(self) -> Finding | None:
        if self._hosts.scheduler.delay <= MAX_LOOKUP_DELAY:
            return None
        return Finding(LOOKUPS_LATE, Reason(LOOKUPS_LATE.code, seconds=MAX_LOOKUP_DELAY, rate=MAX_LOOKUPS_PER_SECOND))

    def _with_causes(self, problem_type: ProblemType, causes: Mapping[str, Reason]) -> Finding | None:
        """The problem of some hosts. `causes` has the cause for each, by its name."""
        if not causes:
            return None
        named = tuple(causes[name] for name in sorted(causes)[:MAX_NAMED_HOSTS])
        reason = Reason(problem_type.code, causes=named, more=len(causes) - len(named) or None)
        return Finding(problem_type, reason, causes.keys(), objects=self._users_of(causes))

    def _users_of(self, names: Collection[str]) -> Objects:
        """The flattened addresses with these hosts, and the names that may have an ALIAS record for one."""
        usages = [usage for host, usage in self._hosts.usage.items() if host.name in names]
        return {
            Address.kind: {*usage.addresses for usage in usages},
            DNS_NAME: {*usage.names for usage in usages if usage.has_alias},
        }

    def _causes(self, host: Host, now: float) -> Iterator[Reason]:
        resolution = self._hosts.resolutions.of(host)
        failed = [lookup for lookup in self._hosts.lookups_of(host) if _has_failed(lookup, now)]
        if failed:
            first = min(failed, key=lambda lookup: (lookup.line, lookup.location))
            code = "lookup_fails" if resolution.results else "lookup_never_worked"
            yield Reason(code, host=host.name, location=first.location, line=first.line or None, cause=first.failure)
        # A host without IP addresses is reported only for ALIAS records, which have no status. The status of a
        # flattened address already shows that fault.
        if self._hosts.usage[host].has_alias:
            has_ipv6 = bool(self._hosts.resolutions.of(host._replace(type="AAAA")).ips)
            for _, result in resolution.results:
                missing = why_without_ips(host, result)
                if missing and not (has_ipv6 and result.exists):
                    yield Reason("alias_without_ips", name=min(self._hosts.usage[host].names), cause=missing)


def _has_failed(lookup: Lookup, now: float) -> bool:
    return lookup.failure is not None and now - lookup.attempted < FAILURE_LIFETIME
