"""The way to the node at one URL: directly, through a proxy or by a Unix socket, and how the node is verified."""

import ssl
import time
from collections.abc import Sequence
from functools import cache, partial
from typing import Any

import httpx

from trunkline.client.node_trust import NodeTrust
from trunkline.errors import Unreachable
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import UNIX, shown_url
from trunkline.runtime.limited_body import ACCEPTED_ENCODING, limit_body
from trunkline.runtime.proxies import name_of, proxy_for
from trunkline.runtime.read_limit import present_limit
from trunkline.runtime.trusted_authority import TrustedAuthority

CONNECTION_BROKEN = (httpx.ReadError, httpx.WriteError, httpx.CloseError, httpx.RemoteProtocolError)
"""Errors of a connection that broke after it was established."""

NOT_CONNECTED = (httpx.ConnectError, httpx.ConnectTimeout, httpx.ProxyError, Unreachable)
"""Errors that come before the first byte of a request. Unreachable stands for a refused certificate."""

RETRY_DELAYS = (0.1, 1.0)
"""Seconds before each retry of a request whose connection broke."""


class NoResponse(Exception):
    """A request has failed with this `error`. Unless it `may_have_arrived`, the node knows nothing of it."""

    def __init__(self, error: Exception, *, may_have_arrived: bool) -> None:
        self.error = error
        self.may_have_arrived = may_have_arrived


class Route:
    """The connections to one URL. HttpConnection describes the arguments."""

    def __init__(
        self,
        url: str,
        timeout: httpx.Timeout,
        transport: httpx.BaseTransport | None,
        authority: TrustedAuthority | None,
        contexts: Sequence[ssl.SSLContext],
        *,
        direct: bool,
    ) -> None:
        self._base = url.rstrip("/")
        self.url = shown_url(self._base)
        self._trust = None if url.lower().startswith(("http://", UNIX)) else NodeTrust(self.url, authority, contexts)
        tls = self._trust.context if self._trust else _unused_context()
        if url.startswith(UNIX):
            self._base = "http://localhost"
            transport = transport or httpx.HTTPTransport(uds=url.removeprefix(UNIX), verify=tls)
        proxy = None if direct or transport else proxy_for(url)
        self._proxy_name = name_of(proxy) if proxy else None
        self.http = httpx.Client(timeout=timeout, transport=transport, trust_env=False, proxy=proxy, verify=tls)
        self.http.headers.update(ACCEPTED_ENCODING)
        self.http.event_hooks["response"].append(_apply_read_limit)

    def request(self, method: str, path: str, *, is_repeatable: bool, **options: Any) -> httpx.Response:
        """Sends a request, and again if the connection breaks and the request `is_repeatable`. Raises NoResponse."""
        send = partial(self.http.request, method, self._base + path, **options)
        delays = list(RETRY_DELAYS) if is_repeatable else []
        may_have_arrived = False
        while True:
            try:
                return self._trust.send(send) if self._trust else send()
            except (httpx.RequestError, httpx.InvalidURL, Unreachable) as error:
                # Once a connection has broken, a refused connection is retried too: the node may be restarting.
                is_restarting = may_have_arrived and isinstance(error, httpx.ConnectError)
                may_have_arrived = may_have_arrived or not isinstance(error, NOT_CONNECTED)
                if not (delays and (is_restarting or isinstance(error, CONNECTION_BROKEN))):
                    raise NoResponse(error, may_have_arrived=may_have_arrived) from None
            time.sleep(delays.pop(0))

    def unreachable(self, code: str, **parameters: str) -> Unreachable:
        """The error for a request without a response. It names the proxy, which may be the cause."""
        remedy = Reason("check_proxy") if self._proxy_name else None
        return Unreachable(Reason(code, url=self.url, proxy=self._proxy_name, remedy=remedy, **parameters))


def _apply_read_limit(response: httpx.Response) -> None:
    """Nodes and agents make their requests under a limit. Commands and other programs have none."""
    if limit := present_limit():
        limit_body(response, limit.body_bytes)


@cache
def _unused_context() -> ssl.SSLContext:
    """For plain HTTP. httpx would load the certificates for its own, which takes longer than a request."""
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
