"""The page Weak points: the failures that leave clients without a server, overload a server, or go unnoticed.

Its second view simulates the failures that the user chooses.
"""

from collections.abc import Sequence

from nicegui import ui

from trunkline.console.diagnostics.query_form import set_page_url
from trunkline.console.diagnostics.simulation import SimulateView
from trunkline.console.diagnostics.simulation_url import SIMULATE_VIEW, simulation_url
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import ListPager
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, section_links
from trunkline.errors import TrunklineError
from trunkline.results.traffic import rate_text
from trunkline.results.weak_points import FAILURE_KINDS, MAX_ROWS_OF_SORT, WeakPoint, WeakPoints

PATH = "/weak-points"

ROWS_PER_PAGE = 50


async def build(ctx: PageContext) -> None:
    """Builds the view that the URL parameter `view` selects."""
    t = ctx.t
    view = SIMULATE_VIEW if ctx.query.get("view") == SIMULATE_VIEW else "list"
    titles = {"list": t("Failures that would hurt"), SIMULATE_VIEW: t("Simulate failures")}
    section_links(t("Views"), f"{PATH}?view=", titles, view)
    if view == SIMULATE_VIEW:
        SimulateView(ctx)
    else:
        _ListView(ctx)


class _ListView:
    """A search may take seconds, so it is repeated only on request."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._result: WeakPoints | None = None
        self._search = RefreshTask(self._find)
        with ui.element("div").classes("panel"):
            Text("p", t("Tries the failure of every server, pool and path from a line. Nothing is changed."), "quiet")
            with ui.element("div").classes("row query-row"):
                kinds = {"": t("Everything"), "server": t("Servers"), "path": t("Paths"), "pool": t("Pools")}
                only = ctx.query.get("only", "")
                self._only = ui.select(kinds, label=t("What fails"), value=only if only in FAILURE_KINDS else "")
                self._only.classes("question-type").props("outlined dense").on_value_change(self._start)
                self._pairs = ui.switch(t("Also two at once"), value=ctx.query.get("pairs") == "true")
                self._pairs.on_value_change(self._start)
                self._all = ui.switch(t("List all"), value=ctx.query.get("all") == "true").on_value_change(self._start)
                ui.button(t("Search again"), icon="refresh", on_click=self._start)
            self._status = Text("p", t("Searching …"), "message").props("role=status")
            self._outdated = Text("p", t("The configuration has changed since this search."), "message has-changes")
            self._outdated.set_visibility(False)
            self._refused = Text("p", "", "refused").props("role=alert")
            self._notes = MarkupElement("ul", classes="effects quiet")
        with ui.element("div").classes("panel").set_visibility(False) as self._panel:
            self._rows = MarkupElement("ul", classes="weak-points")
            self._pager = ListPager[WeakPoint](t, self._draw_rows, ROWS_PER_PAGE)
        self._search.request()
        ctx.on_update(lambda state: self._show_if_outdated())

    def _start(self) -> None:
        switches = {"pairs": self._pairs.value, "all": self._all.value}
        set_page_url(PATH, {"only": self._only.value, **{name: "true" for name, is_on in switches.items() if is_on}})
        self._status.set_text(self._t("Searching …"))
        self._search.request()

    async def _find(self) -> None:
        t = self._t
        only = [self._only.value] if self._only.value else []
        limit = MAX_ROWS_OF_SORT if self._all.value else None
        try:
            result = await self._ctx.call(self._ctx.client.weak_points, only, pairs=self._pairs.value, limit=limit)
        except TrunklineError as error:
            self._show(None)
            self._refused.set_text(t.refusal(error))
        else:
            self._show(result)
            self._refused.set_text("")

    def _show(self, result: WeakPoints | None) -> None:
        t = self._t
        self._result = result
        summary = "Weak points: {count}. Failures tried: {tried}."
        self._status.set_text(t(summary, count=result.count, tried=result.tried) if result else "")
        self._notes.show(*(item(t.reason(note.reason)) for note in (result.notes if result else ())))
        self._panel.set_visibility(bool(result and result.points))
        self._pager.show(result.points if result else (), restart=True)
        self._show_if_outdated()

    def _show_if_outdated(self) -> None:
        self._outdated.set_visibility(self._result is not None and self._result.revision < self._ctx.state.revision)

    def _draw_rows(self, points: Sequence[WeakPoint]) -> None:
        self._rows.show(*(_row(self._t, point) for point in points))


def _row(t: Translator, point: WeakPoint) -> Markup:
    titles = {"no_server": t("No working server"), "overload": t("Overload"), "unnoticed": t("Unnoticed")}
    failures = " + ".join(t.reason(failure.reason) for failure in point.failures)
    link = html_tag("a", {"href": simulation_url(point.failures)}, t("If {failure} fails", failure=failures))
    extent = [t("{rate} queries/s", rate=rate_text(point.rate))] if point.rate else []
    if point.examples:
        extent.append(point.examples[0] + (f" +{point.count - 1:,}" if point.count > 1 else ""))
    repeats_title = point.effect == "no_server" and not point.lines
    return item(
        html_tag("p", {}, span(titles[point.effect], "effect"), link),
        "" if repeats_title else html_tag("p", {}, t.reason(point.reason)),
        html_tag("p", {"class": "quiet"}, " · ".join(extent)),
        classes=point.effect,
    )


PAGE = Page(
    PATH,
    "Weak points",
    "gpp_maybe",
    build,
    position=23,
    group=Group.DIAGNOSTICS,
    parts={"Simulate failures": simulation_url(())},
)
