"""Saves the results of shared names that have a fault, so that a restart neither forgets it nor repeats its alert."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import astuple
from pathlib import Path
from typing import Any, NamedTuple

from trunkline.health.certificate_flaws import flaws_in
from trunkline.health.name_faults import Grade, NameResult
from trunkline.health.observation import Task
from trunkline.health.shared_names import NameCheck
from trunkline.node.disk.journal import write_whole
from trunkline.reasons.reason import Reason, read_reason
from trunkline.runtime.logs import log

NAME_FAULTS = "shared-names.json"
"""The name of the file in the state folder."""


class SavedFaults(NamedTuple):
    """`since` has the start of each problem by its code, in seconds since the epoch."""

    results: Mapping[NameCheck, NameResult]
    since: Mapping[str, float]


def write_name_faults(path: Path, saved: SavedFaults) -> None:
    """Replaces the file. Blocks."""
    rows = [
        {**check._asdict(), **result._asdict(), "task": astuple(check.task), "at": None}
        for check, result in saved.results.items()
    ]
    try:
        write_whole(path, json.dumps({"results": rows, "since": saved.since}, default=Reason.as_json).encode())
    except OSError as error:
        log.warning(f"{path} cannot be saved, so a restart may repeat alerts about shared names: {error}")


def read_name_faults(path: Path) -> SavedFaults:
    """Empty if the file is missing or damaged. Blocks."""
    try:
        body = json.loads(path.read_bytes())
        since = {code: float(at) for code, at in body["since"].items()}
        return SavedFaults(dict(map(_read_row, body["results"])), since)
    except FileNotFoundError:
        pass
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        log.warning(f"{path} cannot be read, so alerts about shared names may be repeated: {error!r}")
    return SavedFaults({}, {})


def _read_row(row: Mapping[str, Any]) -> tuple[NameCheck, NameResult]:
    check = NameCheck(row["name"], row["domain"], Task(*row["task"]))
    failure = row["failure"] if isinstance(row["failure"], int) else read_reason(row["failure"], "")
    flaws = tuple(flaw for body in row["flaws"] for flaw in flaws_in(read_reason(body, "")))
    return check, NameResult(Grade(row["grade"]), failure, flaws, bool(row["is_trusted"]))
