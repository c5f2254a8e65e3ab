"""Finds out whether this machine or the server is the cause when a server does not respond.

The failure counts only if something else has responded since the check began: a reference address if this location has
any that it can test, or else another server or another node.
"""

import asyncio
import errno
import socket
from collections import OrderedDict
from collections.abc import Callable, Iterable, Sequence
from enum import Enum, auto
from ipaddress import ip_address
from math import inf
from time import monotonic
from typing import NamedTuple
from urllib.parse import urlsplit

from trunkline.checks.errors import describe_error, is_unreachable
from trunkline.checks.local_cause import LocalCause
from trunkline.checks.target import Target, family_of
from trunkline.checks.time_limit import TimeLimit
from trunkline.checks.transports import connect, echo
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.values.ip_text import join_host_port
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.logs import log
from trunkline.runtime.proxies import has_proxy
from trunkline.runtime.shielded import shielded

REFERENCE_TEST_GAP = 1.0
"""Seconds between two tests of the references. All checks that fail in between share the next test. It comes sooner
if one of them would otherwise wait beyond its timeout, which would break the promised time of a failover."""

REFERENCE_TIMEOUT = 1.0
"""Seconds within which a reference has to respond."""

REFERENCE_PACKETS = 2
"""The number of packets in a ping of a reference. One reply is enough."""

SERVERS_AS_REFERENCES = 2
"""How many of the servers that have responded last are tested, if the nodes that stand in for references are silent."""

NODES_HEAD_START = 0.25
"""Seconds for which the nodes may respond before those servers are tested, so that servers seldom notice the tests."""

MAX_ROUTE_TESTS = 8
"""How many other servers are tested for a route when that to one server has disappeared."""

_DISCARD_PORT = 9
"""The port that require_route connects its UDP socket to. Any port works, because nothing is sent."""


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
    delay: float = 0.0
    """Seconds by which its test begins after those of the others."""
    destinations: Destinations = DEFAULT

    def __str__(self) -> str:
        return self.address if self.port is None else join_host_port(self.address, self.port)


class Outcome(Enum):
    """The result of a test of references."""

    RESPONSE = auto()
    SILENCE = auto()
    UNTESTABLE = auto()
    """This process can test none of them, as without the right to ping."""


class Checked(NamedTuple):
    """What a check connects to. `server` is an IP address or a domain name."""

    server: str
    port: int
    monitor: str


class _RecentChecks:
    """A set of checks, each of which is forgotten at a given time."""

    def __init__(self) -> None:
        self._ends: OrderedDict[Checked, float] = OrderedDict()

    def add(self, checked: Checked, seconds: float) -> None:
        now = monotonic()
        self._ends[checked] = now + seconds
        self._ends.move_to_end(checked)
        while next(iter(self._ends.values())) < now:
            self._ends.popitem(last=False)

    def discard(self, checked: Checked) -> None:
        self._ends.pop(checked, None)

    def __contains__(self, checked: Checked) -> bool:
        return self._ends.get(checked, -inf) > monotonic()

    def newest(self, count: int, without: str = "") -> list[Checked]:
        """The newest checks of so many servers, other than `without`.

        It deletes the expired checks that it passes: thousands of silent servers would each walk past them again.
        """
        now = monotonic()
        by_server: dict[str, Checked] = {}
        expired = []
        for checked, end in reversed(self._ends.items()):
            if len(by_server) == count:
                break
            if end <= now:
                expired.append(checked)
            elif checked.server != without:
                by_server.setdefault(checked.server, checked)
        for checked in expired:
            del self._ends[checked]
        return list(by_server.values())


class Reach:
    """What this location reaches. `node_urls` returns the URLs of the nodes that stand in for missing `references`."""

    def __init__(
        self,
        references: Sequence[Reference],
        node_urls: Callable[[], Iterable[str]] = tuple,
        destinations: Destinations = DEFAULT,
    ) -> None:
        self.has_references = bool(references)
        """Whether there are references, and one of them could be tested at the last attempt."""
        self.node_urls = node_urls
        self._references = tuple(references)
        self._destinations = destinations
        self._reference_tests = ReferenceTests()
        self._stand_in_tests = ReferenceTests()
        self._responding = {kind: _RecentChecks() for kind in ("IPv4", "IPv6", "domain")}
        self._routed = _RecentChecks()
        self._last_response = -inf
        self._back_since = -inf
        """When this location was first known to be connected again; infinity while it is cut off."""

    def note_response(self, checked: Checked, valid_for: float, at: float = 0.0) -> None:
        """Records that a server has responded, even if only with a refusal: now, or `at` a monotonic time."""
        responding = self._responding[endpoint_type(checked.server)]
        self._last_response = max(self._last_response, at or monotonic())
        if checked not in responding:  # one that has responded all along may be in the same room
            self._back_since = min(self._back_since, self._last_response)
        responding.add(checked, valid_for)
        self._routed.add(checked, valid_for)

    async def note_silence(self, checked: Checked, valid_for: float, began: float, max_wait: float) -> None:
        """Records that a check, which `began` at this monotonic time, got no response.

        Raises CannotProbe if the check says nothing, because this location was cut off during any part of it.
        """
        self._responding[endpoint_type(checked.server)].discard(checked)
        self._routed.add(checked, valid_for)
        is_connected = await self._is_connected(checked.server, began, max_wait)
        self._back_since = min(self._back_since, monotonic()) if is_connected else inf
        if began < self._back_since:
            reason = _all_silent(self._references) if self.has_references else Reason("nothing_responds")
            raise CannotProbe(reason, LocalCause.NETWORK)

    async def _is_connected(self, silent_server: str, since: float, max_wait: float) -> bool:
        """Whether something responds after `since`. A location that has nothing to test counts as connected."""
        if self._references:
            outcome = await self._reference_tests.test(self._references, since, max_wait)
            self.has_references = outcome is not Outcome.UNTESTABLE
            if self.has_references:
                return outcome is Outcome.RESPONSE
        if self._last_response > since or not (nodes := _as_references(self.node_urls())):
            return True
        stand_ins = [*nodes, *self._servers_as_references(silent_server)]
        outcome = await self._stand_in_tests.test(stand_ins, since, max_wait)
        return outcome is not Outcome.SILENCE or self._last_response > since

    def _servers_as_references(self, silent_server: str) -> list[Reference]:
        """The nodes may be lost with the silent server, and the next check of another server may be a minute away."""
        newest: list[Checked] = []
        for responding in self._responding.values():
            newest += responding.newest(SERVERS_AS_REFERENCES - len(newest), without=silent_server)
        return [Reference(server, port or None, NODES_HEAD_START, self._destinations) for server, port, _ in newest]

    def has_lost_route(self, checked: Checked) -> bool:
        """Whether the route to a server has disappeared, while another machine with the same IP version responds and
        still has one. A route that never existed says only that this location is unsuitable for the check."""
        kind = endpoint_type(checked.server)
        self._responding[kind].discard(checked)
        if checked not in self._routed or kind == "domain":
            return False
        return any(_is_routed_elsewhere(other.server) for other in self._responding[kind].newest(MAX_ROUTE_TESTS))


def _is_routed_elsewhere(address: str) -> bool:
    """Whether there is a route to an IP address, and that address is not this machine's own."""
    try:
        with socket.socket(family_of(address), socket.SOCK_DGRAM) as udp:
            udp.connect((address, _DISCARD_PORT))
            source = ip_address(udp.getsockname()[0])
    except OSError:
        return False
    return not source.is_loopback and source != ip_address(address)


def _as_references(urls: Iterable[str]) -> list[Reference]:
    """The hosts and ports of nodes. There are none if a proxy may be the only way to a node."""
    references = []
    for url in map(urlsplit, urls):
        if has_proxy(url.geturl()):
            return []
        if url.hostname:
            references.append(Reference(url.hostname, url.port or (443 if url.scheme == "https" else 80)))
    return references


class ReferenceTests:
    """Tests references, at most once a second, or once in the shortest timeout, however many servers are silent."""

    def __init__(self) -> None:
        self._newest_test: asyncio.Task[Outcome] | None = None
        self._last_test = -inf
        self._last_success = -inf
        self._unusable: set[Reference] = set()

    async def test(self, references: Sequence[Reference], since: float, max_wait: float) -> Outcome:
        """Whether a reference responds to a test that begins after `since`, a monotonic time, and at most `max_wait`
        seconds later. An earlier test says nothing about the time of the failure."""
        if self._last_success > since:
            return Outcome.RESPONSE
        if self._last_test <= since:
            due = min(self._last_test + REFERENCE_TEST_GAP, since + max_wait)
            await asyncio.sleep(due - monotonic())
        if self._newest_test is None or self._last_test <= since:  # another check may have started one in the meantime
            self._last_test = monotonic()
            self._newest_test = asyncio.create_task(self._test_all(references, self._last_test))
        return await shielded(self._newest_test)  # other checks wait for the same test

    async def _test_all(self, references: Sequence[Reference], began: float) -> Outcome:
        tests = [asyncio.create_task(self._test_one(reference)) for reference in references]
        try:
            for test in asyncio.as_completed(tests):
                if await test is Outcome.RESPONSE:
                    self._last_success = max(began, self._last_success)
                    return Outcome.RESPONSE
            return Outcome.SILENCE if any(test.result() is Outcome.SILENCE for test in tests) else Outcome.UNTESTABLE
        finally:
            for task in tests:
                task.cancel()

    async def _test_one(self, reference: Reference) -> Outcome:
        await asyncio.sleep(reference.delay)
        try:
            return Outcome.RESPONSE if await _test(reference) else Outcome.SILENCE
        except CannotProbe as error:
            if reference not in self._unusable:
                log.warning(f"the reference address {reference} is of no use: {error}")
            self._unusable.add(reference)
            return Outcome.UNTESTABLE


def _all_silent(references: Sequence[Reference]) -> Reason:
    if len(references) == 1:
        return Reason("reference_silent", address=str(references[0]))
    return Reason("references_silent", addresses=tuple(map(str, references)))


async def _test(reference: Reference) -> bool:
    target = Target(reference.address, reference.port or 0, None, reference.destinations, timeout=REFERENCE_TIMEOUT)
    try:
        if reference.port is None:
            reply = await echo(REFERENCE_PACKETS, target, REFERENCE_TIMEOUT)
            return bool(reply.round_trips)
        async with TimeLimit(REFERENCE_TIMEOUT):
            await connect(target)
    except OSError as error:
        return not is_unreachable(error)
    return True
