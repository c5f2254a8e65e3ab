"""Draws the grid of a problem: a row for the users on each line, and a column for each server."""

from collections.abc import Sequence

from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import line_users, percent_failed, server_path
from trunkline.console.parts.markup import Markup, html_tag, icon, join_markup, span
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import (
    BY_EFFECT,
    DEGRADED,
    DOWN,
    DRAINED,
    FORCED_DOWN,
    NOT_MONITORED,
    STANDBY,
    UNKNOWN,
    UNSTEADY,
    UP,
    chip,
)
from trunkline.reasons.reason import Reason
from trunkline.results.problems import Grid, GridCell, GridRow

CELL_STATES = {
    "up": UP,
    "standby": STANDBY,
    "failing": DEGRADED,
    "unsteady": UNSTEADY,
    "down": DOWN,
    "drained": DRAINED,
    "forced_down": FORCED_DOWN,
    "not_monitored": NOT_MONITORED,
}

TITLES = {
    "all_down": "No server is left for {users}",
    "failing": "A failing server is given to {users}",
    "failed_over": "Other servers have taken over for {users}",
    "reduced": "Fewer servers are left for {users}",
}
"""The effects that make a title, the worst first."""


def grid_title(t: Translator, grid: Grid) -> str:
    """Who is hurt most by the problem, and how; empty if it has made no answer worse."""
    for effect, title in TITLES.items():
        if rows := [row for row in grid.rows if row.effect == effect and not row.has_other_cause]:
            if effect == "failed_over":  # so they have for some users of the lines with fewer servers
                rows += [row for row in grid.rows if row.effect == "reduced" and not row.has_other_cause]
            lines = [row.line for row in rows]
            is_everyone = len(lines) == len(grid.rows) and not grid.more_lines and {"any", "default"} & set(lines)
            users = t.reason(Reason("all_users") if is_everyone else _users_on(lines))
            if grid.regions:
                users = t.reason(Reason("users_in", regions=grid.regions))
            versions = {row.version for row in rows}
            version = versions.pop() if len(versions) == 1 else ""
            return t(title, users=t("{users} over {version}", users=users, version=version) if version else users)
    return ""


def _users_on(lines: Sequence[str]) -> Reason:
    named = tuple(line for line in lines if line != "default")
    others = Reason("others") if "default" in lines else None
    return Reason("users_on", lines=named, others=others) if named else Reason("other_users")


def grid_markup(t: Translator, grid: Grid) -> Markup:
    """The table and its legend."""
    columns = zip(grid.servers, grid.titles or grid.servers, strict=True)
    links = (html_tag("a", {"href": server_path(name)}, title) for name, title in columns)
    titles = (html_tag("th", {"scope": "col"}, title) for title in (t("Users"), *links))
    head = html_tag("thead", {}, html_tag("tr", {}, *titles))
    body = html_tag("tbody", {}, *(_row(t, row) for row in grid.rows))
    table = html_tag("table", {"class": "health-grid", "style": f"--servers:{len(grid.servers)}"}, head, body)
    return join_markup(table, html_tag("p", {"class": "quiet grid-legend"}, *_legend(t, grid)))


def _row(t: Translator, row: GridRow) -> Markup:
    title = span(line_users(t, row.line, row.regions) + ("" if row.is_checked else " *"), "name")
    servers = t.reason(row.answered_reason) if row.answered_reason else ", ".join(row.answer)
    answer = span(join_markup(t("Answer:"), " ", span(servers or "–")), "quiet row-answer")
    heading = html_tag("th", {"scope": "row"}, title, chip(t, BY_EFFECT.get(row.effect, UNKNOWN)), answer)
    return html_tag("tr", {}, heading, *(_cell(t, cell) for cell in row.cells))


def _cell(t: Translator, cell: GridCell) -> Markup:
    state = CELL_STATES.get(cell.state, UNKNOWN)
    label = span(join_markup(icon(state.icon), span(t(state.label))), "cell-state")
    notes: list[str] = [t("{version} only", version=cell.version)] if cell.version else []
    if cell.state == "unsteady" and cell.failed_share is not None:
        notes.append(percent_failed(t, cell.failed_share))
    elif cell.state in ("down", "failing") and cell.since:
        notes.append(duration(t, cell.since))
    classes = f"state-{state.code} answered" if cell.is_answered else f"state-{state.code}"
    if cell.working_names:
        notes.append(t.reason(Reason("other_names_work", count=cell.working_names)))
        classes += " some-names"
    return html_tag("td", {"class": classes}, label, *(span(note, "cell-note") for note in notes))


def _legend(t: Translator, grid: Grid) -> list[Markup]:
    notes = []
    if not all(row.is_checked for row in grid.rows):
        notes.append(t("*: checked only from other networks"))
    if grid.more_servers:
        notes.append(t("Addresses not shown: {count}", count=f"{grid.more_servers:,}"))
    if grid.more_lines:
        notes.append(t("Lines not shown: {count}", count=grid.more_lines))
    return [span(note) for note in notes]
