"""The loop that publishes the newest documents, line table and verdicts to the engine.

    WAITING ──► SAVED_SNAPSHOT ──► SAVED_HEALTH ──► CURRENT
       └────────────────────────────────▲

The loop never waits for the store. It waits briefly for the disk, so that a restarted process does not bring a dead
server back; a disk that hangs does not stop it.

The first round of checks ends when every monitored address has been checked once. If an earlier process has saved its
state, the loop does not wait for the first round, but publishes with the saved verdicts. Without a saved state, the
loop waits for the first round, and briefly for reports on the tasks that only other locations run.

Documents are already in the store when they are published. If an internal error in publishing them ended the process,
the same error would end the process again after each restart. So the node rejects such documents instead, and keeps its
earlier answers until the documents are corrected.
"""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Collection
from enum import Enum, auto
from itertools import islice
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.staged import with_urgent_changes
from trunkline.errors import NotReady
from trunkline.lines.table import LineTable
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.answers.publisher import Publisher
from trunkline.node.answers.state_file import StateFile
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.problems import Problems
from trunkline.node.storage.staged_documents import StagedDocuments
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import NOT_COMPILED, NOT_PUBLISHED
from trunkline.runtime import supervise
from trunkline.runtime.logs import log
from trunkline.runtime.memory import gc_paused, ignore_present_objects
from trunkline.runtime.supervise import uninterrupted
from trunkline.runtime.threads import is_set_within, operation
from trunkline.steering.memory import active_addresses

FINAL_PUBLICATION_TIMEOUT = 60.0
"""Seconds that a stopping node waits until the last write is published."""

FIRST_LOOKUP_TIMEOUT = 10.0
"""The maximum seconds for which documents wait until their new hosts have been looked up."""

FIRST_REPORT_TIMEOUT = 5.0
"""The maximum seconds for which a starting node waits for other locations. They may be lost, and it must answer."""

MAX_TOUCHED = 1000
"""If a publication concerns more documents than this, the status of every document counts as changed."""

MAX_NAMED_DOCUMENTS = 5
"""The maximum number of documents that a problem lists by name."""

LARGE_FAILOVER_TIME = 7.0
"""Seconds from the first verdicts of a large failure until all are published, with checks every five seconds."""

RETRY_DELAY = 1.0
"""Seconds until verdicts are published again after an internal error."""


class Phase(Enum):
    """What the engine answers from. A node never returns to an earlier phase."""

    WAITING = auto()
    """The engine does not answer yet."""
    SAVED_SNAPSHOT = auto()
    """The snapshot of an earlier process answers, until documents are published."""
    SAVED_HEALTH = auto()
    """Documents are published, with an earlier process's verdicts for the addresses that were not checked yet."""
    CURRENT = auto()
    """Documents are published, and the first round of checks is over."""


class _Rejection(NamedTuple):
    """Documents that an internal error prevents from being published."""

    config: Config
    error: str

    @property
    def reason(self) -> Reason:
        return Reason("revision_unusable", revision=self.config.revision, error=self.error)


class _TableRequest(NamedTuple):
    """A line table to publish, and the future that its submitter waits for."""

    table: LineTable
    done: asyncio.Future[None]


async def _give_priority_to_failover() -> None:
    """Makes saves, logs, watches and the garbage collector wait."""
    with operation(), gc_paused():
        await asyncio.sleep(LARGE_FAILOVER_TIME)


class PublishLoop:
    """Publishes new documents, line tables and verdicts. Call `wake` when there are any.

    With `takes_over`, this process replaces an old process that still answers, and so must not start without the store.
    """

    def __init__(
        self,
        publisher: Publisher,
        documents: StagedDocuments,
        checks: HealthChecks,
        hosts: HostLookups,
        agreement: Agreement,
        state_file: StateFile,
        problems: Problems,
        changes: ChangeFeed,
        ask_for_active_members: Callable[[], Awaitable[None]],
        *,
        takes_over: bool,
    ) -> None:
        self.phase = Phase.WAITING
        self.published_since = math.inf
        """When this process began to answer from documents, in seconds since the epoch."""
        self.status_changed = asyncio.Event()
        self.idle = asyncio.Event()
        """Set while there is nothing to publish."""
        self.reason = Reason("store_not_open")
        self._publisher = publisher
        self._documents = documents
        self._checks = checks
        self._hosts = hosts
        self._agreement = agreement
        self._state_file = state_file
        self._problems = problems
        self._changes = changes
        self._ask_for_active_members = ask_for_active_members
        self._takes_over = takes_over
        self._is_running = False
        self._is_finishing = False
        self._work = asyncio.Event()
        self._touched: set[Key] | None = set()
        self._rejection: _Rejection | None = None
        self._replace_all = True
        """Whether the next update must replace the whole content of the engine, because that content is unknown."""
        self._with_overrides = Config(), 0
        """The documents that were published with the overrides of a rejected revision, and that revision's number."""
        self._table_request: _TableRequest | None = None
        self._priority: asyncio.Task[None] | None = None

    @property
    def ready(self) -> bool:
        """Whether the engine answers queries."""
        return self.phase is not Phase.WAITING

    @property
    def published(self) -> bool:
        """Whether the engine answers from documents, and no longer only from the saved snapshot."""
        return self.phase in (Phase.SAVED_HEALTH, Phase.CURRENT)

    @property
    def reason(self) -> Reason:
        """The state of the loop, and its cause."""
        return self._reason

    @reason.setter
    def reason(self, reason: Reason) -> None:
        self._reason = reason
        self.status_changed.set()

    @property
    def failure(self) -> Reason | None:
        """The internal error that prevents the newest documents from being published."""
        return self._rejection.reason if self._rejection else None

    @property
    def followed(self) -> int:
        """The newest revision whose overrides are published. Its other documents may be delayed or rejected."""
        published = self._publisher.compiled.config
        followed = self._documents.followed_by(published)
        with_overrides, rejected_revision = self._with_overrides
        return max(followed, rejected_revision) if published is with_overrides else followed

    @property
    def needs_store(self) -> bool:
        """Whether this process must wait for the store, because an old process still answers.

        The saved copy of the documents is not used in that case, because the old process may have newer documents.
        """
        return self._takes_over and not self.published

    @property
    def is_at_rest(self) -> bool:
        """Whether documents are published, and no further publication is running, due or about to be due."""
        return self.published and self.idle.is_set() and not (self._work.is_set() or self._checks.is_settling)

    def wake(self) -> None:
        """Called when there are new documents or verdicts."""
        self._work.set()

    def report_received(self) -> None:
        """Called after each report of a health check. Wakes the loop if the report may change anything."""
        if self._checks.has_news or self.phase in (Phase.WAITING, Phase.SAVED_HEALTH):
            self._work.set()

    def touch(self, update: EngineUpdate) -> None:
        """Records the documents whose status the update may have changed. Waiting clients are notified
        afterwards."""
        if self._touched is None or len(update.keys) + len(update.reevaluated) > MAX_TOUCHED:
            self._touched = None
        else:
            self._touched.update(update.reevaluated, ((AccessDomain.kind, key) for key in update.keys))

    def publish_all(self) -> None:
        """Publishes everything again, not only changes."""
        self._replace_all = True
        self._work.set()

    async def use_table(self, table: LineTable) -> None:
        """Publishes another line table, and returns when it is in use.

        Raises NotReady if no documents are published yet. If the publication fails with an internal error, raises that
        error.
        """
        if not self.published:
            raise NotReady(self.reason)
        done = asyncio.get_running_loop().create_future()
        self._table_request = _TableRequest(table, done)
        self._work.set()
        await done

    async def finish(self) -> None:
        """Returns when the last write is published or rejected, and no verdict settles: the next process would
        publish it without asking the brake."""
        if self.published and self._is_running:
            self._is_finishing = True
            self._work.set()
            try:
                await self._changes.until(self._has_finished, FINAL_PUBLICATION_TIMEOUT)
            finally:
                self._is_finishing = False

    def _has_finished(self) -> bool:
        return not (self._is_pending(self._documents.config) or self._checks.is_settling)

    def answer_from_disk(self) -> bool:
        """Answers with the last snapshot until documents are published. Returns False if there is no snapshot."""
        if self.phase is Phase.WAITING and self._state_file.saved_at is not None:
            self._publisher.engine.start()
            self.phase = Phase.SAVED_SNAPSHOT
            self.reason = Reason("answering_snapshot", at=self._state_file.saved_at)
            log.info(str(self.reason))
        return self.ready

    async def run(self) -> None:
        """Publishes until cancelled. After an internal error it tries again, and the engine keeps its answers."""
        self._is_running = True
        try:
            while True:
                await self._publish_until_error()
                await asyncio.sleep(RETRY_DELAY)
        finally:
            self._is_running = False
            if self._priority:
                self._priority.cancel()

    async def _publish_until_error(self) -> None:
        try:
            await self._publish_everything()
            while True:
                await self._publish_next_change()
        except Exception as error:
            if self.needs_store:
                raise
            self._replace_all = True
            log.exception("internal error while publishing; what was published before still answers")
            self._problems.report(NOT_PUBLISHED, Reason("not_published", error=repr(error)))

    async def _publish_everything(self) -> None:
        """Waits for documents that can be published, publishes them, and starts the engine."""
        while not self._documents.has_documents:
            await self._next_work()
        if self._documents.config.shares_failovers and not (self.published or self._takes_over):
            # Outdated moves of names would repeat alerts. Without active members, the snapshot answers meanwhile.
            self.reason = Reason("asking_for_active_members")
            await self._ask_for_active_members()
        await self._wait_for_hosts(self._documents.config)
        if not self.published:
            # An outdated failure of an active member would move its clients for good.
            forgotten = (
                () if self._takes_over else self._checks.forget_failures(active_addresses(self._documents.config))
            )
            self._checks.begin(self._documents.config, self._hosts.resolutions)
            if forgotten or not self._state_file.state:
                await self._wait_for_first_round(forgotten)
            self._checks.changed.clear()  # the first publication includes all verdicts, so none counts as a change
        while not await self._publish_documents(self._documents.config):
            while self._is_rejected(self._documents.config):
                await self._next_work()
            await self._assign_newest()
        self.published_since = min(self.published_since, time.time())
        self._start_engine()

    async def _publish_next_change(self) -> None:
        """Announces the last publication, waits for work, and publishes what is new."""
        self._problems.clear(NOT_PUBLISHED)
        self._check_first_round()
        await self._notify_published()
        if self._table_request is None:
            await self._next_work()
        await self._publish_table()
        config = self._documents.config
        if self._is_pending(config):
            await self._wait_for_hosts(config)
            await self._checks.assign_async(config, self._hosts.resolutions)
            with self._checks.scheduler.without_new_tasks():
                if not await self._publish_documents(config):
                    await self._publish_overrides(config)
                # Notify now: writers wait for this, and the steps below may take as long as the publication did.
                await self._notify_published()
                await uninterrupted(self._publisher.log_postponed_update())
        await self._hosts.follow(self._publisher.compiled.config, self._publisher.compiler)
        self._hosts.forget_unused()
        await self._publish_health()

    async def _publish_health(self) -> None:
        """Publishes new verdicts, resolutions and demand, if there are any."""
        resolutions = self._hosts.resolutions
        has_new_resolutions = resolutions is not self._publisher.current.resolutions
        if has_new_resolutions:
            self._checks.use_resolutions(resolutions)
            self._publisher.resolutions = resolutions
        changed = self._checks.pop_changed_addresses(may_settle=not self._is_finishing)
        has_verdicts = bool(changed or (self._publisher.held and not self._checks.is_settling))
        self._publisher.demand = self._agreement.newest.demand
        has_new_demand = self._publisher.demand is not self._publisher.compiled.demand
        if has_verdicts or has_new_resolutions or has_new_demand:
            await self._publisher.publish_health(self._checks.health.verdicts, changed)
        if has_verdicts:
            self._state_file.urgent.set()
        if self._checks.is_settling and (self._priority is None or self._priority.done()):
            self._priority = asyncio.create_task(_give_priority_to_failover())

    def _is_pending(self, config: Config) -> bool:
        """Whether these documents still have to be published."""
        is_published = config is self._publisher.compiled.config and not self._replace_all
        return not is_published and not self._is_rejected(config)

    def _is_rejected(self, config: Config) -> bool:
        return self._rejection is not None and self._rejection.config is config

    async def _publish_documents(self, config: Config) -> bool:
        """Publishes documents. Returns False after an internal error; the documents are then rejected until they change
        or RESTART_DELAY has passed."""
        try:
            await self._send(config)
        except Exception as error:
            self._replace_all = True
            self._rejection = _Rejection(config, str(error))
            asyncio.get_running_loop().call_later(supervise.RESTART_DELAY, self._try_again)
            if self.needs_store:
                raise
            self.answer_from_disk()
            self.reason = self._rejection.reason
            log.error(f"{self.reason}; change what was written last, or roll it back", exc_info=error)
            return False
        self._rejection = None
        self._hosts.look_up_own_hosts(config)
        return True

    async def _publish_overrides(self, rejected: Config) -> None:
        """Publishes only the overrides of rejected documents. All other documents stay as they were published."""
        published = self._publisher.compiled.config
        with_overrides = with_urgent_changes(published, rejected)
        if with_overrides is not published:
            await self._send(with_overrides)
            self._with_overrides = with_overrides, rejected.revision

    async def _send(self, config: Config) -> None:
        verdicts = dict(self._checks.health.verdicts)
        changed = frozenset(self._checks.changed)
        self._publisher.resolutions = self._checks.resolutions
        self._publisher.demand = self._agreement.newest.demand
        await uninterrupted(self._publisher.publish_documents(config, verdicts, changed, replace_all=self._replace_all))
        self._replace_all = False

    def _try_again(self) -> None:
        self._rejection = None
        self._work.set()

    async def _publish_table(self) -> None:
        """Publishes the submitted line table, if there is one."""
        if self._table_request is None:
            return
        table, done = self._table_request
        try:
            await uninterrupted(self._publisher.publish_table(table))
        except Exception as error:
            log.exception(
                "the new line table cannot be used because of an internal error; the previous one stays in use"
            )
            if not done.done():
                done.set_exception(error)
        self._table_request = None
        if not done.done():
            done.set_result(None)

    async def _wait_for_first_round(self, only: Collection[str] = ()) -> None:
        """Waits until every monitored address has been checked once, including those of new documents. If `only` has
        names, it waits for just these addresses."""
        health = self._checks.health
        deadline = time.monotonic() + FIRST_REPORT_TIMEOUT
        while True:
            patience = deadline - time.monotonic()
            unreported = health.unreported() if patience > 0 else None
            awaited = health.pending | unreported if unreported else health.pending
            pending = {task for task in awaited if task.address in only} if only else awaited
            if not pending:
                return
            if self.phase is Phase.WAITING:
                self.reason = Reason("first_round", count=len(pending), task=str(next(iter(pending))))
            await self._next_work(patience if unreported else None)
            await self._assign_newest()

    async def _assign_newest(self) -> None:
        """Starts the lookups and health checks for the newest documents, which are not published yet."""
        await self._hosts.follow(self._documents.config, self._publisher.compiler)
        self._checks.assign(self._documents.config, self._hosts.resolutions)

    async def _wait_for_hosts(self, config: Config) -> None:
        """Waits for the first lookups of new hosts, so that the names that use these hosts never lack an answer.
        Meanwhile, failover continues with the published documents."""
        await self._hosts.follow(config, self._publisher.compiler)
        if not self._hosts.has_pending:
            return
        deadline = time.monotonic() + FIRST_LOOKUP_TIMEOUT
        while self._hosts.has_pending and await is_set_within(self._work, deadline - time.monotonic()):
            self._work.clear()
            if self.published and not self._replace_all:
                await self._publish_health()
            if time.monotonic() >= deadline:
                break
        self._work.set()  # newer documents may have arrived

    async def _next_work(self, seconds: float | None = None) -> None:
        self.idle.set()
        await is_set_within(self._work, seconds)
        self.idle.clear()
        self._work.clear()

    async def _notify_published(self) -> None:
        unchecked = len(self._checks.health.pending) if self.phase is Phase.SAVED_HEALTH else 0
        revision = self._publisher.compiled.config.revision
        rejected = self._rejection.config.revision if self._rejection else None
        self.reason = Reason("answering", revision=revision, count=unchecked or None, rejected=rejected)
        self._report_failures()
        self._state_file.due.set()
        touched = self._touched
        self._touched = set()
        if touched is None:
            ignore_present_objects()
        await self._changes.notify(touched)

    def _report_failures(self) -> None:
        compiled = self._publisher.compiled
        failures = {(AccessDomain.kind, key): reason for key, reason in compiled.spill.failures.items()}
        failures |= compiled.failures
        causes = [
            Reason("problem_of_record", place=Reason("document", kind=kind, name=name), problem=reason)
            for (kind, name), reason in islice(failures.items(), MAX_NAMED_DOCUMENTS)
        ]
        if causes:
            more = len(failures) - len(causes) or None
            self._problems.report(NOT_COMPILED, Reason("documents_not_compiled", causes=tuple(causes), more=more))
        else:
            self._problems.clear(NOT_COMPILED)

    def _start_engine(self) -> None:
        self._publisher.engine.start()
        if not self.published:
            self.phase = Phase.SAVED_HEALTH
        if self._checks.health.pending:
            log.info(f"answering: {self._summary()}, using saved health results until the first round is over")

    def _check_first_round(self) -> None:
        if self.phase is Phase.SAVED_HEALTH and not (self._checks.health.pending or self._checks.changed):
            self.phase = Phase.CURRENT
            log.info(f"answering: {self._summary()}, every monitored address has had its first round")

    def _summary(self) -> str:
        config = self._documents.config
        return (
            f"{len(config.zones)} zones, {len(config.access_domains)} access domains, {len(config.pools)} pools, "
            f"{len(config.addresses)} addresses at revision {config.revision}"
        )
