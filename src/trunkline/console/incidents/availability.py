"""The panel with the availability of a name, for each line."""

import math
from urllib.parse import quote

from nicegui import ui

from trunkline.client.incident_report import availability_rows, length_of, percent_text
from trunkline.console.i18n import Translator
from trunkline.console.incidents.periods import CSV_TIME, SECONDS_TITLES, PeriodControls, Row
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import line_users
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import title_row
from trunkline.reasons.durations import duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LineAvailability, NameAvailability

UPDATE_INTERVAL = 5.0
"""Seconds between two reads."""

UNKNOWN = "Unknown for up to {length}, in which this node was not running or kept no record."

METHOD = (
    "Time without service is when some users may have had a failing server: from the last good check until the "
    "answer has expired from caches that respect the TTL. Failures that no health check finds are not included."
)


class AvailabilityPanel(RefreshTask):
    """The panel draws itself into the current element, and is filled after the page has been sent."""

    def __init__(self, ctx: PageContext, name: str) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._name = name
        with ui.element("section").classes("panel availability").set_visibility(False) as self._section:
            with title_row(ctx.t("Availability")):
                self._link = ui.link("", f"/incidents?name={quote(name, safe='')}")
            self._controls = PeriodControls(ctx, ctx.t("Last 30 days"), self.request, "availability", self._read_rows)
            self._content = MarkupElement("div")
        ctx.run_every(UPDATE_INTERVAL, self._read)

    async def _read(self) -> None:
        t = self._ctx.t
        period = self._controls.period
        availability = await self._availability()
        if period != self._controls.period:
            return
        self._link.set_text(t("Incidents: {count}", count=availability.incidents))
        self._content.show(_table(t, availability), _notes(t, availability, is_month=period.since is not None))
        self._section.set_visibility(True)

    async def _availability(self) -> NameAvailability:
        since, until = self._controls.period
        return await self._ctx.call(self._ctx.client.availability, self._name, since=since, until=until)

    async def _read_rows(self) -> list[Row]:
        t = self._ctx.t
        availability = await self._availability()
        titles = ("Name", "From", "Until", "Line", "Available at least (%)", *SECONDS_TITLES, "Unknown (seconds)")
        period = (t.time(at, CSV_TIME) for at in (availability.since, availability.until))
        subject = availability.name, *period
        rows: list[Row] = [[*map(t, titles)]]
        for line, regions in availability_rows(availability):
            percent = math.floor(line.percent.low * 1000) / 1000
            seconds = math.floor(line.seconds.low), math.ceil(line.seconds.high), math.ceil(line.unknown_seconds)
            rows.append([*subject, line_users(t, line.line, regions), percent, *seconds])
        return rows


def _table(t: Translator, availability: NameAvailability) -> Markup:
    if not availability.was_enabled:
        return html_tag("p", {}, t("The name was not enabled in this period."))
    titles = (t("Line"), t("Available at least"), t("Without service"), t("Unknown"))
    head = html_tag("tr", {}, *(html_tag("th", {"scope": "col"}, title) for title in titles))
    rows = (_row(t, line, regions) for line, regions in availability_rows(availability))
    return html_tag("table", {}, html_tag("thead", {}, head), html_tag("tbody", {}, *rows))


def _row(t: Translator, line: LineAvailability, regions: Reason | None) -> Markup:
    name = line_users(t, line.line, regions)
    unknown = duration(math.ceil(line.unknown_seconds))
    cells = (percent_text(line.percent.low), t.reason(length_of(line.seconds)), t.reason(unknown))
    return html_tag("tr", {}, html_tag("th", {"scope": "row"}, name), *(html_tag("td", {}, cell) for cell in cells))


def _notes(t: Translator, availability: NameAvailability, *, is_month: bool) -> Markup:
    since, until = (t.time(at, "%Y-%m-%d %H:%M") for at in (availability.since, availability.until))
    month = t("From {since} until {until}.", since=since, until=until)
    notes = [month if is_month else t("Recorded since {when}.", when=since)]
    if unknown_seconds := math.ceil(availability.unknown_seconds):
        length = t.reason(duration(unknown_seconds))
        notes.append(t(UNKNOWN, length=length))
    paragraphs = [" ".join(notes), t(METHOD)]
    if planned_seconds := math.ceil(availability.planned_seconds):
        paragraphs.insert(1, t.reason(Reason("planned_time", length=duration(planned_seconds))))
    return join_markup(*(html_tag("p", {"class": "quiet"}, text) for text in paragraphs))
