"""trunkline's engine without a node: it serves the node's saved snapshot with one thread."""

import sys
from pathlib import Path

from compare import serve_snapshot
from compare.servers.server import Server
from compare.workload import Workload


class EngineAlone(Server):
    """Nothing else runs in this process, so the engine's instructions can be counted."""

    name = "trunkline"

    def __init__(self, workload: Workload, folder: Path, snapshot: Path) -> None:
        super().__init__(workload, folder)
        self.snapshot = snapshot

    def command(self) -> list[str]:
        """Runs serve_snapshot.py."""
        return [sys.executable, serve_snapshot.__file__, str(self.snapshot), str(self.port)]
