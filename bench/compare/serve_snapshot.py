"""Serves a saved snapshot with one thread of the engine: `serve_snapshot.py SNAPSHOT PORT`.

Python waits in one system call until SIGTERM, so it executes instructions only at the start and at the end, the same
number in every run.
"""

import signal
import sys
from pathlib import Path

from trunkline.engine import Engine


def main(snapshot: Path, port: int) -> None:
    """Serves until SIGTERM."""
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    engine = Engine()
    engine.publish_bytes(snapshot.read_bytes())
    engine.bind([("127.0.0.1", port)], threads=1)
    engine.start()
    signal.sigwait({signal.SIGTERM})
    engine.stop()


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]))
