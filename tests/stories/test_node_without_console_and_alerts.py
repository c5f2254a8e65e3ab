"""A node installed from packaging/requirements-node.txt, which has no packages for the console and alerts."""

import os
import subprocess
import sys
from pathlib import Path

from tests.stories.programs import running_program
from tests.support.processes import environment
from tests.support.waiting import eventually

MISSING = """
import sys
sys.modules |= dict.fromkeys(["nicegui", "apprise", "requests"])  # importing them fails, as if they were not installed
"""
GROUP = """
contact_groups:
  - {name: on-call, channels: [{url: "json://127.0.0.1:9/"}]}
"""


def test_a_node_without_console_and_alerts_names_what_is_missing(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text(MISSING)
    (tmp_path / "alerts.yaml").write_text(GROUP)
    variables = {"PYTHONPATH": os.pathsep.join([str(tmp_path), os.environ.get("PYTHONPATH", "")])}
    with running_program(tmp_path / "state", variables=variables) as node:
        eventually(node.is_ready)
        applied = _run(variables, "apply", str(tmp_path / "alerts.yaml"), "--state", str(tmp_path / "state"))
        assert applied.returncode == 3
        assert "alerts are not installed on this node (pip install apprise)" in applied.stderr
        for command in (["console"], ["serve", "--console", "127.0.0.1:0"]):
            refused = _run(variables, *command, "--state", str(tmp_path / "other"))
            assert (refused.returncode, refused.stderr) == (
                1,
                "the web console is not installed: pip install nicegui\n",
            )


def _run(variables: dict[str, str], *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "trunkline", *arguments]
    return subprocess.run(command, env=environment() | variables, capture_output=True, text=True, timeout=60)
