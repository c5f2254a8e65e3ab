"""Overrides of an address: the dialog for reason and duration, and draining from any page."""

from __future__ import annotations

import time
from typing import Literal

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.confirm import confirm_write
from trunkline.console.parts.relative_time import HOUR
from trunkline.console.parts.widgets import Text, dialog_buttons, dialog_result, titled_dialog
from trunkline.documents.pool import Override

HOURS = (0, 1, 4, 24, 168)
"""Offered durations; 0 means until it is removed."""


async def ask_override(t: Translator, name: str, state: Literal["up", "down", "drain"]) -> Override | None:
    """Opens the dialog for an override of the address; None if the user cancelled."""
    title, meaning = {
        "drain": (
            t("Drain {name}", name=name),
            t("DNS stops answering with it. Clients that know it already can use it until the TTL expires."),
        ),
        "down": (t("Force {name} down", name=name), t("It is treated as down, whatever its health checks report.")),
        "up": (t("Force {name} up", name=name), t("It is treated as up, whatever its health checks report.")),
    }[state]
    with titled_dialog(title) as dialog:
        Text("p", meaning)
        reason = ui.input(t("Reason (everyone can read it)")).props("autofocus autocomplete=off").classes("wide")
        lengths = {hours: t("{hours} h", hours=hours) if hours else t("until it is removed") for hours in HOURS}
        until = ui.select(lengths, value=0, label=t("Duration")).classes("wide")
        _, go = dialog_buttons(dialog, t("Cancel"), t("Preview"), lambda: dialog.submit(True))
        go.bind_enabled_from(reason, "value", backward=lambda text: bool(text.strip()))
    if not await dialog_result(dialog):
        return None
    end = round(time.time()) + until.value * HOUR if until.value else None
    return Override(name=name, state=state, reason=reason.value, expires=end)


async def drain_address(ctx: PageContext, name: str) -> None:
    """Asks for the reason and the duration, shows what changes, and drains the address if the user agrees."""
    client = ctx.client
    if override := await ask_override(ctx.t, name, "drain"):
        plan = await ctx.call(client.plan, [override])
        await confirm_write(ctx, plan, client.put, override, reason=override.reason)
