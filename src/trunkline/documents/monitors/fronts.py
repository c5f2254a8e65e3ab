"""Recognizes the responses that a firewall or a cache sends in place of the server behind it."""

import re
from collections.abc import Mapping

_CHALLENGE_HEADERS = ("cf-mitigated", "x-amzn-waf-action")
"""The headers with which Cloudflare and AWS WAF mark a page that only browsers can pass."""

_SECONDS = re.compile(r"[0-9]{1,10}")
_DIRECTIVE = re.compile(r'([a-z-]{1,30})="?([0-9]{1,10})')


def is_challenge(headers: Mapping[str, str]) -> bool:
    """Whether a response with these headers is a firewall's test for browsers."""
    return any(headers.get(name, "").lower() in ("challenge", "captcha") for name in _CHALLENGE_HEADERS)


def seconds_expired(headers: Mapping[str, str]) -> int:
    """For how long a cached copy has been older than its Cache-Control permits (RFC 9111 section 4.2, RFC 5861).

    The result is 0 for a fresh copy, and if the headers do not say.
    """
    age = headers.get("age", "")
    if not _SECONDS.fullmatch(age):
        return 0
    directives = dict(_DIRECTIVE.findall(headers.get("cache-control", "").lower()))
    lifetime = directives.get("s-maxage", directives.get("max-age"))
    if lifetime is None:
        return 0
    permitted_age = int(lifetime) + int(directives.get("stale-while-revalidate", 0))
    return max(0, int(age) - permitted_age)
