"""Tests the changed endpoints and checks of a change. Users get a mistyped endpoint until its checks have failed, and a
check with a mistyped port takes working servers out.

The test sends no request, so the monitor's credentials do not reach a server that was only typed into a preview.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from trunkline.checks.prober import Prober
from trunkline.control.documents.prepare import PreparedChange
from trunkline.documents.config import Config
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import PingRequest, UdpRequest
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.pool import Address
from trunkline.errors import CannotProbe, Problem
from trunkline.health.assignment import runs_at
from trunkline.reasons.reason import Reason, reason_of

MAX_TESTED = 64
"""The maximum number of tests for one change."""

TEST_TIMEOUT = 1.5
"""Seconds within which an endpoint has to respond."""

MAX_DELAY = 2.0
"""Seconds for which the tests delay a change. After a silent test, the prober may still examine the node's uplink."""


class _Target(NamedTuple):
    """What a check connects to. Only a ping has no port."""

    endpoint: str
    port: int | None
    ip_version: object


class _Trial(NamedTuple):
    """A test of one address. `monitor` sends no request, and has the name of the monitor that it stands for."""

    address: Address
    monitor: Monitor
    target: _Target
    is_new_endpoint: bool


async def warn_of_changed_endpoints(prober: Prober, location: str, prepared: PreparedChange) -> list[Problem]:
    """A warning for each changed endpoint or check that the node at this `location` does not reach."""
    trials = _trials(prepared, location)
    tests = [_test(prober, location, trial) for trial in islice(trials, MAX_TESTED)]
    warnings = [warning for warning in await asyncio.gather(*tests) if warning]
    if next(trials, None):
        warnings.append(Problem("", "", Reason("endpoints_not_tested", count=MAX_TESTED)))
    return warnings


def _trials(prepared: PreparedChange, location: str) -> Iterator[_Trial]:
    """One test for each changed endpoint of an enabled address, or else for each new target of its checks."""
    before = prepared.before
    after = prepared.after
    for name in _addresses_concerned(prepared):
        old = before.addresses.get(name)
        new = after.addresses.get(name)
        if not (old and new and new.enabled) or new.flatten:
            continue
        targets = _targets(new, after, location)
        if new.endpoint != old.endpoint:
            own_targets = [target for target in targets if target.endpoint == new.endpoint]
            yield from (_Trial(new, targets[target], target, is_new_endpoint=True) for target in own_targets[:1])
        else:
            known = _targets(old, before, location)
            new_targets = (target for target in targets if target not in known)
            yield from (_Trial(new, targets[target], target, is_new_endpoint=False) for target in new_targets)


def _addresses_concerned(prepared: PreparedChange) -> Iterable[str]:
    """The names of the changed addresses, and of those whose monitor connects in another way."""
    names = [name for kind, name in prepared.changed_keys if kind == Address.kind]
    for name in (name for kind, name in prepared.changed_keys if kind == Monitor.kind):
        old = prepared.before.monitors.get(name)
        new = prepared.after.monitors.get(name)
        if (
            old
            and new
            and (type(old), old.port_for(None), old.ip_version) != (type(new), new.port_for(None), new.ip_version)
        ):
            names += prepared.after.addresses_of_monitor.get(name, ())
    return dict.fromkeys(names)


def _targets(address: Address, config: Config, location: str) -> dict[_Target, Monitor]:
    """What the checks of an address at this location connect to, each with a monitor for its test."""
    targets: dict[_Target, Monitor] = {}
    for reference in address.monitors:
        monitor = config.monitors[reference.monitor]
        if runs_at(monitor, location) and (test := _without_request(monitor)):
            target = _Target(
                reference.endpoint or address.endpoint, monitor.port_for(reference.port), monitor.ip_version
            )
            targets.setdefault(target, test)
    return targets


def _without_request(monitor: Monitor) -> Monitor | None:
    """A monitor that only connects or pings. UDP has no such test."""
    request = monitor.request(0)
    if isinstance(request, UdpRequest):
        return None
    if isinstance(request, PingRequest):
        return monitor.model_copy(update={"timeout": TEST_TIMEOUT})
    return TcpMonitor(name=monitor.name, protocol="tcp", timeout=TEST_TIMEOUT, ip_version=monitor.ip_version)


async def _test(prober: Prober, location: str, trial: _Trial) -> Problem | None:
    endpoint, port, _ = trial.target
    try:
        async with asyncio.timeout(MAX_DELAY):
            observation = await prober.check(trial.monitor, endpoint, port)
    except TimeoutError:
        cause = Reason("no_answer", seconds=TEST_TIMEOUT)
    except CannotProbe as error:
        cause = reason_of(error)
    else:
        if observation.ok:
            return None
        cause = observation.reason
    place = f"{Address.kind} {trial.address.name}"
    if trial.is_new_endpoint:
        return Problem(
            place, "endpoint", Reason("endpoint_unreachable", place=location, endpoint=endpoint, port=port, cause=cause)
        )
    return Problem(
        place,
        "monitors",
        Reason(
            "check_unreachable", monitor=trial.monitor.name, place=location, endpoint=endpoint, port=port, cause=cause
        ),
    )
