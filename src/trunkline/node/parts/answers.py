"""The part of a node that turns documents, health and demand into answers, and saves them."""

from collections.abc import Callable, Collection

from trunkline.documents.config import Config
from trunkline.node.answers.doubt_loop import DoubtLoop
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.answers.publish_loop import PublishLoop
from trunkline.node.answers.publisher import Publisher
from trunkline.node.answers.restart_state import RestartState
from trunkline.node.answers.revisions import Revisions
from trunkline.node.parts.common import Common
from trunkline.node.parts.monitoring import Monitoring
from trunkline.node.parts.storage import Storage
from trunkline.node.parts.traffic import Traffic
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import BRAKE
from trunkline.snapshot.braking import hold_of
from trunkline.snapshot.server_options import ServerIdentity
from trunkline.snapshot.state import EngineState


class Answers:
    """`on_update` is called right after each update of the engine. For `log_update`, see `Publisher`."""

    def __init__(
        self,
        common: Common,
        storage: Storage,
        monitoring: Monitoring,
        traffic: Traffic,
        identity: ServerIdentity,
        *,
        takes_over: bool,
        on_update: Callable[[EngineUpdate], None],
        log_update: Callable[[EngineUpdate], None],
    ) -> None:
        self._problems = common.problems
        self._observers = common.observers
        self._documents = storage.documents
        self._on_update = on_update
        table = common.line_tables.current.table
        self.publisher = Publisher(
            common.engine, table, self._engine_updated, identity, self._record, log_update, common.observers
        )
        """Compiles the answers and sends them to the engine."""
        self.restart_state = RestartState(
            common.snapshot_file,
            self.publisher,
            monitoring.checks,
            monitoring.hosts,
            traffic.agreement,
            common.line_tables,
            common.problems,
            common.owns_state_folder,
        )
        """Saves and loads the state that the next process needs to continue."""
        self.publishing = PublishLoop(
            self.publisher,
            storage.staged,
            monitoring.checks,
            monitoring.hosts,
            traffic.agreement,
            self.restart_state.file,
            common.problems,
            common.change_feed,
            self._ask_for_active_members,
            takes_over=takes_over,
        )
        """Decides when to publish."""
        self.doubting = DoubtLoop(self.publisher, self.publishing, monitoring.checks)
        """Shortens the TTLs of servers in doubt."""
        self.revisions = Revisions(
            storage.documents, storage.staged, self.publisher, self.publishing, common.change_feed
        )
        """Waits until this node has a revision, or answers from it."""

    def state(self) -> EngineState:
        """What the engine answers with; empty before the first publication."""
        return self.publisher.published

    def config(self) -> Config:
        """The documents of that state."""
        return self.publisher.compiled.config

    async def _ask_for_active_members(self) -> None:
        """Meets the other nodes at a start. If they know of no failover, the snapshot answers until the documents are
        published, which may have to wait for a health check."""
        await self._documents.meet_others()
        has_failover = any(change.is_failover for change in self._documents.unwritten.lasting)
        if not has_failover and self.restart_state.is_snapshot_usable(self._documents.config.revision):
            self.publishing.answer_from_disk()

    async def _record(self, after: EngineState, addresses: Collection[str]) -> None:
        await self.restart_state.record(after, addresses)

    def _engine_updated(self, update: EngineUpdate) -> None:
        with self._observers.guard("saved_answers"):
            self.restart_state.note_published()
        with self._observers.guard("status_news"):
            self._note_brake()
            self.publishing.touch(update)
        self._on_update(update)

    def _note_brake(self) -> None:
        if held := hold_of(self.state()):
            self._problems.report(BRAKE, Reason("brake_holds", cause=held.reason), log_update=False)
        else:
            self._problems.clear(BRAKE)
