"""Security of the pages: refuses requests from other sites, and adds the security headers.

A page runs only its own scripts, and loads nothing from other sites. Each page has a new nonce, so inline scripts and
event handlers that were injected into a page do not run. The policy has two exceptions for the framework:
'unsafe-eval', because it compiles templates in the browser, and inline styles, because it sets styles of elements.
"""

import json
from collections.abc import Callable
from secrets import token_urlsafe

from jinja2 import FunctionLoader
from nicegui import context
from nicegui.client import templates
from starlette.responses import PlainTextResponse
from starlette.status import WS_1008_POLICY_VIOLATION
from starlette.types import ASGIApp, Message, Receive, Scope, Send
from starlette.websockets import WebSocketClose

from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import LogLimit, log

NONCE = "nonce"
"""The key of the nonce in the ASGI scope of a request."""

POLICY = (
    "default-src 'none'; script-src 'self' 'nonce-{nonce}' 'unsafe-eval'; style-src 'self' 'unsafe-inline'; "
    "img-src 'self' data:; font-src 'self'; connect-src 'self'; form-action 'self'; frame-ancestors 'none'; "
    "base-uri 'none'"
)

MAX_HOST_LENGTH = 300
"""The most characters of a header that a message repeats."""

PROXY_SCRIPT = """<script>
addEventListener("DOMContentLoaded", () => {
    const [host, path, texts] = %s;
    const explain = text => {
        const paragraph = document.createElement("p");
        paragraph.textContent = text;
        paragraph.style = "max-width: 40em; margin: 20vh auto; padding: 1em; font: 16px/1.5 sans-serif";
        document.body.replaceChildren(paragraph);
    };
    const depth = pathname => pathname.split("/").filter(Boolean).length;
    const fallback = document.getElementById("esm-fallback");
    if (depth(location.pathname) > depth(path)) explain(texts.path);
    else if (fallback && host !== location.host) explain(texts.host);
    else if (fallback) fallback.textContent = texts.scripts;
});
</script>"""
"""Says so if a proxy has shortened the path or changed the header Host, which only the browser can see. The framework's
`esm-fallback` remains if the scripts of the page were not loaded, and by itself only advises to allow scripts."""


def policy_for(scope: Scope) -> bytes:
    """The Content-Security-Policy for the response to this request. Creates a nonce, and stores it in the scope."""
    nonce = token_urlsafe(16)
    scope[NONCE] = nonce
    return POLICY.format(nonce=nonce).encode()


def with_nonce(script: str) -> str:
    """Adds the nonce of the current page to the `<script>` elements in `script`, so that the browser runs them."""
    request = context.client.request
    assert request is not None
    return script.replace("<script", f'<script nonce="{request.scope[NONCE]}"')


def proxy_script(translate: Callable[[Reason], str]) -> str:
    """PROXY_SCRIPT for the current page."""
    request = context.client.request
    assert request is not None
    host = host_of(request.scope)
    texts = {
        "host": translate(Reason("host_changed", host=host[:MAX_HOST_LENGTH])),
        "path": translate(Reason("console_below_path")),
        "scripts": translate(Reason("console_scripts_missing")),
    }
    return PROXY_SCRIPT % json.dumps([host, request.scope["path"], texts]).replace("<", r"\u003c")


def allow_framework_scripts() -> None:
    """Adds the nonce to the inline scripts in the framework's template of a page."""
    env = templates.env
    original_loader = env.loader
    assert original_loader is not None

    def load(name: str) -> str:
        source, _, _ = original_loader.get_source(env, name)
        nonce_placeholder = "{{ request.scope." + NONCE + " }}"  # Jinja fills it in for each request
        return source.replace("<script", f'<script nonce="{nonce_placeholder}"')

    env.loader = FunctionLoader(load)


POLICY_HEADER = b"content-security-policy"

HEADERS = {
    b"x-content-type-options": b"nosniff",
    b"x-frame-options": b"DENY",
    b"referrer-policy": b"same-origin",
    b"cross-origin-opener-policy": b"same-origin",
}
"""Security headers of each response, besides the content security policy."""


class SecurityMiddleware:
    """Refuses requests from pages of other sites, and adds the security headers."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app
        self._log_limit = LogLimit()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """The ASGI interface."""
        if scope["type"] in ("http", "websocket") and (refusal := _other_origin(scope)):
            if self._log_limit.allows(str(refusal)):
                log.warning(f"refused a request: {refusal}")
            if scope["type"] == "http":
                await PlainTextResponse(f"{refusal}\n", 403)(scope, receive, send)
            else:
                await WebSocketClose(WS_1008_POLICY_VIOLATION)(scope, receive, send)
            return

        policy = policy_for(scope) if scope["type"] == "http" else b""

        async def send_with_headers(message: Message) -> None:
            if message["type"] == "http.response.start":
                headers = [(name, value) for name, value in message["headers"] if name.lower() not in HEADERS]
                if is_https(scope):
                    headers = _with_secure_cookies(headers)
                message = {**message, "headers": [*headers, *HEADERS.items(), (POLICY_HEADER, policy)]}
            await send(message)

        await self._app(scope, receive, send_with_headers)


def _with_secure_cookies(headers: list[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    """Marks each cookie in the headers as Secure, so that the browser sends it only over TLS."""
    return [(name, value + b"; secure" if name == b"set-cookie" else value) for name, value in headers]


def is_https(scope: Scope) -> bool:
    """Whether the browser uses TLS, either to the console or to a proxy in front of it.

    X-Forwarded-Proto can be trusted for this purpose: a client that forges it affects only its own cookie.
    """
    return scope["scheme"] == "https" or dict(scope["headers"]).get(b"x-forwarded-proto") == b"https"


def host_of(scope: Scope) -> str:
    """The header Host as browsers write it: in lower case, and without the default port, which proxies may add."""
    host: str = dict(scope["headers"]).get(b"host", b"").decode("latin-1")
    is_secure = is_https(scope) or scope["scheme"] == "wss"
    return host.lower().removesuffix(":443" if is_secure else ":80")


def _other_origin(scope: Scope) -> Reason | None:
    """The refusal of a request that does not come from a page of the console itself; None if it does, or has no Origin.

    Browsers send that header with WebSockets, script modules and requests that change something (RFC 6454).
    """
    origin = dict(scope["headers"]).get(b"origin", b"").decode("latin-1")
    _, separator, origin_host = origin.partition("://")
    host = host_of(scope)
    if not origin or (separator and origin_host == host):
        return None
    return Reason("origin_differs", origin=origin[:MAX_HOST_LENGTH], host=host[:MAX_HOST_LENGTH])
