"""How many connections there may be, and what ends one. When one is overdue is tested in Rust, where times are
arguments."""

import socket

import dns.message
import dns.query

from tests.support.hosting import TIMEOUT, Host, change, client_table, zone
from tests.support.waiting import eventually
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Limits, SnapshotChange

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\nmail 60 A 192.0.2.25\n")
QUERY = dns.message.make_query("mail.example.com", "A").to_wire()
FRAMED = len(QUERY).to_bytes(2, "big") + QUERY


def serve(engine: Engine, limits: Limits) -> Host:
    engine.publish(change(client_table({}), [ZONE], []), whole=True)
    engine.publish(SnapshotChange(limits=limits))
    (address,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    return Host(engine, address)


def is_answered(connection: socket.socket) -> bool:
    """Whether a query gets its response; if not, the connection has ended."""
    try:
        connection.sendall(FRAMED)
        return len(connection.recv(4096)) > 2
    except OSError:
        return False


def test_above_the_limit_of_a_network_its_own_connections_are_closed(engine: Engine) -> None:
    host = serve(engine, Limits(connections=10, connections_per_network=3))
    other = host.connect("127.0.9.1")
    flood = [host.connect("127.0.1.1") for _ in range(3)]
    flood += [host.connect("127.0.1.2") for _ in range(3)]
    eventually(engine.counters, lambda now: now.connections_taken == 7)
    assert [is_answered(connection) for connection in flood] == [False] * 3 + [True] * 3
    assert is_answered(other)
    counters = engine.counters()
    assert (counters.connections_open, counters.connections_displaced) == (4, 3)
    for one in [other, *flood]:
        one.close()
    eventually(engine.counters, lambda now: now.connections_open == 0)


def test_connections_without_a_query_are_closed_first(engine: Engine) -> None:
    host = serve(engine, Limits(connections=3))
    first = host.connect("127.0.1.1")
    assert is_answered(first)
    silent = [host.connect(f"127.0.{n}.1") for n in (2, 3, 4)]
    eventually(engine.counters, lambda now: now.connections_displaced == 1)
    assert is_answered(first)
    assert [is_answered(connection) for connection in silent] == [False, True, True]
    for one in [first, *silent]:
        one.close()


def test_an_exempt_network_has_no_limit_of_its_own(engine: Engine) -> None:
    host = serve(engine, Limits(connections=10, connections_per_network=1, exempt=((bytes([127, 0, 1, 0]), 24),)))
    mine = [host.connect("127.0.1.1") for _ in range(5)]
    assert all(is_answered(client) for client in mine)
    for connection in mine:
        connection.close()


def test_a_lower_limit_closes_connections_at_once(engine: Engine) -> None:
    host = serve(engine, Limits())
    mine = [host.connect() for _ in range(5)]
    assert all(is_answered(client) for client in mine)
    engine.publish(SnapshotChange(limits=Limits(connections=2)))
    ended = [client for client in mine[:3] if client.recv(1) == b""]
    assert len(ended) == 3
    assert all(is_answered(client) for client in mine[3:])
    for connection in mine:
        connection.close()


def test_an_oversized_query_ends_the_connection_after_pending_answers(engine: Engine) -> None:
    with serve(engine, Limits()).connect() as connection:
        connection.sendall(FRAMED + b"\xff\xff" + b"x" * 100)
        response, _ = dns.query.receive_tcp(connection)
        assert response.answer
        assert connection.recv(1) == b""


def test_a_thousand_successive_connections_leave_none_open(engine: Engine) -> None:
    host = serve(engine, Limits(connections=100))
    for number in range(1000):
        with socket.create_connection(host.address, TIMEOUT, (f"127.0.{number % 200}.1", 0)):
            pass
    eventually(engine.counters, lambda now: (now.connections_taken, now.connections_open) == (1000, 0))
