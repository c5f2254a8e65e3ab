"""Tests the changed endpoints of a change, because users get a mistyped one until its checks have failed.

The test sends no request, so the monitor's credentials do not reach a server that was only typed into a preview.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from itertools import islice

from trunkline.checks.prober import Prober
from trunkline.control.documents.prepare import PreparedChange
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import PingRequest, UdpRequest
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.pool import Address
from trunkline.errors import CannotProbe, Problem
from trunkline.health.assignment import runs_at
from trunkline.reasons.reason import Reason, reason_of

MAX_TESTED = 64
"""The maximum number of addresses that are tested for one change."""

TEST_TIMEOUT = 1.5
"""Seconds within which an endpoint has to respond."""

MAX_DELAY = 2.0
"""Seconds for which the tests delay a change. After a silent test, the prober may still examine the node's uplink."""


async def warn_of_changed_endpoints(prober: Prober, location: str, prepared: PreparedChange) -> list[Problem]:
    """A warning for each changed endpoint that the node at this `location` does not reach."""
    changed = _changed_addresses(prepared, location)
    tests = [_test(prober, location, *arguments) for arguments in islice(changed, MAX_TESTED)]
    warnings = [warning for warning in await asyncio.gather(*tests) if warning]
    if next(changed, None):
        warnings.append(Problem("", "", Reason("endpoints_not_tested", count=MAX_TESTED)))
    return warnings


def _changed_addresses(prepared: PreparedChange, location: str) -> Iterator[tuple[Address, Monitor, int | None]]:
    """The enabled addresses with a changed endpoint, each with the monitor and the port for its test."""
    for kind, name in prepared.changed_keys:
        old = prepared.before.addresses.get(name) if kind == Address.kind else None
        new = prepared.after.addresses.get(name)
        if not (old and new and new.enabled) or new.endpoint == old.endpoint or new.flatten:
            continue
        for reference in new.monitors:
            monitor = prepared.after.monitors[reference.monitor]
            if runs_at(monitor, location) and not reference.endpoint and (test := _without_request(monitor)):
                yield new, test, monitor.port_for(reference.port)
                break


def _without_request(monitor: Monitor) -> Monitor | None:
    """A monitor that only connects or pings. UDP has no such test."""
    request = monitor.request(0)
    if isinstance(request, UdpRequest):
        return None
    if isinstance(request, PingRequest):
        return monitor.model_copy(update={"timeout": TEST_TIMEOUT})
    return TcpMonitor(name=monitor.name, protocol="tcp", timeout=TEST_TIMEOUT, ip_version=monitor.ip_version)


async def _test(prober: Prober, location: str, address: Address, monitor: Monitor, port: int | None) -> Problem | None:
    try:
        async with asyncio.timeout(MAX_DELAY):
            observation = await prober.check(monitor, address.endpoint, port)
    except TimeoutError:
        cause = Reason("no_answer", seconds=TEST_TIMEOUT)
    except CannotProbe as error:
        cause = reason_of(error)
    else:
        if observation.ok:
            return None
        cause = observation.reason
    reason = Reason("endpoint_unreachable", place=location, endpoint=address.endpoint, port=port, cause=cause)
    return Problem(f"{Address.kind} {address.name}", "endpoint", reason)
