"""Takes requests from the engine: messages that are not queries, signed queries with their answers, and TCP connections
on which a request arrived. These are answered here to their end, ordinary queries too."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable, Container
from contextlib import suppress

from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.engine import Request
from trunkline.node.node import Node
from trunkline.runtime.supervise import note_internal_error

AT_ONCE = 64
"""Requests over UDP that are answered at the same time. Further ones are ignored, and their clients send them again."""

MOST, MAX_PER_CLIENT = 64, 16
"""The largest number of connections, and of those from one address."""

SEND_TIMEOUT = 30.0
"""Seconds that a client may take to receive a part of a response."""

INTERVAL = 0.001
"""Seconds between two messages, for each open connection: at most a thousand a second are answered, so that a flood
leaves time for everything else."""

SIGNED_INTERVAL = INTERVAL / 4
"""Seconds between two signed queries over UDP, which take less time than others."""


class DnsRequests:
    """Answers them. `notified` is called with each zone that a primary server has changed."""

    def __init__(self, node: Node, notified: Callable[[str], None]) -> None:
        self._node = node
        self._dispatch = Dispatch(node, notified)
        self._connections = Connections(node, self._dispatch)
        self._under_way = 0

    async def run(self) -> None:
        """Until cancelled."""
        engine = self._node.engine
        loop = asyncio.get_running_loop()
        arrived = asyncio.Event()
        descriptor = engine.requests_descriptor()
        async with asyncio.TaskGroup() as group:
            while True:
                loop.add_reader(descriptor, arrived.set)
                try:
                    await arrived.wait()
                finally:
                    loop.remove_reader(descriptor)
                arrived.clear()
                datagrams, connections = engine.take_requests()
                signed = [one for one in datagrams if one.answer]
                for request in datagrams:
                    if request.answer:
                        self._sign(request)
                    elif self._under_way < AT_ONCE:
                        self._under_way += 1
                        group.create_task(self._respond(request))
                for one in connections:
                    connection = socket.socket(fileno=one.descriptor)
                    group.create_task(self._connections.answer(connection, one.client, one.received))
                others = len(datagrams) - len(signed) + len(connections)
                await asyncio.sleep(SIGNED_INTERVAL * len(signed) + INTERVAL * others)

    def _sign(self, request: Request) -> None:
        try:
            if response := self._dispatch.signed(request.message, request.answer):
                with suppress(OSError):  # the client sends it again
                    request.respond(response)
        except Exception as error:
            note_internal_error(f"the response to a signed query from {request.client}", error)

    async def _respond(self, request: Request) -> None:
        try:
            async for response in self._dispatch.responses(request.message, request.client, "udp"):
                with suppress(OSError):  # the client sends it again
                    request.respond(response)
        except Exception as error:
            note_internal_error(f"the response to a DNS message from {request.client}", error)
        finally:
            self._under_way -= 1


class Connections:
    """If there are too many, one whose client has no request under way is closed."""

    def __init__(self, node: Node, dispatch: Dispatch) -> None:
        self._node = node
        self._dispatch = dispatch
        self._clients: dict[asyncio.Task[None] | None, str] = {}
        self._idle: dict[asyncio.Task[None] | None, None] = {}
        """Those that wait for a message, the longest first."""

    async def answer(self, connection: socket.socket, client: str, received: bytes) -> None:
        """Returns when the connection is closed. `received` was read from it before."""
        if not self._make_room(client):
            connection.close()
            return
        task = asyncio.current_task()
        loop = asyncio.get_running_loop()
        self._clients[task] = client
        reader = asyncio.StreamReader()
        reader.feed_data(received)
        protocol = asyncio.StreamReaderProtocol(reader)
        try:
            transport, _ = await loop.connect_accepted_socket(lambda: protocol, connection)
            writer = asyncio.StreamWriter(transport, protocol, reader, loop)
            try:
                while await self._answer_next(reader, writer, client):
                    pass
            finally:
                writer.close()
        except (OSError, EOFError):  # also after a timeout
            pass
        except Exception as error:
            note_internal_error(f"the connection of a DNS client at {client}", error)
        finally:
            self._clients.pop(task, None)
            self._idle.pop(task, None)

    async def _answer_next(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, client: str) -> bool:
        """Returns False if the connection is to be closed, because a message must not be answered."""
        task = asyncio.current_task()
        self._idle[task] = None
        async with asyncio.timeout(self._node.config.settings.dns.tcp_idle):
            message = await reader.readexactly(int.from_bytes(await reader.readexactly(2)))
        self._idle.pop(task, None)
        is_answered = False
        async for response in self._dispatch.responses(message, client, "tcp"):
            writer.write(len(response).to_bytes(2) + response)
            async with asyncio.timeout(SEND_TIMEOUT):
                await writer.drain()
            is_answered = True
        await asyncio.sleep(INTERVAL * len(self._clients))
        return is_answered

    def _make_room(self, client: str) -> bool:
        """Returns False if all connections are in use."""
        of_client = {task for task, one in self._clients.items() if one == client}
        among: Container[asyncio.Task[None] | None]
        if len(of_client) >= MAX_PER_CLIENT:
            among = of_client
        elif len(self._clients) >= MOST:
            among = self._clients
        else:
            return True
        task = next((one for one in self._idle if one in among), None)
        if task is None:
            return False
        self._idle.pop(task)
        self._clients.pop(task)
        task.cancel()
        return True
