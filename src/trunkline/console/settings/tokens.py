"""The section Tokens: who has access, with which role, and until when."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.confirm import confirm_by_name
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.document_form import fill_in
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.markup import MarkupElement, facts, span, with_note
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import DAY, ago, format_time
from trunkline.console.parts.widgets import (
    Text,
    copy_button,
    dialog_result,
    named,
    panel,
    row_button,
    title_row,
    titled_dialog,
)
from trunkline.errors import Conflict, DocumentError, Problem
from trunkline.reasons.reason import reason_of
from trunkline.results.security import MadeToken, TokenInfo

LOCAL = "local"
"""The token in the state folder. It cannot be revoked here, because the node would create it again."""


class Tokens:
    """The list of tokens. Admins can create and revoke them."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx, self._t = ctx, ctx.t
        self._refresh = RefreshTask(self._read)
        t, self._may = ctx.t, ctx.has_role("admin")
        with ui.element("section").classes("panel"):
            with title_row(t("Tokens")):
                if self._may:
                    ui.button(t("New token"), icon="add", on_click=self._create).props("unelevated")
            Text("p", t("Tokens give access to the API, the command line and this console."), "quiet")
            titles = t("Name"), t("Role"), t("Created"), t("Expires"), t("Last used"), ""
            self._rows = DataTable(titles, self._cells, t("No tokens yet."), self._draw_actions)
        if not self._may:
            Text("p", t("Only admins can create and revoke tokens."), "quiet")
        with panel(t("Roles")):
            MarkupElement("dl", facts({t(role): t(text) for role, text in ROLES.items()}), classes="facts")
        ctx.on_update(lambda state: self._refresh.request_for(state.revision))

    async def _read(self) -> None:
        self._rows.show({one.name: one for one in await self._ctx.call(self._ctx.client.tokens)})

    def _cells(self, one: TokenInfo) -> tuple[str | Cell, ...]:
        t = self._t
        return (
            with_note(span(one.name, "name"), t("in use by you") if one.name == self._ctx.name else ""),
            with_note(t(one.role), t("only for {location}", location=one.place) if one.place else ""),
            format_time(t, one.created),
            span(expiry_text(t, one), "refused" if one.expired else ""),
            with_note(ago(t, one.last_used) if one.last_used else t("Never used"), one.last_address),
        )

    def _draw_actions(self, name: str) -> None:
        label = self._t("Revoke {name}", name=name)
        with ui.element("td").classes("number"):
            if self._may and name != LOCAL:
                row_button(label, partial(self._revoke, name), self._t("Revoke"))

    async def _revoke(self, name: str) -> None:
        t = self._t
        warning = t("Everyone who uses it loses access immediately. This cannot be undone.")
        if name == self._ctx.name:
            warning += " " + t("You are logged in with this token.")
        confirmed = await confirm_by_name(t, t("Revoke {name}", name=name), warning, name, t("Revoke"))
        if confirmed and await self._ctx.try_call(self._ctx.client.revoke_token, name):
            self._refresh.request()

    async def _create(self) -> None:
        made = await ask_new_token(self._ctx)
        if made is not None:
            self._refresh.request()
            await show_secret(self._t, made)


async def ask_new_token(ctx: PageContext) -> MadeToken | None:
    """Asks for name, role and expiry, and creates the token. Returns it with its secret, or None if the user
    cancelled."""
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[MadeToken]]:
        name = fields.text("name", t("Name"), hint=t("Who or what uses it. The history shows this name."))
        name.props("autofocus").on("keydown.enter", fields.submit)
        Text("h3", t("Role"))
        role = ui.radio({one: f"{t(one)}: {t(text)}" for one, text in ROLES.items()}, value="viewer")
        named(role, t("Role")).classes("choices")
        names = {one.name: one.name for one in ctx.state.locations if not one.here}
        location = ui.select({"": t("All locations"), **names}, label=t("Location"), value="").classes("wide")
        fields.add("place", location.bind_visibility_from(role, "value", value="agent"))
        periods = {0: t("Never"), **{one: t("In {count} days", count=one) for one in (1, 7, 30, 90, 365)}}
        days = fields.add("expires", ui.select(periods, label=t("Expires"), value=90).classes("wide"))

        async def create() -> MadeToken:
            ends = time.time() + days.value * DAY if days.value else None
            place = location.value if role.value == "agent" else None
            try:
                return await ctx.call(
                    ctx.client.create_token, name.value.strip(), expires=ends, role=role.value, location=place
                )
            except Conflict as error:
                raise DocumentError([Problem("", "name", reason_of(error))]) from None

        return create

    return await fill_in(ctx, t("New token"), t("Create"), draw)


async def show_secret(t: Translator, made: MadeToken) -> None:
    """Shows the secret until the user confirms that it is saved. Escape and clicks outside do not close the dialog."""
    with titled_dialog(t("The secret of {name}", name=made.name)) as dialog:
        dialog.props("persistent")
        Text("p", t("Copy it now: it is shown only once, because the node stores only its hash."))
        secret = ui.input(t("Secret"), value=made.secret).props("readonly autofocus").classes("wide mono")
        copied = Text("p", "", "quiet").props("role=status")

        with ui.row().classes("actions"):
            copy_button(t, secret, copied)
            ui.button(t("I have saved it"), on_click=lambda: dialog.submit(True))
    await dialog_result(dialog)


def expiry_text(t: Translator, token: TokenInfo) -> str:
    """When the token expires or has expired."""
    if token.expires is None:
        return t("Never")
    when = format_time(t, token.expires)
    return t("Expired {when}", when=when) if token.expired else when


ROLES = {
    "viewer": "Can view everything except contact groups. Cannot change anything.",
    "operator": "Can also change everything except contact groups, tokens and node settings, and roll back.",
    "admin": "Full access, including tokens, contact groups and node settings.",
    "agent": "Only for health check agents: they receive checks and report results.",
    "replica": "Only for another node, which copies all documents with their secrets.",
}
"""Role → description."""
