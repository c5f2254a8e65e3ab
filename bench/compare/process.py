"""Runs a server in its own process on one core, and measures it."""

import os
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

STOP_TIMEOUT = 60.0
"""Seconds to terminate; then the process is killed."""


def cores() -> tuple[int, int]:
    """The cores for servers and for the load generator: the first and the last one that is available."""
    usable = sorted(os.sched_getaffinity(0))
    return usable[0], usable[-1]


@dataclass(frozen=True)
class Process:
    """A process with its child processes."""

    popen: subprocess.Popen[bytes]
    log: Path
    began: float

    @classmethod
    def start(cls, command: Sequence[str], log: Path, core: int | None) -> Process:
        """Starts a command, pinned to `core` if given; its output goes to `log`."""
        pinned = [] if core is None else ["taskset", "--cpu-list", str(core)]
        with log.open("ab") as output:
            began = time.monotonic()
            popen = subprocess.Popen([*pinned, *command], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        return cls(popen, log, began)

    @property
    def running(self) -> bool:
        return self.popen.poll() is None

    @property
    def pids(self) -> list[int]:
        """The process and all its descendants."""
        return [*_family(self.popen.pid)]

    @property
    def peak(self) -> float:
        """The sum of the processes' peak resident memory in MiB."""
        return sum(map(_peak, self.pids)) / 1024

    def end(self) -> None:
        """Terminates the process and waits for it."""
        self.popen.terminate()
        try:
            self.popen.wait(STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            self.popen.kill()
            self.popen.wait()

    def log_end(self) -> str:
        """The end of the process's log."""
        return self.log.read_text(errors="replace")[-600:].strip()


def _family(pid: int) -> Iterator[int]:
    yield pid
    for task in Path(f"/proc/{pid}/task").glob("*"):
        try:
            children = (task / "children").read_text().split()
        except OSError:  # the process has ended
            continue
        for child in children:
            yield from _family(int(child))


def _peak(pid: int) -> int:
    """Peak resident memory of a process in KiB."""
    try:
        lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    except OSError:
        return 0
    return next((int(line.split()[1]) for line in lines if line.startswith("VmHWM:")), 0)
