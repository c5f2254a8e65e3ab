"""The page Alerts: contacts, a form for a new one, and the latest alerts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from nicegui import ui

from trunkline.client import Json
from trunkline.console.contacts import SERVICES, Contacts, SendResults, choice_for, set_alerted
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import State, chip
from trunkline.console.parts.widgets import Text, named, panel, title_row
from trunkline.documents.alert_services import MAIL, MailServer, channel_url, mail_url, service_of
from trunkline.documents.contact_group import ContactGroup
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import reason_of
from trunkline.results.logs import LoggedAlert, LoggedDelivery

ROWS = 20
"""Alerts that are shown. The page Events has all."""

DELIVERIES = 1000
"""Entries of the log of deliveries that are read for them."""

URL = "channels.0.url"

DELIVERED = State("ok", "check_circle", "Delivered")

NOT_DELIVERED = State("down", "cancel", "Not delivered")

PENDING = State("unknown", "pending", "Not delivered yet")

NOBODY = State("off", "notifications_off", "No contact")


async def build(ctx: PageContext) -> None:
    """Contacts are for admins only, because their URLs contain secrets."""
    if ctx.has_role("admin"):
        Contacts(ctx)
        ContactForm(ctx)
    else:
        Text("p", ctx.t("Only admins can see and change contacts."), "quiet")
    RecentAlerts(ctx)


class ContactForm:
    """URLs stay in this process and the node. They are not sent to a browser again."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx, self._t, t = ctx, ctx.t, ctx.t
        with panel(t("New contact")):
            fields = self._fields = Fields(t)
            names = {code: t(service.name) for code, service in SERVICES.items()}
            self._service = ui.radio(names, value=next(iter(names)), on_change=self._show_inputs).props("inline")
            named(self._service, t("Alert service"))
            self._hint = Text("p", "", "quiet")
            self._url = fields.text(URL, t("URL")).on_value_change(self._follow_url)
            self._secret = fields.text("secret", t("Signing secret"), hint=t("Only if the robot requires signatures."))
            self._server = fields.text("server", t("Mail server"), hint=t("With its port if needed, such as :465."))
            self._user = fields.text("user", t("User name"))
            self._password = fields.text("password", t("Password"), hint=t("With a password, TLS is used."))
            self._password.props("type=password autocomplete=new-password")
            self._name = fields.text("name", t("Name")).props("stack-label")
            self._results = SendResults(t)
            with ui.element("div").classes("actions"):
                ui.button(t("Send test"), on_click=self._test).props("outline")
                ui.button(t("Save contact"), on_click=self._save).props("unelevated")
        self._show_inputs()

    def _show_inputs(self) -> None:
        t, code = self._t, self._service.value
        service, is_mail = SERVICES[code], code == MAIL
        self._hint.set_text(t(service.hint))
        self._url.props["label"] = t("Mail addresses") if is_mail else t("URL")
        self._url.props["placeholder"] = service.example
        self._name.props["placeholder"] = self._default_name()
        self._secret.set_visibility(code == "dingtalk")
        for one in (self._server, self._user, self._password):
            one.set_visibility(is_mail)

    def _follow_url(self) -> None:
        """Selects the service whose URL was pasted."""
        if found := choice_for(service_of(self._url.value or "")):
            self._service.set_value(found)

    def _default_name(self) -> str:
        """The name of the service, with a number if a contact has it already."""
        name, taken = self._t(SERVICES[self._service.value].name), self._ctx.state.of_kind(ContactGroup)
        numbered = (f"{name} {number}" for number in range(2, len(taken) + 3))
        return name if name not in taken else next(one for one in numbered if one not in taken)

    def _group(self) -> Json:
        """The contact group for the inputs. Raises DocumentError."""
        typed = self._url.value or ""
        try:
            if self._service.value == MAIL and "://" not in typed:
                server = MailServer(self._server.value or "", self._user.value or "", self._password.value or "")
                url = mail_url(typed, server)
            else:
                url = channel_url(typed, self._secret.value if self._service.value == "dingtalk" else "")
        except ValueError as error:
            reason = reason_of(error)
            field = "server" if reason.code == "no_mail_server" else URL
            raise DocumentError([Problem("", field, reason)]) from None
        return {"name": (self._name.value or "").strip() or self._default_name(), "channels": [{"url": url}]}

    async def _test(self) -> None:
        try:
            group = self._group()
            self._fields.clear_errors()
            await self._results.follow(self._ctx.call(self._ctx.client.test_unsaved_contact_group, group))
        except TrunklineError as error:
            self._results.show()
            self._fields.show_error(error)

    async def _save(self) -> None:
        try:
            group = self._group()
            await self._ctx.write(set_alerted, self._ctx.client, group["name"], alerted=True, new=group)
        except TrunklineError as error:
            self._fields.show_error(error)
            return
        self._fields.clear_errors()
        self._results.show()
        for one in (self._url, self._secret, self._server, self._user, self._password, self._name):
            one.set_value("")
        self._show_inputs()
        ui.notify(self._t("{name} now receives all alerts.", name=group["name"]), type="positive")


class RecentAlerts:
    """Updated whenever the state of the node changes."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx, self._t, t = ctx, ctx.t, ctx.t
        with ui.element("section").classes("panel"):
            with title_row(t("Recent alerts")):
                ui.link(t("All alerts"), "/events?log=alerts")
            self._rows = Rows[AlertRow, AlertRow](ui.element("ul").classes("alerts"), self._draw, t("No alerts yet."))
        refresh = RefreshTask(self._read)
        ctx.on_update(lambda state: refresh.request())

    async def _read(self) -> None:
        log = self._ctx.client.log
        alerts = await self._ctx.call(log, LoggedAlert, limit=ROWS)
        since = min((one.at for one in alerts), default=None)
        deliveries = await self._ctx.call(log, LoggedDelivery, since=since, limit=DELIVERIES) if alerts else ()
        self._rows.show({row: row for row in alert_rows(self._t, alerts, deliveries)})

    def _draw(self, row: AlertRow) -> None:
        with ui.element("li"):
            MarkupElement("span", ago(self._t, row.at), classes="quiet moment")
            Text("span", row.title, "name")
            for state, contact in row.deliveries:
                MarkupElement("span", chip(self._t, state), span(contact, "quiet"), classes="delivery")


@dataclass(frozen=True, slots=True)
class AlertRow:
    """An alert `at` that time (Unix time), and its deliveries: state, and contact with the cause of a failure."""

    number: int
    at: float
    title: str
    deliveries: tuple[tuple[State, str], ...]


def alert_rows(
    t: Translator, alerts: Sequence[LoggedAlert], deliveries: Sequence[LoggedDelivery]
) -> tuple[AlertRow, ...]:
    """Entries of both logs, combined by the number of the alert."""
    by_group = defaultdict[tuple[int, str], list[tuple[State, str]]](list)
    for one in reversed(deliveries):
        result = (DELIVERED, one.group) if one.ok else (NOT_DELIVERED, f"{one.group} · {one.channel}: {one.detail}")
        by_group[one.alert, one.group].append(result)
    return tuple(
        AlertRow(
            alert.number,
            alert.at,
            t.reason(alert.title_reason),
            tuple(one for group in alert.groups for one in by_group.get((alert.number, group), [(PENDING, group)]))
            or ((NOBODY, ""),),
        )
        for alert in alerts
    )


PAGE = Page("/alerts", "Alerts", "notifications", build, position=32, group=Group.HISTORY)
