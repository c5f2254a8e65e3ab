"""The page New access domain. It shows the forms, or with `?created=KEY` or `?added=names` the steps that follow."""

from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from nicegui import ui

from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.new_domain.form import NewDomainForm
from trunkline.console.new_domain.further_names import ADDED_NAMES, FurtherNamesForm, draw_added_names
from trunkline.console.new_domain.going_live import GoingLive
from trunkline.console.new_domain.name_inputs import node_addresses
from trunkline.console.page import Page, PageContext, browser_storage
from trunkline.console.parts.formatting import NEW_DOMAIN_PATH
from trunkline.console.parts.widgets import Text, named
from trunkline.console.shared_pools import names_without_ipv6, usual_name
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.access_domain import AccessDomain
from trunkline.errors import TrunklineError

KINDS = {
    True: (
        "Share the pools of an existing name",
        "The usual way, for many names at once. They move together, and cost the servers next to nothing.",
    ),
    False: (
        "Own checks, or other servers",
        "For a name that must move alone, or to add IPv6. The preview says what the checks cost each server.",
    ),
}
"""The title and the summary of each choice, by whether the new names share pools."""


async def build(ctx: PageContext) -> None:
    """Builds the page."""
    if not ctx.may_change(AccessDomain.kind):
        Text("p", ctx.t("Your token is read-only. Log in with an operator token to set something up."))
    elif keys := ctx.query.get("created"):
        try:
            domains = [(await ctx.get(AccessDomain, key)).body for key in keys.split(",")]
            await GoingLive(ctx, domains).start(ctx.query.get("host", ""))
        except TrunklineError as error:
            Text("p", ctx.t.refusal(error), "refused")
    elif "added" in ctx.query and ADDED_NAMES in browser_storage():
        await draw_added_names(ctx)
    elif pools_of := ctx.query.get("pools_of") or await usual_name(ctx):
        await _draw_both_forms(ctx, pools_of)
    else:
        NewDomainForm(ctx, await node_addresses(ctx), _show_next_steps)


async def _draw_both_forms(ctx: PageContext, pools_of: str) -> None:
    """The form that is not chosen is only hidden, so it keeps its input."""
    buttons: dict[bool, ui.element] = {}
    forms: dict[bool, ui.element] = {}
    names = []
    if ctx.query.get("type") == "AAAA":
        with suppress(TrunklineError):  # the frame reports that the node does not respond
            names = await names_without_ipv6(ctx, pools_of)

    def choose(chosen: bool) -> None:
        for shares, form in forms.items():
            buttons[shares].props(f"aria-pressed={'true' if shares == chosen else 'false'}")
            form.set_visibility(shares == chosen)

    with named(ui.element("div"), ctx.t("Pools")).classes("presets kinds").props("role=group"):
        for shares, (title, summary) in KINDS.items():
            with ui.element("button").classes("preset").props("type=button") as button:
                Text("strong", ctx.t(title))
                Text("span", ctx.t(summary), "quiet")
            buttons[shares] = button.on("click", partial(choose, shares), args=[])
    with ui.element("div") as forms[True]:
        FurtherNamesForm(ctx, pools_of, names)
    with ui.element("div") as forms[False]:
        NewDomainForm(ctx, await node_addresses(ctx), _show_next_steps)
    choose(True)


def _show_next_steps(domains: Sequence[AccessDomain], host: str) -> None:
    keys = ",".join(domain.key for domain in domains)
    leave_page(page_url(NEW_DOMAIN_PATH, {"created": keys, "host": host}))


PAGE = Page(NEW_DOMAIN_PATH, "New access domain", "add", build)
