"""How queries per second by address and pool are printed."""

from __future__ import annotations

from rich.text import Text

from trunkline.cli.output import MAX_ROWS, Output, more, table
from trunkline.results.traffic import Load, Loads, rate_text

FEWEST = 30
"""Fewer queries than these say nothing about how they are divided."""


def render_loads(loads: Loads) -> Output:
    """A table with what its numbers cover, and warnings. Nothing if there are hardly any queries."""
    found = [("address", one) for one in loads.addresses[:MAX_ROWS]] + [("pool", one) for one in loads.pools[:MAX_ROWS]]
    if not any(one.warning or max(one.now, one.rate) * loads.seconds >= FEWEST for _, one in found):
        return
    columns = ("traffic of", "queries/s", *["capacity"] * any(one.capacity for _, one in found))
    rows = ((f"{kind} {one.name}", _rates(one), _capacity(one))[: len(columns)] for kind, one in found)
    yield ""
    yield table(*columns, rows=rows)
    yield from more(len(loads.addresses) + len(loads.pools) - len(found))
    yield Text("  " + "; ".join(map(str, loads.notes)), "dim")
    yield from (Text(f"warning: {one.warning}", _style(one)) for _, one in found if one.warning)


def _rates(load: Load) -> str:
    return " → ".join(rate_text(one) for one in (load.now, load.then) if one is not None)


def _capacity(load: Load) -> Text:
    return Text(f"{100 * load.used:.0f} % of {load.capacity:,}" if load.capacity else "", _style(load))


def _style(load: Load) -> str:
    return "red" if load.used > 1 else "yellow" if load.warning else ""
