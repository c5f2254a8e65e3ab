"""The list of contact groups and the form for one: channels, whether it receives all alerts, a test of each.

URLs of channels are secrets and are never sent to the browser.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.alerts.channels import SendResults, channel_text, remove_contact, set_alerted
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.confirm import confirm_by_name
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.document_form import edit_document
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.markup import MarkupElement, facts, span, with_note
from trunkline.console.parts.widgets import Text, named, on_page, row_button, title_row
from trunkline.documents.alert_services import channel_url
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.settings import Settings

NEW_CHANNEL = Channel.model_construct()


class Contacts:
    """Only for admins, because channels contain secrets."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx, self._t, t = ctx, ctx.t, ctx.t
        with ui.element("section").classes("panel contacts"):
            with title_row(t("Contacts")):
                new = ui.button(t("New contact group"), on_click=lambda: edit_group(ctx)).props("flat")
                new.tooltip(t("For several channels, or a URL in an environment variable of the node"))
            titles = t("Name"), t("Sent to"), t("Receives all alerts"), ""
            none = t("No contacts yet. Add one below to receive alerts.")
            self._rows = DataTable(titles, self._cells, none, self._draw_inputs)
            self._results = SendResults(t)
        ctx.on_update(lambda state: self._rows.show(state.of_kind(ContactGroup)))

    def _cells(self, group: ContactGroup) -> tuple[str | Cell, ...]:
        channels = "\n".join(channel_text(self._t, channel) for channel in group.channels)
        return with_note(span(group.name, "name"), group.remark), Cell(channels, "channels")

    def _is_alerted(self, name: str) -> bool:
        return any(name in one.alert_groups for one in self._ctx.state.of_kind(Settings).values())

    def _draw_inputs(self, name: str) -> Callable[[ContactGroup], object]:
        t = self._t
        with ui.element("td").classes("receives") as receives:
            receives.props["data-title"] = t("Receives all alerts")
            switch = ui.switch(on_change=on_page(lambda event: self._switch(name, event.value))).props("dense")
            named(switch, t("{name} receives all alerts", name=name))
        with ui.element("td").classes("number"):
            row_button(t("Test {name}", name=name), partial(self._test, name), t("Test"))
            row_button(t("Edit {name}", name=name), partial(edit_group, self._ctx, name), t("Edit"))
            row_button(t("Delete {name}", name=name), partial(self._delete, name), t("Delete"))
        return lambda group: switch.set_value(self._is_alerted(name))

    async def _switch(self, name: str, alerted: bool) -> None:
        """Also called when the list shows a new state, which needs no write."""
        if alerted != self._is_alerted(name):
            await self._ctx.try_call(set_alerted, self._ctx.client, name, alerted)

    async def _test(self, name: str) -> None:
        await self._results.follow(self._ctx.call(self._ctx.client.test_contact_group, name))

    async def _delete(self, name: str) -> None:
        t = self._t
        warning = t("Its members no longer receive alerts.")
        if await confirm_by_name(t, t("Delete {name}", name=name), warning, name, t("Delete")):
            await self._ctx.try_call(remove_contact, self._ctx.client, name)


async def edit_group(ctx: PageContext, name: str = "") -> None:
    """Opens the form for the contact group of that name, or for a new one, which then receives all alerts."""
    t = ctx.t

    def draw(fields: Fields, group: ContactGroup) -> Callable[[], Json]:
        typed = fields.text("name", t("Name"), value=name).set_enabled(not name)
        remark = fields.text("remark", t("Remark"), value=group.remark)
        channels = _Channels(t, fields, group.channels if name else [NEW_CHANNEL])
        _draw_usual(t)
        return lambda: {"name": typed.value or "", "remark": remark.value or "", "channels": channels.values()}

    saved = await edit_document(ctx, ContactGroup, name, t("New contact group"), draw)
    if saved and not name:
        await ctx.try_call(set_alerted, ctx.client, saved.name, alerted=True)


@dataclass(frozen=True, slots=True)
class _Channel:
    saved: Channel
    box: ui.element
    title: ui.input
    way: ui.select
    where: ui.input


class _Channels:
    """The inputs of all channels."""

    def __init__(self, t: Translator, fields: Fields, channels: Sequence[Channel]) -> None:
        self._t, self._fields = t, fields
        self._channels: list[_Channel] = []
        self._list = ui.element("div").classes("wide")
        for channel in channels:
            self._add(channel)
        ui.button(t("Add channel"), icon="add", on_click=lambda: self._add(NEW_CHANNEL)).props("flat")

    def values(self) -> list[Json]:
        for index, one in enumerate(self._channels):
            self._fields.add(f"channels.{index}", one.where)
        return [
            channel_of(one.saved, one.title.value or "", one.way.value, one.where.value or "") for one in self._channels
        ]

    def _add(self, saved: Channel) -> None:
        t = self._t
        with self._list, ui.element("fieldset").classes("channel") as box:
            Text("legend", t("Channel"))
            title = ui.input(t("Display name"), value=saved.title).classes("wide")
            ways = {"url": t("URL"), "url_env": t("Environment variable of the node")}
            way = ui.select(ways, label=t("URL from"), value="url_env" if saved.url_env else "url").classes("wide")
            where = ui.input(t("URL or variable"), value=saved.url_env).props("autocomplete=off").classes("wide")
            if saved.url:
                where.props["hint"] = t("The saved URL is not shown. Enter a new one to replace it.")
                where.props["placeholder"] = f"{saved.url.partition('://')[0]}://…"
                where.props("stack-label")
            channel = _Channel(saved, box, title, way, where)
            self._channels.append(channel)
            ui.button(t("Remove channel"), on_click=lambda: self._remove(channel)).props("flat dense")

    def _remove(self, channel: _Channel) -> None:
        self._channels.remove(channel)
        channel.box.set_visibility(False)


def channel_of(saved: Channel, title: str, way: str, typed: str) -> Json:
    """The channel for the inputs. An empty URL means that the saved one is kept. The node refuses what is no URL."""
    where = typed.strip() or (saved.url if way == "url" else "")
    if way == "url":
        with suppress(ValueError):
            where = channel_url(where)
    return {name: value for name, value in (("title", title.strip()), (way, where)) if value}


def _draw_usual(t: Translator) -> None:
    with ui.element("details"):
        Text("summary", t("URL examples"))
        MarkupElement("dl", facts({t(service): form for service, form in USUAL.items()}, "mono"), classes="facts")


USUAL = {
    "E-mail": "mailtos://USER:PASSWORD@HOST?from=ME&to=YOU (@ → %40)",
    "DingTalk robot": "dingtalk://TOKEN",
    "WeCom robot": "wecombot://KEY",
    "Feishu robot": "feishu://TOKEN",
    "Slack": "slack://TOKEN_A/TOKEN_B/TOKEN_C",
    "Custom webhook": "jsons://HOST:PORT/PATH",
}
"""Service → example of its Apprise URL, as in docs/alerts.md."""
