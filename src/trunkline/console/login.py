"""The pages that need no login: the page on which users log in with a token, and the page for unknown URLs."""

import asyncio
from contextlib import suppress
from functools import partial
from typing import Annotated
from urllib.parse import quote

from fastapi import APIRouter, Form, Request
from nicegui import Client as Browser
from nicegui import ui
from starlette.responses import RedirectResponse, Response

from trunkline.client import Client
from trunkline.console.browser_login import REFUSED, store_login, stored_token
from trunkline.console.frame import start_page
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.page import browser_storage, client_host, save_choice, translator_for
from trunkline.console.parts.widgets import Text
from trunkline.errors import Forbidden, TrunklineError
from trunkline.reasons.reason import Reason, read_reason, reason_of

MAX_LENGTH = 4_000
"""The maximum characters of a form field or URL parameter."""

START_PATH = "/sign-in/start"
"""Sends the browser to the identity provider."""

OFFER_TIMEOUT = 2.0
"""Seconds that the login page waits for the name of the identity provider."""


def login_routes(url: str) -> APIRouter:
    """The routes of the login page and of its form. `url` is the URL of the node's API.

    The form is plain HTML, so that browsers can save the token.
    """
    router = APIRouter()

    @router.post("/session")
    async def log_in(
        request: Request, token: Annotated[str, Form()] = "", then: Annotated[str, Form()] = "/"
    ) -> RedirectResponse:
        """Receives the form. `then` is the page to open after the login."""
        secret = token.strip()[:MAX_LENGTH]
        then = then if len(then) <= MAX_LENGTH else "/"
        if reason := await asyncio.to_thread(_login_error, url, secret, client_host(request)):
            browser_storage()[REFUSED] = reason.as_json()
            return RedirectResponse(f"/login?then={quote(then, safe='')}", status_code=303)
        store_login(request.session, browser_storage(), secret)
        return RedirectResponse(local_path(then), status_code=303)

    @ui.page("/login", title="trunkline", response_timeout=30)
    async def login(request: Request) -> None:
        t = translator_for(request)
        refusal = browser_storage().pop(REFUSED, None)
        refusal_text = t.reason(read_reason(refusal, "")) if refusal else ""
        provider = await asyncio.to_thread(_provider_name, url)
        draw_login(t, local_path(request.query_params.get("then", "/")), refusal_text, provider)

    return router


def token_of(request: Request) -> str:
    """The token that belongs to the request's cookie, or an empty string."""
    return stored_token(request.session, browser_storage())


def local_path(path: str) -> str:
    """The path if it stays within the console, else "/": links must not lead to other sites."""
    names_another_host = path.startswith(("//", "/\\"))  # browsers read both as the beginning of a host name
    is_plain = path.isprintable()  # browsers drop tabs and line breaks, which could join two slashes
    return path if path.startswith("/") and is_plain and not names_another_host else "/"


def draw_login(t: Translator, then: str, refusal_text: str, provider: str) -> None:
    """Draws the login page. `then` is the page to open after the login. `refusal_text` says why the last token was
    refused, if it was. `provider` is the name of the identity provider; empty if there is none."""
    start_page(t, t("Log in"))
    with ui.element("div").classes("login").props("id=content"), ui.element("div").classes("panel"):
        Text("h1", "trunkline", "brand")
        Text("p", t("DNS traffic management"))
        if provider:
            _draw_refusal(refusal_text)
            draw_sign_in_link(t, provider, then)
            Text("p", t("Or use a token, for example while the identity provider is down."), "quiet")
        with ui.element("form").props("method=post action=/session").classes("fields"):
            Text("label", t("Token")).props("for=token")
            token_input = ui.element("input").classes("input")
            token_input.props("id=token name=token type=password autocomplete=current-password required")
            ui.element("input").props(f'type=hidden name=then value="{quote(then, safe="/?=&%")}"')
            if not provider:
                token_input.props("autofocus")
                _draw_refusal(refusal_text)
            Text("button", t("Log in"), "primary").props("type=submit")
        Text("p", t("You find a token in the file “token” of the node's state folder."), "quiet")
        for code, name in LANGUAGES.items():
            if code != t.language:
                ui.button(name, on_click=partial(save_choice, "language", code)).props(f"flat lang={code}")


def draw_sign_in_link(t: Translator, provider: str, then: str) -> None:
    """Draws the link to the identity provider. A form would not work: forms may not lead to other sites."""
    target = f"{START_PATH}?then={quote(then, safe='')}"
    ui.link(t("Log in with {provider}", provider=provider), target).classes("sign-in")


def _draw_refusal(text: str) -> None:
    if text:
        Text("p", text, "refused").props("role=alert")


def _provider_name(url: str) -> str:
    """The name of the identity provider; empty if there is none, or if the node does not respond."""
    with suppress(TrunklineError), Client(url, timeout=OFFER_TIMEOUT) as client:
        return client.sign_in_offer().provider
    return ""


def _login_error(url: str, secret: str, address: str) -> Reason | None:
    """Why the token cannot be used; None if it can. `address` is the browser's IP address, for the node's log."""
    try:
        with Client(url, secret or None, timeout=10) as client:
            client.act_for(address)
            with suppress(Forbidden):  # a wrong role is explained below
                client.record_login()  # called first, so that the node's audit log also records refused logins
            user = client.me()
            if user.permissions and "POST /logins" not in user.permissions.routes:
                return Reason("token_cannot_log_in", role=user.role)
    except TrunklineError as error:
        return reason_of(error)
    return None


async def show_not_found(request: Request, exception: Exception) -> Response:
    """Responds with status 404."""
    t = translator_for(request)
    with Browser(ui.page(""), request=request) as client:
        start_page(t, t("Page not found"))
        with ui.element("div").classes("login").props("id=content"), ui.element("div").classes("panel"):
            Text("h1", t("Page not found"))
            Text("p", request.url.path, "mono")
            ui.link(t("Home"), "/")
        return client.build_response(request, 404)
