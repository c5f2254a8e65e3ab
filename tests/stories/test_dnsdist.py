"""A real dnsdist with the guide's configuration in front of a node. Each line is a network on loopback."""

import shutil
import socket
import subprocess
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import dns.message
import dns.query
import dns.rcode
import dns.tsigkeyring
import dns.update
import pytest
import trustme
from dns.opcode import Opcode

from tests.guides.pages import PAGES
from tests.stories.programs import Program, running_program
from tests.support.certificates import renew
from tests.support.ports import free_port
from tests.support.proxy_headers import proxy_header
from tests.support.waiting import TIMEOUT, eventually

pytestmark = pytest.mark.skipif(
    not (shutil.which("dnsdist") and shutil.which("dig")), reason="needs dnsdist and dig: `make tools` installs them"
)

EAST, WEST, ELSEWHERE = "127.0.1.1", "127.0.2.1", "127.0.3.1"
ANSWERS = {EAST: "192.0.2.1", WEST: "192.0.2.2", ELSEWHERE: "192.0.2.3"}
TRANSPORTS = ("notcp", "tcp", "tls", "https")
SECRET = "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="
LARGE = [letter * 250 for letter in "abcdefghij"]
CONFIGURATION = f"""
lines:
  - {{name: east-office, networks: [127.0.1.0/24]}}
  - {{name: west-office, networks: [127.0.2.0/24]}}
zones:
  - name: example.com
    records:
      - {{name: "@", type: NS, data: ns1}}
      - {{name: ns1, type: A, data: 127.0.0.1}}
      - {{name: large, type: TXT, data: {LARGE}}}
    secondaries: ["{EAST}:PEER_PORT"]
    updates:
      - key: {{name: certbot, secret: {SECRET}}}
        names: ['@']
  - name: example.net
    primaries: ["{WEST}:PEER_PORT"]
addresses:
  - {{name: east, endpoint: {ANSWERS[EAST]}}}
  - {{name: west, endpoint: {ANSWERS[WEST]}}}
  - {{name: other, endpoint: {ANSWERS[ELSEWHERE]}}}
pools:
  - {{name: East, addresses: [east]}}
  - {{name: West, addresses: [west]}}
  - {{name: Other, addresses: [other]}}
access_domains:
  - name: gtm.example.com
    enabled: true
    policy: source_nearest
    pools:
      - {{pool: East, lines: [east-office]}}
      - {{pool: West, lines: [west-office]}}
      - {{pool: Other, lines: [default]}}
"""


@dataclass(frozen=True)
class Dnsdist:
    """The ports of a running dnsdist, by the options of dig."""

    ports: dict[str, int]

    def dig(self, client: str, transport: str, *question: str) -> list[str]:
        server = ["@127.0.0.1", "-p", str(self.ports[transport]), f"+{transport}"]
        command = ["dig", "-b", client, *server, "+short", *question]
        return subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT).stdout.splitlines()

    def rcode(self, client: str, message: dns.message.Message, *, tcp: bool) -> str:
        send = dns.query.tcp if tcp else dns.query.udp
        return dns.rcode.to_text(send(message, "127.0.0.1", TIMEOUT, self.ports["tcp"], source=client).rcode())

    def check_lines(self) -> None:
        for transport in TRANSPORTS:
            for client, address in ANSWERS.items():
                assert self.dig(client, transport, "gtm.example.com") == [address], (client, transport)


def proxy_address(node: Program) -> str:
    with node.client() as client:
        (address,) = client.status().dns_proxy
    return address


@contextmanager
def running_dnsdist(folder: Path, node: Program, changes: dict[str, str], state: str = "up") -> Iterator[Dnsdist]:
    """`changes` replace texts of the guide's configuration. The block begins when dnsdist has checked the node."""
    ports = {53: free_port(), 853: free_port(), 443: free_port()}
    addresses = {f"192.0.2.153:{shown}": f"127.0.0.1:{port}" for shown, port in ports.items()}
    (text,) = PAGES["floods-and-proxies"].files("lua")
    for old, new in {**addresses, "127.0.0.1:5301": proxy_address(node), **changes}.items():
        assert old in text
        text = text.replace(old, new)
    (folder / "dnsdist.conf").write_text(text)
    renew(trustme.CA(), folder)
    log = folder / "dnsdist.log"
    command = ["dnsdist", "--supervised", "--disable-syslog", "--config", "dnsdist.conf"]
    with log.open("w") as output, subprocess.Popen(command, cwd=folder, stdout=output, stderr=output) as process:
        try:
            eventually(log.read_text, lambda text: f"as '{state}'" in text)
            yield Dnsdist({"notcp": ports[53], "tcp": ports[53], "tls": ports[853], "https": ports[443]})
        finally:
            process.kill()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Program]:
    folder = tmp_path_factory.mktemp("node")
    (folder / "gtm.yaml").write_text(CONFIGURATION.replace("PEER_PORT", str(free_port())))
    variables = {"TRUNKLINE_DNS_PROXY_FROM": "127.0.0.1 10.0.0.0/28"}
    with running_program(folder / "state", "--dns-proxy", "127.0.0.1:0", variables=variables) as node:
        eventually(node.is_fresh)
        applied = node.run("apply", str(folder / "gtm.yaml"))
        assert applied.returncode == 0, applied.stderr
        yield node


@pytest.fixture(scope="module")
def dnsdist(tmp_path_factory: pytest.TempPathFactory, node: Program) -> Iterator[Dnsdist]:
    with running_dnsdist(tmp_path_factory.mktemp("dnsdist"), node, {}) as dnsdist:
        yield dnsdist


def test_lines_are_right_over_udp_tcp_tls_and_https(dnsdist: Dnsdist) -> None:
    dnsdist.check_lines()


@pytest.mark.parametrize("transport", TRANSPORTS)
def test_a_response_that_is_too_large_for_udp_arrives_whole(dnsdist: Dnsdist, transport: str) -> None:
    assert sorted(dnsdist.dig(EAST, transport, "large.example.com", "TXT")) == [f'"{text}"' for text in LARGE]


@pytest.mark.parametrize("transport", ["tcp", "tls"])
def test_only_the_secondary_server_may_transfer_the_zone(dnsdist: Dnsdist, transport: str) -> None:
    assert "127.0.0.1" in dnsdist.dig(EAST, transport, "example.com", "AXFR")
    assert dnsdist.dig(WEST, transport, "example.com", "AXFR") == ["; Transfer failed."]


@pytest.mark.parametrize("tcp", [False, True])
def test_only_the_primary_server_may_send_notify(dnsdist: Dnsdist, tcp: bool) -> None:
    notify = dns.message.make_query("example.net", "SOA")
    notify.set_opcode(Opcode.NOTIFY)
    assert [dnsdist.rcode(client, notify, tcp=tcp) for client in (WEST, EAST)] == ["NOERROR", "REFUSED"]


@pytest.mark.parametrize(("client", "tcp"), [(EAST, False), (WEST, True)])
def test_the_history_has_the_client_of_an_update(node: Program, dnsdist: Dnsdist, client: str, tcp: bool) -> None:
    update = dns.update.UpdateMessage("example.com", keyring=dns.tsigkeyring.from_text({"certbot": SECRET}))
    update.add("_acme-challenge", 60, "TXT", client)
    assert dnsdist.rcode(client, update, tcp=tcp) == "NOERROR"
    assert f"dynamic update from {client}" in node.run("log", "history").stdout


def test_lines_are_right_if_dnsdist_forwards_everything_over_tcp(node: Program, tmp_path: Path) -> None:
    with running_dnsdist(tmp_path, node, {"checkName": "tcpOnly = true, checkName"}) as dnsdist:
        dnsdist.check_lines()


def test_a_new_process_takes_over_the_proxy_address(node: Program, dnsdist: Dnsdist) -> None:
    address = proxy_address(node)
    assert node.replace() == 0
    assert f"{address}, from 127.0.0.1/32, 10.0.0.0/28" in node.run("show").stdout
    dnsdist.check_lines()


def test_a_misconfigured_proxy_and_an_untrusted_sender_are_reported(node: Program, tmp_path: Path) -> None:
    with running_dnsdist(tmp_path, node, {"useProxyProtocol = true, ": ""}, state="down"):
        eventually(lambda: "127.0.0.1 sends no PROXY header of version 2" in node.run("status").stdout)
    host, _, port = proxy_address(node).partition(":")
    query = dns.message.make_query("gtm.example.com", "A").to_wire()
    with socket.socket(type=socket.SOCK_DGRAM) as stranger:
        stranger.bind((ELSEWHERE, 0))
        stranger.sendto(proxy_header(EAST) + query, (host, int(port)))
    eventually(lambda: node.log_lines(f"{ELSEWHERE} is not a trusted proxy"))
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http}/metrics", timeout=TIMEOUT) as response:
        assert 'trunkline_dns_proxy_dropped_total{why="untrusted"} 1.0' in response.read().decode()
