"""The page New access domain. It shows the form, or with `?created=KEY` the steps that follow."""

from __future__ import annotations

from collections.abc import Sequence

from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.new_domain.form import NewDomainForm
from trunkline.console.new_domain.going_live import GoingLive
from trunkline.console.new_domain.name_inputs import node_addresses
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.formatting import NEW_DOMAIN_PATH
from trunkline.console.parts.widgets import Text
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.access_domain import AccessDomain
from trunkline.errors import TrunklineError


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
    else:
        NewDomainForm(ctx, await node_addresses(ctx), _show_next_steps)


def _show_next_steps(domains: Sequence[AccessDomain], host: str) -> None:
    keys = ",".join(domain.key for domain in domains)
    leave_page(page_url(NEW_DOMAIN_PATH, {"created": keys, "host": host}))


PAGE = Page(NEW_DOMAIN_PATH, "New access domain", "add", build)
