"""Takes requests from the engine: messages that are not queries, signed queries with their answers, and TCP connections
on which a request arrived. Such a connection is served until it closes, including its ordinary queries."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Callable, Container
from contextlib import suppress

from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.engine import ConnectionRequest, Request
from trunkline.node.node import Node
from trunkline.runtime.supervise import note_internal_error

MAX_UDP_REQUESTS = 64
"""Requests over UDP that are answered at the same time. Further ones are ignored, and their clients send them again."""

MAX_CONNECTIONS = 64
"""TCP connections that are served at the same time."""

MAX_CONNECTIONS_PER_CLIENT = 16
"""TCP connections from one address."""

SEND_TIMEOUT = 30.0
"""Seconds that a client may take to receive a part of a response."""

MESSAGE_INTERVAL = 0.001
"""Seconds of pause after each message; on TCP it is multiplied by the number of open connections. So at most a thousand
messages a second are answered, and a flood leaves time for everything else."""

SIGNED_INTERVAL = MESSAGE_INTERVAL / 4
"""Seconds of pause after each signed query over UDP. Such queries take less time than other messages."""


class DnsRequests:
    """Answers the requests of one node. `notified` is called with each zone that a primary server has changed."""

    def __init__(self, node: Node, notified: Callable[[str], None]) -> None:
        self._node = node
        self._dispatch = Dispatch(node, notified)
        self._connections = Connections(node, self._dispatch)
        self._under_way = 0

    async def run(self) -> None:
        """Runs until cancelled."""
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
                signed = [request for request in datagrams if request.answer]
                for request in datagrams:
                    if request.answer:
                        self._sign(request)
                    elif self._under_way < MAX_UDP_REQUESTS:
                        self._under_way += 1
                        group.create_task(self._respond(request))
                for accepted in connections:
                    connection = socket.socket(fileno=accepted.descriptor)
                    group.create_task(self._connections.answer(connection, accepted))
                others = len(datagrams) - len(signed) + len(connections)
                await asyncio.sleep(SIGNED_INTERVAL * len(signed) + MESSAGE_INTERVAL * others)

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
    """Serves TCP connections. If there are too many, an idle connection is closed."""

    def __init__(self, node: Node, dispatch: Dispatch) -> None:
        self._node = node
        self._dispatch = dispatch
        self._clients: dict[asyncio.Task[None] | None, str] = {}
        self._idle: dict[asyncio.Task[None] | None, None] = {}
        """The connections that wait for a message, ordered by how long they have waited, the longest first."""

    async def answer(self, connection: socket.socket, request: ConnectionRequest) -> None:
        """Serves the connection until it is closed, beginning with what the engine has already read from it."""
        client = request.client
        if not self._make_room(client):
            connection.close()
            return
        task = asyncio.current_task()
        loop = asyncio.get_running_loop()
        self._clients[task] = client
        reader = asyncio.StreamReader()
        reader.feed_data(request.received)
        protocol = asyncio.StreamReaderProtocol(reader)
        try:
            transport, _ = await loop.connect_accepted_socket(lambda: protocol, connection)
            writer = asyncio.StreamWriter(transport, protocol, reader, loop)
            try:
                while await self._answer_next(reader, writer, request):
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

    async def _answer_next(
        self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, request: ConnectionRequest
    ) -> bool:
        """Returns False if the connection is to be closed, because a message must not be answered."""
        task = asyncio.current_task()
        self._idle[task] = None
        async with asyncio.timeout(self._node.config.settings.dns.tcp_idle):
            length = int.from_bytes(await reader.readexactly(2))
            message = await reader.readexactly(length)
        self._idle.pop(task, None)
        is_answered = False
        async for response in self._dispatch.responses(message, request.client, request.transport):
            writer.write(len(response).to_bytes(2) + response)
            async with asyncio.timeout(SEND_TIMEOUT):
                await writer.drain()
            is_answered = True
        await asyncio.sleep(MESSAGE_INTERVAL * len(self._clients))
        return is_answered

    def _make_room(self, client: str) -> bool:
        """Closes an idle connection if a limit is reached. Returns False if none is idle."""
        of_client = {task for task, address in self._clients.items() if address == client}
        candidates: Container[asyncio.Task[None] | None]
        if len(of_client) >= MAX_CONNECTIONS_PER_CLIENT:
            candidates = of_client
        elif len(self._clients) >= MAX_CONNECTIONS:
            candidates = self._clients
        else:
            return True
        task = next((idle for idle in self._idle if idle in candidates), None)
        if task is None:
            return False
        self._idle.pop(task)
        self._clients.pop(task)
        task.cancel()
        return True
