"""How queries per second by server, address and pool are printed."""

from rich.text import Text

from trunkline.cli.output import MAX_ROWS, Output, more, table
from trunkline.results.traffic import Load, Loads, rate_text

MIN_QUERIES = 30
"""With fewer queries than this, the shares of the addresses are not meaningful."""


def render_loads(loads: Loads) -> Output:
    """A table of query rates, notes on what they cover, and warnings. Yields nothing if there are few queries."""
    addresses = loads.distinct_addresses
    shown_loads = [("server", load) for load in loads.servers[:MAX_ROWS]]
    shown_loads += [("address", load) for load in addresses[:MAX_ROWS]]
    pools = loads.distinct_pools
    shown_loads += [("pool", load) for load in pools[:MAX_ROWS]]
    seconds = (loads.total or loads).seconds
    if not any(_is_worth_showing(load, seconds) for _, load in shown_loads):
        return
    has_capacity = any(load.limit or load.capacity_unknown for _, load in shown_loads)
    rows = table("traffic of", "queries/s", "capacity") if has_capacity else table("traffic of", "queries/s")
    for kind, load in shown_loads:
        cells: list[str | Text] = [f"{kind} {load.title or load.name}", _rates(load)]
        if has_capacity:
            cells.append(_capacity(load))
        rows.add_row(*cells)
    yield ""
    yield rows
    yield from more(len(loads.servers) + len(addresses) + len(pools) - len(shown_loads))
    yield Text("  " + "; ".join(map(str, loads.notes)), "dim")
    for _, load in shown_loads:
        if load.warning:
            yield Text(f"warning: {load.warning}", _style(load))


def _is_worth_showing(load: Load, seconds: float) -> bool:
    queries = max(load.summed.now, load.summed.rate) * seconds
    return bool(load.warning) or queries >= MIN_QUERIES


def _rates(load: Load) -> str:
    return " → ".join(rate_text(rate) for rate in (load.summed.now, load.summed.then) if rate is not None)


def _capacity(load: Load) -> Text:
    if not load.limit:
        return Text("unknown" if load.capacity_unknown else "")
    if load.is_judged_by_learned:
        return Text(f"{100 * load.used:.0f} % of {rate_text(load.limit)} (learned)", _style(load))
    scope = " at this node" if load.is_judged_at_one_node else ""
    return Text(f"{100 * load.used:.0f} % of {load.capacity:,}{scope}", _style(load))


def _style(load: Load) -> str:
    if load.is_over_capacity:
        return "red"
    return "yellow" if load.warning else ""
