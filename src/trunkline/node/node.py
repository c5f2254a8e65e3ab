"""A running node: documents and health reports in, snapshots out to the engine.

    store ──► StoreSession ──► config ───┐
                                         ├──► PublishLoop ──► engine, and the snapshot on disk
    checks, agents ──► reports ──► verdicts

A report has the result of health checks at one location. A verdict combines the reports of all locations.

StoreSession and PublishLoop do not wait for each other: without a store, the node continues to check and to answer with
the last documents that it knows.

After a start, a new snapshot is published when every monitored address has been checked once. Until then the last
snapshot answers, if it is on disk with the state of the health checks.
"""

from __future__ import annotations

import asyncio
import platform
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path

from trunkline.alerts.attempt import Send, send
from trunkline.alerts.compose import Situation
from trunkline.alerts.delivery import Delivery
from trunkline.documents.document import Document
from trunkline.documents.staged import applies_later
from trunkline.engine import Engine
from trunkline.errors import NotFound, Problem, StoreUnreadable
from trunkline.health.availability import tasks_of
from trunkline.health.by_line import lines_of_location
from trunkline.health.observation import Report
from trunkline.line_tables.tables import LineTables
from trunkline.lines.table import LineTable
from trunkline.node.blind_spot_watch import BlindSpotWatch
from trunkline.node.by_line import LocationLines, Rankings
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.check_problems import CheckProblems
from trunkline.node.documents_file import DOCUMENTS, DocumentsFile
from trunkline.node.event_log import EventLog
from trunkline.node.health_checks import HealthChecks
from trunkline.node.node_status import NodeStatus
from trunkline.node.overload import LostQueryWatch, OverloadWatch
from trunkline.node.own_changes import OwnChanges
from trunkline.node.problems import NodeProblem, Problems
from trunkline.node.publish_loop import PublishLoop
from trunkline.node.publisher import EngineUpdate, Publisher
from trunkline.node.query_log import write_query_log
from trunkline.node.saved_state import SavedState, TokenUses
from trunkline.node.series_recorder import SERIES, SeriesRecorder
from trunkline.node.staged_documents import StagedDocuments
from trunkline.node.state_file import HealthChange, StateFile
from trunkline.node.store_session import StoreSession, config_reusing
from trunkline.node.upkeep import Upkeep
from trunkline.node.write_lock import WriteLock
from trunkline.probes.prober import Prober
from trunkline.probes.scheduler import AT_ONCE
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incident
from trunkline.results.checks import TaskState
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.snapshot.incidents import find_incidents
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.snapshot import Snapshot
from trunkline.steering.brake import Frozen
from trunkline.store.contract import Store


class Node(NodeStatus):
    """Runs the loops of a node. Use it only in the event loop's thread.

    `config` holds the newest documents, `publisher.compiled.config` those that the engine answers with. `because`
    describes the state of the node; `status_changed` is set each time that this or `problems` changes. Hold the lock
    `writing` to write documents.

    known_addresses are those from which other name servers accept NOTIFY and zone transfers; empty: any.

    saved        the file of the last snapshot; the node keeps its other files next to it
    place        the name of this location
    takes_over   this process takes over from one that still answers, so it must not start without the store
    answering    the engine already answers with the last snapshot, which is current
    is_restored  its store is from a backup
    """

    def __init__(
        self,
        open_store: Callable[[], Awaitable[Store]],
        engine: Engine,
        line_tables: LineTables,
        prober: Prober,
        saved: Path,
        place: str = "here",
        checks_at_once: int = AT_ONCE,
        identity: ServerIdentity = NO_IDENTITY,
        *,
        takes_over: bool = False,
        answering: bool = False,
        is_restored: bool = False,
        send_alert: Send = send,
    ) -> None:
        self.engine = engine
        self.line_tables = line_tables
        self.place = place
        self.send_alert = send_alert
        self.problems = Problems(self._problem_changed)
        self.publisher = Publisher(engine, line_tables.current.table, self._engine_updated, identity, self._record)
        self.dns: tuple[tuple[str, int], ...] = ()
        self.known_addresses: Sequence[str] = ()
        self.writing = WriteLock(self.problems)
        self.unreadable_by_others: Callable[[Iterable[Document]], Sequence[Problem]] = lambda documents: ()
        """Finds what nodes of older releases could not read of these objects. Replication sets it."""
        self._answering = answering
        self._saved_last = False
        self._opened: Store | None = None
        self._newest = self.publisher.compiled.snapshot, SavedState(0, {})
        self.documents = StoreSession(
            open_store, DocumentsFile(saved.with_name(DOCUMENTS), self.problems), self, self.problems
        )
        self._state_file = StateFile(saved, self._state, lambda: not self.documents.is_used_elsewhere, self.problems)
        self._checks = HealthChecks(prober, place, lambda: self._loop.report_came(), checks_at_once)
        self.health = self._checks.health
        self.scheduler = self._checks.scheduler
        self.report_listeners = self._checks.listeners
        self.recorder = SeriesRecorder(
            engine,
            lambda: self.publisher.published,
            self.health.recent,
            saved.with_name(SERIES),
            lambda: not self.documents.is_used_elsewhere,
        )
        self.token_uses = TokenUses()
        self._check_problems = CheckProblems(self.problems, self.scheduler)
        self.blind_spots = BlindSpotWatch(
            self.problems,
            self.health,
            lambda: self.publisher.compiled.config,
            place,
            self._check_problems.has_fault,
            self._checks.now,
        )
        self.overload = OverloadWatch(self.problems, self.recorder.meter, lambda: self.publisher.published)
        self._changes = ChangeFeed()
        self.staged = StagedDocuments(place)
        self._loop = PublishLoop(
            self.publisher,
            self.staged,
            self._checks,
            self._state_file,
            self.problems,
            self._changes,
            takes_over=takes_over,
        )
        self.status_changed = self._loop.status_changed
        self._delivery = Delivery(self._note_delivered, send=send_alert)
        name = platform.node() if place == "here" else place
        situation = Situation(incidents=self._incidents, overloads=self.overload.overloads, is_reached=self._is_reached)
        self._event_log = EventLog(self._delivery, lambda: self.config, self.problems, node=name, situation=situation)
        self._upkeep = Upkeep(self, lacks_writes=is_restored)
        self._own_changes = OwnChanges(self)
        self.location_lines = LocationLines(self, self._own_changes.store)
        self.rankings = Rankings(self, self.health, self._own_changes.store)
        self.documents.loops = self._event_log.keep, *self._upkeep.loops

    async def run(self) -> None:
        """Runs until cancelled. Raises StoreUnreadable if there is neither a store nor a saved state to start with."""
        self._load_state()
        async with self.scheduler.running():
            background = [
                asyncio.create_task(restart_on_error(loop, loop.__qualname__)) for loop in self._background_loops()
            ]
            publishing = asyncio.create_task(self._loop.run())
            following = asyncio.create_task(self.documents.run())
            try:
                await asyncio.wait({publishing, following}, return_when=asyncio.FIRST_COMPLETED)
            finally:
                await _end(following)  # `publishing` still has to publish the last writes
                await _end(publishing, *background)
                if not (self._saved_last or self.documents.is_used_elsewhere):
                    await self._state_file.flush()
        for task in (publishing, following):
            if not task.cancelled():
                task.result()

    @asynccontextmanager
    async def handing_over(self) -> AsyncIterator[None]:
        """Saves the snapshot and closes the store for the time of the context, so that another process can use them.

        The node continues to answer. Hold `writing` so that writes wait and are not refused.
        """
        async with self.documents.released():
            yield

    async def use_table(self, table: LineTable) -> None:
        """Publishes another line table, and returns when it is in use. Raises NotReady before the first publication."""
        await self._loop.use_table(table)

    def review_documents(self) -> None:
        """Publishes the newest documents if the nodes that have to apply them first have done so."""
        if self.staged.review():
            self._changes.notify_soon()
            self._loop.wake()

    def take_reports(self, reports: Iterable[Report], *, pass_on: bool = True) -> None:
        """Adds reports of health checks at other locations. With `pass_on`, `report_listeners` receive them too."""
        self._checks.take(reports, pass_on=pass_on)

    def link_alerts_to(self, console_url: str) -> None:
        """Sets the URL of this node's console, for alerts while the settings have none."""
        self._event_log.alerts.console_url = console_url

    # Called by replication

    @property
    def alerted(self) -> float:
        """The time of the last event that this node sent an alert for, in seconds since the epoch."""
        return self._event_log.alerts.last

    def share_alerts(self, is_sender: Callable[[], bool]) -> None:
        """Sends alerts about addresses and pools only while `is_sender()`: one of several nodes sends them for all."""
        self._event_log.alerts.is_sender = is_sender

    def share_clock(self, earliest: Callable[[], float | None]) -> None:
        """See OverrideEnds."""
        self._own_changes.override_ends.earliest = earliest

    def release_alerts(self, after: float) -> None:
        """Sends the alerts that were left to another node, for events after its last alert."""
        self._event_log.alerts.release(after)

    def send_status(self) -> None:
        """Sends the status of this node to the others at once."""
        self._changes.notify_soon(frozenset())

    def publish_all(self) -> None:
        """Replaces the whole content of the engine."""
        self._loop.publish_all()

    # Called by StoreSession; see Follower

    @property
    def needs_store(self) -> bool:
        """See PublishLoop.needs_store."""
        return self._loop.needs_store

    def can_answer_without_documents(self) -> bool:
        """Answers with the last snapshot, if there is one. Nothing is checked then."""
        return self._loop.answer_from_disk()

    async def store_opened(self, store: Store) -> None:
        """Answers with the last snapshot until the documents are read, unless the store has newer documents.

        An older snapshot would undo writes that were acknowledged. It is still used if no state of the health checks
        is saved, because nothing else can answer then.
        """
        state = self._state_file.state
        self._saved_last = False
        self._opened = store
        current = await store.revision(), self._table_number()
        self._upkeep.lacks_writes |= state is not None and state.revision > current[0]
        if state is None or (self._state_file.is_current and (state.revision, state.table) == current):
            self._loop.answer_from_disk()
        if not self.ready:
            self._loop.reason = Reason("store_being_read")

    async def documents_changed(self) -> None:
        """See Follower."""
        if not self.staged.has_documents and applies_later(self.config, self.place):
            await self._restore_answered_documents()
        await self.staged.announce(self.config)
        self.staged.take(self.config, self.documents.written)
        if not self.staged.has_documents:
            self._loop.answer_from_disk()
        await self._changes.notify()
        self._own_changes.documents_changed()
        self._upkeep.documents_changed()
        self._loop.wake()

    async def before_close(self) -> None:
        """Publishes and saves all acknowledged writes, so that the next start can answer with them at once."""
        await self._loop.finish()
        if self._loop.published:
            self._state_file.due.set()  # with the current state of the checks
        await self._state_file.flush(always=True)
        await self.recorder.save(always=True)
        self._saved_last = True
        self.status_changed.set()

    # The state on disk

    def _load_state(self) -> None:
        """Reads the last snapshot and the state of the health checks. The engine begins to answer with it later, unless
        it already does. What the brake held (the limit on how many answers may change at once) stays held."""
        self._state_file.load(self.engine, is_loaded=self._answering)
        if state := self._state_file.state:
            self._checks.load(state.tallies, state.reports)
            self.token_uses.load(state.token_uses)
            self.publisher.hold(held := state.held)
            if held:
                log.warning(f"the brake holds as before: {held.reason}; `trunkline brake release` applies the changes")
        if self._answering:
            self._loop.answer_from_disk()

    async def _restore_answered_documents(self) -> None:
        """Reads the documents that the last process answered with: newer ones may have to wait for other nodes."""
        state = self._state_file.state
        store = self._opened
        if not (state and store and 0 < state.revision <= self.config.revision):
            return
        try:
            contents = await store.read_at(state.revision)
        except (NotFound, StoreUnreadable) as error:
            log.warning(f"the configuration of revision {state.revision} cannot be read: {error}")
            return
        self.staged.begin(await asyncio.to_thread(config_reusing, contents, self.config))

    async def _record(self, change: HealthChange) -> None:
        self._note_newest(change.after, change.held)  # a save before the publication must already contain it
        await self._state_file.record(change, *self._checks.state_of(change.names))

    def _note_newest(self, snapshot: Snapshot, held: Frozen | None) -> None:
        """Sets the state to save from now on. It is a single value because a thread may read it at any time."""
        self._newest = snapshot, SavedState(self.publisher.compiled.config.revision, {}, held=held)

    def _state(self) -> tuple[Snapshot, SavedState]:
        """The state to save; called in a thread."""
        snapshot, state = self._newest
        return snapshot, replace(
            state,
            tallies=self.scheduler.tallies,
            reports=self.health.reports_of_others(self.place),
            table=self._table_number(),
            token_uses=self.token_uses.saved,
        )

    def _table_number(self) -> int | None:
        """The number of the line table in use; None while `line_tables` does not have it as the current one yet."""
        current = self.line_tables.current
        return current.number if current.table is self.table else None

    # Callbacks

    def _engine_updated(self, update: EngineUpdate) -> None:
        self._note_newest(self.publisher.compiled.snapshot, self.publisher.held)
        self._state_file.due.set()
        self._loop.touch(update)
        self._event_log.take(update)
        self._own_changes.domains_recompiled(update.keys)

    def _incidents(self) -> Sequence[Incident]:
        published = self.publisher.published
        return find_incidents(published.compiled, published.availability, {})

    def _is_reached(self, name: str, line: str) -> bool:
        """Whether a location on the line has a current, successful result for the address."""
        config = self.publisher.compiled.config
        tasks = tasks_of(config.addresses[name], config) if name in config.addresses else ()
        reports = (report for task in tasks for report, counts in self.health.reports_on(task, time.time()) if counts)
        return any(
            report.state is TaskState.OK and line in lines_of_location(report.place, config) for report in reports
        )

    async def _note_delivered(self, what: DeliveryResult) -> None:
        self._event_log.delivered(what, time.time())

    def _problem_changed(self, problem: NodeProblem, exists: bool) -> None:
        self._event_log.node_problem(problem, exists)
        self.status_changed.set()
        self._changes.notify_soon(frozenset())

    def _background_loops(self) -> Sequence[Callable[[], Awaitable[None]]]:
        """The loops that run next to publishing and the store."""
        own = self._own_changes
        return (
            self._delivery.run,
            self._check_problems.watch,
            self.blind_spots.run,
            self.overload.run,
            LostQueryWatch(self.problems, self.engine).run,
            self._log_queries,
            self._state_file.save_loop,
            self.recorder.run,
            self.recorder.run_meter,
            own.store_active_members,
            own.end_overrides,
            self.location_lines.run,
            self.rankings.run,
            own.start_maintenance,
        )

    async def _log_queries(self) -> None:
        await write_query_log(self.engine)


async def _end(*tasks: asyncio.Task[None]) -> None:
    for task in tasks:
        task.cancel()
    await asyncio.wait(tasks)
