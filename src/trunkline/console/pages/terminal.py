"""The page on which a user confirms the code of `trunkline login`. Opening it confirms nothing."""

from urllib.parse import urlencode

from nicegui import ui

from trunkline.console.login import draw_sign_in_link
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.markup import MarkupElement, facts
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text, panel
from trunkline.errors import Forbidden, NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.sign_in import TERMINAL_PATH


async def build(ctx: PageContext) -> None:
    """Shows who asks and what they get, and asks for the code."""
    t = ctx.t
    user = ctx.user
    ticket = ctx.query.get("ticket", "")
    if not ticket:
        Text("p", t("Run “trunkline login”, and open the link that it shows."))
        return
    terminal = await ctx.call(ctx.client.terminal_request, ticket)
    if terminal.confirmed:
        raise NotFound(Reason("terminal_confirmed"))
    if not user.issuer:
        offer = await ctx.call(ctx.client.sign_in_offer)
        Text("p", t.refusal(Forbidden(Reason("not_signed_in", name=user.name))))
        draw_sign_in_link(t, offer.provider, f"{TERMINAL_PATH}?{urlencode({'ticket': ticket})}")
        return

    async def confirm() -> None:
        if await fields.attempt(send()):
            form.set_visibility(False)
            outcome.set_text(t("The terminal is logged in. You can close this page."))

    async def send() -> bool:
        await ctx.call(ctx.client.confirm_terminal, ticket, code.value or "")
        return True

    with panel(t("A terminal asks for your rights")):
        texts = {
            t("Calls itself"): terminal.client,
            t("IP address"): terminal.address or t("The node's own machine"),
            t("Requested at"): format_time(t, terminal.created),
            t("Will act as"): ", ".join([user.name, t(user.role), *user.teams]),
            t("Expires"): format_time(t, user.expires or 0),
        }
        MarkupElement("dl", facts(texts), classes="facts")
        outcome = Text("p").props("role=status")
        with ui.element("div").classes("terminal-form") as form:
            Text("p", t("Continue only if you ran “trunkline login” yourself. Never type a code that others send you."))
            fields = Fields(t)
            code = fields.text("code", t("Code shown in the terminal")).props("autofocus").on("keydown.enter", confirm)
            ui.button(t("Log in the terminal"), on_click=confirm).props("unelevated")


PAGE = Page(TERMINAL_PATH, "Terminal login", "terminal", build)
