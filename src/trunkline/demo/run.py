"""Starts the tutorial on this machine, prints commands to try, and runs until Ctrl-C."""

from __future__ import annotations

import os
import shlex
import shutil
import signal
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from trunkline.demo.processes import CARRIERS, HERE, ExampleSetup, free_ports, running, taken_ports
from trunkline.documents.config import Config
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.reading.read import read_texts
from trunkline.runtime.optional_parts import has_console

CONSOLE = 8301

BROWSE = """
Look at it in a browser: http://127.0.0.1:{setup.console_port}/ (log in with the token in {setup.state}/token)."""
TRY = """
Query it for a user of each carrier; the last address belongs to none of them:
  dig @127.0.0.1 -p {setup.dns_port} gtm.example.com +short +subnet=221.130.33.52/32
  dig @127.0.0.1 -p {setup.dns_port} gtm.example.com +short +subnet=202.96.128.86/32
  dig @127.0.0.1 -p {setup.dns_port} gtm.example.com +short +subnet=123.123.123.123/32
  dig @127.0.0.1 -p {setup.dns_port} gtm.example.com +short +subnet=8.8.8.8/32
See it line by line, and why:
  {program} probe gtm.example.com{node}
  {program} explain www.example.com --from 221.130.33.52{node}
Stop the server of a carrier, and its users get another one; continue it, and they get it again:
{stop}
({failover})
Disable the access domain, and the zone's own record is the answer; enable it again:
  {program} disable gtm.example.com{node}
  {program} enable gtm.example.com{node}
Ctrl-C ends everything. State is in {setup.state}.
"""


def failover() -> str:
    """How long a failover takes with the documents of the example."""
    text = (HERE / "gtm.yaml").read_text()
    config = Config.of(one.document for one in read_texts([("gtm.yaml", text)]))
    return str(domain_failover(config.access_domains["gtm.example.com/A"], config))


def run_demo(state: Path | None) -> None:
    """Runs until Ctrl-C or SIGTERM. Without a state folder it has a temporary one, and avoids ports that are in use."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    has_other_token = bool(os.environ.pop("TRUNKLINE_TOKEN", None))  # it is for another node
    try:
        with TemporaryDirectory(prefix="trunkline-demo-") as folder:
            setup = ExampleSetup(state or Path(folder), console_port=CONSOLE if has_console() else None)
            if not state and taken_ports(setup):
                setup.dns_port, setup.http_port, setup.server_port = free_ports()
                setup.console_port = setup.console_port and free_ports()[1]
            with running(setup):
                print(_instructions(setup, has_other_token=has_other_token), flush=True)
                if setup.node and setup.node.wait():
                    raise SystemExit(f"the node ended with exit code {setup.node.returncode}")
    except KeyboardInterrupt:
        print("stopped")


def _instructions(setup: ExampleSetup, *, has_other_token: bool) -> str:
    stop = "\n".join(
        f"  kill -STOP {server.pid}; sleep 5; kill -CONT {server.pid}    # {carrier}, {CARRIERS[carrier]}"
        for carrier, server in setup.servers.items()
    )
    is_in_path = shutil.which("trunkline") == sys.argv[0] or not os.access(sys.argv[0], os.X_OK)
    program = "trunkline" if is_in_path else shlex.quote(sys.argv[0])
    is_default = setup.state == Path(os.environ.get("TRUNKLINE_STATE", ".trunkline"))
    node = "" if is_default else f" --state {shlex.quote(str(setup.state))}"
    node += f" --url http://127.0.0.1:{setup.http_port}" if "TRUNKLINE_URL" in os.environ else ""
    node += f" --token-file {shlex.quote(str(setup.state / 'token'))}" if has_other_token else ""
    text = BROWSE + TRY if setup.console_port else TRY
    return text.format(setup=setup, program=program, node=node, stop=stop, failover=failover())
