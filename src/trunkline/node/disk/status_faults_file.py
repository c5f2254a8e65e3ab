"""Saves the unexpected statuses, so that a restart does not turn a failed site into one that never worked."""

from __future__ import annotations

import json
from pathlib import Path

from trunkline.health.observation import Task
from trunkline.health.web.status_faults import StatusesByTask
from trunkline.health.web.unexpected_status import UnexpectedStatus
from trunkline.node.disk.journal import write_whole
from trunkline.runtime.logs import log

STATUS_FAULTS = "unexpected-statuses.json"
"""The name of the file in the state folder."""


def write_status_faults(path: Path, faults: StatusesByTask) -> None:
    """Replaces the file. Blocks."""
    rows = [{"task": task, **found._asdict()} for task, statuses in faults.items() for found in statuses]
    try:
        write_whole(path, json.dumps(rows).encode())
    except OSError as error:
        log.warning(f"{path} cannot be saved, so a restart may forget sites that fail with a 4xx status: {error}")


def read_status_faults(path: Path) -> StatusesByTask:
    """Empty if the file is missing or damaged. Blocks."""
    faults: dict[Task, list[UnexpectedStatus]] = {}
    try:
        for row in json.loads(path.read_bytes()):
            task = Task(*row["task"])
            flags = {name: bool(row[name]) for name in ("can_follow", "is_expired_copy", "is_failure")}
            found = UnexpectedStatus(task.monitor, int(row["status"]), tuple(map(str, row["locations"])), **flags)
            faults.setdefault(task, []).append(found)
    except FileNotFoundError:
        pass
    except (OSError, ValueError, KeyError, TypeError) as error:
        log.warning(f"{path} cannot be read, so only new checks show which sites fail with a 4xx status: {error!r}")
        return {}
    return faults
