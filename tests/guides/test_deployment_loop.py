"""The loop of the guide on drains, with nginx on five servers, users who keep answers for their TTL, and a webhook."""

import asyncio
import http.client
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.alerts.sent_alerts import group
from tests.guides.not_run import commands_of_blocks
from tests.support import given
from tests.support.local_servers import Webhook
from tests.support.ports import free_port
from tests.support.processes import Node, environment, running_node
from tests.support.real_servers import program
from tests.support.waiting import TIMEOUT, eventually
from trunkline.cli.errors import TEST_FAILED
from trunkline.documents.settings import Settings

pytestmark = [pytest.mark.anyio, pytest.mark.slow, pytest.mark.timers]

NAME = "www.example.com"
TTL = 1
MAX_LINES = 8
SERVERS = {f"web-{number}": f"127.0.7.{number}" for number in range(1, 6)}
NGINX = """
daemon off; master_process off; pid {folder}/{name}.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{ listen {ip}:{port}; return {status}; }}
}}
"""
SHORTER_WAITS = """
trunkline() {
    case $1 in
        drain) "$PYTHON" -m trunkline "$@" --browser-cache 0s;;
        undrain) "$PYTHON" -m trunkline "$@" --timeout "$LIMIT";;
    esac
}
"""
DEPLOY = '#!/bin/sh\necho "deploy $1"\nread -r finished\n'
"""Leaves the work to the test."""


class Site:
    def __init__(self, node: Node, folder: Path) -> None:
        self.node = node
        self.folder = folder
        self.port = free_port()
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        (folder / "servers.txt").write_text("\n".join(SERVERS))
        (folder / "deploy.sh").write_text(DEPLOY)
        (folder / "deploy.sh").chmod(0o755)

    def start(self, name: str, status: int) -> None:
        file = self.folder / f"{name}.conf"
        file.write_text(NGINX.format(folder=self.folder, name=name, ip=SERVERS[name], port=self.port, status=status))
        self.running[name] = subprocess.Popen([program("nginx"), "-e", "stderr", "-c", file])
        eventually(lambda: self.load_page(SERVERS[name]) == status)

    def stop(self, name: str) -> None:
        process = self.running.pop(name)
        process.kill()
        process.wait()

    def load_page(self, ip: str) -> int | str:
        connection = http.client.HTTPConnection(ip, self.port, timeout=TIMEOUT)
        try:
            connection.request("GET", "/", headers={"Host": NAME})
            return connection.getresponse().status
        except OSError as error:
            return str(error)
        finally:
            connection.close()

    def wait_until_down(self, name: str) -> None:
        with self.node.client() as client:
            eventually(lambda: client.statuses("address", contains=name)[0].health == "exceptional")

    def roll_out(self, status: int, *, is_slow: bool, limit: str = "5m") -> tuple[int, list[str]]:
        """The exit code of the loop, and the servers that it has reached. Checks notice a restart that `is_slow`."""
        (loop,) = commands_of_blocks("drains", "--when-up")
        variables = environment() | {"PYTHON": sys.executable, "LIMIT": limit}
        variables |= {"TRUNKLINE_URL": f"http://127.0.0.1:{self.node.http}", "TRUNKLINE_STATE": str(self.node.state)}
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        reached = []
        printed = []
        with subprocess.Popen(["sh", "-c", SHORTER_WAITS + loop], cwd=self.folder, env=variables, **pipes) as shell:
            for line in shell.stdout:
                if not line.startswith("deploy "):
                    printed.append(line)
                    continue
                name = line.split()[1]
                reached.append(name)
                self.stop(name)
                if is_slow:
                    self.wait_until_down(name)
                self.start(name, status)
                print(file=shell.stdin, flush=True)
        assert len(printed) <= MAX_LINES * len(reached), printed
        return shell.returncode, reached

    @contextmanager
    def users(self) -> Iterator[list[tuple[str, int | str]]]:
        """Loads pages from each address that may be in a cache. Yields the addresses with their responses."""
        responses = []
        done = threading.Event()

        def browse() -> None:
            expiries: dict[str, float] = {}
            while not done.wait(0.1):
                expiry = time.monotonic() + TTL
                expiries |= dict.fromkeys(self.node.ask("192.0.2.1", NAME), expiry)
                responses.extend((ip, self.load_page(ip)) for ip in expiries if time.monotonic() < expiries[ip])

        with ThreadPoolExecutor() as threads:
            browsing = threads.submit(browse)
            try:
                yield responses
            finally:
                done.set()
            browsing.result()


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with running_node(tmp_path / "state") as node:
        site = Site(node, tmp_path)
        try:
            for name in SERVERS:
                site.start(name, 200)
            eventually(node.is_ready)
            yield site
        finally:
            for name in list(site.running):
                site.stop(name)


def deploy_three_releases(site: Site, webhook_url: str) -> None:
    pace = {"interval": 1, "timeout": 1, "evaluation_count": 2, "avoid_unsteady": True}
    monitor = given.monitor("web", protocol="http", host=NAME, port=site.port, **pace)
    addresses = [given.address(name, ip, monitors=["web"]) for name, ip in SERVERS.items()]
    pools = [given.pool(name, [name]) for name in SERVERS]
    domain = given.domain(NAME, list(SERVERS), policy="round_robin", ttl=TTL)
    contacts = [group(webhook_url), Settings(alert_groups=("ops",))]
    with site.node.client() as client:
        client.apply([given.zone("example.com"), monitor, *addresses, *pools, domain, *contacts])
        with site.users() as responses:
            for _ in range(2):
                assert site.roll_out(200, is_slow=True) == (0, list(SERVERS))
            assert site.roll_out(502, is_slow=False, limit="5s") == (TEST_FAILED, ["web-1"])
        assert set(responses) == {(ip, 200) for ip in SERVERS.values()}
        assert [override["name"] for override in client.list("override").body] == ["web-1"]


@pytest.mark.long_form
async def test_good_releases_go_unnoticed_and_a_broken_one_stops_at_the_first_server(site: Site) -> None:
    async with Webhook().serving() as webhook:
        await asyncio.to_thread(deploy_three_releases, site, webhook.url)
        assert webhook.got.empty()
        site.stop("web-2")  # its message comes after any that still waits
        first_message = await asyncio.wait_for(webhook.got.get(), TIMEOUT)
    assert {alert["id"] for alert in first_message["alerts"]} == {"address/web-2", "pool/web-2"}
