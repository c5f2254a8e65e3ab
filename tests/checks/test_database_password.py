"""A node logs in with the password of a monitor, and shows it nowhere."""

import re
from contextlib import ExitStack
from pathlib import Path

import pytest
import trustme
import yaml

from tests.checks.databases import HERE, PASSWORD, Redis
from tests.support.processes import running_node
from tests.support.waiting import eventually
from trunkline.client import Client

pytestmark = pytest.mark.slow

ROUTES = ["documents", "monitors", "monitors/db", "history", "status/addresses", "checks?address=cache"]


def configuration(password: str, port: int) -> str:
    monitor = {"name": "db", "protocol": "redis", "password": password, "port": port, "interval": 1, "timeout": 1}
    others = [
        {"name": name, "protocol": name, "user": "checks", "password": password} for name in ("postgresql", "mysql")
    ]
    address = {"name": "cache", "endpoint": HERE, "monitors": [{"monitor": "db"}]}
    return yaml.safe_dump({"monitors": [monitor, *others], "addresses": [address]})


def test_a_password_survives_an_export_and_is_in_no_output(authority: trustme.CA, tmp_path: Path) -> None:
    file = tmp_path / "gtm.yaml"
    outputs = []

    def run(*arguments: str) -> str:
        done = node.run(*arguments)
        assert done.returncode == 0, done.stderr
        outputs.append(done.stdout + done.stderr)
        return done.stdout

    with ExitStack() as stack:
        server = Redis(tmp_path, authority, stack)
        node = stack.enter_context(running_node(tmp_path / "ns1"))
        eventually(node.is_ready)
        client = stack.enter_context(node.client())
        file.write_text(configuration("hunter2", server.port))
        run("apply", str(file))
        eventually(lambda: "WRONGPASS" in client.request("GET", "/v1/status/addresses").text)
        file.write_text(configuration(PASSWORD, server.port))
        assert "password changed (hidden)" in run("plan", str(file))
        run("apply", str(file))
        file.write_text(run("export").replace("interval: 1", "interval: 2"))
        assert "interval" in run("plan", str(file))
        run("apply", str(file))
        eventually(lambda: "accepts writes" in client.request("GET", "/v1/status/addresses").text)
        token = client.create_token("looks", role="viewer").secret
        viewer = stack.enter_context(Client(f"http://{HERE}:{node.http}", token))
        outputs += [reader.request("GET", f"/v1/{route}").text for reader in (client, viewer) for route in ROUTES]
        outputs += node.log
    assert re.findall(r".{0,40}(?:hunter2|(?<!pa)ssw).{0,40}", "\n".join([*outputs, str(node.audit)])) == []
    assert node.audit
