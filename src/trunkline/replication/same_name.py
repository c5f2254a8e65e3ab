"""Finds nodes that run with the same name, such as a virtual machine and its clone. Also checks whether one node can
connect to another."""

import asyncio
from itertools import combinations
from typing import NamedTuple
from urllib.parse import urlsplit

from trunkline.runtime.destinations import is_local

PROCESS_HEADER = "X-Trunkline-Process"
"""The header that identifies the process of the node that sends a request."""

OWN_URL = "own_url"
"""The reason code with which a node refuses a request that it has sent to itself."""

MIN_OVERLAP = 12.0
"""Seconds for which two processes must both have sent messages to count as concurrent. The overlap during a hot upgrade
or a restart is shorter."""

FORGET_AFTER = 60.0
"""Seconds without a message after which a process counts as ended. This is long, because another node relays only one
status for each name, so one of two namesakes may go unmentioned for a while."""

CONNECT_TIMEOUT = 2.0
"""Seconds that a machine has to accept or refuse a connection."""


class _Period(NamedTuple):
    """The monotonic times of the first and the last status of a process."""

    first: float
    last: float

    def overlap(self, other: _Period) -> float:
        """The seconds that both periods have in common."""
        return min(self.last, other.last) - max(self.first, other.first)


class RunningProcesses:
    """When each process sent its status, by the name of its node."""

    def __init__(self) -> None:
        self._periods: dict[str, dict[str, _Period]] = {}

    def note(self, name: str, process: str, at: float) -> None:
        """Adds a message at a monotonic time. `process` is empty if it is unknown."""
        if process:
            periods = self._periods.setdefault(name, {})
            first, last = periods.get(process, (at, at))
            periods[process] = _Period(min(first, at), max(last, at))

    def is_newest(self, name: str, process: str) -> bool:
        """Whether this process sent its first message later than all other processes with that name."""
        periods = self._periods.get(name, {})
        return not process or all(period.first <= periods[process].first for period in periods.values())

    def used_twice(self, now: float) -> tuple[str, ...]:
        """The names that two processes have at the same time."""
        return tuple(sorted(name for name in self._periods if self.concurrent(name, now)))

    def concurrent(self, name: str, now: float) -> tuple[str, ...]:
        """The processes that have run under this name at the same time. Also forgets the processes that have ended."""
        periods = self._periods.get(name, {})
        running = {process: period for process, period in periods.items() if now - period.last < FORGET_AFTER}
        self._periods[name] = running
        processes: set[str] = set()
        for first, second in combinations(running, 2):
            if running[first].overlap(running[second]) >= MIN_OVERLAP:
                processes.update((first, second))
        return tuple(sorted(processes))


def can_connect(from_url: str, to_url: str) -> bool:
    """Whether the node at `from_url` can reach another node at `to_url`.

    False if the two URLs are equal, because the node would reach itself. Also False if `to_url` is a loopback address
    and `from_url` is not, because that loopback address belongs to another machine.
    """
    if not to_url or to_url == from_url:
        return False
    return is_local(from_url) or not is_local(to_url)


def has_tls(url: str) -> bool:
    """Whether connections to a URL are encrypted and verified."""
    return url.lower().startswith("https://")


def may_replace(url: str, new_url: str) -> bool:
    """Whether a node may have moved from one URL to another. No machine moves to loopback, and TLS is not given up."""
    loses_tls = has_tls(url) and not has_tls(new_url)
    return new_url not in ("", url) and not is_local(new_url) and not loses_tls


async def refuses_connections(url: str) -> bool:
    """Whether the machine at this URL refuses connections, which shows that no node listens on the port. False after
    a timeout, because the node may still be running."""
    parts = urlsplit(url)
    default_port = 443 if parts.scheme == "https" else 80
    try:
        async with asyncio.timeout(CONNECT_TIMEOUT):
            _, connection = await asyncio.open_connection(parts.hostname, parts.port or default_port)
    except ConnectionRefusedError:
        return True
    except OSError, ValueError:
        return False
    connection.close()
    return False
