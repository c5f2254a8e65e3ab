"""`make audit` with a database of vulnerabilities on this machine."""

import importlib.util
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import pytest

from tests.support.ports import free_port

_spec = importlib.util.spec_from_file_location("audit", Path(__file__).parents[2] / "scripts" / "audit.py")
assert _spec
assert _spec.loader
audit = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(audit)


class Database(BaseHTTPRequestHandler):
    """Knows two vulnerabilities of a Python package, on two pages, and one of a crate."""

    def do_POST(self) -> None:
        queries = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["queries"]
        body = json.dumps({"results": [self.result(**query) for query in queries]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def result(self, package: dict[str, str], page_token: str = "") -> dict[str, Any]:
        if package["purl"].startswith("pkg:pypi/httpx@"):
            return (
                {"vulns": [{"id": "TEST-2"}]} if page_token else {"vulns": [{"id": "TEST-1"}], "next_page_token": "x"}
            )
        return {"vulns": [{"id": "TEST-3"}]} if package["purl"].startswith("pkg:cargo/smallvec@") else {}

    def log_message(self, format: str, *args: object) -> None:
        """Nothing."""


def test_packages_of_both_lists_are_looked_up(capsys: pytest.CaptureFixture[str]) -> None:
    with HTTPServer(("127.0.0.1", 0), Database) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        assert audit.main(f"http://127.0.0.1:{server.server_port}") == 1
        server.shutdown()
    python, rust, total = capsys.readouterr().out.splitlines()
    assert re.fullmatch(r"pkg:pypi/httpx@[\d.]+: TEST-1, TEST-2", python)
    assert re.fullmatch(r"pkg:cargo/smallvec@[\d.]+: TEST-3", rust)
    assert total.endswith("2 with known vulnerabilities")


def test_an_unreachable_database_is_reported(capsys: pytest.CaptureFixture[str]) -> None:
    assert audit.main(f"http://127.0.0.1:{free_port()}") == 2
    assert "NOT CHECKED" in capsys.readouterr().err
