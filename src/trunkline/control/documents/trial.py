"""Tests the changed endpoints and checks of a change. Users get a mistyped endpoint until its checks have failed, and a
check with a mistyped port takes working servers out.

The test sends no request, so the monitor's credentials do not reach a server that was only typed into a preview.
Only the changes of a whole server run the checks themselves, and only those without credentials.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from trunkline.checks.prober import Prober
from trunkline.control.documents.prepare import PreparedChange
from trunkline.control.price import is_plain_request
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
    if prepared.draft.tries_checks:
        return await _try_checks(prober, location, prepared)
    trials = _trials(prepared, location)
    tests = [_test(prober, location, trial) for trial in islice(trials, MAX_TESTED)]
    warnings = [warning for warning in await asyncio.gather(*tests) if warning]
    if next(trials, None):
        warnings.append(Problem("", "", Reason("endpoints_not_tested", count=MAX_TESTED)))
    return warnings


async def _try_checks(prober: Prober, location: str, prepared: PreparedChange) -> list[Problem]:
    """One warning for each new endpoint that is not known to work, however many addresses have it."""
    trials: dict[tuple[str, _Target], _Trial] = {}
    untested = set()
    for address in _with_new_endpoint(prepared):
        if not address.monitors:
            untested.add(address.endpoint)
        for reference in address.monitors:
            monitor = prepared.after.monitors[reference.monitor]
            is_tried = runs_at(monitor, location) and not reference.endpoint and len(trials) < MAX_TESTED
            whole = _without_credentials(monitor)
            if not (is_tried and whole):
                untested.add(address.endpoint)
            if is_tried and (test := whole or _without_request(monitor)):
                target = _Target(address.endpoint, monitor.port_for(reference.port), monitor.ip_version)
                trials[monitor.name, target] = _Trial(address, test, target, is_new_endpoint=True)
    causes = await asyncio.gather(*(_failure(prober, trial) for trial in trials.values()))
    reasons = {endpoint: Reason("new_endpoint_untested", endpoint=endpoint, place=location) for endpoint in untested}
    for (name, (endpoint, _, _)), cause in zip(trials, causes, strict=True):
        if cause:
            reasons[endpoint] = Reason(
                "new_endpoint_fails", endpoint=endpoint, monitor=name, place=location, cause=cause
            )
    return [Problem("", "", reasons[endpoint]) for endpoint in sorted(reasons)]


def _with_new_endpoint(prepared: PreparedChange) -> Iterator[Address]:
    for name in _addresses_concerned(prepared):
        old = prepared.before.addresses.get(name)
        new = prepared.after.addresses.get(name)
        if new and new.enabled and (old is None or old.endpoint != new.endpoint):
            yield new


def _without_credentials(monitor: Monitor) -> Monitor | None:
    """The whole check, if it is known to send no credentials and to change nothing."""
    if is_plain_request(monitor):
        return monitor.model_copy(update={"same_host_only": True})
    only_connects = isinstance(monitor, TcpMonitor) and not (monitor.send or monitor.quit or monitor.client_certificate)
    return monitor if only_connects or isinstance(monitor.request(0), PingRequest) else None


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


async def _failure(prober: Prober, trial: _Trial) -> Reason | None:
    endpoint, port, _ = trial.target
    try:
        async with asyncio.timeout(MAX_DELAY):
            observation = await prober.check(trial.monitor, endpoint, port)
    except TimeoutError:
        return Reason("no_answer", seconds=TEST_TIMEOUT)
    except CannotProbe as error:
        return reason_of(error)
    return None if observation.ok else observation.reason


async def _test(prober: Prober, location: str, trial: _Trial) -> Problem | None:
    endpoint, port, _ = trial.target
    cause = await _failure(prober, trial)
    if cause is None:
        return None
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
