"""Receives the requests that the engine cannot answer by itself:

- UDP messages that are not ordinary queries
- signed UDP queries, each with the engine's answer, which only needs a signature
- TCP connections on which either of these arrived. Python serves such a connection until it closes, including its
  ordinary queries.
"""

import asyncio
import socket
from collections.abc import Container
from contextlib import suppress

from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.engine import ConnectionRequest, Engine, Request
from trunkline.node.storage.store_session import StoreSession
from trunkline.runtime.supervise import note_internal_error

MAX_UDP_REQUESTS = 64
"""The maximum number of UDP requests that are handled at the same time. Further requests are ignored, and their clients
repeat them."""

MAX_CONNECTIONS = 64
"""The maximum number of TCP connections that are served at the same time."""

MAX_CONNECTIONS_PER_CLIENT = 16
"""The maximum number of TCP connections from one IP address that are served at the same time."""

SEND_TIMEOUT = 30.0
"""Seconds that a client may take to receive a part of a response."""

MESSAGE_INTERVAL = 0.001
"""Seconds of pause after each message; on TCP it is multiplied by the number of open connections. So at most a thousand
messages a second are answered, and a flood leaves time for everything else."""

SIGNED_INTERVAL = MESSAGE_INTERVAL / 4
"""Seconds of pause after each signed query over UDP. Such queries take less time than other messages."""


class DnsRequests:
    """Answers the requests of one node."""

    def __init__(self, engine: Engine, documents: StoreSession, dispatch: Dispatch) -> None:
        self._engine = engine
        self._dispatch = dispatch
        self._connections = Connections(engine, documents, dispatch)
        self._running_udp_requests = 0

    async def run(self) -> None:
        """Runs until cancelled."""
        engine = self._engine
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
                signed_count = sum(1 for request in datagrams if request.answer)  # only signed queries have an answer
                for request in datagrams:
                    if request.answer:
                        self._sign(request)
                    elif self._running_udp_requests < MAX_UDP_REQUESTS:
                        self._running_udp_requests += 1
                        group.create_task(self._respond(request))
                for accepted in connections:
                    connection = socket.socket(fileno=accepted.descriptor)
                    group.create_task(self._connections.answer(connection, accepted))
                other_count = len(datagrams) - signed_count + len(connections)
                await asyncio.sleep(SIGNED_INTERVAL * signed_count + MESSAGE_INTERVAL * other_count)

    def _sign(self, request: Request) -> None:
        try:
            if response := self._dispatch.signed(request.message, request.answer):
                self._send(request, response)
        except Exception as error:
            note_internal_error(f"the response to a signed query from {request.client}", error)

    async def _respond(self, request: Request) -> None:
        try:
            async for response in self._dispatch.responses(request.message, request.client, "udp"):
                self._send(request, response)
        except Exception as error:
            note_internal_error(f"the response to a DNS message from {request.client}", error)
        finally:
            self._running_udp_requests -= 1

    def _send(self, request: Request, response: bytes) -> None:
        self._engine.log_response(request.message, response, request.client, request.port, "udp")
        with suppress(OSError):  # the client repeats its message
            request.respond(response)


class Connections:
    """Serves TCP connections. If there are too many, an idle connection is closed."""

    def __init__(self, engine: Engine, documents: StoreSession, dispatch: Dispatch) -> None:
        self._engine = engine
        self._documents = documents
        self._dispatch = dispatch
        self._clients: dict[asyncio.Task[None] | None, str] = {}
        """The client's address for each connection. A connection is identified by the task that serves it."""
        self._idle: dict[asyncio.Task[None] | None, None] = {}
        """The connections that wait for a message, as an ordered set. The one that has waited longest comes first."""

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
        except OSError, EOFError:  # the client has closed the connection, or timed out: TimeoutError is an OSError
            pass
        except Exception as error:
            note_internal_error(f"the connection of a DNS client at {client}", error)
        finally:
            self._clients.pop(task, None)
            self._idle.pop(task, None)

    async def _answer_next(
        self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, request: ConnectionRequest
    ) -> bool:
        """Reads one message and answers it. Returns False if the message gets no response; the caller then closes the
        connection."""
        task = asyncio.current_task()
        self._idle[task] = None
        async with asyncio.timeout(self._documents.config.settings.dns.tcp_idle):
            length = int.from_bytes(await reader.readexactly(2))
            message = await reader.readexactly(length)
        self._idle.pop(task, None)
        is_answered = False
        async for response in self._dispatch.responses(message, request.client, request.transport):
            if not is_answered:  # of a zone transfer, only the first response is logged
                self._engine.log_response(message, response, request.client, request.port, request.transport)
            writer.write(len(response).to_bytes(2) + response)
            async with asyncio.timeout(SEND_TIMEOUT):
                await writer.drain()
            is_answered = True
        await asyncio.sleep(MESSAGE_INTERVAL * len(self._clients))
        return is_answered

    def _make_room(self, client: str) -> bool:
        """Makes room for a new connection from this client: if a limit is reached, the connection that has been idle
        longest is closed. Returns False if a limit is reached and no idle connection can be closed."""
        client_tasks = {task for task, address in self._clients.items() if address == client}
        candidates: Container[asyncio.Task[None] | None]
        if len(client_tasks) >= MAX_CONNECTIONS_PER_CLIENT:
            candidates = client_tasks
        elif len(self._clients) >= MAX_CONNECTIONS:
            candidates = self._clients
        else:
            return True
        task = next((idle_task for idle_task in self._idle if idle_task in candidates), None)
        if task is None:
            return False
        self._idle.pop(task)
        self._clients.pop(task)
        task.cancel()
        return True
