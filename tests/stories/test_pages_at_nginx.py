"""Releases, maintenance and failures of single names at real nginx, with a node that has its default timing."""

import random
import shlex
import threading
import time
from contextlib import contextmanager

import pytest

from tests.support.forked import run
from tests.support.marks import LONG_RUN
from tests.support.ports import free_port
from tests.support.processes import environment, running_node
from tests.support.real_servers import program, running_server
from tests.support.waiting import TIMEOUT, eventually

SERVERS = {f"web-{number}": f"127.0.74.{number}" for number in (1, 2, 3)}
FIRST, SECOND, _ = SERVERS.values()
RELEASE = {"help": 404, "promo": 410, "pay": 301}

NGINX = """
daemon off; master_process off; pid {folder}/pid;
events {{}}
http {{
    access_log {folder}/access.log;
    server {{
        {listen}
        if (-f {folder}/$server_addr.closed) {{ return 503; }}
        location = /health {{ return 200 ok; }}
        location = / {{ set $page $host; {rules} return 200 home; }}
        location = /ping {{ set $page $host.ping; {rules} return 200 pong; }}
        location / {{ return 404; }}
    }}
}}
"""

FILE = """
zones: [{{name: example.com, records: [{{name: '@', type: NS, data: [ns1.example.net.]}}]}}]
monitors: [{{name: web, protocol: http, host: www.example.com, port: {port}, path: /health}}]
addresses: [{addresses}]
pools: [{{name: web, policy: sequence, addresses: [web-1, web-2, web-3]}}]
access_domains:
"""


class Company:
    def __init__(self, folder, node):
        self.folder = folder
        self.node = node

    def do(self, command, exit_code=0):
        options = ["--url", f"http://127.0.0.1:{self.node.http}", "--state", str(self.node.state)]
        done = run([*shlex.split(command), *options], environment(), TIMEOUT)
        assert done.returncode == exit_code, done.stdout + done.stderr
        return done.stdout + done.stderr

    def respond(self, server, label, status, page=""):
        (self.folder / f"{server}.{label}.example.com{page}.{status}").touch()

    def server_of(self, label):
        (server,) = self.node.ask("198.51.100.1", f"{label}.example.com")
        return server

    def sent_alerts(self):
        with self.node.client() as client:
            return [alert.title for alert in client.log("alerts") if not alert.not_sent]

    def state_release(self):
        for label, status in RELEASE.items():
            self.do(f"set domain {label}.example.com 'page=/ 200 {status}'")

    def release(self, server):
        for label, status in RELEASE.items():
            self.respond(server, label, status)


@contextmanager
def company_with(labels, folder):
    """The home page of `api` has 404 from the start."""
    port = free_port()
    listen = "".join(f"listen {ip}:{port}; " for ip in SERVERS.values())
    responses = {301: "301 http://www.example.com/"} | {status: status for status in (400, 404, 410, 502)}
    rules = "".join(
        f"if (-f {folder}/$server_addr.$page.{key}) {{ return {text}; }} " for key, text in responses.items()
    )
    (folder / "nginx.conf").write_text(NGINX.format(folder=folder, listen=listen, rules=rules))
    addresses = ", ".join(f"{{name: {name}, endpoint: {ip}, monitors: [web]}}" for name, ip in SERVERS.items())
    names = (f"{label}.example.com" for label in labels)
    domains = "".join(f"  - {{name: {name}, public_names: [{name}], enabled: true, pools: [web]}}\n" for name in names)
    (folder / "gtm.yaml").write_text(FILE.format(port=port, addresses=addresses) + domains)
    nginx = [program("nginx"), "-e", "stderr", "-c", str(folder / "nginx.conf")]
    with running_server(nginx, port, folder / "log", FIRST), running_node(folder / "node") as node:
        eventually(node.is_ready)
        company = Company(folder, node)
        for server in SERVERS.values():
            company.respond(server, "api", 404)
        company.applied = company.do(f"apply {folder}/gtm.yaml")
        yield company


def test_an_api_is_followed_by_its_stated_path(tmp_path):
    with company_with(["www", "api"], tmp_path) as company:
        assert "api.example.com: the home page has a 4xx on all servers" in company.applied
        eventually(lambda: "proves nothing" in company.do("show api.example.com"))
        with company.node.client() as client:
            assert "page_proves_nothing:api.example.com" in [gap.id for gap in client.doctor().gaps]
        assert "set the field page" in company.do(
            "doctor --accept fails_everywhere:www.example.com:4xx --reason new", 4
        )
        assert "HTTP 404" in company.do("set domain api.example.com page=/pnig", 14)
        assert "warning" not in company.do("set domain api.example.com page=/ping")
        company.respond(FIRST, "api", 400, ".ping")
        eventually(lambda: company.server_of("api") == SECOND)
        assert company.server_of("www") == FIRST


@pytest.mark.parametrize("has_drains", [pytest.param(value, marks=LONG_RUN) for value in (True, False)])
def test_a_stated_release_and_a_silenced_maintenance_disturb_nobody(has_drains, tmp_path):
    with company_with(["www", *RELEASE], tmp_path) as company:
        company.state_release()
        for name, server in SERVERS.items():
            if has_drains:
                company.do(f"drain {name} --reason release")
            company.release(server)
            if has_drains:
                company.do(f"undrain {name} --when-up")
            else:
                time.sleep(40)  # long enough for a move
        assert has_drains or not company.node.log_lines(f"now get {SECOND}")
        assert {company.server_of(label) for label in RELEASE} == {FIRST}

        company.do("silence www.example.com --with-shared --reason migration --for 10m")
        closed = [tmp_path / f"{server}.closed" for server in SERVERS.values()]
        for marker in closed:
            marker.touch()
        time.sleep(82)
        assert "silenced until" in company.do("status --check")
        for marker in closed:
            marker.unlink()
        eventually(lambda: "silenced until" not in company.do("status"))
        company.do("unsilence www.example.com --with-shared")
        time.sleep(30)  # long enough for an alert
        assert company.sent_alerts() == []
        report = company.do("log incidents --name pay.example.com")
        assert "planned: " in report
        assert "was planned with a silence" in report


@pytest.mark.parametrize("count", [pytest.param(1000, marks=LONG_RUN)])
def test_the_ten_busiest_of_many_names_leave_a_server(count, tmp_path):
    """It prints the times. The name of rank n gets a share of the queries in proportion to 1/n."""
    labels = [f"app{number}" for number in range(count)]
    random.Random(1).shuffle(labels)
    weights = [1 / rank for rank in range(1, count + 1)]
    has_ended = threading.Event()
    with company_with(labels, tmp_path) as company:

        def send_queries():
            chance = random.Random(2)
            while not has_ended.wait(0.02):
                company.server_of(*chance.choices(labels, weights))

        users = threading.Thread(target=send_queries)
        users.start()
        try:
            time.sleep(100)
            for rank, label in enumerate(labels[:10], 1):
                began = time.monotonic()
                company.respond(FIRST, label, 502)
                while company.server_of(label) == FIRST:
                    assert time.monotonic() < began + TIMEOUT
                    time.sleep(1)  # more queries would make it busier
                print(f"rank {rank} has left after {time.monotonic() - began:.0f} s")
        finally:
            has_ended.set()
            users.join()
    minutes = [
        line.partition("[")[2][:17] for line in (tmp_path / "access.log").read_text().splitlines() if " / " in line
    ]
    per_minute = [minutes.count(minute) / len(SERVERS) for minute in dict.fromkeys(minutes)]
    print(f"requests for pages at a server, by minute: {per_minute}")
    assert max(per_minute) <= 120
