"""The outage that planned maintenance would cause with the present health."""

from collections.abc import Iterable

from trunkline.documents.pool import Override
from trunkline.health.demand import NO_DEMAND
from trunkline.impact.changes.harm import MAX_LINES
from trunkline.impact.changes.losses import find_losses, lines_to_name
from trunkline.impact.changes.services import Service
from trunkline.impact.name_counts import names_of
from trunkline.reasons.reason import Reason
from trunkline.snapshot.advance import advance, settle
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs


def outage_while_drained(state: EngineState, addresses: Iterable[str]) -> Reason | None:
    """Which names lose their last working server if these addresses are drained; None if none does. Slow, so call it in
    a thread."""
    config = state.config
    drains = [Override(name=name, state="drain", reason="planned") for name in addresses if name in config.addresses]
    # Neither the checks of a drained address nor the shares of spill-over decide whether clients have a server.
    step = settle(advance(state, Inputs(config=config.changed(drains, (), config.revision), demand=NO_DEMAND)))
    all_losses = find_losses(state, step.state, step.keys).by_key
    losses = {key: loss for key, loss in all_losses.items() if loss.service >= Service.NO_SERVER}
    if not losses:
        return None
    names = names_of(losses)
    distinct_losses = set(losses.values())
    lines = lines_to_name(distinct_losses)
    names_lines = all(loss.lines for loss in distinct_losses) and len(lines) <= MAX_LINES
    return Reason(
        "no_working_server", name=min(names), more=len(names) - 1 or None, lines=lines if names_lines else None
    )
