"""The page Alert contacts: who receives alerts, and a form for a new contact."""

from itertools import chain, count

from nicegui import ui

from trunkline.client import Json
from trunkline.console.contacts import (
    SERVICES,
    Contacts,
    SendResults,
    choice_for,
    language_select,
    severity_select,
    with_all_alerts,
)
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.drafts.writing import write_draft
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.widgets import Text, named, panel
from trunkline.console.teams import draw_team_choice
from trunkline.documents.contact_group import ContactGroup, Severity
from trunkline.documents.reading.read import read_document
from trunkline.documents.values.alert_services import MAIL, MailServer, channel_url, mail_url, service_of
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason, reason_of

URL_FIELD = "channels.0.url"

SIGNING_SERVICES = ("dingtalk", "feishu")
"""Their robots may require that messages are signed with a secret."""


async def build(ctx: PageContext) -> None:
    """Builds the page. The URLs of contacts contain secrets, so only admins see all contacts, and a team sees only its
    own contacts."""
    if ctx.may_change(ContactGroup.kind):
        Contacts(ctx)
        ContactForm(ctx)
    else:
        Text("p", ctx.t("Only admins can see and change contacts."), "quiet")
    with ui.element("div").classes("row"):
        ui.link(ctx.t("Recent alerts"), "/events?log=alerts")
        ui.link(ctx.t("Content and frequency of alerts"), "/settings?part=general")


class ContactForm:
    """The form for a new contact. The typed URL goes to the node, and is never sent back to a browser."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        with panel(t("New contact"), "new-contact"):
            fields = Fields(t)
            self._fields = fields
            names = {code: t(service.name) for code, service in SERVICES.items()}
            first_service = next(iter(names))
            self._service = ui.radio(names, value=first_service, on_change=self._show_inputs).props("inline")
            named(self._service, t("Alert service"))
            self._hint = Text("p", "", "quiet")
            self._url = fields.text(URL_FIELD, t("URL")).on_value_change(self._follow_url)
            self._secret = fields.text("secret", t("Signing secret"), hint=t("Only if the robot requires signatures."))
            self._server = fields.text("server", t("Mail server"), hint=t("With its port if needed, such as :465."))
            self._user = fields.text("user", t("User name"))
            self._password = fields.text("password", t("Password"), hint=t("With a password, TLS is used."))
            self._password.props("type=password autocomplete=new-password")
            self._name = fields.text("name", t("Name")).props("stack-label")
            self._read_team = draw_team_choice(ctx, fields)
            self._severity = severity_select(t, Severity.WARNING)
            self._language = language_select(t, t.language)
            self._results = SendResults(t)
            with ui.element("div").classes("actions"):
                ui.button(t("Send test"), on_click=self._test).props("outline")
                ui.button(t("Save contact"), on_click=self._save).props("unelevated")
        self._show_inputs()

    def _show_inputs(self) -> None:
        t = self._t
        code = self._service.value
        service = SERVICES[code]
        is_mail = code == MAIL
        self._hint.set_text(t(service.hint))
        self._url.props["label"] = t("Mail addresses") if is_mail else t("URL")
        self._url.props["placeholder"] = service.example
        self._name.props["placeholder"] = self._default_name()
        self._secret.set_visibility(code in SIGNING_SERVICES)
        for control in (self._server, self._user, self._password):
            control.set_visibility(is_mail)

    def _follow_url(self) -> None:
        """Selects the service whose URL was pasted."""
        if service := choice_for(service_of(self._url.value or "")):
            self._service.set_value(service)

    def _default_name(self) -> str:
        """The name of the selected service. If a contact has that name already, a number is added: "Slack 2"."""
        name = self._t(SERVICES[self._service.value].name)
        existing_groups = self._ctx.state.of_kind(ContactGroup)
        numbered_names = (f"{name} {number}" for number in count(2))
        return next(candidate for candidate in chain([name], numbered_names) if candidate not in existing_groups)

    def _group(self) -> Json:
        """The contact group for the inputs. Raises DocumentError."""
        typed = self._url.value or ""
        try:
            if self._service.value == MAIL and "://" not in typed:
                server = MailServer(self._server.value or "", self._user.value or "", self._password.value or "")
                url = mail_url(typed, server)
            else:
                signing_secret = self._secret.value if self._service.value in SIGNING_SERVICES else ""
                url = channel_url(typed, signing_secret)
        except ValueError as error:
            reason = reason_of(error)
            field = "server" if reason.code == "no_mail_server" else URL_FIELD
            raise DocumentError([Problem(place="", field=field, reason=reason)]) from None
        return {
            "name": (self._name.value or "").strip() or self._default_name(),
            "channels": [{"url": url, "severity": self._severity.value, "language": self._language.value}],
            **self._read_team(),
        }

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
            draft = Draft.of(DocumentEdit(None, read_document(ContactGroup, group, lambda path: "")))
            draft = await with_all_alerts(self._ctx, draft)
            if not await write_draft(self._ctx, draft, str(Reason("change_new_contact")), self._t("Save contact")):
                return
        except TrunklineError as error:
            self._fields.show_error(error)
            return
        self._fields.clear_errors()
        self._results.show()
        for control in (self._url, self._secret, self._server, self._user, self._password, self._name):
            control.set_value("")
        self._show_inputs()
        if group.get("team"):
            text = self._t("{name} now receives the alerts of its team.", name=group["name"])
        else:
            text = self._t("{name} now receives alerts.", name=group["name"])
        ui.notify(text, type="positive")


PAGE = Page("/contacts", "Alert contacts", "notifications", build, position=32, group=Group.ADMINISTRATION)
