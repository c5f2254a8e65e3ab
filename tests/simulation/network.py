"""The network below the checks and between the members: delays, losses, refusals and silence."""

import asyncio
import errno
from contextlib import suppress
from hashlib import blake2s
from itertools import chain, count
from math import inf

from tests.simulation.installation import INTERVAL, REFERENCE
from tests.simulation.story import CLONE
from tests.simulation.traffic import OVERLOAD_FAILURES
from trunkline.checks.host_query import HostResponse, LookupFailed
from trunkline.checks.local_cause import LocalCause
from trunkline.documents.monitors.requests import PingReply, SqlReply, TcpReply
from trunkline.errors import CannotProbe, NotReady, Unreachable
from trunkline.reasons.reason import Reason, text

FIRST_RESEND = 0.2
"""Seconds after which Linux repeats a segment of an open connection. Each further wait is twice as long."""

LAST_RESEND = 60.0

BURST_SECONDS = 2.0

RATE_LIMIT = 2.5
"""The requests that a server with a rate limit allows a client in each interval of the checks."""


class Network:
    """`world` is the present state. `processes` has the running program of each node and agent, by machine."""

    def __init__(self, story, timeline, addresses, traffic):
        self.world = story.worlds[0]
        self.processes = {}
        self._machines = story.installation.machines
        self._nodes = {node.name for node in story.installation.nodes}
        self._ip_lifetime = story.installation.ip_lifetime
        self._within = story.installation.within
        self._seed = story.seed
        self._timeline = timeline
        self._addresses = addresses
        self._traffic = traffic
        self._excesses = {}
        """For each client of a rate limit: its requests beyond the rate, and the time of the last one."""
        self._open_requests = {}
        self._delays = {}

    @property
    def _here(self):
        """The name of the machine whose code is running."""
        return self._timeline.current.machine

    async def connect(self, target):
        """Replaces `transports.connect`. Linux repeats a SYN after 1, 3 and 7 s, and trunkline earlier if it must."""
        source = self._here
        address = await target.address()
        server = self._addresses.machines[address]
        if (source, server) in self.world.unrouted:
            raise OSError(errno.ENETUNREACH, "no route")
        needs_proxy = server in self._nodes and self._machine(source).has_proxy
        began = self._timeline.now
        has_short_timeout = self._within == 10
        for pause in chain([1 / 3, 2 / 3] if has_short_timeout else [1], (2**attempt for attempt in count(1))):
            if self._has_round_trip(source, server) and not needs_proxy:
                break
            await asyncio.sleep(pause)
        await asyncio.sleep(2 * self._delay(source, server))
        is_refused = server in self.world.stopped or self._exceeds_limit(server, (source, address, target.port))
        if is_refused or self._fails_by_chance(source, server):
            raise ConnectionRefusedError(111, "refused")
        return TcpReply(self._timeline.now - began)

    async def ask_database(self, request, target, limit):
        """Replaces `postgresql.ask`."""
        async with limit:
            connected = await self.connect(target)
        return SqlReply(connected.latency, self.world.accepts_writes(self._addresses.machines[target.endpoint]))

    def _fails_by_chance(self, source, server):
        share = self.world.refused_shares.get(server, 0.0)
        if self._traffic.is_overloaded(server, int(self._timeline.now)):
            share = max(share, OVERLOAD_FAILURES)
        return bool(share) and self._chance(source, server) < share

    def _exceeds_limit(self, server, client):
        if server not in self.world.bursts_allowed:
            return False
        now = self._timeline.now
        excess, last_request = self._excesses.get(client, (0.0, -inf))
        excess = max(0.0, excess + 1 - (now - last_request) * RATE_LIMIT / INTERVAL[self._within])
        if excess > self.world.bursts_allowed[server]:
            return True
        self._excesses[client] = excess, now
        return False

    def has_route(self, address):
        return (self._here, self._addresses.machines[address]) not in self.world.unrouted

    def require_route(self, address):
        if not self.has_route(address):
            raise CannotProbe(Reason("no_route", address=address), LocalCause.NO_ROUTE)

    def proxies(self):
        """Replaces the environment."""
        return {"https": "http://proxy.example.com"} if self._machine(self._here).has_proxy else {}

    async def echo(self, packets, target, seconds):
        """Replaces `transports.echo`, for reference addresses."""
        source = self._here
        if self._machine(source).references == "not permitted":
            raise CannotProbe(text("this process may not ping"))
        is_answered = self.world.connects(source, REFERENCE)
        await asyncio.sleep(0.005 if is_answered else seconds)
        return PingReply((0.005,) if is_answered else (), None)

    async def resolve(self, question):
        """The resolver is beside the reference address."""
        if not self.world.connects(self._here, REFERENCE):
            await asyncio.sleep(4.5)
            raise LookupFailed(text("the resolver does not respond"))
        await asyncio.sleep(0.005)
        ips = self._addresses.of_flattened_host(self._timeline.now)
        return HostResponse(ips, self._ip_lifetime, ignores_subnet=bool(question.subnet))

    async def request(self, target, handle, seconds):
        """Awaits `handle(process)` in the process of the machine `target`. Returns its result or raises its error."""
        source = self._here
        client = self._timeline.current
        response = client.create_future()

        def finish(result):
            if not response.done():
                response.set_result(result)

        def send(sender, deliver, wait=FIRST_RESEND):
            """A machine that has lost its power since repeats nothing."""
            if self._passes(source, target):
                self._timeline.world.call_later(self._delay(source, target), deliver)
            elif not response.done() and wait < LAST_RESEND:
                self._timeline.world.call_later(wait, resend, sender, deliver, 2 * wait)

        def resend(sender, deliver, wait):
            if sender is None or sender in self.processes.values():
                send(sender, deliver, wait)

        def respond(result):
            self._open_requests.pop(response, None)
            send(self.processes.get(target), lambda: client.call_soon(finish, result))

        async def serve(process):
            try:
                respond(await handle(process))
            except NotReady as error:
                respond(error)

        def arrive():
            if process := self.processes.get(target):
                self._open_requests[response] = target, respond, process.create_task(serve(process))
            else:
                respond(Unreachable(text("refused")))

        timer = client.call_later(seconds, finish, Unreachable(text("no response in time")))
        if delay := self.world.request_delays.get(source):
            self._timeline.world.call_later(delay, send, client, arrive)
        else:
            send(client, arrive)
        try:
            result = await response
        finally:
            timer.cancel()
        if isinstance(result, Unreachable | NotReady):
            raise result
        return result

    def close_connections(self, machine):
        """The program of a machine has ended, and its system tells the clients."""
        for target, respond, task in list(self._open_requests.values()):
            if target == machine:
                task.cancel()
                respond(Unreachable(text("the connection was closed")))

    def _has_round_trip(self, source, target):
        return self._passes(source, target) and not self._is_lost(target, source)

    def _passes(self, source, target):
        """Whether a packet arrives that belongs to a connection from `source` to `target`."""
        return self.world.connects(source, target) and not self._is_lost(source, target)

    def _is_lost(self, source, target):
        world = self.world
        link_loss = max(world.link_losses.get(source, 0.0), world.link_losses.get(target, 0.0))
        if link_loss and self._random("link", source, target, round(self._timeline.now, 3)) < link_loss:
            return True
        if not world.loss or self._machine(source).carrier == self._machine(target).carrier:
            return False
        if world.has_bursts:
            carriers = sorted(self._machine(name).carrier for name in (source, target))
            return self._random(carriers, self._timeline.now // BURST_SECONDS) < world.loss
        return self._chance(source, target) < world.loss

    def _delay(self, source, target):
        """Seconds for one direction. A round trip between carriers takes 30 to 80 ms."""
        with suppress(KeyError):
            return self._delays[source, target]
        near, far = self._machine(source), self._machine(target)
        if near.site and near.site == far.site:
            delay = 0.0002
        elif near.carrier == far.carrier:
            delay = 0.005
        else:
            delay = 0.015 + 0.025 * self._random(*sorted((source, target)))
        self._delays[source, target] = delay
        return delay

    def _machine(self, name):
        return self._machines[name.removeprefix(CLONE)]

    def _chance(self, source, target):
        return self._random(source, target, round(self._timeline.now, 3))

    def _random(self, *subject):
        """A number from 0 to 1 that depends only on the seed and the subject, not on the order of calls."""
        return int.from_bytes(blake2s(repr((self._seed, subject)).encode(), digest_size=4).digest()) / 2**32
