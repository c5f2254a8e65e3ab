"""The answers that a node will give after a change of the configuration. It takes the same steps as the node."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from trunkline.documents.capacity import spill_addresses
from trunkline.documents.config import Config, changed_zones
from trunkline.documents.staged import must_wait, with_urgent_changes
from trunkline.health.assignment import addresses_with_changed_checks, expected_of
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.impact.changes.affected_queries import IndirectChange, indirect_changes
from trunkline.impact.changes.ttl_effect import TtlEffect
from trunkline.impact.present import Present
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.advance import advance, advance_health, settle
from trunkline.snapshot.braking import with_moves_noted
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.step import Inputs, Step


@dataclass(frozen=True, eq=False)
class Transition:
    """A node before and after a change. Only the access domains in `keys`, and the `zones`, can have changed."""

    before: Present
    after: Present
    keys: Collection[str]
    zones: Collection[str] = ()
    indirect: Sequence[IndirectChange] = ()

    @classmethod
    def of(cls, before: Present, step: Step, health: HealthState, zones: Collection[str]) -> Transition:
        """The way to the answers at which the node settles after this step."""
        step = settle(step)
        indirect = indirect_changes(before.state.compiled, step.state.compiled, step.keys, zones)
        return cls(before, replace(before, state=step.state, health=health), step.keys, zones, indirect)

    def answers(self) -> tuple[AnswerChange, ...]:
        """The changed answers, including those that only get another TTL."""
        queries = [*self.keys, *(change.query for change in self.indirect if not change.is_implied)]
        return answer_changes(self.before.state.compilation, self.after.state.compilation, queries, with_ttl=True)

    def when_up(self) -> tuple[tuple[AnswerChange, ...], Compiled]:
        """The further changes if servers that are down now pass the checks of their new endpoint or monitor, and
        all answers then."""
        health = self.after.health
        unconfirmed = self.before.health.unconfirmed(health.expected)
        if not unconfirmed:
            return (), self.after.state.compiled
        confirmed = {task: verdict for task, verdict in health.verdicts.items() if task not in unconfirmed}
        inputs = Inputs(verdicts=confirmed, changed={task.address for task in unconfirmed})
        step = settle(advance(self.after.state, inputs))
        return answer_changes(step.before.compilation, step.state.compilation, step.keys), step.state.compiled


class Forecast(NamedTuple):
    """What a change does at once, and what it does when a rollout that is stalled now continues."""

    at_once: Transition
    after_rollout: Transition | None = None
    """None without such a rollout. The stalled revision is on both of its sides, so it has only this change."""

    @property
    def transitions(self) -> tuple[Transition, ...]:
        """The transitions in the order in which they happen."""
        return (self.at_once, self.after_rollout) if self.after_rollout else (self.at_once,)

    @property
    def first_effect(self) -> Transition:
        """The earliest transition in which the change has any effect."""
        waits_wholly = self.at_once.after.state.config is self.at_once.before.state.config
        return self.after_rollout if self.after_rollout and waits_wholly else self.at_once


def forecast(present: Present, config: Config) -> Forecast:
    """What happens if `config` is stored.

    A rollout that is not stalled takes less than a second, so the change then counts as made at once.
    """
    answering = present.state.config
    if present.waiting is None or not must_wait(answering, config, present.location):
        return Forecast(_publish(present, config))
    rolled_out = _publish(present, present.waiting).after
    return Forecast(_publish(present, with_urgent_changes(answering, config)), _publish(rolled_out, config))


def _publish(present: Present, config: Config) -> Transition:
    """Publishes the configuration. Then the brake judges the verdicts that this has changed, and what it holds."""
    before = present.state
    health = present.health.copy()
    resolutions = present.resolutions
    addresses = None if present.new_hosts else addresses_with_changed_checks(before.config, config)  # None is all
    former = None if addresses is None else [task for task in health.expected if task.address in addresses]
    _, rejudged = health.expect(expected_of(config, present.location, addresses, resolutions), present.now, former)
    rejudged |= before.awaiting_brake
    demand = TtlEffect.of(before, config).on_demand(_demand_for(present, config))
    inputs = Inputs(
        config=config, verdicts=health.verdicts, awaiting_brake=rejudged, resolutions=resolutions, demand=demand
    )
    step = advance(before, inputs)
    step = with_moves_noted(step, present.monotonic)
    keys = step.keys
    if rejudged or step.state.held:
        step = advance_health(step.state, health.verdicts, rejudged, now=present.now, monotonic=present.monotonic)
        keys = {*keys, *step.keys}
    return Transition.of(present, replace(step, keys=keys), health, changed_zones(before.config, config))


def _demand_for(present: Present, config: Config) -> Demand:
    """The demand for a forecast.

    If the change turns on spill-over for a name, no demand has been agreed for that name yet, so the measured demand
    and the present capacities are used instead. The forecast then shows the shares that spill-over will reach after its
    first steps.
    """
    compiled = present.state.compiled
    agreed = compiled.demand
    used_addresses = spill_addresses(config)
    if not used_addresses or used_addresses <= compiled.spill_addresses:
        return agreed
    measured = present.counted.rates
    missing = {(key, lines): rates for (key, lines), rates in measured.items() if key not in agreed.lines_by_key}
    return replace(agreed, rates={**agreed.rates, **missing}, capacities={**present.learned, **agreed.capacities})
