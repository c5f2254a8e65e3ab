"""A node with --dns-xdp: without privileges after its start, replaced, killed, and where it cannot use AF_XDP."""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import urllib.request
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

import dns.message
import pytest
from support.veth import CLIENT, SERVER, Pair

from tests.stories.as_nobody import NOBODY, command, rights, threads_run_as_nobody
from tests.stories.one_name import DOCUMENTS, NAME, query
from tests.stories.one_name import SERVER as ANSWER
from tests.stories.programs import Program, running_program
from tests.stories.streams import Stream
from tests.support import through_xdp
from tests.support.processes import environment
from tests.support.proxy_headers import proxy_header
from tests.support.waiting import TIMEOUT, eventually

pytestmark = pytest.mark.needs_root

CAP_NET_BIND_SERVICE = 10
CAP_NET_RAW = 13
DROP_IN = Path(__file__).parents[2] / "packaging" / "trunkline-xdp.conf"


@pytest.fixture
def pair() -> Iterator[Pair]:
    """The test is at the server's end, where the API is."""
    with through_xdp.network(queues=2) as pair, pair.server.entered():
        yield pair


@contextmanager
def running(state: Path, *options: str, under: Sequence[str] = ()) -> Iterator[Program]:
    program, variables = command()
    more = {"host": SERVER.ipv4, "dns": 53, "command": [*under, *program], "variables": variables}
    with running_program(state, "--dns-xdp", SERVER.interface, *options, **more) as node:
        eventually(node.is_fresh)
        with node.client() as client:  # `node.run` would fork from a process in another namespace
            client.json("POST", "/v1/apply", {}, json=DOCUMENTS)
        yield node


def as_service(state: Path, capabilities: str) -> list[str]:
    """Starts a command as systemd does: as an ordinary user, with these capabilities."""
    if not shutil.which("setpriv"):
        pytest.skip("needs the program setpriv")
    state.mkdir()
    os.chown(state, NOBODY, -1)
    user = [f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "--no-new-privs"]
    return ["setpriv", *user, f"--inh-caps={capabilities}", f"--ambient-caps={capabilities}"]


def metric(node: Program, name: str) -> float:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http}/metrics", timeout=TIMEOUT) as response:
        lines = response.read().decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(f"trunkline_{name}"))


def answers_through_xdp(node: Program, pair: Pair) -> bool:
    before = metric(node, "dns_xdp_queries_total")
    with pair.client.entered():
        assert node.ask("192.0.2.53", NAME) == {ANSWER}
    return metric(node, "dns_xdp_queries_total") == before + 1


def has_filter(pair: Pair) -> bool:
    return "xdp" in pair.server.ip(f"link show {SERVER.interface}")


def test_without_privileges_it_is_replaced_without_loss_and_leaves_no_filter(pair: Pair, folder: Path) -> None:
    with running(folder / "state", "--user", "nobody") as node:
        assert node.log_lines("AF_XDP is attached to server0 in native mode")
        with ExitStack() as stack:
            with pair.client.entered():
                stream = stack.enter_context(Stream(node, NAME))
            for _ in range(2):
                assert node.replace() == 0
                eventually(lambda sent=stream.sent: stream.answered > sent + 200)
        assert (stream.lost, stream.answers) == (0, [{ANSWER}])
        threads_run_as_nobody(node.pid)
        assert answers_through_xdp(node, pair)
        assert metric(node, 'dns_xdp_queues{interface="server0",mode="native"}') == 2
        show = [sys.executable, "-m", "trunkline", "show", "--state", str(node.state)]
        assert "server0: native mode, queues: 2" in subprocess.check_output(show, text=True, env=environment())
        assert has_filter(pair)
        node.end(signal.SIGKILL)
        eventually(lambda: not has_filter(pair))


def test_a_proxy_address_on_the_interface_needs_its_header(pair: Pair, folder: Path) -> None:
    options = ["--dns-proxy", f"{SERVER.ipv4}:54", "--dns-proxy-from", CLIENT.ipv4, "--user", "nobody"]
    with running(folder / "state", *options) as node:
        with pair.client.entered(), socket.socket(type=socket.SOCK_DGRAM) as proxy:
            proxy.settimeout(TIMEOUT)
            proxy.sendto(query(1), (SERVER.ipv4, 54))
            proxy.sendto(proxy_header("192.0.2.53") + query(2), (SERVER.ipv4, 54))
            assert dns.message.from_wire(proxy.recv(4096)).id == 2
        assert metric(node, 'dns_proxy_dropped_total{why="no_header"}') == 1
        assert answers_through_xdp(node, pair)


def test_as_a_service_it_gives_up_capabilities_and_answers_what_waits_at_its_end(pair: Pair, folder: Path) -> None:
    (match,) = re.findall(r"^AmbientCapabilities=(.*)", DROP_IN.read_text(), re.MULTILINE)
    under = as_service(folder / "state", "+net_bind_service,+ipc_lock" + f" {match}".replace(" CAP_", ",+").lower())
    with running(folder / "state", under=under) as node:
        assert answers_through_xdp(node, pair)
        for thread in Path(f"/proc/{node.pid}/task").iterdir():
            capabilities = {int(rights(int(thread.name))[kind], 16) for kind in ("CapPrm", "CapEff", "CapAmb")}
            assert capabilities == {1 << CAP_NET_BIND_SERVICE | 1 << CAP_NET_RAW}

        pair.server.ip(f"address delete {SERVER.ipv4}/24 dev {SERVER.interface}")
        eventually(lambda: metric(node, 'problem{code="xdp"}') == 1 and metric(node, "dns_xdp_queues") == 0)
        pair.server.ip(f"address add {SERVER.ipv4}/24 dev {SERVER.interface}")
        eventually(lambda: metric(node, 'problem{code="xdp"}') == 0)

        with pair.client.entered(), socket.socket(type=socket.SOCK_DGRAM) as client:
            os.kill(node.pid, signal.SIGSTOP)
            for number in range(150):
                client.sendto(query(number), (SERVER.ipv4, 53))
            os.kill(node.pid, signal.SIGTERM)
            os.kill(node.pid, signal.SIGCONT)
            client.settimeout(10)
            assert {dns.message.from_wire(client.recv(4096)).id for _ in range(150)} == set(range(150))
        assert node.process.wait(TIMEOUT) == 0
        assert not has_filter(pair)


def test_without_the_capabilities_it_says_so_and_answers_through_sockets(pair: Pair, folder: Path) -> None:
    with running(folder / "state", under=as_service(folder / "state", "+net_bind_service")) as node:
        (line,) = eventually(lambda: node.log_lines("AF_XDP"))
        assert line.startswith("AF_XDP is not used on server0, so queries are answered through sockets: cannot ")
        assert line.endswith("; restart the node as root, or with CAP_BPF, CAP_PERFMON, CAP_NET_ADMIN and CAP_NET_RAW")
        assert not answers_through_xdp(node, pair)
        assert not has_filter(pair)
        with node.client() as client:
            status = client.status()
        assert (status.ready, status.dns_xdp, [problem.code for problem in status.problems]) == (True, (), ["xdp"])


def test_the_log_says_why_the_driver_refused_native_mode(pair: Pair, folder: Path) -> None:
    pair.client.ip(f"link set {CLIENT.interface} mtu 9000")  # too large for a native filter at the other end
    with running(folder / "state") as node:
        (line,) = node.log_lines("AF_XDP")
        assert "in generic mode, because the driver refused native mode: Numerical result out of range" in line
        assert answers_through_xdp(node, pair)
