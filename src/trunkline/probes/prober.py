"""Runs a single check of an address: sends the request of the monitor, and evaluates the response.

If neither a server nor the reference addresses respond, the network of this machine counts as down.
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
    CONNECTION_LOST_ERRORS,
    BadReply,
    NoAnswer,
    Unfinished,
    describe_error,
    find_cause,
    has_no_source,
    is_unreachable,
)
from trunkline.probes.http import send_request
from trunkline.probes.local_cause import LocalCause
from trunkline.probes.searches import run_search
from trunkline.probes.target import Target, family_of, try_in_turn
from trunkline.probes.tcp import converse
from trunkline.probes.time_limit import TimeLimit
from trunkline.probes.transports import connect, echo, exchange
from trunkline.reasons.reason import Reason, reason_of, several
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.logs import log

REFERENCE_TEST_GAP = 1.0
"""Minimum seconds between two tests of the references. All checks that fail in between share the next test."""

REFERENCE_TIMEOUT = 1.0
"""Seconds within which a reference has to respond."""

REFERENCE_PACKETS = 2
"""The number of packets in a ping of a reference. One reply is enough."""

_DISCARD_PORT = 9
"""The port that require_route connects its UDP socket to. Any port works, because nothing is sent."""


class Prober(Protocol):
    """Anything that can check a server."""

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        """Checks once, for at most `monitor.timeout` seconds. `endpoint` is an IP address or a domain name.
        With `ip`, the check connects to that IP address of the domain name.

        If `port` is None, the port of the monitor is used, or else the default port of the protocol. Raises CannotProbe
        if this machine is the cause of a failure. All other failures are returned as an Observation.
        """
        ...


class NetworkProber:
    """Checks over the network, but only in permitted `destinations`.

    `references` are addresses and ports that are tested if a server does not respond; see References.
    """

    def __init__(self, references: Iterable[tuple[str, int | None]] = (), destinations: Destinations = DEFAULT) -> None:
        self._references = References([Reference(address, port) for address, port in references])
        self._destinations = destinations

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        """See Prober.check."""
        actual_port = monitor.port_for(port)
        if actual_port is None and monitor.takes_port:
            raise CannotProbe(Reason("no_port", monitor=monitor.name))
        target = Target(endpoint, actual_port or 0, monitor.ip_version, self._destinations)
        if ip:
            (permitted,) = await target.addresses_of(ip)
            outcome = await _check_address(monitor, replace(target, chosen=permitted), monitor.timeout)
        elif target.is_name:
            outcome = await _check_name(monitor, target, monitor.timeout)
        else:
            outcome = await _check_address(monitor, target, monitor.timeout)
        if outcome.is_unreachable:
            await self._references.require_answer()
        return outcome.observation


class _Outcome(NamedTuple):
    """The result of a check."""

    observation: Observation
    is_unreachable: bool = False
    """Whether there was no sign of the server at all, so that the network of this machine may be the cause."""


async def _check_name(monitor: Monitor, target: Target, seconds: float) -> _Outcome:
    """Checks the addresses of a domain name until one passes.

    The checks start one after the other, spread evenly over the first half of the time limit. A check keeps running
    when the next one starts.
    """
    limit = TimeLimit(seconds)
    began = monotonic()
    try:
        async with limit:
            addresses = await target.addresses_of(target.endpoint)
    except Exception as error:
        return _Outcome(Observation(False, describe_error(error)))
    elapsed = monotonic() - began - limit.lost
    remaining = max(0.0, seconds - elapsed)
    if len(addresses) == 1:
        return await _check_address(monitor, replace(target, chosen=addresses[0]), remaining)

    async def attempt(address: str, waited: float) -> _Outcome | CannotProbe:
        try:
            return await _check_address(monitor, replace(target, chosen=address), remaining - waited)
        except CannotProbe as error:
            return error

    delay = remaining / 2 / len(addresses)
    results = await try_in_turn(addresses, attempt, _passes, delay)
    return _summary(results)


def _passes(result: _Outcome | CannotProbe | None) -> bool:
    return isinstance(result, _Outcome) and result.observation.ok


def _summary(results: Mapping[str, _Outcome | CannotProbe | None]) -> _Outcome:
    """The outcome for a name from the results of its addresses; see try_in_turn.

    If this machine has no route to an address, CannotProbe is raised only if no other address of the name could be
    checked.
    """
    *_, last = results.values()  # a result that passes, if there is one, comes last
    if isinstance(last, _Outcome) and last.observation.ok:
        failures = {address: result for address, result in results.items() if result is not last}
        reason = several([last.observation.reason, *_failure_reasons(failures)])
        return _Outcome(replace(last.observation, reason=reason))
    local_errors = [result for result in results.values() if isinstance(result, CannotProbe)]
    none_was_checked = len(local_errors) == len(results)
    for error in local_errors:
        if none_was_checked or error.cause != LocalCause.NO_ROUTE:
            raise error
    outcomes = [result for result in results.values() if isinstance(result, _Outcome)]
    all_unreachable = all(outcome.is_unreachable for outcome in outcomes)
    return _Outcome(Observation(False, several(_failure_reasons(results))), all_unreachable)


def _failure_reasons(results: Mapping[str, _Outcome | CannotProbe | None]) -> Sequence[Reason]:
    """Why addresses failed. Addresses that failed for the same reason are listed together."""
    by_reason: defaultdict[Reason, list[str]] = defaultdict(list)
    for address, result in results.items():
        match result:
            case _Outcome():
                reason = result.observation.reason
            case CannotProbe():
                reason = reason_of(result)
            case _:
                reason = Reason("no_answer_yet")
        by_reason[reason].append(address)
    return [Reason("at_addresses", addresses=tuple(addresses), cause=reason) for reason, addresses in by_reason.items()]


async def _check_address(monitor: Monitor, target: Target, seconds: float) -> _Outcome:
    """Checks one address. Raises CannotProbe if there is evidence that this machine is the cause of a failure."""
    limit = TimeLimit(seconds)
    try:
        return _Outcome(await _check(monitor, target, limit, seconds))
    except CannotProbe:
        raise
    except TimeoutError as error:
        if cause := find_cause(error, CannotProbe, BadReply):
            return _Outcome(Observation(False, describe_error(cause)))
        reason = Reason("no_answer", seconds=monitor.timeout)
    except Exception as error:
        if has_no_source(error):
            require_route(await target.address())
        reason = describe_error(error)
        if limit.paused and find_cause(error, *CONNECTION_LOST_ERRORS):
            raise CannotProbe(Reason("process_paused", cause=reason)) from error
        if not is_unreachable(error):
            return _Outcome(Observation(False, reason))
    require_route(await target.address())
    return _Outcome(Observation(False, reason), is_unreachable=True)


async def _check(monitor: Monitor, target: Target, limit: TimeLimit, seconds: float) -> Observation:
    """Sends the monitor's request and judges the response. Raises NoAnswer if an expected response does not arrive.

    Ping and UDP apply the time limit themselves, because a missing response can be a valid result for them.
    """
    request = monitor.request(secrets.randbits(16))
    match request:
        case PingRequest():
            echoed = await echo(request.packets, target, seconds)
            finding = request.judge(echoed)
            latency = echoed.latency
        case UdpRequest():
            datagram = await exchange(request.payload, target, seconds)
            finding = request.judge(datagram)
            latency = datagram.latency
        case TcpRequest():
            received = await converse(request, target, limit, seconds)
            finding = await run_search(request.judge, received, request.pattern_size * len(received.data))
            latency = received.latency
        case HttpRequest():
            reply = await _response(request, target, limit)
            size = len(reply.head) + len(reply.body)
            finding = await run_search(request.judge, reply, request.pattern_size * size)
            latency = reply.latency
        case _:
            raise CannotProbe(Reason("no_transport", protocol=monitor.protocol, kind=type(request).__name__))
    if latency is None and not finding.ok:
        raise NoAnswer(finding.reason)
    return Observation(finding.ok, finding.reason, latency, finding.load)


async def _response(request: HttpRequest, target: Target, limit: TimeLimit) -> HttpReply:
    """The response, or the part of it that has arrived in time."""
    try:
        async with limit:
            return await send_request(request, target)
    except TimeoutError as error:
        if unfinished := find_cause(error, Unfinished):
            partial_reply = cast(HttpReply, unfinished.args[0])
            return replace(partial_reply, is_late=True)
        raise


def require_route(address: str) -> None:
    """Raises CannotProbe if this machine has no route to an IP address, or only a route of the type `prohibit`.

    Connecting a UDP socket only looks up the address in the routing table. ICMP errors from the network have no effect.
    """
    try:
        with socket.socket(family_of(address), socket.SOCK_DGRAM) as udp:
            udp.connect((address, _DISCARD_PORT))
    except OSError as error:
        # EADDRNOTAVAIL means here that this machine has no source address for the route, which counts as no route.
        if error.errno != errno.EADDRNOTAVAIL:
            describe_error(error)  # raises CannotProbe for other local causes, such as a lack of descriptors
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
        self._next_test: asyncio.Task[bool] | None = None
        self._last_test = float("-inf")
        self._unusable: set[Reference] = set()

    async def require_answer(self) -> None:
        """Raises CannotProbe if there are references and none of them responds.

        The test always begins after this call, because an earlier test says nothing about the time of the failure.
        """
        if not self._references:
            return
        if self._next_test is None:
            self._next_test = asyncio.create_task(self._test_all())
        if not await asyncio.shield(self._next_test):  # other checks wait for the same test
            raise CannotProbe(_all_silent(self._references), LocalCause.NETWORK)

    async def _test_all(self) -> bool:
        """Whether any reference responds."""
        clock = asyncio.get_running_loop().time
        await asyncio.sleep(self._last_test + REFERENCE_TEST_GAP - clock())
        self._next_test = None
        self._last_test = clock()
        tests = [asyncio.create_task(self._responds(reference)) for reference in self._references]
        try:
            for test in asyncio.as_completed(tests):
                if await test:
                    return True
            return False
        finally:
            for task in tests:
                task.cancel()

    async def _responds(self, reference: Reference) -> bool:
        """Whether a reference responds. Also True if this process cannot run the test, because that is no evidence that
        the network is down."""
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
            reply = await echo(REFERENCE_PACKETS, target, REFERENCE_TIMEOUT)
            return bool(reply.round_trips)
        async with TimeLimit(REFERENCE_TIMEOUT):
            await connect(target)
    except OSError as error:
        return not is_unreachable(error)
    return True
