"""A node as a separate program, started from the command line like by systemd, which a new process can replace."""

import os
import select
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from tests.support.process_end import end_of
from tests.support.processes import Node, environment
from tests.support.waiting import TIMEOUT, eventually

REPLACED = "answers; this one ends"
"""The message in which a process names its replacement."""


class Program(Node):
    """`command` is the program and `options` its additional options; `pid` is the process that answers, which changes
    with a replacement."""

    def __init__(
        self,
        state: Path,
        *options: str,
        host: str = "127.0.0.1",
        command: Sequence[str] = (sys.executable, "-m", "trunkline"),
        variables: Mapping[str, str] = frozendict(),
        **more: Any,
    ) -> None:
        self.host = host
        self._command = command
        self._options = options
        self._variables = variables
        super().__init__(state, **more)
        self.pid: int = self.process.pid

    def _begin(self, arguments: list[str], log: int) -> subprocess.Popen[bytes]:
        """In its own session, because the effect of SIGHUP depends on whether there is a terminal."""
        command = [*self._command, *arguments, *self._options]
        environ = environment() | self._variables
        return subprocess.Popen(command, stderr=log, env=environ, start_new_session=True, preexec_fn=default_sighup)

    def replace(self) -> int:
        """Has a new process replace it; returns the exit code of the old one."""
        old = self.pid
        before = len(self.log_lines(REPLACED))
        os.kill(old, signal.SIGHUP)
        messages = eventually(lambda: self.log_lines(REPLACED)[before:])
        self.pid = _logged_pid(messages[0])
        return self.process.wait(TIMEOUT) if old == self.process.pid else _wait_for(old)

    def end(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Ends it and its replacement; returns the exit code of the first."""
        for message in self.log_lines(REPLACED):
            with suppress(ProcessLookupError):
                os.kill(_logged_pid(message), number)
                _wait_for(_logged_pid(message))
        return super().end(number)


@contextmanager
def running_program(state: Path, *options: str, **more: Any) -> Iterator[Program]:
    """A program that runs during the block."""
    program = Program(state, *options, **more)
    try:
        yield program
    finally:
        if program.process.poll() is None:
            program.process.kill()
        program.end()


def _logged_pid(message: str) -> int:
    """The process named in "process 4711 answers; this one ends"."""
    return int(message.split()[1])


def _wait_for(pid: int) -> int:
    """Waits until a process that is not a child has ended; its exit code is unavailable."""
    with suppress(ProcessLookupError):
        descriptor = end_of(pid)
        try:
            assert select.select([descriptor], [], [], TIMEOUT)[0], f"process {pid} does not end"
        finally:
            os.close(descriptor)
    return 0


def default_sighup() -> None:
    """Tests that run under nohup would otherwise ignore SIGHUP."""
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
