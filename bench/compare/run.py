"""Runs a whole comparison: prepare and start servers, check answers, measure load and changes, count instructions."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

from compare.change import FLIPS, changes
from compare.correctness import SAMPLE, Correctness, check_answers
from compare.instructions import instructions
from compare.process import cores
from compare.publish import publish_alone
from compare.results import Figures, Results
from compare.rounds import run_rounds
from compare.servers.alone import EngineAlone
from compare.servers.debian import NotInstalled, install
from compare.servers.gdnsd import Gdnsd
from compare.servers.server import START_TIMEOUT, NotServing, Server
from compare.servers.trunkline import Trunkline
from compare.workload import NETWORKS, QUERY_TYPES, QUESTIONS, Files, Workload, write_questions

VALGRIND_FACTOR = 50
"""How much longer a start takes under valgrind."""


@dataclass(frozen=True, slots=True)
class Scale:
    """The size of a comparison: names, rounds and their duration in seconds, networks, queries of each type, how many
    of these are checked without load, and changes."""

    names: int
    rounds: int = 5
    seconds: float = 2.0
    networks: int = NETWORKS
    questions: int = QUESTIONS
    sample: int = SAMPLE
    flips: int = FLIPS


@dataclass
class Comparison:
    """One run in a temporary folder; `log` receives progress messages. All servers are stopped at the end."""

    scale: Scale
    folder: Path
    log: Callable[[str], None] = lambda message: None
    left_out: dict[str, str] = field(default_factory=dict)

    def run(self, kinds: Iterable[type[Server]], *, count: bool = True) -> Results:
        """The echo must be the first of the kinds. With `count` it also counts instructions, which takes minutes."""
        server_core, load_core = cores()
        with ExitStack() as stack:
            servers = [*map(self._create, self._installed(kinds))]
            start_up: dict[str, float] = {}
            for server in servers:
                stack.callback(server.stop)
                self.log(f"{server.name}: preparing {server.workload.names:,} names")
                server.prepare()
            for server in servers:
                start_up[server.name] = server.start(server_core)
                server.settle()
                self.log(f"{server.name} is ready after {start_up[server.name]:.2f} s")
            files = self._questions(servers)
            truth = {server.name: self._checked(server) for server in servers}
            scale = self.scale
            rounds = run_rounds(
                servers, files, rounds=scale.rounds, seconds=scale.seconds, core=load_core, log=self.log
            )
            peak = {server.name: server.peak for server in servers}
            changed = {server.name: self._changed(server) for server in servers}
        counted = self._counted(servers, files, start_up) if count else {}
        figures = [
            Figures(
                server.name,
                server.workload.names,
                start_up[server.name],
                server.prepared_in,
                peak[server.name],
                truth[server.name],
                rounds[server.name],
                changed[server.name],
                counted.get(server.name, {}),
            )
            for server in servers
        ]
        return self._results(figures)

    def _results(self, figures: Sequence[Figures]) -> Results:
        scale = self.scale
        return Results(scale.names, scale.networks, scale.rounds, scale.seconds, [*figures], self.left_out)

    def _installed(self, kinds: Iterable[type[Server]]) -> list[type[Server]]:
        return [kind for kind in kinds if self._has(kind.name, kind.packages)]

    def _has(self, measurement: str, packages: Sequence[str]) -> bool:
        try:
            install(packages)
        except NotInstalled as error:
            self.left_out[measurement] = str(error)
        return measurement not in self.left_out

    def _create(self, kind: type[Server]) -> Server:
        names = min(self.scale.names, kind.max_names or self.scale.names)
        return kind(Workload.of(names, self.scale.networks), self.folder / kind.__name__)

    def _questions(self, servers: Iterable[Server]) -> Mapping[int, Mapping[str, Files]]:
        workloads = {server.workload.names: server.workload for server in servers}
        return {names: self._written(workload) for names, workload in workloads.items()}

    def _written(self, workload: Workload) -> Mapping[str, Files]:
        folder = self.folder / f"{workload.names} names"
        folder.mkdir()
        return {
            query_type: write_questions(workload, query_type, folder, self.scale.questions)
            for query_type in QUERY_TYPES
        }

    def _checked(self, server: Server) -> dict[str, Correctness]:
        if not server.has_answers:
            return {}
        self.log(f"{server.name}: checking answers")
        return {
            query_type: check_answers(server.workload, query_type, server.port, self.scale.sample)
            for query_type in server.query_types
        }

    def _changed(self, server: Server) -> dict[str, list[float]]:
        self.log(f"{server.name}: changing an address")
        try:
            durations = changes(server.workload, server.port, server.change_methods(), self.scale.flips)
        except TimeoutError as error:  # keep the other results, which may have taken half an hour
            self.left_out[f"the time until {server.name} answers by a change"] = str(error)
            return {}
        if isinstance(server, Trunkline):
            durations |= publish_alone(server.workload, server.snapshot, self.scale.flips)
        return durations

    def _counted(
        self, servers: Iterable[Server], files: Mapping[int, Mapping[str, Files]], start_up: Mapping[str, float]
    ) -> Mapping[str, dict[str, float]]:
        """Instructions of trunkline's engine alone, and of gdnsd. Their normal processes have been stopped."""
        if not self._has("the count of instructions", ("valgrind",)):
            return {}
        counts: dict[str, dict[str, float]] = {}
        for server in servers:
            if isinstance(server, Trunkline):
                counted: Server = EngineAlone(server.workload, self.folder / "alone", server.snapshot)
            elif type(server) is Gdnsd:
                counted = server
            else:
                continue
            start = start_up[server.name]
            if start * VALGRIND_FACTOR > START_TIMEOUT:
                reason = f"its start takes {start:.0f} s, and about {VALGRIND_FACTOR} times as long under valgrind"
                self.left_out[f"the count of {server.name}'s instructions"] = reason
                continue
            self.log(f"{server.name}: counting instructions")
            try:
                counts[server.name] = instructions(counted, files[server.workload.names], server.query_types)
            except NotServing as error:  # keep the other results
                self.left_out[f"the count of {server.name}'s instructions"] = str(error)
        return counts
