"""A node as a process on fixed ports, begun as a user begins it."""

import json
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from time import monotonic, sleep, time
from typing import IO

from tests.faults.testbed.http_api import HttpApi
from tests.faults.testbed.judge import Interruption
from tests.faults.testbed.timeline import Timeline

COMMAND = (sys.executable, "-m", "trunkline")

DISTURBED = 0.2
"""The part of a moment for which a node may wait for a processor; with more the moment does not count, for the node
repeats what was disturbed in a check."""

STOP_TIMEOUT = 20.0
"""Maximum seconds that a node takes to end."""


class Node:
    """`trunkline serve` on a state folder; `number` distinguishes nodes that run at the same time at one `host`, and
    `prefix` is a command that starts it.

    `interruptions` are when it waited for a processor, or was started anew, `pauses` when it was stopped.
    """

    def __init__(
        self,
        state: Path,
        timeline: Timeline,
        options: Sequence[str] = (),
        environment: Mapping[str, str] | None = None,
        number: int = 0,
        prefix: Sequence[str] = (),
        host: str = "127.0.0.1",
        name: str = "",
    ) -> None:
        self.host = host
        self.state = state
        self.dns = 5300 + number
        self.http = 8300 + number
        self.api = HttpApi(self.http, state / "token", host)
        self.interruptions: list[Interruption] = []
        self.pauses: list[Interruption] = []
        self.log: list[str] = []
        self.clock = 0.0
        """By how many seconds its clock is ahead, by the last line of its log."""
        self.name = name or (f"node {number}" if number else "node")
        self._prefix = tuple(prefix)
        self._timeline = timeline
        self._options = options
        self._environment = dict(environment or {})
        self._process: subprocess.Popen[bytes] | None = None
        self._stopped_at = 0.0

    def start(self) -> None:
        """Begins it; it answers some time later."""
        listen = ["--dns", f"{self.host}:{self.dns}", "--http", f"{self.host}:{self.http}"]
        command = [
            *self._prefix,
            *COMMAND,
            "serve",
            "--state",
            str(self.state),
            *listen,
            "--log-format",
            "json",
            *self._options,
        ]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("TRUNKLINE_")}
        log, end = os.pipe()
        self._process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stderr=end, env=environment | self._environment
        )
        os.close(end)
        self._timeline.note("fault", f"{self.name} starts as process {self.pid}")
        threading.Thread(target=self._read_log, args=(os.fdopen(log),), daemon=True).start()
        threading.Thread(target=self._watch_waiting, args=(self.pid,), daemon=True).start()

    @property
    def pid(self) -> int:
        """Of its process, the last one if it has ended."""
        assert self._process
        return self._process.pid

    @property
    def runs(self) -> bool:
        """Whether its process exists."""
        return self._process is not None and self._process.poll() is None

    def kill(self) -> None:
        """Ends it without warning."""
        self._end(signal.SIGKILL)

    def terminate(self) -> None:
        """Ends it in order, or else without warning."""
        self._end(signal.SIGTERM)

    def _end(self, number: signal.Signals) -> None:
        if self._process is None or not self.runs:
            return
        self._timeline.note("fault", f"{number.name} to {self.name}")
        self._process.send_signal(number)
        try:
            self._process.wait(STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            self._timeline.note("fault", f"{self.name} does not end")
            self._process.kill()
            self._process.wait(STOP_TIMEOUT)

    def pause(self) -> None:
        """Stops its process until `resume`."""
        os.kill(self.pid, signal.SIGSTOP)
        self._stopped_at = monotonic()

    def resume(self) -> None:
        """Lets it go on."""
        now = monotonic()
        os.kill(self.pid, signal.SIGCONT)
        self.pauses.append(Interruption(self._stopped_at, now, now - self._stopped_at))

    def _read_log(self, log: IO[str]) -> None:
        with log:
            for line in log:
                text = line.rstrip()
                with suppress(ValueError, KeyError, TypeError):
                    entry = json.loads(line)
                    text = f"{entry['level']}: {entry['event']}"
                    self.clock = datetime.fromisoformat(entry["timestamp"]).timestamp() - time()
                    if "exception" in entry:
                        text += f"\n{entry['exception']}"
                self.log.append(text)
                self._timeline.note(self.name, text)

    def _watch_waiting(self, pid: int) -> None:
        """How long its event loop, the first thread, was ready to run but had no processor, by the kernel's count."""
        before = monotonic()
        waited = 0
        with suppress(OSError):
            while True:
                sleep(0.05)
                now = monotonic()
                total = int(Path(f"/proc/{pid}/schedstat").read_text().split()[1])
                if (total - waited) / 1e9 > DISTURBED * (now - before):
                    self.interruptions.append(Interruption(before, now, now - before))
                before = now
                waited = total
