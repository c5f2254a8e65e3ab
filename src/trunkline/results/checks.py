"""Locations and the results of their last checks, as the API returns them."""

from dataclasses import dataclass
from enum import StrEnum


@dataclass(frozen=True)
class CheckedTask:
    """The last results of one health check at one location, the oldest first.

    If the address is a flattened host name, `ip` says which of its IP addresses was checked.
    """

    address: str
    monitor: str
    port: int | None
    place: str
    checks: tuple[Check, ...]
    ip: str | None = None


@dataclass(frozen=True)
class Check:
    """One check: its time, its latency, and the state of the task after it.

    `at` is in seconds since the epoch. `latency` is in seconds, or None if there was no response. `failed` says
    whether this check failed.
    """

    at: float
    latency: float | None
    state: TaskState
    failed: bool = False


class TaskState(StrEnum):
    """`alert`: the address is down. `no_data`: there is no result yet."""

    OK = "ok"
    ALERT = "alert"
    NO_DATA = "no_data"


@dataclass(frozen=True)
class LocationStatus:
    """A location from which health checks run.

    `here`    whether this node runs checks from the location
    `tasks`   the number of its health checks
    `heard`   the time of its last contact, in seconds since the epoch
    `silent`  whether it has checks but no current report
    `node`    whether any node runs checks from the location
    `lines`   the lines that it is on, except `default`
    `address` the IP address from which its agent reports to this node; empty if none is known
    """

    name: str
    city: str
    carrier: str
    remark: str
    here: bool
    tasks: int
    heard: float | None
    silent: bool
    node: bool = False
    lines: tuple[str, ...] = ()
    address: str = ""


@dataclass(frozen=True)
class AcceptedReports:
    """How many reports were accepted (`taken`), and how many were ignored. A report is ignored if its check is not
    assigned to the location now."""

    taken: int
    ignored: int
