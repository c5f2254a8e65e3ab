"""`--dns auto:53`, the default of the service, in a network namespace in which other programs have port 53."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import typer

from tests.faults.testbed.machine import UNSHARE, has, missing_namespaces
from trunkline.serve.options import read_dns

MACHINE = """
import json, os, signal, socket, subprocess, sys
import dns.message, dns.query
state, own, taken, later = sys.argv[1], *(addresses.split() for addresses in sys.argv[2:])
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
for address in own:
    subprocess.run(["ip", "address", "add", address, "dev", "lo"], check=True)
others = [socket.socket(type=socket.SOCK_DGRAM) for _ in taken]
for other, address in zip(others, taken):
    other.bind((address, 53))
options = ["--state", state, "--dns", "auto:53", "--log-format", "json"]
command = [sys.executable, "-m", "trunkline", "serve", *options]
signal.signal(signal.SIGHUP, signal.SIG_DFL)
node = subprocess.Popen(command, stderr=subprocess.PIPE, start_new_session=True)
for line in node.stderr:
    print(line.decode(), end="")
    if b"DNS on " in line:
        for address in {"127.0.0.1", *own} - set(taken):
            for query in (dns.query.udp, dns.query.tcp):
                query(dns.message.make_query("example.com", "A"), address, timeout=60)
        if later:
            own.append(later.pop())
            subprocess.run(["ip", "address", "add", own[-1], "dev", "lo"], check=True)
            node.send_signal(signal.SIGHUP)
        else:
            os.killpg(node.pid, signal.SIGTERM)
sys.exit(node.wait())
"""
"""Prints the log of a node, which has to answer at each address that is not taken. A later address is added while
the node runs, and followed by a reload."""


def start(state: Path, own: str, taken: str, later: str = "") -> tuple[int, list[dict[str, Any]]]:
    """The exit code of the node, and its log."""
    if missing := missing_namespaces() or has("ip")():
        pytest.skip(missing)
    command = [*UNSHARE, sys.executable, "-c", MACHINE, str(state), own, taken, later]
    done = subprocess.run(command, capture_output=True, text=True, timeout=180)
    assert done.stderr == ""
    return done.returncode, [json.loads(line) for line in done.stdout.splitlines()]


@pytest.mark.needs_root
@pytest.mark.parametrize(
    ("own", "taken", "listening"),
    [
        ("192.0.2.53", "", "0.0.0.0:53"),
        ("192.0.2.53 198.51.100.1 203.0.113.1", "127.0.0.53 198.51.100.1", "127.0.0.1:53, 192.0.2.53:53, 203.0.113.1"),
    ],
    ids=["free", "beside local resolvers"],
)
def test_the_node_listens_where_the_port_is_free(tmp_path: Path, own: str, taken: str, listening: str) -> None:
    code, log = start(tmp_path, own, taken)
    assert code == 0
    assert any(line["event"].startswith(f"DNS on {listening}") for line in log)
    assert [line["level"] for line in log if "has port 53" in line["event"]] == (["warning"] if taken else [])


@pytest.mark.slow
@pytest.mark.needs_root
def test_a_reload_adds_a_new_address(tmp_path: Path) -> None:
    _, log = start(tmp_path, "192.0.2.53", "127.0.0.53", later="198.51.100.1")
    before, after = [line["event"] for line in log if line["event"].startswith("DNS on ")]
    assert after == before.replace(";", ", 198.51.100.1:53;", 1)


@pytest.mark.needs_root
@pytest.mark.parametrize("taken", ["0.0.0.0", "192.0.2.53"])
def test_the_node_does_not_start_if_no_other_machine_could_reach_it(tmp_path: Path, taken: str) -> None:
    code, (line,) = start(tmp_path, "192.0.2.53", taken)
    assert code == 8
    assert "is in use by another process" in line["event"]


@pytest.mark.parametrize("text", ["auto:", "auto:0", "auto:65536", "auto:dns"])
def test_it_needs_a_port(text: str) -> None:
    with pytest.raises(typer.BadParameter, match="needs a port from 1 to 65535"):
        read_dns([text])
