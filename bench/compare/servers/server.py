"""The interface of all servers that are compared."""

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address
from pathlib import Path
from typing import ClassVar

from compare.process import Process
from compare.queries import LOCALHOST, ask, free_port
from compare.workload import QUERY_TYPES, Workload, address_of, plain_question

CHANGED_ADDRESS = IPv4Address("10.250.0.1")
"""An address that is in no answer before a change."""

START_TIMEOUT = 300.0
QUERY_TIMEOUT = 0.05


class NotServing(Exception):
    """A server has ended or gives no correct answer; the message has the end of its log."""


def _nothing(changed: bool) -> None:
    """There is nothing to edit."""


@dataclass(frozen=True, slots=True)
class ChangeMethod:
    """A method to change the answer of name 0 for clients on line ct: `edit(True)`, then `apply(True)`.

    `edit` prepares the change and is not timed, `apply` makes it effective; False undoes it. `changed` is the new
    answer.
    """

    name: str
    apply: Callable[[bool], None]
    edit: Callable[[bool], None] = _nothing
    changed: IPv4Address = CHANGED_ADDRESS
    rest: float = 0.0
    """Seconds between two edits, for servers that detect changed files by their modification time."""


class Server(ABC):
    """A server for `workload`, with its files in `folder` and its own port."""

    name: ClassVar[str]
    packages: ClassVar[tuple[str, ...]] = ()
    """The Debian packages that the server needs."""

    query_types: ClassVar[tuple[str, ...]] = QUERY_TYPES
    """The types of queries that the server is measured with."""

    max_names: ClassVar[int | None] = None
    """The maximum number of names; with more, the server would need too long to start."""

    has_answers: ClassVar[bool] = True
    """Whether the server sends real answers, unlike the echo."""

    host: ClassVar[str] = LOCALHOST
    """The address that the server listens on."""

    def __init__(self, workload: Workload, folder: Path) -> None:
        self.workload = workload
        self.folder = folder
        self.port = free_port()
        self.process: Process | None = None
        self.prepared_in = 0.0
        """Seconds until a running server had accepted all data; 0 if it reads files."""
        folder.mkdir(parents=True)

    def prepare(self) -> None:  # noqa: B027 (an echo has nothing to prepare)
        """Writes the server's configuration and data."""

    @abstractmethod
    def command(self) -> list[str]:
        """The command that runs the server in the foreground."""

    def change_methods(self) -> Sequence[ChangeMethod]:
        """The methods by which its users change an address."""
        return ()

    def start(self, core: int | None, *, under: Sequence[str] = ()) -> float:
        """Starts the server, and returns the seconds until its first correct answer. `under` precedes the command."""
        self.process = Process.start([*under, *self.command()], self.folder / "log", core)
        while not self.ready():
            if not self.process.running or time.monotonic() - self.process.began > START_TIMEOUT:
                raise NotServing(f"{self.name} gives no correct answer: {self.log_end()}")
            time.sleep(0.001)
        return time.monotonic() - self.process.began

    def settle(self) -> None:  # noqa: B027 (most servers are ready with their first answer)
        """Waits until the server has completed its start."""

    def ready(self) -> bool:
        """Whether the server answers the last name correctly."""
        question = plain_question(self.workload.names - 1)
        reply = ask(self.port, question, QUERY_TIMEOUT, self.host)
        return reply is not None and (not self.has_answers or reply.only == self.workload.answer(question))

    def stop(self) -> None:
        """Stops the server; may be called twice."""
        if self.process and self.process.running:
            self.process.end()

    @property
    def running(self) -> bool:
        """Whether the server's process is running."""
        return self.process is not None and self.process.running

    def log_end(self) -> str:
        """The end of the server's log."""
        return self.process.log_end() if self.process else ""

    @property
    def peak(self) -> float:
        """Peak resident memory in MiB since its start."""
        return self.process.peak if self.process else 0.0

    @property
    def pids(self) -> list[int]:
        """The process IDs of the running server."""
        return self.process.pids if self.process else []


ORIGINAL_ADDRESS = address_of(0, 1)
"""The address of name 0 on line ct, which a change replaces."""


def replace_once(path: Path, before: str, after: str) -> None:
    """Replaces a text that must occur exactly once in the file."""
    text = path.read_text()
    if text.count(before) != 1:
        raise ValueError(f"{before!r} occurs {text.count(before)} times in {path.name}")
    path.write_text(text.replace(before, after))
