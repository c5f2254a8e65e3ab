"""More queries than a UDP socket can hold: the losses are counted, and the responses to a flood are left out."""

import asyncio
import os
import socket

import dns.message

from tests.support.hosting import answer, change, client_table, group, steered, zone
from tests.support.waiting import eventually
from trunkline.engine import Counters, Engine
from trunkline.node.loops.loop import Now
from trunkline.node.loops.overload import LostQueryWatch, lost_queries

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300")
WWW = steered("www.example.com", answer(group("192.0.2.1")), plan=(0,))
QUESTIONS = [("www.example.com", "A"), ("www.example.com", "AAAA"), ("invented.example.com", "A")]
QUERIES = [dns.message.make_query(name, type).to_wire() for name, type in QUESTIONS]

BUFFER = 200_000
"""Bytes. Linux doubles this, which is enough for some hundred queries."""


def answer_backlog(engine: Engine, rounds: int) -> Counters:
    """Sends all queries that many times before the engine reads the first."""
    engine.publish(change(client_table({}), [ZONE], [WWW]), whole=True)
    (address,) = engine.bind([("127.0.0.1", 0)])
    with socket.socket(fileno=os.dup(engine.sockets()[0].udp[0])) as server:
        server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER)
    sent = QUERIES * rounds
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        for query in sent:
            client.sendto(query, address)
        engine.start()
        return eventually(engine.counters, lambda now: now.queries["udp"] + now.socket_overflowed == len(sent))


def test_a_burst_that_fits_into_the_socket_is_answered_completely(engine: Engine) -> None:
    counters = answer_backlog(engine, rounds=50)
    assert (counters.responses["NXDOMAIN"], counters.socket_shed, counters.socket_overflowed) == (50, 0, 0)


def test_after_an_overflow_existing_names_are_answered_and_invented_ones_are_not(engine: Engine) -> None:
    counters = answer_backlog(engine, rounds=1000)
    received = counters.queries["udp"]
    assert counters.socket_overflowed > 0
    assert counters.responses["NOERROR"] == received - received // 3
    assert counters.socket_shed > counters.responses["NXDOMAIN"]


def test_losses_that_continue_are_a_problem_until_they_have_ended(engine: Engine) -> None:
    assert lost_queries(engine) == 0
    counters = answer_backlog(engine, rounds=1000)
    assert lost_queries(engine) > counters.socket_overflowed > 0
    looks = [
        (0, 5, False),
        (2, 9, False),
        (4, 9, False),
        (6, 10, False),
        (8, 11, True),
        (37, 11, True),
        (38, 11, False),
    ]
    counts = iter(lost for _, lost, _ in looks)
    watch = LostQueryWatch(lambda: next(counts))
    for now, _, is_problem in looks:
        outcome = asyncio.run(watch.step(Now(now, now)))
        assert bool(outcome.findings) == is_problem, now
