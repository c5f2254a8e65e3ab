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

from __future__ import annotations

import asyncio
import platform
import time
from collections.abc import Awaitable, Callable, Mapping, Sequence, Set
from functools import partial
from pathlib import Path

from trunkline.alerts.attempt import Send, send
from trunkline.alerts.compose import TeamNews
from trunkline.alerts.delivery import Delivery
from trunkline.checks.host_query import Resolve
from trunkline.checks.lookup_scheduler import resolve_nothing
from trunkline.checks.prober import Prober
from trunkline.checks.scheduler import MAX_CONCURRENT_CHECKS
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Event
from trunkline.documents.staged import applies_later
from trunkline.engine import Engine
from trunkline.errors import NotReady
from trunkline.line_tables.tables import LineTables
from trunkline.lines.table import LineTable
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.cluster import Alone, Cluster
from trunkline.node.disk.documents_file import DOCUMENTS, DocumentsFile
from trunkline.node.disk.journal import last_written
from trunkline.node.disk.name_faults_file import NAME_FAULTS
from trunkline.node.disk.restart_state import RestartState
from trunkline.node.disk.state_file import STATE, HealthChange
from trunkline.node.disk.status_faults_file import STATUS_FAULTS
from trunkline.node.disk.unwritten_file import UNWRITTEN, UnwrittenFile
from trunkline.node.engine_update import EngineUpdate
from trunkline.node.events.alert_situation import live_situation
from trunkline.node.events.incidents import IncidentRecord
from trunkline.node.events.log import EventLog
from trunkline.node.folder_token import FolderToken
from trunkline.node.health_checks import HealthChecks
from trunkline.node.host_lookups import HostLookups
from trunkline.node.loops.active_members import ActiveMembers, SplitMembers
from trunkline.node.loops.alert_watch import AlertWatch
from trunkline.node.loops.blind_spots import BlindSpotWatch
from trunkline.node.loops.check_problems import CheckProblems
from trunkline.node.loops.cookie_secret import CookieRotation
from trunkline.node.loops.disabled_names import DisabledNameWatch
from trunkline.node.loops.disk_space import DiskWatch
from trunkline.node.loops.dnstap_watch import DnstapWatch
from trunkline.node.loops.emptied_zones import EmptiedZones
from trunkline.node.loops.expired_sign_ins import ExpiredSignIns
from trunkline.node.loops.hidden_clients import HiddenClientWatch
from trunkline.node.loops.host_problems import HostProblems
from trunkline.node.loops.installation_id import InstallationId, key_scopes
from trunkline.node.loops.location_lines import LocationLines
from trunkline.node.loops.loop import Loop, Trigger
from trunkline.node.loops.overload import LostQueryWatch, OverloadWatch, lost_queries
from trunkline.node.loops.overrides import MaintenanceStarts, OverrideEnds, SilenceEnds
from trunkline.node.loops.pace import PaceWatch
from trunkline.node.loops.proxy_drops import ProxyDropWatch
from trunkline.node.loops.query_readings import QueryReadings
from trunkline.node.loops.rankings import Rankings
from trunkline.node.loops.retention import Retention
from trunkline.node.loops.runner import LoopRunner
from trunkline.node.loops.sampling import QuerySampling
from trunkline.node.loops.serials import SerialCorrections
from trunkline.node.loops.server_certificates import ServerCertificateWatch
from trunkline.node.loops.shared_names import SharedNameWatch
from trunkline.node.loops.signing_keys import SigningKeys
from trunkline.node.loops.spill_over import DemandSteps, MissingDemandWatch, SpillPreparation, SpillWatch
from trunkline.node.loops.stated_loads import StatedLoads
from trunkline.node.loops.team_alerts import TeamAlerts
from trunkline.node.loops.unexpected_statuses import UnexpectedStatusWatch
from trunkline.node.loops.writer import DerivedWriter
from trunkline.node.name_record import NameRecord
from trunkline.node.network import Network
from trunkline.node.problem_list import ProblemLister, ProblemSources
from trunkline.node.problems import NodeProblem, Problems
from trunkline.node.publish_loop import Phase, PublishLoop
from trunkline.node.publisher import Publisher
from trunkline.node.query_log import write_query_log
from trunkline.node.revisions import Revisions
from trunkline.node.staged_documents import StagedDocuments
from trunkline.node.store_follower import StoreFollower
from trunkline.node.store_session import SYSTEM_USER, StoreSession
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.node.traffic.query_rates import QueryMeter
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.node.traffic.series_recorder import SERIES, SeriesRecorder
from trunkline.node.write_lock import WriteLock
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason, several
from trunkline.results.logs import DeliveryResult
from trunkline.results.problem_types import BRAKE, NOT_PUBLISHED, ROLLOUT
from trunkline.runtime.supervise import restart_on_error
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.state import EngineState
from trunkline.store.contract import Edit, Store
from trunkline.store.watch import Notifier


class Node:
    """Connects the parts of a node and runs them. Use it only in the event loop's thread.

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

        # Documents
        documents_file = DocumentsFile(saved.with_name(DOCUMENTS), self.problems)
        unwritten_file = UnwrittenFile(saved.with_name(UNWRITTEN))
        self.documents = StoreSession(open_store, documents_file, unwritten_file, self.problems)
        """The store and its newest documents."""
        self.writing = WriteLock(self.problems)
        """Hold this lock to write documents."""
        self.staged = StagedDocuments(place)
        """The documents that this node may answer with during a staged rollout."""

        # Health checks and lookups
        self.prober = prober
        self.checks = HealthChecks(prober, place, self._report_received, checks_at_once)
        """Runs the health checks of this location, and takes the reports of the others."""
        self.health = self.checks.health
        """The reports of all locations, and the verdicts that follow from them."""
        self.hosts = HostLookups(
            resolve, engine, place, network.destinations, self._hosts_resolved, self.checks.pass_on
        )
        """The lookups of flattened hosts at all locations, and the resolutions that follow from them."""
        self.checks.on_clock_jump = self.hosts.follow_clock

        # Query counts
        self.demand_news = Notifier()
        """Wakes the tasks that send query counts and the agreed demand to other nodes."""
        meter = QueryMeter(engine, EngineState.empty(line_tables.current.table))
        self.queries = QuerySum(meter, place, lambda: self.stored.nodes, self.demand_news.notify)
        """The queries of the last minute at all nodes."""
        self.agreement = Agreement(self._demand_agreed)
        """The demand from which all nodes compute the shares of spill-over."""

        # Answers
        self.engine = engine
        """Answers the queries."""
        self.line_tables = line_tables
        """The line tables on disk."""
        self.publisher = Publisher(
            engine, line_tables.current.table, self._engine_updated, identity, self._record, self._log_update
        )
        """Compiles the answers and sends them to the engine."""
        self._restart_state = RestartState(
            saved,
            self.publisher,
            self.checks,
            self.hosts,
            self.agreement,
            line_tables,
            self.problems,
            self._owns_state_folder,
        )
        """Saves and loads the state that the next process needs to continue."""
        self.token_uses = self._restart_state.token_uses
        """When each token was last used at this node."""
        self._answers_from_start = is_answering
        self.publishing = PublishLoop(
            self.publisher,
            self.staged,
            self.checks,
            self.hosts,
            self.agreement,
            self._restart_state.file,
            self.problems,
            self.change_feed,
            lambda: self._follower.ask_for_active_members(),
            takes_over=takes_over,
        )
        """Decides when to publish."""
        self.status_changed = self.publishing.status_changed
        """Set each time that `reason` or `problems` changes."""
        self.revisions = Revisions(self.documents, self.staged, self.publisher, self.publishing, self.change_feed)
        """Waits until this node has a revision, or answers from it."""
        self.recorder = SeriesRecorder(
            engine,
            self.queries,
            self._engine_state,
            self.health.recent,
            saved.with_name(SERIES),
            self._owns_state_folder,
        )
        """Samples the counters for charts and query rates."""

        # Loops that derive state
        self.pace = PaceWatch(self.health, lambda: self.answering, self.place, lambda: self.checks.scheduler.lateness)
        self.stated_loads = StatedLoads(
            self.health, lambda: self.answering, lambda: self.hosts.resolutions, self._addresses_changed
        )
        """The utilisation that servers state in their health checks."""
        self.overload = OverloadWatch(self.queries, self._engine_state, lambda: self.stated_loads.overloads)
        """Finds the addresses that get more queries than their capacity."""
        self.location_lines = LocationLines(self.documents, self.publisher, place, network.dns)
        """Finds the lines of locations from their addresses."""
        self.rankings = Rankings(self.publisher, self.health)
        """Orders the members of lists with the policy `fastest`."""
        self.name_record = NameRecord(place, self._engine_state, saved.with_name(NAME_FAULTS), self._owns_state_folder)
        """The faults of shared names and certificates."""
        self.shared_names = SharedNameWatch(prober, self.health, self.name_record, lambda: self.cluster)
        """Asks servers for the names that no monitor asks for."""
        self.status_watch = UnexpectedStatusWatch(
            self.health,
            lambda: self.answering,
            self._addresses_changed,
            saved.with_name(STATUS_FAULTS),
            self._owns_state_folder,
        )
        """Finds checks that pass with an unexpected status."""
        self._disabled_names = DisabledNameWatch(lambda: self.answering)
        self.hidden_clients = HiddenClientWatch(engine.queries_by_line, self._engine_state)
        """Finds out whether the node sees the addresses of resolvers."""
        sample_readers = (self._disabled_names, self.overload.senders, self.hidden_clients)
        self._sampling = QuerySampling(engine, lambda: self.answering, sample_readers)
        self._active_members = ActiveMembers(self.publisher, self.documents)
        self._serials = SerialCorrections(self.documents, lacks_writes=is_restored)
        writer = DerivedWriter(self.documents, self.staged, self.writing, self.write)
        self.loops = LoopRunner(writer.write, self.problems, lambda: self.cluster, self.checks.now)
        """Runs the loops that derive state."""
        self.alert_watch = AlertWatch(lambda: self.stored, self.state_folder)
        """Knows the channels that fail."""
        self.disk_watch = DiskWatch(self.state_folder)
        """Knows the free space on the disk."""

        # Alerts and logs
        self.send_alert = send_alert
        """Sends one alert to one contact."""
        self._delivery = Delivery(
            self._note_delivered,
            send=send_alert,
            attempted=self.alert_watch.note,
            key_scopes=lambda: key_scopes(self.stored),
        )
        """Sends alerts, and repeats failed attempts."""
        name = platform.node() if place == "here" else place
        situation = live_situation(self.publisher, self.checks, self.queries, self.overload, self.name_record.faults)
        last_ran = None if is_restored else last_written(saved, saved.with_name(STATE), saved.with_name(SERIES))
        self.incidents = IncidentRecord(
            self.checks.counted_reports, last_ran, lambda: self.queries.read().counts, takes_over=takes_over
        )
        """Who had no service because of failures, and for how long."""
        self._event_log = EventLog(
            self._delivery,
            lambda: self.stored,
            self.problems,
            node=name,
            situation=situation,
            is_sender=lambda: self.cluster.is_responsible(),
            console_url=network.console_url,
            incidents=self.incidents,
            is_restored=is_restored,
        )
        """Turns changes of health, answers and problems into alerts and log entries."""
        self.alerts = self._event_log.alerts
        """Decides whether this node sends an alert, or leaves it to another node."""
        self.alerts.on_alert = self._delivery.note_change
        self.cover_absence = self._event_log.cover_absence
        """Takes another node's word for the time in which this one did not run."""
        self.is_waking = self._event_log.is_waking
        self.remind = self._event_log.remind
        """Sends the weekly reminder."""
        self._event_log.on_flapping = self._addresses_changed
        self.loops.add(*self._all_loops())

        # What follows the store
        self._follower = StoreFollower(
            self.documents,
            self.staged,
            self.publishing,
            self._restart_state,
            self.recorder,
            self.loops,
            self._serials,
            self.change_feed,
            place,
        )
        """Passes new documents on to the other parts, and saves the state before the store closes."""
        self.documents.follower = self._follower
        self.documents.tasks = self._event_log.keep, self._run_loops_with_store

    def _all_loops(self) -> Sequence[Loop]:
        """The loops that derive state. `serve.assembly` adds those that belong to a higher layer."""
        check_problems = CheckProblems(self.checks.scheduler)
        return (
            self._active_members,
            SplitMembers(self.documents, lambda: self.publishing.published_since),
            OverrideEnds(self.documents),
            SilenceEnds(self.documents),
            MaintenanceStarts(self.documents),
            self.location_lines,
            self.rankings,
            SigningKeys(self.documents),
            EmptiedZones(self.documents),
            self._serials,
            CookieRotation(self.documents),
            InstallationId(self.documents),
            Retention(self.documents, self._event_log.expiry_time),
            ExpiredSignIns(self.documents),
            check_problems,
            self.pace,
            HostProblems(self.hosts),
            BlindSpotWatch(
                self.health,
                lambda: self.answering,
                self.place,
                check_problems.has_fault,
                self._locations_silent,
                self.location_lines.last_addresses,
            ),
            self.shared_names,
            ServerCertificateWatch(self.health, self.name_record),
            self.status_watch,
            self.stated_loads,
            QueryReadings(self.queries),
            DemandSteps(
                self.agreement,
                self.queries,
                self._engine_state,
                lambda: self.stated_loads.utilisation,
                self.overload.senders.recent,
            ),
            SpillPreparation(self._engine_state),
            MissingDemandWatch(self.queries, self._engine_state),
            SpillWatch(self._engine_state, lambda: self.overload.main_senders),
            self.overload,
            self._disabled_names,
            self.hidden_clients,
            self._sampling,
            LostQueryWatch(partial(lost_queries, self.engine)),
            ProxyDropWatch(self.engine.proxy_drops),
            self.alert_watch,
            TeamAlerts(lambda: self.problems.present, lambda: self.stored, self._alert_team),
            self.disk_watch,
            DnstapWatch(self.engine.dnstap_status),
        )

    def join(self, cluster: Cluster, meet_others: Callable[[], Awaitable[None]] | None = None) -> None:
        """Makes this node one of several. Call it before `run`. For `meet_others`, see `StoreSession`.

        The cluster is no argument of the constructor, because it describes this node to the others and so needs it.
        """
        self.cluster = cluster
        self.staged.first_nodes = cluster.first_nodes
        if meet_others:
            self.documents.meet_others = meet_others

    async def run(self) -> None:
        """Runs until cancelled. Raises StoreUnreadable if there is neither a store nor a saved state to start with."""
        self._restart_state.load(is_answering=self._answers_from_start)
        if self._answers_from_start:
            self.publishing.answer_from_disk()
        services: dict[str, Callable[[], Awaitable[None]]] = {
            "the loops that derive state": self.loops.run,
            "the delivery of alerts": self._delivery.run,
            "the watch of the clocks": self._event_log.watch_clocks,
            "the lookups of hosts": self.hosts.scheduler.run,
            "the query log": partial(write_query_log, self.engine, self._sampling.examine),
            "the saving of the state": self._restart_state.file.save_loop,
            "the sampling for charts": self.recorder.run,
            "the sampling of query rates": self.recorder.run_meter,
        }
        async with self.checks.scheduler.running():
            background = [asyncio.create_task(restart_on_error(run, name)) for name, run in services.items()]
            publishing = asyncio.create_task(self.publishing.run())
            following = asyncio.create_task(self.documents.run())
            try:
                await asyncio.wait({publishing, following}, return_when=asyncio.FIRST_COMPLETED)
            finally:
                await _cancel(following)  # `publishing` still has to publish the last writes
                await _cancel(publishing, *background)
                if self._owns_state_folder() and not self._follower.saved_at_close:
                    await self._restart_state.file.flush()
        for task in (publishing, following):
            if not task.cancelled():
                task.result()

    # The state of the node

    @property
    def stored(self) -> Config:
        """The newest documents in the store."""
        return self.documents.config

    @property
    def allowed(self) -> Config:
        """The documents that this node may answer with: `stored`, unless other nodes have to apply it first."""
        return self.staged.config if self.staged.has_documents else self.stored

    @property
    def answering(self) -> Config:
        """The documents that the engine answers with; empty before the first publication."""
        return self.publisher.compiled.config

    @property
    def must_wait(self) -> bool:
        """Whether other nodes apply changes before this one."""
        return self.cluster.first_nodes is not None and applies_later(self.stored, self.place)

    @property
    def store(self) -> Store:
        """The open store; raises StoreUnreadable if there is none, or its documents have not been read yet."""
        return self.documents.store

    @property
    def ready(self) -> bool:
        """Whether the engine answers queries."""
        return self.publishing.ready

    @property
    def stale(self) -> bool:
        """Whether answers may use outdated documents or health."""
        return self.ready and (self.publishing.phase is not Phase.CURRENT or self.documents.has_failed)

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
        reasons = [self.publishing.reason, self.documents.handover]
        if not any(problem.type is ROLLOUT for problem in problems):
            reasons.append(self.staged.reason)
        reasons.extend(problem.reason for problem in problems if not problem.zone)
        return several([reason for reason in reasons if reason])

    @property
    def problem_sources(self) -> ProblemSources:
        """The present input for the list of problems. Any thread may read it."""
        return ProblemSources(
            published=self.publisher.published,
            config=self.stored,
            not_ready=None if self.ready else self.publishing.reason,
            node_problems=self.problems.present,
            overloads=self.overload.present,
            flapping=self.flapping,
            senders=self.overload.main_senders,
            open_incidents=self.incidents.open,
        )

    @property
    def flapping(self) -> Mapping[str, Flaps]:
        """The addresses that are flapping, by name."""
        return self._event_log.flapping

    @property
    def failure(self) -> Reason | None:
        """The internal error that prevents this node from publishing its documents, line table or health."""
        reasons = (problem.reason for problem in self.problems.present if problem.type is NOT_PUBLISHED)
        return self.publishing.failure or next(reasons, None)

    @property
    def published(self) -> EngineState:
        """What the engine answers with; raises NotReady before the first publication."""
        if not self.publishing.published:
            raise NotReady(self.reason)
        return self.publisher.published

    @property
    def table(self) -> LineTable:
        """The line table in use, without custom lines."""
        return self.publisher.table

    # Called by the higher layers

    async def write(self, edits: Sequence[Edit], reason: str, by: str = SYSTEM_USER) -> int:
        """Writes documents without validating them. Returns the new revision as soon as `stored` includes the write.
        The caller must hold the lock `writing`."""
        revision = await self.documents.write_unchecked(edits, reason, by)
        await self.revisions.wait_for(revision, published=False)
        return revision

    def review_documents(self) -> None:
        """Publishes the newest documents if the nodes that have to apply them first have done so."""
        if self.staged.review():
            self.change_feed.notify_soon()
            self.publishing.wake()

    def send_status(self) -> None:
        """Sends the status of this node to the others at once."""
        self.change_feed.notify_soon(frozenset())

    # Callbacks for the parts. Many of them forward to a part that does not exist yet when the caller is created.

    async def _run_loops_with_store(self, store: Store) -> None:
        await self.loops.run(with_store=True)

    def _owns_state_folder(self) -> bool:
        return not self.documents.is_used_elsewhere

    def _engine_state(self) -> EngineState:
        return self.publisher.published

    def _report_received(self) -> None:
        self.publishing.report_received()

    def _hosts_resolved(self) -> None:
        self.publishing.wake()

    def _demand_agreed(self) -> None:
        self.publishing.wake()
        self.demand_news.notify()

    async def _record(self, change: HealthChange) -> None:
        await self._restart_state.record(change)

    def _engine_updated(self, update: EngineUpdate) -> None:
        self._restart_state.note_published()
        self._note_brake()
        self.publishing.touch(update)
        self.queries.meter.note_published(self.publisher.published)
        self._active_members.note_recompiled(update.keys)
        self.loops.wake(Trigger.PUBLICATION)

    def _note_brake(self) -> None:
        if held := self.publisher.held:
            self.problems.report(BRAKE, Reason("brake_holds", cause=held.reason), log_update=False)
        else:
            self.problems.clear(BRAKE)

    def _log_update(self, update: EngineUpdate) -> None:
        self._event_log.take(update)

    async def _note_delivered(self, result: DeliveryResult) -> None:
        self._event_log.delivered(result, time.time())

    def _locations_silent(self, last_contacts: Mapping[str, float], now: float) -> None:
        self._event_log.locations_silent(last_contacts, now)

    def _addresses_changed(self, names: Set[str]) -> None:
        self.change_feed.notify_soon({("address", name) for name in names})

    def _as_ended(self, problem: NodeProblem) -> NodeProblem:
        is_repaired = self.status_watch.is_repaired(problem, self.name_record.faults.baselines)
        return self.name_record.as_ended(problem, may_be_repaired=is_repaired)

    def _alert_team(self, problem: NodeProblem, news: TeamNews) -> None:
        has_ended = news.event is Event.NODE_RECOVERED
        self._event_log.alert_team(self._as_ended(problem) if has_ended else problem, news)

    def _problem_changed(self, problem: NodeProblem, exists: bool) -> None:
        self._event_log.node_problem(problem if exists else self._as_ended(problem), exists)
        self.status_changed.set()
        self.change_feed.notify_soon(frozenset())


async def _cancel(*tasks: asyncio.Task[None]) -> None:
    """Cancels the tasks and waits until they have ended."""
    for task in tasks:
        task.cancel()
    await asyncio.wait(tasks)
