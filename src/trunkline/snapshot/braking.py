"""The brake's part in a step: what it keeps, and the moves that it counts. `steering.brake` judges single answers."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.health.status import Status
from trunkline.reasons.reason import Reason
from trunkline.snapshot.moves import MoveFinder, Moves, MovesAfterStep
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs, Step
from trunkline.steering.brake import BrakeHold, HeldAnswers, holdable_statuses, refusal
from trunkline.steering.failing_pages import stored_failures


class Kept(NamedTuple):
    """What the brake keeps from the last state, whatever the checks say now."""

    hold: BrakeHold | None
    awaiting_brake: Mapping[str, Status]
    """The published statuses of the addresses whose new verdicts it has not judged yet."""

    @property
    def answers(self) -> HeldAnswers:
        return self.hold.answers if self.hold else {}

    def remaining_hold(self, answers: HeldAnswers) -> BrakeHold | None:
        """The hold, once the compiler has found that only these answers are still held."""
        if self.hold is None:
            return None
        if self.awaiting_brake and not self.hold.answers:  # it was saved with statuses only
            return self.hold
        return _limited_to(answers, self.hold)


def kept_by_brake(state: EngineState, inputs: Inputs, config: Config, current: Availability, *, release: bool) -> Kept:
    """`config` is the configuration after the step, and `current` what the checks then say."""
    hold = None if release else _held_with(config, state.held)
    awaiting_brake = {*state.awaiting_brake, *inputs.awaiting_brake}.difference(inputs.changed)
    if hold is None:
        awaiting_brake -= held_addresses(state.held)
    return Kept(hold, holdable_statuses(config, current, _published_statuses(state, awaiting_brake)))


def brake_refusal(step: Step, monotonic: float) -> Reason | None:
    """Why the brake would not let health checks cause this step; None if it would."""
    if step.before.config.settings.brake.per_cent is None:
        return None
    return refusal_of(step, moves_of(step, monotonic, by_health=True))


def holds_names(step: Step, monotonic: float) -> bool:
    """Whether the brake refuses a step in which names leave servers alone. They count with all other failovers."""
    if not step.changes.total:
        return False
    compiled = step.state.compiled
    changed = moves_of(step, monotonic, by_health=False).moves.failover_count(compiled)
    return bool(hold_of(step.before) or refusal(compiled.config.settings.brake, 0, changed, compiled.count))


def hold_of(state: EngineState) -> BrakeHold | None:
    """What operators can release: the failovers of servers that the brake holds, or else those of single names."""
    config = state.config
    per_cent = config.settings.brake.per_cent
    if state.held or per_cent is None:
        return state.held
    domains = [config.access_domains[key] for key in config.left_addresses if key in config.access_domains]
    failures = (failure for domain in domains for failure in stored_failures(domain, config))
    held = [(address, left) for address, left in failures if left.held_by == per_cent]
    if not held:
        return None
    names = {left.name for _, left in held}
    reason = Reason("brake_holds_names", name=min(names), more=len(names) - 1 or None, per_cent=per_cent)
    statuses = {address: state.availability.addresses[address] for address, _ in held}
    return BrakeHold(min(left.failed_at for _, left in held), reason, config.revision, statuses)


def refusal_of(step: Step, change: MovesAfterStep) -> Reason | None:
    """With health by line, the lines that `answer_count` counts are those after the step."""
    if not change.holdable_count:
        return None
    compiled = step.state.compiled
    changed = max(0, change.moves.failover_count(compiled) - change.holdable_count)
    return refusal(step.state.config.settings.brake, changed, change.holdable_count, compiled.count)


def moves_of(step: Step, monotonic: float, *, by_health: bool) -> MovesAfterStep:
    """The moves of a step. While the brake holds, nothing leaves its window, so that waiting ends no hold."""
    before = step.before
    after = step.state
    start = monotonic - after.config.settings.brake.window
    moves = Moves(before.held.moves).merged_until(start) if before.held else before.moves.since(start)
    finder = MoveFinder(
        after.compiler, before.compiled, before.availability, after.compiled, after.availability, monotonic, by_health
    )
    return finder.change(moves, step.keys)


def with_moves(step: Step, change: MovesAfterStep) -> Step:
    held = replace(step.state.held, moves=change.moves.by_key) if step.state.held else None
    return replace(step, state=replace(step.state, moves=change.moves, held=held))


def with_moves_noted(step: Step, monotonic: float) -> Step:
    """Lets the brake remember which clients a change of the configuration has moved. They count as no failover."""
    if step.before.config.settings.brake.per_cent is None or step.state.config.settings.brake.per_cent is None:
        return step
    return with_moves(step, moves_of(step, monotonic, by_health=False))


def with_held_answers(state: EngineState, answers: HeldAnswers, reason: Reason, now: float) -> EngineState:
    """The state in which the brake begins or continues a hold, with these answers."""
    held = state.held or BrakeHold(now, reason, _newest_revision(state.config), {})
    held = replace(held, reason=reason, answers=answers, per_cent=state.config.settings.brake.per_cent)
    return replace(state, held=held)


def held_addresses(held: BrakeHold | None) -> set[str]:
    return set(held.statuses) if held else set()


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


def _published_statuses(state: EngineState, names: Iterable[str]) -> dict[str, Status]:
    statuses = state.availability.addresses
    return {name: statuses[name] for name in names if name in statuses}
