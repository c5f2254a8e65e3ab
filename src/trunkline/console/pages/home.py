"""The first page: what is wrong now, the servers, drafts, recent changes, gaps, and queries by line."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import lru_cache
from typing import NamedTuple
from urllib.parse import unquote

from nicegui import ui

from trunkline.console.console_state import CACHED_STATES
from trunkline.console.doctor_card import DoctorCard
from trunkline.console.drafts.storage import draft_paths
from trunkline.console.event_markup import change_kind, renaming_text
from trunkline.console.i18n import Translator
from trunkline.console.page import Page, PageContext
from trunkline.console.parts import formatting
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.widgets import Text, panel, title_row
from trunkline.console.problem_panel import ProblemPanel
from trunkline.console.readers import MAX_WRITES, RecentActivity
from trunkline.console.series_panels import draw_queries_by_line
from trunkline.console.servers.board import ServerBoard
from trunkline.documents.kind_names import SECTION_OF
from trunkline.errors import TrunklineError
from trunkline.reasons.stored_changes import read_change_reason
from trunkline.results.documents import HistoryEntry, RecordedChange

ACTIONS = {
    "created": "created {what}",
    "changed": "changed {what}",
    "deleted": "deleted {what}",
    "drain": "drained {what}",
    "up": "forced {what} up",
    "down": "forced {what} down",
    "put_back": "ended the override of {what}",
}
"""The phrases for changes of documents, and for the states and the end of an override."""


async def build(ctx: PageContext) -> None:
    """Builds the page; later changes update it in place."""
    if not (await ctx.feed.current_state()).has_domains:
        _draw_welcome(ctx)
    await ProblemPanel(ctx).follow(ctx)
    await ServerBoard(ctx).follow(ctx)
    steps = ui.element("div").classes("steps")
    await _draw_drafts(ctx)
    show_changes = _draw_changes(ctx)
    if ctx.state.has_domains and ctx.may_change("access_domain"):
        with ui.element("p"):
            _new_domain_button(ctx.t).props("flat dense")
    DoctorCard(ctx, steps)
    await draw_queries_by_line(ctx)

    async def update() -> None:
        table_version = ctx.state.status.line_table if ctx.state.status else ""
        show_changes(await ctx.call(ctx.feed.recent.read, ctx.state.revision, table_version))

    await RefreshTask(update).follow(ctx)


def _draw_welcome(ctx: PageContext) -> None:
    t = ctx.t
    with panel(t("No access domains yet")):
        if not ctx.may_change("access_domain"):
            Text("p", t("Your token is read-only. Log in with an operator token to set something up."))
            return
        advice = t("Set up the first one in a few steps: choose a scenario, then enter a domain name and your servers.")
        Text("p", advice)
        _new_domain_button(t)


def _new_domain_button(t: Translator) -> ui.button:
    return ui.button(t("New access domain"), icon="add", on_click=lambda: ui.navigate.to(formatting.NEW_DOMAIN_PATH))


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


def _draw_changes(ctx: PageContext) -> Callable[[RecentActivity], None]:
    """Draws the latest changes of documents. Returns the function that updates the list."""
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
    changes = [_write(t, write) for write in activity.writes]
    changes += [_Change(table.at, f"{table.by} {t('changed the line table')}", table.why) for table in activity.tables]
    changes.sort(key=lambda change: change.at, reverse=True)
    rows = tuple(_recent_row(t, change, now) for change in changes[:MAX_WRITES])
    return rows or (item(t("No events yet."), classes="quiet"),)


def _recent_row(t: Translator, change: _Change, now: int) -> Markup:
    reason = span(change.reason, "quiet because", title=change.reason)
    return item(span(ago(t, change.at, now), "quiet"), html_tag("div", {}, change.text), reason)


def _write(t: Translator, write: HistoryEntry) -> _Change:
    if write.renamed:
        own_reason = "" if read_change_reason(write.why) else write.why
        return _Change(write.at, f"{write.by} {renaming_text(t, write.renamed)}", own_reason)
    more = f" +{write.left_out}" if write.left_out else ""
    return _Change(write.at, f"{write.by} {describe_changes(t, write.changes)}{more}", t.change_reason(write.why))


def describe_changes(t: Translator, changes: Iterable[RecordedChange]) -> str:
    """What a write did, such as `created Pool A, Pool B; deleted Pool D`."""
    titles_by_action: dict[str, list[str]] = {}
    for change in changes:
        if change.kind not in SECTION_OF:  # such as the keys that a node makes for a new zone
            continue
        action = change_kind(change)
        title = formatting.document_title(t, change.kind, change.title or change.key)
        if change.kind == "override":
            action = change.after.get("state", action) if change.after else "put_back"
            title = change.title or change.key
        titles_by_action.setdefault(action, []).append(title)
    phrases = [t(ACTIONS[action], what=t(", ").join(titles)) for action, titles in titles_by_action.items()]
    return t("; ").join(phrases)


PAGE = Page("/", "Home", "home", build, position=0, parts={"Availability": "/", "Incidents": "/incidents"})
