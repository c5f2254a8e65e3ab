"""The list of incidents, and the page of one incident: who had no service, when, and why."""

import math
import time
from collections.abc import Iterable, Sequence
from functools import partial

from nicegui import ui

from trunkline.client import Client
from trunkline.client.incident_report import course_of, merged_timelines, report_of
from trunkline.console import event_markup
from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.incidents.listing import UPDATE_INTERVAL, incident_cells, incident_state
from trunkline.console.incidents.periods import CSV_TIME, SECONDS_TITLES, PeriodControls, Row
from trunkline.console.incidents.timelines import timelines
from trunkline.console.page import Page, PageContext
from trunkline.console.parts import widgets
from trunkline.console.parts.data_table import TableRows, draw_table
from trunkline.console.parts.formatting import document_title, line_users, object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import time_zone_name, utc_time
from trunkline.console.parts.state import chip
from trunkline.console.parts.widgets import Text, on_page, panel, title_row
from trunkline.errors import NotFound, TrunklineError
from trunkline.results.incidents import Cause, LoggedIncident
from trunkline.results.logs import LoggedStatus

BATCH_SIZE = 50
"""How many incidents are listed at first, and how many the button "Older incidents" adds."""

MAX_LISTED = 1000

MAX_STEPS = 50
"""How many changes of health the page of an incident lists."""

MAX_CAUSES_WITH_STEPS = 5


class _IncidentList(RefreshTask):
    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._name = ctx.query.get("name") or None
        self._limit = BATCH_SIZE
        with ui.element("section").classes("panel"):
            if self._name:
                Text("h2", self._name)
            self._controls = PeriodControls(ctx, ctx.t("Any time"), self.request, "incidents", self._read_rows)
            body = draw_table([*map(ctx.t, ("Incident", "State", "Causes", "Start"))], "objects incident-list")
            self._list = TableRows[str, LoggedIncident](body, partial(incident_cells, ctx.t))
            self._note = Text("p", "", "quiet")
            self._more = ui.button(ctx.t("Older incidents"), on_click=self._show_more).props("flat")
        self._more.set_visibility(False)

    async def _read(self) -> None:
        t = self._ctx.t
        try:
            incidents = await self._incidents(self._limit)
        except TrunklineError as error:
            self._note.set_text(t.refusal(error))
            return
        self._list.show({incident.id: incident for incident in incidents})
        if any(self._controls.period):
            empty_note = t("No incident is recorded for this period.")
        else:
            empty_note = t("This node has seen no failure that affected users.")
        self._note.set_text("" if incidents else empty_note)
        self._more.set_visibility(len(incidents) == self._limit < MAX_LISTED)

    async def _incidents(self, limit: int) -> Sequence[LoggedIncident]:
        since, until = self._controls.period
        read = self._ctx.client.logged_incidents
        return await self._ctx.call(read, name=self._name, since=since, until=until, limit=limit)

    async def _read_rows(self) -> list[Row]:
        """A row for each incident and line."""
        t = self._ctx.t
        incidents = await self._incidents(MAX_LISTED)
        titles = ("Incident", "From", "Until", "Names", "Causes", "Line", *SECONDS_TITLES)
        rows: list[Row] = [[*map(t, titles)]]
        for incident in incidents:
            began = t.time(incident.began.high, CSV_TIME)
            ended = t.time(incident.ended.high, CSV_TIME) if incident.ended else ""
            names = _listed(t, incident.typed_names or incident.names, incident.name_count)
            causes = _listed(t, [t.name(cause.kind, cause.name) for cause in incident.causes], incident.cause_count)
            for timeline in merged_timelines(incident):
                users = line_users(t, timeline.line, timeline.regions)
                most = math.ceil(timeline.seconds.high) if incident.has_bound_on(timeline) else ""
                seconds = math.floor(timeline.seconds.low), most
                rows.append([incident.id, began, ended, names, causes, users, *seconds])
        if len(incidents) == MAX_LISTED:
            rows.append([t("Only the newest {count} incidents are listed.", count=MAX_LISTED)])
        return rows

    def _show_more(self) -> None:
        self._limit += BATCH_SIZE
        self.request()


def _listed(t: Translator, names: Sequence[str], total: int) -> str:
    more = [t("and {count} more", count=total - len(names))] if total > len(names) else []
    return ", ".join([*names, *more])


async def build_list(ctx: PageContext) -> None:
    """`?name=` selects the incidents of one name. The list is live."""
    incidents = _IncidentList(ctx)
    await incidents.run_once()
    record = await ctx.call(ctx.client.incident_record)
    if record.older_nodes:
        when = ctx.t.time(record.since, "%Y-%m-%d %H:%M")
        nodes = ", ".join(record.older_nodes)
        Text("p", ctx.t("Recorded since {when}. For earlier incidents, ask {nodes}.", when=when, nodes=nodes), "quiet")
    ctx.run_every(UPDATE_INTERVAL, incidents.run_once)


class _IncidentPage(RefreshTask):
    def __init__(self, ctx: PageContext, incident: LoggedIncident) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._incident = incident
        t = ctx.t
        self._summary = MarkupElement("h1", classes="incident-summary")
        with ui.element("section").classes("panel"):
            self._timelines = MarkupElement("div", classes="line-times")
            ui.button(t("Report as text"), icon="content_copy", on_click=on_page(self._open_report)).props("outline")
        with panel(t("Causes")):
            self._causes = MarkupElement("ul", classes="incident-facts")
        with panel(t("Course")):
            self._course = MarkupElement("ul", classes="incident-facts")
            Text("p", t("Times are in {zone}.", zone=time_zone_name(t)), "quiet")
        with panel(t("Names")):
            self._names = MarkupElement("p")
        with ui.element("section").classes("panel"):
            with title_row(t("Steps of the locations")):
                ui.link(t("All events"), page_url("/events", {"since": utc_time(incident.began.low)}))
            self._steps = MarkupElement("ol", classes="timeline")

    async def _read(self) -> None:
        ctx = self._ctx
        t = ctx.t
        incident = self._incident = await ctx.call(ctx.client.logged_incident, self._incident.id)
        self._summary.show(chip(t, incident_state(incident)), span(t.sentence(incident.summary_reason)))
        self._timelines.show(timelines(t, incident, time.time()))
        causes = [_cause(t, cause) for cause in incident.shown_causes]
        self._causes.show(*causes, *_more(t, incident.further_causes, "li"))
        self._course.show(*(item(t.reason(sentence)) for sentence in course_of(incident)))
        self._names.show(
            ", ".join(incident.typed_names or incident.names),
            *_more(t, incident.name_count - len(incident.names), "div"),
        )
        steps = await ctx.call(_steps_of, ctx.client, incident)
        self._steps.show(*(item(html_tag("div", {"class": "event"}, event_markup.health(step, t))) for step in steps))

    async def _open_report(self) -> None:
        t = self._ctx.t
        report = report_of(self._incident)

        def text_in(language: str) -> str:
            other = Translator(language, t.zone, t.lines)
            return f"{other.reason(report)}\n{other('Times are in {zone}.', zone=time_zone_name(t))}"

        with widgets.titled_dialog(t("Report as text")) as dialog:
            languages = ui.toggle(dict(LANGUAGES), value=t.language)
            field = ui.textarea(t("Report"), value=text_in(t.language)).props("readonly rows=14").classes("wide")
            languages.on_value_change(lambda event: field.set_value(text_in(event.value)))
            copied = Text("p", "", "quiet").props("role=status")
            with ui.row().classes("actions"):
                widgets.copy_button(t, field, copied)
                ui.button(t("Close"), on_click=dialog.close)
        await widgets.dialog_result(dialog)


def _cause(t: Translator, cause: Cause) -> Markup:
    title = t.reason(cause.title) if cause.title else document_title(t, cause.kind, cause.name)
    link = html_tag("a", {"href": object_path(cause.kind, cause.name)}, title)
    names = ", ".join(cause.shown_beside)
    beside = t("Out of service already: {names}", names=names) if names else ""
    return item(link, span(t.sentence(cause.reason), "quiet block"), span(beside, "quiet block") if beside else "")


def _more(t: Translator, count: int, tag: str) -> Iterable[Markup]:
    return [html_tag(tag, {"class": "quiet"}, t("and {count} more", count=count))] if count else []


def _steps_of(client: Client, incident: LoggedIncident) -> list[LoggedStatus]:
    """The last changes of the causes' health during the incident, oldest first."""
    period = {"since": incident.began.high, "until": incident.ended.high if incident.ended else None}
    of_checks = [cause for cause in incident.shown_causes if cause.reason.code != "page_fails"]
    steps = [
        step
        for cause in of_checks[:MAX_CAUSES_WITH_STEPS]
        for step in client.log(LoggedStatus, kind=cause.kind, key=cause.name, limit=MAX_STEPS, **period)
    ]
    return sorted(steps, key=lambda step: step.at)[-MAX_STEPS:]


async def build_incident(ctx: PageContext) -> None:
    """Builds the page of one incident; it is live."""
    try:
        incident = await ctx.call(ctx.client.logged_incident, ctx.path["id"])
    except NotFound:
        Text("h1", ctx.t("Incident"))
        Text(
            "p", ctx.t("This node has no record of this incident. Try a node that was running at that time."), "notices"
        )
        return
    page = _IncidentPage(ctx, incident)
    await page.run_once()
    ctx.run_every(UPDATE_INTERVAL, page.run_once)


PAGES = (
    Page("/incidents", "Incidents", "history", build_list),
    Page("/incidents/{id}", "Incident", "history", build_incident, has_own_heading=True),
)
