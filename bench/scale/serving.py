"""Starts a process that serves a snapshot, and sends it commands."""

from __future__ import annotations

import json
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from compare.queries import ask, free_port
from compare.workload import Workload, plain_question

BENCH = Path(__file__).parent.parent
TIMEOUT = 300.0
QUERY_TIMEOUT = 0.01


@dataclass(frozen=True, slots=True)
class Start:
    """Seconds to the first correct answer, from the start of the process and from the start of reading the file; CPU
    seconds for reading and publishing it; resident bytes before and after that."""

    from_process: float
    from_reading: float
    spent: float
    before: int
    after: int


class Serving:
    """Runs `scale.server` with this file, pinned to `core` if given; it is stopped at the end of the block."""

    def __init__(self, workload: Workload, file: Path, *, threads: int = 1, core: int | None = None) -> None:
        self.port = free_port()
        pinned = [] if core is None else ["taskset", "--cpu-list", str(core)]
        command = [*pinned, sys.executable, "-m", "scale.server", str(file), str(self.port), str(threads)]
        began = time.monotonic()
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=BENCH, text=True, bufsize=1
        )
        try:
            self.start = self._started(workload, began)
        except BaseException:
            self._process.kill()
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        if self._process.stdin:
            self._process.stdin.close()
        self._process.wait(TIMEOUT)

    @property
    def pid(self) -> int:
        return self._process.pid

    def send(self, *command: object) -> None:
        """Sends a command; `receive` waits for the result."""
        print(*command, file=self._process.stdin)

    def receive(self) -> Any:
        """The next result."""
        assert self._process.stdout
        line = self._process.stdout.readline()
        if not line:
            raise RuntimeError(f"the serving process has ended with {self._process.wait()}")
        return json.loads(line)

    def _started(self, workload: Workload, began: float) -> Start:
        question = plain_question(workload.names - 1)
        wanted = workload.answer(question)
        while True:
            reply = ask(self.port, question, QUERY_TIMEOUT)
            answered = time.monotonic()
            if reply and reply.only == wanted:
                break
            if self._process.poll() is not None or answered - began > TIMEOUT:
                raise RuntimeError("the serving process gives no correct answer")
        report = self.receive()
        return Start(answered - began, answered - report["began"], report["spent"], report["before"], report["after"])
