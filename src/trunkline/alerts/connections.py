"""Makes the connections of Apprise use the proxy, the authorities and the limits that all other connections use."""

import ssl
from importlib.util import find_spec
from typing import Any
from urllib.parse import quote

import httpx
import requests
from requests.adapters import HTTPAdapter

from trunkline.errors import Unreachable
from trunkline.runtime.proxies import name_of, proxy_for
from trunkline.runtime.read_limit import present_limit
from trunkline.runtime.trust import trusting_context

PIECE_BYTES = 16_384


class ProxyFailed(requests.ConnectionError):
    """The proxy cannot be used. The message says why, and has no secret."""


class Adapter(HTTPAdapter):
    """Sends one request. Requests adds its own authorities to those of this machine: the public ones, or those in
    REQUESTS_CA_BUNDLE."""

    def build_connection_pool_key_attributes(self, request: Any, verify: Any, cert: Any = None) -> Any:
        """The settings of the connection."""
        host, settings = super().build_connection_pool_key_attributes(request, verify, cert)
        if verify and host["scheme"] == "https":
            settings["ssl_context"] = trusting_context()
        return host, settings

    def send(self, request: requests.PreparedRequest, *arguments: Any, **options: Any) -> requests.Response:
        """Raises ProxyFailed, and the errors of Requests."""
        proxy = _usable_proxy(request.url or "")
        options["proxies"] = {"all": _url_with_password(proxy)} if proxy else {}
        request.headers.pop("Proxy-Authorization", None)  # after a redirect, Requests adds that of its own choice
        try:
            response = super().send(request, *arguments, **options)
        except requests.exceptions.ProxyError as error:
            assert proxy
            raise ProxyFailed(f"no connection through the proxy {name_of(proxy)}") from error
        if limit := present_limit():
            _read_only_start(response, 0 if response.is_redirect else limit.body_bytes)
        return response


def _read_only_start(response: requests.Response, max_bytes: int) -> None:
    """Reads the body up to a size, and drops the rest with the connection. The status still counts: a service that has
    accepted the message must not get it again because of a long response."""
    content = bytearray()
    pieces = response.iter_content(PIECE_BYTES)
    with response:
        while len(content) < max_bytes and (piece := next(pieces, None)):
            content += piece
    response._content = bytes(content)


def _usable_proxy(url: str) -> httpx.Proxy | None:
    try:
        proxy = proxy_for(url)
    except Unreachable:  # its message has the host, which is part of the secret URL
        raise ProxyFailed("HTTPS_PROXY, HTTP_PROXY or ALL_PROXY is not the URL of a proxy") from None
    if proxy and proxy.url.scheme.startswith("socks") and not find_spec("socks"):
        raise ProxyFailed(f"alerts cannot use the proxy {name_of(proxy)}: set an HTTP proxy, or NO_PROXY")
    return proxy


def _url_with_password(proxy: httpx.Proxy) -> str:
    login = ":".join(quote(part, safe="") for part in proxy.auth or ())
    return name_of(proxy).replace("://", f"://{login}@") if login else name_of(proxy)


def default_context(cafile: str | None = None, **_options: Any) -> ssl.SSLContext:
    """What Apprise gets from `ssl.create_default_context`, as for mail. `cafile` has further authorities."""
    context = trusting_context()
    if cafile:
        context.load_verify_locations(cafile)
    return context
