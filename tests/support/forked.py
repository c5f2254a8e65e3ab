"""`trunkline` processes that start immediately, because they are forked from a process that has loaded all modules.
Loading takes three quarters of a command's time and half of a node's, and these tests start some two hundred. What
runs before the first line of `main` is covered by tests/cli/test_process.py, whose processes start like those of
users."""

from __future__ import annotations

import multiprocessing
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from multiprocessing import forkserver
from multiprocessing.connection import Connection
from pathlib import Path
from typing import IO
from unittest.mock import patch

from tests.support.forked_worker import fork_workers
from tests.support.normal_priority import keep_priority
from trunkline.__main__ import LOCAL_COMMANDS, main
from trunkline.cli.app import COMMANDS
from trunkline.lines.embedded import embedded

_FORKS = multiprocessing.get_context("forkserver")
_FORKS.set_forkserver_preload(
    [
        "trunkline.__main__",
        *sorted(
            one.source.partition(":")[0]
            for group in (*COMMANDS.values(), *LOCAL_COMMANDS.values())
            for one in group.values()
        ),
        "trunkline.serve.assembly",
        "trunkline.agents.agent",
        "httpcore",  # which a client loads with its first request
        "socketio",  # half of the other modules that the console loads
        "uvicorn.protocols.websockets.auto",
        "trunkline.line_tables.worker",
        "tests.support.embedded_table",
    ]
)


def _load_modules() -> None:
    """Once. Python ignores `sys.path` for these modules, and any that it does not find."""
    with patch.dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path)):
        forkserver.ensure_running()


class ForkedProcess:
    """One process; `output` and `errors` are file descriptors to write to, `folder` is its working directory."""

    def __init__(
        self,
        arguments: Sequence[str],
        environment: Mapping[str, str],
        output: int,
        errors: int,
        folder: Path | None = None,
    ) -> None:
        ends = [Connection(os.dup(end), readable=False) for end in (output, errors)]
        args = (list(arguments), dict(environment), folder or Path.cwd(), *ends)
        _load_modules()
        self._process = _FORKS.Process(target=_become, args=args, daemon=True)
        self._process.start()
        for end in ends:
            end.close()
        assert self._process.pid
        self.pid = self._process.pid

    def poll(self) -> int | None:
        """Its exit code, or the negative number of the signal that ended it; None while it runs."""
        return self._process.exitcode

    def wait(self, seconds: float) -> int:
        """The exit code when it has ended; raises TimeoutExpired if that takes longer."""
        self._process.join(seconds)
        if (code := self.poll()) is None:
            raise subprocess.TimeoutExpired("trunkline", seconds)
        return code

    def send_signal(self, number: int) -> None:
        """Unless it has ended, because its number may be reused; the parent process notices its end before this one."""
        with suppress(ProcessLookupError):
            if self.poll() is None:
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)


def run(
    arguments: Sequence[str], environment: Mapping[str, str], within: float, folder: Path | None = None
) -> subprocess.CompletedProcess[str]:
    """Runs the command until it ends; returns its result and output."""
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        code = ForkedProcess(arguments, environment, output.fileno(), errors.fileno(), folder).wait(within)
        return subprocess.CompletedProcess(list(arguments), code, _read(output), _read(errors))


def _read(file: IO[str]) -> str:
    file.seek(0)
    return file.read()


def _become(
    arguments: list[str], environment: dict[str, str], folder: Path, output: Connection, errors: Connection
) -> None:
    """Runs in the new process."""
    assert embedded.cache_info().currsize, "the table was not composed before"
    for end, descriptor in ((output, 1), (errors, 2)):
        os.dup2(end.fileno(), descriptor)
        end.close()
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    keep_priority()
    fork_workers()
    sys.argv = ["trunkline", *arguments]
    main()
