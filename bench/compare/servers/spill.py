"""trunkline with spill-over: a complete node, and the engine alone with the answers for a fixed demand."""

from __future__ import annotations

import sys
from collections.abc import Collection, Iterator
from pathlib import Path

from compare import serve_snapshot
from compare.networks import LINES
from compare.queries import ask
from compare.servers.server import QUERY_TIMEOUT, Server
from compare.servers.trunkline import Sections, Trunkline
from compare.workload import Workload, plain_question
from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data
from trunkline.health.demand import Demand
from trunkline.lines.table import LineTable
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.format import encode, whole
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

CAPACITY = 1_000_000
"""Queries per second of each line's address. The load generator sends fewer."""

SPARE_POOL = "spare"


class SpillNode(Trunkline):
    """Every address has a capacity, and all names have a second pool without one."""

    def __init__(self, workload: Workload, folder: Path, *, spill_over: bool) -> None:
        super().__init__(workload, folder)
        self._spill_over = spill_over

    def documents(self) -> Iterator[Sections]:
        """The documents of the comparison with other servers, with capacities."""
        yield {
            "settings": [{"spill_over": self._spill_over}],
            "addresses": [{"name": SPARE_POOL, "endpoint": "192.0.2.1"}],
            "pools": [{"name": SPARE_POOL, "addresses": [SPARE_POOL]}],
        }
        for sections in super().documents():
            for address in sections.get("addresses", ()):
                address["capacity"] = CAPACITY
            for domain in sections.get("access_domains", ()):
                domain["policy"] = "sequence"
                domain["pools"].append(SPARE_POOL)
            yield sections


class SpillEngine(Server):
    """The answers of a node, with a demand that exceeds the capacity by half on the `full_lines`. The node itself would
    follow the load generator's demand instead."""

    name = "trunkline"

    def __init__(self, node: SpillNode, folder: Path, table: LineTable, full_lines: Collection[str] = ()) -> None:
        super().__init__(node.workload, folder)
        self._node = node
        self._table = table
        self._full_lines = full_lines
        self.snapshot = folder / "snapshot.bin"

    def prepare(self) -> None:
        """Compiles the snapshot."""
        config = Config.of(written.document for sections in self._node.documents() for written in read_data(sections))
        state = advance(EngineState.empty(self._table), Inputs(config=config)).state
        rate_of_line = {line: CAPACITY * (1.5 if line in self._full_lines else 0.1) for line in LINES}
        rates = {}
        for key in config.access_domains:
            lines = state.compiled.snapshot.steered[steered_key(key)].plan.lines
            rates[key, lines] = [rate_of_line[line] for line in lines]
        compiled = advance(state, Inputs(demand=Demand(rates))).state.compiled
        self.snapshot.write_bytes(encode(whole(compiled.snapshot)))

    def command(self) -> list[str]:
        """Runs serve_snapshot.py."""
        return [sys.executable, serve_snapshot.__file__, str(self.snapshot), str(self.port)]

    def ready(self) -> bool:
        """Whether the engine answers. Any address will do, because this client may be one that is moved."""
        reply = ask(self.port, plain_question(0), QUERY_TIMEOUT)
        return reply is not None and reply.only is not None
