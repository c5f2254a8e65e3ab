"""Chooses the proxy for a URL from the usual environment variables.

httpx would read all of them when a client is created, and fail on one that does not concern the URL. It also knows no
networks in NO_PROXY.
"""

from contextlib import suppress
from ipaddress import ip_address, ip_network
from urllib.parse import SplitResult, urlsplit
from urllib.request import getproxies_environment

lazy import httpx

from trunkline.errors import Unreachable
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import is_local
from trunkline.runtime.trust import trusting_context

DEFAULT_PORTS = {"http": 80, "https": 443}


def proxy_for(url: str) -> httpx.Proxy | None:
    """The proxy for requests to this URL, or None. Raises Unreachable if its variable cannot be used."""
    scheme = _proxy_scheme(url)
    if scheme is None:
        return None
    address = getproxies_environment()[scheme]
    with suppress(ValueError, httpx.InvalidURL):  # their messages could contain the proxy's password
        proxy = httpx.Proxy(address if "://" in address else f"http://{address}")
        if proxy.url.scheme == "https":
            proxy.ssl_context = trusting_context()
        if proxy.url.host:
            return proxy
    raise Unreachable(Reason("proxy_unusable", variable=f"{scheme.upper()}_PROXY", host=urlsplit(url).hostname or url))


def has_proxy(url: str) -> bool:
    """Whether requests to this URL are meant to go through a proxy, even if its variable cannot be used."""
    return _proxy_scheme(url) is not None


def _proxy_scheme(url: str) -> str | None:
    """The scheme of the variable that has the proxy for this URL, such as `https` or `all`; None if there is none."""
    proxies = getproxies_environment()
    exceptions = proxies.get("no", "").lower().replace(",", " ").split()
    try:
        target = urlsplit(url)
        is_direct = is_local(url) or any(_matches(exception, target) for exception in exceptions)
    except ValueError:  # the request reports an invalid URL
        return None
    scheme = target.scheme if target.scheme in proxies else "all"
    return scheme if scheme in proxies and not is_direct else None


def name_of(proxy: httpx.Proxy) -> str:
    """The proxy as messages name it, without user and password."""
    return f"{proxy.url.scheme}://{proxy.url.netloc.decode()}"


def _matches(exception: str, target: SplitResult) -> bool:
    """Whether an entry of NO_PROXY covers the URL: *, an address, a network, or a domain with optional port."""
    host = target.hostname or ""
    with suppress(ValueError):
        return ip_address(host) in ip_network(exception.strip("[]"), strict=False)
    name = exception.removeprefix(f"{target.scheme}://").rstrip("/")
    name = name.removesuffix(f":{target.port or DEFAULT_PORTS.get(target.scheme)}")
    name = name.strip("[]").lstrip("*.")
    return exception == "*" or host == name or host.endswith(f".{name}")
