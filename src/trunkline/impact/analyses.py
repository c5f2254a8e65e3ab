"""What operators are shown about a state of the engine. Each result is computed once for each state."""

from collections.abc import Callable
from functools import wraps
from weakref import WeakKeyDictionary

from trunkline.health.availability import DomainStatuses
from trunkline.impact.changes.dead_ends import DeadEnds, find_dead_ends
from trunkline.impact.load.spilled_lines import Spills, find_spills
from trunkline.impact.problems.object_problems import ObjectProblem, find_object_problems
from trunkline.impact.problems.outages import Outage, find_outages
from trunkline.snapshot.state import EngineState


def once_per_state[State, T](analyse: Callable[[State], T]) -> Callable[[State], T]:
    """Caches the results of a function. A result must not refer to the state itself, or neither is ever freed."""
    results: WeakKeyDictionary[State, T] = WeakKeyDictionary()

    @wraps(analyse)
    def cached(state: State) -> T:
        if state not in results:
            results[state] = analyse(state)
        return results[state]

    return cached


@once_per_state
def domain_statuses_of(state: EngineState) -> DomainStatuses:
    """The status of every access domain."""
    return DomainStatuses(state.config, state.availability.pools, dead_ends_of(state).access_domains)


@once_per_state
def dead_ends_of(state: EngineState) -> DeadEnds:
    """The names that are answered with a CNAME record that leads to no address."""
    return find_dead_ends(state.compiled, state.availability)


@once_per_state
def outages_of(state: EngineState) -> list[Outage]:
    """The names without a working server, by cause. Slow, so call it in a thread."""
    return find_outages(state.compiled, state.availability, dead_ends_of(state))


@once_per_state
def spills_of(state: EngineState) -> Spills | None:
    """Where spill-over moves clients; None if it moves none. Slow, so call it in a thread."""
    return find_spills(state.compiled)


@once_per_state
def object_problems_of(state: EngineState) -> tuple[ObjectProblem, ...]:
    """What fails or is not available, and what clients get because of it. Slow, so call it in a thread."""
    held_names = state.held.statuses if state.held else ()
    held = {name: state.current.addresses[name] for name in held_names if name in state.current.addresses}
    return find_object_problems(state.compiled, state.availability, held)
