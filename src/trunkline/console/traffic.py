"""Queries per second by address and pool: now, and after a change or a failure."""

from collections.abc import Iterator
from dataclasses import replace

from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, join_markup, span
from trunkline.console.parts.widgets import Text
from trunkline.results.traffic import Load, Loads, Rates, rate_text

MAX_ROWS = 12
"""How many addresses are listed, and how many pools."""


def draw_changed_loads(t: Translator, loads: Loads) -> None:
    """Draws the part of a preview that says where queries move. Draws nothing if no queries move."""
    if loads.addresses or loads.pools:
        Text("h3", t("Traffic that moves"))
        MarkupElement("div", loads_markup(t, loads))


def current_rate_markup(t: Translator, loads: Loads) -> Markup:
    """The current query rate of one address, or of a pool and its addresses."""
    if loads.pools:
        return loads_markup(t, loads, t("Addresses include their queries from other pools"))
    (load,) = loads.addresses
    rate = html_tag("b", {"class": "load-rates"}, t("{rate} queries/s", rate=rate_text(load.summed.now)))
    return join_markup(*_warnings(t, loads), html_tag("p", {}, rate, " ", _capacity_used(t, load)), _notes(t, loads))


def rate_markup(t: Translator, load: Load) -> Markup:
    """The query rate and the used capacity, for a cell of a list."""
    rate = span(rate_text(load.summed.now), "load-rates")
    return span(join_markup(rate, " ", _capacity_used(t, load)), _level_class(load))


def loads_markup(t: Translator, loads: Loads, *notes: str) -> Markup:
    """The warnings about overload, a table with a bar for each address and pool, and notes on what was counted."""
    addresses = loads.distinct_addresses
    rows = [(t("Server"), load) for load in loads.servers[:MAX_ROWS]]
    titled = (replace(load, title=load.title or t.name("address", load.name)) for load in addresses[:MAX_ROWS])
    rows += [(t("Address"), load) for load in titled]
    pools = loads.distinct_pools
    rows += [(t("Pool"), load) for load in pools[:MAX_ROWS]]
    highest_rate = max((max(load.summed.now, load.summed.rate) for _, load in rows), default=0.0) or 1.0
    titles = html_tag("th", {"scope": "col"}, t("Name")), html_tag("th", {"scope": "col"}, t("Queries/s"))
    body = html_tag("tbody", {}, *(_row(t, kind, load, highest_rate) for kind, load in rows))
    table = html_tag("table", {"class": "plain loads"}, html_tag("thead", {}, html_tag("tr", {}, *titles)), body)
    left_out = len(loads.servers) + len(addresses) + len(pools) - len(rows)
    more = [t("… and {count} more", count=left_out)] if left_out else []
    return join_markup(*_warnings(t, loads), table, _notes(t, loads, *more, *notes))


def _notes(t: Translator, loads: Loads, *leading_notes: str) -> Markup:
    return html_tag("p", {"class": "quiet loads-note"}, " · ".join([*leading_notes, *map(t.reason, loads.notes)]))


def _capacity_used(t: Translator, load: Load) -> Markup:
    percent = round(100 * load.used)
    if load.is_judged_at_one_node:
        return span(t("{percent} % of capacity at this node", percent=percent), "load-used")
    return span(t("{percent} % of capacity", percent=percent) if load.limit else "", "load-used")


def _warnings(t: Translator, loads: Loads) -> Iterator[Markup]:
    for load in loads.distinct_addresses[:MAX_ROWS]:
        if load.warning:
            yield html_tag(
                "p", {"class": f"warned {_level_class(load)}"}, icon("warning"), span(t.reason(load.warning))
            )


def _row(t: Translator, kind: str, load: Load, highest_rate: float) -> Markup:
    summed = load.summed
    present_rate = "" if summed.then is None else f"{rate_text(summed.now)} → "
    rates = span(join_markup(present_rate, html_tag("b", {}, rate_text(summed.rate))), "load-rates")
    name = html_tag("th", {"scope": "row"}, load.title or load.name, " ", span(kind, "quiet"))
    cell = html_tag("td", {}, rates, " ", _capacity_used(t, load), _bar(summed, highest_rate))
    return html_tag("tr", {"class": _level_class(load)}, name, cell)


def _bar(rates: Rates, highest_rate: float) -> Markup:
    """A bar with the queries that stay, and those that are gained or lost."""
    moved_class = "load-gained" if rates.gain > 0 else "load-lost"
    rate_by_class = {"load-kept": min(rates.now, rates.rate), moved_class: abs(rates.gain)}
    parts = [
        html_tag("span", {"class": css_class, "style": f"width: {100 * rate / highest_rate:.1f}%"})
        for css_class, rate in rate_by_class.items()
        if rate
    ]
    return html_tag("div", {"class": "load-bar"}, *parts)


def _level_class(load: Load) -> str:
    """The CSS class for a load above its capacity, or for a load with a warning; empty for a normal load."""
    if load.is_over_capacity:
        return "load-over"
    return "load-high" if load.warning else ""
