"""Locations and the results of their last checks, as the API returns them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


@dataclass(frozen=True)
class CheckedTask:
    """The last results of one health check at one location, the oldest first. `ip` is the checked IP address of a
    flattened address."""

    address: str
    monitor: str
    port: int | None
    place: str
    checks: tuple[Check, ...]
    ip: str | None = None


@dataclass(frozen=True)
class Check:
    """One check: its time, its latency, and the state of the task after it.

    `at` is in seconds since the epoch. `latency` is in seconds, or None if there was no response.
    """

    at: float
    latency: float | None
    state: TaskState


class TaskState(StrEnum):
    """`alert`: the address is down. `no_data`: there is no result yet."""

    OK = "ok"
    ALERT = "alert"
    NO_DATA = "no_data"


@dataclass(frozen=True)
class LocationStatus:
    """A location from which health checks run.

    `tasks` is the number of its health checks. `heard` is the time of its last contact, in seconds since the epoch.
    `here` is true if this node checks from the location, and `node` if any node does. `silent` is true if the location
    has checks but no current report. `lines` are the lines that it is on, except `default`.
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


@dataclass(frozen=True)
class AcceptedReports:
    """How many reports were accepted, and how many ignored because the location does not run that check now."""

    taken: int
    ignored: int
