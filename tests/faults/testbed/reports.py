"""What a node reports of its own problems, everywhere where people and programs look."""

import itertools
import subprocess
import sys

from tests.faults.testbed.http_api import HttpApi, Reply
from tests.faults.testbed.node import Node

FIRST_PORTS = itertools.cycle(range(9_000, 10_000, 10))
"""Where the connections of the command line come from: see http_api.PORTS."""

COMMAND_FROM_PORT = """
import itertools, socket, sys
connect, ports = socket.create_connection, itertools.count(int(sys.argv.pop(1)))
def connect_from_port(address, timeout=None, source_address=None, **options):
    return connect(address, timeout, ("127.0.0.1", next(ports)), **options)
socket.create_connection = connect_from_port
from trunkline.__main__ import main
main()
"""
"""`trunkline` on a machine that has no local port left."""

TIMEOUT = 60.0
"""Maximum seconds for a command."""


def message_of(api: HttpApi, code: str) -> str:
    """The problem as a sentence; nothing if there is none."""
    problems = _problems(api.request("GET", "/readyz"))
    return next((one["message"] for one in problems if one["code"] == code), "")


def missing_reports(api: HttpApi, code: str) -> list[str]:
    """Where the problem is not reported."""
    missing = []
    for path in ("/readyz", "/v1/status"):
        if not any(one["code"] == code and one["message"] for one in _problems(api.request("GET", path))):
            missing.append(path)
    if f'trunkline_problem{{code="{code}"}} 1' not in api.request("GET", "/metrics").text:
        missing.append("/metrics")
    return missing


def show(node: Node) -> str:
    """What `trunkline show` prints, on one line."""
    options = ["show", "--url", f"http://127.0.0.1:{node.http}", "--state", str(node.state)]
    command = [sys.executable, "-c", COMMAND_FROM_PORT, str(next(FIRST_PORTS)), *options]
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
    return " ".join((done.stdout + done.stderr).split())


def alerts_of(api: HttpApi, message: str) -> list[str]:
    """The events of all alerts of that problem, the oldest first; its message may end otherwise by now."""
    logged = api.request("GET", "/v1/logs/alerts?kind=node").body
    subject = message.partition(";")[0]
    return [one["event"] for one in reversed(logged or []) if subject in one["body"]]


def _problems(reply: Reply) -> list[dict[str, str]]:
    body = reply.body
    return body.get("problems", []) if isinstance(body, dict) else []
