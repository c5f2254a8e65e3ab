"""Sends an HTTP request over a new connection, and follows redirects.

The request always goes to the endpoint that is checked, even if its Host header names a host with other addresses in
DNS. Proxies are not used.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from time import monotonic
from urllib.parse import SplitResult, quote, unquote, urljoin, urlsplit

from trunkline.documents.document import HEADER_VALUE
from trunkline.documents.monitors.host import normal_host_name
from trunkline.documents.monitors.requests import HttpReply, HttpRequest, TlsOptions
from trunkline.errors import CannotProbe
from trunkline.probes import http1
from trunkline.probes.connection import Connection, certificate_left, connect
from trunkline.probes.errors import BadReply, Unprocessed
from trunkline.probes.http1 import only_decoded
from trunkline.probes.target import Target, try_in_turn
from trunkline.reasons.reason import Reason

DEFAULT_PORT = {"http": 80, "https": 443}
REDIRECTS = (301, 302, 303, 307, 308)
DEFAULT_HEADERS = {"User-Agent": "trunkline", "Accept": "*/*", "Accept-Encoding": "identity", "Connection": "close"}

CONNECT_DELAY = 0.25
"""Seconds after which the next address of another host is tried as well, as RFC 8305 section 5 recommends."""

_SAFE = "".join(map(chr, range(0x21, 0x7F)))
"""Characters that a URL contains unchanged; all others are percent-encoded."""


@dataclass(frozen=True, slots=True)
class _Hop:
    """One request of a chain of redirects.

    `host` is the value of the Host header, `name` the host without the port. `address` is None if `name` has to be
    resolved.
    """

    scheme: str
    host: str
    name: str
    port: int
    address: str | None
    ask: HttpRequest


async def request(ask: HttpRequest, target: Target) -> HttpReply:
    """The response after all redirects. Its latency is measured from the first request.

    Raises an exception if there is no valid response. The caller sets a time limit for the whole request.
    """
    if ask.header_env:
        ask = replace(ask, headers={**ask.headers, **headers_from(os.environ, ask.header_env)})
    if ask.redirects:  # the body of a redirect is not needed
        ask = replace(ask, enough=partial(_is_redirect_or, ask.enough))
    began = monotonic()
    first = hop = _first(ask, target, await target.address())
    for _ in range(1 + ask.redirects):
        try:
            reply = await _send(hop, target, began)
        except Unprocessed:  # repeating it is safe (RFC 9113 section 8.7)
            reply = await _send(hop, target, began)
        if not ask.redirects or not _is_redirect(reply):
            return reply
        hop = _next(hop, first, reply)
    raise BadReply(Reason("redirects", count=ask.redirects))


def _is_redirect(reply: HttpReply) -> bool:
    return reply.status in REDIRECTS and "location" in reply.headers


def _is_redirect_or(enough: Callable[[HttpReply], bool], reply: HttpReply) -> bool:
    return _is_redirect(reply) or enough(reply)


def headers_from(environment: Mapping[str, str], variables: Mapping[str, str]) -> dict[str, str]:
    """The headers with the values of their variables; raises CannotProbe if one is not set or cannot be sent."""
    headers = {name: environment.get(variable, "").strip() for name, variable in variables.items()}
    for name, value in headers.items():
        if not value:
            raise CannotProbe(Reason("header_variable_missing", name=variables[name], header=name))
        if not re.search(HEADER_VALUE, value) or "\n" in value:
            raise CannotProbe(Reason("header_variable_invalid", name=variables[name], header=name))
    return headers


async def _send(hop: _Hop, target: Target, began: float) -> HttpReply:
    ask = hop.ask
    connection = await _connect(hop, target, "h2" if ask.http2 else "http/1.1")
    try:
        if ask.http2:
            from trunkline.probes import http2  # few monitors use it

            headers = [(":scheme", hop.scheme), (":authority", hop.host), *ask.headers.items()]
            reply = await http2.exchange(connection, ask, headers, began)
        else:
            headers = [("Host", hop.host), *_with_defaults(ask.headers, decode=ask.read > 0).items()]
            reply = await http1.exchange(connection, ask, headers, began)
        if ask.tls is not None and ask.tls.read_expiry:
            return replace(reply, certificate_left=certificate_left(connection))
        return reply
    finally:
        connection.close()


async def _connect(hop: _Hop, target: Target, alpn: str) -> Connection:
    """The connection to the first address of the host that accepts one."""
    addresses = [hop.address] if hop.address else await target.addresses_of(hop.name)
    if len(addresses) == 1:
        return await connect(addresses[0], hop.port, hop.ask.tls, hop.name, alpn)

    async def attempt(address: str, waited: float) -> Connection | Exception:
        try:
            return await connect(address, hop.port, hop.ask.tls, hop.name, alpn)
        except Exception as error:
            return error

    found = await try_in_turn(addresses, attempt, lambda one: isinstance(one, Connection), CONNECT_DELAY, _close)
    *_, last = found.values()
    if isinstance(last, Connection):
        return last
    raise ExceptionGroup("no address works", [one for one in found.values() if isinstance(one, Exception)])


def _close(found: Connection | Exception) -> None:
    if isinstance(found, Connection):
        found.close()


def _with_defaults(headers: Mapping[str, str], decode: bool) -> Mapping[str, str]:
    """The monitor's headers and the default ones that it does not set.

    With `decode`, only encodings are accepted that can be decoded here.
    """
    if not headers:
        return DEFAULT_HEADERS
    given = {name.lower() for name in headers}
    sent = {
        name: only_decoded(value) if decode and name.lower() == "accept-encoding" else value
        for name, value in headers.items()
    }
    return {name: value for name, value in DEFAULT_HEADERS.items() if name.lower() not in given} | sent


def _first(ask: HttpRequest, target: Target, address: str) -> _Hop:
    scheme = "https" if ask.tls else "http"
    host = ask.host
    name = target.endpoint
    if host is None:
        host = f"[{name}]" if ":" in name else name
        host += "" if target.port == DEFAULT_PORT[scheme] else f":{target.port}"
    else:
        name = urlsplit(f"//{host}").hostname or name
    return _Hop(scheme, host, name, target.port, address, ask)


def _next(hop: _Hop, first: _Hop, reply: HttpReply) -> _Hop:
    """The request to the target of a redirect (RFC 9110 section 15.4).

    It goes to the checked endpoint if the host is the same as in the first request; other hosts are resolved.

    The monitor's headers and body may contain secrets. They are not sent to other hosts, nor from HTTPS to HTTP.
    """
    location = quote(reply.headers["location"].encode("latin-1"), safe=_SAFE)
    try:
        url = urlsplit(urljoin(f"{hop.scheme}://{hop.host}{hop.ask.target}", location))
        default = DEFAULT_PORT[url.scheme]
        host, name = _host_of(url)
        is_same_server = url.scheme == hop.scheme and host == hop.host
        port = hop.port if is_same_server else url.port or default  # the Host header may not have the real port
    except (KeyError, ValueError):
        raise BadReply(Reason("redirect_invalid")) from None
    if not name:
        raise BadReply(Reason("redirect_without_host"))
    is_first_host = name == first.name
    trusted = is_first_host and hop.ask.headers is first.ask.headers and (url.scheme == "https" or hop.scheme == "http")
    method = hop.ask.method
    becomes_get = method == "POST" if reply.status in (301, 302) else reply.status == 303 and method != "HEAD"
    ask = replace(
        hop.ask,
        target=(url.path or "/") + (f"?{url.query}" if url.query else ""),
        method="GET" if becomes_get else method,
        tls=(first.ask.tls or TlsOptions()) if url.scheme == "https" else None,
        headers=first.ask.headers if trusted else {},
        body=hop.ask.body if trusted and not becomes_get else b"",
    )
    return _Hop(url.scheme, host, name, port, first.address if is_first_host else None, ask)


def _host_of(url: SplitResult) -> tuple[str, str]:
    """The value of the Host header, and the host without the port. Both are normalized like the monitor's host."""
    written = url.hostname or ""
    plain = unquote(written)
    normal = normal_host_name(plain)
    name = written if normal == plain else normal
    return (f"[{name}]" if ":" in name else name) + (f":{url.port}" if url.port else ""), name
