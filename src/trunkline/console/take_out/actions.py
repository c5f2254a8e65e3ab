"""The smaller actions on an address: putting it back, forcing it up, and silencing it."""

import time
from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.client.drains import drain_of_site
from trunkline.console.console_state import ObjectStatus
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.formatting import address_list, shorten_list, site_name
from trunkline.console.parts.relative_time import HOUR, MINUTE
from trunkline.console.parts.widgets import Text, row_button
from trunkline.console.previews.confirm import (
    Proposal,
    confirm_proposal,
    confirm_write,
    draw_answers,
    draw_consequences,
    draw_later_answers,
)
from trunkline.console.previews.harm import as_previewed
from trunkline.console.take_out.drain import drain_address, require_no_order
from trunkline.console.take_out.inputs import NO_END, draw_reason, durations
from trunkline.console.take_out.whole_servers import OUT, own_addresses, servers_of, with_same_orders
from trunkline.documents.pool import Override
from trunkline.documents.reading.read import read_document
from trunkline.documents.silence import Silence
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, ChangeKind
from trunkline.results.status import AddressStatus

DEFAULT_SILENCE = 4 * HOUR

SHORT_OVERRIDE = 3 * MINUTE
"""Long enough for a repaired server to stop being unsteady."""


async def force_up(ctx: PageContext, name: str, seconds: int = NO_END) -> ApplyResult | None:
    """Asks for the reason, shows what changes, and forces the address up. Returns None if the user cancelled."""
    t = ctx.t
    # The plan is made before the user has typed a reason, so it uses a placeholder.
    plan = await ctx.call(ctx.client.plan, [Override(name=name, state="up", reason="…")])

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult]]:
        Text("p", t("It is treated as up, whatever its health checks report."))
        read_reason = draw_reason(t, fields)
        short = t("{minutes} min", minutes=SHORT_OVERRIDE // MINUTE)
        options = {NO_END: t("until it is removed"), SHORT_OVERRIDE: short, **durations(t)}
        duration = ui.select(options, value=seconds, label=t("Duration")).classes("wide")
        draw_consequences(t, plan)
        draw_answers(t, plan.answers, servers=plan.server_titles)
        draw_later_answers(t, plan)

        async def write() -> ApplyResult:
            expires = None if duration.value == NO_END else round(time.time()) + duration.value
            body = {"name": name, "state": "up", "reason": read_reason(), "expires": expires}
            override = read_document(Override, body, locate=lambda path: "")
            await require_no_order(ctx, [name], Override.kind)
            with as_previewed(plan):
                return await ctx.write(ctx.client.put, override, why=override.reason, expected=0)

        return write

    return await fill_in(ctx, t("Force {name} up", name=t.name("address", name)), t("Force up"), draw, "plan")


async def silence_address(ctx: PageContext, *names: str, whole_servers: bool = True) -> ApplyResult | None:
    """Asks for the reason and the duration, and silences the addresses. `whole_servers` preselects all other addresses
    of their servers. A silence that would be replaced is shown first. Returns None if the user cancelled."""
    t = ctx.t
    servers = await servers_of(ctx, names)
    server_names = shorten_list([server.name for server in servers])
    others = await own_addresses(ctx, [name for server in servers for name in server.addresses if name not in names])

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult | None]]:
        Text("p", t("It causes no alert, unless users get a failing server or none. Answers do not change."))
        read_reason = draw_reason(t, fields)
        duration = ui.select(durations(t), value=DEFAULT_SILENCE, label=t("Duration")).classes("wide")
        with_others = ui.checkbox(t("All addresses of {name}", name=server_names), value=whole_servers)
        with_others.set_visibility(bool(others))

        async def write() -> ApplyResult | None:
            reason = read_reason()
            body = {"reason": reason, "expires": round(time.time()) + duration.value}
            chosen = [*names, *others] if with_others.value else names
            silences = [read_document(Silence, {"name": name, **body}, locate=lambda path: "") for name in chosen]
            plan = await ctx.call(ctx.client.plan, silences)
            proposal = Proposal.of_call(ctx, plan, partial(ctx.client.apply, silences))
            if any(change.what == ChangeKind.CHANGED for change in plan.documents):
                return await confirm_proposal(ctx, proposal, reason)
            return await proposal.write(reason)

        return write

    title = server_names if servers and whole_servers and len(names) > 1 else address_list(t, names)
    return await fill_in(ctx, t("Silence {name}", name=title), t("Silence"), draw)


async def end_silence(ctx: PageContext, *addresses: str) -> ApplyResult:
    """Ends a silence at once, for all addresses of the server. There is no preview, because no answer changes."""
    names = await with_same_orders(ctx, addresses, [Silence.kind])
    if len(names) == 1:
        return await ctx.write(ctx.client.delete, Silence.kind, names[0])
    return await ctx.write(ctx.client.unsilence, names)


async def fail_back(ctx: PageContext, name: str, standby: str | None = None) -> None:
    """Moves a name back from its standby after a preview, or confirms the move to this `standby`."""
    t = ctx.t
    subject = t("Confirm {name}", name=standby) if standby else t("Fail back {name}", name=name)
    plan = await ctx.call(ctx.client.plan_fail_back, name, to=standby)
    await confirm_write(ctx, plan, ctx.client.fail_back, name, to=standby, subject=subject)


async def put_back(ctx: PageContext, *addresses: str) -> None:
    """Removes the overrides of the addresses after a preview, and of all that were drained with them on a server."""
    name, *others = await with_same_orders(ctx, addresses, OUT)
    machines = await servers_of(ctx, [name, *others])
    orders = (order for server in machines for order in server.orders if order.kind in OUT)
    covered = [*order.addresses for order in orders if name in order.addresses]
    if others or len(covered) > 1:
        names = [name, *others]
        servers = [server.name for server in machines if others]
        subject = ctx.t("Put back {name}", name=shorten_list(servers) or address_list(ctx.t, names))
        plan = await ctx.call(ctx.client.plan_undrain, names)
        await confirm_write(ctx, plan, ctx.client.undrain, names, subject=subject)
        return
    fetched = await ctx.get(Override, name)
    plan = await ctx.call(ctx.client.plan_deletion, Override.kind, name)
    await confirm_write(ctx, plan, ctx.client.delete, Override.kind, name, expected=fetched.revision)


async def put_site_back(ctx: PageContext, name: str, tag: str | None = None) -> None:
    """Ends the drain of a site after a preview. Servers that are out for another reason stay out."""
    t = ctx.t
    site = await ctx.call(ctx.client.site, name)
    for reason in site.left_out:
        ui.notify(t.reason(reason))
    names, drain = await ctx.call(drain_of_site, ctx.client, site.addresses, [site], tag)
    tag = drain.tag
    plan = await ctx.call(ctx.client.plan_undrain, names, tag=tag, untagged=not tag)
    subject = t("Put back {name}", name=site_name(t, name))
    subject += t(": ") + t.reason(Reason("drain_author", by=drain.by, why=drain.reason))
    await confirm_write(ctx, plan, ctx.client.undrain, names, tag=tag, untagged=not tag, subject=subject)


def draw_drain_buttons(ctx: PageContext, name: str) -> Callable[[ObjectStatus], None]:
    """Draws the table cell with the buttons that drain an address and put it back.

    Returns a function that updates the cell from the address's status.
    """
    t = ctx.t
    title = t.name("address", name)
    with ui.element("td").classes("row-buttons"):
        drain_button = row_button(t("Drain {name}", name=title), partial(drain_address, ctx, name), t("Drain …"))
        put_back_button = row_button(t("Put back {name}", name=title), partial(put_back, ctx, name), t("Put back …"))

    def show(row: ObjectStatus) -> None:
        override = row.override if isinstance(row, AddressStatus) else None
        is_own = ctx.acts_for(row.team)
        drain_button.props("no-wrap").set_visibility(is_own and override is None)
        put_back_button.props("no-wrap").set_visibility(is_own and override is not None and override.state != "up")

    return show
