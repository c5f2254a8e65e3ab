"""Sends an HTTP request over a new connection, and follows redirects.

The request always goes to the endpoint that is checked, even if the name in its Host header resolves to other
addresses. Proxies are not used.
"""

import asyncio
import os
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from time import monotonic
from urllib.parse import SplitResult, quote, unquote, urljoin, urlsplit

from trunkline import __version__
from trunkline.checks import http1
from trunkline.checks.connection import Connection, connect
from trunkline.checks.cookies import Cookies
from trunkline.checks.errors import BadReply, Late, Unfinished, Unprocessed, find_cause
from trunkline.checks.http1 import only_decoded
from trunkline.checks.target import Target, try_in_turn
from trunkline.documents.document import HEADER_VALUE
from trunkline.documents.monitors.host import normal_host_name, server_name
from trunkline.documents.monitors.http import REDIRECTS
from trunkline.documents.monitors.requests import NO_COST, HttpReply, HttpRequest, SeenCertificate, TlsOptions
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason
from trunkline.runtime.browser_view import server_certificate
lazy from trunkline.checks import http2

DEFAULT_PORT = {"http": 80, "https": 443}
USER_AGENT = f"trunkline-monitor/{__version__}"
"""Web statistics take "monitor" for a robot. Some sites refuse a client that has "bot" in its name."""

DEFAULT_HEADERS = {"User-Agent": USER_AGENT, "Accept": "*/*", "Accept-Encoding": "identity", "Connection": "close"}

SMALL_WINDOW = 18 * 1024
"""The receive buffer of a check that does not search the body. It keeps the server from sending much more than the
check waits for. A whole TLS record of 16 KiB fits into it: with less, a check would need a further round trip."""

CONNECT_DELAY = 0.25
"""If a redirect leads to a host with several addresses, the next address is tried in parallel after this many seconds,
as RFC 8305 section 5 recommends."""

TLS_BYTES = 1300
"""About what a server sends in a TLS handshake, besides its certificates."""

_URL_CHARACTERS = "".join(map(chr, range(0x21, 0x7F)))
"""Printable ASCII without the space. A URL contains these characters unchanged; all others are percent-encoded."""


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
    request: HttpRequest

    @property
    def url(self) -> str:
        return f"{self.scheme}://{self.host}{self.request.target}"


async def send_request(request: HttpRequest, target: Target) -> HttpReply:
    """The response after all redirects. Its latency is measured from the first request.

    Raises an exception if there is no valid response. The caller sets a time limit for the whole request.
    """
    if request.header_env:
        request = replace(request, headers={**request.headers, **headers_from(os.environ, request.header_env)})
    if request.redirects:  # the body of a redirect is not needed
        request = replace(request, enough=partial(_is_redirect_or, request.enough))
    began = monotonic()
    first_hop = _first_hop(request, target, await target.address())
    hop = first_hop
    cookies = Cookies()
    hop_with_cookies = hop
    certificate = None
    cost = NO_COST
    for _ in range(1 + request.redirects):
        try:
            reply, certificate = await _send(hop_with_cookies, target, began, certificate)
        except Unprocessed:  # repeating it is safe (RFC 9113 section 8.7)
            reply, certificate = await _send(hop_with_cookies, target, began, certificate)
        if hop.address:  # otherwise another server has responded
            cost = cost.plus(reply.cost)
        if hop is not first_hop:
            reply = replace(reply, cost=cost)
        if not _is_redirect(reply):
            return reply
        if not request.redirects:
            return replace(reply, other_host=_other_host(hop, reply))
        if request.same_host and _leaves_host(hop, reply):
            return reply
        cookies.keep(hop.name, hop.url, reply.head)
        hop = _next_hop(hop, first_hop, reply)
        headers = cookies.added_to(hop.request.headers, hop.name, hop.url)
        hop_with_cookies = replace(hop, request=replace(hop.request, headers=headers))
    raise BadReply(Reason("redirects", count=request.redirects))


def _is_redirect(reply: HttpReply) -> bool:
    return reply.status in REDIRECTS and "location" in reply.headers


def _leaves_host(hop: _Hop, reply: HttpReply) -> bool:
    try:
        _, name = _host_of(_redirect_url(hop, reply))
    except ValueError:
        raise BadReply(Reason("redirect_invalid")) from None
    return name != hop.name


def _other_host(hop: _Hop, reply: HttpReply) -> str | None:
    """The host of a redirect, if that is a valid and different one."""
    try:
        _, name = _host_of(_redirect_url(hop, reply))
        return None if name == hop.name else server_name(name)
    except ValueError:
        return None


def _redirect_url(hop: _Hop, reply: HttpReply) -> SplitResult:
    location = quote(reply.headers["location"].encode("latin-1"), safe=_URL_CHARACTERS)
    return urlsplit(urljoin(hop.url, location))


def _is_redirect_or(enough: Callable[[HttpReply], bool], reply: HttpReply) -> bool:
    return _is_redirect(reply) or enough(reply)


def headers_from(environment: Mapping[str, str], variables: Mapping[str, str]) -> dict[str, str]:
    """Reads the values of headers from environment variables. `variables` maps each header to the name of its variable.
    Raises CannotProbe if a variable is not set, or if its value cannot be sent in a header."""
    headers = {name: environment.get(variable, "").strip() for name, variable in variables.items()}
    for name, value in headers.items():
        if not value:
            raise CannotProbe(Reason("header_variable_missing", name=variables[name], header=name))
        if not re.search(HEADER_VALUE, value) or "\n" in value:
            raise CannotProbe(Reason("header_variable_invalid", name=variables[name], header=name))
    return headers


async def _send(
    hop: _Hop, target: Target, began: float, earlier: SeenCertificate | None
) -> tuple[HttpReply, SeenCertificate | None]:
    """The reply, and the checked server's certificate. That is the `earlier` one if this request shows none."""
    request = hop.request
    connection = await _connect(hop, target, "h2" if request.http2 else "http/1.1")
    certificate = earlier
    try:
        certificate = _certificate_of(connection, hop) or earlier
        if request.http2:
            headers = [(":scheme", hop.scheme), (":authority", hop.host), ("user-agent", USER_AGENT)]
            headers += request.headers.items()
            reply = await http2.exchange(connection, request, headers, began)
        else:
            fields = _with_defaults(request)
            headers = [("Host", hop.host), *fields.items()]
            reply = await http1.exchange(connection, request, headers, began)
        return _with_certificate(reply, certificate), certificate
    except asyncio.CancelledError as cancelled:
        if unfinished := find_cause(cancelled, Unfinished):
            raise cancelled from Unfinished(_with_certificate(unfinished.args[0], certificate))
        if request.tls and not request.http2:  # a frozen server's kernel accepts connections, but makes no handshake
            raise cancelled from Late()
        raise
    finally:
        connection.close()


def _certificate_of(connection: Connection, hop: _Hop) -> SeenCertificate | None:
    """It is judged as a browser would if the monitor asks for a name, and the handshake has not verified it."""
    tls = hop.request.tls
    if tls is None or not tls.read_expiry:
        return None
    is_judged = tls.sni and not tls.verify and bool(tls.name or hop.request.host)
    name = (tls.name or hop.name) if is_judged else ""
    return server_certificate(connection.transport.get_extra_info("ssl_object"), name, tls.ca_certificate)


def _with_certificate(reply: HttpReply, certificate: SeenCertificate | None) -> HttpReply:
    if certificate is None:
        return reply
    cost = reply.cost._replace(size=reply.cost.size + TLS_BYTES + certificate.chain_size)
    return replace(reply, certificate=certificate, cost=cost)


async def _connect(hop: _Hop, target: Target, alpn: str) -> Connection:
    """The connection to the first address of the host that accepts one."""
    addresses = [hop.address] if hop.address else await target.addresses_of(hop.name)
    window = None if hop.request.read else SMALL_WINDOW

    async def connect_to(address: str) -> Connection:
        return await connect(address, hop.port, hop.request.tls, hop.name, alpn, seconds=target.timeout, window=window)

    if len(addresses) == 1:
        return await connect_to(addresses[0])

    async def attempt(address: str, waited: float) -> Connection | Exception:
        try:
            return await connect_to(address)
        except Exception as error:
            return error

    results = await try_in_turn(addresses, attempt, _is_connected, CONNECT_DELAY, _close)
    *_, last = results.values()  # a connection, if there is one, comes last
    if isinstance(last, Connection):
        return last
    errors = [result for result in results.values() if isinstance(result, Exception)]
    raise ExceptionGroup("no address works", errors)


def _is_connected(result: Connection | Exception) -> bool:
    return isinstance(result, Connection)


def _close(result: Connection | Exception) -> None:
    if isinstance(result, Connection):
        result.close()


def _with_defaults(request: HttpRequest) -> Mapping[str, str]:
    """The monitor's headers, and the default headers that the monitor does not set.

    If the body is read, Accept-Encoding lists only encodings that the module http1 can decode.
    """
    overridden = {name.lower() for name in request.headers}
    combined = {name: value for name, value in DEFAULT_HEADERS.items() if name.lower() not in overridden}
    if request.compressed and not overridden & {"accept-encoding", "range"}:  # a part of gzip data cannot be decoded
        combined["Accept-Encoding"] = "gzip"
    for name, value in request.headers.items():
        if request.read and name.lower() == "accept-encoding":
            value = only_decoded(value)
        combined[name] = value
    return combined


def _first_hop(request: HttpRequest, target: Target, address: str) -> _Hop:
    scheme = "https" if request.tls else "http"
    host = request.host
    name = target.endpoint
    if host is None:
        host = _bracketed(name)
        if target.port != DEFAULT_PORT[scheme]:
            host += f":{target.port}"
    else:
        name = _without_port(host) or name
    return _Hop(scheme, host, name, target.port, address, request)


@lru_cache(4096)
def _without_port(host: str) -> str | None:
    """Cached, because the cache of `urlsplit` is too small for hundreds of sites."""
    return urlsplit(f"//{host}").hostname


def _next_hop(hop: _Hop, first: _Hop, reply: HttpReply) -> _Hop:
    """The request to the target of a redirect (RFC 9110 section 15.4).

    It goes to the checked endpoint if the host is the same as in the first request; other hosts are resolved.

    The monitor's headers and body may contain secrets. They are not sent to other hosts, nor after a redirect from
    HTTPS to HTTP. The monitor's TLS name and client certificate are used only for the first host, and only its
    certificate's expiry is read.
    """
    try:
        url = _redirect_url(hop, reply)
        default_port = DEFAULT_PORT[url.scheme]
        host, name = _host_of(url)
        port = url.port or default_port
        if url.scheme == hop.scheme and (host, name) == _host_of(urlsplit(hop.url)):
            host = hop.host
            port = hop.port  # the Host header may not have the real port
    except KeyError, ValueError:
        raise BadReply(Reason("redirect_invalid")) from None
    if not name:
        raise BadReply(Reason("redirect_invalid"))
    is_first_host = name == first.name
    has_original_headers = hop.request.headers is first.request.headers
    is_downgrade = hop.scheme == "https" and url.scheme == "http"
    may_send_secrets = is_first_host and has_original_headers and not is_downgrade
    becomes_get = _becomes_get(hop.request.method, reply.status)
    path = url.path or "/"
    tls = first.request.tls or TlsOptions(read_expiry=True)
    if not is_first_host:
        tls = replace(tls, read_expiry=False, name=None, client_certificate=None, client_key=None)
    request = replace(
        hop.request,
        target=f"{path}?{url.query}" if url.query else path,
        method="GET" if becomes_get else hop.request.method,
        tls=tls if url.scheme == "https" else None,
        headers=first.request.headers if may_send_secrets else {},
        body=hop.request.body if may_send_secrets and not becomes_get else b"",
    )
    return _Hop(url.scheme, host, name, port, first.address if is_first_host else None, request)


def _becomes_get(method: str, status: int) -> bool:
    """Whether a redirect with this status changes the method to GET."""
    if status in (301, 302):  # Moved Permanently, Found
        return method == "POST"
    return status == 303 and method != "HEAD"  # See Other


def _host_of(url: SplitResult) -> tuple[str, str]:
    """The value of the Host header, and the host without the port. Both are normalized like the monitor's host."""
    written_name = url.hostname or ""
    unquoted_name = unquote(written_name)
    normal_name = normal_host_name(unquoted_name)
    name = written_name if normal_name == unquoted_name else normal_name
    host = _bracketed(name)
    if url.port and url.port != DEFAULT_PORT.get(url.scheme):  # proxies may compare the header as text
        host += f":{url.port}"
    return host, name


def _bracketed(name: str) -> str:
    """A host as it is written in a URL: an IPv6 address is enclosed in brackets."""
    return f"[{name}]" if ":" in name else name
