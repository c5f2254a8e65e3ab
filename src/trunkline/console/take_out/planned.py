"""The list of planned maintenance, with the buttons that cancel it."""

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.feed import Listener
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import address_list, shorten_list
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import panel, row_button
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.take_out.whole_servers import servers_of
from trunkline.console.teams import if_addresses_are_owned
from trunkline.documents.maintenance import Maintenance

MINUTE_FORMAT = "%Y-%m-%d %H:%M"

MAX_LOOKUPS = 10
"""The servers of so many addresses are looked up for the title of a row."""

Work = tuple[Maintenance, ...]
"""Maintenance that was planned together, with one entry for each address. All have the same times and reason."""


def draw_planned(ctx: PageContext, is_shown: Callable[[str], bool] = lambda address: True) -> Listener:
    """Draws the list, which is hidden while nothing is planned. Returns the function that updates it."""
    with panel(ctx.t("Planned maintenance")) as section:
        rows = Rows[Work, None](ui.element("ul").classes("planned"), partial(_draw_work, ctx))

    def show(state: ConsoleState) -> None:
        all_planned = state.of_kind(Maintenance).values()
        planned = [maintenance for maintenance in all_planned if is_shown(maintenance.name)]
        section.set_visibility(bool(planned))
        rows.show(dict.fromkeys(_grouped(planned)))

    ctx.on_update(show)
    return show


def _grouped(planned: Iterable[Maintenance]) -> list[Work]:
    """Groups the maintenance that was planned together. The groups are sorted by their next start."""
    groups: dict[Hashable, list[Maintenance]] = {}
    for maintenance in sorted(planned, key=lambda maintenance: (maintenance.upcoming, maintenance.name)):
        key = maintenance.upcoming, maintenance.schedule, maintenance.reason, maintenance.by
        groups.setdefault(key, []).append(maintenance)
    return [tuple(group) for group in groups.values()]


def _draw_work(ctx: PageContext, work: Work) -> None:
    t = ctx.t
    names = [maintenance.name for maintenance in work]
    title = address_list(t, names)
    first = work[0]
    details = f" · {_times(t, first)} · {first.reason}"
    with ui.element("li").classes("row between"):
        author = span(f" · {first.by}", "quiet")
        line = MarkupElement("span", span(title, "name"), details, author)

        async def name_servers() -> None:
            servers = await servers_of(ctx, names[:MAX_LOOKUPS])
            if {*server.addresses for server in servers} == set(names) and not line.is_deleted:
                line.show(span(shorten_list([server.name for server in servers]), "name"), details, author)

        if len(names) > 1:
            RefreshTask(name_servers).request()
        if not ctx.may_change(Maintenance.kind):
            return
        cancel = partial(cancel_next, ctx, names)
        with if_addresses_are_owned(ctx, names), ui.element("div").classes("row"):
            if first.repeat:
                row_button(t("Skip the next maintenance of {name}", name=title), cancel, t("Skip the next"))
                end_series = partial(_cancel, ctx, names, series=True)
                row_button(t("End the series of {name}", name=title), end_series, t("End the series"))
            else:
                row_button(t("Cancel the maintenance of {name}", name=title), cancel, t("Cancel"))


def _times(t: Translator, maintenance: Maintenance) -> str:
    """The next occurrence in the user's time zone, and how it repeats."""
    starts, ends = (format_time(t, moment, MINUTE_FORMAT) for moment in maintenance.upcoming)
    period = f"{starts} – {ends}"
    if not maintenance.repeat:
        return period
    repeat = t("Daily") if maintenance.repeat == "daily" else t("Weekly")
    return f"{period} · {repeat} ({maintenance.time_zone})"


async def cancel_next(ctx: PageContext, names: Sequence[str]) -> None:
    """Cancels the next maintenance of these addresses, after a preview."""
    await _cancel(ctx, names, planned=True)


async def _cancel(ctx: PageContext, names: Sequence[str], *, planned: bool = False, series: bool = False) -> None:
    plan = await ctx.call(ctx.client.plan_undrain, names, planned=planned, series=series)
    work = ctx.state.of_kind(Maintenance).get(names[0])
    subject = f"{_times(ctx.t, work)} · {work.reason}" if work else ""
    await confirm_write(ctx, plan, ctx.client.undrain, names, planned=planned, series=series, subject=subject)
