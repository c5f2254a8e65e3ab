"""Writes the node's URL to its state folder, where the command line finds it."""

import asyncio
import fcntl
import os
import socket
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path
from typing import Any

from trunkline.cli.node_address import URL_FILE, is_locked
from trunkline.documents.values.ip_text import join_host_port
from trunkline.runtime.logs import log

RETRY_DELAY = 1.0
"""Seconds between attempts while another node uses the folder, or the file cannot be written."""


def local_url(http: tuple[Any, ...] | str) -> str:
    """The URL of a node for clients on the same machine. `http` is the result of `getsockname` for its HTTP socket."""
    if isinstance(http, str):
        return f"unix:{http}"
    host, port = http[:2]
    return f"http://{join_host_port(address_to_connect(host), port)}"


def address_to_connect(host: str) -> str:
    """The address to connect to for a node that listens on `host`. A wildcard address becomes a loopback address.

    Many containers have no ::1. In these, 127.0.0.1 works, because a socket for all IPv6 addresses accepts IPv4 too.
    """
    if host == "::":
        with suppress(OSError), socket.socket(socket.AF_INET6) as test:
            test.bind(("::1", 0))
            return "::1"
    return "127.0.0.1" if host in ("0.0.0.0", "::") else host


class UrlFile:
    """The file in the state folder that has the node's URL. Readers trust it only while it is locked.

    `lock` is the file descriptor that holds the lock; it is None while another node uses the folder. A hot upgrade
    passes the lock on to the new process, so that the file stays valid.
    """

    def __init__(self, state: Path, url: str, lock: int | None = None) -> None:
        self.lock = lock
        self._state = state
        self._url = url
        if lock is not None:
            os.set_inheritable(lock, False)  # other child processes would keep the file locked

    @asynccontextmanager
    async def written(self) -> AsyncIterator[None]:
        """Writes the file as soon as no other node uses the folder, and keeps it until the block ends.

        The file is then removed, unless the process that replaces this one has inherited the lock.
        """
        writing = asyncio.create_task(self._write_when_free())
        try:
            yield
        finally:
            writing.cancel()
            self._release()

    async def _write_when_free(self) -> None:
        logged_error = ""
        while self.lock is None:
            try:
                self.lock = await asyncio.to_thread(self._claim)
            except OSError as error:
                if str(error) != logged_error:
                    logged_error = str(error)
                    log.warning(f"commands need --url {self._url} to find this node: {error}")
                await asyncio.sleep(RETRY_DELAY)

    def _claim(self) -> int:
        """Writes the file and returns its lock. The file is locked before it gets its final name. Raises OSError."""
        path = self._state / URL_FILE
        with self._folder_locked():
            if _is_in_use(path):
                raise BlockingIOError(f"another node uses the state folder {self._state}")
            temporary_path = path.with_name(f"{URL_FILE}.new")
            lock = os.open(temporary_path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o600)
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                # Root may run the node in another user's folder. The folder's mode then decides who may read the file.
                os.fchmod(lock, 0o644)
                os.write(lock, f"{self._url}\n".encode())
                temporary_path.rename(path)
            except BaseException:
                os.close(lock)
                raise
        return lock

    def _release(self) -> None:
        if self.lock is None:
            return
        os.close(self.lock)
        self.lock = None
        path = self._state / URL_FILE
        with suppress(OSError), self._folder_locked():
            if not _is_in_use(path):
                path.unlink()

    @contextmanager
    def _folder_locked(self) -> Iterator[None]:
        """Keeps other nodes from claiming or removing the file. Raises BlockingIOError if another node holds the
        folder's lock."""
        folder = os.open(self._state, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
        try:
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            yield
        finally:
            os.close(folder)


def _is_in_use(path: Path) -> bool:
    try:
        with path.open("rb") as file:
            return is_locked(file)
    except FileNotFoundError:
        return False
