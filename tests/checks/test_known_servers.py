"""A check with only a port, against real databases and a real mail server in a network namespace."""

import asyncio
from contextlib import ExitStack
from functools import partial

import dns.message
import dns.query
import pytest

from tests.checks import known_servers
from tests.checks.network_namespaces import in_network_namespace
from tests.support.processes import addresses_of
from tests.support.releases import ROOT, node_of
from tests.support.waiting import TIMEOUT, eventually
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.known_ports import MYSQL, MYSQL_PORT
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.errors import CannotProbe
from trunkline.scenarios.presets import read_scenario

pytestmark = pytest.mark.needs_root

PRIMARY, STANDBY = "192.0.2.1", "192.0.2.2"
PAIR = {"primary": [PRIMARY], "standby": [STANDBY]}

SERVERS = {
    "PostgreSQL": (known_servers.postgresql, 5432, "the database system is shutting down"),
    "MariaDB": (known_servers.mariadb, 3306, "Too many connections"),
    "MySQL-8": (partial(known_servers.mysql, 8), 3306, "Too many connections"),
    "MySQL-9": (partial(known_servers.mysql, 9), 3306, "Too many connections"),
    "Redis": (known_servers.redis, 6379, "-ERR max number of clients reached"),
    "Exim": (known_servers.exim, 25, "421 not now"),
}


@pytest.fixture(scope="module", autouse=True)
def network():
    """MySQL never blocks 127.0.0.1, which would be the source of all connections on loopback."""
    with in_network_namespace(PRIMARY, STANDBY):
        yield


@pytest.fixture(scope="module")
def node(network, tmp_path_factory):
    """Not a forked one, which would be outside the namespace."""
    with node_of(ROOT / "src", tmp_path_factory.mktemp("node")) as running:
        yield running


def check(port, count=1, **fields):
    monitor = TcpMonitor(**{"name": "check", "protocol": "tcp", "port": port, "timeout": 30} | fields)

    at_once = min(count, 50 if port == 25 else 1)  # Exim waits 0.2 s after each QUIT

    async def run():
        prober = NetworkProber()
        results = []
        while len(results) < count:
            results += await asyncio.gather(*(prober.check(monitor, PRIMARY, None) for _ in range(at_once)))
        return results

    return asyncio.run(run())


def answer(node, name):
    host, port = node.dns.split(":")
    return addresses_of(dns.query.udp(dns.message.make_query(name, "A"), host, TIMEOUT, int(port)))


@pytest.mark.parametrize("server", SERVERS)
def test_a_scenario_keeps_a_healthy_server_and_leaves_one_that_refuses(server, node, tmp_path):
    start, port, error = SERVERS[server]
    name = f"{server.lower()}.example.com"  # a standby stays active even if its name is deleted and made again
    timing = {"interval": 2, "timeout": 2, "retry_interval": 0.2}
    with node.client() as client, ExitStack() as running:
        refuse = running.enter_context(start(PRIMARY, tmp_path))
        running.enter_context(start(STANDBY, tmp_path))
        assert [seen.detail for seen in check(port, count=1000) if not seen.ok] == []

        running.callback(node.reset, client, [])
        scenario = {
            "name": name,
            "protocol": "tcp",
            "port": port,
            "sequence_mode": "manual_failback",
            "zone": "example.com",
            "enable": True,
            **PAIR,
            **timing,
        }
        if port != MYSQL_PORT:
            client.set_up("active_standby", scenario)
        else:  # only a stored monitor can still have this conversation without spelling it out
            planned = read_scenario("active_standby", scenario | {"port": 1}).documents()
            conversation = {"port": port, "send": MYSQL.send, "pattern": MYSQL.pattern, "quit": MYSQL.quit}
            client.apply([new.model_copy(update=conversation) if new.kind == "monitor" else new for new in planned])
        eventually(lambda: [status.health for status in client.statuses("address")] == ["ok"] * 2)
        assert answer(node, name) == {PRIMARY}

        refuse()
        eventually(lambda: answer(node, name) == {STANDBY})
        (refused,) = check(port)
        assert refused.detail.startswith(f"received '{error}")


def test_mariadb_blocks_only_connections_without_a_login_and_is_not_down_for_that(tmp_path):
    with known_servers.mariadb(PRIMARY, tmp_path), pytest.raises(CannotProbe, match="is blocked because of many"):
        eventually(lambda: not (check(3306, send="hex:") + check(3306))[-1].ok)


def test_a_delayed_greeting_is_awaited_and_answered_with_quit():
    parameters = {"name": "mail.example.com", "protocol": "tcp", "port": 25, "within": "30s", **PAIR}
    monitor, *_ = read_scenario("active_standby", parameters).backend_documents(is_apex=False)
    with known_servers.running_exim(PRIMARY, delay=3) as folder:
        (seen,) = check(25, timeout=monitor.timeout)
        assert seen.ok
        assert seen.latency >= 3
        log = eventually((folder / "main.log").read_text, lambda log: "closed by QUIT" in log)
    assert "synchronization error" not in log
    assert " lost" not in log


def test_port_465_begins_with_tls():
    with known_servers.running_exim(PRIMARY):
        (seen,) = check(465)
    assert seen.ok
    assert "TLS" in seen.detail
