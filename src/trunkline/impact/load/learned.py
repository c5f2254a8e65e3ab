"""The capacities that follow from the load that servers state, for previews."""

from collections.abc import Mapping

from trunkline.impact.load.counted import Counted
from trunkline.impact.load.loads import Distribution
from trunkline.snapshot.spill_figures import MIN_UTILISATION
from trunkline.snapshot.state import EngineState

MIN_QUERIES = 30
"""Fewer counted queries than this say too little about the capacity of an address."""


def learned_capacities(state: EngineState, counted: Counted, utilisation: Mapping[str, float]) -> dict[str, float]:
    """The queries per second of all nodes at which each server would state 100 %, as far as that is known.

    What spill-over has learned comes first, because the shares follow it. For the other addresses it is their present
    queries ÷ the `utilisation` that they state now. Blocks, so call it in a thread.
    """
    learned = dict(state.compiled.demand.capacities)
    telling = [name for name, used in utilisation.items() if used >= MIN_UTILISATION and name not in learned]
    if not telling or counted.missing:  # partial figures would make every server look too small
        return learned
    present = Distribution.present(counted, state)
    for name in telling:
        rate = present.address(name).summed.now
        if rate * counted.seconds >= MIN_QUERIES:
            learned[name] = rate / utilisation[name]
    return learned
