"""Collects state from the parts of a node for the next process. At a start, hands the saved state back to the parts."""

from collections.abc import Callable, Collection
from dataclasses import replace
from pathlib import Path

from trunkline.health.report_delay import MANY_TASKS
from trunkline.line_tables.tables import LineTables
from trunkline.node.answers.publisher import Publisher
from trunkline.node.answers.saved_state import SavedState, TokenUses
from trunkline.node.answers.state_file import StateFile
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.problems import Problems
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.snapshot.snapshot import Snapshot
from trunkline.snapshot.state import EngineState


class RestartState:
    """The snapshot, the state of health checks and lookups, the agreed demand, what the brake holds, the TTLs of
    answers, and the last uses of tokens.

    `path` is the file of the snapshot. Nothing is written while `may_write` returns False.
    """

    def __init__(
        self,
        path: Path,
        publisher: Publisher,
        checks: HealthChecks,
        hosts: HostLookups,
        agreement: Agreement,
        line_tables: LineTables,
        problems: Problems,
        may_write: Callable[[], bool],
    ) -> None:
        self.file = StateFile(
            path, self._collect, may_write, problems, lambda: len(checks.health.reports) >= MANY_TASKS
        )
        self.token_uses = TokenUses()
        self._publisher = publisher
        self._checks = checks
        self._hosts = hosts
        self._agreement = agreement
        self._line_tables = line_tables
        self._newest = publisher.compiled.snapshot, SavedState(0, {})
        """The snapshot and the state to save. They are one tuple, so that the saving thread reads a matching pair."""

    def load(self, *, is_answering: bool) -> None:
        """Reads the state of the last process, and loads its snapshot unless the engine already answers with it."""
        self.file.load(self._publisher.engine, is_loaded=is_answering)
        state = self.file.state
        if state is None:
            return
        self._checks.load(state.tallies, state.reports)
        self._hosts.load(state.hosts)
        self._agreement.take(state.agreed)
        self.token_uses.load(state.token_uses)
        self._publisher.hold(state.held)
        self._publisher.former_ttls.load(state.ttls)

    def is_snapshot_usable(self, revision: int) -> bool:
        """Whether the saved snapshot may answer while the documents of that revision are being read.

        A snapshot of an older revision is not usable, because it would undo writes that were acknowledged. The
        exception is when no state of the health checks is saved: then only the snapshot can answer.
        """
        state = self.file.state
        if state is None:
            return True
        return self.file.is_current and state.revision == revision and state.table == self._table_number()

    async def record(self, after: EngineState, addresses: Collection[str]) -> None:
        """Saves a change of the documents, or of the verdicts on these addresses, at once."""
        self._set_newest(after)  # a save from now on must contain it
        snapshot, state = self._newest
        tallies, reports = self._checks.state_of(addresses)
        state = replace(state, tallies=tallies, reports=reports, table=self._table_number())
        await self.file.record(snapshot, state, addresses)

    def note_published(self) -> None:
        """Called after each update of the engine. The new state is saved soon afterwards."""
        recorded, _ = self._newest
        if recorded is not self._publisher.compiled.snapshot:
            self.file.unrecorded.set()
        self._set_newest(self._publisher.published)
        self.file.due.set()

    def _set_newest(self, answers: EngineState) -> None:
        config = answers.config
        state = SavedState(config.revision, {}, held=answers.held, asks_first=config.shares_active_members)
        self._newest = answers.compiled.snapshot, state

    def _collect(self) -> tuple[Snapshot, SavedState]:
        """The snapshot and the state to save. Called in a thread."""
        snapshot, state = self._newest
        state = replace(
            state,
            tallies=self._checks.scheduler.tallies,
            reports=self._checks.health.reports_of_others(self._checks.location),
            table=self._table_number(),
            token_uses=self.token_uses.saved,
            hosts=tuple(self._hosts.news()),
            agreed=self._agreement.newest,
            ttls=self._publisher.former_ttls.saved(),
        )
        return snapshot, state

    def _table_number(self) -> int | None:
        """The number of the published line table; None while `line_tables` has not yet recorded it as current."""
        current = self._line_tables.current
        return current.number if current.table is self._publisher.table else None
