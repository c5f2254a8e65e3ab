"""A selection among names that the node searches, because there can be too many to send them all to the browser."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence

from nicegui import events, ui

from trunkline.console.console_state import STATUS_TYPES
from trunkline.console.page_context import PageContext
from trunkline.console.parts.refresh import RefreshTask

OFFERED = 50
"""Names that are offered at a time."""

Search = Callable[[str], Awaitable[Sequence[str]]]


def search_names(ctx: PageContext, kind: str) -> Search:
    """Finds documents of a kind by a part of their name."""

    async def search(text: str) -> Sequence[str]:
        found = await ctx.statuses(STATUS_TYPES[kind], OFFERED, order="key", contains=text)
        return [row.name for row in found.rows]

    return search


def search_select(select: ui.select, search: Search) -> None:
    """Offers what `search` finds for the typed text. The selected names stay first, so that they keep their
    positions."""
    typed = ""

    async def update() -> None:
        selected = [*select.value] if isinstance(select.value, list) else [select.value] if select.value else []
        options = [*dict.fromkeys((*selected, *await search(typed.strip())))]
        if options != select.options:
            select.set_options(options)

    refresh = RefreshTask(update)

    def take(event: events.GenericEventArguments) -> None:
        nonlocal typed
        typed = str(event.args or "")
        refresh.request()

    select.on("input-value", take)
    select.on("popup-show", refresh.request)
