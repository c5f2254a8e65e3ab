"""A running node: documents and health reports in, snapshots out to the engine.

    store ──► StoreSession ──► StoreFollower ──► stored ──┐
      ▲                                                   ├──► PublishLoop ──► engine, and the snapshot on disk
      │                     checks, agents ──► verdicts ──┘         │
      └───────────────────── loops that derive state ◄──────────────┘

A report has the result of health checks at one location. A verdict combines the reports of all locations.

A node has three configurations, which are the same once a change is complete. `stored` is the newest in the store.
`allowed` is what a staged rollout lets this node use. `answering` is what the engine answers with.

StoreSession and PublishLoop do not wait for each other: without a store, the node continues to check and to answer with
the last documents that it knows.

After a start, a new snapshot is published when every monitored address has been checked once. Until then the engine
answers from the last snapshot, provided that it was saved to disk together with the state of the health checks.
"""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from pathlib import Path

from trunkline.alerts.attempt import Send, send
from trunkline.checks.host_query import Resolve
from trunkline.checks.lookup_scheduler import resolve_nothing
from trunkline.checks.prober import Prober
from trunkline.checks.scheduler import MAX_CONCURRENT_CHECKS
from trunkline.documents.config import Config
from trunkline.documents.staged import applies_later
from trunkline.engine import Engine
from trunkline.errors import NotReady
from trunkline.impact.problems.lost_pages import LostPages
from trunkline.line_tables.tables import LineTables
from trunkline.lines.table import LineTable
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.answers.publish_loop import Phase
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.cluster import Alone, Cluster
from trunkline.node.folder_token import FolderToken
from trunkline.node.loops.loop import Loop, Trigger
from trunkline.node.loops.runner import LoopRunner
from trunkline.node.loops.writer import DerivedWriter
from trunkline.node.monitoring.own_hosts import with_full_ttls
from trunkline.node.network import Network
from trunkline.node.parts.alerting import Alerting
from trunkline.node.parts.all_loops import all_loops
from trunkline.node.parts.answers import Answers
from trunkline.node.parts.common import Common
from trunkline.node.parts.monitoring import Monitoring
from trunkline.node.parts.storage import Storage
from trunkline.node.parts.traffic import Traffic
from trunkline.node.parts.watches import Watches
from trunkline.node.problems import NodeProblem, Problems
from trunkline.node.query_log import write_query_log
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.node.storage.store_session import SYSTEM_USER
from trunkline.node.store_follower import StoreFollower
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason, several
from trunkline.results.problem_types import NOT_PUBLISHED, ROLLOUT
from trunkline.runtime.observers import Observers
from trunkline.runtime.supervise import restart_on_error
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.state import EngineState
from trunkline.store.contract import Edit, Store


class Node:
    """Connects the parts in `node.parts` and runs them. Use it only in the event loop's thread.

    saved         the file of the last snapshot; the node keeps its other files next to it
    takes_over    this process replaces an old process that still answers, and so must not start without the store
    is_answering  the engine already answers from the saved snapshot, and that snapshot is up to date
    is_restored   the store comes from a backup
    resolve       looks up flattened hosts; IP addresses that `network` does not allow are ignored
    """

    def __init__(
        self,
        open_store: Callable[[], Awaitable[Store]],
        engine: Engine,
        line_tables: LineTables,
        prober: Prober,
        saved: Path,
        network: Network,
        place: str = "here",
        checks_at_once: int = MAX_CONCURRENT_CHECKS,
        identity: ServerIdentity = NO_IDENTITY,
        *,
        takes_over: bool = False,
        is_answering: bool = False,
        is_restored: bool = False,
        send_alert: Send = send,
        resolve: Resolve = resolve_nothing,
        folder_token: FolderToken | None = None,
    ) -> None:
        self.place = place
        """The name of this node, which is also the name of its location."""
        self.network = network
        """Where this node listens, and how it reaches other machines."""
        self.cluster: Cluster = Alone()
        """The other nodes; see `join`."""
        self.copied_drains: Mapping[tuple[str, float], float] = {}
        """The drains that all secondary servers have, by address and start: when one was last found to lack it."""
        self.state_folder = saved.parent
        """The folder with the files of this node."""
        self.folder_token = folder_token or FolderToken()
        """The token in that folder."""
        self.problems = Problems(self._problem_changed, self.send_status)
        """The parts of this node that do not work now."""
        self.problem_lister = ProblemLister()
        """Ranks the problems of this node together with those of servers; see `problem_sources`."""
        self.change_feed = ChangeFeed()
        """Wakes the tasks that wait for new documents, answers or problems."""
        self.engine = engine
        """Answers the queries."""
        self.line_tables = line_tables
        """The line tables on disk."""
        self.prober = prober
        """Checks a server once."""
        self._answers_from_start = is_answering
        self._observers = Observers()

        self._common = common = Common(
            place,
            network,
            engine,
            line_tables,
            self.problems,
            self.change_feed,
            self._observers,
            snapshot_file=saved,
            cluster=lambda: self.cluster,
            owns_state_folder=self._owns_state_folder,
        )
        self.storage = Storage(common, open_store, follower=lambda: self._follower)
        self.monitoring = Monitoring(
            common,
            prober,
            checks_at_once,
            resolve,
            on_report=self._report_received,
            on_resolved=self._publish_soon,
            answer=self._answer_in_calm,
            is_own_limit=self._is_own_limit,
        )
        self.traffic = Traffic(
            common, self.storage, self.monitoring, published=self._engine_state, on_agreed=self._publish_soon
        )
        inputs = common, self.storage, self.monitoring, self.traffic
        self.answers = Answers(
            *inputs, identity, takes_over=takes_over, on_update=self._engine_updated, log_update=self._log_update
        )
        self.watches = Watches(*inputs, self.answers, prober, is_restored=is_restored)
        self.alerting = Alerting(
            *inputs,
            self.answers,
            self.watches,
            send_alert,
            self.problem_lister,
            lambda: self.problem_sources,
            takes_over=takes_over,
            is_restored=is_restored,
        )

        writer = DerivedWriter(self.storage.documents, self.storage.staged, self.storage.writing, self.write)
        self.loops = LoopRunner(writer.write, self.problems, common.cluster, self.monitoring.checks.now)
        """Runs the loops that derive state."""
        self.loops.add(*self._all_loops())
        store_tasks = self._observers.watched("event_log", self.alerting.reporter.keep), self._run_loops_with_store
        self._follower: StoreFollower = StoreFollower(
            common, self.storage, self.traffic, self.answers, self.watches, self.loops, store_tasks
        )
        """Passes new documents on to the other parts, and saves the state before the store closes."""

    def _all_loops(self) -> Sequence[Loop]:
        return all_loops(
            self._common, self.storage, self.monitoring, self.traffic, self.answers, self.watches, self.alerting
        )

    def join(self, cluster: Cluster) -> None:
        """Makes this node one of several. Call it before `run`.

        The cluster is no argument of the constructor, because it describes this node to the others and so needs it.
        """
        self.cluster = cluster

    async def run(self) -> None:
        """Runs until cancelled. Raises StoreUnreadable if there is neither a store nor a saved state to start with."""
        self.answers.restart_state.load(is_answering=self._answers_from_start)
        if self._answers_from_start:
            self.answers.publishing.answer_from_disk()
        watched = self._observers.watched
        services: dict[str, Callable[[], Awaitable[None]]] = {
            "the loops that derive state": self.loops.run,
            "the delivery of alerts": watched("delivery", self.alerting.delivery.run),
            "the watch of the clocks": self.alerting.reporter.clocks.run,
            "the lookups of hosts": self.monitoring.hosts.scheduler.run,
            "the query log": partial(write_query_log, self.engine, self.watches.sampling.examine),
            "the short TTLs": watched("short_ttls", self.answers.doubting.run),
            "the saving of the state": self.answers.restart_state.file.save_loop,
            "the sampling for charts": watched("charts", self.traffic.recorder.run),
            "the sampling of query rates": watched("query_rates", self.traffic.recorder.run_meter),
        }
        async with self.monitoring.checks.scheduler.running():
            background = [asyncio.create_task(restart_on_error(run, name)) for name, run in services.items()]
            publishing = asyncio.create_task(self.answers.publishing.run())
            following = asyncio.create_task(self.storage.documents.run())
            try:
                await asyncio.wait({publishing, following}, return_when=asyncio.FIRST_COMPLETED)
            finally:
                await _cancel(following)  # `publishing` still has to publish the last writes
                await _cancel(publishing, *background)
                if self._owns_state_folder() and not self._follower.saved_at_close:
                    await self.answers.restart_state.file.flush()
        for task in (publishing, following):
            if not task.cancelled():
                task.result()

    # The state of the node

    @property
    def stored(self) -> Config:
        """The newest documents in the store."""
        return self.storage.config()

    @property
    def allowed(self) -> Config:
        """The documents that this node may answer with: `stored`, unless other nodes have to apply it first."""
        return self.storage.staged.config if self.storage.staged.has_documents else self.stored

    @property
    def answering(self) -> Config:
        """The documents that the engine answers with; empty before the first publication."""
        return self.answers.config()

    @property
    def must_wait(self) -> bool:
        """Whether other nodes apply changes before this one."""
        return self.cluster.first_nodes is not None and applies_later(self.stored, self.place)

    @property
    def store(self) -> Store:
        """The open store; raises StoreUnreadable if there is none, or its documents have not been read yet."""
        return self.storage.documents.store

    @property
    def ready(self) -> bool:
        """Whether the engine answers queries."""
        return self.answers.publishing.ready

    @property
    def stale(self) -> bool:
        """Whether answers may use outdated documents or health."""
        return self.ready and (self.answers.publishing.phase is not Phase.CURRENT or self.storage.documents.has_failed)

    @property
    def because(self) -> str:
        """The state of the node as an English sentence."""
        return str(self.reason)

    @property
    def reason(self) -> Reason:
        """The state of the node: first how it answers, then its problems.

        Problems of delegations are left out, because their cause is outside the node and there may be many.
        """
        problems = self.problems.present
        reasons = [self.answers.publishing.reason, self.storage.documents.handover]
        if not any(problem.type is ROLLOUT for problem in problems):
            reasons.append(self.storage.staged.reason)
        reasons.extend(problem.reason for problem in problems if not problem.zone)
        return several([reason for reason in reasons if reason])

    @property
    def problem_sources(self) -> ProblemSources:
        """The present input for the list of problems. Any thread may read it."""
        return ProblemSources(
            published=self.answers.state(),
            config=self.stored,
            not_ready=None if self.ready else self.answers.publishing.reason,
            node_problems=self.problems.present,
            overloads=self.watches.overload.present,
            flapping=self.flapping,
            senders=self.watches.overload.main_senders,
            open_incidents=self.alerting.incidents.open,
            lost_pages=self.lost_pages,
            guard=partial(self._observers.guard, "problem_list"),
        )

    @property
    def lost_pages(self) -> LostPages:
        """The users who have no page, although the checks of their server pass."""
        return self.watches.page_report.lost

    @property
    def flapping(self) -> Mapping[str, Flaps]:
        """The addresses that are flapping, by name."""
        return self.alerting.reporter.flapping

    @property
    def failure(self) -> Reason | None:
        """The internal error that prevents this node from publishing its documents, line table or health."""
        reasons = (problem.reason for problem in self.problems.present if problem.type is NOT_PUBLISHED)
        return self.answers.publishing.failure or next(reasons, None)

    @property
    def published(self) -> EngineState:
        """What the engine answers with; raises NotReady before the first publication."""
        if not self.answers.publishing.published:
            raise NotReady(self.reason)
        return self.answers.state()

    @property
    def table(self) -> LineTable:
        """The line table in use, without custom lines."""
        return self.answers.publisher.table

    # Called by the higher layers

    async def write(self, edits: Sequence[Edit], reason: str, by: str = SYSTEM_USER) -> int:
        """Writes documents without validating them. Returns the new revision as soon as `stored` includes the write.
        The caller must hold the lock `storage.writing`."""
        revision = await self.storage.documents.write_unchecked(edits, reason, by)
        await self.answers.revisions.wait_for(revision, published=False)
        return revision

    def note_copied_drains(self, copied: Mapping[tuple[str, float], float]) -> None:
        """Replaces `copied_drains`."""
        self.copied_drains = copied

    def review_documents(self) -> None:
        """Publishes the newest documents if the nodes that have to apply them first have done so."""
        if self.storage.staged.review():
            self.change_feed.notify_soon()
            self.answers.publishing.wake()

    def send_status(self) -> None:
        """Sends the status of this node to the others at once."""
        self.change_feed.notify_soon(frozenset())

    # Callbacks. A part knows only those that were made before it, and reaches later ones through these methods.

    async def _run_loops_with_store(self, store: Store) -> None:
        await self.loops.run(with_store=True)

    def _owns_state_folder(self) -> bool:
        return not self.storage.documents.is_used_elsewhere

    def _engine_state(self) -> EngineState:
        return self.answers.state()

    def _report_received(self) -> None:
        self.answers.publishing.report_received()
        self.answers.doubting.report_received()

    def _is_own_limit(self, address: str, now: float) -> bool:
        return self.watches.shared_names.gives_way(address, now)

    def _answer_in_calm(self, query: bytes, client: str) -> bytes | None:
        """The engine's response as if no server were in doubt."""
        response = self.engine.answer(query, client, tcp=True)
        publisher = self.answers.publisher
        return response and with_full_ttls(response, publisher.short_ttls.present, publisher.compiled.snapshot)

    def _publish_soon(self) -> None:
        self.answers.publishing.wake()

    def _engine_updated(self, update: EngineUpdate) -> None:
        with self._observers.guard("query_counts"):
            self.traffic.queries.meter.note_published(self.answers.state())
        self.watches.active_members.note_recompiled(update.keys)
        self.loops.wake(Trigger.PUBLICATION)

    def _log_update(self, update: EngineUpdate) -> None:
        self.alerting.reporter.take(update)

    def _problem_changed(self, problem: NodeProblem, exists: bool) -> None:
        with self._observers.guard("problem_alerts"):
            self.alerting.problem_changed(problem, exists)
        self.answers.publishing.status_changed.set()
        self.change_feed.notify_soon(frozenset())


async def _cancel(*tasks: asyncio.Task[None]) -> None:
    """Cancels the tasks and waits until they have ended."""
    for task in tasks:
        task.cancel()
    await asyncio.wait(tasks)
