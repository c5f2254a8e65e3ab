"""The dialog that drains addresses, now or at planned times."""

import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from datetime import datetime, tzinfo
from zoneinfo import ZoneInfo

from nicegui import ui

from trunkline.client import Json
from trunkline.client.drains import DrainPreview, apply_orders, for_each, preview_drain
from trunkline.console.page import PageContext
from trunkline.console.parts.choice import typed_choice
from trunkline.console.parts.fields import Fields, field_error, fill_in, search_select
from trunkline.console.parts.formatting import address_list, shorten_list, site_name
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text
from trunkline.console.previews.confirm import (
    draw_answers,
    draw_consequences,
    draw_later_answers,
    draw_warning,
)
from trunkline.console.previews.harm import as_previewed, confirm_harm, draw_harm
from trunkline.console.take_out.inputs import NO_END, draw_reason, durations, input_error, submit_on_enter
from trunkline.console.take_out.whole_servers import OUT, own_addresses, servers_of
from trunkline.documents.drains.drain_tags import NO_REASON_YET, SITE_TAG
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.reading.read import read_document
from trunkline.documents.values.time_zones import find_time_zone
from trunkline.errors import DocumentError, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.servers import ServerStatus

SAME_SERVER = ("drain_same_endpoint", "drain_same_server")
"""The code of the warning about other addresses of a drained server."""

TYPED_END = -1
"""The value of the duration option "Until a set time", for which the user types the end time."""

_SITE_DRAIN = Override(name="any", state="drain", reason=NO_REASON_YET, tag=SITE_TAG)
"""Is previewed for a site, to show whose drain it replaces. The dialog replaces no other order."""


async def drain_address(ctx: PageContext, name: str, *others: str, whole_servers: bool = True) -> ApplyResult | None:
    """Opens the dialog for these addresses. `whole_servers` preselects all other addresses of named servers.

    Returns the result of the write, or None if the user cancelled.
    """
    t = ctx.t
    preview = await ctx.call(preview_drain, ctx.client, [name, *others])
    preselected: Sequence[str] = ()
    if whole_servers and any(warning.reason.code == "drain_same_server" for warning in preview.plan.warnings):
        preselected = addresses_of_same_server(preview.plan)
        preview = await ctx.call(preview_drain, ctx.client, [name, *others, *preselected])

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult | None]]:
        return _DrainForm(ctx, [name], others, fields, preview, preselected).write

    title = address_list(t, [name, *others])
    return await fill_in(ctx, t("Drain {name}", name=title), t("Drain"), draw, "plan")


async def drain_servers(ctx: PageContext, servers: Sequence[ServerStatus]) -> ApplyResult | None:
    """Like `drain_address`, for all addresses of these servers that the user may change."""
    t = ctx.t
    all_names = [*server.addresses for server in servers]
    names = await own_addresses(ctx, all_names) or all_names
    preview = await ctx.call(preview_drain, ctx.client, names)

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult | None]]:
        return _DrainForm(ctx, names, (), fields, preview).write

    title = shorten_list([server.name for server in servers])
    return await fill_in(ctx, t("Drain {name}", name=title), t("Drain"), draw, "plan")


async def drain_site(ctx: PageContext, name: str) -> ApplyResult | None:
    """Like `drain_servers`, for a site. It says which servers are left out. Those that are out keep their drains."""
    t = ctx.t
    site = await ctx.call(ctx.client.site, name)
    preview = await ctx.call(preview_drain, ctx.client, site.addresses, _SITE_DRAIN)

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult | None]]:
        Text("p", t("Servers") + t(": ") + shorten_list([*site.servers]))
        for reason in site.left_out:
            draw_warning(t.reason(reason))
        return _DrainForm(ctx, site.addresses, (), fields, preview, is_site=True).write

    return await fill_in(ctx, t("Drain {name}", name=site_name(t, name)), t("Drain"), draw, "plan")


class _DrainForm:
    """The inputs of a drain, and a preview that is updated when they change. Draws itself into the current element.

    `preselected` are the other addresses of the same servers, if `preview` includes them.
    """

    def __init__(
        self,
        ctx: PageContext,
        names: Sequence[str],
        further: Sequence[str],
        fields: Fields,
        preview: DrainPreview,
        preselected: Sequence[str] = (),
        is_site: bool = False,
    ) -> None:
        t = ctx.t
        self._ctx = ctx
        self._name = names[0]
        self._given = names
        self._is_site = is_site
        self._fields = fields
        self._harm = ui.element("div").classes("drain-harm")
        Text("p", t("DNS stops answering with it. Clients that know it already can use it until the TTL expires."))
        self._read_reason = draw_reason(t, fields)
        with ui.element("div").classes("drain-inputs"):
            self._is_planned = ui.select({False: t("Now"), True: t("Later")}, value=False, label=t("Start"))
            self._starts = self._draw_time("starts", t("From"))
            options = {NO_END: t("Until it is put back"), **durations(t), TYPED_END: t("Until a set time")}
            self._duration = fields.add("duration", ui.select(options, value=NO_END, label=t("Duration")))
            self._ends = self._draw_time("ends", t("Until"))
            repeats = {"": t("Only once"), "daily": t("Daily"), "weekly": t("Weekly")}
            self._repeat = ui.select(repeats, value="", label=t("Repeat"))
            browser_zone = t.zone.key if isinstance(t.zone, ZoneInfo) else ""
            self._time_zone = fields.text("time_zone", t("Time zone"), value=browser_zone).props("debounce=300")
            submit_on_enter(self._time_zone, fields)
            titles = {name: t.name("address", name) for name in further}
            others = typed_choice(titles, t("Further addresses"), [*further], multiple=True)
            self._others = fields.add("name", others.props("use-chips"))
            search_select(ctx, others, "address")
        self._same_server = preselected or addresses_of_same_server(preview.plan)
        label = t("Also drain the other addresses of this server: {names}", names=address_list(t, self._same_server))
        self._whole_server = ui.checkbox(label, value=bool(preselected)).set_visibility(bool(self._same_server))
        self._alert = ui.checkbox(t("Send alerts about it meanwhile"))
        self._preview = ui.element("div").classes("drain-preview")
        self._show_preview(preview)
        self._show_needed_inputs()
        refresh = RefreshTask(self._update_preview)
        for control in (self._is_planned, self._duration):
            control.on_value_change(self._show_needed_inputs)
        times = self._is_planned, self._starts, self._duration, self._ends, self._repeat, self._time_zone
        for time_or_addresses in (*times, self._others, self._whole_server):
            time_or_addresses.on_value_change(lambda: refresh.request())

    def _draw_time(self, field: str, label: str) -> ui.input:
        time_input = self._fields.text(field, label).props("type=datetime-local")
        submit_on_enter(time_input, self._fields)
        return time_input

    def _show_needed_inputs(self) -> None:
        for control in (self._starts, self._repeat, self._time_zone):
            control.set_visibility(self._is_planned.value)
        self._ends.set_visibility(self._duration.value == TYPED_END)

    @property
    def _names(self) -> list[str]:
        same_server = self._same_server if self._whole_server.value else ()
        return list(dict.fromkeys([*self._given, *self._others.value, *same_server]))

    async def _update_preview(self) -> None:
        try:
            schedule = self._read_maintenance(NO_REASON_YET) if self._is_planned.value else None
        except DocumentError:  # the user is still typing the times
            schedule = None
        drain = _SITE_DRAIN if self._is_site and not self._is_planned.value else None
        try:
            preview = await self._ctx.call(preview_drain, self._ctx.client, self._names, schedule or drain)
        except TrunklineError as error:
            self._harm.clear()
            self._preview.clear()
            self._shown_effects: set[object] = set()
            self._fields.show_error(error)
            return
        if not self._preview.is_deleted:
            self._show_preview(preview)

    def _show_preview(self, preview: DrainPreview) -> None:
        t = self._ctx.t
        self._shown_effects = _effects_of(preview)
        with self._harm.clear():
            draw_harm(t, preview.plan.harm)
        with self._preview.clear():
            if self._is_planned.value:
                Text("p", t("The preview uses the present health and traffic."), "quiet")
            if preview.overlapping:
                draw_warning(t("Also drained at that time: {names}", names=address_list(t, preview.overlapping)))
            draw_consequences(t, preview.plan)
            draw_answers(t, preview.plan.answers, servers=preview.plan.server_titles)
            draw_later_answers(t, preview.plan)

    async def write(self) -> ApplyResult | None:
        """Writes the drain or the maintenance of all chosen addresses in one revision. Returns None if it would do
        harm and the user does not confirm it. The drain of a site joins the others.

        Raises TrunklineError, also if the drain does more than the preview has shown.
        """
        ctx = self._ctx
        reason = self._read_reason()
        order = self._read_maintenance(reason) if self._is_planned.value else self._read_override(reason)
        names = self._names
        preview = await ctx.call(preview_drain, ctx.client, names, order)
        orders = for_each(names, preview.confirmed(order))
        plan = preview.plan
        if self._is_planned.value:  # the preview is that of a drain now
            plan = replace(plan, digest=(await ctx.call(ctx.client.plan, orders)).digest)
        if self._is_planned.value or not self._is_site:
            await require_no_order(ctx, names, order.kind)  # after the plan, whose digest covers later orders
        if not _effects_of(preview) <= self._shown_effects:
            self._show_preview(preview)
            message = ctx.t("This changes other answers than the preview had shown. Check it, and press Drain again.")
            raise field_error("", message)
        if not await confirm_harm(ctx.t, plan.harm, ctx.t("Drain")):
            return None
        with as_previewed(plan):
            return await ctx.write(apply_orders, ctx.client, orders, why=reason)

    def _read_override(self, reason: str) -> Override:
        expires = self._read_end(starts=round(time.time()), zone=self._ctx.t.zone)
        body = {"name": self._name, "state": "drain", "reason": reason, "expires": expires, "alert": self._alert.value}
        return read_document(Override, {**body, "tag": SITE_TAG if self._is_site else None}, locate=lambda path: "")

    def _read_maintenance(self, reason: str) -> Maintenance:
        zone_name = self._time_zone.value.strip()
        zone = find_time_zone(zone_name) if zone_name else self._ctx.t.zone
        if zone_name and zone is None:
            raise input_error("time_zone", Reason("unknown_time_zone", name=zone_name))
        starts = _read_future_time("starts", self._starts.value, zone)
        ends = self._read_end(starts.timestamp(), zone)
        if ends is None:
            raise input_error("duration", Reason("planned_needs_end"))
        body: Json = {"name": self._name, "reason": reason, "starts": starts.isoformat(), "ends": ends}
        body |= {"alert": self._alert.value, "for_site": self._is_site}
        if self._repeat.value:
            body |= {"repeat": self._repeat.value, "time_zone": zone_name}
        return read_document(Maintenance, body, locate=lambda path: "")

    def _read_end(self, starts: float, zone: tzinfo | None) -> float | None:
        """The end in seconds since the epoch; None if there is none."""
        seconds: int = self._duration.value
        if seconds == TYPED_END:
            return _read_future_time("ends", self._ends.value, zone).timestamp()
        return None if seconds == NO_END else starts + seconds


async def require_no_order(ctx: PageContext, names: Sequence[str], kind: str) -> None:
    """Raises DocumentError if an order of this kind would be replaced. The drain of a server's part continues."""
    stored = (await ctx.call(ctx.client.list, kind)).body
    states = {body["name"]: body.get("state") for body in stored if body["name"] in names}
    servers = await servers_of(ctx, [name for name, state in states.items() if state in OUT])
    wider = (server for server in servers if set(server.addresses).intersection(names) - states.keys())
    continuing = {name for server in wider for name in server.addresses if states.get(name) in OUT}
    if taken_names := tuple(name for name in states if name not in continuing):
        code = "already_overridden" if kind == Override.kind else "already_planned"
        raise input_error("", Reason(code, names=taken_names))


def _effects_of(preview: DrainPreview) -> set[object]:
    """The new answers, and the work at the same time. Shares are left out, because they may follow the traffic."""
    answers = (*preview.plan.answers, *preview.plan.answers_after_rollout)
    return {*preview.overlapping, *((row.access_domain, row.line, frozenset(row.after)) for row in answers)}


def addresses_of_same_server(plan: Plan) -> list[str]:
    """The addresses through which users would still get a drained server, according to the plan's warnings."""
    reasons = [warning.reason for warning in plan.warnings if warning.reason.code in SAME_SERVER]
    return sorted({name for reason in reasons for name in dict(reason.parameters)["names"]})


def _read_future_time(field: str, typed: str | None, zone: tzinfo | None) -> datetime:
    """The time in an input. Raises DocumentError for `field` if it is incomplete, or has passed."""
    try:
        moment = datetime.fromisoformat(typed or "").replace(tzinfo=zone).astimezone(zone)
    except ValueError, OverflowError:
        raise input_error(field, Reason("date_and_time")) from None
    if moment.timestamp() <= time.time():
        raise input_error(field, Reason("time_has_passed"))
    return moment
