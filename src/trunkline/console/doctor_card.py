"""The card on Home with the gaps of `trunkline doctor`."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.client import Client
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.markup import MarkupElement, html_tag, item
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, on_page
from trunkline.console.take_out.inputs import draw_reason
from trunkline.errors import TrunklineError
from trunkline.results.doctor import Acceptance, AcceptanceChanged, Checkup, Gap

LOOK_INTERVAL = 10.0
"""Seconds between two looks whether the configuration has changed."""

MAX_AGE = 300
"""Seconds after which the gaps are read again without such a change, because some depend on time."""

MAX_GAPS = 30
"""The most gaps that the card lists."""


class DoctorCard(RefreshTask):
    """The card is filled after the page has been sent, and is one line until the user opens it. Only its button makes
    the node query other name servers."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._shown: Checkup | None = None
        self._is_open = False
        with ui.element("section").classes("panel doctor").set_visibility(False) as self._section:
            with ui.element("div").classes("row between"):
                self._title = Text("h2")
                self._toggle = ui.button(ctx.t("Show the checklist"), on_click=self._open_or_close).props("flat dense")
            self._body = ui.element("div")
        ctx.run_every(LOOK_INTERVAL, self._look)

    async def _look(self) -> None:
        if self._ctx.state.has_domains:
            self.request_for((self._ctx.state.revision, time.time() // MAX_AGE))

    async def _read(self) -> None:
        ctx = self._ctx
        self._show(await ctx.call(ctx.feed.reader.result, ctx.state.read_at, _read_quickly))

    async def _check_fully(self, button: ui.button) -> None:
        ctx = self._ctx
        button.props("loading")
        try:
            self._show(await ctx.call(ctx.client.doctor))
        except TrunklineError as error:
            ctx.show_error(error)
        finally:
            button.props(remove="loading")

    def _open_or_close(self) -> None:
        t = self._ctx.t
        self._is_open = not self._is_open
        self._toggle.set_text(t("Hide the checklist") if self._is_open else t("Show the checklist"))
        self._draw_body()

    def _show(self, checkup: Checkup) -> None:
        t = self._ctx.t
        before = self._shown
        if before and checkup.revision < before.revision:
            return
        self._shown = checkup
        self._section.set_visibility(True)
        if checkup.gaps:
            count = f"{len(checkup.gaps)}+" if checkup.shortened else len(checkup.gaps)
            self._title.set_text(t("Gaps before production: {count}", count=count))
        else:
            self._title.set_text(t("No gaps in what was checked") if checkup.unchecked else t("No gaps"))
        if checkup != before:
            self._draw_body()

    def _draw_body(self) -> None:
        t = self._ctx.t
        checkup = self._shown
        with self._body.clear():
            if not (checkup and self._is_open):
                return
            with ui.element("ul").classes("gaps"):
                for gap in checkup.gaps[:MAX_GAPS]:
                    self._draw_gap(gap)
                for acceptance in checkup.accepted:
                    self._draw_acceptance(acceptance)
            notes = [t("Not checked: {cause}", cause=t.reason(unchecked.reason)) for unchecked in checkup.unchecked]
            if len(checkup.gaps) > MAX_GAPS:
                notes.insert(0, t("{command} lists more gaps.", command="trunkline doctor --all"))
            MarkupElement("ul", *map(item, notes), classes="effects quiet")
            button = ui.button(t("Check now, with the delegations"), icon="refresh").props("outline dense")
            button.on_click(on_page(partial(self._check_fully, button)))

    def _draw_gap(self, gap: Gap) -> None:
        t = self._ctx.t
        with ui.element("li"):
            MarkupElement(
                "div",
                html_tag("p", {"class": "name"}, t.reason(gap.summary_reason)),
                html_tag("p", {}, t("Risk: {text}", text=t.reason(gap.consequence_reason))),
                html_tag("p", {}, t("Fix: {text}", text=t.reason(gap.remedy_reason))),
                *(html_tag("code", {"class": "mono"}, command) for command in gap.commands),
            )
            if self._ctx.may_use("PUT /doctor/accepted"):
                ui.button(t("Accept …"), on_click=on_page(partial(self._accept, gap))).props("outline dense")

    def _draw_acceptance(self, acceptance: Acceptance) -> None:
        t = self._ctx.t
        with ui.element("li"):
            at = t.time(acceptance.at)
            text = t(
                "{gap} was accepted by {by} at {at}: {why}",
                gap=acceptance.id,
                by=acceptance.by,
                at=at,
                why=acceptance.why,
            )
            Text("p", text, "quiet")
            if self._ctx.may_use("DELETE /doctor/accepted"):
                ui.button(t("Count again"), on_click=on_page(partial(self._reopen, acceptance))).props("outline dense")

    async def _accept(self, gap: Gap) -> None:
        ctx = self._ctx
        t = ctx.t

        def draw(fields: Fields) -> Callable[[], Awaitable[AcceptanceChanged]]:
            Text("p", t.reason(gap.summary_reason))
            read_reason = draw_reason(t, fields)
            return lambda: ctx.write(ctx.client.accept_gap, gap.id, why=read_reason())

        if await fill_in(ctx, t("Accept this gap"), t("Accept"), draw):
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
