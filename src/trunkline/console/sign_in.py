"""The redirects that take a browser to the identity provider and back.

    /sign-in/start ──► provider ──► /sign-in/return ──► /sign-in/finish ──► the page that the user wanted

Browsers withhold `SameSite=Strict` cookies when they return from another site. So /sign-in/return only shows a page
that forwards to /sign-in/finish. That second request comes from the console's own site, so it carries the cookies.
"""

import asyncio
import re
from collections.abc import Callable
from html import escape
from typing import NamedTuple
from urllib.parse import parse_qsl, quote, urlencode

from fastapi import APIRouter, Request
from starlette.responses import HTMLResponse, RedirectResponse, Response

from trunkline.client import Client
from trunkline.console.browser_login import REFUSED, resume_tabs, store_login
from trunkline.console.content_policy import host_of, is_https
from trunkline.console.login import MAX_LENGTH, START_PATH, local_path
from trunkline.console.page import browser_storage, client_host
from trunkline.errors import TrunklineError
from trunkline.reasons.reason import Reason, reason_of

FOLDER = "/sign-in"
FINISH_PATH = f"{FOLDER}/finish"

MAX_AGE = 900
"""Seconds that a user has for the login at the provider."""

MAX_TARGET_LENGTH = 1500
"""The longest path to return to. It must fit into a cookie."""

REQUEST_TIMEOUT = 45.0
"""Seconds to wait for the node's response. The node may first have to send up to six requests to the provider."""

NOT_STORED = {"cache-control": "no-store"}


class Pending(NamedTuple):
    """What a browser keeps in a cookie while it is at the provider.

    The console itself stores nothing about a pending sign-in, so any console can finish it.
    """

    verifier: str = ""
    console_url: str = ""
    then: str = "/"


async def forward_to_finish(request: Request) -> Response:
    """Responds to the return from the provider.

    This route must be outside the framework. The request has no cookies, so the framework would treat the browser as a
    new visitor and replace its cookie.
    """
    target = escape(f"{FINISH_PATH}?{urlencode(request.query_params.multi_items())}")
    head = f'<title>trunkline</title><meta http-equiv="refresh" content="0; url={target}">'
    return HTMLResponse(f'<!doctype html>{head}<a href="{target}">trunkline</a>', headers=NOT_STORED)


def sign_in_routes(url: str) -> APIRouter:
    """The routes /sign-in/start and /sign-in/finish. `url` is the URL of the node's API."""
    router = APIRouter()

    async def call_node[T](request: Request, work: Callable[[Client], T]) -> T:
        with Client(url, timeout=REQUEST_TIMEOUT) as client:
            client.act_for(client_host(request))
            return await asyncio.to_thread(work, client)

    @router.get(START_PATH)
    async def start(request: Request, then: str = "/") -> Response:
        then = local_path(then) if len(quote(then)) <= MAX_TARGET_LENGTH else "/"
        scheme = "https" if is_https(request.scope) else "http"
        console_url = f"{scheme}://{host_of(request.scope)}"
        try:
            started = await call_node(request, lambda client: client.start_sign_in(console_url))
        except TrunklineError as error:
            return _refuse(reason_of(error), then)
        response = RedirectResponse(started.url, status_code=303, headers=NOT_STORED)
        pending = urlencode(Pending(started.verifier, console_url, then)._asdict())
        response.set_cookie(_cookie(started.state), pending, MAX_AGE, path=FOLDER, httponly=True, samesite="strict")
        return response

    @router.get(FINISH_PATH)
    async def finish(
        request: Request, state: str = "", code: str = "", error: str = "", error_description: str = ""
    ) -> Response:
        fields = dict(parse_qsl(request.cookies.get(_cookie(state), "")))
        if fields.keys() != set(Pending._fields):
            return _refuse(Reason("sign_in_not_started"), "/")
        verifier, console_url, then = Pending(**fields)
        cause = (error_description or error)[: MAX_LENGTH // 4]
        try:
            user = await call_node(request, lambda client: client.finish_sign_in(console_url, verifier, code, cause))
        except TrunklineError as failure:
            response = _refuse(reason_of(failure), then)
        else:
            browser_storage().pop(REFUSED, None)
            store_login(request.session, browser_storage(), user.secret)
            resume_tabs(user.user, user.secret)
            response = RedirectResponse(local_path(then), status_code=303)
        response.delete_cookie(_cookie(state), path=FOLDER)
        return response

    return router


def _cookie(state: str) -> str:
    """The name of the cookie for the sign-in with this `state`. Only the browser that began it has that cookie."""
    return "sign_in_" + re.sub(r"[^A-Za-z0-9_-]", "", state)


def _refuse(reason: Reason, then: str) -> Response:
    browser_storage()[REFUSED] = reason.as_json()
    return RedirectResponse(f"/login?then={quote(then, safe='')}", status_code=303)
