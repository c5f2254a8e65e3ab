"""The next answers, after a change of the configuration, health, resolutions, demand or line table.

The publisher sends the result to the engine. A preview calls the same functions, then `settle` in place of the
node's loops, and sends nothing.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from itertools import chain

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, affected_names
from trunkline.documents.pool import Address, Pool
from trunkline.health.address_status import NO_VERDICTS, Verdicts
from trunkline.health.availability import Availability
from trunkline.health.demand import Demand
from trunkline.health.resolution import Resolutions
from trunkline.health.status import Status
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason
from trunkline.snapshot.moves import Change, MoveFinder, Moves
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Step
from trunkline.steering.brake import BrakeHold, HeldAnswers, holdable_statuses, refusal
from trunkline.steering.memory import documents_to_store
from trunkline.steering.sidelined import has_sidelined_server


def advance(
    state: EngineState,
    *,
    config: Config | None = None,
    verdicts: Verdicts = NO_VERDICTS,
    changed: Collection[str] = (),
    undecided: Collection[str] | None = None,
    resolutions: Resolutions | None = None,
    demand: Demand | None = None,
    table: LineTable | None = None,
    release: bool = False,
    anew: bool = False,
    monotonic: float | None = None,
) -> Step:
    """The answers that follow from `state` with these inputs. An input that is left out stays as it is.

    Only the access domains that depend on a changed input are compiled. Answers that the brake holds stay,
    unless `config` releases them or has no brake.

    verdicts   needed for the addresses that `changed`, `undecided`, `config` or `resolutions` affect
    changed    the addresses with new verdicts
    undecided  addresses with new verdicts that the brake has not judged yet; they keep their status until `changed`
               has them
    release    ignore what the brake holds
    anew       compile everything, and keep no earlier answer
    monotonic  the time; with it, the brake remembers which clients this step moves
    """
    config = state.config if config is None else config
    resolutions = state.current.resolutions if resolutions is None else resolutions
    demand = state.compiled.demand if demand is None else demand
    is_whole = anew or (config is not state.config and config.lines != state.config.lines)
    affected = {} if is_whole or config is state.config else affected_names(state.config, config)
    newly_resolved = config.addresses_with(resolutions.changed_since(state.current.resolutions))
    rechecked = {*changed, *(undecided or ()), *newly_resolved}

    # The statuses according to the checks
    if is_whole:
        current = Availability.of(config, verdicts, resolutions)
        reevaluated = _address_and_pool_keys({Address.kind: current.addresses, Pool.kind: current.pools})
    else:
        reevaluated = [*_address_and_pool_keys(affected), *_status_keys(rechecked, config)]
        current = state.current.with_resolutions(resolutions)
        if reevaluated:
            current = current.with_new_documents(config, verdicts, reevaluated)

    # The statuses that answers use
    held = _held_with(config, None if release else state.held)
    still_undecided = {*state.undecided, *(undecided or ())}.difference(changed)
    if state.held and not held:
        still_undecided -= state.held.statuses.keys()
    frozen = holdable_statuses(config, current, _published_statuses(state, still_undecided))
    availability = current.with_statuses(config, frozen)
    released = state.undecided.difference(frozen)
    reevaluated += _status_keys(released, config)

    # The answers
    new_table = state.table if table is None else table
    compiler = state.compiler
    held_answers = held.answers if held else {}
    if is_whole:
        compiler = compiler.with_other_lines(apply_custom_lines(new_table, config.lines.values()))
        keys = dict.fromkeys(chain(config.access_domains, state.config.access_domains))
        compiled = compiler.compile(config, availability, demand, held_answers)
    else:
        keys = {**affected.get(AccessDomain.kind, {})}
        keys |= _domains_with_other_status(rechecked | released, config, state.availability, availability)
        if table is not None:
            compiler = compiler.with_table(apply_custom_lines(table, config.lines.values()))
            keys |= dict.fromkeys(config.access_domains)
        compiled = compiler.recompile(state.compiled, config, availability, keys, demand, held_answers)
        keys |= dict.fromkeys(chain(compiled.spill_keys, held_answers, state.compiled.held))
    if held and (held.answers or not frozen):
        held = _limited_to(compiled.held, held)
    reevaluated += _status_keys(_held_addresses(state.held) ^ _held_addresses(held), config)

    after = EngineState(
        table=new_table,
        compiler=compiler,
        compiled=compiled,
        availability=availability,
        current=current,
        held=held,
        undecided=frozenset(frozen),
        moves=state.moves if config.settings.brake.per_cent else Moves(),
    )
    step = Step(state, after, keys.keys(), reevaluated, is_whole)
    if monotonic is None or state.config.settings.brake.per_cent is None or config.settings.brake.per_cent is None:
        return step
    return _with_moves(step, _change(step, monotonic, by_health=False))


def advance_health(
    state: EngineState,
    verdicts: Verdicts,
    changed: Collection[str],
    resolutions: Resolutions | None = None,
    *,
    now: float,
    monotonic: float,
) -> Step:
    """The answers after new verdicts on the `changed` addresses, within the brake's limit.

    The brake judges the answers that failures would change for the first time in its window, together with those that
    it already holds: it lets all pass, or holds all. It judges them again only if health or its limit has changed. It
    can hold a change of status that new `resolutions` cause, but never the new IP addresses themselves.

    `now` is in seconds since the epoch, `monotonic` on a clock that is never adjusted.
    """
    per_cent = state.config.settings.brake.per_cent
    held = state.held
    changed = {*changed, *state.undecided} if state.undecided else changed
    if held and held.per_cent == per_cent:
        step = advance(state, verdicts=verdicts, changed=changed, resolutions=resolutions)
        if not _changes_health(step):
            return step
    step = advance(state, verdicts=verdicts, changed=changed, resolutions=resolutions, release=True)
    if per_cent is None:
        return step
    change = _change(step, monotonic, by_health=True)
    reason = held.reason if held and not held.answers else _refusal(step, change)
    if reason is None:
        return _with_moves(step, change)
    held = held or BrakeHold(now, reason, _newest_revision(state.config), {})
    held = replace(held, reason=reason, answers=change.holdable, per_cent=per_cent)
    held_step = advance(replace(state, held=held), verdicts=verdicts, changed=changed, resolutions=resolutions)
    held_step = replace(held_step, before=state)
    return _with_moves(held_step, _change(held_step, monotonic, by_health=True))


def settle(step: Step) -> Step:
    """The step together with those that follow by themselves: a node stores the active members that result from each
    publication, and publishes again. That can move further clients, such as those of the other IP version."""
    keys = set(step.keys)
    while keys:
        state = step.state
        documents, _ = documents_to_store(state.config, state.availability, keys, tidy=False, held=state.compiled.held)
        if not documents:
            break
        following = advance(state, config=state.config.changed(documents, (), state.config.revision))
        keys = set(following.keys).difference(step.keys)
        step = Step(step.before, following.state, {*step.keys, *keys}, [*step.reevaluated, *following.reevaluated])
    return step


def brake_refusal(step: Step, monotonic: float) -> Reason | None:
    """Why the brake would not let health checks cause this step; None if it would."""
    if step.before.config.settings.brake.per_cent is None:
        return None
    return _refusal(step, _change(step, monotonic, by_health=True))


def _refusal(step: Step, change: Change) -> Reason | None:
    """Each line of each access domain is one answer. With health by line, the lines are those after the step."""
    if not change.holdable_count:
        return None
    compiled = step.state.compiled
    changed = max(0, change.moves.failover_count(compiled) - change.holdable_count)
    return refusal(step.state.config.settings.brake, changed, change.holdable_count, compiled.count)


def _change(step: Step, monotonic: float, *, by_health: bool) -> Change:
    """The moves of a step. While the brake holds, nothing leaves its window, so that waiting ends no hold."""
    before = step.before
    after = step.state
    start = monotonic - after.config.settings.brake.window
    moves = Moves(before.held.moves).merged_until(start) if before.held else before.moves.since(start)
    finder = MoveFinder(
        after.compiler, before.compiled, before.availability, after.compiled, after.availability, monotonic, by_health
    )
    return finder.change(moves, step.keys)


def _with_moves(step: Step, change: Change) -> Step:
    held = replace(step.state.held, moves=change.moves.by_key) if step.state.held else None
    return replace(step, state=replace(step.state, moves=change.moves, held=held))


def _changes_health(step: Step) -> bool:
    """Whether an address becomes available or unavailable for any clients."""
    before = step.before.availability.addresses
    after = step.state.availability.addresses
    return any(not before[name].steers_as(after[name]) for kind, name in step.reevaluated if kind == Address.kind)


def _held_with(config: Config, held: BrakeHold | None) -> BrakeHold | None:
    """What the brake holds with this configuration: nothing if an operator has released it, or if there is no brake."""
    if held is None or config.settings.brake.per_cent is None or config.brake_release_revision > held.revision:
        return None
    return replace(held, revision=min(held.revision, _newest_revision(config)))  # a restored backup has a lower one


def _newest_revision(config: Config) -> int:
    """The revision after which a release counts. A release passes a staged rollout, so it may be newer than the
    configuration that has it."""
    return max(config.revision, config.brake_release_revision)


def _limited_to(answers: HeldAnswers, held: BrakeHold) -> BrakeHold | None:
    """The hold with only these answers; None if there are none."""
    distinct = {id(choices): choices for choices in answers.values()}
    holds = (choice.hold for choices in distinct.values() for choice in choices.values() if choice.hold)
    statuses = {name: hold.status_of(name) for hold in holds for name in hold.servers}
    return replace(held, statuses=statuses, answers=answers) if answers else None


def _held_addresses(held: BrakeHold | None) -> set[str]:
    return set(held.statuses) if held else set()


def _published_statuses(state: EngineState, names: Iterable[str]) -> dict[str, Status]:
    statuses = state.availability.addresses
    return {name: statuses[name] for name in names if name in statuses}


def _domains_with_other_status(
    names: Iterable[str], config: Config, before: Availability, after: Availability
) -> Mapping[str, None]:
    """The keys of the access domains whose answers or reasons may change with the status of these addresses."""
    statuses = [(name, before.addresses.get(name), after.addresses.get(name)) for name in names]
    decisive = {name for name, old, new in statuses if _is_decisive(old, new)}
    compared = {
        name for name, old, new in statuses if old and new and old.rank_as_replacement is not new.rank_as_replacement
    }
    keys = {**_domains_using(decisive, config)}
    for key in _domains_using(compared - decisive, config):
        if has_sidelined_server(config.access_domains[key], after):
            keys[key] = None
    return keys


def _domains_using(addresses: Iterable[str], config: Config) -> Mapping[str, None]:
    return config.dependent_names((Address.kind, name) for name in sorted(addresses)).get(AccessDomain.kind, {})


def _is_decisive(before: Status | None, after: Status | None) -> bool:
    """Whether this change of an address's status can affect answers or their reasons.

    The change has no effect if the address is available on all lines both before and after. That is the usual case
    after the first check of an address.
    """
    return before is not after and not (_is_available_everywhere(before) and _is_available_everywhere(after))


def _is_available_everywhere(status: Status | None) -> bool:
    return status is not None and status.is_available_everywhere


def _address_and_pool_keys(names_by_kind: Mapping[str, Iterable[str]]) -> list[Key]:
    return [(kind, name) for kind in (Address.kind, Pool.kind) for name in names_by_kind.get(kind, ())]


def _status_keys(addresses: Iterable[str], config: Config) -> set[Key]:
    """The keys of these addresses and of the pools that contain them: the documents whose status may change."""
    existing_names = {name for name in addresses if name in config.addresses}
    pools = {(Pool.kind, pool) for name in existing_names for pool in config.pools_of_address.get(name, ())}
    return pools | {(Address.kind, name) for name in existing_names}
