"""The card on Home with the gaps of `trunkline doctor`. Until a name is live, they are the steps that remain."""

import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from itertools import islice
from typing import Literal

from nicegui import ui

from trunkline.client import Client
from trunkline.console.new_domain.hosted_zone import ProviderRecords
from trunkline.console.page import PageContext, browser_storage
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.markup import MarkupElement, html_tag, item
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.remedies import draw_remedy, needs_commands
from trunkline.console.take_out.inputs import draw_reason
from trunkline.errors import TrunklineError
from trunkline.reasons.titles import GAP
from trunkline.results.doctor import Acceptance, AcceptanceChanged, Checkup, Gap
from trunkline.results.series import SeriesKind

LOOK_INTERVAL = 10.0
"""Seconds between two looks whether the configuration has changed."""

MAX_AGE = 300
"""Seconds after which the gaps of live names are read again without such a change, because some depend on time."""

MAX_GAPS = 30
"""The most gaps that the card lists."""

WAY_IN = ("no_delegation", "name_not_steered")
"""The gaps that keep users from a name, in the order in which they are closed, after all others."""

LAST_STEPS: Mapping[tuple[str, ...], str] = {
    WAY_IN: "At your DNS provider, delegate the zone, and then point the names at it",
    ("no_delegation",): "At your DNS provider, delegate the zone",
    ("name_not_steered",): "At your DNS provider, point the names at the zone",
}
"""The gaps that are not known to be closed → the step that closes them."""

NO_STEP = frozenset({"unchecked_aliases", "provider_ignores_subnets", "unchecked_more"})
"""What is unchecked but asks for nothing: the aliases of a large configuration, a CNAME record that was found for one
line, and the count of further notes, which come after the more serious ones."""

LIVE_SECONDS = 3600
"""A name is also live if it had queries for so long in the last day, because the results of checks last only a day."""

CHOICE = "checklist"
"""The entry in the browser's storage that says how much of the steps the user wants to see."""

Extent = Literal["hidden", "next", "all"]


class DoctorCard(RefreshTask):
    """The card is filled after the page has been sent. While no name is live, it is in the element `top`, and shows
    the next step. Afterwards it is one line until the user opens it, and absent if it has nothing to list. Only its
    button makes the node query other name servers."""

    def __init__(self, ctx: PageContext, top: ui.element) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._shown: Checkup | None = None
        self._top = top
        self._storage = browser_storage()
        self._extent: Extent = "hidden"
        self._is_live = True
        with ui.element("section").classes("panel doctor").set_visibility(False) as self._section:
            with ui.element("div").classes("row between"):
                self._title = Text("h2")
                self._toggle = ui.button(on_click=self._open_or_close).props("flat dense")
            with ui.element("div").set_visibility(False) as self._body:
                gap_list = ui.element("ul").classes("gaps")
                self._notes = MarkupElement("ul", classes="effects quiet")
                with ui.element("div").classes("row gap-buttons"):
                    self._more = ui.button(on_click=lambda: self._choose("all")).props("flat dense")
                    button = ui.button(ctx.t("Check now, with the delegations"), icon="refresh").props("flat dense")
                    button.on_click(on_page(partial(self._check_fully, button)))
        self._rows: Rows[str, Callable[[], None]] = Rows(gap_list, lambda key: self._rows.current[key]())
        ctx.run_every(LOOK_INTERVAL, self._look)
        ctx.on_update(lambda state: None if self._is_live else self._request_if_changed())

    async def _look(self) -> None:
        self._request_if_changed()

    def _request_if_changed(self) -> None:
        if self._ctx.state.has_domains:
            max_age = MAX_AGE if self._is_live else LOOK_INTERVAL
            self.request_for((self._ctx.state.revision, time.time() // max_age))

    async def _read(self) -> None:
        ctx = self._ctx
        await self._show(await ctx.call(ctx.feed.reader.result, ctx.state.read_at, _read_quickly, _period()))

    async def _check_fully(self, button: ui.button) -> None:
        ctx = self._ctx
        button.props("loading")
        try:
            checkup = await ctx.call(ctx.client.doctor)
            ctx.feed.reader.forget_result(_read_quickly, _period())
            await self._show(checkup)
            if not self._section.visible:
                ui.notify(self._title.text)
        except TrunklineError as error:
            ctx.show_error(error)
        finally:
            button.props(remove="loading")

    def _open_or_close(self) -> None:
        opened: Extent = "all" if self._is_live else "next"
        self._choose(opened if self._extent == "hidden" else "hidden")

    def _choose(self, extent: Extent) -> None:
        self._extent = extent
        if not self._is_live:
            self._storage[CHOICE] = extent
        self._draw_body()

    async def _show(self, checkup: Checkup) -> None:
        ctx = self._ctx
        t = ctx.t
        may_be_cut_off = any(gap.code in WAY_IN for gap in checkup.gaps) or unknown_ways_in(checkup)
        is_live = not may_be_cut_off or await ctx.call(ctx.feed.reader.result, ctx.state.read_at, _has_users)
        before = self._shown
        if before and checkup.revision < before.revision:
            return
        self._shown = checkup
        self._set_live(is_live)
        self._section.set_visibility(not is_live or bool(checkup.gaps or checkup.accepted))
        if not is_live:
            self._title.set_text(t("Steps before going live"))
        elif checkup.gaps:
            count = f"{len(checkup.gaps)}+" if checkup.shortened else len(checkup.gaps)
            self._title.set_text(t("Gaps before production: {count}", count=count))
        else:
            self._title.set_text(t("No gaps in what was checked") if checkup.unchecked else t("No gaps"))
        self._draw_body()

    def _set_live(self, is_live: bool) -> None:
        if is_live != self._is_live:
            self._is_live = is_live
            self._section.classes(toggle="not-live").move(self._top)
            self._extent = "hidden" if is_live else self._storage.get(CHOICE, "next")

    def _draw_body(self) -> None:
        """Rows that have not changed stay, so that a click on one is not lost while a machine joins."""
        t = self._ctx.t
        checkup = self._shown
        is_open = self._extent != "hidden"
        self._toggle.set_text(t("Hide the checklist") if is_open else t("Show the checklist"))
        self._body.set_visibility(is_open)
        if not (checkup and is_open):
            return
        gaps = checkup.gaps[:MAX_GAPS] if self._is_live else _steps(checkup.gaps[:MAX_GAPS])
        rows = {repr(gap): partial(self._draw_gap, gap) for gap in gaps}
        if not self._is_live and (codes := unknown_ways_in(checkup)):
            rows[repr(codes)] = partial(self._draw_last_step, codes)
        rows |= {repr(acceptance): partial(self._draw_acceptance, acceptance) for acceptance in checkup.accepted}
        shown_rows = rows if self._extent == "all" else dict(islice(rows.items(), 1))
        self._rows.show(shown_rows)
        folded_count = len(rows) - len(shown_rows)
        self._more.set_text(t("Show {count} more", count=folded_count))
        self._more.set_visibility(folded_count > 0)
        notes = [t("Not checked: {cause}", cause=t.reason(unchecked.reason)) for unchecked in checkup.unchecked]
        if len(checkup.gaps) > MAX_GAPS:
            notes.insert(0, t("More gaps appear when these are closed or ignored."))
        self._notes.show(*map(item, notes))
        self._notes.set_visibility(bool(notes) and not folded_count)

    def _draw_last_step(self, codes: tuple[str, ...]) -> None:
        t = self._ctx.t
        summary = t(LAST_STEPS[codes])
        with ui.element("li"):
            with ui.element("div"):
                Text("p", summary, "name")
                ProviderRecords(self._ctx, ui.element("div"))
            with ui.element("div").classes("row"):
                ui.link(t("Zones"), "/zones")
                self._draw_ignore_button(summary, codes)

    def _draw_gap(self, gap: Gap) -> None:
        t = self._ctx.t
        commands = gap.commands if needs_commands(gap) else ()
        with ui.element("li"):
            MarkupElement(
                "div",
                html_tag("p", {"class": "name"}, t.sentence(gap.summary_reason)),
                html_tag("p", {"class": "quiet"}, t("Risk: {text}", text=t.reason(gap.consequence_reason))),
                html_tag("p", {}, t("Fix: {text}", text=t.reason(gap.remedy_reason))),
                *(html_tag("code", {"class": "mono"}, command) for command in commands),
            )
            with ui.element("div").classes("row"):
                draw_remedy(self._ctx, gap, lambda: self._shown.revision if self._shown else 0, self.request)
                self._draw_ignore_button(t.sentence(gap.summary_reason), [gap.id])

    def _draw_ignore_button(self, summary: str, ids: Sequence[str]) -> None:
        if self._ctx.may_use("PUT /doctor/accepted"):
            accept = on_page(partial(self._accept, summary, ids))
            ui.button(self._ctx.t("Ignore …"), on_click=accept).props("flat dense")

    def _draw_acceptance(self, acceptance: Acceptance) -> None:
        t = self._ctx.t
        with ui.element("li"):
            at = t.time(acceptance.at)
            text = t(
                "{gap} was ignored by {by} at {at}: {why}",
                gap=t.name(GAP, acceptance.id),
                by=acceptance.by,
                at=at,
                why=acceptance.why,
            )
            Text("p", text, "quiet")
            if self._ctx.may_use("DELETE /doctor/accepted"):
                ui.button(t("Count again"), on_click=on_page(partial(self._reopen, acceptance))).props("outline dense")

    async def _accept(self, summary: str, ids: Sequence[str]) -> None:
        ctx = self._ctx
        t = ctx.t

        def draw(fields: Fields) -> Callable[[], Awaitable[AcceptanceChanged]]:
            Text("p", summary)
            read_reason = draw_reason(t, fields)
            return lambda: ctx.write(ctx.client.accept_gap, *ids, why=read_reason())

        if await fill_in(ctx, t("Ignore this gap"), t("Ignore"), draw):
            self.request()

    async def _reopen(self, acceptance: Acceptance) -> None:
        ctx = self._ctx
        try:
            await ctx.write(ctx.client.reopen_gap, acceptance.id)
        except TrunklineError as error:
            ctx.show_error(error)
        self.request()


def _read_quickly(client: Client) -> Checkup:
    return client.doctor(full=False)


def _period() -> float:
    """Pages share a quick check only this briefly, because a full check changes its result without any event."""
    return time.time() // LOOK_INTERVAL


def unknown_ways_in(checkup: Checkup) -> tuple[str, ...]:
    """The codes of WAY_IN for which it is unknown whether the DNS provider has the records."""
    codes = {unchecked.code for unchecked in checkup.unchecked if NO_STEP.isdisjoint(unchecked.reason.codes)}
    return tuple(code for code in WAY_IN if code in codes)


def _has_users(client: Client) -> bool:
    day = client.series([SeriesKind.ACCESS_DOMAIN_QUERIES], limit=1)
    return sum(day.step for series in day.series for rate in series.values if rate) >= LIVE_SECONDS


def _steps(gaps: Sequence[Gap]) -> list[Gap]:
    """Agents on the missing carriers are further locations too, so no others are offered beside them."""
    if any(gap.code == "carrier_without_location" for gap in gaps):
        gaps = [gap for gap in gaps if gap.code != "few_locations"]
    return sorted(gaps, key=lambda gap: WAY_IN.index(gap.code) if gap.code in WAY_IN else -1)
