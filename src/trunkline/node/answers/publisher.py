"""Sends the answers that `advance` gives to the engine, and informs the other parts of the node.

Only changes are sent. A change that health checks caused is saved before it is sent. A change of documents is saved
after it is sent, but before its writer gets a response.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.engine import Engine
from trunkline.health.address_status import Verdicts
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.lines.table import LineTable
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.answers.former_ttls import FormerTtls
from trunkline.node.answers.short_ttls import ShortTtls
from trunkline.runtime.observers import Observers
from trunkline.runtime.supervise import uninterrupted
from trunkline.runtime.threads import wait_for_operations
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.braking import with_moves_noted
from trunkline.snapshot.changes import FirstChanges
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.format import whole
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.snapshot import difference
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs, Step
from trunkline.steering.brake import BrakeHold

MAX_COMPARED_AT_ONCE = 1000
"""If documents affect more access domains than this, the update is logged later, so that the writer need not wait."""

MAX_WAIT_FOR_WRITER = 0.25
"""The logging of a postponed update waits until the writer has got its response, but at most this many seconds. The
time is short, because failover is delayed meanwhile."""

MAX_FAILOVER_IN_LOOP = 1000
"""A failover of up to this many objects is computed in the event loop. The result of a thread would wait for its turn
among the checks, which takes longest when a data centre is lost."""


NO_CHANGES = FirstChanges((), 0)


class _PostponedComparison(NamedTuple):
    """An update whose changed answers have not been determined or logged yet."""

    update: EngineUpdate
    step: Step


async def _record_nothing(after: EngineState, addresses: Collection[str]) -> None:
    """For a publisher without a state file."""


class Publisher:
    """Keeps the engine up to date.

    `published` is replaced as a whole: read it once if you need more than one of its parts.

    `notify` is called right after each update. `log_update` is called with the same update and its changed answers; for
    a large update that call comes later. `record` saves the state after a change, and is told which addresses have new
    verdicts. All three are `observers`: their errors stop no publication.
    """

    def __init__(
        self,
        engine: Engine,
        table: LineTable,
        notify: Callable[[EngineUpdate], None] = lambda update: None,
        identity: ServerIdentity = NO_IDENTITY,
        record: Callable[[EngineState, Collection[str]], Awaitable[None]] = _record_nothing,
        log_update: Callable[[EngineUpdate], None] = lambda update: None,
        observers: Observers | None = None,
    ) -> None:
        self._observers = observers or Observers()
        self.published = EngineState.empty(table, identity)
        self.engine = engine
        self.former_ttls = FormerTtls()
        self.short_ttls = ShortTtls(engine)
        self._notify = notify
        self._log_update = log_update
        self._record = record
        self._postponed: _PostponedComparison | None = None
        self.resolutions = NOTHING_RESOLVED
        """The resolutions for the next publication of documents or health. Set it only between publications."""
        self.demand = NO_DEMAND
        """The demand for the next publication of documents or health. Set it only between publications."""

    @property
    def table(self) -> LineTable:
        return self.published.table

    @property
    def compiler(self) -> Compiler:
        return self.published.compiler

    @property
    def compiled(self) -> Compiled:
        return self.published.compiled

    @property
    def current(self) -> Availability:
        return self.published.current

    @property
    def held(self) -> BrakeHold | None:
        return self.published.held

    def hold(self, held: BrakeHold | None) -> None:
        """Continues to hold what the brake held in an earlier process."""
        self.published = replace(self.published, held=held)
        if held and not held.answers:  # it was saved with statuses only
            availability = Availability(held.statuses)
            self.published = replace(self.published, availability=availability, awaiting_brake=frozenset(held.statuses))

    async def publish_documents(
        self, config: Config, verdicts: Verdicts, changed: Collection[str] = (), *, replace_all: bool = False
    ) -> None:
        """Publishes documents. `replace_all` replaces the whole content of the engine, as at the start.

        `changed` are the addresses whose verdicts changed since the last update. They keep their published status for
        now, because it is `publish_health` that decides whether the brake allows the change.

        This always runs in a thread, because compiling one large zone can take seconds. Call
        `log_postponed_update` before the next update.
        """

        def publish() -> Step:
            inputs = Inputs(
                config=config,
                verdicts=verdicts,
                awaiting_brake=changed,
                resolutions=self.resolutions,
                demand=self.demand,
            )
            step = advance(self.published, inputs, anew=replace_all)
            step = with_moves_noted(step, time.monotonic())
            self._send(step)
            self.former_ttls.note(config, time.time())
            return step

        step = await asyncio.to_thread(publish)
        if not step.is_whole:
            with self._observers.guard("saved_answers"):
                await self._record(step.state, ())
        is_first = not step.before.config.revision
        if is_first or step.is_whole or len(step.keys) <= MAX_COMPARED_AT_ONCE:
            await self._adopt(step)
        else:
            self._postponed = _PostponedComparison(self._announce(step, NO_CHANGES), step)

    async def log_postponed_update(self) -> None:
        """Calls `log_update` for the last update, if `publish_documents` has postponed that call."""
        if self._postponed is None:
            return
        update, step = self._postponed
        self._postponed = None
        await wait_for_operations(MAX_WAIT_FOR_WRITER)
        changes, total = await self._answer_changes(step)
        self._log(replace(update, changes=changes, left_out=total - len(changes)))

    async def publish_table(self, table: LineTable) -> None:
        """Publishes the same documents and availability with another line table."""
        step = await asyncio.to_thread(lambda: self._send(advance(self.published, Inputs(table=table))))
        await self._adopt(step)

    async def publish_health(self, verdicts: Verdicts, names: Collection[str]) -> None:
        """Publishes the new verdicts on these addresses, unless they change more answers than the brake allows.

        New `resolutions` are published too.

        A new `demand` is published last, so that a failover does not wait for it. The brake ignores the changes that
        the demand causes.

        A cancellation does not interrupt it. A failover in the event loop needs no task for that, because it yields
        only to a slow disk, before it has changed any answer. Such a task would wait three times for its turn.
        """
        work = self._work_for(names)
        publication = self._publish_verdicts(verdicts, names, work)
        await (uninterrupted(publication) if work > MAX_FAILOVER_IN_LOOP else publication)
        if self.demand is not self.compiled.demand:
            await uninterrupted(self._publish_demand())

    async def _publish_demand(self) -> None:
        step = await asyncio.to_thread(lambda: self._send(advance(self.published, Inputs(demand=self.demand))))
        await self._adopt(step)

    async def _publish_verdicts(self, verdicts: Verdicts, names: Collection[str], work: int) -> None:
        before = self.published

        def decide() -> Step:
            return advance_health(
                before, verdicts, names, self.resolutions, now=time.time(), monotonic=time.monotonic()
            )

        step = await _promptly(decide, work)
        addresses = {name for kind, name in step.reevaluated if kind == Address.kind}
        with self._observers.guard("saved_health"):
            await self._record(step.state, addresses)
        await _promptly(lambda: self._send(step), max(len(step.keys), len(addresses)))
        await self._adopt(step)

    def _work_for(self, addresses: Collection[str]) -> int:
        """An upper bound for the number of objects that new verdicts on these addresses affect, together with the new
        resolutions and what the brake holds."""
        config = self.published.config
        names = {*addresses, *self.published.awaiting_brake, *(self.held.statuses if self.held else ())}
        work = len(self.compiled.spill.competitions.by_key) + len(self.published.moves.by_key)
        if self.resolutions is not self.current.resolutions:
            names.update(config.addresses_with(self.resolutions.changed_since(self.current.resolutions)))
            work += len(config.aliases)
        if len(names) > MAX_FAILOVER_IN_LOOP:
            return work + len(names)
        pools = (pool for name in names for pool in config.pools_of_address.get(name, ()))
        return work + sum(_work_for_pool(pool, config) for pool in pools)

    def _send(self, step: Step) -> Step:
        """Gives the engine the answers after this step, and returns the step."""
        snapshot = step.state.compiled.snapshot
        change = whole(snapshot) if step.is_whole else difference(step.before.compiled.snapshot, snapshot)
        with self._observers.guard("short_ttls"):
            change = self.short_ttls.added_to(change)
        self.engine.publish(change, whole=step.is_whole)
        return step

    async def _adopt(self, step: Step) -> None:
        """Notes the state that the engine already has, and calls `notify` and `log_update`."""
        had_answers = bool(step.before.config.revision)  # the first update is not a change
        first_changes = await self._answer_changes(step) if had_answers else NO_CHANGES
        self._log(self._announce(step, first_changes))

    def _log(self, update: EngineUpdate) -> None:
        with self._observers.guard("events"):
            self._log_update(update)

    async def _answer_changes(self, step: Step) -> FirstChanges:
        with self._observers.guard("answer_changes"):
            return await _promptly(lambda: step.changes, len(step.keys))
        return NO_CHANGES

    def _announce(self, step: Step, first_changes: FirstChanges) -> EngineUpdate:
        """Makes the state after this step the published state, and calls `notify`."""
        after = step.state
        self.published = after
        changes, total = first_changes
        update = EngineUpdate(
            at=time.time(),
            config=after.config,
            current=after.current,
            held=after.held.statuses.keys() if after.held else (),
            changes=changes,
            keys=step.keys,
            reevaluated=step.reevaluated,
            left_out=total - len(changes),
            state=after,
        )
        with self._observers.guard("notifications"):
            self._notify(update)
        return update


def _work_for_pool(pool: str, config: Config) -> int:
    """One for each name. A name with sites has a choice for each, so it counts more unless others share its pools."""
    keys = config.domains_of_pool.get(pool, ())
    if not (keys and config.pools[pool].site):
        return len(keys)
    example = config.access_domains[next(iter(keys))]
    return max(len(keys), len(example.pools))


async def _promptly[T](work: Callable[[], T], count: int) -> T:
    """Runs work on `count` objects."""
    return await asyncio.to_thread(work) if count > MAX_FAILOVER_IN_LOOP else work()
