"""Where alerts are sent: the services, the result of a test message, and who receives all alerts."""

from __future__ import annotations

from collections.abc import Awaitable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from trunkline.client import Client, Json
from trunkline.console.console_state import stored_document
from trunkline.console.drafts.draft import values_of
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.state import State, chip
from trunkline.documents.alert_services import CHATS, MAIL, WEBHOOK, describe
from trunkline.documents.contact_group import Channel
from trunkline.documents.reading.read import read_data
from trunkline.documents.settings import Settings
from trunkline.errors import Conflict
from trunkline.results.documents import ApplyResult
from trunkline.results.logs import DeliveryResult

SENT = State("ok", "check_circle", "Sent")
FAILED = State("down", "cancel", "Failed")

ATTEMPTS = 3
"""How often a write is tried while other documents change."""


@dataclass(frozen=True, slots=True)
class Service:
    """`hint` says where the URL comes from, `example` is the beginning of it."""

    name: str
    hint: str
    example: str = ""


KEYWORD = "In the robot's settings, choose the keyword trunkline if one is required, and copy its webhook URL."

SERVICES: Mapping[str, Service] = {
    "dingtalk": Service("DingTalk", KEYWORD, CHATS["dingtalk"].begins),
    "wecombot": Service("WeCom", "Copy the webhook URL of the group robot.", CHATS["wecombot"].begins),
    "feishu": Service(
        "Feishu (Lark)",
        "Copy the webhook URL of the custom bot. Leave its signature verification off. If it requires a keyword, use "
        "trunkline.",
        CHATS["feishu"].begins,
    ),
    "slack": Service("Slack", "Copy the URL of an incoming webhook of your Slack app.", CHATS["slack"].begins),
    MAIL: Service("E-mail", "Separate several addresses by commas."),
    WEBHOOK: Service("Webhook", "It receives title, message and type as JSON, by POST.", "https://"),
}
"""By scheme, in the order of the page."""


def choice_for(service: str) -> str:
    """The entry of SERVICES for what `service_of` returns; empty if it is another service."""
    return "feishu" if service == "lark" else service if service in SERVICES else ""


def channel_text(t: Translator, channel: Channel) -> str:
    """A stored channel without secrets, such as `DingTalk: https://…`."""
    if channel.url_env:
        return t("Environment variable {name}", name=channel.url_env)
    service, shown = describe(channel.url)
    name = CHATS["lark"].name if service == "lark" else t(SERVICES[service].name) if service in SERVICES else ""
    return f"{name}: {shown}" if name else shown


class SendResults(MarkupElement):
    """Empty at first. Screen readers read each change."""

    def __init__(self, t: Translator) -> None:
        super().__init__("div")
        self._t = t
        self.props("aria-live=polite")

    async def follow(self, test: Awaitable[Sequence[DeliveryResult]]) -> None:
        """Shows that a test is sent, which can take some seconds, and then the result of each channel. Raises the
        errors of the test."""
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


def set_alerted(client: Client, name: str, alerted: bool, new: Json = None) -> ApplyResult:
    """Whether a contact group receives all alerts, or only those of access domains that name it. A `new` group is saved
    at the same time. Tries again if other documents change meanwhile."""
    why = f"{name} {'receives all' if alerted else 'no longer receives all'} alerts"

    def write() -> ApplyResult:
        found = client.list("settings")
        settings = stored_document(Settings, found.body[0]) if found.body else Settings()
        others = [one for one in settings.alert_groups if one != name]
        changed = values_of(settings) | {"alert_groups": [*others, name] if alerted else others}
        documents = [one.document for one in read_data({"contact_groups": [new] if new else [], "settings": [changed]})]
        return client.apply(documents, why="new contact for alerts" if new else why, expected=found.revision)

    for _ in range(ATTEMPTS - 1):
        with suppress(Conflict):
            return write()
    return write()


def remove_contact(client: Client, name: str) -> ApplyResult:
    """Deletes a contact group. Raises StillReferenced if access domains name it, and then changes nothing."""
    referrers = {one.kind for one in client.references("contact_group", name).referrers}
    if referrers == {"settings"}:
        set_alerted(client, name, alerted=False)
    return client.delete("contact_group", name)
