"""`trunkline` processes that start immediately, because they are forked from a process that has loaded all modules.
Loading takes three quarters of a command's time and half of a node's, and these tests start some two hundred. What
runs before the first line of `main` is covered by tests/cli/test_process.py, whose processes start like those of
users."""

import multiprocessing
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from multiprocessing import forkserver
from multiprocessing.connection import Connection
from pathlib import Path
from typing import IO
from unittest.mock import patch

from tests.support.forked_worker import fork_workers
from tests.support.normal_priority import keep_priority
from tests.support.timers import use_timers, uses_timers
from trunkline.__main__ import main
from trunkline.lines.embedded import embedded

_FORKS = multiprocessing.get_context("forkserver")
_FORKS.set_forkserver_preload(["tests.support.embedded_table", "tests.support.preloaded"])


def _start_fork_server() -> None:
    """Starts the fork server unless it runs. It looks for its modules in PYTHONPATH, and skips those it cannot find."""
    with patch.dict(os.environ, PYTHONPATH=os.pathsep.join(sys.path)):
        forkserver.ensure_running()


class ForkedProcess:
    """One process; `output` and `errors` are file descriptors to write to, `folder` is its working directory.
    `entry` runs in place of the command line."""

    def __init__(
        self,
        arguments: Sequence[str],
        environment: Mapping[str, str],
        output: int,
        errors: int,
        folder: Path | None = None,
        entry: Callable[[], None] = main,
    ) -> None:
        ends = [Connection(os.dup(end), readable=False) for end in (output, errors)]
        args = (entry, list(arguments), dict(environment), folder or Path.cwd(), uses_timers(), *ends)
        _start_fork_server()
        self._process = _FORKS.Process(target=_run_main, args=args, daemon=True)
        self._process.start()
        for end in ends:
            end.close()
        assert self._process.pid
        self.pid = self._process.pid

    def poll(self) -> int | None:
        """The exit code, or the negative number of the signal that ended the process; None while it runs."""
        return self._process.exitcode

    def wait(self, seconds: float) -> int:
        """Waits for the end of the process and returns its exit code. Raises TimeoutExpired if that takes longer."""
        self._process.join(seconds)
        code = self.poll()
        if code is None:
            raise subprocess.TimeoutExpired("trunkline", seconds)
        return code

    def send_signal(self, number: int) -> None:
        """Does nothing if the process has ended, because its id may be in use again."""
        with suppress(ProcessLookupError):
            if self.poll() is None:
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)


def run(
    arguments: Sequence[str],
    environment: Mapping[str, str],
    within: float,
    folder: Path | None = None,
    entry: Callable[[], None] = main,
) -> subprocess.CompletedProcess[str]:
    """Runs the command until it ends; returns its result and output."""
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        process = ForkedProcess(arguments, environment, output.fileno(), errors.fileno(), folder, entry)
        code = process.wait(within)
        return subprocess.CompletedProcess(list(arguments), code, _read(output), _read(errors))


def _read(file: IO[str]) -> str:
    file.seek(0)
    return file.read()


def _run_main(
    entry: Callable[[], None],
    arguments: list[str],
    environment: dict[str, str],
    folder: Path,
    has_timers: bool,
    output: Connection,
    errors: Connection,
) -> None:
    """Runs in the new process."""
    assert embedded.cache_info().currsize, "the table was not composed before"
    assert "tests.support.preloaded" in sys.modules, "the fork server could not import it"
    for end, descriptor in ((output, 1), (errors, 2)):
        os.dup2(end.fileno(), descriptor)
        end.close()
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    keep_priority()
    fork_workers()
    use_timers(has_timers)
    sys.argv = ["trunkline", *arguments]
    entry()
