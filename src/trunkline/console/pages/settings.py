"""The page Settings. Each section has its own URL."""

import time
from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline import __version__
from trunkline.console.console_state import ConsoleState
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.page import Group, Page, PageContext, browser_storage, save_choice
from trunkline.console.parts import widgets
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.fields import Fields, field_error, fill_in
from trunkline.console.parts.markup import MarkupElement, facts, span, with_note
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import DAY, ago, format_time, time_zone_name
from trunkline.console.previews.confirm import confirm_by_name
from trunkline.console.settings_form import draw_general_settings
from trunkline.console.team_list import draw_teams
from trunkline.console.teams import with_team
from trunkline.documents.invitation import TOKEN_PREFIX
from trunkline.documents.role import ROLES_WITH_TEAMS
from trunkline.documents.team import Team
from trunkline.errors import Conflict, DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.security import MadeToken, TokenInfo

LOCAL_TOKEN = "local"
"""The name of the token in the state folder. The page offers no way to revoke it, because the node would create it
again."""


async def build(ctx: PageContext) -> None:
    """Builds the section that is selected by the URL parameter `part`, or else the first section."""
    t = ctx.t
    section = ctx.query.get("part", "")
    titles = {
        "own": t("Preferences"),
        "general": t("General"),
        "tokens": t("Tokens"),
        "teams": t("Teams"),
        "about": t("About"),
    }
    section = section if section in titles else "own"
    widgets.section_links(t("Settings sections"), "/settings?part=", titles, section)
    match section:
        case "own":
            await _draw_token(ctx)
            _draw_browser_preferences(t)
        case "general":
            await draw_general_settings(ctx)
        case "tokens":
            Tokens(ctx)
        case "teams":
            draw_teams(ctx)
        case "about":
            _draw_about(ctx)


async def _draw_token(ctx: PageContext) -> None:
    t = ctx.t
    user = await ctx.call(ctx.client.me)
    with widgets.panel(t("My token")):
        texts = {
            t("Name"): user.name,
            t("Role"): with_team(t, t(user.role), ", ".join(user.teams)),
            t("Expires"): t("Never") if user.expires is None else format_time(t, user.expires),
            t("Time zone"): time_zone_name(t),
        }
        if user.issuer:
            texts[t("Identity provider")] = user.issuer
        MarkupElement("dl", facts(texts), classes="facts")
        if user.teams and user.role == "operator":
            widgets.Text("p", t("You can change only the domain names and objects of your teams."), "quiet")
        else:
            widgets.Text("p", t(ROLE_DESCRIPTIONS.get(user.role, user.role)), "quiet")


def _draw_browser_preferences(t: Translator) -> None:
    with widgets.panel(t("This browser")), ui.element("div").classes("form"):
        language = ui.select(dict(LANGUAGES), label=t("Language"), value=t.language)
        language.on_value_change(lambda: save_choice("language", language.value))
        themes = {"auto": t("Same as the system"), "light": t("Light"), "dark": t("Dark")}
        theme = ui.select(themes, label=t("Theme"), value=browser_storage().get("theme", "auto"))
        theme.on_value_change(lambda: save_choice("theme", theme.value))


def _draw_about(ctx: PageContext) -> None:
    """Version, status and addresses of the node, and a link to the API reference."""
    t = ctx.t
    with widgets.panel(t("This node")):
        fact_list = MarkupElement("dl", classes="facts")
        if ctx.client.url.startswith("http"):  # browsers cannot read from a Unix socket
            with ui.element("p"):
                ui.link(t("API reference (OpenAPI)"), f"{ctx.client.url}/openapi.json")

    def show(state: ConsoleState) -> None:
        status = state.status
        texts = {
            t("State"): t.reason(status.reason) if status else "",
            t("Revision"): str(state.revision),
            t("DNS addresses"): ", ".join(status.dns) if status else "",
            t("API URL"): ctx.client.url,
            t("Location"): ", ".join(t.location(location.name) for location in state.locations if location.here),
            t("Line table"): status.line_table if status else "",
            t("Console version"): __version__,
        }
        if status and status.dns_proxy:
            texts[t("PROXY protocol addresses")] = ", ".join(status.dns_proxy)
            texts[t("Trusted proxies")] = ", ".join(status.dns_proxy_from)
        fact_list.show(facts(texts))

    ctx.on_update(show)


class Tokens:
    """The list of tokens. Admins can create and revoke them."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._refresh = RefreshTask(self._read)
        t = ctx.t
        self._by_name: dict[str, TokenInfo] = {}
        self._may_manage = ctx.may_use("POST /tokens")
        with ui.element("section").classes("panel"):
            with widgets.title_row(t("Tokens")):
                if self._may_manage:
                    ui.button(t("New token"), icon="add", on_click=self._create).props("unelevated")
            widgets.Text("p", t("Tokens give access to the API, the command line and this console."), "quiet")
            titles = t("Name"), t("Role"), t("Created"), t("Expires"), t("Last used"), ""
            self._rows = DataTable(titles, self._cells, t("No tokens yet."), self._draw_actions)
        if not self._may_manage:
            widgets.Text("p", t("Only admins can create and revoke tokens."), "quiet")
        with widgets.panel(t("Roles")):
            MarkupElement("dl", facts({t(role): t(text) for role, text in ROLE_DESCRIPTIONS.items()}), classes="facts")
        ctx.on_update(lambda state: self._refresh.request_for(state.revision))

    async def _read(self) -> None:
        tokens = await self._ctx.call(self._ctx.client.tokens)
        self._by_name = {token.name: token for token in tokens}
        self._rows.show(self._by_name)

    def _cells(self, token: TokenInfo) -> tuple[str | Cell, ...]:
        t = self._t
        return (
            with_note(span(token.name, "name"), t("in use by you") if self._is_in_use(token.name) else ""),
            with_note(
                with_team(t, t(token.role), ", ".join(token.teams)),
                t("only for {location}", location=token.place) if token.place else "",
            ),
            format_time(t, token.created),
            span(expiry_text(t, token), "refused" if token.expired else ""),
            with_note(ago(t, token.last_used) if token.last_used else t("Never used"), token.last_address),
        )

    def _is_in_use(self, name: str) -> bool:
        user = self._ctx.user
        return name == (user.token_name or user.name)

    def _draw_actions(self, name: str) -> None:
        label = self._t("Revoke {name}", name=name)
        with ui.element("td").classes("number"):
            if self._may_manage and name != LOCAL_TOKEN:
                widgets.row_button(label, partial(self._revoke, name), self._t("Revoke"))

    async def _revoke(self, name: str) -> None:
        t = self._t
        warning = t("Every client that uses this token loses access immediately. This cannot be undone.")
        token = self._by_name.get(name)
        if token and token.role == "replica":
            node = name.removeprefix(TOKEN_PREFIX)
            warning += " " + t("This is the token of the node {name}, which then gets no more changes.", name=node)
        elif token and token.place:
            warning += " " + t("This is the token of the agent {name}, whose checks then end.", name=token.place)
        if self._is_in_use(name):
            warning += " " + t("You are logged in with this token.")
        confirmed = await confirm_by_name(t, t("Revoke {name}", name=name), warning, name, t("Revoke"))
        if not confirmed:
            return
        try:
            await self._read()
            if token and self._by_name.get(name, token).created != token.created:  # its successor has the same name
                raise Conflict(Reason("preview_outdated"))
            warnings = await self._ctx.call(self._ctx.client.revoke_token, name)
        except TrunklineError as error:
            self._ctx.show_error(error)
            return
        for problem in warnings:
            ui.notify(t.problem(problem), type="warning", multi_line=True, close_button=t("Close"), timeout=0)
        self._ctx.feed.refresh_now()
        self._refresh.request()

    async def _create(self) -> None:
        token = await ask_new_token(self._ctx)
        if token is not None:
            self._refresh.request()
            await show_secret(self._t, token)


async def ask_new_token(ctx: PageContext) -> MadeToken | None:
    """Asks for name, role and expiry, and creates the token. Returns it with its secret, or None if the user
    cancelled."""
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[MadeToken]]:
        name = fields.text("name", t("Name"), hint=t("Who or what uses it. The history shows this name."))
        name.props("autofocus").on("keydown.enter", fields.submit)
        widgets.Text("h3", t("Role"))
        role = ui.radio({code: f"{t(code)}: {t(text)}" for code, text in ROLE_DESCRIPTIONS.items()})
        widgets.named(role, t("Role")).classes("choices")
        names = {location.name: location.name for location in ctx.state.locations if not location.here}
        location = ui.select({"": t("All locations"), **names}, label=t("Location"), value="").classes("wide")
        fields.add("place", location.bind_visibility_from(role, "value", value="agent"))
        team_names = sorted(ctx.state.of_kind(Team))
        teams = ui.select(team_names, label=t("Teams"), value=[], multiple=True).classes("wide").props("use-chips")
        teams.bind_visibility_from(role, "value", lambda code: bool(team_names) and code in ROLES_WITH_TEAMS)
        fields.add("teams", teams, t("Without a team, only the role limits the token."))
        # Number of days → label; 0 stands for a token that never expires.
        periods = {0: t("Never"), **{count: t("In {count} days", count=count) for count in (1, 7, 30, 90, 365)}}
        days = fields.add("expires", ui.select(periods, label=t("Expires"), value=90).classes("wide"))

        async def create() -> MadeToken:
            if role.value is None:
                raise field_error("", t("Choose a role."))
            expires_at = time.time() + days.value * DAY if days.value else None
            only_location = location.value if role.value == "agent" else None
            try:
                return await ctx.call(
                    ctx.client.create_token,
                    name.value.strip(),
                    expires=expires_at,
                    role=role.value,
                    location=only_location,
                    teams=teams.value if role.value in ROLES_WITH_TEAMS else (),
                )
            except Conflict as error:
                raise DocumentError([Problem(place="", field="name", reason=reason_of(error))]) from None

        return create

    return await fill_in(ctx, t("New token"), t("Create"), draw)


async def show_secret(t: Translator, token: MadeToken) -> None:
    """Shows the secret until the user confirms that it is saved. Escape and clicks outside do not close the dialog."""
    with widgets.titled_dialog(t("The secret of {name}", name=token.name)) as dialog:
        dialog.props("persistent")
        widgets.Text("p", t("Copy it now: it is shown only once, because the node stores only its hash."))
        secret = ui.input(t("Secret"), value=token.secret or "").props("readonly autofocus").classes("wide mono")
        copied = widgets.Text("p", "", "quiet").props("role=status")

        with ui.row().classes("actions"):
            widgets.copy_button(t, secret, copied)
            ui.button(t("I have saved it"), on_click=lambda: dialog.submit(True))
    await widgets.dialog_result(dialog)


def expiry_text(t: Translator, token: TokenInfo) -> str:
    """When the token expires or has expired."""
    if token.expires is None:
        return t("Never")
    when = format_time(t, token.expires)
    return t("Expired {when}", when=when) if token.expired else when


ROLE_DESCRIPTIONS = {
    "viewer": "Can view everything except contacts. Cannot change anything.",
    "operator": "Can also change everything except contacts, tokens and node settings, and roll back.",
    "admin": "Full access, including tokens, contacts and node settings.",
    "agent": "Only for health check agents: they receive checks and report results.",
    "replica": "Only for another node, which copies the whole configuration with its secrets.",
}


PARTS = {title: f"/settings?part={title.lower()}" for title in ("General", "Tokens", "Teams", "About")}

PAGE = Page("/settings", "Settings", "settings", build, position=41, group=Group.ADMINISTRATION, parts=PARTS)
