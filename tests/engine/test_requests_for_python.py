"""What the engine leaves to Python: requests, and responses that have to be signed. A flood of them stays bounded."""

import socket

import dns.flags
import dns.message
import dns.tsigkeyring
import pytest
from dns.opcode import Opcode

from tests.support.hosting import TIMEOUT, change, client_table, zone
from trunkline.engine import Engine, Request
from trunkline.snapshot.snapshot import Limits, RequestKinds, ServerOptions, SnapshotChange

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\nwww 60 A 192.0.2.1\nmail 60 A 192.0.2.2\n")
KEY = dns.tsigkeyring.from_text({"transfer": "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="})
MAX_WAITING_REQUESTS = 64


def signed(name: str, type_: str = "A") -> bytes:
    query = dns.message.make_query(name, type_)
    query.use_tsig(KEY)
    return query.to_wire()


def notify() -> bytes:
    message = dns.message.make_query("example.com", "SOA")
    message.set_opcode(Opcode.NOTIFY)
    return message.to_wire()


def taken(engine: Engine, limits: Limits, *messages: bytes) -> list[Request]:
    """What Python gets of these messages, which arrive at once."""
    options = ServerOptions(requests=RequestKinds.NOTIFY | RequestKinds.TRANSFER)
    engine.publish(change(client_table({}), [ZONE], [], options), whole=True)
    engine.publish(SnapshotChange(limits=limits))
    (address,) = engine.bind([("127.0.0.1", 0)])
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        for message in (*messages, dns.message.make_query("mail.example.com", "A").to_wire()):
            client.sendto(message, address)
        engine.start()
        last = dns.message.from_wire(client.recv(4096))
        assert last.question[0].name.to_text() == "mail.example.com.", "everything else is left to Python"
    requests, _ = engine.take_requests()
    return requests


def test_signed_queries_displace_no_requests(engine: Engine) -> None:
    flood = [signed("www.example.com")] * (MAX_WAITING_REQUESTS + 50)
    requests = taken(engine, Limits(), *flood, *[notify()] * 3)
    assert [bool(request.answer) for request in requests] == [False] * 3 + [True] * MAX_WAITING_REQUESTS
    assert engine.counters().requests_lost == 50


@pytest.mark.parametrize("slip", [0, 1])
def test_the_rate_limit_applies_to_signed_queries(engine: Engine, slip: int) -> None:
    """A recorded query could be sent again from a forged address."""
    requests = taken(engine, Limits(identical=3, slip=slip), *[signed("www.example.com")] * 10)
    truncated = [bool(request.answer[2] & 0x02) for request in requests]
    assert truncated == [False] * 3 + [True] * 7 * slip
    assert engine.counters().limited_dropped == (0 if slip else 7)


def test_the_rate_limit_applies_to_transfers_over_udp(engine: Engine) -> None:
    queries = [dns.message.make_query("example.com", "IXFR").to_wire(), notify()]
    requests = taken(engine, Limits(identical=3), *queries * 10)
    assert [request.message for request in requests].count(queries[0]) == 3
    assert [request.message for request in requests].count(queries[1]) == 10
    assert engine.counters().limited_dropped == 7
