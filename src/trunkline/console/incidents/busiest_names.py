"""The panel on Home with the busiest names, each with its last 30 days as a bar for each line."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from urllib.parse import quote

from nicegui import ui

from trunkline.client.incident_report import availability_rows, percent_text
from trunkline.console.i18n import Translator
from trunkline.console.incidents.timelines import Axis
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import line_users, object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import DAY
from trunkline.console.parts.widgets import title_row
from trunkline.console.readers import BusyName
from trunkline.reasons.durations import duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import Bounds, LineAvailability, NameAvailability
from trunkline.results.traffic import rate_text

UPDATE_INTERVAL = 10.0
"""Seconds between two reads."""

PERIOD = 30 * DAY

RESOLUTION = 3600.0
"""Seconds. Periods that are closer together are drawn as one."""

MIN_VISIBLE = 6 * 3600.0
"""Seconds. A shorter record is drawn with this length."""

MAX_LINES = 5
"""The number of bars for a name. If it has more lines, those with the lowest availability are shown."""


class BusiestNames(RefreshTask):
    """The panel draws itself into the current element, and is hidden until it has names."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._is_wanted = False
        t = ctx.t
        with ui.element("section").classes("panel busiest-names").set_visibility(False) as self._section:
            with title_row(t("Busiest names, last 30 days")), ui.element("div").classes("row links"):
                ui.link(t("All access domains"), "/domains")
                ui.link(t("All incidents"), "/incidents")
            self._list = MarkupElement("ol")
            MarkupElement("p", *_legend(t), classes="quiet bar-legend")
        ctx.run_every(UPDATE_INTERVAL, self.run_once)

    async def show_if(self, is_wanted: bool) -> None:
        """Shows or hides the panel. While it is hidden, it reads nothing."""
        if is_wanted != self._is_wanted:
            self._is_wanted = is_wanted
            await self.run_once()

    async def _read(self) -> None:
        ctx = self._ctx
        names = await ctx.call(ctx.feed.recent.busiest_names, ctx.state.revision) if self._is_wanted else ()
        self._section.set_visibility(bool(names) and self._is_wanted)
        self._list.show(*(name_markup(ctx.t, name) for name in names))


def name_markup(t: Translator, name: BusyName) -> Markup:
    """An item of the list: the name, and a row for each line."""
    availability = name.availability
    title = name.typed_name or availability.name
    link = html_tag("a", {"class": "name", "href": object_path("access_domain", name.key)}, title)
    facts = [span(t("{rate} queries/s", rate=rate_text(name.rate)), "quiet")]
    if _is_young(availability):
        facts.append(span(t("since {when}", when=t.time(availability.since, "%m-%d %H:%M")), "quiet"))
    if availability.incidents:
        path = f"/incidents?name={quote(availability.name, safe='')}"
        facts.append(html_tag("a", {"href": path}, t("Incidents: {count}", count=availability.incidents)))
    merged = dict(availability_rows(availability))
    lowest = sorted(merged, key=lambda line: line.percent.low)[:MAX_LINES]
    if left_out := len(merged) - len(lowest):
        facts.append(span(t("Lines not shown: {count}", count=left_out), "quiet"))
    rows = (_row(t, line, regions, availability) for line, regions in merged.items() if line in lowest)
    return item(html_tag("div", {"class": "name-facts"}, link, *facts), html_tag("div", {"class": "month"}, *rows))


def _is_young(availability: NameAvailability) -> bool:
    """Whether the name or the node's record is younger than the bar."""
    return availability.until - availability.since < PERIOD - 1


def _row(t: Translator, line: LineAvailability, regions: Reason | None, availability: NameAvailability) -> Markup:
    axis = Axis(availability.until - PERIOD, availability.until)
    before_record = (
        [Bounds(axis.start, min(availability.since, axis.end - MIN_VISIBLE))] if _is_young(availability) else []
    )
    unknown = (axis.bar(*period, "gap") for period in _joined([*before_record, *line.unknown]))
    interrupted = (axis.bar(*period, "certain") for period in _joined(line.interrupted))
    lengths = {"Without service": line.seconds.high, "Unknown": line.unknown_seconds}
    notes = [
        f"{t(label)}{t(': ')}{t.reason(duration(math.ceil(length)))}" for label, length in lengths.items() if length
    ]
    description = t("; ").join(notes) or t("Available")
    attributes = {"class": "track", "role": "img", "aria-label": description, "title": description}
    track = html_tag("div", attributes, *unknown, *interrupted)
    return join_markup(span(line_users(t, line.line, regions)), track, span(percent_text(line.percent.low), "number"))


def _joined(periods: Iterable[Bounds]) -> list[tuple[float, float]]:
    """The start and end of each period, with those joined that the bar could not tell apart."""
    joined: list[tuple[float, float]] = []
    for period in sorted(periods, key=lambda period: period.low):
        if joined and period.low - joined[-1][1] < RESOLUTION:
            start, end = joined.pop()
            joined.append((start, max(end, period.high)))
        else:
            joined.append((period.low, period.high))
    return joined


def _legend(t: Translator) -> Iterator[Markup]:
    for classes, label in (("", t("Available")), ("certain", t("Without service")), ("gap", t("Unknown"))):
        yield span(join_markup(span(span("", classes) if classes else "", "track"), label))
