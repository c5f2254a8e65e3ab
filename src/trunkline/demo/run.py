"""Starts the tutorial on this machine, prints commands to try, and runs until Ctrl-C."""

import os
import shlex
import shutil
import signal
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from trunkline.demo.processes import CARRIERS, DEMO_FOLDER, ExampleSetup, free_ports, running, taken_ports
from trunkline.documents.config import Config
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.reading.read import read_texts
from trunkline.runtime.optional_parts import has_console

CONSOLE_PORT = 8301

CONSOLE_HINT = """
Look at it in a browser: http://127.0.0.1:{setup.console_port}/ (log in with the token in {setup.state}/token)."""
COMMANDS_TO_TRY = """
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
{other_commands}Ctrl-C ends everything. State is in {setup.state}.
"""
OTHER_COMMANDS_HINT = "Other commands, such as `undo`, reach this node only with{node}\n"


def failover() -> str:
    """How long a failover takes with the documents of the example."""
    text = (DEMO_FOLDER / "gtm.yaml").read_text("utf-8")
    config = Config.of(parsed.document for parsed in read_texts([("gtm.yaml", text)]))
    return str(domain_failover(config.access_domains["gtm.example.com/A"], config))


def run_demo(state: Path | None) -> None:
    """Runs the demo until Ctrl-C or SIGTERM.

    If `state` is None, the demo uses a temporary state folder, and picks other ports if the usual ones are in use.
    """
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    has_other_token = bool(os.environ.pop("TRUNKLINE_TOKEN", None))  # a token set by the user is for another node
    try:
        with TemporaryDirectory(prefix="trunkline-demo-") as folder:
            setup = ExampleSetup(state or Path(folder), console_port=CONSOLE_PORT if has_console() else None)
            if not state and taken_ports(setup):
                setup.dns_port, setup.http_port, setup.server_port = free_ports()
                if setup.console_port:
                    _, setup.console_port, _ = free_ports()
            with running(setup):
                print(_instructions(setup, has_other_token=has_other_token), flush=True)
                exit_code = setup.node.wait() if setup.node else 0
                if exit_code:
                    raise SystemExit(f"the node ended with exit code {exit_code}")
    except KeyboardInterrupt:
        print("stopped")


def _instructions(setup: ExampleSetup, *, has_other_token: bool) -> str:
    stop_commands = "\n".join(
        f"  kill -STOP {server.pid}; sleep 5; kill -CONT {server.pid}    # {carrier}, {CARRIERS[carrier]}"
        for carrier, server in setup.servers.items()
    )
    is_in_path = shutil.which("trunkline") == sys.argv[0] or not os.access(sys.argv[0], os.X_OK)
    program = "trunkline" if is_in_path else shlex.quote(sys.argv[0])
    node_options = _node_options(setup, has_other_token=has_other_token)
    text = CONSOLE_HINT + COMMANDS_TO_TRY if setup.console_port else COMMANDS_TO_TRY
    other_commands = OTHER_COMMANDS_HINT.format(node=node_options) if node_options else ""
    return text.format(
        setup=setup,
        program=program,
        node=node_options,
        stop=stop_commands,
        failover=failover(),
        other_commands=other_commands,
    )


def _node_options(setup: ExampleSetup, *, has_other_token: bool) -> str:
    """The options that a command in the user's shell needs to reach this node. Each is preceded by a space."""
    options = ""
    default_state = Path(os.environ.get("TRUNKLINE_STATE", ".trunkline"))
    if setup.state != default_state:
        options += f" --state {shlex.quote(str(setup.state))}"
    if "TRUNKLINE_URL" in os.environ:
        options += f" --url http://127.0.0.1:{setup.http_port}"
    if has_other_token:
        options += f" --token-file {shlex.quote(str(setup.state / 'token'))}"
    return options
