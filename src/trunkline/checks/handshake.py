"""Opens a TCP connection so that one lost packet does not use up a short timeout.

Linux repeats a SYN only after a second (RFC 6298 section 2.1), and a program cannot shorten that wait. So a check with
a short timeout makes a second attempt beside the first, as browsers do.
"""

import asyncio
import errno
import os
import select
import socket
from contextlib import suppress

from trunkline.checks.local_cause import require_unreserved
from trunkline.checks.target import family_of
from trunkline.checks.time_limit import note_connection, note_wait
from trunkline.errors import CannotProbe

REPEAT_SHARE = 1 / 3
"""The share of the timeout after which a check repeats a first packet that has no reply."""

AMPLE_TIMEOUT = 2.0
"""A timeout of this many seconds leaves time for the SYN that the kernel repeats."""


async def open_socket(
    address: str, port: int, seconds: float, source: str | None = None, window: int | None = None
) -> socket.socket:
    """A connected socket, which the caller has to close. Raises OSError if the first attempt that ends has failed.

    `seconds` is the time limit that the caller applies. `source` is the local address; None lets the system select it.
    `window` is the size of the receive buffer in bytes; None lets the system adapt it.
    """
    attempts = _Attempts(address, port, source, window)
    timer = None
    connected = None
    try:
        attempts.begin()
        if seconds < AMPLE_TIMEOUT:
            timer = asyncio.get_running_loop().call_later(seconds * REPEAT_SHARE, attempts.repeat)
        note_wait(attempts.is_unanswered)
        ended = await attempts.first_ended
        if error := ended.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(error, os.strerror(error))
        note_connection()
        connected = ended
        return connected
    finally:
        if timer:
            timer.cancel()
        attempts.end(keep=connected)


class _Attempts:
    """The attempts to open one connection. They need no tasks, because thousands of checks may hang at once."""

    def __init__(self, address: str, port: int, source: str | None, window: int | None) -> None:
        self._loop = asyncio.get_running_loop()
        self._address = address
        self._port = port
        self._source = source
        self._window = window
        self._sockets: list[socket.socket] = []
        self.first_ended: asyncio.Future[socket.socket] = self._loop.create_future()

    def begin(self) -> None:
        tcp = socket.socket(family_of(self._address), socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        try:
            require_unreserved(tcp.fileno())
            if self._window:
                tcp.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, self._window)
            if self._source:
                tcp.bind((self._source, 0))
            error = tcp.connect_ex((self._address, self._port))
            if error not in (0, errno.EINPROGRESS):
                raise OSError(error, os.strerror(error))
            self._loop.add_writer(tcp.fileno(), self._note_end, tcp)
        except BaseException:
            tcp.close()
            raise
        self._sockets.append(tcp)

    def repeat(self) -> None:
        with suppress(OSError, CannotProbe):  # without a free descriptor or port, the first attempt decides alone
            self.begin()

    def is_unanswered(self) -> bool:
        """Whether all attempts still wait. It asks the kernel, because the event loop may not have looked yet."""
        if self.first_ended.done():
            return False
        poll = select.poll()
        for tcp in self._sockets:
            poll.register(tcp, select.POLLOUT)
        return not poll.poll(0)

    def end(self, keep: socket.socket | None) -> None:
        for tcp in self._sockets:
            self._loop.remove_writer(tcp.fileno())
            if tcp is not keep:
                tcp.close()

    def _note_end(self, tcp: socket.socket) -> None:
        if not self.first_ended.done():
            self.first_ended.set_result(tcp)
