"""The first page: what is wrong now, the servers, drafts, recent changes, gaps, and queries by line."""

import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import lru_cache
from typing import NamedTuple
from urllib.parse import unquote

from nicegui import ui

from trunkline.console.console_state import CACHED_STATES
from trunkline.console.doctor_card import DoctorCard
from trunkline.console.drafts.storage import draft_paths
from trunkline.console.event_markup import change_kind, renaming_text, write_reason
from trunkline.console.i18n import Translator, capitalized
from trunkline.console.page import Page, PageContext
from trunkline.console.parts import formatting
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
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
from trunkline.results.documents import ChangeGroup, HistoryEntry, RecordedChange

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

MAX_NAMED = 2
"""More objects of one kind are only counted."""


async def build(ctx: PageContext) -> None:
    """Builds the page; later changes update it in place."""
    has_domains = (await ctx.feed.current_state()).has_domains
    with ui.element("div").classes("row between home-title"):
        Text("h1", ctx.t("Home"))
        if has_domains and ctx.may_change("access_domain"):
            _new_domain_button(ctx.t).props("outline")
    if not has_domains:
        _draw_welcome(ctx)
    await ProblemPanel(ctx).follow(ctx)
    await ServerBoard(ctx).follow(ctx)
    steps = ui.element("div").classes("steps")
    await _draw_drafts(ctx)
    show_changes = _draw_changes(ctx)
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
        with title_row(ctx.t("Recent changes")), ui.element("div").classes("row links"):
            ui.link(ctx.t("All incidents"), "/incidents")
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
    by: str
    text: str
    reason: str


@lru_cache(CACHED_STATES)
def _recent_rows(t: Translator, activity: RecentActivity, now: int) -> tuple[Markup, ...]:
    """The rows of the list. `now` is in whole seconds, so pages that are updated in the same second share a result."""
    changes = [_write(t, write) for write in activity.writes]
    changes += [_Change(table.at, table.by, t("changed the line table"), table.why) for table in activity.tables]
    changes.sort(key=lambda change: change.at, reverse=True)
    rows = tuple(_recent_row(t, change, now) for change in changes[:MAX_WRITES])
    return rows or (item(t("No events yet."), classes="quiet"),)


def _recent_row(t: Translator, change: _Change, now: int) -> Markup:
    reason = span(change.reason, "quiet because", title=change.reason)
    when_and_who = span(join_markup(ago(t, change.at, now), " · ", change.by), "quiet when")
    return item(html_tag("div", {}, capitalized(change.text)), reason, when_and_who)


def _write(t: Translator, write: HistoryEntry) -> _Change:
    if write.renamed:
        own_reason = "" if read_change_reason(write.why) else write.why
        return _Change(write.at, write.by, renaming_text(t, write.renamed), own_reason)
    text = describe_changes(t, write.changes, write.groups, write.left_out)
    if not any(change.kind in SECTION_OF for change in write.changes):
        text = t("set the active member")
    return _Change(write.at, write.by, text, write_reason(t, write.why))


def describe_changes(
    t: Translator, changes: Sequence[RecordedChange], groups: Sequence[ChangeGroup] = (), left_out: int = 0
) -> str:
    """What a write did, such as `created monitor web, 8 pools; deleted pool D`. The `groups` also count changes that
    are `left_out`."""
    counts = Counter[tuple[str, str]]()
    for group in groups:
        counts[group.what, group.kind] += group.count
    listed: dict[tuple[str, str], list[RecordedChange]] = {}
    for change in changes:
        if change.kind in SECTION_OF:  # unlike the keys that a node makes for a new zone
            listed.setdefault((change_kind(change), change.kind), []).append(change)
    counts = Counter({key: len(alike) for key, alike in listed.items()}) | counts
    titles_by_action: dict[str, list[str]] = {}
    for (what, kind), count in counts.items():
        alike = listed.get((what, kind), [])
        action = _action_on_addresses(what, alike) if kind == "override" else None
        titles_by_action.setdefault(action or what, []).extend(_titles(t, kind, alike, count, is_bare=bool(action)))
    phrases = [t(ACTIONS[action], what=t(", ").join(titles)) for action, titles in titles_by_action.items()]
    is_complete = counts.total() - sum(map(len, listed.values())) >= left_out
    return t("; ").join(phrases) + ("" if is_complete else " …")


def _action_on_addresses(what: str, overrides: Sequence[RecordedChange]) -> str | None:
    """The key of ACTIONS for what these overrides do to their addresses; None unless they all do the same."""
    if what == "deleted":
        return "put_back"
    states = {change.after.get("state") for change in overrides if change.after}
    return states.pop() if len(states) == 1 else None


def _titles(t: Translator, kind: str, alike: Sequence[RecordedChange], count: int, *, is_bare: bool) -> list[str]:
    """Names or counts the objects of one kind. With `is_bare`, overrides stand for their addresses."""
    names = [change.title or formatting.display_name(t, kind, change.key) for change in alike]
    is_listed = len(alike) == count
    if is_bare and is_listed and count > 1:
        return formatting.addresses_by_machine(t, [change.key for change in alike])
    if count > MAX_NAMED or not is_listed:
        return [formatting.counted(t, "address" if is_bare else kind, count)]
    kind_name = formatting.kind_name(t, kind)
    in_sentence = kind_name.lower() if t.language == "en" else kind_name
    return names if is_bare else [f"{in_sentence} {name}" for name in names]


PAGE = Page(
    "/", "Home", "home", build, position=0, has_own_heading=True, parts={"Availability": "/", "Incidents": "/incidents"}
)
