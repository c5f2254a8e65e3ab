"""Jobs on the line table: what is requested, how far it is, and the result."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from secrets import token_hex
from typing import Literal

from pydantic import TypeAdapter

from trunkline.documents.line import CustomLine
from trunkline.errors import NotFound
from trunkline.lines.table_diff import LineTableDiff
from trunkline.results.line_table import FileComparison, Progress, State

Kind = Literal["import", "remove", "compose", "diff", "agreement"]

MAX_FINISHED_JOBS = 20
"""Finished jobs that stay listed."""

EXIT_NO_RESULT = os.EX_IOERR
"""Exit code of a worker process that could not write its result."""


@dataclass(frozen=True, slots=True)
class JobRequest:
    """What to do with the line table.

    - `import` adds the layer `name`, read from the file `path`. `file` is the name that the user gave the file, and
      `sha256` its hash. `format` is detected if it is empty. `line` is the line of a plain list of networks. `only`
      lists the fields to import; empty means all.
    - `remove` removes the layer `name`.
    - `compose` builds the table again from the same layers.
    - `diff` compares the tables `old` and `new`: embedded, current or previous.
    - `agreement` compares a file with the current table.

    `dry_run` only reports what would change; `force` accepts a table that the guards refuse. `custom_lines` are the
    operators' lines, `used_lines` the lines that access domains use: differences are reported for these. `by`, `why`
    and `at` (seconds since the epoch) are stored with the table. `follows` is the number of the table that the request
    was made for; None if it does not matter.
    """

    kind: Kind
    name: str = ""
    path: str = ""
    file: str = ""
    sha256: str = ""
    format: str = ""
    line: str = ""
    only: tuple[str, ...] = ()
    dry_run: bool = False
    force: bool = False
    old: str = ""
    new: str = ""
    by: str = ""
    why: str = ""
    at: float = 0.0
    custom_lines: tuple[CustomLine, ...] = ()
    used_lines: tuple[str, ...] = ()
    follows: int | None = None


@dataclass(frozen=True, slots=True)
class JobResult:
    """The result of a job.

    `generation` is the number of the new table, if there is one that may be used. `violations` say why the guards
    refuse the table; `notices` are only information. `format` is the detected format of the file, and `rows` its
    number of rows. `error` says why the job could not be done. `waits` is true if other nodes use the table first.
    """

    generation: int | None = None
    version: str = ""
    format: str = ""
    rows: int = 0
    violations: tuple[str, ...] = ()
    notices: tuple[str, ...] = ()
    diff: LineTableDiff | None = None
    comparison: FileComparison | None = None
    error: str = ""
    waits: bool = False


REQUEST_JSON: TypeAdapter[JobRequest] = TypeAdapter(JobRequest)
RESULT_JSON: TypeAdapter[JobResult] = TypeAdapter(JobResult)


@dataclass(frozen=True, slots=True)
class Job:
    """A job and its state. Times are seconds since the epoch.

    The state `refused` means that the guards refused the table. With `failed`, `error` has the cause.
    """

    id: str
    request: JobRequest
    state: State = "running"
    progress: Progress = field(default_factory=Progress)
    result: JobResult | None = None
    error: str = ""
    started: float = 0.0
    finished: float | None = None


class Jobs:
    """The running job and the last finished ones, by id."""

    def __init__(self) -> None:
        self._jobs: dict[str, Job] = {}

    def start(self, request: JobRequest) -> Job:
        """Adds a running job, and removes the oldest finished ones above the limit."""
        finished = [job.id for job in self._jobs.values() if job.finished is not None]
        excess = max(0, len(self._jobs) + 1 - MAX_FINISHED_JOBS)
        for job_id in finished[:excess]:
            del self._jobs[job_id]
        job = Job(token_hex(8), request, started=time.time())
        self._jobs[job.id] = job
        return job

    def set_progress(self, job_id: str, progress: Progress) -> None:
        """Records how far a running job is."""
        self._jobs[job_id] = replace(self._jobs[job_id], progress=progress)

    def finish(self, job_id: str, state: State, result: JobResult | None = None, error: str = "") -> None:
        """Records the end of a job."""
        job = self._jobs[job_id]
        self._jobs[job_id] = replace(job, state=state, result=result, error=error, finished=time.time())

    def find(self, job_id: str) -> Job:
        """The job with this id; raises NotFound."""
        if job_id not in self._jobs:
            raise NotFound(f"there is no line table job {job_id}; a restart of the node clears the list")
        return self._jobs[job_id]

    def __iter__(self) -> Iterator[Job]:
        """The jobs, the newest first."""
        return reversed(self._jobs.values())


def check_layer_name(name: str) -> str:
    """Returns the name if a layer may have it; raises ValueError with the reason."""
    if not re.fullmatch(r"[A-Za-z0-9_-]{1,40}", name) or not name.strip("-_"):
        raise ValueError("a layer's name consists of letters, digits, - and _, at most 40 of them")
    if name.lower() in ("special", "supernets", "own", "embedded", "current", "previous"):
        raise ValueError(f"{name} is reserved and cannot be replaced")
    return name
