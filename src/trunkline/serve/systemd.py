"""Finds out whether systemd or a terminal started this process, and reports the status to systemd (sd_notify(3))."""

import os
import socket
import time
from collections.abc import MutableMapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self
lazy import asyncio


@dataclass(frozen=True, slots=True)
class Systemd:
    """The service manager that started this process."""

    address: str = ""
    """Its notification socket; empty if there is none."""
    watchdog_timeout: float | None = None
    """The seconds that it waits for a keep-alive message; None if it expects none."""

    @classmethod
    def of(cls, environment: MutableMapping[str, str]) -> Self:
        """The service manager that the environment describes.

        Removes WATCHDOG_PID from the environment. After a hot upgrade, the new process would otherwise inherit the old
        process's id, and conclude that it is not watched.
        """
        address = environment.get("NOTIFY_SOCKET", "")
        if not address.startswith(("/", "@")):  # a vsock address (for virtual machines), not a Unix socket
            address = ""
        pid = str(os.getpid())
        is_watched = environment.pop("WATCHDOG_PID", pid) == pid
        microseconds = environment.get("WATCHDOG_USEC", "")
        timeout = int(microseconds) / 1e6 if is_watched and microseconds.isdecimal() else None
        return cls(address, timeout)

    def notify(self, **variables: object) -> None:
        """Sends all variables in one datagram. Never blocks and ignores errors: DNS answers matter more."""
        if not self.address:
            return
        lines = "\n".join(f"{name}={_on_one_line(value)}" for name, value in variables.items())
        is_abstract = self.address.startswith("@")
        path = "\0" + self.address[1:] if is_abstract else self.address
        with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as connection:
            connection.setblocking(False)
            connection.sendto(lines.encode(), path)

    def notify_reloading(self) -> None:
        """Reports that a reload has begun. READY=1 ends it."""
        self.notify(RELOADING=1, MONOTONIC_USEC=time.monotonic_ns() // 1000)

    async def run_watchdog(self) -> None:
        """Sends a keep-alive message twice per timeout, as long as the event loop runs."""
        while self.address and self.watchdog_timeout:
            self.notify(WATCHDOG=1)
            await asyncio.sleep(self.watchdog_timeout / 2)


def has_terminal() -> bool:
    """Whether this process belongs to a terminal, which sends SIGHUP when it is closed."""
    try:
        os.close(os.open(Path("/dev/tty"), os.O_RDONLY | os.O_NOCTTY))
    except OSError:
        return False
    return True


def _on_one_line(value: object) -> str:
    return " ".join(str(value).split())
