"""Chooses the proxy for a URL from the usual environment variables.

httpx would read all of them when a client is created, and fail on one that does not concern the URL. It also knows no
networks in NO_PROXY.
"""

from __future__ import annotations

from contextlib import suppress
from ipaddress import ip_address, ip_network
from urllib.request import getproxies_environment

import httpx

from trunkline.errors import Unreachable
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import is_local
from trunkline.runtime.trust import trusting_context

DEFAULT_PORTS = {"http": 80, "https": 443}


def proxy_for(url: str) -> httpx.Proxy | None:
    """The proxy for requests to this URL, or None. Raises Unreachable if its variable cannot be used."""
    try:
        target = httpx.URL(url)
    except httpx.InvalidURL:  # the request reports it
        return None
    proxies = getproxies_environment()
    scheme = target.scheme if target.scheme in proxies else "all"
    exceptions = proxies.get("no", "").lower().replace(",", " ").split()
    if scheme not in proxies or is_local(url) or any(_matches(exception, target) for exception in exceptions):
        return None
    address = proxies[scheme]
    with suppress(ValueError, httpx.InvalidURL):  # their messages could contain the proxy's password
        proxy = httpx.Proxy(address if "://" in address else f"http://{address}")
        if proxy.url.scheme == "https":
            proxy.ssl_context = trusting_context()
        if proxy.url.host:
            return proxy
    raise Unreachable(Reason("proxy_unusable", variable=f"{scheme.upper()}_PROXY", host=target.host))


def name_of(proxy: httpx.Proxy) -> str:
    """The proxy as messages name it, without user and password."""
    return f"{proxy.url.scheme}://{proxy.url.netloc.decode()}"


def _matches(exception: str, target: httpx.URL) -> bool:
    """Whether an entry of NO_PROXY covers the URL: *, an address, a network, or a domain with optional port."""
    with suppress(ValueError):
        return ip_address(target.host) in ip_network(exception.strip("[]"), strict=False)
    name = exception.removeprefix(f"{target.scheme}://").rstrip("/")
    name = name.removesuffix(f":{target.port or DEFAULT_PORTS.get(target.scheme)}")
    name = name.strip("[]").lstrip("*.")
    return exception == "*" or target.host == name or target.host.endswith(f".{name}")
