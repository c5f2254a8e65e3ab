"""Changes of the line table. The node runs them as jobs, which the client starts and then polls until they end."""

import re
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from trunkline.client.http import HttpConnection, Json
from trunkline.errors import LayerRefused
from trunkline.reasons.reason import Reason, text
from trunkline.results.line_table import MAX_FILE_BYTES, JobStatus

POLL_INTERVAL = 0.2
"""Seconds between two requests for the progress of a job."""

CHUNK_BYTES = 1 << 20
"""Bytes of a file that are read and sent at a time."""

EMBEDDED = ("asn", "country", "western_us")
"""Layers that come with the package. A file that is imported under one of these names replaces the built-in layer."""

Progress = Callable[[str, int, int], None]
"""Called with the current step, the amount done and the total; both numbers are 0 if they are unknown."""


def import_file(http: HttpConnection, path: Path, query: dict[str, Json], progress: Progress) -> JobStatus:
    """Imports a file as a layer of the line table; returns the job's result. Raises LayerRefused."""
    job = _upload(http, "/v1/line_table/layers", path, query, progress)
    return _wait_for_job(http, job, progress)


def compare_file(http: HttpConnection, path: Path, query: dict[str, Json], progress: Progress) -> JobStatus:
    """Compares a file with the line table; returns the job's result. Raises LayerRefused."""
    job = _upload(http, "/v1/line_table/agreement", path, query, progress)
    return _wait_for_job(http, job, progress)


def run_job(http: HttpConnection, method: str, path: str, query: dict[str, Json], progress: Progress) -> JobStatus:
    """Runs a job that needs no file; returns its result. Raises LayerRefused."""
    job = http.read(JobStatus, method, f"/v1/line_table/{path}", query)
    return _wait_for_job(http, job, progress)


def layer_name(file: Path) -> str:
    """The default name of a file's layer: `ip2region.xdb` gives `ip2region`.

    The default name is never that of a built-in layer, which the file would replace: `asn.mmdb` gives `asn-file`.
    """
    stem = re.sub(r"[^A-Za-z0-9_-]", "-", file.stem)
    name = stem.strip("-")[:40] or "imported"
    return f"{name}-file" if name in EMBEDDED else name


def check_size(name: str, size: int) -> None:
    """Raises LayerRefused if nodes do not accept a file of this size."""
    if size > MAX_FILE_BYTES:
        raise LayerRefused(name, Reason("upload_too_large", gib=MAX_FILE_BYTES >> 30))


def _upload(http: HttpConnection, path: str, file: Path, query: dict[str, Json], progress: Progress) -> JobStatus:
    check_size(file.name, file.stat().st_size)
    return http.read(JobStatus, "POST", path, {"file": file.name, **query}, content=_chunks(file, progress))


def _chunks(file: Path, progress: Progress) -> Iterator[bytes]:
    size = file.stat().st_size
    sent = 0
    with file.open("rb") as content:
        while chunk := content.read(CHUNK_BYTES):
            sent += len(chunk)
            progress("sending", sent, size)
            yield chunk


def _wait_for_job(http: HttpConnection, job: JobStatus, progress: Progress) -> JobStatus:
    while job.state == "running":
        progress(job.progress.step, job.progress.done, job.progress.of)
        time.sleep(POLL_INTERVAL)
        job = http.read(JobStatus, "GET", f"/v1/line_table/acts/{job.id}")
    if job.state == "failed":
        raise LayerRefused(job.error_reason or text(job.error))
    return job
