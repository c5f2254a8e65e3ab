"""What has come before the stop is answered, over both transports; and sockets go from engine to engine with what waits
in them."""

import socket
from collections.abc import Iterator

import dns.message
import pytest

from tests.support.hosting import TIMEOUT, answer, change, client_table, data, group, steered, zone
from trunkline.engine import Engine, Sockets

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\nmail 60 A 192.0.2.25\n")
QUERIES = 200
"""So many that one batch does not hold them, and that any receive buffer does."""


def query(number: int) -> bytes:
    message = dns.message.make_query("mail.example.com", "A")
    message.id = number
    return message.to_wire()


def framed(message: bytes) -> bytes:
    return len(message).to_bytes(2, "big") + message


def ready(engine: Engine) -> Engine:
    entry = steered("www.example.com", answer(group("192.0.2.1")), plan=(0,))
    engine.publish(change(client_table({}), [ZONE], [entry]), whole=True)
    return engine


@pytest.fixture
def client() -> Iterator[socket.socket]:
    with socket.socket(type=socket.SOCK_DGRAM) as endpoint:
        endpoint.settimeout(TIMEOUT)
        yield endpoint


def received(client: socket.socket, count: int) -> set[int]:
    """The ids of so many responses, each with the right answer."""
    responses = [dns.message.from_wire(client.recv(4096)) for _ in range(count)]
    assert {tuple(data(response)) for response in responses} == {("192.0.2.25",)}
    return {response.id for response in responses}


@pytest.mark.parametrize("threads", [1, 3])
def test_queued_datagrams_are_answered_before_the_stop(engine: Engine, client: socket.socket, threads: int) -> None:
    (address,) = ready(engine).bind([("127.0.0.1", 0)], threads=threads)
    for number in range(QUERIES):
        client.sendto(query(number), address)
    engine.start()
    engine.stop()
    assert received(client, QUERIES) == set(range(QUERIES))


def test_queued_connections_are_answered_and_closed_before_the_stop(engine: Engine) -> None:
    (address,) = ready(engine).bind([("127.0.0.1", 0)])
    client_table = [socket.create_connection(address, TIMEOUT) for _ in range(100)]
    for number, connection in enumerate(client_table):
        connection.sendall(framed(query(number)) + framed(query(number + 1000)))
    engine.start()
    engine.stop()
    for number, connection in enumerate(client_table):
        with connection, connection.makefile("rb") as stream:
            received_bytes = stream.read()
        first = int.from_bytes(received_bytes[:2], "big")
        connections = [
            dns.message.from_wire(received_bytes[2 : 2 + first]).id,
            dns.message.from_wire(received_bytes[4 + first :]).id,
        ]
        assert connections == [number, number + 1000]


def test_an_incomplete_query_does_not_delay_the_stop(engine: Engine) -> None:
    (address,) = ready(engine).bind([("127.0.0.1", 0)])
    engine.start()
    with socket.create_connection(address, TIMEOUT) as connection:
        connection.sendall(framed(query(1))[:9])
        engine.stop()
        assert connection.recv(1) == b""


def handed_over(first: Engine, second: Engine) -> None:
    second.adopt([Sockets(*socket) for socket in first.sockets()])


def test_queued_queries_are_answered_by_the_engine_that_adopts_the_sockets(
    engine: Engine, client: socket.socket
) -> None:
    first = Engine()
    (address,) = first.bind([("127.0.0.1", 0)], threads=2)
    for number in range(QUERIES):
        client.sendto(query(number), address)
    with socket.create_connection(address, TIMEOUT) as connection, connection.makefile("rb") as stream:
        connection.sendall(framed(query(7)))
        handed_over(first, ready(engine))
        first.stop()
        engine.start()
        assert received(client, QUERIES) == set(range(QUERIES))
        length = int.from_bytes(stream.read(2), "big")
        assert dns.message.from_wire(stream.read(length)).id == 7


@pytest.mark.slow
def test_during_a_handover_between_engines_each_query_gets_one_answer(client: socket.socket) -> None:
    engine = ready(Engine())
    (address,) = engine.bind([("127.0.0.1", 0)], threads=2)
    engine.start()
    for _ in range(10):
        successor = ready(Engine())
        handed_over(engine, successor)
        for number in range(QUERIES):
            client.sendto(query(number), address)
            if number == QUERIES // 2:
                successor.start()
                engine.stop()
        assert received(client, QUERIES) == set(range(QUERIES))
        engine = successor
    engine.stop()
    client.settimeout(0.1)
    with pytest.raises(TimeoutError):
        client.recv(4096)


def test_adopted_sockets_are_listed_like_bound_ones_and_close_with_the_last_engine(engine: Engine) -> None:
    first = Engine()
    bound = first.bind([("127.0.0.1", 0), ("::1", 0)], threads=2)
    handed_over(first, engine)
    assert [(host, port, len(udp)) for host, port, udp, _ in engine.sockets()] == [(*address, 2) for address in bound]
    first.stop()
    assert first.sockets() == []
    engine.stop()
    assert first.bind(bound) == bound
    first.stop()


def test_descriptors_that_are_not_open_are_refused(engine: Engine) -> None:
    with pytest.raises(OSError, match="Bad file descriptor"):
        engine.adopt([Sockets("127.0.0.1", 53, [99_999], 99_998)])
    assert engine.sockets() == []
