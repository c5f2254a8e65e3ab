"""The next answers, after a change of the configuration, health, resolutions, demand or line table.

The publisher sends the result to the engine. A preview calls the same functions, then `settle` in place of the
node's loops, and sends nothing.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from itertools import chain
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, affected_names, ipv6_following
from trunkline.documents.pool import Address, Pool
from trunkline.health.address_status import Verdicts
from trunkline.health.availability import Availability
from trunkline.health.resolution import Resolutions
from trunkline.health.status import Status
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.snapshot.braking import (
    Kept,
    held_addresses,
    kept_by_brake,
    moves_of,
    refusal_of,
    with_held_answers,
    with_moves,
)
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.moves import Moves
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs, Step
from trunkline.steering.failing_pages import following_ipv4
from trunkline.steering.memory import documents_to_store
from trunkline.steering.sidelined import has_sidelined_server


class _Scope(NamedTuple):
    """The configuration and resolutions after a step, and what must be determined again with them."""

    config: Config
    resolutions: Resolutions
    is_whole: bool
    documents: Mapping[str, Mapping[str, None]]
    """By kind, the names of the documents that have changed, or that refer to a changed one."""
    addresses: set[str]
    """The addresses with new verdicts or new IP addresses."""


class _Answers(NamedTuple):
    compiler: Compiler
    compiled: Compiled
    keys: Collection[str]
    """The access domains that were compiled again or removed."""


def advance(state: EngineState, inputs: Inputs, *, release: bool = False, anew: bool = False) -> Step:
    """The answers that follow from `state` with these inputs.

    Only the access domains that depend on an input are compiled, or all with `anew`. What the brake holds stays,
    unless `release` or the configuration ends the hold. Only `advance_health` begins one.
    """
    scope = _scope_of(state, inputs, anew=anew)

    # The statuses, according to the checks
    current, reevaluated = _statuses(state, inputs.verdicts, scope)

    # The brake, which keeps some former statuses and answers
    kept = kept_by_brake(state, inputs, scope.config, current, release=release)
    availability = current.with_statuses(scope.config, kept.awaiting_brake)

    # The answers
    compile_answers = _all_answers if scope.is_whole else _affected_answers
    answers = compile_answers(state, inputs, scope, availability, kept)

    after = EngineState(
        table=state.table if inputs.table is None else inputs.table,
        compiler=answers.compiler,
        compiled=answers.compiled,
        availability=availability,
        current=current,
        held=kept.remaining_hold(answers.compiled.held),
        awaiting_brake=frozenset(kept.awaiting_brake),
        moves=state.moves if scope.config.settings.brake.per_cent else Moves(),
    )
    return Step(state, after, answers.keys, reevaluated + _changed_by_brake(state, after), scope.is_whole)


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
    changed = {*changed, *state.awaiting_brake} if state.awaiting_brake else changed
    inputs = Inputs(verdicts=verdicts, changed=changed, resolutions=resolutions)
    if per_cent is None:
        return advance(state, inputs, release=True)

    if held and held.per_cent == per_cent:
        step = advance(state, inputs)
        if not _changes_health(step):
            return step

    free_step = advance(state, inputs, release=True)
    moves = moves_of(free_step, monotonic, by_health=True)
    reason = held.reason if held and not held.answers else refusal_of(free_step, moves)
    if reason is None:
        return with_moves(free_step, moves)

    holding = with_held_answers(state, moves.holdable, reason, now)
    held_step = replace(advance(holding, inputs), before=state)
    return with_moves(held_step, moves_of(held_step, monotonic, by_health=True))


def settle(step: Step) -> Step:
    """The step together with those that follow by themselves: a node stores the active members that result from each
    publication, and publishes again. That can move further clients, such as those of the other IP version."""
    keys = set(step.keys)
    while keys:
        state = step.state
        documents, _ = documents_to_store(state.config, state.availability, keys, tidy=False, held=state.compiled.held)
        if not documents:
            break
        following = advance(state, Inputs(config=state.config.changed(documents, (), state.config.revision)))
        keys = set(following.keys).difference(step.keys)
        step = Step(step.before, following.state, {*step.keys, *keys}, [*step.reevaluated, *following.reevaluated])
    return step


def _scope_of(state: EngineState, inputs: Inputs, *, anew: bool) -> _Scope:
    config = state.config if inputs.config is None else inputs.config
    resolutions = state.current.resolutions if inputs.resolutions is None else inputs.resolutions
    is_whole = anew or (config is not state.config and config.lines != state.config.lines)
    documents = {} if is_whole or config is state.config else affected_names(state.config, config)
    newly_resolved = config.addresses_with(resolutions.changed_since(state.current.resolutions))
    return _Scope(config, resolutions, is_whole, documents, {*inputs.changed, *inputs.awaiting_brake, *newly_resolved})


def _statuses(state: EngineState, verdicts: Verdicts, scope: _Scope) -> tuple[Availability, list[Key]]:
    """The status of all addresses and pools, and the keys of those that were determined again or removed."""
    if scope.is_whole:
        current = Availability.of(scope.config, verdicts, scope.resolutions)
        addresses = dict.fromkeys(chain(current.addresses, state.current.addresses))
        pools = dict.fromkeys(chain(current.pools, state.current.pools))
        return current, _address_and_pool_keys({Address.kind: addresses, Pool.kind: pools})
    keys = [*_address_and_pool_keys(scope.documents), *_status_keys(scope.addresses, scope.config)]
    current = state.current.with_resolutions(scope.resolutions)
    if keys:
        current = current.reevaluated(scope.config, verdicts, keys)
    return current, keys


def _all_answers(state: EngineState, inputs: Inputs, scope: _Scope, availability: Availability, kept: Kept) -> _Answers:
    config = scope.config
    table = state.table if inputs.table is None else inputs.table
    demand = state.compiled.demand if inputs.demand is None else inputs.demand
    compiler = state.compiler.with_other_lines(apply_custom_lines(table, config.lines.values()))
    compiled = compiler.compile(config, availability, demand, kept.answers)
    keys = dict.fromkeys(chain(config.access_domains, state.config.access_domains))
    return _Answers(compiler, compiled, keys.keys())


def _affected_answers(
    state: EngineState, inputs: Inputs, scope: _Scope, availability: Availability, kept: Kept
) -> _Answers:
    config = scope.config
    judged = state.awaiting_brake.difference(kept.awaiting_brake)
    keys = {**scope.documents.get(AccessDomain.kind, {})}
    with_other_status = _domains_with_other_status(scope.addresses | judged, config, state.availability, availability)
    keys |= dict.fromkeys(chain(with_other_status, ipv6_following(with_other_status, config)))
    keys |= dict.fromkeys(following_ipv4(keys, config))
    compiler = state.compiler
    if inputs.table is not None:
        compiler = compiler.with_table(apply_custom_lines(inputs.table, config.lines.values()))
        keys |= dict.fromkeys(config.access_domains)
    compiled = compiler.recompile(state.compiled, config, availability, keys, inputs.demand, kept.answers)
    keys |= dict.fromkeys(chain(compiled.spill_keys, kept.answers, state.compiled.held))
    return _Answers(compiler, compiled, keys.keys())


def _changed_by_brake(before: EngineState, after: EngineState) -> list[Key]:
    """The addresses that the brake has judged, or has begun or ceased to hold, and their pools."""
    judged = before.awaiting_brake - after.awaiting_brake
    held_or_released = held_addresses(before.held) ^ held_addresses(after.held)
    return [*_status_keys(judged, after.config), *_status_keys(held_or_released, after.config)]


def _changes_health(step: Step) -> bool:
    """Whether an address becomes available or unavailable for any clients."""
    before = step.before.availability.addresses
    after = step.state.availability.addresses
    return any(not before[name].steers_as(after[name]) for kind, name in step.reevaluated if kind == Address.kind)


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
