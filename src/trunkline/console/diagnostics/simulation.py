"""The view Simulate failures of the page Weak points: what would change if addresses, pools or lines failed."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from nicegui import ui

from trunkline.client.answer_groups import AnswerGroup, group_answers
from trunkline.console.console_state import STATUS_TYPES, ConsoleState
from trunkline.console.diagnostics.flow_chart import flow_chart
from trunkline.console.diagnostics.query_form import Inquiry, names_by_endpoint, read_addresses
from trunkline.console.diagnostics.simulation_url import split, url_of_choices
from trunkline.console.forms.members import LineNames
from trunkline.console.forms.picker import Option, Picker
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.chips import Chips
from trunkline.console.parts.data_table import ListPager
from trunkline.console.parts.fields import MAX_OFFERED_NAMES
from trunkline.console.parts.markup import MarkupElement, html_tag, item, span
from trunkline.console.parts.widgets import Text, panel
from trunkline.console.previews.confirm import draw_answer_rows, draw_answer_table
from trunkline.console.traffic import loads_markup
from trunkline.errors import TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.diagnostics import Simulation
from trunkline.results.status import AddressStatus

MAX_DRAWN_ANSWERS = 60
"""How many answers the diagram shows. The table beside it has all of them."""


class _Choice:
    """An input for choosing several addresses, pools or lines.

    `value` is the list of chosen names. It is initialised from the parameter `field` of the page's URL.
    """

    def __init__(self, ctx: PageContext, field: str, label: str, on_change: Callable[[], None]) -> None:
        self._ctx = ctx
        self._kind = field.removeprefix("cut_")
        self._on_change = on_change
        self.value = split(ctx.query.get(field, ""))
        with ui.element("div").classes("chosen"):
            Text("span", label, "quiet").props("aria-hidden=true")
            if field not in ("cut", "site"):  # these come from the URL; users can remove them but not add any
                Picker(ctx.t, label, self._suggest, self._add, ctx.t("Search"))
            self._chips = Chips(ctx.t, self._label, self._remove)
        self._chips.show(self.value)

    async def _suggest(self, typed: str) -> Sequence[Option]:
        if self._kind == "line":
            return LineNames(self._ctx.t).options(typed)
        page = await self._ctx.statuses(STATUS_TYPES[self._kind], MAX_OFFERED_NAMES, order="key", contains=typed)
        options = []
        for row in page.rows:
            endpoint = row.endpoint if isinstance(row, AddressStatus) else ""
            is_exact = bool(typed) and typed in (row.name, endpoint)
            options.append(Option(row.name, self._ctx.t.name(self._kind, row.name), endpoint, is_exact))
        return sorted(options, key=lambda option: not option.is_exact)

    async def _add(self, name: str) -> None:
        self._set(list(dict.fromkeys([*self.value, name])))  # a name is never chosen twice

    def _remove(self, name: str) -> None:
        self._set([chosen for chosen in self.value if chosen != name])

    def _set(self, value: list[str]) -> None:
        self.value = value
        self._chips.show(value)
        self._on_change()

    def _label(self, name: str) -> str:
        if self._kind == "site":
            return self._ctx.t.reason(Reason("site", site=name))
        if self._kind == "cut":
            address, _, line = name.rpartition(":")
            return f"{self._ctx.t.line(line)} → {self._ctx.t.name('address', address)}"
        return LineNames(self._ctx.t).label(name) if self._kind == "line" else self._ctx.t.name(self._kind, name)


class SimulateView:
    """Simulates again whenever the user's selection or the node's state changes."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._servers: Mapping[str, str] = {}
        t = ctx.t
        with ui.element("div").classes("panel"):
            Text("p", t("Choose what fails. This is a simulation and changes nothing."), "quiet")
            with ui.element("div").classes("columns"):
                self._fields = {
                    "address": self._choice("address", t("Failed addresses")),
                    "pool": self._choice("pool", t("Failed pools")),
                    "line": self._choice("line", t("Lines whose own pools fail")),
                }
                if ctx.query.get("site"):
                    self._fields["site"] = self._choice("site", t("Failed sites"))
            # These two inputs belong together. A "cut" makes an address fail only for the clients on certain lines.
            with ui.element("div").classes("columns"):
                self._fields["cut_address"] = self._choice("cut_address", t("Addresses that only some lines lose"))
                self._fields["cut_line"] = self._choice("cut_line", t("Lines that lose them"))
                if ctx.query.get("cut"):
                    self._fields["cut"] = self._choice("cut", t("Failed paths"))
            self._status = Text("p", "", "message").props("role=status")
            self._inquiry = Inquiry(ctx, self._ask)
        with panel(t("Traffic that moves")).set_visibility(False) as self._traffic:
            self._loads = MarkupElement("div")
        with panel(t("Answers that change")).set_visibility(False) as self._answers:
            self._chart = MarkupElement("div", classes="flow-chart").props("aria-hidden=true")
            self._rows = draw_answer_table(t, t("Answers that change"))
            self._pager = ListPager(t, self._draw_rows)
        with panel(t("Side effects")).set_visibility(False) as self._effects:
            self._list = MarkupElement("ul", classes="effects")

    def _choice(self, field: str, label: str) -> _Choice:
        return _Choice(self._ctx, field, label, self._start)

    def _start(self) -> None:
        ui.navigate.history.replace(url_of_choices({field: choice.value for field, choice in self._fields.items()}))
        self._inquiry.request()

    async def _ask(self) -> None:
        addresses = self._fields["address"].value
        pools = self._fields["pool"].value
        lines = self._fields["line"].value
        cut_addresses = self._fields["cut_address"].value
        cut_lines = self._fields["cut_line"].value
        cuts = [f"{address}:{line}" for address in cut_addresses for line in cut_lines]
        if "cut" in self._fields:
            cuts += self._fields["cut"].value
        sites = self._fields["site"].value if "site" in self._fields else []
        if not (addresses or pools or lines or cuts or sites):
            is_incomplete = cut_addresses or cut_lines
            self._clear(
                self._t("Choose both an address and a line that loses it." if is_incomplete else "Nothing selected.")
            )
            return
        try:
            simulation = await self._ctx.call(self._ctx.client.simulate, addresses, pools, lines, cuts, sites=sites)
        except TrunklineError:
            self._clear("")  # the last result belongs to another selection
            raise
        groups = group_answers(simulation.answers).groups
        example_domains = [group.access_domains[0] for group in groups[:MAX_DRAWN_ANSWERS]]
        state = await read_addresses(self._ctx, example_domains)
        self._show(simulation, groups, state)

    def _clear(self, status: str) -> None:
        self._status.set_text(status)
        for section in (self._traffic, self._answers, self._effects):
            section.set_visibility(False)

    def _show(self, simulation: Simulation, groups: tuple[AnswerGroup[AnswerChange], ...], state: ConsoleState) -> None:
        t = self._t
        count = len(simulation.answers)
        if count > 1:
            self._status.set_text(t("{count} answers would change", count=count))
        else:
            self._status.set_text(t("1 answer would change" if count else "No answers would change."))
        self._answers.set_visibility(True)
        self._effects.set_visibility(True)
        self._servers = names_by_endpoint(state)
        self._pager.show(groups, restart=True)
        changes = [_with_display_names(t, group, state) for group in groups[:MAX_DRAWN_ANSWERS]]
        self._chart.set_visibility(bool(count)).show(flow_chart(t, changes))
        self._show_effects(simulation)
        self._loads.show(loads_markup(t, simulation.traffic))
        self._traffic.set_visibility(bool(simulation.traffic.addresses or simulation.traffic.pools))

    def _draw_rows(self, groups: Sequence[AnswerGroup[AnswerChange]]) -> None:
        with self._rows.clear():
            draw_answer_rows(self._t, groups, self._servers)

    def _show_effects(self, simulation: Simulation) -> None:
        t = self._t
        lost_pool_groups = group_answers(simulation.own_lines_lost).groups
        fallback_groups = group_answers(simulation.fallen_back).groups
        title_of = t.titles().title
        effects = {
            t("No page"): [
                f"{_first_and_count(group.access_domains)} ({t.reason(group.row.reason)})"
                for group in fallback_groups
                if group.row.lacks_page
            ],
            t("Addresses down"): [*map(title_of, simulation.addresses_out)],
            t("Down for some lines"): [
                f"{title_of(name)} ({', '.join(map(t.line, lines))})" for name, lines in simulation.down_for.items()
            ],
            t("Still answered, because too few locations would notice"): [
                title_of(name) for name in simulation.ignored_cuts if name not in simulation.unchecked_for
            ],
            t("Unnoticed, because no location on the line checks it"): [
                f"{title_of(name)} ({', '.join(map(t.line, lines))})"
                for name, lines in simulation.unchecked_for.items()
            ],
            t("Pools down"): simulation.pools_out,
            t("Forced up by an override"): [*map(title_of, simulation.kept_by_hand)],
            t("Not monitored, so the failure would go unnoticed"): [*map(title_of, simulation.unnoticed)],
            t("Lines that lose their own pools"): [
                f"{_first_and_count(group.access_domains)} · {t.line(group.row.line)}" for group in lost_pool_groups
            ],
            t("All down, with a fallback answer"): [
                f"{_first_and_count(group.access_domains)} ({t.reason(group.row.reason)})"
                for group in fallback_groups
                if not group.row.lacks_page
            ],
            t("Held back by the brake"): [t.reason(simulation.brake_reason)] if simulation.brake_reason else [],
        }
        items = [
            item(html_tag("strong", {}, title + t(": ")), span(", ".join(names)))
            for title, names in effects.items()
            if names
        ]
        self._list.show(*(items or [item("–")]))


def _with_display_names(t: Translator, group: AnswerGroup[AnswerChange], state: ConsoleState) -> AnswerChange:
    """The answer of a group, with line names in place of line codes and address names in place of IP addresses."""
    name, _, type_ = group.access_domains[0].rpartition("/")
    names = names_by_endpoint(state, name, type_)
    before = tuple(names.get(endpoint, endpoint) for endpoint in group.row.before)
    after = tuple(names.get(endpoint, endpoint) for endpoint in group.row.after)
    line = t.clients(group.row.line, group.row.regions)
    return replace(
        group.row, access_domain=_first_and_count(group.access_domains), line=line, before=before, after=after
    )


def _first_and_count(access_domains: Sequence[str]) -> str:
    """The first access domain and the number of the others: `www.example.com/A +3`."""
    others = len(access_domains) - 1
    return access_domains[0] + (f" +{others}" if others else "")
