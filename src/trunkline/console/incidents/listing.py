"""A list of incidents, with one line for each."""

from __future__ import annotations

from urllib.parse import quote

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import DOWN, FAILED_OVER, FAILING, State, chip
from trunkline.console.parts.widgets import title_row
from trunkline.results.incidents import LoggedIncident

UPDATE_INTERVAL = 2.0
"""Seconds between two reads of incidents."""

MAX_NAMED_CAUSES = 3

_STATES = {"down": DOWN, "failing": FAILING, "failover": FAILED_OVER}
OVER = State("off", "history", "Over")


def incident_state(incident: LoggedIncident) -> State:
    """Red while users get no working server, amber until the causes are repaired, and then grey."""
    if incident.ended:
        return OVER
    lasting = {period.level for line in incident.timelines for period in line.periods if not period.ended}
    return next((state for level, state in _STATES.items() if level in lasting), FAILED_OVER)


def incident_row(t: Translator, incident: LoggedIncident) -> Markup:
    """An item of a list with the class `incident-list`."""
    link = html_tag("a", {"href": f"/incidents/{quote(incident.id, safe='')}"}, t.reason(incident.summary_reason))
    named = [cause.name for cause in incident.causes[:MAX_NAMED_CAUSES]]
    more = f" +{incident.cause_count - len(named)}" if incident.cause_count > len(named) else ""
    facts = html_tag("span", {"class": "quiet block"}, ago(t, incident.began.high), " · ", ", ".join(named), more)
    return item(span(chip(t, incident_state(incident))), html_tag("div", {}, link, facts))


class RecentIncidents(RefreshTask):
    """The panel on Home. It is hidden if there was no incident in the last week."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        with ui.element("section").classes("panel incidents").set_visibility(False) as self._section:
            with title_row(ctx.t("Incidents")):
                ui.link(ctx.t("All incidents"), "/incidents")
            self._list = MarkupElement("ol", classes="incident-list")

    async def start(self) -> None:
        """Reads the incidents before the page is sent, and then regularly."""
        await self.run_once()
        self._ctx.run_every(UPDATE_INTERVAL, self._read)

    async def _read(self) -> None:
        incidents = await self._ctx.call(self._ctx.feed.recent.incidents)
        self._section.set_visibility(bool(incidents))
        self._list.show(*(incident_row(self._ctx.t, incident) for incident in incidents))
