"""The first page: what is wrong now, numbers, access domains with their answers, recent changes, and drafts."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from typing import NamedTuple
from urllib.parse import quote, unquote

from nicegui import ui

from trunkline.client import Client, Json, StatusPage
from trunkline.console.console_state import CACHED_STATES, DocumentId, row_key
from trunkline.console.drafts.storage import draft_paths
from trunkline.console.event_markup import changed_answers
from trunkline.console.forms.dialog import open_form
from trunkline.console.i18n import Translator
from trunkline.console.page import Page, PageContext
from trunkline.console.pages.objects import UNAVAILABLE
from trunkline.console.parts import formatting
from trunkline.console.parts.data_table import Rows, StatusPager, draw_table
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago, duration
from trunkline.console.parts.search_words import search_filter
from trunkline.console.parts.state import (
    DEGRADED,
    DOWN,
    DOWN_FOR_SOME,
    DRAINING,
    FORCED_DOWN,
    NORMAL,
    State,
    chip,
    line_state,
    state_of,
)
from trunkline.console.parts.widgets import Text, on_page, panel, search_input, title_row
from trunkline.console.readers import MAX_ENTRIES, Rates, RecentActivity
from trunkline.console.series_panels import draw_queries_by_line
from trunkline.console.take_out.actions import put_back
from trunkline.console.take_out.drain import override_address
from trunkline.errors import TrunklineError
from trunkline.results.answers import AnswerEffect, Incident
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedMoment
from trunkline.results.status import DomainStatus, LineStatus, StatusCount
from trunkline.results.traffic import rate_text

MAX_LISTED_LINES = 6
"""How many lines are listed for each access domain. The page of the access domain lists all of them."""

ROWS_PER_PAGE = 15
"""How many access domains a page of the list has. Each row has several answers, so few rows keep loading fast."""

UPDATE_INTERVAL = 2.0
"""Seconds between two updates of query rates and recent changes."""

MAX_COLLAPSED_INCIDENTS = 3
"""How many incidents are shown at first: few enough to leave room for the access domains on the first screen."""

INCIDENT_STATES = {
    "down": DOWN,
    "forced_down": FORCED_DOWN,
    "drain": DRAINING,
    "held": State("down", "cancel", "Down, but still in answers"),
    "degraded": DEGRADED,
    "empty": State("down", "cancel", "Nothing to answer with"),
}


async def build(ctx: PageContext) -> None:
    """Builds the page; later changes update it in place."""
    if not (await ctx.feed.current_state()).has_domains:
        _draw_welcome(ctx)
    await IncidentSection(ctx).follow(ctx)
    await _draw_drafts(ctx)
    figures = _Figures(ctx)
    await figures.follow(ctx)
    domains = _Domains(ctx)
    await domains.pages.follow(ctx)
    await draw_queries_by_line(ctx)
    show_changes = _draw_changes(ctx)

    def read() -> tuple[Rates, RecentActivity]:
        return ctx.feed.meter.read(), ctx.feed.recent.read(ctx.state.read_at, ctx.state.revision)

    async def update() -> None:
        rates, activity = await ctx.call(read)
        figures.rate.set_text("–" if rates.all is None else rate_text(rates.all))
        domains.show_rates(rates)
        show_changes(activity)

    ctx.run_every(UPDATE_INTERVAL, update)


def _draw_welcome(ctx: PageContext) -> None:
    t = ctx.t
    with panel(t("No access domains yet")):
        if not ctx.may_change("access_domain"):
            Text("p", t("Your token is read-only. Log in with an operator token to set something up."))
            return
        advice = t("Set up the first one in a few steps: choose a scenario, then enter a domain name and your servers.")
        Text("p", advice)
        ui.button(t("Get started"), icon="rocket_launch", on_click=lambda: ui.navigate.to("/begin")).props("unelevated")


async def _draw_drafts(ctx: PageContext) -> None:
    """Links to the pages with drafts of this user, if the documents still exist."""
    paths = [path for path in draft_paths(ctx) if await _exists(ctx, path)]
    if paths:
        with ui.element("p").classes("row"):
            Text("span", ctx.t("Your drafts:"))
            for path in paths:
                _, _, key = unquote(path).split("/", 2)  # a path is /SECTION/KEY
                ui.link(key, path)


async def _exists(ctx: PageContext, path: str) -> bool:
    if id := formatting.document_at(path):
        with suppress(TrunklineError):
            await ctx.call(ctx.client.get, *id)
            return True
    return False


UNAVAILABLE_QUERY = f"?state={UNAVAILABLE}"


class _Figures(RefreshTask):
    """A row of numbers: the query rate, how many of the enabled objects of each kind are available, and the revision.

    The counts link to the lists of those objects, and the revision to the history.
    """

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        t = ctx.t
        with ui.element("dl").classes("figures"):
            self.rate = _figure(t("Queries per second"))
            self._counts = {
                "access_domains": _figure(t("Access domains available"), "/domains"),
                "pools": _figure(t("Pools available"), formatting.OBJECT_PATHS["pool"]),
                "addresses": _figure(t("Addresses available"), formatting.OBJECT_PATHS["address"]),
            }
            self._revision = _figure(t("Revision"), "/events?log=writes")
        self.rate.set_text("–")

    async def _read(self) -> None:
        state = self._ctx.state
        summary = await self._ctx.call(self._ctx.feed.reader.result, state.read_at, Client.summary)
        self._revision.set_text(str(state.revision))
        for section, figure in self._counts.items():
            count = summary.status.get(section, StatusCount(0, 0, 0))
            is_all_up = count.available == count.enabled
            figure.set_text(f"{count.available} / {count.enabled}")
            figure.classes(replace="all-up" if is_all_up else "some-down")
            list_path, _, _ = figure.props["href"].partition("?")
            figure.props["href"] = list_path if is_all_up else list_path + UNAVAILABLE_QUERY


def _figure(title: str, path: str = "") -> Text:
    with ui.element("div").classes("figure"):
        Text("dt", title)
        with ui.element("dd"):
            figure = Text("a" if path else "span")
    if path:
        figure.props["href"] = path
    return figure


class _Domains:
    """The list of access domains, those with problems first. Only the rows of the current page are read."""

    def __init__(self, ctx: PageContext) -> None:
        self._t = ctx.t
        t = ctx.t
        self._rates = Rates()
        with ui.element("section").classes("panel").props("id=access-domains"):
            with title_row(t("Access domains")):
                ui.space()
                if ctx.may_change("access_domain"):
                    ui.link(t("Presets"), "/begin")
                    new_button = ui.button(t("New access domain"), icon="add").props("flat dense")
                    new_button.on_click(lambda: open_form(ctx, "access_domain", None))
                self._search = search_input(t("Search"), lambda: self.pages.restart())
            titles = t("Access domain"), t("State"), t("Answers by line"), t("Queries/s")
            body = draw_table(titles, "domains", numbers=titles[-1:])
            self._rows = Rows[str, DomainStatus](body, self._draw_row, t("No access domains found."))
            self.pages = StatusPager(ctx, DomainStatus, self._show, self._filters, ROWS_PER_PAGE)

    def _filters(self) -> Mapping[str, Json]:
        return search_filter(self._search.value)

    def _show(self, page: StatusPage[DomainStatus]) -> None:
        self._rows.show({row_key(row): row for row in page.rows})

    def show_rates(self, rates: Rates) -> None:
        """Shows the queries per second of each access domain."""
        self._rates = rates
        self._rows.show(self._rows.current)

    def _draw_row(self, key: str) -> Callable[[DomainStatus], None]:
        t = self._t
        domain_name, _, _ = key.rpartition("/")
        link = html_tag("a", {"class": "name", "href": formatting.object_path("access_domain", key)}, domain_name)
        shown_row: DomainStatus | None = None
        with ui.element("tr"):
            name = MarkupElement("td")
            state = MarkupElement("td")
            answers = MarkupElement("td")
            rate = Text("td", "", "number")

        def show(row: DomainStatus) -> None:
            nonlocal shown_row
            queries = self._rates.domains.get((row.name, row.type), 0.0)
            rate.set_text("–" if self._rates.all is None else rate_text(queries))
            if row != shown_row:
                previous_answers = {status.line: status.answer for status in shown_row.answers} if shown_row else {}
                shown_row = row
                name.show(
                    link,
                    span(f"{row.type} · {formatting.policy_name(t, row.policy, sticky=row.sticky)}", "quiet block"),
                )
                state.show(chip(t, state_of(row)), span(t.reason(row.reason), "quiet block why"))
                answers.show(_answer_list(t, row.answers, previous_answers))

        return show


def _answer_list(t: Translator, answers: Sequence[LineStatus], previous: Mapping[str, Sequence[str]]) -> Markup:
    """The answers by line. Those that differ from `previous` (line → answer at the last update) are highlighted."""
    items = []
    for status in answers[:MAX_LISTED_LINES]:
        has_changed = status.line in previous and previous[status.line] != status.answer
        items.append(_answer(t, status, has_changed=has_changed))
    if left_out := len(answers) - len(items):
        items.append(item(span(t("and {count} more lines", count=left_out)), classes="quiet"))
    if not items:
        items.append(item(span(t("the zone's own records")), classes="quiet"))
    return html_tag("ul", {"class": "answers"}, *items)


def _answer(t: Translator, status: LineStatus, *, has_changed: bool) -> Markup:
    state = line_state(status)
    title = t.reason(status.reason)
    mark = ""
    if state is not NORMAL:
        title = f"{t(state.label)}: {title}"
        mark = span(icon(state.icon), f"not-normal state-{state.code}")
    line = span(t.line(status.line), "line")
    answer = span(formatting.shorten_list(status.answer) or t("no records"), "answer")
    return html_tag("li", {"class": "pair updated" if has_changed else "pair", "title": title}, mark, line, answer)


def _draw_changes(ctx: PageContext) -> Callable[[RecentActivity], None]:
    """Draws the latest changes of answers and of documents as one list. Returns the function that updates the list."""
    with ui.element("section").classes("panel"):
        with title_row(ctx.t("Recent changes")):
            ui.link(ctx.t("All events"), "/events")
        change_list = MarkupElement("ol", classes="recent")
    shown_activity: RecentActivity | None = None

    def show(activity: RecentActivity) -> None:
        nonlocal shown_activity
        if activity is not shown_activity:
            shown_activity = activity
            change_list.show(*_recent_rows(ctx.t, activity, int(time.time())))

    return show


class _Change(NamedTuple):
    """An entry of the recent changes. `at` is Unix time."""

    at: float
    text: str
    reason: str


@lru_cache(CACHED_STATES)
def _recent_rows(t: Translator, activity: RecentActivity, now: int) -> tuple[Markup, ...]:
    """The rows of the list. `now` is in whole seconds, so pages that are updated in the same second share a result."""
    changes = [*_switches(t, activity.switches), *(_write(t, write) for write in activity.writes)]
    newest = sorted(changes, reverse=True)[:MAX_ENTRIES]
    rows = tuple(_recent_row(t, change, now) for change in newest)
    return rows or (item(t("No events yet."), classes="quiet"),)


def _recent_row(t: Translator, change: _Change, now: int) -> Markup:
    reason = span(change.reason, "quiet because", title=change.reason)
    return item(span(ago(t, change.at, now), "quiet"), html_tag("div", {}, change.text), reason)


def _switches(t: Translator, moments: Sequence[LoggedMoment]) -> list[_Change]:
    return [
        _Change(moment.at, changed_answers(t, answers, moment), t.reason(answers.reason))
        for moment in moments
        for answers in moment.changes[:MAX_ENTRIES]
    ]


def _write(t: Translator, write: HistoryEntry) -> _Change:
    titles = ", ".join(formatting.document_title(t, change.kind, change.key) for change in write.changes)
    more = f" +{write.left_out}" if write.left_out else ""
    return _Change(write.at, f"{write.by}: {titles}{more}", t.change_reason(write.why))


class IncidentSection(RefreshTask):
    """The panel with the current problems. It draws itself into the current element, and is hidden until the node's
    first response."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._t = ctx.t
        self._shows_all = False
        with ui.element("section").classes("panel incidents").set_visibility(False) as self._section:
            self._title = Text("h2", self._t("Problems"))
            self._no_problems_note = Text("p", self._t("No problems: everything in use is available."), "all-up")
            self._list = ui.element("ul").classes("incident-list")
            self._more = ui.button(on_click=self._show_all).props("flat dense")
        self._rows = Rows[DocumentId, Incident](self._list, partial(_draw_incident, ctx))

    async def _read(self) -> None:
        state = self._ctx.state
        report = await self._ctx.call(self._ctx.feed.reader.result, state.read_at, Client.incidents)
        incidents = report.incidents if self._shows_all else report.incidents[:MAX_COLLAPSED_INCIDENTS]
        has_node_problems = bool(state.status and state.status.problems)  # the banner above shows them
        is_all_well = state.has_domains and not (incidents or has_node_problems)
        self._section.set_visibility(is_all_well or bool(incidents))
        for element in (self._title, self._list):
            element.set_visibility(bool(incidents))
        self._no_problems_note.set_visibility(not incidents)
        hidden_count = report.count - len(incidents)
        self._more.set_text(self._t("Show {count} more", count=hidden_count))
        self._more.set_visibility(hidden_count > 0 and not self._shows_all)
        self._rows.show({DocumentId(incident.kind, incident.name): incident for incident in incidents})

    def _show_all(self) -> None:
        self._shows_all = True
        self.request()


def _draw_incident(ctx: PageContext, id: DocumentId) -> Callable[[Incident], None]:
    t = ctx.t
    kind, name = id
    title = name if kind == "address" else formatting.document_title(t, kind, name)
    link = html_tag("a", {"class": "name", "href": formatting.object_path(kind, name)}, title)
    with ui.element("li"):
        cause = MarkupElement("p", classes="incident-cause")
        effect = MarkupElement("div", classes="incident-effect")
        with ui.element("div").classes("row incident-actions"):
            canvas_button = ui.button(t("Canvas")).props("outline dense")
            drain_button = ui.button(t("Drain …"), on_click=on_page(partial(override_address, ctx, name)))
            drain_button.props("outline dense")
            put_back_button = ui.button(t("Put back …"), on_click=on_page(partial(put_back, ctx, name)))
            put_back_button.props("outline dense")
            edit_button = ui.button(t("Edit …"), on_click=on_page(partial(open_form, ctx, *id)))
            edit_button.props("outline dense")
            events_button = ui.button(t("Events")).props("outline dense")
            events_button.props["href"] = f"/events?sought={quote(name, safe='')}"

    def show(row: Incident) -> None:
        endpoint = f" ({row.endpoint})" if row.endpoint else ""
        since = (duration(t, row.since), t(": ")) if row.since else ()
        reason = html_tag("span", {}, *since, t.reason(row.reason))
        state = DOWN_FOR_SOME if row.state == "down" and row.lines else INCIDENT_STATES.get(row.state, DOWN)
        cause.show(link, span(endpoint, "quiet"), chip(t, state), reason)
        effect.show(span(t.reason(row.effect_reason)), _details(t, row))
        may_override = ctx.may_change("override")
        is_overridden = "set_by_hand" in row.reason.codes or "forced" in row.reason.codes
        drain_button.set_visibility(may_override and row.state in ("down", "held", "degraded") and not is_overridden)
        put_back_button.set_visibility(may_override and row.state in ("drain", "forced_down") and is_overridden)
        edit_button.set_visibility(may_override and row.state == "degraded" and not is_overridden)
        canvas_button.set_visibility(bool(row.examples))
        if row.examples:
            canvas_path = formatting.object_path("access_domain", row.examples[0])
            canvas_button.props(f'href="{canvas_path}"')

    return show


def _details(t: Translator, row: Incident) -> Markup:
    """The expandable details of an incident's effect; empty if it has no effect."""
    if not row.access_domains:
        return Markup()
    changes = [item(_effect_markup(t, effect)) for effect in row.changes]
    names = [item(html_tag("a", {"href": formatting.object_path("access_domain", key)}, key)) for key in row.examples]
    if left_out := row.access_domains - len(names):
        names.append(item(t("and {count} more access domains", count=left_out), classes="quiet"))
    title = html_tag("summary", {}, t("Details"))
    return html_tag("details", {}, title, html_tag("ul", {}, *changes), html_tag("ul", {}, *names))


def _effect_markup(t: Translator, effect: AnswerEffect) -> Markup:
    lines = ", ".join(map(t.line, effect.lines))
    answers = f"{formatting.shorten_list(effect.before)} → {formatting.shorten_list(effect.after)}"
    domain_count = span(f" × {effect.access_domains}", "quiet")
    return html_tag("span", {}, span(f"{lines}: "), span(answers, "answer"), domain_count)


PAGE = Page("/", "Home", "home", build, position=0)
