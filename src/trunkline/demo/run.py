"""Starts the tutorial on this machine, prints commands to try, and runs until Ctrl-C."""

from __future__ import annotations

import signal
from pathlib import Path

from trunkline.demo.processes import CARRIERS, HERE, ExampleSetup, running
from trunkline.documents.config import Config
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.reading.read import read_texts

CONSOLE = 8301

TRY = """
Look at it in a browser: http://127.0.0.1:{console}/ (log in with the token that is in {state}/token).
Query it for a user of each carrier; the last address belongs to none of them:
  dig @127.0.0.1 -p 5300 gtm.example.com +short +subnet=221.130.33.52/32
  dig @127.0.0.1 -p 5300 gtm.example.com +short +subnet=202.96.128.86/32
  dig @127.0.0.1 -p 5300 gtm.example.com +short +subnet=123.123.123.123/32
  dig @127.0.0.1 -p 5300 gtm.example.com +short +subnet=8.8.8.8/32
See it line by line, and why:
  .venv/bin/trunkline probe gtm.example.com
  .venv/bin/trunkline explain www.example.com --from 221.130.33.52
Stop the server of a carrier, and its users get another one; continue it, and they get it again:
{stop}
({failover})
Disable the access domain, and the zone's own record is the answer; enable it again:
  .venv/bin/trunkline disable gtm.example.com
  .venv/bin/trunkline enable gtm.example.com
Ctrl-C ends everything. State is in {state}; `make clean` removes it.
"""


def failover() -> str:
    """How long a failover takes with the documents of the example."""
    text = (HERE / "gtm.yaml").read_text()
    config = Config.of(one.document for one in read_texts([("gtm.yaml", text)]))
    return str(domain_failover(config.access_domains["gtm.example.com/A"], config))


def main() -> None:
    """Runs until Ctrl-C or SIGTERM."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with running(ExampleSetup(Path(".trunkline"), console_port=CONSOLE)) as setup:
            pids = {carrier: server.pid for carrier, server in setup.servers.items()}
            stop = "\n".join(
                f"  kill -STOP {pid}; sleep 5; kill -CONT {pid}    # {carrier}, {CARRIERS[carrier]}"
                for carrier, pid in pids.items()
            )
            print(TRY.format(stop=stop, failover=failover(), state=setup.state, console=CONSOLE), flush=True)
            if setup.node:
                setup.node.wait()
    except KeyboardInterrupt:
        print("stopped")


if __name__ == "__main__":
    main()
