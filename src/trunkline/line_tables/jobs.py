"""Jobs on the line table: their requests, their progress and their results."""

import os
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from secrets import token_hex
from typing import Any, Literal

from pydantic import TypeAdapter

from trunkline.documents.line import CustomLine
from trunkline.errors import NotFound
from trunkline.lines.table_diff import LineTableDiff
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import FileComparison, Progress, State

Kind = Literal["import", "remove", "compose", "divide", "diff", "agreement"]

MAX_FINISHED_JOBS = 20
"""The most finished jobs that stay listed."""

EXIT_NO_RESULT = os.EX_IOERR
"""Exit code of a worker process that could not write its result."""


@dataclass(frozen=True, slots=True)
class JobRequest:
    """What to do with the line table. `kind` is one of:

    - `import` adds the layer `name`, which is read from the file `path`.
    - `remove` removes the layer `name`.
    - `compose` builds the table again from the same layers.
    - `divide` adds the states of `countries`.
    - `diff` compares the tables `old` and `new`.
    - `agreement` compares the file `path` with the current table.
    """

    kind: Kind
    name: str = ""
    path: str = ""
    file: str = ""
    """The name that the user gave the file."""
    sha256: str = ""
    """The hash of the file."""
    format: str = ""
    """The format of the file. If it is empty, the format is detected."""
    line: str = ""
    """For a plain list of networks, the line that they belong to."""
    only: tuple[str, ...] = ()
    """The fields to import. Empty means all fields."""
    countries: tuple[str, ...] = ()
    """ISO 3166-1 codes, in upper case."""
    dry_run: bool = False
    """Whether to report what would change, without changing it."""
    force: bool = False
    """Whether to accept a table that the checks in lines/guards.py refuse."""
    old: str = ""
    """The first table to compare: "embedded", "current" or "previous"."""
    new: str = ""
    """The second table to compare, named like `old`."""
    by: str = ""
    """Who requested the job. It is stored with the table, as are `why` and `at`."""
    why: str = ""
    at: float = 0.0
    """When the job was requested, in seconds since the epoch."""
    custom_lines: tuple[CustomLine, ...] = ()
    """The lines that operators have defined."""
    used_lines: tuple[str, ...] = ()
    """The lines that access domains use. Differences are reported for these lines."""
    follows: int | None = None
    """The number of the table that must be in use when the job starts; None accepts any table."""


@dataclass(frozen=True, slots=True)
class JobResult:
    """The result of a job."""

    generation: int | None = None
    """The number of the new table; None if the job made no table that may be used."""
    version: str = ""
    format: str = ""
    """The detected format of the file."""
    rows: int = 0
    """The number of rows in the file."""
    violations: tuple[str, ...] = ()
    """Why the checks in lines/guards.py refuse the table."""
    notices: tuple[str, ...] = ()
    """Remarks that do not prevent the use of the table."""
    diff: LineTableDiff | None = None
    comparison: FileComparison | None = None
    error: str = ""
    """Why the job could not be done, in English."""
    error_reason: dict[str, Any] | None = None
    """The error as JSON. After an upgrade, the worker may have codes that the running node does not know."""
    waits: bool = False
    """Whether this node starts to use the new table only after other nodes use it."""


REQUEST_JSON: TypeAdapter[JobRequest] = TypeAdapter(JobRequest)
RESULT_JSON: TypeAdapter[JobResult] = TypeAdapter(JobResult)


@dataclass(frozen=True, slots=True)
class Job:
    """A job and its state. Times are seconds since the epoch.

    The state `refused` means that the checks in lines/guards.py refused the table. In the state `failed`, `error` has
    the cause.
    """

    id: str
    request: JobRequest
    state: State = "running"
    progress: Progress = field(default_factory=Progress)
    result: JobResult | None = None
    error: Reason | None = None
    started: float = 0.0
    finished: float | None = None


class Jobs:
    """The running job and the last finished ones, by id."""

    def __init__(self) -> None:
        self._jobs: dict[str, Job] = {}

    def start(self, request: JobRequest) -> Job:
        """Adds a running job. Removes the oldest finished jobs if the list would otherwise exceed its limit."""
        finished = [job.id for job in self._jobs.values() if job.finished is not None]
        excess = max(0, len(self._jobs) + 1 - MAX_FINISHED_JOBS)
        for job_id in finished[:excess]:
            del self._jobs[job_id]
        job = Job(token_hex(8), request, started=time.time())
        self._jobs[job.id] = job
        return job

    def set_progress(self, job_id: str, progress: Progress) -> None:
        """Records the progress of a running job."""
        self._jobs[job_id] = replace(self._jobs[job_id], progress=progress)

    def finish(self, job_id: str, state: State, result: JobResult | None = None, error: Reason | None = None) -> None:
        """Records the end of a job."""
        job = self._jobs[job_id]
        self._jobs[job_id] = replace(job, state=state, result=result, error=error, finished=time.time())

    def find(self, job_id: str) -> Job:
        """The job with this id; raises NotFound."""
        if job_id not in self._jobs:
            raise NotFound(Reason("job_not_found", id=job_id))
        return self._jobs[job_id]

    def __iter__(self) -> Iterator[Job]:
        """The jobs, the newest first."""
        return reversed(self._jobs.values())


def check_layer_name(name: str) -> str:
    """Returns the name if it is a valid name for a layer. Otherwise raises ValueError with the reason."""
    if not re.fullmatch(r"[A-Za-z0-9_-]{1,40}", name) or not name.strip("-_"):
        raise ValueError(Reason("layer_name_invalid"))
    if name.lower() in ("special", "supernets", "own", "embedded", "current", "previous"):
        raise ValueError(Reason("layer_name_reserved", name=name))
    return name
