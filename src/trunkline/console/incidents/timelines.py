"""Draws when the users on each line had no service. A solid bar is certain, and a pale one is possible."""

from collections.abc import Iterator
from typing import NamedTuple

from trunkline.client.incident_report import distinct_timelines, merged_timelines, users_of
from trunkline.console.i18n import Translator, capitalized
from trunkline.console.parts.markup import Markup, html_tag, item, join_markup, span
from trunkline.results.incidents import LoggedIncident, Timeline


class Axis(NamedTuple):
    """The times at the left and right edge."""

    start: float
    end: float

    def bar(self, since: float, until: float, classes: str) -> Markup:
        length = max(self.end - self.start, 1.0)
        left = max(0.0, 100 * (since - self.start) / length)
        right = min(100.0, 100 * (until - self.start) / length)
        return html_tag(
            "span", {"class": classes, "style": f"left:min({left:.2f}%,100% - 3px);width:{right - left:.2f}%"}
        )


def timelines(t: Translator, incident: LoggedIncident, now: float) -> Markup:
    """A row for each line, a row for the periods without reports, and the legend."""
    axis = Axis(incident.began.low, incident.caches_expired or now)
    rows = [
        _row(_title(t, line), t.reason(incident.length_on(line)), join_markup(*_bars(line, axis)))
        for line in distinct_timelines(merged_timelines(incident))
    ]
    for location in dict.fromkeys(gap.location for gap in incident.gaps):
        gaps = [gap for gap in incident.gaps if gap.location == location and gap.since < axis.end]
        bars = (axis.bar(gap.since, gap.until or now, "gap") for gap in gaps)
        if gaps:
            rows.append(_row(t.location(location or "here"), t("no reports"), join_markup(*bars)))
    edges = html_tag("div", {"class": "quiet edges"}, span(t.time(axis.start)), span(t.time(axis.end)))
    legend = t("Solid: certainly without service. Pale: possibly, or only some of the users.")
    return join_markup(html_tag("ul", {}, *rows), edges, html_tag("p", {"class": "quiet"}, legend))


def _title(t: Translator, line: Timeline) -> str:
    return capitalized(t.reason(users_of(line)))


def _row(title: str, length: str, bars: Markup) -> Markup:
    heading = html_tag("div", {"class": "edges"}, span(title, "name"), span(length))
    return item(heading, html_tag("div", {"class": "track", "aria-hidden": "true"}, bars))


def _bars(line: Timeline, axis: Axis) -> Iterator[Markup]:
    for period in line.periods:
        yield axis.bar(period.began.low, period.ended.high if period.ended else axis.end, "possible")
    for period in line.periods:
        certain_end = period.ended.low if period.ended else axis.end
        if not (period.is_partial or period.is_unproven) and certain_end > period.began.high:
            yield axis.bar(period.began.high, certain_end, "certain")
