"""What a node discloses about itself, as configured by an operator and queried with common tools."""

import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.processes import Node, running_node
from tests.support.waiting import eventually

SETTINGS = """
zones: [{name: example.com, records: [{name: "@", type: NS, data: [ns1]}, {name: ns1, type: A, data: [192.0.2.1]}]}]
settings: [{dns: {version: "a name server", hostname: true, nsid: true}}]
"""

pytestmark = pytest.mark.skipif(shutil.which("dig") is None, reason="dig is not installed")


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    folder = tmp_path_factory.mktemp("introductions")
    (folder / "gtm.yaml").write_text(SETTINGS)
    with running_node(folder / "state", "--hostname", "ns1.example.com", "--nsid", "fra-1") as found:
        eventually(found.is_ready)
        done = found.run("apply", str(folder / "gtm.yaml"))
        assert done.returncode == 0, done.stderr
        yield found


def dig(node: Node, *arguments: str) -> str:
    command = ["dig", "@127.0.0.1", "-p", f"{node.dns}", "+tries=1", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def test_dig_gets_server_id_extended_error_idle_timeout_and_a_valid_cookie(node: Node) -> None:
    printed = dig(node, "ns1.example.com", "+nsid", "+cookie")
    assert '("fra-1")' in printed
    (cookie,) = re.findall(r"COOKIE: ([0-9a-f]{48}) \(good\)", printed)
    assert f"COOKIE: {cookie} (good)" in dig(node, "ns1.example.com", f"+cookie={cookie}")
    assert "KEEPALIVE: 10.0 secs" in dig(node, "ns1.example.com", "+tcp", "+keepalive").replace("TCP KEEP", "KEEP")
    assert "EDE: 20 (Not Authoritative)" in dig(node, "elsewhere.test")


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("version.bind", "a name server"),
        ("version.server", "a name server"),
        ("hostname.bind", "ns1.example.com"),
        ("id.server", "ns1.example.com"),
    ],
)
def test_dig_gets_version_and_server_id(node: Node, name: str, text: str) -> None:
    assert dig(node, "CH", "TXT", name, "+short").strip() == f'"{text}"'


def test_cookies_are_accepted_once_after_the_secret_was_rotated(node: Node) -> None:
    (cookie,) = re.findall(r"COOKIE: ([0-9a-f]{48})", dig(node, "ns1.example.com"))
    done = node.run("cookies", "roll", "--reason", "a backup was lost")
    assert (done.returncode, "in effect" in done.stdout) == (0, True)
    assert "made with a secret created at" in node.run("cookies").stdout
    printed = dig(node, "ns1.example.com", f"+cookie={cookie}")
    assert "status: NOERROR" in printed
    (fresh,) = re.findall(r"COOKIE: ([0-9a-f]{48}) \(good\)", printed)
    assert (fresh[:16], fresh != cookie) == (cookie[:16], True)


def test_files_with_the_secret_are_readable_only_by_the_owner(node: Node) -> None:
    eventually(lambda: (node.state / "snapshot.bin").exists())
    modes = {path.name: path.stat().st_mode & 0o077 for path in Path(node.state).iterdir() if path.name != "url"}
    assert modes == dict.fromkeys(modes, 0)
