"""A list of incidents, with one row for each."""

from urllib.parse import quote

from trunkline.console.i18n import Translator
from trunkline.console.parts.data_table import Cell
from trunkline.console.parts.markup import html_tag
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.state import DOWN, FAILED_OVER, FAILING, State, chip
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


def incident_cells(t: Translator, incident: LoggedIncident) -> list[str | Cell]:
    """Its summary, state, cause and start."""
    link = html_tag("a", {"href": f"/incidents/{quote(incident.id, safe='')}"}, t.sentence(incident.summary_reason))
    causes = incident.causes[:MAX_NAMED_CAUSES]
    titles = {cause.name: t.reason(cause.title) for cause in incident.shown_causes if cause.title}
    named = list(dict.fromkeys(titles.get(cause.name) or t.name(cause.kind, cause.name) for cause in causes))
    more = f" +{incident.cause_count - len(named)}" if incident.cause_count > len(named) else ""
    cause = t.sentence(incident.cause_reason) if incident.cause_reason and len(named) > 1 else ", ".join(named) + more
    began = Cell(format_time(t, incident.began.high), "began")
    return [Cell(link, tag="th"), chip(t, incident_state(incident)), cause, began]
