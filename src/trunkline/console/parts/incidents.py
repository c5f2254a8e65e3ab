"""The section of Home with the incidents: what is wrong, since when and why, and what clients get because of it."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from urllib.parse import quote

from nicegui import ui

from trunkline.console.canvas.override_dialog import drain_address
from trunkline.console.console_state import DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import document_title, object_path, shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import DOWN, DRAINING, FORCED_DOWN, State, chip
from trunkline.console.parts.widgets import Text, on_page
from trunkline.results.answers import AnswerEffect, Incident

SHOWN = 5
"""Incidents that are shown at first."""

STATES = {
    "down": DOWN,
    "forced_down": FORCED_DOWN,
    "drain": DRAINING,
    "held": State("down", "cancel", "Down, but still in answers"),
    "empty": State("down", "cancel", "Nothing to answer with"),
}


class IncidentSection(RefreshTask):
    """Draws itself into the current element. It is hidden until the first response."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx, self._t = ctx, ctx.t
        self._shows_all = False
        with ui.element("section").classes("panel incidents").set_visibility(False) as self._section:
            self._title = Text("h2", self._t("Problems"))
            self._fine = Text("p", self._t("No problems: everything in use is available."), "all-up")
            self._list = ui.element("ul").classes("incident-list")
            self._more = ui.button(on_click=self._show_all).props("flat dense")
        self._rows = Rows[DocumentId, Incident](self._list, partial(_draw_incident, ctx))

    async def _read(self) -> None:
        state = self._ctx.state
        found = await self._ctx.call(self._ctx.feed.reader.incidents, state.read_at)
        incidents = found.incidents[: None if self._shows_all else SHOWN]
        self._section.set_visibility(state.has_domains or bool(incidents))
        for element in (self._title, self._list):
            element.set_visibility(bool(incidents))
        self._fine.set_visibility(not incidents)
        rest = found.count - len(incidents)
        self._more.set_text(self._t("Show {count} more", count=rest)).set_visibility(rest > 0 and not self._shows_all)
        self._rows.show({(one.kind, one.name): one for one in incidents})

    def _show_all(self) -> None:
        self._shows_all = True
        self.request()


def _draw_incident(ctx: PageContext, id: DocumentId) -> Callable[[Incident], None]:
    t, (kind, name) = ctx.t, id
    link = html_tag(
        "a", {"class": "name", "href": object_path(*id)}, name if kind == "address" else document_title(t, *id)
    )
    with ui.element("li"):
        cause, effect = MarkupElement("p", classes="incident-cause"), MarkupElement("div", classes="incident-effect")
        with ui.element("div").classes("row incident-actions"):
            canvas = ui.button(t("Canvas")).props("outline dense")
            drain = ui.button(t("Drain …"), on_click=on_page(partial(drain_address, ctx, name))).props("outline dense")
            events = ui.button(t("Events")).props("outline dense")
            events.props["href"] = f"/events?log=standings&sought={quote(name, safe='')}"

    def show(row: Incident) -> None:
        endpoint = f" ({row.endpoint})" if row.endpoint else ""
        since = (duration(t, row.since), t(": ")) if row.since else ()
        why = html_tag("span", {}, *since, t.reason(row.reason))
        cause.show(link, span(endpoint, "quiet"), chip(t, STATES.get(row.state, DOWN)), why)
        effect.show(span(t.reason(row.effect_reason)), details(t, row))
        drain.set_visibility(kind == "address" and row.state in ("down", "held") and ctx.has_role("operator"))
        canvas.set_visibility(bool(row.examples))
        if row.examples:
            canvas.props(f'href="{object_path("access_domain", row.examples[0])}"')

    return show


def details(t: Translator, row: Incident) -> Markup:
    """An element that opens; empty if the incident has no effect."""
    if not row.access_domains:
        return Markup()
    changes = [item(_change(t, one)) for one in row.changes]
    names = [item(html_tag("a", {"href": object_path("access_domain", key)}, key)) for key in row.examples]
    if rest := row.access_domains - len(names):
        names.append(item(t("and {count} more access domains", count=rest), classes="quiet"))
    title = html_tag("summary", {}, t("Details"))
    return html_tag("details", {}, title, html_tag("ul", {}, *changes), html_tag("ul", {}, *names))


def _change(t: Translator, one: AnswerEffect) -> Markup:
    lines = ", ".join(map(t.line, one.lines))
    answers = f"{shorten_list(one.before)} → {shorten_list(one.after)}"
    return html_tag("span", {}, span(f"{lines}: "), span(answers, "answer"), span(f" × {one.access_domains}", "quiet"))
