"""Dialogs that change many access domains in one write, each with a preview."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.forms.picker import Option, Picker
from trunkline.console.page import PageContext
from trunkline.console.parts.chips import Chips
from trunkline.console.parts.fields import MAX_OFFERED_NAMES, Fields, fill_in, read_number
from trunkline.console.parts.widgets import Text
from trunkline.console.previews.confirm import Proposal, confirm_proposals
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.status import PoolStatus

Work = Callable[[], Awaitable[bool | None]]
"""What a dialog does when it is submitted. Returns True after a write, and None if the user cancels."""


@dataclass(frozen=True, slots=True)
class Selection:
    """A selection of `count` names, which match the `filters`.

    Their access domains are listed in `keys` (unless that is None), and are not listed in `without`.
    """

    count: int
    keys: Sequence[str] | None = None
    without: Sequence[str] = ()
    filters: Mapping[str, Json] = frozendict()


async def review_edit(ctx: PageContext, selection: Selection, **changes: Json) -> bool | None:
    """Shows a preview. If the user agrees, writes the changes and returns True, otherwise None. Raises TrunklineError.

    Only the access domains in the preview are changed, even if others match the filters by the time of the write.
    """
    applied = await confirm_proposals(ctx, partial(plan_edit, ctx, selection, changes))
    return None if applied is None else True


async def plan_edit(ctx: PageContext, selection: Selection, changes: Mapping[str, Json]) -> Proposal:
    """The proposal to change the selected access domains. Raises TrunklineError."""
    target = {"keys": selection.keys, "without": selection.without, "by_name": True}
    plan = await ctx.call(ctx.client.plan_edit, {**target, **changes}, **selection.filters)
    keys = [change.key for change in plan.documents if change.kind == "access_domain"]
    return Proposal.of_call(ctx, plan, partial(ctx.client.edit_many, {"keys": keys, **changes}))


async def change_ttl(ctx: PageContext, selection: Selection) -> bool | None:
    """Asks for a new TTL for the selected access domains. Returns True if the change was written."""
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Selected names: {count}", count=selection.count))
        ttl = fields.text("ttl", t("New TTL (seconds)")).props("autofocus inputmode=numeric")
        ttl.on("keydown.enter", fields.submit)
        return lambda: review_edit(ctx, selection, ttl=read_number(ttl.value))

    return await fill_in(ctx, t("Change TTL"), t("Preview"), draw)


async def replace_pool(ctx: PageContext, selection: Selection, old: str) -> bool | None:
    """Asks which pool to replace (`old` is prefilled) and with which pool. Returns True if the change was written."""
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Selected names: {count}", count=selection.count))
        old_choice = fields.add("pool.old", _PoolChoice(ctx, t("Pool to replace"), old))
        return _ask_for_new_pool(ctx, fields, selection, old_choice)

    return await fill_in(ctx, t("Replace pool"), t("Preview"), draw)


async def delete_used_pool(ctx: PageContext, name: str, users: int) -> bool | None:
    """Asks which pool replaces the pool `name` in its access domains, and then deletes the pool `name`.

    `users` is the number of these access domains. Returns True if the pool was deleted.
    """
    t = ctx.t

    def draw(fields: Fields) -> Work:
        Text("p", t("Access domains that use it: {count}. They are changed together with the deletion.", count=users))
        return _ask_for_new_pool(ctx, fields, Selection(users, filters={"pool": name}), name)

    return await fill_in(ctx, t("Delete {name}", name=name), t("Preview"), draw)


def _ask_for_new_pool(ctx: PageContext, fields: Fields, selection: Selection, old: _PoolChoice | str) -> Work:
    """Draws the input for the pool that replaces `old`.

    `old` is either the input in which the user chooses the pool to replace, or the name of a pool to delete.
    """
    new = fields.add("pool.new", _PoolChoice(ctx, ctx.t("Pool in its place")))
    Text("p", ctx.t("It takes over position, weight and lines. Leave it empty to only remove the pool."), "quiet")

    async def review() -> bool | None:
        old_name = old if isinstance(old, str) else await old.finish()
        new_name = await new.finish()
        if old_name is None or new_name is None:
            return None
        if old_name == new_name and old_name:
            raise DocumentError([Problem("", "pool.new", Reason("same_pool"))])
        replacement = {"old": old_name, "new": new_name or None, "delete": isinstance(old, str)}
        return await review_edit(ctx, selection, pool=replacement)

    return review


class _PoolChoice:
    """An input with suggestions that chooses one pool, or none."""

    def __init__(self, ctx: PageContext, label: str, name: str = "") -> None:
        self._find = names_of(ctx, PoolStatus)
        with ui.element("div").classes("chosen wide"):
            Text("span", label, "quiet").props("aria-hidden=true")
            self._picker = Picker(ctx.t, label, self._suggest, self._add, ctx.t("Search"))
            self._chips = Chips(ctx.t, str, lambda removed: self._choose(""))
            self._message = Text("p", classes="refused").props("role=alert")
        self._picker.input.props("" if name else "autofocus")
        self._choose(name)

    @property
    def error(self) -> str | None:
        """What is wrong with the chosen pool."""
        return self._message.text or None

    @error.setter
    def error(self, text: str | None) -> None:
        self._message.set_text(text or "")

    async def finish(self) -> str | None:
        """The name of the chosen pool; empty for no pool. None if the typed text is unclear, which the input shows."""
        return self._name if await self._picker.finish() else None

    async def _suggest(self, typed: str) -> list[Option]:
        names = sorted(await self._find(typed), key=lambda name: (name != typed, not name.startswith(typed)))
        return [Option(name, name, is_exact=name == typed) for name in names]

    async def _add(self, name: str) -> None:
        self._choose(name)

    def _choose(self, name: str) -> None:
        self._name = name
        self._chips.show([name] if name else [])


def names_of(ctx: PageContext, shape: type[Json]) -> Callable[[str], Awaitable[Sequence[str]]]:
    """Returns a function that finds the names which contain a text, for suggestions. `shape` is the class of the status
    rows to search, such as PoolStatus."""

    async def find(typed: str) -> Sequence[str]:
        page = await ctx.statuses(shape, MAX_OFFERED_NAMES, order="", contains=typed)
        return [row.name for row in page.rows]

    return find
