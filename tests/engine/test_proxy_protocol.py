"""At a proxy address, the PROXY header names the client. The format of headers is tested in Rust."""

import asyncio
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from ipaddress import ip_network

import dns.edns
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.tsigkeyring
import pytest
from dns.opcode import Opcode

from tests.support.hosting import TIMEOUT, Host, answer, change, client_table, data, group, steered, zone
from tests.support.proxy_headers import LOCAL, proxy_header
from tests.support.waiting import eventually
from trunkline.engine import Engine, ProxyDrops
from trunkline.node.loops.loop import Now
from trunkline.node.loops.proxy_drops import ProxyDropWatch
from trunkline.snapshot.snapshot import Limits, RequestKinds, ServerOptions, SnapshotChange

LARGE = "".join(f"large 60 TXT {letter * 200}\n" for letter in "abcd")
ZONE = zone("example.com", f"@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n{LARGE}")
TABLE = client_table({"198.51.100.0/24": 1, "2001:db8::/32": 2, "127.0.0.0/24": 3})
OTHERS, IPV4, IPV6, PROXY = ANSWERS = [f"192.0.2.{number}" for number in range(4)]
"""The answer for each client class."""
WWW = steered("www.example.com", *(answer(group(address)) for address in ANSWERS), plan=(0, 1, 2, 3))
OPTIONS = ServerOptions(secrets=(bytes(16),), query_log=1, requests=RequestKinds.NOTIFY | RequestKinds.TRANSFER)
QUERY = dns.message.make_query("www.example.com", "A").to_wire()
CLIENT = "198.51.100.7"
HEADER = proxy_header(CLIENT)
UNTRUSTED = "127.0.1.1"
TRANSPORTS = ("udp", "tcp")


def bound(engine: Engine, limits: Limits | None = None, options: ServerOptions | None = None, host: str = "") -> Host:
    """A proxy address of an engine that is not started yet."""
    engine.publish(change(TABLE, [ZONE], [WWW], options), whole=True)
    engine.publish(SnapshotChange(limits=limits))
    engine.trust_proxies([ip_network("127.0.0.0/24"), ip_network("::1")])
    (address,) = engine.bind([(host or "127.0.0.1", 0)], proxied=True)
    return Host(engine, address)


def started(engine: Engine, limits: Limits | None = None, options: ServerOptions | None = None, host: str = "") -> Host:
    proxied = bound(engine, limits, options, host)
    engine.start()
    return proxied


def framed(message: bytes) -> bytes:
    return len(message).to_bytes(2) + message


def receive(connection: socket.socket) -> dns.message.Message:
    length = int.from_bytes(connection.recv(2, socket.MSG_WAITALL))
    return dns.message.from_wire(connection.recv(length))


def ask(host: Host, transport: str, header: bytes, query: bytes = QUERY) -> dns.message.Message:
    if transport == "udp":
        return dns.message.from_wire(host.exchange(header + query))
    with host.connect() as connection:
        connection.sendall(header + framed(query))
        return receive(connection)


@contextmanager
def datagram_socket(host: Host, source: str = "127.0.0.1") -> Iterator[socket.socket]:
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.bind((source, 0))
        client.settimeout(TIMEOUT)
        client.connect(host.address)
        yield client


def is_closed(connection: socket.socket) -> bool:
    with suppress(ConnectionResetError):
        return connection.recv(1) == b""
    return True


def drops(engine: Engine) -> list[ProxyDrops]:
    return [drops for drops in engine.proxy_drops() if drops.times]


@pytest.mark.parametrize("transport", TRANSPORTS)
@pytest.mark.parametrize("address", ["127.0.0.1", "::1"])
def test_the_header_decides_the_line_whatever_the_family_of_the_proxy(
    engine: Engine, transport: str, address: str
) -> None:
    host = started(engine, host=address)
    table = {CLIENT: IPV4, "2001:db8::7": IPV6, f"::ffff:{CLIENT}": IPV4, "203.0.113.7": OTHERS}
    for client, expected in table.items():
        assert data(ask(host, transport, proxy_header(client, transport, b"\xe0\0\x02ab"))) == [expected], client
    with_subnet = dns.message.make_query("www.example.com", "A", options=[dns.edns.ECSOption("2001:db8::", 48)])
    assert data(ask(host, transport, HEADER, with_subnet.to_wire())) == [IPV6]


@pytest.mark.parametrize("transport", TRANSPORTS)
def test_the_log_has_the_client_or_for_a_health_check_the_proxy(engine: Engine, transport: str) -> None:
    host = started(engine, options=OPTIONS)
    assert data(ask(host, transport, proxy_header(CLIENT, transport))) == [IPV4]
    assert data(ask(host, transport, LOCAL)) == [PROXY]
    samples = [(sample.client, sample.transport) for sample in engine.take_samples()]
    assert samples == [(CLIENT, transport), ("127.0.0.1", transport)]


def test_an_ordinary_address_accepts_no_header(engine: Engine) -> None:
    bound(engine)
    (address,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    ordinary = Host(engine, address)
    assert data(ordinary.ask("www.example.com")) == [PROXY]
    assert bytes([192, 0, 2, 1]) not in ordinary.exchange(HEADER + QUERY)
    assert engine.counters().steered == 1


REFUSED = {
    "another network": (UNTRUSTED, HEADER, "untrusted"),
    "a health check from another network": (UNTRUSTED, LOCAL, "untrusted"),
    "plain DNS": ("127.0.0.2", b"", "no_header"),
    "version 1": ("127.0.0.2", b"PROXY TCP4 198.51.100.7 192.0.2.53 1024 53\r\n", "no_header"),
    "version 3": ("127.0.0.2", HEADER[:12] + b"\x31" + HEADER[13:], "bad_header"),
    "too long": ("127.0.0.2", proxy_header(CLIENT, tlvs=b"\x04\x04\0" + bytes(1024)), "bad_header"),
    "cut off": ("127.0.0.2", HEADER[:14] + b"\x01\0" + HEADER[16:], "bad_header"),
}


@pytest.mark.parametrize(("sender", "header", "cause"), REFUSED.values(), ids=REFUSED)
def test_a_refused_message_is_counted_and_changes_nothing_else(
    engine: Engine, sender: str, header: bytes, cause: str
) -> None:
    host = bound(engine, options=OPTIONS)
    with datagram_socket(host, sender) as refused, datagram_socket(host) as proxy, host.connect(sender) as connection:
        connection.sendall(header + framed(QUERY))
        connection.shutdown(socket.SHUT_WR)
        refused.send(header + QUERY)
        proxy.send(HEADER + QUERY)
        engine.start()
        assert data(dns.message.from_wire(proxy.recv(4096))) == [IPV4]
        assert is_closed(connection)
        assert eventually(lambda: drops(engine), lambda now: now and now[0].times == 2) == [(cause, 2, sender)]
        refused.setblocking(False)
        with pytest.raises(BlockingIOError):
            refused.recv(4096)
    assert engine.counters().queries == {"udp": 1, "tcp": 0}
    assert len(engine.take_samples()) == 1


def test_each_datagram_of_a_mixed_batch_gets_the_answer_of_its_client(engine: Engine) -> None:
    host = bound(engine)
    kinds = [(HEADER, [IPV4]), (b"", None), (proxy_header("2001:db8::7", "tcp"), [IPV6]), (LOCAL, [PROXY])]
    expected = {}
    with datagram_socket(host) as proxy:
        for number, (header, addresses) in enumerate(kinds * 25):
            proxy.send(header + number.to_bytes(2) + QUERY[2:])
            if addresses:
                expected[number] = addresses
        engine.start()
        responses = [dns.message.from_wire(proxy.recv(4096)) for _ in expected]
    assert {response.id: data(response) for response in responses} == expected


def test_a_header_counts_for_all_queries_of_its_connection_and_cannot_be_repeated(engine: Engine) -> None:
    host = started(engine)
    with host.connect() as connection:
        connection.sendall(proxy_header(CLIENT, "tcp") + framed(QUERY) * 3)
        assert [data(receive(connection)) for _ in range(3)] == [[IPV4]] * 3
        connection.sendall(proxy_header("2001:db8::7", "tcp") + framed(QUERY))
        connection.shutdown(socket.SHUT_WR)
        assert is_closed(connection)


@pytest.mark.parametrize("sent", [b"", LOCAL], ids=["nothing", "LOCAL"])
def test_a_check_that_only_connects_is_not_a_drop(engine: Engine, sent: bytes) -> None:
    with started(engine).connect() as connection:
        connection.sendall(sent)
        connection.shutdown(socket.SHUT_WR)
        assert is_closed(connection)
    assert drops(engine) == []


def test_an_incomplete_header_times_out(engine: Engine) -> None:
    with started(engine, Limits(query_timeout=1)).connect() as connection:
        connection.sendall(HEADER[:-1])
        assert is_closed(connection)
    eventually(lambda: engine.counters().connections_overdue == 1)


def test_a_cookie_is_valid_only_for_its_client(engine: Engine) -> None:
    host = started(engine, options=OPTIONS)

    def server_cookie(client: str, known: bytes = b"") -> bytes:
        query = dns.message.make_query("www.example.com", "A", options=[dns.edns.CookieOption(bytes(8), known)])
        (cookie,) = ask(host, "udp", proxy_header(client), query.to_wire()).options
        return cookie.server

    cookie = server_cookie(CLIENT)
    assert server_cookie(CLIENT, cookie) == cookie
    assert server_cookie("198.51.100.8", cookie) != cookie


@pytest.mark.parametrize(
    ("to_proxy", "to_node", "is_limited", "is_large"),
    [
        ("udp", "udp", True, False),
        ("tcp", "tcp", False, True),
        ("tcp", "udp", False, False),
        ("udp", "tcp", True, False),
    ],
)
def test_rate_limits_follow_the_clients_transport_and_sizes_fit_both(
    engine: Engine, to_proxy: str, to_node: str, is_limited: bool, is_large: bool
) -> None:
    """Over TCP a response is truncated even if the settings say to drop it."""
    host = started(engine, Limits(identical=1, slip=1 if to_node == "udp" else 0))

    def is_truncated(header: bytes, query: bytes = QUERY) -> bool:
        return bool(ask(host, to_node, header, query).flags & dns.flags.TC)

    header = proxy_header(CLIENT, to_proxy)
    assert any(is_truncated(header) for _ in range(20)) == is_limited
    assert not is_truncated(proxy_header("203.0.113.7", to_proxy))
    assert not any(is_truncated(LOCAL) for _ in range(20))
    assert is_truncated(header, dns.message.make_query("large.example.com", "TXT").to_wire()) != is_large


def test_connections_are_limited_by_the_network_of_the_client(engine: Engine) -> None:
    host = started(engine, Limits(connections_per_network=2))
    connections = []
    for client in ("203.0.113.1", "2001:db8::1", "198.51.100.1", "198.51.100.2", "198.51.100.3"):
        connections.append(host.connect())
        connections[-1].sendall(proxy_header(client, "tcp") + framed(QUERY))
        assert data(receive(connections[-1]))
    assert is_closed(connections[2])
    eventually(engine.counters, lambda now: (now.connections_open, now.connections_displaced) == (4, 1))
    for connection in connections:
        connection.close()


def test_python_gets_the_client_of_a_datagram_and_responds_to_the_proxy(engine: Engine) -> None:
    host = started(engine, options=OPTIONS)
    notify = dns.message.make_query("example.com", "SOA")
    notify.set_opcode(Opcode.NOTIFY)
    with datagram_socket(host) as proxy:
        proxy.send(HEADER + notify.to_wire())
        (request,) = eventually(lambda: engine.take_requests()[0])
        assert (request.client, request.message) == (CLIENT, notify.to_wire())
        request.respond(b"response")
        assert proxy.recv(4096) == b"response"


@pytest.mark.parametrize("transport", TRANSPORTS)
@pytest.mark.parametrize("kind", ["IXFR", "signed"])
def test_python_gets_the_client_of_a_connection_with_its_transport(engine: Engine, transport: str, kind: str) -> None:
    query = dns.message.make_query("example.com", "IXFR" if kind == "IXFR" else "SOA")
    if kind == "signed":
        query.use_tsig(dns.tsigkeyring.from_text({"transfer": "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="}))
    message = framed(query.to_wire())
    with started(engine, options=OPTIONS).connect() as connection:
        connection.sendall(proxy_header(CLIENT, transport) + message)
        (request,) = eventually(lambda: engine.take_requests()[1])
        os.close(request.descriptor)
    assert (request.client, request.transport, request.received) == (CLIENT, transport, message)
    assert engine.counters().queries == {"udp": 0, "tcp": 0}


def test_repeated_drops_are_a_problem_until_a_minute_after_the_last() -> None:
    # Seconds, drops so far, whether there is a problem.
    steps = [
        (0, 0, False),
        (2, 5, False),
        (70, 6, False),
        (72, 6, False),
        (100, 7, True),
        (159, 7, True),
        (160, 7, False),
    ]
    counts = iter(count for _, count, _ in steps)
    watch = ProxyDropWatch(lambda: [ProxyDrops("untrusted", next(counts), UNTRUSTED), ProxyDrops("no_header", 0, None)])
    for now, _, is_problem in steps:
        outcome = asyncio.run(watch.step(Now(now, now)))
        assert bool(outcome.findings) == is_problem, now
