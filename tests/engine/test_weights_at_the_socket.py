"""Weights over UDP and TCP: each answer has one pool, in proportion."""

import socket
import struct
from collections.abc import Callable, Iterator, Sequence

import dns.message
import pytest

from tests.engine.published import Published, world
from tests.support.hosting import TIMEOUT, counted

QUERIES = 10_000
AT_ONCE = 100
QUERY = dns.message.make_query("gtm.example.com", "A").to_wire()

Server = tuple[str, int]


def over_udp(server: Server) -> Iterator[bytes]:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        client.connect(server)
        for _ in range(QUERIES):
            client.send(QUERY)
            yield client.recv(1232)


def over_tcp(server: Server) -> Iterator[bytes]:
    framed = struct.pack(">H", len(QUERY)) + QUERY
    with socket.create_connection(server, TIMEOUT) as connection, connection.makefile("rb") as stream:
        for _ in range(QUERIES // AT_ONCE):
            connection.sendall(framed * AT_ONCE)
            yield from (stream.read(int.from_bytes(stream.read(2))) for _ in range(AT_ONCE))


@pytest.mark.slow_cases
@pytest.mark.parametrize("send", [over_udp, over_tcp])
@pytest.mark.parametrize(
    ("weights", "down", "shares"),
    [
        ((1, 1, 2), ["a3"], (0.5, 0.5, 0)),
        ((3, 1, 6), ["a3"], (0.75, 0.25, 0)),
        ((3, 1, 4), [], (0.375, 0.125, 0.5)),
    ],
    ids=["one to one, one down", "three to one, one down", "three to one to four"],
)
def test_answers_are_in_proportion_to_the_weights_over_both_transports(
    weights: Sequence[int], down: Sequence[str], shares: Sequence[float], send: Callable[[Server], Iterator[bytes]]
) -> None:
    members = [{"pool": f"P{n}", "weight": weight} for n, weight in enumerate(weights, start=1)]
    published = Published.of(world("weight", members=members))
    published.fail(*down)
    (server,) = published.engine.bind([("127.0.0.1", 0)])
    published.engine.start()
    seen = counted(send(server))
    published.engine.stop()
    assert seen.total() == QUERIES
    for n, share in enumerate(shares, start=1):
        # Seven standard deviations: a fair engine fails once in 10^11 runs. Members without a share are never seen.
        assert abs(seen[f"192.0.2.{n}",] - QUERIES * share) <= 7 * (QUERIES * share * (1 - share)) ** 0.5
