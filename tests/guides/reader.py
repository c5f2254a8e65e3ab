"""A reader of one page, who pastes its commands in order and compares their output."""

import os
import re
import time
from collections.abc import Callable, Collection
from pathlib import Path

from tests.guides.harm import unshown_harm
from tests.guides.machine import Machine, Process
from tests.guides.not_run import LISTED, bare
from tests.guides.pages import ROOT, Command, Page
from tests.guides.web_server import issue_certificate
from tests.support.waiting import TIMEOUT, eventually

STATE = "/var/lib/trunkline"
SOURCE = ("Makefile", "engine", "bench", "packaging", "examples")
"""What the commands use of the checkout."""

SERVERS = {
    r"make run": "Ctrl-C ends everything",
    r"trunkline serve ": "(?s)DNS on .*answering: |answering: .*DNS on ",
    r"trunkline console ": "console on ",
    r"trunkline agent ": "",
    r"trunkline drill ": "the TTL of the old ones ends at",
    r"dnsdist ": "Marking downstream .* as 'up'",
    r"named ": "running\n",
    r"etcd ": "serving insecure client requests",
    r"python -m http.server ": "Serving HTTP",
    r"python \S+/carrier_queries.py": "sending",
    r"ip netns exec web python ": "listening",
    r"python \S+/(web_server|without_subnets).py": "listening",
}
"""Commands that keep running, and what they print when they have started, both as patterns."""

OBSERVING = re.compile(r"dig |trunkline (status|simulate|probe|explain|show|doctor$|healthcheck)")
"""Commands whose output follows health checks. They change nothing, and are repeated until it is as shown."""


class Reader:
    """Has a terminal in a copy of the source folder. As with a package, commands use the service's state folder."""

    def __init__(self, page: Page, machine: Machine, home: Path) -> None:
        self.page = page
        self.folder = home / "trunkline"
        self.unexpected_harm: list[str] = []
        """Each warning of harm that the page does not show, after its command."""
        self._machine = machine
        self._home = home
        self._left = [command for command in page.commands if bare(command.text) not in LISTED]
        self._servers: list[Process] = []
        self.environment = {
            "PATH": f"{machine.programs}:{machine.programs}/system:{os.environ['PATH']}",
            "HOME": str(home),
            "PWD": str(self.folder),
            "LANG": "C.UTF-8",
            "PYTHONUNBUFFERED": "1",
            "TRUNKLINE_STATE": STATE,
        }
        (self.folder / ".venv").mkdir(parents=True)
        self.environment |= issue_certificate(home)
        (self.folder / ".venv" / "bin").symlink_to(machine.programs)
        for name in SOURCE:
            (self.folder / name).symlink_to(ROOT / name)
        self.run(f"rm -rf {STATE}")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def paste(self, beginning: str, *, adding: str = "", exit_code: int = 0) -> Process:
        """Pastes the commands up to the next one with this beginning, to which the other arguments apply."""
        self.paste_before(beginning)
        command = self._left.pop(0)
        return self._execute(
            Command(f"{bare(command.text)} {adding}", command.output) if adding else command, exit_code
        )

    def paste_before(self, beginning: str) -> None:
        assert any(command.text.startswith(beginning) for command in self._left), (
            f"no further command begins with {beginning}"
        )
        while not self._left[0].text.startswith(beginning):
            self._execute(self._left.pop(0))

    def skip(self, commands: Collection[Command]) -> None:
        """Leaves out commands that the story has pasted in its own way."""
        self._left = [command for command in self._left if command not in commands]

    def paste_rest(self) -> None:
        while self._left:
            self._execute(self._left.pop(0))

    def run(self, command: str) -> Process:
        """Runs a command that the page describes in words, or that prepares what the page assumes."""
        return self._execute(Command(command))

    def wait_for(self, command: str, text: str = "") -> None:
        """Repeats a command until it succeeds and prints this text."""
        self._repeat(command, lambda process, code: code == 0 and text in process.output)

    def accept_harm(self, text: str) -> None:
        """Accepts the warnings so far with this text in them or in their command: the story has caused that harm."""
        self.unexpected_harm = [warning for warning in self.unexpected_harm if text not in warning]

    def stop_servers(self) -> None:
        while self._servers:
            self._servers.pop().interrupt()

    def _execute(self, command: Command, exit_code: int = 0) -> Process:
        for pattern, started in SERVERS.items():
            if re.match(pattern, command.text):
                return self._start_server(command, started)

        def is_right(process: Process, code: int) -> bool:
            return code == exit_code and command.shows(process.output)

        return self._repeat(command.text, is_right, TIMEOUT if OBSERVING.match(command.text) else 0, command.output)

    def _repeat(
        self, text: str, is_right: Callable[[Process, int], bool], seconds: float = TIMEOUT, shown: str | None = None
    ) -> Process:
        """The next command inherits the variables and the folder, as in one terminal."""
        deadline = time.monotonic() + seconds
        pause = 0.05
        saved = self._home / "environment"
        while True:
            process = self._machine.start(f"{text}\nenv -0 > {saved}", self.environment)
            code = process.wait()
            if is_right(process, code):
                break
            expected = f"but the page shows:\n{shown}" if shown else ""
            assert time.monotonic() < deadline, f"$ {text}\n{process.output}[exit code {code}]\n{expected}"
            pause = min(2 * pause, 2)
            time.sleep(pause)
        print(f"$ {text}\n{process.output}", end="")
        self.unexpected_harm += [f"$ {text}\n{line}" for line in unshown_harm(process.output, shown or "")]
        if code == 0:
            self.environment = dict(variable.split("=", 1) for variable in saved.read_text().split("\0") if variable)
        return process

    def _start_server(self, command: Command, started: str) -> Process:
        text = command.text
        server = self._machine.start(text, self.environment)
        self._servers.append(server)
        eventually(lambda: server.output, lambda output: not server.is_running or bool(re.search(started, output)))
        print(f"$ {text} &\n{server.output}", end="")
        assert server.is_running, f"$ {text}\n{server.output}"
        eventually(lambda: server.output, command.shows)
        return server
