"""Compiles the answers that follow from documents and health checks, and sends them to the engine.

An access domain is a DNS name whose answer depends on health checks and on the client's line: its carrier, perhaps in
one region. The availability says which addresses and pools are up.

Only changes are sent. The brake (`settings.brake`) limits how many answers health checks may change at once: above the
limit the affected addresses keep their published status until an operator releases them.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection, Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, affected_names
from trunkline.documents.pool import Address, Pool
from trunkline.engine import Engine
from trunkline.health.address_status import Verdicts
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.status import Status
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.table import LineTable
from trunkline.node.engine_state import EngineState, EngineUpdate
from trunkline.node.state_file import HealthChange
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop, wait_for_operations
from trunkline.snapshot.changes import FirstChanges, first_answer_changes
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.format import whole
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity
from trunkline.snapshot.snapshot import Snapshot, difference
from trunkline.steering.brake import Frozen, RecentChanges, frozen_statuses

MAX_CHANGES = 10_000
"""Maximum number of changed answers that are logged per update."""

MAX_COMPARED_AT_ONCE = 1000
"""If documents affect more access domains than this, the update is logged later, so that the writer need not wait."""

MAX_WAIT_FOR_WRITER = 0.25
"""The logging of a postponed update waits until the writer has got its response, but at most this many seconds. The
time is short, because failover is delayed meanwhile."""

NO_CHANGES = FirstChanges((), 0)


class _Publication(NamedTuple):
    """The new state, the recompiled access domains, and the addresses and pools whose status was determined again."""

    state: EngineState
    keys: Collection[str]
    reevaluated: Collection[Key]


class _PostponedComparison(NamedTuple):
    """An update whose changed answers have not been determined or logged yet, with the states before and after it."""

    update: EngineUpdate
    before: EngineState
    after: EngineState


async def _record_nothing(change: HealthChange) -> None:
    """For a publisher without a state file."""


class Publisher:
    """Keeps the engine up to date.

    `published` is replaced as a whole: read it once if you need more than one of its parts. `table` is the line table
    without custom lines.

    `notify` is called right after each update. `log_update` is called with the same update and its changed answers; for
    a large update that call comes later. `record` saves a change that health checks caused, before it is published.
    """

    def __init__(
        self,
        engine: Engine,
        table: LineTable,
        notify: Callable[[EngineUpdate], None] = lambda update: None,
        identity: ServerIdentity = NO_IDENTITY,
        record: Callable[[HealthChange], Awaitable[None]] = _record_nothing,
        log_update: Callable[[EngineUpdate], None] = lambda update: None,
    ) -> None:
        nothing = Compiled(Config(), Snapshot(table.client_classes))
        self.published = EngineState(Compiler(table, identity), Availability(), nothing)
        self.engine = engine
        self.table = table
        self._notify = notify
        self._log_update = log_update
        self._record = record
        self._recent_changes = RecentChanges()
        self._postponed: _PostponedComparison | None = None
        self.resolutions = NOTHING_RESOLVED
        """The resolutions for the next publication of documents or health. Set it only between publications."""
        self.demand = NO_DEMAND
        """The demand for the next publication of documents or health. Set it only between publications."""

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
    def held(self) -> Frozen | None:
        return self.published.held

    def hold(self, held: Frozen | None) -> None:
        """Continues to hold what the brake held in an earlier process."""
        self.published = replace(self.published, held=held)

    async def publish_documents(
        self, config: Config, verdicts: Verdicts, changed: Collection[str] = (), *, replace_all: bool = False
    ) -> None:
        """Publishes documents. `replace_all` replaces the whole content of the engine, as at the start.

        `changed` are the addresses whose verdicts changed since the last update. They keep their published status for
        now, because it is `publish_health` that decides whether the brake allows the change.

        This always runs in a thread, because compiling one large zone can take seconds. Call
        `log_postponed_update` before the next update.
        """
        replace_all = replace_all or config.lines != self.compiled.config.lines
        publish = self._publish_everything if replace_all else self._publish_differences
        publication = await asyncio.to_thread(publish, config, verdicts, changed)
        before = self.published
        is_first = not before.compiled.config.revision
        if is_first or replace_all or len(publication.keys) <= MAX_COMPARED_AT_ONCE:
            await self._adopt(publication.state, publication.keys, publication.reevaluated)
        else:
            update = self._announce(publication.state, publication.keys, publication.reevaluated, NO_CHANGES)
            self._postponed = _PostponedComparison(update, before, publication.state)

    async def log_postponed_update(self) -> None:
        """Calls `log_update` for the last update, if `publish_documents` has postponed that call."""
        if self._postponed is None:
            return
        update, before, after = self._postponed
        self._postponed = None
        await wait_for_operations(MAX_WAIT_FOR_WRITER)
        changes, total = await _answer_changes(before, after, update.keys)
        self._log_update(replace(update, changes=changes, left_out=total - len(changes)))

    async def publish_table(self, table: LineTable) -> None:
        """Publishes the same documents and availability with another line table."""
        after = await asyncio.to_thread(self._publish_with_table, table)
        self.table = table
        await self._adopt(after, self.compiled.config.access_domains.keys(), ())

    async def publish_health(self, verdicts: Verdicts, names: Collection[str]) -> None:
        """Publishes the new verdicts on these addresses, unless they change more answers than the brake allows.

        New `resolutions` are published too. The brake can hold a change of status that they cause, but it never holds
        the new IP addresses themselves.

        A new `demand` is published last, so that a failover does not wait for it. The brake ignores the changes that
        the demand causes.
        """
        await self._publish_verdicts(verdicts, names)
        if self.demand is not self.compiled.demand:
            await self._publish_demand()

    async def _publish_verdicts(self, verdicts: Verdicts, names: Collection[str]) -> None:
        before = self.published
        config = self.compiled.config
        brake = config.settings.brake
        changed_names = {name for name in names if name in config.addresses} | self._with_new_resolution(config)
        resolved = before.current.with_resolutions(self.resolutions)
        current = await off_loop(
            lambda: resolved.with_new_verdicts(config, verdicts, changed_names), len(changed_names)
        )
        names = set(changed_names)
        if before.held:
            names.update(before.held.statuses)
        statuses = before.availability.addresses
        decisive = [name for name in names if _is_decisive(statuses.get(name), current.addresses.get(name))]

        def recompile() -> tuple[set[str], EngineState]:
            keys = _domains_of(decisive, config)
            compiled = before.compiler.recompile(before.compiled, config, current, keys)
            return keys | compiled.spill_keys, EngineState(before.compiler, current, compiled, current)

        work = _count_domains(decisive, config) + self._count_resolved(config)
        work += before.compiled.spill.competitions.size
        keys, after = await off_loop(recompile, work)
        changes: FirstChanges | None = None
        if brake.per_cent is not None:
            changes = await _answer_changes(self.published, after, keys)
            if reason := self.brake_refusal(changes.total, after.compiled):
                await self._hold_back(reason, current, names)
                return
            self._recent_changes = self._recent_changes.with_changes(changes.total, brake.window, time.monotonic())
        old_snapshot = before.compiled.snapshot
        new_snapshot = after.compiled.snapshot
        await self._record(HealthChange(names, old_snapshot, new_snapshot))
        await off_loop(
            lambda: self.engine.publish(difference(old_snapshot, new_snapshot)), len(keys) + len(changed_names)
        )
        await self._adopt(after, keys, _status_keys(names, config), changes)

    async def _publish_demand(self) -> None:
        """Publishes the shares for a new demand, with the same statuses."""
        before = self.published

        def publish() -> Compiled:
            old = before.compiled
            new = before.compiler.recompile(old, old.config, before.availability, (), self.demand)
            self.engine.publish(difference(old.snapshot, new.snapshot))
            return new

        compiled = await asyncio.to_thread(publish)
        await self._adopt(replace(before, compiled=compiled), compiled.spill_keys, ())

    def with_held_statuses(self, config: Config, current: Availability) -> Availability:
        """The availability that answers would use with these documents, given the statuses that the brake holds."""
        return current.with_statuses(config, frozen_statuses(config, current, self._statuses_still_held(config)))

    def brake_refusal(self, changing: int, after: Compiled) -> Reason | None:
        """Why the brake does not allow this many changes now, or None if it does.

        A change is counted for each line of each access domain that gets another answer. With health by line, the
        answers `after` the change may have more lines than the current answers, so the larger count is the total.
        """
        brake = self.compiled.config.settings.brake
        total = max(self.compiled.count, after.count)
        return self._recent_changes.refusal(brake, changing, total, time.monotonic())

    async def _hold_back(self, reason: Reason, current: Availability, names: Collection[str]) -> None:
        """Keeps the published status of these addresses."""
        config = self.compiled.config
        held = self.held
        statuses = self.published.availability.addresses
        if not held:
            log.warning(f"the brake holds: {reason}; `trunkline brake release` applies the changes")
        since = held.since if held else time.time()
        revision = held.revision if held else config.revision
        frozen = frozen_statuses(config, current, {name: statuses[name] for name in names if name in statuses})
        after = replace(self.published, current=current, held=Frozen(since, reason, revision, frozen))
        await self._record(HealthChange(names, self.compiled.snapshot, self.compiled.snapshot, held=after.held))
        if after.availability.resolutions is not self.resolutions:
            after = await asyncio.to_thread(self._publish_resolutions, after)
        await self._adopt(after, (), _status_keys(names, config), NO_CHANGES)

    def _publish_resolutions(self, before: EngineState) -> EngineState:
        """Publishes new resolutions with the same statuses."""
        availability = before.availability.with_resolutions(self.resolutions)
        compiled = before.compiler.recompile(before.compiled, before.compiled.config, availability, ())
        self.engine.publish(difference(before.compiled.snapshot, compiled.snapshot))
        return replace(before, availability=availability, compiled=compiled)

    def _with_new_resolution(self, config: Config) -> set[str]:
        """The flattened addresses whose resolution is not published yet."""
        return set(config.addresses_with(self.resolutions.changed_since(self.current.resolutions)))

    def _count_resolved(self, config: Config) -> int:
        """An upper bound for the number of names whose answers change with the new resolutions."""
        if self.resolutions is self.current.resolutions:
            return 0
        return _count_domains(self._with_new_resolution(config), config) + len(config.aliases)

    def _statuses_still_held(self, config: Config) -> Mapping[str, Status]:
        """The statuses that the brake holds. Empty if an operator has released them, or if `config` has no brake."""
        held = self.held
        if held is None or config.settings.brake.per_cent is None or config.brake_release_revision > held.revision:
            return {}
        return held.statuses

    def _publish_everything(self, config: Config, verdicts: Verdicts, changed: Collection[str]) -> _Publication:
        compiler = self.compiler.with_other_lines(apply_custom_lines(self.table, config.lines.values()))
        current = Availability.of(config, verdicts, self.resolutions)
        frozen = self._statuses_to_keep(config, current, changed)
        availability = current.with_statuses(config, frozen)
        compiled = compiler.compile(config, availability, self.demand)
        self.engine.publish(whole(compiled.snapshot), whole=True)
        keys = config.access_domains.keys() | self.compiled.config.access_domains.keys()
        reevaluated: list[Key] = [(Address.kind, name) for name in current.addresses]
        reevaluated += [(Pool.kind, name) for name in current.pools]
        after = EngineState(compiler, availability, compiled, current, self._held_after(config, frozen))
        return _Publication(after, keys, reevaluated)

    def _publish_with_table(self, table: LineTable) -> EngineState:
        before = self.published
        config = self.compiled.config
        compiler = self.compiler.with_table(apply_custom_lines(table, config.lines.values()))
        compiled = compiler.recompile(before.compiled, config, before.availability, config.access_domains)
        self.engine.publish(difference(before.compiled.snapshot, compiled.snapshot))
        return replace(before, compiler=compiler, compiled=compiled)

    def _publish_differences(self, config: Config, verdicts: Verdicts, changed: Collection[str]) -> _Publication:
        before = self.published
        affected = affected_names(before.compiled.config, config)
        reevaluated = [(kind, name) for kind in (Address.kind, Pool.kind) for name in affected.get(kind, ())]
        reevaluated += _status_keys({*changed, *self._with_new_resolution(config)}, config)
        current = before.current.with_resolutions(self.resolutions).with_new_documents(config, verdicts, reevaluated)
        frozen = self._statuses_to_keep(config, current, changed)
        released = before.held.statuses.keys() - frozen.keys() if before.held else ()
        keys = affected.get(AccessDomain.kind, {}) | dict.fromkeys(_domains_of(released, config))
        reevaluated += _status_keys(released, config)
        availability = current.with_statuses(config, frozen)
        compiled = before.compiler.recompile(before.compiled, config, availability, keys, self.demand)
        keys.update(dict.fromkeys(compiled.spill_keys))
        self.engine.publish(difference(before.compiled.snapshot, compiled.snapshot))
        after = EngineState(before.compiler, availability, compiled, current, self._held_after(config, frozen))
        return _Publication(after, keys.keys(), reevaluated)

    def _statuses_to_keep(self, config: Config, current: Availability, changed: Iterable[str]) -> dict[str, Status]:
        """The published statuses of the addresses that the brake holds, and of the `changed` addresses."""
        published = self.published.availability.addresses
        not_yet_decided = {name: published[name] for name in changed if name in published}
        return frozen_statuses(config, current, {**not_yet_decided, **self._statuses_still_held(config)})

    def _held_after(self, config: Config, frozen: Mapping[str, Status]) -> Frozen | None:
        """The part of these statuses that the brake still holds; None if it holds none."""
        if self.held is None:
            return None
        statuses = {name: status for name, status in frozen.items() if name in self.held.statuses}
        if not statuses:
            return None
        revision = min(self.held.revision, config.revision)  # a restored backup has a lower revision
        return replace(self.held, statuses=statuses, revision=revision)

    async def _adopt(
        self,
        after: EngineState,
        keys: Collection[str],
        reevaluated: Collection[Key],
        first_changes: FirstChanges | None = None,
    ) -> None:
        """Notes the state that the engine already has, and calls `notify` and `log_update`. Only the answers of the
        access domains in `keys` can have changed."""
        if first_changes is None:
            had_answers = bool(self.compiled.config.revision)  # the first update is not a change
            first_changes = await _answer_changes(self.published, after, keys) if had_answers else NO_CHANGES
        update = self._announce(after, keys, reevaluated, first_changes)
        self._log_update(update)

    def _announce(
        self, after: EngineState, keys: Collection[str], reevaluated: Collection[Key], first_changes: FirstChanges
    ) -> EngineUpdate:
        """Makes this the published state, and calls `notify`."""
        self.published = after
        changes, total = first_changes
        update = EngineUpdate(
            at=time.time(),
            config=after.compiled.config,
            current=after.current,
            held=after.held.statuses.keys() if after.held else (),
            changes=changes,
            keys=keys,
            reevaluated=reevaluated,
            left_out=total - len(changes),
        )
        self._notify(update)
        return update


async def _answer_changes(before: EngineState, after: EngineState, keys: Collection[str]) -> FirstChanges:
    old = before.compiled.choices
    new = after.compiled.choices

    def find() -> FirstChanges:
        changed = [key for key in keys if old.get(key) is not new.get(key)]
        old_answers = before.compiler, before.compiled
        new_answers = after.compiler, after.compiled
        return first_answer_changes(old_answers, new_answers, changed, MAX_CHANGES)

    return await off_loop(find, len(keys))


def _is_decisive(before: Status | None, after: Status | None) -> bool:
    """Whether this change of an address's status can affect answers or their reasons.

    The change has no effect if the address is available on all lines both before and after. That is the usual case
    after the first check of an address.
    """
    return not (_is_available_everywhere(before) and _is_available_everywhere(after))


def _is_available_everywhere(status: Status | None) -> bool:
    return status is not None and status.available and not (status.lines or status.down_ips or status.types)


def _count_domains(addresses: Collection[str], config: Config) -> int:
    """An upper bound for the number of access domains that depend on these addresses."""
    if len(addresses) > MAX_OBJECTS_IN_LOOP:
        return len(config.access_domains)
    pools = (pool for name in addresses for pool in config.pools_of_address.get(name, ()))
    return sum(len(config.domains_of_pool.get(pool, ())) for pool in pools)


def _domains_of(addresses: Iterable[str], config: Config) -> set[str]:
    """The keys of the access domains that depend on these addresses."""
    dependents = config.dependents((Address.kind, name) for name in addresses)
    return {key for kind, key in dependents if kind == AccessDomain.kind}


def _status_keys(addresses: Iterable[str], config: Config) -> set[Key]:
    """The keys of these addresses and of the pools that contain them: the documents whose status may change."""
    existing_names = {name for name in addresses if name in config.addresses}
    pools = {(Pool.kind, pool) for name in existing_names for pool in config.pools_of_address.get(name, ())}
    return pools | {(Address.kind, name) for name in existing_names}
