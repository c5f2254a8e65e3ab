"""dnstap with real receivers and readers. The encoding, the ring and the repair of files are tested in Rust."""

import errno
import fcntl
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from datetime import datetime
from ipaddress import ip_network
from pathlib import Path

import dns.message
import pytest
from support.veth import CLIENT, SERVER

from tests.support import dnstap, through_xdp
from tests.support.dnstap import capture_command, entries, needs_readers, receiving
from tests.support.hosting import TIMEOUT, Host, answer, change, client_table, data, group, wire, zone
from tests.support.ports import free_port
from tests.support.proxy_headers import proxy_header
from tests.support.waiting import eventually
from trunkline.engine import DnstapDestination, DnstapStatus, Engine
from trunkline.snapshot.snapshot import Limits, Plan, ServerOptions, SnapshotChange, Steered

LARGE = "".join(f"large 60 TXT {number:0250}\n" for number in range(240))
"""A response of 63,000 bytes, so that a few hundred fill a ring."""
ZONE = zone("example.com", f"@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\nalias 60 CNAME www\n{LARGE}")
TABLE = client_table({"198.51.100.0/24": 1, "2001:db8::/32": 2})
LONG_LINE = "l" * 64
PLAN = Plan((0, 1, 2), (0, 1, 2), ("default", "telecom+cn_region_xinan", LONG_LINE))
WWW = Steered(wire("www.example.com"), 1, 60, PLAN, tuple(answer(group(f"192.0.2.{number}")) for number in range(3)))
QUERY = dns.message.make_query("www.example.com", "A").to_wire()
LARGE_QUERY = dns.message.make_query("large.example.com", "TXT").to_wire()
OVERFLOWING = 500
"""This many large responses are more than a ring and the buffers of a connection hold."""


def prepare(engine: Engine, kind: str, target: Path | str) -> None:
    engine.publish(change(TABLE, [ZONE], [WWW]), whole=True)
    engine.enable_dnstap(DnstapDestination(kind, str(target)), "ns1")


def started(engine: Engine, kind: str, target: Path | str) -> Host:
    prepare(engine, kind, target)
    (address,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    return Host(engine, address)


def status(engine: Engine) -> DnstapStatus:
    current = engine.dnstap_status()
    assert current
    return current


def exchange(address: tuple[str, int], transport: str, query: bytes, header: bytes = b"") -> int:
    """Sends a query and waits for the response. Returns the port that it was sent from."""
    family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM if transport == "udp" else socket.SOCK_STREAM) as client:
        client.settimeout(TIMEOUT)
        client.connect(address)
        client.sendall(header + (b"" if transport == "udp" else len(query).to_bytes(2)) + query)
        assert client.recv(4096)
        return int(client.getsockname()[1])


def ask_large(host: Host, times: int) -> None:
    with host.connect() as connection, connection.makefile("rb") as responses:
        for _ in range(times):
            connection.sendall(len(LARGE_QUERY).to_bytes(2) + LARGE_QUERY)
            response = responses.read(int.from_bytes(responses.read(2)))
            assert int.from_bytes(response[6:8]) == 240


@pytest.mark.slow
@needs_readers
@pytest.mark.parametrize("kind", ["file", "unix", "tcp"])
def test_readers_show_client_question_and_answer_for_every_transport(engine: Engine, tmp_path: Path, kind: str) -> None:
    file = tmp_path / "log"
    path = str(tmp_path / "socket")
    port = free_port()
    command, target = {
        "file": (["true"], str(file)),
        "unix": (capture_command(file, "-u", path), path),
        "tcp": (capture_command(file, "-a", "::1", "-p", str(port)), f"[::1]:{port}"),
    }[kind]
    prepare(engine, kind, target)
    ipv4, ipv6 = engine.bind([("127.0.0.1", 0), ("::1", 0)])
    engine.trust_proxies([ip_network("127.0.0.1")])
    (proxied,) = engine.bind([("127.0.0.1", 0)], proxied=True)
    # Where the query goes, transport, client, name, and the expected line and last answer.
    cases = [
        (ipv4, "udp", "127.0.0.1", "www", "default", "192.0.2.0"),
        (ipv4, "tcp", "127.0.0.1", "www", "default", "192.0.2.0"),
        (ipv4, "udp", "127.0.0.1", "alias", "default", "192.0.2.0"),
        (ipv4, "udp", "127.0.0.1", "missing", None, None),
        (ipv6, "udp", "::1", "www", "default", "192.0.2.0"),
        (ipv6, "tcp", "::1", "missing", None, None),
        (proxied, "udp", "198.51.100.7", "www", "telecom", "192.0.2.1"),
        (proxied, "tcp", "198.51.100.8", "alias", "telecom", "192.0.2.1"),
        (proxied, "udp", "2001:db8::7", "www", LONG_LINE, "192.0.2.2"),
        (proxied, "tcp", "2001:db8::8", "www", LONG_LINE, "192.0.2.2"),
    ]
    ports = {}
    began = time.time()
    with receiving(command):
        engine.start()
        for number, (address, transport, client, name, _, _) in enumerate(cases):
            query = dns.message.make_query(f"{name}.example.com", "A", id=number).to_wire()
            header = proxy_header(client, transport) if address == proxied else b""
            own_port = exchange(address, transport, query, header)
            ports[number] = 1024 if header else own_port
        eventually(lambda: status(engine).written == len(cases))
        engine.stop()

    shown = zip(dnstap.read_with_bind(file), dnstap.read_with_reference(file), entries(file), strict=True)
    for by_bind, by_reference, entry in shown:
        message = by_reference["message"]
        number = int(message["response_message"].splitlines()[0].rpartition("id: ")[2])
        _, transport, client, name, line, server = cases[number]
        port = ports.pop(number)
        assert f" AR {client}:{port} <- ? {transport.upper()} " in by_bind
        assert by_bind.endswith(f" {name}.example.com/IN/A")
        assert (by_reference["identity"], message["type"]) == ("ns1", "AUTH_RESPONSE")
        assert (message["query_address"], message["query_port"]) == (client, port)
        assert (f"\tA\t{server}\n" if server else "NXDOMAIN") in message["response_message"]
        assert began <= datetime.fromisoformat(message["response_time"]).timestamp() <= time.time()
        assert (entry["client"], entry["transport"], entry["line"]) == (client, transport, line)
    assert ports == {}
    assert sum(line.endswith("\tA\t192.0.2.1") for line in dnstap.read_with_bind(file, "-p")) == 2


@pytest.mark.slow
@needs_readers
@pytest.mark.parametrize("kind", ["unix", "tcp"])
def test_the_reference_reader_receives_the_stream(engine: Engine, tmp_path: Path, kind: str) -> None:
    option, target = ("-u", f"{tmp_path}/socket") if kind == "unix" else ("-l", f"127.0.0.1:{free_port()}")
    output = tmp_path / "output"
    with receiving(["dnstap", "-j", "-w", str(output), option, target]):
        host = started(engine, kind, target)
        host.ask("www.example.com", subnet="198.51.100.0/24")
        eventually(lambda: output.exists() and output.read_text().endswith("\n"))
    message = json.loads(output.read_text())["message"]
    assert (message["type"], message["query_address"]) == ("AUTH_RESPONSE", "127.0.0.1")
    assert "SUBNET: 198.51.100.0/24" in message["response_message"]
    assert "www.example.com.\t60\tIN\tA\t192.0.2.1" in message["response_message"]


@pytest.mark.needs_root
def test_responses_through_af_xdp_are_logged(engine: Engine, tmp_path: Path) -> None:
    prepare(engine, "file", tmp_path / "log")
    with through_xdp.network() as pair:
        through_xdp.start(engine, pair, [(SERVER.ipv4, 53)])
        ports = [exchange((SERVER.ipv4, 53), "udp", query) for query in (QUERY, LARGE_QUERY)]
        assert engine.xdp_states()[0].queries == 2
        engine.stop()
    logged = [(entry["client"], entry["port"], entry["line"]) for entry in entries(tmp_path / "log")]
    assert logged == [(CLIENT.ipv4, ports[0], "default"), (CLIENT.ipv4, ports[1], None)]


@pytest.mark.parametrize("query_log", [0, 1], ids=["fast path", "slow path"])
def test_rate_limited_responses_are_logged_as_they_are_sent(engine: Engine, tmp_path: Path, query_log: int) -> None:
    host = started(engine, "file", tmp_path / "log")
    engine.publish(
        SnapshotChange(limits=Limits(identical=2, slip=2), server_options=ServerOptions(query_log=query_log))
    )
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        for message in [QUERY] * 30 + [b"short"]:
            client.sendto(message, host.address)
        engine.stop()
        counters = engine.counters()
        received = [client.recv(512, socket.MSG_DONTWAIT) for _ in range(30 - counters.limited_dropped)]
    assert min(counters.limited_dropped, counters.limited_slipped) > 0
    frames = dnstap.frames(tmp_path / "log")
    assert all(frame.endswith(response) for frame, response in zip(frames, received, strict=True))


@pytest.mark.slow
@needs_readers
def test_a_receiver_that_is_missing_hangs_and_returns_changes_no_answer(engine: Engine, tmp_path: Path) -> None:
    listen = ("-u", str(tmp_path / "socket"))
    host = started(engine, "unix", tmp_path / "socket")
    eventually(lambda: status(engine).error == errno.ENOENT)
    assert data(host.ask("www.example.com")) == ["192.0.2.0"]

    with receiving(capture_command(tmp_path / "first", *listen)) as receiver:
        eventually(lambda: status(engine)[1:] == (1, 0, 0, 0))
        receiver.send_signal(signal.SIGSTOP)
        ask_large(host, OVERFLOWING)
        eventually(lambda: status(engine).error == errno.ETIMEDOUT)
        assert data(host.ask("www.example.com")) == ["192.0.2.0"]
        receiver.send_signal(signal.SIGCONT)
        eventually(lambda: status(engine).waiting == status(engine).error == 0)
        eventually(lambda: status(engine).waiting == 0 and _has_read_all(tmp_path / "socket"))
    eventually(lambda: status(engine).error)
    assert data(host.ask("www.example.com")) == ["192.0.2.0"]

    with receiving(capture_command(tmp_path / "second", *listen)):
        eventually(lambda: status(engine).waiting == 0)
        engine.stop()
    read = len(dnstap.read_with_bind(tmp_path / "first")) + len(dnstap.read_with_bind(tmp_path / "second"))
    assert read == status(engine).written
    assert status(engine).lost == sum(engine.counters().responses.values()) - read > 0


def _has_read_all(path: Path) -> bool:
    """Whether no bytes wait in the connections of the receiver at this path."""
    sockets = subprocess.check_output(["ss", "--unix", "--no-header", "src", str(path)], text=True)
    return all(row.split()[2] == "0" for row in sockets.splitlines())


@pytest.mark.slow
@needs_readers
def test_a_hanging_receiver_does_not_prevent_the_stop(engine: Engine, tmp_path: Path) -> None:
    port = free_port()
    with receiving(capture_command(tmp_path / "log", "-a", "127.0.0.1", "-p", str(port))) as receiver:
        host = started(engine, "tcp", f"127.0.0.1:{port}")
        ask_large(host, 1)
        eventually(lambda: status(engine).written == 1)
        receiver.send_signal(signal.SIGSTOP)
        ask_large(host, OVERFLOWING)
        engine.stop()
        final = status(engine)
    assert (final.written + final.lost, final.waiting) == (1 + OVERFLOWING, 0)
    assert final.lost > 0


def test_a_server_of_another_protocol_is_recognised(engine: Engine) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(TIMEOUT)
        started(engine, "tcp", f"127.0.0.1:{server.getsockname()[1]}")
        connection, _ = server.accept()
        with connection:
            connection.sendall(b"220 mail.example.com ESMTP\r\n")
            eventually(lambda: status(engine).error == errno.EPROTO)


def test_a_file_is_continued_by_the_next_engine_and_begun_again_after_a_rename(engine: Engine, tmp_path: Path) -> None:
    file = tmp_path / "log"
    former = Engine()
    try:
        started(former, "file", file).ask("first.example.com")
    finally:
        former.stop()
    host = started(engine, "file", file)
    host.ask("second.example.com")
    eventually(lambda: status(engine).written == 1)
    rotated = file.rename(tmp_path / "log.1")
    host.ask("third.example.com")
    engine.stop()
    assert [entry["name"] for entry in entries(rotated)] == ["first.example.com", "second.example.com"]
    assert [entry["name"] for entry in entries(file)] == ["third.example.com"]


@pytest.fixture
def small_disk(tmp_path: Path) -> Iterator[Path]:
    mount = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", tmp_path], capture_output=True)
    if mount.returncode:
        pytest.skip("needs the permission to mount")
    yield tmp_path
    subprocess.run(["umount", "--lazy", tmp_path], check=True)


@pytest.mark.needs_root
@needs_readers
def test_on_a_full_disk_the_file_stays_whole_and_messages_wait(engine: Engine, small_disk: Path) -> None:
    file = small_disk / "log"
    (small_disk / "other").write_bytes(os.urandom(900_000))
    host = started(engine, "file", file)
    ask_large(host, 1)
    eventually(lambda: status(engine).written == 1)
    ask_large(host, 9)
    eventually(lambda: status(engine).error == errno.ENOSPC)
    with file.open("rb") as locked:
        fcntl.flock(locked, fcntl.LOCK_EX)  # keeps the next attempt from beginning
        assert len(dnstap.read_with_bind(file)) == status(engine).written < 10
        assert locked.read().endswith(b"\0\0\0\0\0\0\0\4\0\0\0\3")
    (small_disk / "other").unlink()
    eventually(lambda: status(engine)[1:] == (10, 0, 0, 0))
    assert len(dnstap.read_with_bind(file)) == 10
