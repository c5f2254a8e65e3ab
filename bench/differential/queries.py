"""Sends many queries to a server over UDP or TCP, and detects which of them it does not answer.

The last message of a batch is a simple query (`LAST_QUERY`). A server handles a socket's datagrams in order, so once it
answers that one, the missing responses will not come, and there is no need to wait for a timeout.
"""

import socket
from collections.abc import Sequence
from contextlib import suppress

Address = tuple[str, int]
BATCH_SIZE = 100
"""So many small datagrams fit into any socket's buffer."""
TIMEOUT = 3.0
"""Seconds for one response; a server that needs longer hangs."""
LAST_ID = 0xFFFF
LAST_QUERY = b"\0\0\0\1\0\0\0\0\0\0\4test\0\0\6\0\1"


class ServerHangs(Exception):
    """The server at this address has stopped answering."""


class QueryClient:
    """A client of one server, for use by one thread. Its methods may raise ServerHangs."""

    def __init__(self, address: Address) -> None:
        self._address = address
        self._udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self._udp.settimeout(TIMEOUT)
        self._udp.connect(address)

    def close(self) -> None:
        self._udp.close()

    def over_udp(self, messages: Sequence[bytes]) -> list[bytes | None]:
        """The responses to these messages, which are given without IDs, in their order; None if there is none."""
        responses: list[bytes | None] = []
        try:
            for start in range(0, len(messages), BATCH_SIZE):
                responses += self._round(messages[start : start + BATCH_SIZE])
        except TimeoutError as error:
            raise ServerHangs(self._address) from error
        return responses

    def _round(self, messages: Sequence[bytes]) -> list[bytes | None]:
        for number, message in enumerate(messages):
            self._udp.send(number.to_bytes(2) + message)
        self._udp.send(LAST_ID.to_bytes(2) + LAST_QUERY)
        responses: list[bytes | None] = [None] * len(messages)
        while True:
            response = self._udp.recv(65_535)
            number = int.from_bytes(response[:2])
            if number == LAST_ID:
                return responses
            assert responses[number] is None, "a message was answered twice"
            responses[number] = response

    def over_tcp(self, messages: Sequence[bytes]) -> list[bytes | None]:
        """The responses over TCP, in the order of the messages. If the server closes the connection, a new one is used.

        Responses may be lost when a server closes a connection, so the first unanswered message is sent again alone.
        """
        responses: list[bytes | None] = []
        while len(responses) < len(messages):
            rest = messages[len(responses) :]
            received, ended = self._exchange(rest)
            answers = [received.get(number) for number in range(len(rest))]
            if not ended or None not in answers:
                return responses + answers
            first = answers.index(None)
            alone, _ = self._exchange(rest[first : first + 1])
            responses += [*answers[:first], alone.get(0)]
        return responses

    def _exchange(self, messages: Sequence[bytes]) -> tuple[dict[int, bytes], bool]:
        try:
            return self._connection(messages)
        except TimeoutError as error:
            raise ServerHangs(self._address) from error

    def _connection(self, messages: Sequence[bytes]) -> tuple[dict[int, bytes], bool]:
        """Sends all at once. Returns the responses by number, and whether the connection was closed before the last."""
        queries = [number.to_bytes(2) + message for number, message in enumerate(messages)]
        queries.append(LAST_ID.to_bytes(2) + LAST_QUERY)
        framed = b"".join(len(query).to_bytes(2) + query for query in queries)
        responses: dict[int, bytes] = {}
        stream = socket.create_connection(self._address, TIMEOUT)
        with stream, stream.makefile("rb") as reader, suppress(ConnectionError):
            stream.sendall(framed)
            while answer := reader.read(int.from_bytes(reader.read(2))):
                number = int.from_bytes(answer[:2])
                if number == LAST_ID:
                    return responses, False
                assert number not in responses, "a message was answered twice"
                responses[number] = answer
        return responses, True
