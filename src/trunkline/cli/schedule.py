"""The times of planned maintenance: its options, and how they are printed."""

import os
import time
from collections.abc import Mapping
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from trunkline.cli.options import LATER_EXAMPLES, read_later_time
from trunkline.cli.output import format_time
from trunkline.reasons.reason import Reason
from trunkline.reasons.times import date_of
lazy from trunkline.documents.maintenance import Maintenance
lazy from trunkline.documents.reading.read import read_document
lazy from trunkline.documents.values.time_zones import find_time_zone


class Repeat(StrEnum):
    """How often maintenance repeats."""

    DAILY = "daily"
    WEEKLY = "weekly"


At = Annotated[str | None, typer.Option("--at", help=f"Start later, with --for: {LATER_EXAMPLES}.")]
Repeats = Annotated[Repeat | None, typer.Option("--repeat", help="Start again at the time of day of --at.")]
TimeZone = Annotated[
    str | None,
    typer.Option("--time-zone", help="Time zone of --at and --repeat, such as Asia/Shanghai; default: local time."),
]


def read_schedule(
    fields: Mapping[str, object], at: str, seconds: float, repeat: Repeat | None, time_zone: str | None
) -> Maintenance:
    """The maintenance with these `fields` that starts `at` and lasts `seconds`. Raises a usage error, or
    DocumentError."""
    if repeat and not time_zone:
        time_zone = _local_time_zone()
    zone = find_time_zone(time_zone) if time_zone else None
    if time_zone and zone is None:
        raise typer.BadParameter(str(Reason("unknown_time_zone", name=time_zone)))
    starts = round(read_later_time(at, time.time(), zone))
    body = {**fields, "starts": starts, "ends": starts + seconds}
    if repeat:
        body |= {"repeat": repeat.value, "time_zone": time_zone}
    return read_document(Maintenance, body, lambda path: Maintenance.kind)


def _local_time_zone() -> str:
    """The IANA name of this machine's time zone. Raises a usage error if it has none."""
    setting = os.environ.get("TZ", "").removeprefix(":") or "/etc/localtime"
    if setting.startswith("/"):
        if not Path(setting).exists():  # as on a minimal system, whose local time is then UTC
            return "UTC"
        _, _, setting = str(Path(setting).resolve()).partition("/zoneinfo/")
    if find_time_zone(setting) is None:
        raise typer.BadParameter("the name of this machine's time zone is unknown: add --time-zone, such as UTC")
    return setting


def describe_schedule(maintenance: Maintenance) -> str:
    """The next occurrence, and how it repeats: "from … until …, and every Sunday at 02:00 (Asia/Shanghai)"."""
    starts, ends = maintenance.upcoming
    period = f"from {format_time(starts)} until {format_time(ends)}"
    if not maintenance.repeat:
        return period
    first_start = date_of(maintenance.starts.timestamp(), maintenance.zone)
    day = "day" if maintenance.repeat == "daily" else f"{first_start:%A}"
    return f"{period}, and every {day} at {first_start:%H:%M} ({maintenance.time_zone})"
