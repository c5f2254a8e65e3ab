"""The cookies of one check. Some sites set a cookie and redirect, and respond only when the cookie comes back."""

import re
import warnings
from collections import defaultdict
from collections.abc import Mapping
from email.message import Message
from http.cookiejar import CookieJar
from io import BytesIO
from typing import Any
from urllib.request import Request
from urllib.response import addinfourl

MAX_COOKIES = 50
"""Further cookies in one response are ignored."""

MAX_HEADER_LENGTH = 8000
"""The maximum number of characters of stored cookies in a request. Common servers refuse longer headers."""

_SET_COOKIE = re.compile(rb"^set-cookie[ \t]*:([\t -~]{1,4096})\r?$", re.IGNORECASE | re.MULTILINE)
"""A cookie of printable ASCII, of at most the size that clients must accept (RFC 6265 section 6.1)."""


class Cookies:
    """Each host has a jar of its own, so no cookie reaches another host, whatever its attribute Domain says."""

    def __init__(self) -> None:
        self._jars: defaultdict[str, CookieJar] = defaultdict(CookieJar)

    def keep(self, host: str, url: str, head: bytes) -> None:
        """Stores the cookies in `head`, the status line and headers of the response to `url`."""
        # At a cookie that it cannot parse, the jar prints a traceback and drops all cookies that it was given with it.
        for cookie in _SET_COOKIE.findall(head)[:MAX_COOKIES]:
            headers = Message()
            headers["Set-Cookie"] = cookie.decode().strip()
            response: Any = addinfourl(BytesIO(), headers, url)
            with warnings.catch_warnings():
                warnings.filterwarnings("ignore", "http.cookiejar bug")
                self._jars[host].extract_cookies(response, Request(url))

    def added_to(self, headers: Mapping[str, str], host: str, url: str) -> Mapping[str, str]:
        """The headers with the cookies for `url`. They replace cookies of the same names in a header Cookie."""
        request = Request(url)
        self._jars[host].add_cookie_header(request)
        stored = _within_limit(request.get_header("Cookie", ""))
        if not stored:
            return headers
        header = next((name for name in headers if name.lower() == "cookie"), "Cookie")
        stored_names = set(map(_name, stored))
        configured = [cookie.strip() for cookie in headers.get(header, "").split(";")]
        not_replaced = [cookie for cookie in configured if cookie and _name(cookie) not in stored_names]
        return {**headers, header: "; ".join([*not_replaced, *stored])}


def _within_limit(header: str) -> list[str]:
    """The cookies at the beginning of a header that fit into MAX_HEADER_LENGTH."""
    if len(header) > MAX_HEADER_LENGTH:
        header, _, _ = header[:MAX_HEADER_LENGTH].rpartition("; ")
    return header.split("; ") if header else []


def _name(cookie: str) -> str:
    name, _, _ = cookie.partition("=")
    return name
