"""The parts of pages that concern teams: the filter of lists, the choice of a team, and notes on who owns what."""

import asyncio
from collections.abc import Awaitable, Callable, Collection
from contextlib import AbstractContextManager, nullcontext, suppress
from functools import partial

from nicegui import background_tasks, ui

from trunkline.console.console_state import DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.widgets import Text
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.pool import Address
from trunkline.documents.team import Team
from trunkline.documents.values.dns_name import parse_name, to_text
from trunkline.documents.zones.records import owner_name
from trunkline.documents.zones.zone import Zone
from trunkline.errors import TrunklineError
from trunkline.results.documents import RecordedChange


class TeamFilter:
    """The input that limits a list to one team. Without teams, it draws nothing.

    If the page's URL has no parameters, the user's own team is preselected. Otherwise the URL alone decides, so that a
    link shows the same list to every user.
    """

    def __init__(self, ctx: PageContext, on_change: Callable[[], None]) -> None:
        self._is_member = bool(ctx.user.teams)
        self._select: ui.select | None = None
        names = sorted(ctx.state.of_kind(Team))
        if not names:
            return
        own_team = next((team for team in ctx.user.teams if team in names), "")
        requested_team = ctx.query.get("team", "") if ctx.query else own_team
        options = {"": ctx.t("All teams"), **{name: name for name in names}}
        initial_team = requested_team if requested_team in options else ""
        self._select = ui.select(options, label=ctx.t("Team"), value=initial_team, on_change=on_change)
        self._select.props("dense outlined").classes("search team-filter")

    def for_api(self) -> dict[str, str]:
        """The filter as a parameter of the API; empty for all teams."""
        return {"team": self._select.value} if self._select and self._select.value else {}

    def for_url(self) -> dict[str, str]:
        """The filter as a parameter of the page's URL."""
        # Nothing reads `teams`. It only keeps the URL from being empty, which would preselect the user's own team.
        return self.for_api() or ({"teams": "all"} if self._is_member else {})


def team_choices(ctx: PageContext) -> dict[str, str]:
    """The teams to which the user may assign an object, each with its label. Empty if there are no teams."""
    names = {name: name for name in sorted(ctx.state.of_kind(Team)) if ctx.acts_for(name)}
    return {"": ctx.t("None: shared by all teams"), **names} if names and not ctx.user.teams else names


def draw_team_choice(ctx: PageContext, fields: Fields, team: str | None = None) -> Callable[[], dict[str, str]]:
    """Draws the choice of an object's team, if there are teams. Returns a function that reads it as a field."""
    choices = team_choices(ctx)
    if not choices:
        return dict
    select = ui.select(choices, value=team if team in choices else next(iter(choices)), label=ctx.t("Team"))
    fields.add("team", select.classes("wide"))
    return lambda: {"team": select.value}


def with_team(t: Translator, summary: str, team: str | None) -> str:
    """The text below an object's name in a list, followed by its team if it has one."""
    if not team:
        return summary
    return f"{summary} · " + t("team {team}", team=team)


def draw_owner_note(ctx: PageContext, team: str | None) -> None:
    """If the user may not act for `team`, says why the object cannot be changed. None stands for a shared object."""
    if ctx.acts_for(team):
        return
    if team:
        Text("p", ctx.t("This belongs to the team {team}, so you cannot change it.", team=team), "quiet")
    else:
        Text("p", ctx.t("This belongs to no team, so you cannot change it."), "quiet")


def if_addresses_are_owned(ctx: PageContext, names: Collection[str]) -> AbstractContextManager[object]:
    """A context manager that hides its content from members of teams, unless their teams own all these addresses."""
    return _shown_to_teams_if(ctx, partial(_owns_addresses, ctx, names))


def if_changes_are_owned(ctx: PageContext, changes: Collection[RecordedChange]) -> AbstractContextManager[object]:
    """A context manager that hides its content from members of teams, unless their teams own all that was changed."""

    async def are_owned() -> bool:
        object_changes = [change for change in changes if change.kind not in OPERATIONS]
        operated_addresses = {change.key for change in changes if change.kind in OPERATIONS}
        changed_addresses = {change.key for change in changes if change.kind == Address.kind}
        # Comparing the records of a large zone would delay other pages.
        owns_objects = await asyncio.to_thread(all, (_owns_change(ctx, change) for change in object_changes))
        return owns_objects and await _owns_addresses(ctx, operated_addresses - changed_addresses)

    return _shown_to_teams_if(ctx, are_owned)


def _shown_to_teams_if(ctx: PageContext, condition: Callable[[], Awaitable[bool]]) -> AbstractContextManager[object]:
    if not ctx.user.teams:
        return nullcontext()
    box = ui.element("div").classes("row").set_visibility(False)

    async def show_if_met() -> None:
        with suppress(TrunklineError):  # the frame reports that the node does not respond
            box.set_visibility(await condition())

    background_tasks.create(show_if_met())
    return box


async def _owns_addresses(ctx: PageContext, names: Collection[str]) -> bool:
    if not names:
        return True
    ids = [DocumentId(Address.kind, name) for name in names]
    state = await ctx.read_documents(ids)
    return all(ctx.may_change_object(state.documents.get(id)) for id in ids)


def _owns_change(ctx: PageContext, change: RecordedChange) -> bool:
    if change.kind == AccessDomain.kind:
        name, _, _ = change.key.rpartition("/")
        return ctx.owns_name(name)
    if change.kind == Zone.kind:
        return ctx.owns_zone(change.key) or _owns_changed_records(ctx, change)
    bodies = [body for body in (change.before, change.after) if body is not None]
    return all(ctx.acts_for(body.get("team")) for body in bodies)


def _owns_changed_records(ctx: PageContext, change: RecordedChange) -> bool:
    """Whether a change of a zone concerns only records, and the user's teams own the names of all those records."""
    before = change.before
    after = change.after
    if before is None or after is None or (before.keys() | after.keys()) - {"name"} != {"records"}:
        return False
    old_names = {repr(record): record.get("name", "@") for record in before.get("records", ())}
    new_names = {repr(record): record.get("name", "@") for record in after.get("records", ())}
    changed_names = {name for _, name in old_names.items() ^ new_names.items()}
    origin = parse_name(change.key)
    return all(ctx.owns_name(to_text(owner_name(name, origin))) for name in changed_names)
