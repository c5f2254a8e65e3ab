"""The commands and nodes of other releases. They run with this release's libraries and engine."""

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

import pytest

from tests.support.node_process import NodeProcess
from tests.support.processes import Node, environment
from tests.support.waiting import eventually

ROOT = Path(__file__).parents[2]

_COMMAND_LOOP = """
import json, os, sys
from typer.testing import CliRunner
from trunkline import __main__ as program

assert program.__file__.startswith(os.environ["PYTHONPATH"])
cli = program.command_line()
for line in sys.stdin:
    folder, variables, command = json.loads(line)
    os.chdir(folder)
    result = CliRunner().invoke(cli, command, env=variables)
    print(json.dumps([result.exit_code, result.stdout, result.stderr]), flush=True)
"""


def source_of(commit: str, folder: Path) -> Path:
    """Unpacks a commit, and returns the folder for PYTHONPATH. Skips the test if the history lacks the commit."""
    archive = subprocess.run(["git", "archive", commit, "src"], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"needs the commit {commit}")
    subprocess.run(["tar", "--extract"], cwd=folder, input=archive.stdout, check=True)
    for engine in ROOT.glob("src/trunkline/*.so"):
        (folder / "src" / "trunkline" / engine.name).symlink_to(engine)
    return folder / "src"


class Outcome(NamedTuple):
    code: int
    stdout: str
    stderr: str


class CommandLine:
    """Runs the commands of a release in one process, because loading takes most of a command's time."""

    def __init__(self, process: subprocess.Popen[str], node: NodeProcess) -> None:
        self._process = process
        self._variables = {"TRUNKLINE_URL": node.url, "TRUNKLINE_TOKEN": node.token}

    def attempt(self, command: str) -> Outcome:
        """Runs a command in the current folder."""
        assert self._process.stdout
        print(json.dumps([str(Path.cwd()), self._variables, command]), file=self._process.stdin, flush=True)
        return Outcome(*json.loads(self._process.stdout.readline()))

    def __call__(self, command: str) -> str:
        """The output of a command that must succeed."""
        outcome = self.attempt(command)
        assert outcome.code == 0, (command, outcome)
        return outcome.stdout


@contextmanager
def command_line_of(source: Path, node: NodeProcess) -> Iterator[CommandLine]:
    program = [sys.executable, "-c", _COMMAND_LOOP]
    pipe = subprocess.PIPE
    with subprocess.Popen(program, env=_environment(source), stdin=pipe, stdout=pipe, text=True) as process:
        try:
            yield CommandLine(process, node)
        finally:
            process.kill()


@contextmanager
def node_of(source: Path, state: Path, *options: str) -> Iterator[NodeProcess]:
    class OtherNode(Node):
        def _begin(self, arguments: list[str], log: int) -> subprocess.Popen[bytes]:
            program = [sys.executable, "-m", "trunkline", *arguments]
            return subprocess.Popen(program, env=_environment(source), stdout=log, stderr=log)

    (state / "lines").mkdir(parents=True)  # so it begins without the layer of provinces
    node = OtherNode(state, *options)
    try:
        eventually(node.is_ready)
        yield NodeProcess(f"http://{node.host}:{node.http}", f"{node.host}:{node.dns}", state)
    finally:
        node.end()


def _environment(source: Path) -> dict[str, str]:
    return environment() | {"PYTHONPATH": str(source)}
