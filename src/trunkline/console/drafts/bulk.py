"""Dialogs that change many access domains in one write, each with a preview."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field

from nicegui import ui

from trunkline.client import Json
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import MAX_OFFERED_NAMES, Fields, fill_in, follow_typing, read_number
from trunkline.console.parts.markup import MarkupElement, html_tag
from trunkline.console.parts.widgets import Text
from trunkline.console.previews.confirm import confirm_plan
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.status import PoolStatus

Work = Callable[[], Awaitable[bool | None]]
"""What a dialog does when it is submitted. Returns True after a write, and None if the user cancels."""


@dataclass(frozen=True, slots=True)
class Selection:
    """A selection of `count` access domains.

    They match the `filters`, are listed in `keys` (unless that is None), and are not listed in `without`.
    """

    count: int
    keys: Sequence[str] | None = None
    without: Sequence[str] = ()
    filters: Mapping[str, Json] = field(default_factory=dict)


async def review_edit(ctx: PageContext, selection: Selection, **changes: Json) -> bool | None:
    """Shows a preview. If the user agrees, writes the changes and returns True, otherwise None. Raises TrunklineError.

    Only the access domains in the preview are changed, even if others match the filters by the time of the write.
    """
    target = {"keys": selection.keys, "without": selection.without}
    plan = await ctx.call(ctx.client.plan_edit, target | changes, **selection.filters)
    keys = [change.key for change in plan.documents if change.kind == "access_domain"]
    edit = {"keys": keys, **changes}
    applied = await confirm_plan(ctx.t, plan, lambda reason: ctx.write(ctx.client.edit_many, edit, why=reason))
    if applied is None:
        return None
    ui.notify(ctx.t("Applied as revision {revision}.", revision=applied.revision), type="positive")
    return True


async def change_ttl(ctx: PageContext, selection: Selection) -> bool | None:
    """Asks for a new TTL for the selected access domains. Returns True if the change was written."""
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Selected access domains: {count}", count=selection.count))
        ttl = fields.text("ttl", t("New TTL (seconds)")).props("autofocus inputmode=numeric")
        ttl.on("keydown.enter", fields.submit)
        return lambda: review_edit(ctx, selection, ttl=read_number(ttl.value))

    return await fill_in(ctx, t("Change TTL"), t("Preview"), draw)


async def replace_pool(ctx: PageContext, selection: Selection, old: str) -> bool | None:
    """Asks which pool to replace (`old` is prefilled) and with which pool. Returns True if the change was written."""
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Selected access domains: {count}", count=selection.count))
        old_input = _pool_input(ctx, fields, "pool.old", t("Pool to replace"), old)
        new_input = _new_pool_input(ctx, fields)
        first_empty = new_input if old else old_input
        first_empty.props("autofocus")
        return lambda: _review_pool(ctx, selection, old_input.value.strip(), new_input.value.strip())

    return await fill_in(ctx, t("Replace pool"), t("Preview"), draw)


async def delete_used_pool(ctx: PageContext, name: str, users: int) -> bool | None:
    """Deletes the pool `name`, which `users` access domains refer to, after asking which pool replaces it in them.
    Returns True if the pool was deleted."""
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Access domains that use it: {count}. They are changed together with the deletion.", count=users))
        new_input = _new_pool_input(ctx, fields).props("autofocus")
        selection = Selection(users, filters={"pool": name})
        return lambda: _review_pool(ctx, selection, old=name, new=new_input.value.strip(), delete=True)

    return await fill_in(ctx, t("Delete {name}", name=name), t("Preview"), draw)


async def _review_pool(
    ctx: PageContext, selection: Selection, old: str, new: str, *, delete: bool = False
) -> bool | None:
    if old == new and old:
        raise DocumentError([Problem("", "pool.new", Reason("same_pool"))])
    return await review_edit(ctx, selection, pool={"old": old, "new": new or None, "delete": delete})


def _new_pool_input(ctx: PageContext, fields: Fields) -> ui.input:
    text_input = _pool_input(ctx, fields, "pool.new", ctx.t("Pool in its place"))
    text_input.props["hint"] = ctx.t(
        "It takes over position, weight and lines. Leave it empty to only remove the pool."
    )
    return text_input.on("keydown.enter", fields.submit)


def _pool_input(ctx: PageContext, fields: Fields, path: str, label: str, value: str = "") -> ui.input:
    return suggest(fields.text(path, label, value=value), names_of(ctx, PoolStatus))


def names_of(ctx: PageContext, shape: type[Json]) -> Callable[[str], Awaitable[Sequence[str]]]:
    """Returns a function that finds the names which contain a text, for suggestions. `shape` is the class of the status
    rows to search, such as PoolStatus."""

    async def find(typed: str) -> Sequence[str]:
        page = await ctx.statuses(shape, MAX_OFFERED_NAMES, order="", contains=typed)
        return [row.name for row in page.rows]

    return find


def suggest(text_input: ui.input, find: Callable[[str], Awaitable[Sequence[str]]]) -> ui.input:
    """Makes the browser suggest the results of `find` while the user types in the input. Returns the input."""
    options = MarkupElement("datalist").props(f"id={text_input.html_id}-datalist")  # the id that the input refers to

    async def update(typed: str) -> None:
        suggestions = await find(typed.strip())
        options.show(*(html_tag("option", {"value": suggestion}) for suggestion in suggestions))

    refresh = follow_typing(text_input, "update:value", update)
    return text_input.props("autocomplete=off").on("focus", refresh.request, [])
