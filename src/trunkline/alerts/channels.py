"""Channels of contact groups: their URLs, their titles, and what is wrong with a URL."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from difflib import get_close_matches
from typing import Any
from urllib.parse import unquote

from trunkline.documents.alert_services import service_of
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.runtime.optional_parts import ALERTS, has_alerts

FORMS = {
    "dingtalk": "dingtalk://TOKEN, or dingtalk://SECRET@TOKEN for a robot that wants signatures",
    "wecombot": "wecombot://KEY",
    "feishu": "feishu://TOKEN",
    "lark": "lark://TOKEN",
    "slack": "slack://TOKEN_A/TOKEN_B/TOKEN_C",
    "mailto": "mailto://USER:PASSWORD@HOST?from=ME&to=YOU, with every @ inside a value as %40",
    "json": "json://HOST:PORT/PATH, or jsons:// with TLS",
}
"""The form of the URL for common schemes."""

_SCHEME = re.compile(r"([A-Za-z][A-Za-z0-9+.-]{0,31})://")

_CUT_OFF = re.compile(r";(?!&|$|[\w+-]+=)")
"""Apprise ends a value at a semicolon, so it would ignore the second of two recipients."""

_AUTHORITY = re.compile(r"[^/?#]*")

_IN_QUERY = re.compile(r"[?&](user|pass)=((?:[^&]|&(?![\w+-]+=))*)")
"""A value ends at an & only if another field follows it."""

_SPECIAL, _SPECIAL_IN_QUERY = "#?/:@[]%", "&;"
_ESCAPE = re.compile("%[0-9a-fA-F]{2}")

_BROKEN = "\ufffd"
"""What a % becomes before two digits that were not meant as an escape."""


def url_of(channel: Channel) -> str | None:
    """The channel's Apprise URL; None if the environment variable that should contain it is empty or not set."""
    return channel.url or os.environ.get(channel.url_env) or None


def missing_url(channel: Channel) -> str:
    """Why a channel has no URL."""
    return f"the environment variable {channel.url_env} is not set"


def title_of(channel: Channel) -> str:
    """The channel's name in logs: its title, the variable that contains its URL, or the scheme; no other part of the
    URL."""
    return channel.title or channel.url_env or scheme_of(channel.url) or "a channel without a title"


def scheme_of(url: str) -> str:
    """The scheme in lower case; empty if there is none."""
    found = _SCHEME.match(url)
    return found[1].lower() if found else ""


def channel_problems(group: ContactGroup) -> list[Problem]:
    """The channels of a group whose URL Apprise does not accept. URLs in environment variables are not checked.

    Imports Apprise, which takes half a second the first time: not for the event loop's thread.
    """
    if not has_alerts():
        return [Problem(f"{group.kind} {group.key}", "channels", Reason("alerts_missing", name=ALERTS))]
    found = ((place, url_problem(channel.url)) for place, channel in enumerate(group.channels) if channel.url)
    place_of = f"{group.kind} {group.key}"
    return [Problem(place_of, f"channels.{place}.url", reason) for place, reason in found if reason]


def url_problem(url: str) -> Reason | None:
    """Why no message can be sent with this URL; None if it is valid.

    The reason contains no more of the URL than its scheme, and special characters.
    """
    from trunkline.alerts.send import plugin_of

    plugin = plugin_of(url)
    if misread := misread_credentials(url, plugin):
        return misread
    if plugin is not None and _CUT_OFF.search(url.partition("?")[2]):
        return Reason("semicolon_in_query")
    return _why_refused(url) if plugin is None or getattr(plugin, "smtp_host", None) == "" else None


def _why_refused(url: str) -> Reason:
    from trunkline.alerts.send import known_schemes

    scheme = scheme_of(url)
    if scheme in ("http", "https"):
        return Reason("webhook", remedy=Reason("write", name=FORMS[service_of(url) or "json"]))
    if not scheme:
        return Reason("scheme_missing")
    if scheme in known_schemes():
        form = FORMS.get(scheme.removesuffix("s"))
        return Reason("url_incomplete", scheme=scheme, remedy=Reason("write", name=form) if form else None)
    close = get_close_matches(scheme, known_schemes(), n=1)
    reason = Reason("scheme_unknown", scheme=scheme)
    return reason.with_remedy(Reason("did_you_mean", name=f"{close[0]}://")) if close else reason


def misread_credentials(url: str, plugin: Any) -> Reason | None:
    """What to write instead of special characters that end a user name or password in the URL too early; None if
    Apprise uses both. Otherwise it would use a part of the text, or connect to another host, without an error.

    `plugin` is Apprise's for this URL, None if it accepts none.
    """
    rest = url.partition("://")[2]
    authority = _AUTHORITY.match(rest)[0]  # type: ignore[index]  # it matches the empty text
    typed = _cut_off(authority, rest[len(authority) :], plugin) or _before_host(authority, plugin)
    if found := [one for one in _SPECIAL if one in typed]:
        return _special(found)
    for value in _misread_in_query(rest, plugin):
        found = [one for one in _SPECIAL_IN_QUERY if one in value]
        return _special(found) if found else Reason("percent_in_query")
    return None


def _cut_off(authority: str, following: str, plugin: Any) -> str:
    """The characters that end the password too early, as in USER:PASS#WORD@HOST."""
    typed, at, host = following.partition("@")
    if not at or "=" in typed:
        return ""
    if typed[0] != "/":
        return typed
    name, colon, begun = authority.partition(":")
    if not colon:
        return ""
    if not begun.isdecimal():
        return "" if getattr(plugin, "host", "") else typed  # services have tokens with a colon
    is_path = ("." in name and "@" not in name) or name in ("localhost", "[") or not re.match(r"[\w-]*[.:]", host)
    is_recipient = hasattr(plugin, "smtp_host") and "to=" not in host
    return "" if is_path or is_recipient else typed


def _before_host(authority: str, plugin: Any) -> str:
    """What is misread in USER:PASSWORD@HOST."""
    user, _, password = authority.rpartition("@")[0].partition(":")
    used = getattr(plugin, "password", None)
    meant = unquote(password)
    if _BROKEN in meant:
        return "%"
    is_used = plugin is not None and (not isinstance(used, str) or used == meant)
    return "" if is_used and "@" not in user + password else _ESCAPE.sub("", user + password)


def _misread_in_query(rest: str, plugin: Any) -> Iterator[str]:
    for name, value in _IN_QUERY.findall(rest) if plugin is not None else ():
        used = getattr(plugin, "user" if name == "user" else "password", None)
        meant = unquote(value)
        if isinstance(used, str) and (used != meant or _BROKEN in meant):
            yield value


def _special(found: list[str]) -> Reason:
    return Reason("special_in_credentials", spelled=tuple(f"{one} as %{ord(one):02X}" for one in found))
