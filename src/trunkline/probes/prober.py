"""Runs a single check of an address: sends the request of the monitor, and evaluates the response.

If a server does not respond and the reference addresses do not either, the network of this machine is down.
"""

from __future__ import annotations

import asyncio
import errno
import secrets
import socket
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from time import monotonic
from typing import NamedTuple, Protocol, cast

from trunkline.documents.ip_text import join_host_port
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import HttpReply, HttpRequest, PingRequest, TcpRequest, UdpRequest
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.probes.errors import (
    BREAKS,
    BadReply,
    NoAnswer,
    Unfinished,
    describe_error,
    find_cause,
    has_no_source,
    is_unreachable,
)
from trunkline.probes.http import request
from trunkline.probes.local_cause import LocalCause
from trunkline.probes.target import Target, family_of, try_in_turn
from trunkline.probes.time_limit import TimeLimit
from trunkline.probes.transports import connect, echo, exchange
from trunkline.reasons.reason import Reason, reason_of, several
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.logs import log

GAP = 1.0
"""Minimum seconds between two tests of the references. All checks that fail in between share the next one."""

TIMEOUT = 1.0
"""Seconds within which a reference has to respond."""

PACKETS = 2
"""Number of packets of a ping. One reply is enough."""

_DISCARD = 9
"""Any port works, because nothing is sent."""


class Prober(Protocol):
    """Anything that can check a server."""

    async def check(self, monitor: Monitor, endpoint: str, port: int | None) -> Observation:
        """Checks once, for at most `monitor.timeout` seconds. `endpoint` is an IP address or a domain name.

        If `port` is None, the port of the monitor is used, or the default port of the protocol. Raises CannotProbe if
        this machine is the cause of a failure. All other failures are returned as an Observation.
        """
        ...


class NetworkProber:
    """Checks over the network, but only in permitted `destinations`.

    `references` are addresses and ports that are tested if a server does not respond; see References.
    """

    def __init__(self, references: Iterable[tuple[str, int | None]] = (), destinations: Destinations = DEFAULT) -> None:
        self._references = References([Reference(*one) for one in references])
        self._destinations = destinations

    async def check(self, monitor: Monitor, endpoint: str, port: int | None) -> Observation:
        """See Prober.check."""
        actual_port = monitor.port_for(port)
        if actual_port is None and monitor.takes_port:
            raise CannotProbe(Reason("no_port", monitor=monitor.name))
        target = Target(endpoint, actual_port or 0, monitor.ip_version, self._destinations)
        found = await (_check_name if target.is_name else _check_address)(monitor, target, monitor.timeout)
        if found.is_unreachable:
            await self._references.require_answer()
        return found.observation


class _Found(NamedTuple):
    """The result of a check. `is_unreachable`: there was no sign of the server, so the network of this machine may be
    the cause."""

    observation: Observation
    is_unreachable: bool = False


async def _check_name(monitor: Monitor, target: Target, within: float) -> _Found:
    """Checks the addresses of a domain name until one passes. Each of them has an equal share of the first half of the
    time, before the next one is checked as well."""
    limit = TimeLimit(within)
    began = monotonic()
    try:
        async with limit:
            addresses = await target.addresses_of(target.endpoint)
    except Exception as error:
        return _Found(Observation(False, describe_error(error)))
    left = max(0.0, within - (monotonic() - began - limit.lost))
    if len(addresses) == 1:
        return await _check_address(monitor, replace(target, chosen=addresses[0]), left)

    async def attempt(address: str, waited: float) -> _Found | CannotProbe:
        try:
            return await _check_address(monitor, replace(target, chosen=address), left - waited)
        except CannotProbe as error:
            return error

    return _summary(await try_in_turn(addresses, attempt, _passes, left / 2 / len(addresses)))


def _passes(found: _Found | CannotProbe | None) -> bool:
    return isinstance(found, _Found) and found.observation.ok


def _summary(results: Mapping[str, _Found | CannotProbe | None]) -> _Found:
    """The result for a name from those of its addresses; see try_in_turn. Addresses that this machine has no route to
    count only if there are no others."""
    *_, last = results.values()
    unable = [one for one in results.values() if isinstance(one, CannotProbe)]
    if isinstance(last, _Found) and last.observation.ok:
        failures = _by_cause({address: found for address, found in results.items() if found is not last})
        return _Found(replace(last.observation, reason=several([last.observation.reason, *failures])))
    if lacking := [one for one in unable if one.cause != LocalCause.NO_ROUTE or len(unable) == len(results)]:
        raise lacking[0]
    is_unreachable = all(one.is_unreachable for one in results.values() if isinstance(one, _Found))
    return _Found(Observation(False, several(_by_cause(results))), is_unreachable)


def _by_cause(results: Mapping[str, _Found | CannotProbe | None]) -> Sequence[Reason]:
    """Why addresses failed, each reason once."""
    addresses = defaultdict[Reason, list[str]](list)
    for address, found in results.items():
        match found:
            case _Found():
                reason = found.observation.reason
            case CannotProbe():
                reason = reason_of(found)
            case _:
                reason = Reason("no_answer_yet")
        addresses[reason].append(address)
    return [Reason("at_addresses", addresses=tuple(found), cause=reason) for reason, found in addresses.items()]


async def _check_address(monitor: Monitor, target: Target, within: float) -> _Found:
    """Checks one address. Raises CannotProbe if there is evidence that this machine is the cause of a failure."""
    limit = TimeLimit(within)
    try:
        return _Found(await _check(monitor, target, limit, within))
    except CannotProbe:
        raise
    except TimeoutError as error:
        if reason := find_cause(error, CannotProbe, BadReply):
            return _Found(Observation(False, describe_error(reason)))
        found = Reason("no_answer", seconds=monitor.timeout)
    except Exception as error:
        if has_no_source(error):
            require_route(await target.address())
        found = describe_error(error)
        if limit.paused and find_cause(error, *BREAKS):
            raise CannotProbe(Reason("process_paused", cause=found)) from error
        if not is_unreachable(error):
            return _Found(Observation(False, found))
    require_route(await target.address())
    return _Found(Observation(False, found), is_unreachable=True)


async def _check(monitor: Monitor, target: Target, limit: TimeLimit, within: float) -> Observation:
    """Sends the request with the function for its type. Raises NoAnswer if there is no response and the monitor expects
    one.

    Ping and UDP apply the time limit themselves, because a missing response can be a valid result there.
    """
    match ask := monitor.request(secrets.randbits(16)):
        case PingRequest():
            echoed = await echo(ask.packets, target, within)
            finding = ask.judge(echoed)
            latency = echoed.latency
        case UdpRequest():
            datagram = await exchange(ask.payload, target, within)
            finding = ask.judge(datagram)
            latency = datagram.latency
        case TcpRequest():
            async with limit:
                connected = await connect(target)
            finding = ask.judge(connected)
            latency = connected.latency
        case HttpRequest():
            reply = await _response(ask, target, limit)
            finding = ask.judge(reply)
            latency = reply.latency
        case _:
            raise CannotProbe(Reason("no_transport", protocol=monitor.protocol, kind=type(ask).__name__))
    if latency is None and not finding.ok:
        raise NoAnswer(finding.reason)
    return Observation(finding.ok, finding.reason, latency)


async def _response(ask: HttpRequest, target: Target, limit: TimeLimit) -> HttpReply:
    """The response, or what has arrived of it in time."""
    try:
        async with limit:
            return await request(ask, target)
    except TimeoutError as error:
        if unfinished := find_cause(error, Unfinished):
            return replace(cast(HttpReply, unfinished.args[0]), is_late=True)
        raise


def require_route(address: str) -> None:
    """Raises CannotProbe if this machine has no route to an IP address, or one of the type prohibit.

    Connecting a UDP socket only looks up the address in the routing table. ICMP errors from the network have no effect.
    """
    try:
        with socket.socket(family_of(address), socket.SOCK_DGRAM) as udp:
            udp.connect((address, _DISCARD))
    except OSError as error:
        if error.errno != errno.EADDRNOTAVAIL:  # this machine has no source address for that route
            describe_error(error)  # raises CannotProbe if the error is not about routes
        raise CannotProbe(Reason("no_route", address=str(address)), LocalCause.NO_ROUTE) from error


class Reference(NamedTuple):
    """An IP address that should always respond to a ping or, if there is a port, to a TCP connection. A refused
    connection is a response too."""

    address: str
    port: int | None = None

    def __str__(self) -> str:
        return self.address if self.port is None else join_host_port(self.address, self.port)


class References:
    """The references of this location. They are tested when a server does not respond."""

    def __init__(self, references: Sequence[Reference] = ()) -> None:
        self._references = tuple(references)
        self._next: asyncio.Task[bool] | None = None
        self._last_test = float("-inf")
        self._unusable: set[Reference] = set()

    async def require_answer(self) -> None:
        """Raises CannotProbe if there are references and none of them responds.

        The test always begins after this call, because an earlier one says nothing about the time of the failure.
        """
        if not self._references:
            return
        if self._next is None:
            self._next = asyncio.create_task(self._test_all())
        if not await asyncio.shield(self._next):  # other checks wait for the same test
            raise CannotProbe(_all_silent(self._references), LocalCause.NETWORK)

    async def _test_all(self) -> bool:
        """Whether any reference responds."""
        clock = asyncio.get_running_loop().time
        await asyncio.sleep(self._last_test + GAP - clock())
        self._next = None
        self._last_test = clock()
        tests = [asyncio.create_task(self._responds(one)) for one in self._references]
        try:
            for test in asyncio.as_completed(tests):
                if await test:
                    return True
            return False
        finally:
            for task in tests:
                task.cancel()

    async def _responds(self, reference: Reference) -> bool:
        """Whether a reference responds. Also True if this process cannot test it, as that says nothing about the
        network."""
        try:
            return await _test(reference)
        except CannotProbe as error:
            if reference not in self._unusable:
                log.warning(f"the reference address {reference} is of no use: {error}")
            self._unusable.add(reference)
            return True


def _all_silent(references: Sequence[Reference]) -> Reason:
    if len(references) == 1:
        return Reason("reference_silent", address=str(references[0]))
    return Reason("references_silent", addresses=tuple(map(str, references)))


async def _test(reference: Reference) -> bool:
    target = Target(reference.address, reference.port or 0)
    try:
        if reference.port is None:
            return bool((await echo(PACKETS, target, TIMEOUT)).round_trips)
        async with TimeLimit(TIMEOUT):
            await connect(target)
    except OSError as error:
        return not is_unreachable(error)
    return True
