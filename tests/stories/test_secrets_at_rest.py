"""After everything that takes a secret was used: no file, log, metric, process or page for viewers has one that
docs/reference/access.md does not name."""

import queue
import re
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest

from tests.stories.programs import Program, running_program
from tests.support.forked import run
from tests.support.given import address, domain, monitor, pool, records, zone
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.results.status import AddressStatus

HEADER = "header-Vq81x"
REMOTE = "remote-Jt72m"
VARIABLE = "variable-Ld93k"
CHANNEL = "channel-Rn46c"

DOCUMENTS = {"store.sqlite", "store.sqlite-wal", "documents.jsonl", "backup.sqlite"}
"""Files that contain all documents."""


class Site(ThreadingHTTPServer):
    """A server that wants credentials and sends back what it receives, and a webhook for alerts."""

    def __init__(self) -> None:
        self.up = True
        self.alerts = queue.Queue[str]()
        super().__init__(("127.0.0.1", 0), Exchange)


class Exchange(BaseHTTPRequestHandler):
    server: Site

    def do_GET(self) -> None:
        known = (self.headers["Authorization"], self.headers["X-Shop"]) == (HEADER, VARIABLE)
        self.send_response(200 if known and self.server.up else 500, str(self.headers["Authorization"]))
        self.end_headers()
        self.wfile.write(str(self.headers).encode())

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.alerts.put(f"{self.path} {body}")
        self.send_response(200)
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Nothing."""


@pytest.fixture
def site() -> Iterator[Site]:
    with Site() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def set_up(client: Client, port: int) -> None:
    web = {"protocol": "http", "interval": 1.0, "timeout": 1.0, "evaluation_count": 1, "body_text": "X-Shop"}
    credentials = {"headers": {"Authorization": HEADER}, "header_env": {"X-Shop": "TRUNKLINE_HEADER_SHOP"}}
    client.apply(
        [
            zone("example.com", records("ns1", "A", "192.0.2.1"), dnssec=True),
            domain(pools=["servers"]),
            pool("servers", "a"),
            address(
                "a",
                "127.0.0.1",
                monitors=[{"monitor": "web", "port": port}, {"monitor": "far", "port": port}],
                judgement="all_ok",
            ),
            monitor("web", **web, **credentials),
            monitor("far", protocol="http", headers={"Cookie": REMOTE}, places=["beijing"]),
            Location(name="beijing"),
            Location(name="shanghai"),
            ContactGroup.model_validate({"name": "ops", "channels": [{"url": f"json://127.0.0.1:{port}/{CHANNEL}"}]}),
            Settings(alert_groups=("ops",)),
        ]
    )


def places_of(secret: str | bytes, folder: Path) -> set[str]:
    """The files that contain it."""
    files = [file for file in folder.rglob("*") if file.is_file()]
    wanted = secret.encode() if isinstance(secret, str) else secret
    return {file.name for file in files if wanted in _content(file)}


def private_key(state: Path) -> str:
    """The key that signs the zone, in hexadecimal."""
    match = re.search(r'"private":"([0-9a-f]{64})"', (state / "documents.jsonl").read_text())
    assert match
    return match[1]


def processes_with(secret: str) -> list[Path]:
    """The processes whose command line contains it."""
    return [path for path in Path("/proc").glob("[0-9]*/cmdline") if secret.encode() in _content(path)]


def _content(file: Path) -> bytes:
    try:
        return file.read_bytes()
    except OSError:  # the process has ended, or the node has renamed a file that it was saving
        return b""


def read_as_viewer(node: Program, secret: str) -> str:
    """All that a viewer's token can read of documents, checks and events, and the metrics."""
    paths = ["documents", "monitors", "monitors/web", "history", "status/addresses", "incidents", "checks?address=a"]
    logs = [f"logs/{log}" for log in ("alerts", "deliveries", "switches", "standings")]
    headers = {"Authorization": f"Bearer {secret}"}
    with httpx.Client(base_url=f"http://127.0.0.1:{node.http}", headers=headers, timeout=60) as viewer:
        responses = [viewer.get(path) for path in ["/metrics", *(f"/v1/{route}" for route in [*paths, *logs])]]
    assert [response.status_code for response in responses] == [200] * len(responses)
    return "\n".join(response.text for response in responses)


def use_everything(node: Program, client: Client, site: Site) -> dict[str, str]:
    """Documents, checks, tokens, a login, an alert and an override; returns a token for each role."""
    set_up(client, site.server_port)
    eventually(lambda: client.statuses(AddressStatus)[0].tasks[0].state, lambda state: state == "ok")
    tokens = {role: client.create_token(role, role=role).secret for role in ("viewer", "operator", "agent")}
    console = eventually(lambda: node.log_lines("console on "))[0].split()[2].rstrip(";")
    with httpx.Client(base_url=console, timeout=60) as browser:
        assert browser.post("/session", data={"token": tokens["operator"]}).is_redirect
        assert "gtm.example.com" in browser.get("/domains").text
    client.patch("monitor", "web", {"remark": "of the shop"})
    site.up = False
    assert CHANNEL in site.alerts.get(timeout=60)
    assert node.run("override", "a", "down", "--reason", "maintenance").returncode == 0
    return tokens


@pytest.mark.usefixtures("normal_priority")
def test_secrets_are_only_where_the_docs_say(tmp_path: Path, site: Site) -> None:
    state = tmp_path / "state"
    backup = tmp_path / "backup.sqlite"
    variables = {"TRUNKLINE_HEADER_SHOP": VARIABLE}
    with running_program(state, "--console", "127.0.0.1:0", variables=variables) as node:
        eventually(node.is_ready)
        with node.client() as client:
            tokens = use_everything(node, client, site)
            elsewhere = client.request("GET", "/v1/assignments", params={"place": "shanghai"}).text
        assert HEADER in elsewhere
        assert REMOTE not in elsewhere
        saved = run(["backup", str(backup), "--state", str(state)], environment(), TIMEOUT)
        assert saved.returncode == 0
        export = node.run("export", "--without-secrets").stdout
        assert "(hidden)" in export
        seen = "\n".join([export, *node.log, read_as_viewer(node, tokens["viewer"])])
        allowed = {
            HEADER: DOCUMENTS,
            REMOTE: DOCUMENTS,
            CHANNEL: DOCUMENTS,
            VARIABLE: set(),
            private_key(state): DOCUMENTS,
            state.joinpath("token").read_text().strip(): {"token"},
        }
        for secret, documented in {**{token: set() for token in tokens.values()}, **allowed}.items():
            assert places_of(secret, tmp_path) <= documented
            assert processes_with(secret) == []
            assert secret not in seen
    assert "backup.sqlite" in places_of(CHANNEL, tmp_path)
    assert places_of(bytes.fromhex(private_key(state)), tmp_path) == {"snapshot.bin"}
