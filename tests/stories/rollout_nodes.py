"""How the nodes of a staged rollout are started."""

from __future__ import annotations

import sys
from pathlib import Path

from tests.support.processes import Node

PATIENT = (
    sys.executable,
    "-c",
    "import runpy, trunkline.replication.members as members; members.SILENT_AFTER = 600;"
    "runpy.run_module('trunkline', run_name='__main__')",
)
"""A node that keeps waiting for a silent first node: on a busy machine, the story takes longer than the usual limit."""


def follow(primary: Node, name: str, folder: Path) -> tuple[str, ...]:
    token = folder / f"{name}-token"
    token.write_text((primary.state / "token").read_text())
    return "--follow", f"http://127.0.0.1:{primary.http}", "--follow-token-file", str(token), "--place", name
