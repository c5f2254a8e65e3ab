"""Measures all servers in each round, one after the other, so that other load on the machine affects all of them."""

from collections.abc import Callable, Mapping, Sequence

from compare.load import Blast, Load, blast
from compare.servers.server import Server
from compare.workload import QUERY_TYPES, Files

Rounds = dict[str, dict[str, list[Blast]]]
"""By server and query type, one window for each round."""


def run_rounds(
    servers: Sequence[Server],
    files: Mapping[int, Mapping[str, Files]],
    *,
    rounds: int,
    seconds: float,
    core: int,
    log: Callable[[str], None],
) -> Rounds:
    """Measures running servers, of which the first is the echo; `files` are by number of names."""
    windows: Rounds = {server.name: {query_type: [] for query_type in server.query_types} for server in servers}
    for number in range(1, rounds + 1):
        log(f"round {number} of {rounds}")
        for query_type in QUERY_TYPES:
            for server in servers:
                if query_type in server.query_types:
                    load = Load(seconds, core=core, check_answers=server.has_answers)
                    questions = files[server.workload.names][query_type]
                    windows[server.name][query_type].append(blast(server.port, questions, load, server.pids))
    return windows
