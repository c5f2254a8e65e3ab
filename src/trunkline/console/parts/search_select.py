"""A selection among names that the node searches, because there can be too many to send them all to the browser."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from nicegui import events, ui

from trunkline.console.console_state import STATUS_TYPES
from trunkline.console.page_context import PageContext
from trunkline.console.parts.refresh import RefreshTask

OFFERED = 50
"""Names that are offered at a time."""


def search_select(ctx: PageContext, select: ui.select, kind: str) -> None:
    """Offers the documents of a kind with the typed text in their name. The selected names stay first, so that they
    keep their positions."""

    async def update(typed: str) -> None:
        found = await ctx.statuses(STATUS_TYPES[kind], OFFERED, order="key", contains=typed.strip())
        selected = [*select.value] if isinstance(select.value, list) else [select.value] if select.value else []
        options = [*dict.fromkeys((*selected, *(row.name for row in found.rows)))]
        if options != select.options:
            select.set_options(options)

    select.on("popup-show", follow_typing(select, "input-value", update).request)


def follow_typing(
    field: ui.element, event: str, update: Callable[[str], Awaitable[None]], js_handler: str = "(text) => emit(text)"
) -> RefreshTask:
    """Calls `update` with the newest text that the event has sent, one run at a time."""
    typed = ""

    def take(sent: events.GenericEventArguments) -> None:
        nonlocal typed
        typed = str(sent.args or "")
        refresh.request()

    refresh = RefreshTask(lambda: update(typed))
    field.on(event, take, js_handler=js_handler)
    return refresh
