"""Looks up the hosts of a change that the node does not use yet, so that previews know whether they resolve."""

import asyncio
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from trunkline.control.writes.prepare import PreparedChange
from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.errors import Problem
from trunkline.health.resolution import Resolution
from trunkline.impact.changes.unresolved_hosts import hosts_by_name, may_change_hosts
from trunkline.impact.present import Present
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.reasons.reason import Reason

LOOKUP_TIMEOUT = 6.0
"""Seconds for all lookups of one change. A lookup at a silent resolver fails a little earlier."""

MAX_CONCURRENT_LOOKUPS = 32

MAX_NAMED_HOSTS = 5


async def with_new_hosts(present: Present, lookups: HostLookups, prepared: PreparedChange) -> Present:
    """`present` with the resolutions of the hosts that the change needs, as far as they arrive in time."""
    if not may_change_hosts(prepared.before, prepared.after):
        return present
    hosts = await asyncio.to_thread(_new_hosts, present, prepared.after)
    known = lookups.resolutions.hosts
    resolved: dict[Host, Resolution] = {host: known[host] for host in hosts if host in known}
    missing = [host for host in hosts if host not in known]
    waiting = iter(missing)

    async def look_up_waiting() -> None:
        for host in waiting:
            resolved[host] = await lookups.resolve_once(host)

    with suppress(TimeoutError):
        async with asyncio.timeout(LOOKUP_TIMEOUT), asyncio.TaskGroup() as group:
            for _ in missing[:MAX_CONCURRENT_LOOKUPS]:
                group.create_task(look_up_waiting())
    return replace(present, new_hosts=resolved)


def has_new_hosts(present: Present, prepared: PreparedChange) -> bool:
    """Whether the change needs hosts that the node has not resolved."""
    return may_change_hosts(prepared.before, prepared.after) and bool(_new_hosts(present, prepared.after))


def warn_of_unknown_hosts(present: Present, prepared: PreparedChange) -> Iterator[Problem]:
    """A warning about the hosts for which `with_new_hosts` has got no result."""
    if not may_change_hosts(prepared.before, prepared.after):
        return
    names = sorted({host.name for host in _new_hosts(present, prepared.after) if host not in present.new_hosts})
    if names:
        more = len(names[MAX_NAMED_HOSTS:]) or None
        yield Problem("", "", Reason("hosts_not_looked_up", hosts=tuple(names[:MAX_NAMED_HOSTS]), more=more))


def _new_hosts(present: Present, config: Config) -> list[Host]:
    """The hosts without a resolution, except those whose names the change itself creates."""
    answering = present.state.config
    known = present.state.current.resolutions.hosts

    def is_created(name: str) -> bool:
        return _is_hosted(name, config) and not _is_hosted(name, answering)

    all_hosts = (host for hosts in hosts_by_name(config).values() for host in hosts)
    return [host for host in all_hosts if host not in known and not is_created(host.name)]


def _is_hosted(name: str, config: Config) -> bool:
    """Whether the name is in a hosted zone, and may lead to an IP address there."""
    return config.zone_of(name) is not None and config.why_no_address(name) is None
