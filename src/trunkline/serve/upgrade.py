"""Hot upgrade: a new process takes over the sockets of this one, so that no query is lost.

    old process                          new process
    starts it with its open sockets ──►  loads the program
                                    ◄──  LOADED
    closes the store;   TAKE_OVER   ──►  opens the store, publishes, reads from the sockets too
                                    ◄──  SERVING
    stops;              OWNER       ──►  reports to systemd from now on

If the new process fails before OWNER, the old process resumes its work.

The messages travel over a socket pair, the channel. When the channel closes, a process knows that the other process has
exited.

The queues of AF_XDP have one reader at a time: the new process reads them as soon as the old process has stopped its
engine.
"""

import asyncio
import os
import signal
import socket
import subprocess
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Self

from trunkline.engine import Engine
from trunkline.serve.listening import InheritedSockets

# The messages. Their texts must not change, because the other process may be another version.
LOADED = "here"
TAKE_OVER = "go"
SERVING = "answering"
OWNER = "yours"

START_TIMEOUT = 120.0
"""Seconds within which a new process must serve. It usually needs one or two seconds."""

STOP_TIMEOUT = 5.0
"""Seconds to wait for a failed new process to exit by itself. After SIGTERM, the wait is as long again."""


class UpgradeFailed(Exception):
    """The new process could not be started, exited, or did not serve in time. The message says which."""


class ProcessChannel:
    """One end of the channel between the old and the new process: a message per line."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._reader = reader
        self._writer = writer

    @classmethod
    async def over(cls, end: socket.socket) -> Self:
        """The channel over one end of a socket pair."""
        reader, writer = await asyncio.open_unix_connection(sock=end)
        return cls(reader, writer)

    def send(self, message: str) -> None:
        """Sends a message. If the other process has ended, the next `receive` shows it."""
        if not self._writer.is_closing():  # if the other process was killed, uvloop closes the writer and would raise
            self._writer.write(f"{message}\n".encode())

    async def receive(self) -> str:
        """The next message; empty if the other process has ended."""
        try:
            return (await self._reader.readline()).decode().strip()
        except ConnectionError:
            return ""

    def close(self) -> None:
        """Closes this end."""
        self._writer.close()


class NewProcess:
    """The process that is to replace this one; `pid` is its process id."""

    def __init__(self, process: subprocess.Popen[bytes], channel: ProcessChannel) -> None:
        self.pid = process.pid
        self._process = process
        self._channel = channel

    async def wait_until_loaded(self) -> None:
        """Returns when the program is loaded. Raises UpgradeFailed."""
        await self._expect(LOADED)

    async def take_over(self) -> None:
        """Lets the new process open the store, and returns when it serves. Raises UpgradeFailed."""
        self._channel.send(TAKE_OVER)
        await self._expect(SERVING)

    def make_owner(self) -> None:
        """Makes the new process the only process of this node."""
        self._channel.send(OWNER)

    async def _expect(self, message: str) -> None:
        if await self._channel.receive() != message:
            with suppress(subprocess.TimeoutExpired):  # the channel closes before the process has exited
                await asyncio.to_thread(self._process.wait, STOP_TIMEOUT)
            await self.stop()
            raise UpgradeFailed(f"the new process {self.pid} {_exit_reason(self._process.returncode)}")

    async def stop(self) -> None:
        """Sends SIGTERM, and SIGKILL if the process does not exit."""
        with suppress(ProcessLookupError):
            self._process.terminate()
        try:
            await asyncio.to_thread(self._process.wait, STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            self._process.kill()
            await asyncio.to_thread(self._process.wait)
        self._channel.close()


@asynccontextmanager
async def start_new_process(
    engine: Engine,
    url_lock: int | None,
    http: socket.socket,
    https: socket.socket | None = None,
    metrics: socket.socket | None = None,
) -> AsyncIterator[NewProcess]:
    """Starts and yields the new process. If the block fails, that process is stopped.

    Raises UpgradeFailed if the block takes longer than START_TIMEOUT.
    """
    old_end, new_end = socket.socketpair()
    with new_end:
        sockets = InheritedSockets(
            dns=tuple(engine.sockets()),
            http=http.fileno(),
            channel=new_end.fileno(),
            url_lock=url_lock,
            https=https.fileno() if https else None,
            metrics=metrics.fileno() if metrics else None,
            xdp=tuple(engine.xdp_sockets()),
            dns_proxy=tuple(engine.sockets(proxied=True)),
        )
        process = _start(sockets)
    new_process = NewProcess(process, await ProcessChannel.over(old_end))
    try:
        async with asyncio.timeout(START_TIMEOUT):
            yield new_process
    except TimeoutError:
        await new_process.stop()
        raise UpgradeFailed(f"the new process {new_process.pid} did not answer within {START_TIMEOUT:g} s") from None
    except BaseException:
        await new_process.stop()
        raise


def _start(sockets: InheritedSockets) -> subprocess.Popen[bytes]:
    """Starts a process with the same command line as this one. It runs the trunkline that is installed now."""
    command = [sys.executable, *sys.orig_argv[1:]]
    try:
        return subprocess.Popen(command, env=os.environ | sockets.as_environment(), pass_fds=sockets.descriptors)
    except OSError as error:
        raise UpgradeFailed(f"{command[0]} cannot be started: {error.strerror}") from None


def _exit_reason(code: int | None) -> str:
    if code is not None and code < 0:
        return f"ended by {signal.Signals(-code).name}"
    return f"ended with exit code {code}; its log says why"
