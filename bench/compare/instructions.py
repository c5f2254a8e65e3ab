"""Counts user-mode instructions per query with valgrind. Other load on the machine does not affect them."""

from collections.abc import Iterable, Mapping
from pathlib import Path

from compare.load import Load, blast
from compare.servers.server import Server
from compare.workload import Files

LOAD = Load(seconds=5.0, warm_up=0.001, rate=4_000)
"""A low rate, so that most queries are answered singly and not in batches that share the cost of a system call."""

CACHEGRIND = ("valgrind", "-q", "--tool=cachegrind", "--cache-sim=no", "--trace-children=yes")


def instructions(server: Server, files: Mapping[str, Files], query_types: Iterable[str]) -> dict[str, float]:
    """For each type of query: the instructions of a run with load less those of a run without, divided by the queries.

    Python's hash seed is fixed, so that start and stop need the same number in both runs. The server must be prepared.
    """
    idle, _ = _run(server, None)
    counted = {query_type: _run(server, files[query_type]) for query_type in query_types}
    return {query_type: (total - idle) / answered for query_type, (total, answered) in counted.items()}


def _run(server: Server, files: Files | None) -> tuple[int, int]:
    """The instructions of a whole run, and the number of answers."""
    for old in _outputs(server):
        old.unlink()
    fixed = ["env", "PYTHONHASHSEED=0"]
    try:
        server.start(None, under=[*fixed, *CACHEGRIND, f"--cachegrind-out-file={server.folder}/cachegrind.%p"])
        window = blast(server.port, files, LOAD) if files else None
    finally:
        server.stop()
    total = sum(map(executed_instructions, _outputs(server)))
    answered = window.sent - window.lost if window else 0
    return total, answered


def _outputs(server: Server) -> list[Path]:
    return [*server.folder.glob("cachegrind.*")]


def executed_instructions(output: Path) -> int:
    """Instructions executed by one process (`Ir`)."""
    return next(int(line.split()[1]) for line in output.read_text().splitlines() if line.startswith("summary:"))
