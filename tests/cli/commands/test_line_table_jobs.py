"""Commands that change the line table: import, update, remove, rollback."""

import gzip
import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from trunkline.client import Client

GOOGLE = "8.8.8.0/24\n"
NETWORKS = gzip.compress(b"8.8.8.0\t8.8.8.255\t4134\tUS\tCHINANET\n")


@pytest.fixture(autouse=True)
def embedded_table(gtm: Client) -> Iterator[None]:
    """Whatever a test brings is taken away after it."""
    yield
    for act in gtm.json("GET", "/v1/line_table/acts"):
        assert act["state"] != "running"
    if gtm.status().line_table.startswith("country"):
        gtm.json("POST", "/v1/line_table/rollback")


def lines_of(run: Run, address: str) -> str:
    """The best line of a client, from the output of explain."""
    return str(json.loads(run("explain", "www.example.com", "--from", address, "--json").stdout)["line"])


def test_an_imported_list_of_networks_changes_answers(run: Run, tutorial: None) -> None:
    Path("our list.txt").write_text(GOOGLE)
    assert lines_of(run, "8.8.8.8") == "default"
    ended = run("lines", "import", "our list.txt", "--line", "unicom", "--reason", "a lease")
    assert ended.exit_code == 0, ended.output
    assert "our list.txt: 1 row, format cidr" in ended.stdout
    assert "the unicom network: server-mobile → server-unicom for gtm.example.com\n" in ended.stdout
    assert ended.stdout.endswith("to undo it: trunkline lines rollback\n")
    assert "in use: line table country 2026-" in ended.stdout
    assert lines_of(run, "8.8.8.8") == "unicom"


@pytest.mark.slow
def test_a_dry_run_shows_the_same_and_changes_nothing(run: Run, tutorial: None) -> None:
    Path("list.txt").write_text(GOOGLE)
    ended = run("lines", "import", "list.txt", "--line", "unicom", "--dry-run")
    assert "unicom" in ended.stdout
    assert "dry run: nothing was changed" in ended.stdout
    assert lines_of(run, "8.8.8.8") == "default"


def test_the_safety_checks_refuse_a_table_unless_forced(run: Run, tutorial: None) -> None:
    Path("list.txt").write_text("0.0.0.0/0\n")
    ended = run("lines", "import", "list.txt", "--line", "unicom")
    assert ended.exit_code == 11
    assert "safety check: telecom would keep 0.0 %" in ended.stdout
    assert "refused, nothing was changed; --force ignores the safety checks" in ended.stdout
    assert lines_of(run, "202.96.128.86") == "telecom"
    assert run("lines", "import", "list.txt", "--line", "unicom", "--force").exit_code == 0
    assert lines_of(run, "202.96.128.86") == "unicom"


def test_a_rollback_switches_between_two_tables(run: Run, tutorial: None) -> None:
    Path("list.txt").write_text(GOOGLE)
    run("lines", "import", "list.txt", "--line", "unicom")
    assert "in use again: 2026-" in run("lines", "rollback").stdout
    assert lines_of(run, "8.8.8.8") == "default"
    run("lines", "rollback")
    assert lines_of(run, "8.8.8.8") == "unicom"
    shown = run("lines", "diff", "embedded", "current").stdout
    assert "unicom" in shown


@pytest.mark.slow
def test_changes_of_the_table_are_logged_with_author_and_reason(run: Run, tutorial: None) -> None:
    Path("list.txt").write_text(GOOGLE)
    run("lines", "import", "list.txt", "--line", "unicom", "--name", "google", "--reason", "a trial")
    run("lines", "rollback", "--reason", "too many moved")
    newest, before, *_ = json.loads(run("log", "tables", "--json").stdout)
    assert (newest["key"], newest["why"], newest["by"]) == ("rollback", "too many moved", "local")
    assert (before["key"], before["why"]) == ("import google", "a trial")
    assert ["google" in one["version"] for one in (newest, before)] == [False, True]
    assert "too many moved" in run("log", "tables").stdout


@pytest.mark.slow
def test_a_removed_layer_has_no_effect(run: Run, tutorial: None) -> None:
    Path("list.txt").write_text(GOOGLE)
    run("lines", "import", "list.txt", "--line", "unicom")
    assert run("lines", "remove", "list").exit_code == 0
    assert lines_of(run, "8.8.8.8") == "default"
    ended = run("lines", "remove", "list")
    assert (ended.exit_code, ended.stderr.split(";")[0]) == (4, "there is no layer list that was imported")


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("text", "typed", "expected"),
    [
        ("8.8.8.0/24\n", "", "this network has no line code"),
        ("8.8.8.0/24\n", "--line nowhere", "nowhere"),
        ("8.8.8.0/33\n", "--line unicom", "list.txt:1: "),
        ("8.8.8.0/24\n", "--line unicom --format zip", "there is no format zip"),
        ("8.8.8.0/24\n", "--line unicom --name special", "special is reserved and cannot be replaced"),
        ("8.8.8.0/24\n", "--line unicom --only colour", "unknown field colour"),
        ("", "--line unicom", "list.txt: "),
    ],
)
def test_an_invalid_import_is_refused_with_a_reason(run: Run, text: str, typed: str, expected: str) -> None:
    Path("list.txt").write_text(text)
    ended = run("lines", "import", "list.txt", *typed.split())
    assert ended.exit_code == 3, ended.output
    assert expected in ended.stderr


class _Networks(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200 if self.path.endswith(".gz") else 404)
        self.send_header("Content-Length", str(len(NETWORKS)))
        self.end_headers()
        self.wfile.write(NETWORKS)

    def log_message(self, format: str, *arguments: object) -> None:
        """Logs nothing."""


@pytest.fixture
def web() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), _Networks) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


def test_an_update_is_downloaded_and_checked(run: Run, web: str, tutorial: None) -> None:
    ended = run("lines", "update", "--from-url", f"{web}/ip2asn-combined.tsv.gz")
    assert ended.exit_code == 11, ended.output
    assert "ip2asn-combined.tsv.gz: 1 row, format iptoasn" in ended.stdout
    assert "safety check: mobile would keep 0.0 %" in ended.stdout
    assert run("lines", "update", "--from-url", f"{web}/ip2asn-combined.tsv.gz", "--force").exit_code == 0
    assert lines_of(run, "8.8.8.8") == "telecom"


def test_a_failed_download_has_a_remedy(run: Run, web: str) -> None:
    ended = run("lines", "update", "--from-url", f"{web}/nothing")
    assert ended.exit_code == 3
    assert "the download failed" in ended.stderr
    assert "--from-file" in ended.stderr
