"""Reports the flattened hosts that cannot be resolved."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from trunkline.alerts.recipients import DNS_NAME
from trunkline.documents.host import Host
from trunkline.documents.pool import Address
from trunkline.health.host_status import why_without_ips
from trunkline.health.lookup import Lookup
from trunkline.node.host_lookups import HostLookups
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding, Objects
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import HOSTS_UNRESOLVED

MAX_NAMED_HOSTS = 3
"""The maximum number of hosts that the problem lists by name."""

FAILURE_LIFETIME = 60.0
"""A failed lookup stops being a problem if it is not repeated for this many seconds. That happens when its line or its
location no longer exists."""


class HostProblems(Loop):
    """Watches the flattened hosts that are used in answers."""

    name = "host_problems"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, hosts: HostLookups) -> None:
        super().__init__()
        self._hosts = hosts

    async def step(self, now: Now) -> Outcome:
        """Reports all unresolved hosts in a single problem, with the first cause for each host."""
        causes: dict[str, Reason] = {}
        for host in sorted(self._hosts.incomplete):
            if not self._hosts.usage[host].names:
                continue
            if cause := next(self._causes(host, now.wall), None):
                causes.setdefault(host.name, cause)
        if not causes:
            return Outcome()
        named = tuple(causes[name] for name in sorted(causes)[:MAX_NAMED_HOSTS])
        reason = Reason(HOSTS_UNRESOLVED.code, causes=named, more=len(causes) - len(named) or None)
        return Outcome(findings=[Finding(HOSTS_UNRESOLVED, reason, causes.keys(), objects=self._users_of(causes))])

    def _users_of(self, names: Collection[str]) -> Objects:
        """The flattened addresses with these hosts, and the names that may have an ALIAS record for one."""
        usages = [self._hosts.usage[host] for host in self._hosts.incomplete if host.name in names]
        return {
            Address.kind: {address for usage in usages for address in usage.addresses},
            DNS_NAME: {name for usage in usages if usage.has_alias for name in usage.names},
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
