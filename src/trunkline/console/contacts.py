"""Where alerts are sent: the list of contact groups, the form for a group, the services, and test messages.

URLs of channels are secrets and are never sent to the browser.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from nicegui import ui

from trunkline.client import Client, Json
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.draft import DocumentEdit, Draft, parse_document, values_of
from trunkline.console.drafts.writing import write_draft
from trunkline.console.forms.document import delete_document, edit_document
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.labels.setting_labels import EVENTS
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.markup import Markup, MarkupElement, facts, html_tag, item, span, with_note
from trunkline.console.parts.state import State, chip
from trunkline.console.parts.widgets import Text, named, on_page, row_button, title_row
from trunkline.console.teams import draw_team_choice, with_team
from trunkline.documents.contact_group import Channel, ContactGroup, Severity
from trunkline.documents.settings import DEFAULT_SETTINGS, Settings
from trunkline.documents.values.alert_services import CHATS, MAIL, WEBHOOK, channel_url, describe
from trunkline.reasons.reason import Reason
from trunkline.results.logs import DeliveryResult

NEW_CHANNEL = Channel.model_construct()

SENT = State("ok", "check_circle", "Sent")
FAILED = State("down", "cancel", "Failed")


class Contacts:
    """The list of contact groups. Channels contain secrets, so admins see all groups, and teams only their own."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        with ui.element("section").classes("panel contacts"):
            with title_row(t("Contacts")):
                new_button = ui.button(t("Several channels …"), on_click=lambda: edit_group(ctx)).props("flat")
                new_button.tooltip(t("For several channels, or a URL in an environment variable of the node"))
            titles = t("Name"), t("Sent to"), t("For all access domains"), ""
            empty_text = t("No contacts yet. Add one below to receive alerts.")
            self._rows = DataTable(titles, self._cells, empty_text, self._draw_inputs)
            note = t("A contact that an access domain names gets only the alerts of that access domain.")
            self._note = Text("p", note, "quiet")
            self._results = SendResults(t)
        ctx.on_update(self._show)

    def _show(self, state: ConsoleState) -> None:
        groups = state.of_kind(ContactGroup)
        self._rows.show(groups)
        self._note.set_visibility(bool(groups) and _listed_groups(state) is None)

    def _cells(self, group: ContactGroup) -> tuple[str | Cell, ...]:
        channels = "\n".join(
            channel_text(self._t, channel) + _filter_text(self._t, channel) for channel in group.channels
        )
        note = with_team(self._t, group.remark, group.team).removeprefix(" · ")
        return with_note(span(group.name, "name"), note), Cell(channels, "channels")

    def _is_alerted(self, name: str) -> bool:
        """Whether the group receives the alerts of all access domains."""
        listed = _listed_groups(self._ctx.state)
        if listed is not None:
            return name in listed
        group = self._ctx.state.of_kind(ContactGroup).get(name)
        return group is not None and not group.team

    def _draw_inputs(self, name: str) -> Callable[[ContactGroup], object]:
        t = self._t
        with ui.element("td").classes("receives") as receives:
            receives.props["data-title"] = t("For all access domains")
            switch = ui.switch(on_change=on_page(lambda event: self._switch(name, event.sender))).props("dense")
            named(switch, t("{name} receives alerts for all access domains", name=name))
        with ui.element("td").classes("number"):
            row_button(t("Test {name}", name=name), partial(self._test, name), t("Test"))
            row_button(t("Edit {name}", name=name), partial(edit_group, self._ctx, name), t("Edit"))
            row_button(t("Delete {name}", name=name), partial(self._delete, name), t("Delete"))
        return lambda group: switch.set_value(self._is_alerted(name)).set_enabled(not group.team)

    async def _switch(self, name: str, switch: ui.switch) -> None:
        """Saves the new position of a group's switch.

        This method is also called when an update of the page moves the switch. In that case the node already has the
        new value, so nothing is written.
        """
        alerted = switch.value
        if alerted != self._is_alerted(name):
            ctx = self._ctx
            reason = Reason("change_contact_alerted" if alerted else "change_contact_not_alerted", name=name)
            if not await write_draft(ctx, await _alerting(ctx, name, alerted=alerted), str(reason), ctx.t("Save")):
                switch.set_value(not alerted)

    async def _test(self, name: str) -> None:
        await self._results.follow(self._ctx.call(self._ctx.client.test_contact_group, name))

    async def _delete(self, name: str) -> None:
        await delete_document(self._ctx, ContactGroup.kind, name, self._t("It no longer receives alerts."))


def _listed_groups(state: ConsoleState) -> Sequence[str] | None:
    """The `alert_groups` of the settings; None for the default."""
    return next((settings.alert_groups for settings in state.of_kind(Settings).values()), None)


def _default_groups(client: Client) -> list[str]:
    """The shared groups that no access domain names."""
    shared = [body["name"] for body in client.list("contact_group").body if not body.get("team")]
    return [name for name in shared if not client.references("contact_group", name).referrers]


async def edit_group(ctx: PageContext, name: str = "") -> None:
    """Opens the form for the named contact group, or for a new group if `name` is empty. A new group without a team
    receives all alerts."""
    t = ctx.t

    def draw(fields: Fields, group: ContactGroup) -> Callable[[], Json]:
        name_input = fields.text("name", t("Name"), value=name).set_enabled(not name)
        remark = fields.text("remark", t("Remark"), value=group.remark)
        read_team = draw_team_choice(ctx, fields, group.team)
        channels = _Channels(t, fields, group.channels if name else [NEW_CHANNEL])
        _draw_url_examples(t)
        return lambda: {
            "name": name_input.value or "",
            "remark": remark.value or "",
            "channels": channels.values(),
            **read_team(),
        }

    complete = None if name else partial(with_all_alerts, ctx)
    await edit_document(ctx, ContactGroup, name, t("New contact"), draw, complete=complete)


@dataclass(frozen=True, slots=True)
class _Channel:
    """The inputs of one channel. `saved` is the channel as stored, and `box` is the element around the inputs.

    `source` selects whether `target` holds the URL itself or the name of an environment variable.
    """

    saved: Channel
    box: ui.element
    title: ui.input
    source: ui.select
    target: ui.input
    severity: ui.select
    language: ui.select
    events: ui.select


class _Channels:
    """The inputs of all channels."""

    def __init__(self, t: Translator, fields: Fields, channels: Sequence[Channel]) -> None:
        self._t = t
        self._fields = fields
        self._channels: list[_Channel] = []
        self._list = ui.element("div").classes("wide")
        for channel in channels:
            self._add(channel)
        ui.button(t("Add channel"), icon="add", on_click=lambda: self._add(NEW_CHANNEL)).props("flat")

    def values(self) -> list[Json]:
        """The channels as JSON. Also registers each channel's input, so that errors of the channel appear beside it."""
        values = []
        for index, channel in enumerate(self._channels):
            self._fields.add(f"channels.{index}", channel.target)
            body = channel_of(
                channel.saved,
                title=channel.title.value or "",
                source=channel.source.value,
                typed=channel.target.value or "",
            )
            filters = {"severity": channel.severity.value, "events": channel.events.value or []}
            values.append(body | filters | {"language": channel.language.value})
        return values

    def _add(self, saved: Channel) -> None:
        t = self._t
        with self._list, ui.element("fieldset").classes("channel") as box:
            Text("legend", t("Channel"))
            title = ui.input(t("Display name"), value=saved.title).classes("wide")
            sources = {"url": t("URL"), "url_env": t("Environment variable of the node")}
            saved_source = "url_env" if saved.url_env else "url"
            source = ui.select(sources, label=t("URL from"), value=saved_source).classes("wide")
            target = ui.input(t("URL or variable"), value=saved.url_env).props("autocomplete=off").classes("wide")
            if saved.url:
                target.props["hint"] = t("The saved URL is not shown. Enter a new one to replace it.")
                scheme, _, _ = saved.url.partition("://")
                target.props["placeholder"] = f"{scheme}://…"
                target.props("stack-label")
            severity = severity_select(t, saved.severity)
            language = language_select(t, t.language if saved is NEW_CHANNEL else saved.language)
            names = {event: t(name) for event, name in EVENTS.items()}
            events = ui.select(names, label=t("Only these events"), value=[*map(str, saved.events)], multiple=True)
            channel = _Channel(saved, box, title, source, target, severity, language, events.classes("wide"))
            self._channels.append(channel)
            ui.button(t("Remove channel"), on_click=lambda: self._remove(channel)).props("flat dense")

    def _remove(self, channel: _Channel) -> None:
        self._channels.remove(channel)
        channel.box.set_visibility(False)


def severity_select(t: Translator, value: Severity) -> ui.select:
    """Draws the input for the minimum severity of a channel."""
    choices = {"warning": t("Warnings and critical alerts"), "critical": t("Only critical alerts")}
    select = ui.select(choices, label=t("Severity"), value=str(value)).classes("wide")
    select.props["hint"] = t("Critical: access domains have no working server, or a node has an urgent problem.")
    return select


def language_select(t: Translator, value: str) -> ui.select:
    """Draws the input for the language of a channel's messages."""
    return ui.select(dict(LANGUAGES), label=t("Language of alerts"), value=value).classes("wide")


def channel_of(saved: Channel, title: str, source: str, typed: str) -> Json:
    """The JSON of a channel from its inputs. `source` is "url" or "url_env", and `typed` is the text for that field.

    If no URL is typed, the saved URL is kept. A text that is not a URL is passed on, so that the node refuses it.
    """
    target = typed.strip() or (saved.url if source == "url" else "")
    if source == "url":
        with suppress(ValueError):
            target = channel_url(target)
    body = {"title": title.strip(), source: target}
    return {name: value for name, value in body.items() if value}


def _draw_url_examples(t: Translator) -> None:
    with ui.element("details"):
        Text("summary", t("URL examples"))
        examples = {t(service): example for service, example in URL_EXAMPLES.items()}
        MarkupElement("dl", facts(examples, "mono"), classes="facts")


URL_EXAMPLES = {
    "E-mail": "mailtos://USER:PASSWORD@HOST?from=ME&to=YOU (@ → %40)",
    "DingTalk robot": "dingtalk://TOKEN",
    "WeCom robot": "wecombot://KEY",
    "Feishu robot": "feishu://TOKEN",
    "Slack": "slack://TOKEN_A/TOKEN_B/TOKEN_C",
    "Custom webhook": "jsons://HOST:PORT/PATH",
}
"""Service → example of its Apprise URL, as in docs/alerts.md."""


@dataclass(frozen=True, slots=True)
class Service:
    """A notification service. `hint` says where users find their URL for it; `example` is the start of such a URL."""

    name: str
    hint: str
    example: str = ""


DINGTALK_HINT = "In the robot's settings, choose the keyword trunkline if one is required, and copy its webhook URL."

SERVICES: Mapping[str, Service] = {
    "dingtalk": Service("DingTalk", DINGTALK_HINT, CHATS["dingtalk"].begins),
    "wecombot": Service("WeCom", "Copy the webhook URL of the group robot.", CHATS["wecombot"].begins),
    "feishu": Service(
        "Feishu (Lark)",
        "Copy the webhook URL of the custom bot. If it requires a keyword, use trunkline.",
        CHATS["feishu"].begins,
    ),
    "slack": Service("Slack", "Copy the URL of an incoming webhook of your Slack app.", CHATS["slack"].begins),
    MAIL: Service("E-mail", "Separate several addresses by commas."),
    WEBHOOK: Service("Webhook", "It receives title, message, type and alerts as JSON, by POST.", "https://"),
}
"""URL scheme → service, in the order in which the page shows them."""


def choice_for(service: str) -> str:
    """The key in SERVICES for a result of `service_of`; empty if SERVICES does not list that service."""
    if service == "lark":
        return "feishu"
    return service if service in SERVICES else ""


def channel_text(t: Translator, channel: Channel) -> str:
    """A stored channel without secrets, such as `DingTalk: https://…`."""
    if channel.url_env:
        return t("Environment variable {name}", name=channel.url_env)
    service, redacted_url = describe(channel.url)
    if service == "lark":
        return f"{CHATS['lark'].name}: {redacted_url}"
    if service in SERVICES:
        return f"{t(SERVICES[service].name)}: {redacted_url}"
    return redacted_url


def _filter_text(t: Translator, channel: Channel) -> str:
    """Which alerts a channel is limited to, and its language; empty if it receives all alerts in English."""
    texts = [t(EVENTS[event]) for event in channel.events]
    if channel.severity is Severity.CRITICAL:
        texts.insert(0, t("Only critical alerts"))
    if channel.language != "en":
        texts.append(LANGUAGES[channel.language])
    return "".join(f" · {text}" for text in texts)


class SendResults(MarkupElement):
    """The results of a test message, empty at first. Screen readers read each change."""

    def __init__(self, t: Translator) -> None:
        super().__init__("div")
        self._t = t
        self.props("aria-live=polite")

    async def follow(self, test: Awaitable[Sequence[DeliveryResult]]) -> None:
        """Shows "Sending …" while the test runs, which can take some seconds, and then the result of each channel.
        Raises the errors of the test."""
        self.show(html_tag("p", {"class": "quiet"}, self._t("Sending a test message …")))
        try:
            rows = await test
        finally:
            self.show()
        self.show(html_tag("ul", {"class": "outcome"}, *map(self._result, rows)))

    def _result(self, row: DeliveryResult) -> Markup:
        return item(
            chip(self._t, SENT if row.ok else FAILED), span(row.channel, "name"), "" if row.ok else span(row.detail)
        )


async def with_all_alerts(ctx: PageContext, draft: Draft) -> Draft:
    """Lets the draft's new contact group receive the alerts of all access domains. Only a shared group can."""
    (group,) = draft.documents()
    if isinstance(group, ContactGroup) and not group.team:
        return draft | await _alerting(ctx, group.name, alerted=True)
    return draft


async def _alerting(ctx: PageContext, name: str, *, alerted: bool) -> Draft:
    """The change of the settings after which the group receives all alerts, or only those of access domains that name
    it."""
    id = DocumentId.of(DEFAULT_SETTINGS)
    settings = (await ctx.read_documents([id])).of_kind(Settings)[id.key]
    former = settings.alert_groups
    if former is None and alerted:  # the default includes a new group
        return Draft()
    listed = await ctx.call(_default_groups, ctx.client) if former is None else former
    groups = [group for group in listed if group != name]
    if alerted:
        groups.append(name)
    return Draft.of(DocumentEdit(settings, parse_document(id.kind, values_of(settings) | {"alert_groups": groups})))
