"""The load generator with its echo and an engine: its counts, its checks, and which addresses it refuses."""

import json
import os
import socket
import struct
import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from typing import Any

import dns.edns
import dns.message
import pytest

from tests.support.hosting import answer, change, client_table, group, steered, zone
from trunkline.engine import Engine

ZONE = zone("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n")
TIMEOUT = 60

OTHERS = "192.0.2.1"
THEIRS = "192.0.2.2"
"""The answer for clients in 127.1.0.0/16."""


@dataclass(frozen=True)
class Query:
    """A query for www.example.com, and what is expected: an address, and a scope or 255."""

    subnet: str = ""
    expected: str = OTHERS
    scope: int = 255
    source: str = "127.0.0.1"


def run(load: Path, *arguments: str) -> Any:
    """Runs a command and returns its output."""
    done = subprocess.run([load, *arguments], capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def blast(
    load: Path,
    to: str,
    folder: Path,
    queries: Iterable[Query],
    *arguments: str,
    sources: bool = False,
    until: tuple[int, str] = (1, "answered"),
) -> Any:
    """Runs `load blast` with these queries and checks every answer; each query must be counted exactly once.

    Returns the first measurement with as many queries as `until` names: on a busy machine, some have none.
    """
    framed = b""
    expected = b""
    senders = b""
    for query in queries:
        options = [dns.edns.ECSOption.from_text(query.subnet)] if query.subnet else None
        message = dns.message.make_query("www.example.com", "A", options=options).to_wire()
        framed += struct.pack("!H", len(message)) + message
        expected += ip_address(query.expected).packed + bytes([query.scope, 0, 0, 0])
        senders += ip_address(query.source).packed
    files = {"queries": framed, "expected": expected} | ({"sources": senders} if sources else {})
    for name, written in files.items():
        (folder / name).write_bytes(written)
        arguments += (f"--{name}", str(folder / name))
    count, kind = until
    times = ("--seconds", "0.4", "--warm-up", "0.05", "--stretches", "150")
    command = [load, "blast", "--to", to, *times, "--check-every", "1", *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as running:
        try:
            for result in map(json.loads, running.stdout):
                assert result["sent"] == result["answered"] + result["lost"] + result["in_flight"]
                if result[kind] >= count:
                    return result
        finally:
            running.kill()
    pytest.fail(f"no measurement has {count} {kind} queries")


def serve(engine: Engine) -> str:
    """Starts an engine with a special answer for clients in 127.1.0.0/16; returns its address."""
    entry = steered("www.example.com", answer(group(OTHERS)), answer(group(THEIRS)), plan=(0, 1))
    engine.publish(change(client_table({"127.1.0.0/16": 1}), [ZONE], [entry]), whole=True)
    ((host, port),) = engine.bind([("127.0.0.1", 0)], threads=1)
    engine.start()
    return f"{host}:{port}"


@pytest.fixture
def echo(load: Path) -> Iterator[str]:
    """The address of a running echo."""
    with subprocess.Popen([load, "echo", "--listen", "127.0.0.1:0"], stdout=subprocess.PIPE, text=True) as running:
        assert running.stdout is not None
        yield json.loads(running.stdout.readline())["listening"]
        running.terminate()


@pytest.mark.parametrize(
    "arguments", [(), ("--flows", "3"), ("--segments", "1"), ("--rate", "2000"), ("--outstanding", "1")]
)
def test_an_echo_returns_every_query(load: Path, tmp_path: Path, echo: str, arguments: tuple[str, ...]) -> None:
    result = blast(load, echo, tmp_path, [Query(), Query(subnet="127.1.2.0/24")], *arguments)
    assert result["answered"] > 0
    assert result["rcodes"] == {"0": result["answered"]}
    assert result["wrong"] == result["checked"] == result["answered"], "an echo has no address"


def test_a_rate_is_kept(load: Path, tmp_path: Path, echo: str) -> None:
    result = blast(load, echo, tmp_path, [Query()], "--rate", "500", "--outstanding", "10", until=(11, "sent"))
    assert result["sent"] <= 500 * result["seconds"] + 1 + 10, "those that were under way at the start are counted too"
    assert result["sent"] > 10


def test_right_answers_of_an_engine_are_right(load: Path, tmp_path: Path, engine: Engine) -> None:
    queries = [Query(), Query(subnet="127.1.2.0/24", expected=THEIRS, scope=16), Query(subnet="10.0.0.0/24", scope=2)]
    pids = ("--pids", str(os.getpid()))
    result = blast(load, serve(engine), tmp_path, queries, *pids)
    assert result["checked"] == result["answered"] > 0
    assert (result["wrong"], result["scopes_differ"]) == (0, 0)
    assert result["cpu"][0]["pid"] == os.getpid()
    assert result["cpu"][0]["seconds"] > 0


def test_a_wrong_answer_and_a_wrong_scope_are_counted_each(load: Path, tmp_path: Path, engine: Engine) -> None:
    queries = [Query(expected=THEIRS), Query(subnet="127.1.2.0/24", expected=THEIRS, scope=17), Query(), Query()]
    result = blast(load, serve(engine), tmp_path, queries, "--outstanding", "4", until=(33, "checked"))
    quarter = result["checked"] / 4
    assert result["wrong"] == pytest.approx(quarter, abs=4)
    assert result["scopes_differ"] == pytest.approx(quarter, abs=4)
    assert quarter > 8, "enough to compare"


def test_queries_come_from_their_sources(load: Path, tmp_path: Path, engine: Engine) -> None:
    queries = [Query(source="127.0.9.9"), Query(source="127.1.9.9", expected=THEIRS)]
    result = blast(load, serve(engine), tmp_path, queries, sources=True)
    assert result["checked"] > 0
    assert result["wrong"] == 0


def test_unanswered_queries_are_lost(load: Path, tmp_path: Path) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        host, port = silent.getsockname()
        result = blast(load, f"{host}:{port}", tmp_path, [Query()], "--outstanding", "4", until=(4, "lost"))
    assert (result["answered"], result["in_flight"]) == (0, 4)
    assert result["lost"] >= 4


@pytest.mark.parametrize(
    "arguments",
    [
        ("echo", "--listen", "192.0.2.1:0"),
        ("blast", "--queries", "/dev/null", "--seconds", "1", "--to", "192.0.2.1:53"),
        ("flood", "random-names", "--seconds", "1", "--zone", "example.com", "--to", "192.0.2.1:53"),
    ],
)
def test_addresses_other_than_loopback_are_refused(load: Path, arguments: tuple[str, ...]) -> None:
    done = subprocess.run([load, *arguments], capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 1
    assert "192.0.2.1 is not a loopback address" in done.stderr


def test_floods_of_queries_count_responses(load: Path, engine: Engine) -> None:
    to = ("--to", serve(engine), "--rate", "50", "--seconds", "4")
    for arguments, refused in [
        (("random-names", "--zone", "example.com"), False),
        (("random-names", "--zone", "example.net"), True),
    ]:
        result = run(load, "flood", *arguments, *to)
        assert 0 < result["answered"] <= result["sent"] <= 200
        assert result["refused"] == (result["answered"] if refused else 0)
