"""Runs the tutorial with the node of this container: three carriers, and the failover of one.

Needs the folder examples/carrier-failover in PYTHONPATH.
"""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from demo import MOBILE, TELECOM, UNICOM, Demo

from trunkline.demo.processes import CARRIERS, DEMO_FOLDER, ExampleSetup

START_TIMEOUT = 60.0
FAILOVER = 3.2
"""Seconds: two failures in a row, one second apart, each after a second at most."""


def main() -> int:
    """Returns 0 if all answers were correct."""
    setup = ExampleSetup(Path(os.environ["TRUNKLINE_STATE"]))
    _wait_until(
        "the node answers", lambda: subprocess.run(["trunkline-healthcheck"], capture_output=True).returncode == 0
    )
    try:
        for carrier in CARRIERS:
            setup.start_server(carrier)
        setup.trunkline("apply", str(DEMO_FOLDER / "gtm.yaml"))
        _wait_until("all servers are healthy", setup.all_healthy)
        demo = Demo(setup)
        healthy = {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}, "default": {MOBILE}}
        demo.show("All healthy.", healthy)
        after = healthy | {"mobile": {TELECOM}, "default": {TELECOM}}
        demo.change("mobile", lambda: setup.signal_server("mobile", signal.SIGKILL), after, FAILOVER)
        demo.show("The Mobile server was killed.", after)
    finally:
        setup.stop()
    return min(demo.wrong, 1)


def _wait_until(description: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + START_TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"waited {START_TIMEOUT:g} s until {description}")
        time.sleep(0.1)


if __name__ == "__main__":
    sys.exit(main())
