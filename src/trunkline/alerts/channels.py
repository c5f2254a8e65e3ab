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

_SEMICOLON_IN_VALUE = re.compile(r";(?!&|$|[\w+-]+=)")
"""Apprise ends a value at a semicolon, so it would ignore the second of two recipients."""

_AUTHORITY = re.compile(r"[^/?#]*")

_CREDENTIAL_IN_QUERY = re.compile(r"[?&](user|pass)=((?:[^&]|&(?![\w+-]+=))*)")
"""A value ends at an & only if another field follows it."""

_SPECIAL_IN_AUTHORITY = "#?/:@[]%"
_SPECIAL_IN_QUERY = "&;"
_ESCAPE = re.compile("%[0-9a-fA-F]{2}")

_REPLACEMENT_CHARACTER = "\ufffd"
"""The result of decoding a % and two digits that were not meant as an escape."""


def url_of(channel: Channel) -> str | None:
    """The channel's Apprise URL; None if the environment variable that should contain it is empty or not set."""
    return channel.url or os.environ.get(channel.url_env) or None


def missing_url(channel: Channel) -> str:
    """Why a channel has no URL."""
    return f"the environment variable {channel.url_env} is not set"


def title_of(channel: Channel) -> str:
    """The channel's name in logs: its title, its environment variable, or its scheme. The rest of the URL is secret."""
    return channel.title or channel.url_env or scheme_of(channel.url) or "a channel without a title"


def scheme_of(url: str) -> str:
    """The scheme in lower case; empty if there is none."""
    match = _SCHEME.match(url)
    return match[1].lower() if match else ""


def channel_problems(group: ContactGroup) -> list[Problem]:
    """The channels of a group whose URL Apprise does not accept. URLs in environment variables are not checked.

    This imports Apprise, which takes half a second the first time, so do not call it in the event loop's thread.
    """
    source = f"{group.kind} {group.key}"
    if not has_alerts():
        return [Problem(source, "channels", Reason("alerts_missing", name=ALERTS))]
    problems = []
    for index, channel in enumerate(group.channels):
        reason = url_problem(channel.url) if channel.url else None
        if reason:
            problems.append(Problem(source, f"channels.{index}.url", reason))
    return problems


def url_problem(url: str) -> Reason | None:
    """Why no message can be sent with this URL; None if it is valid.

    The reason quotes only the scheme and special characters of the URL.
    """
    from trunkline.alerts.send import plugin_of

    plugin = plugin_of(url)
    if misread := misread_credentials(url, plugin):
        return misread
    if plugin is None:
        return _refusal_reason(url)
    query = url.partition("?")[2]
    if _SEMICOLON_IN_VALUE.search(query):
        return Reason("semicolon_in_query")
    if getattr(plugin, "smtp_host", None) == "":
        return _refusal_reason(url)
    return None


def _refusal_reason(url: str) -> Reason:
    from trunkline.alerts.send import known_schemes

    scheme = scheme_of(url)
    if scheme in ("http", "https"):
        form = FORMS[service_of(url) or "json"]
        return Reason("webhook", remedy=Reason("write", name=form))
    if not scheme:
        return Reason("scheme_missing")
    if scheme in known_schemes():
        form = FORMS.get(scheme.removesuffix("s"), "")
        remedy = Reason("write", name=form) if form else None
        return Reason("url_incomplete", scheme=scheme, remedy=remedy)
    similar = get_close_matches(scheme, known_schemes(), n=1)
    reason = Reason("scheme_unknown", scheme=scheme)
    return reason.with_remedy(Reason("did_you_mean", name=f"{similar[0]}://")) if similar else reason


def misread_credentials(url: str, plugin: Any) -> Reason | None:
    """How to escape special characters that end a user name or password too early; None if Apprise reads both whole.

    Apprise would otherwise use a part of the password, or connect to another host, without an error.
    `plugin` is Apprise's plugin for this URL, or None if Apprise does not accept the URL.
    """
    after_scheme = url.partition("://")[2]
    authority = _AUTHORITY.match(after_scheme)[0]  # type: ignore[index]  # the pattern also matches an empty text
    after_authority = after_scheme[len(authority) :]
    misread = _lost_end_of_password(authority, after_authority, plugin) or _misread_before_host(authority, plugin)
    special = [character for character in _SPECIAL_IN_AUTHORITY if character in misread]
    if special:
        return _escape_reason(special)
    for value in _misread_in_query(after_scheme, plugin):
        special = [character for character in _SPECIAL_IN_QUERY if character in value]
        return _escape_reason(special) if special else Reason("percent_in_query")
    return None


def _lost_end_of_password(authority: str, after_authority: str, plugin: Any) -> str:
    """The end of a password that a special character cuts off: #WORD in USER:PASS#WORD@HOST. Empty if there is none."""
    lost_end, at_sign, host = after_authority.partition("@")
    if not at_sign or "=" in lost_end:
        return ""
    if lost_end[0] != "/":
        return lost_end
    name, colon, port_or_password = authority.partition(":")
    if not colon:
        return ""
    if not port_or_password.isdecimal():
        return "" if getattr(plugin, "host", "") else lost_end  # some services have tokens with a colon
    begins_with_host = ("." in name and "@" not in name) or name in ("localhost", "[")
    ends_with_host = re.match(r"[\w-]*[.:]", host) is not None
    is_path = begins_with_host or not ends_with_host
    is_recipient = hasattr(plugin, "smtp_host") and "to=" not in host
    return "" if is_path or is_recipient else lost_end


def _misread_before_host(authority: str, plugin: Any) -> str:
    """The unescaped characters of USER:PASSWORD@HOST if Apprise misreads the credentials; otherwise empty."""
    credentials = authority.rpartition("@")[0]
    user, _, password = credentials.partition(":")
    parsed = getattr(plugin, "password", None)
    intended = unquote(password)
    if _REPLACEMENT_CHARACTER in intended:
        return "%"
    is_read_correctly = plugin is not None and (not isinstance(parsed, str) or parsed == intended)
    if is_read_correctly and "@" not in user + password:
        return ""
    return _ESCAPE.sub("", user + password)


def _misread_in_query(after_scheme: str, plugin: Any) -> Iterator[str]:
    """The values of `user=` and `pass=` that Apprise does not read as they were meant."""
    if plugin is None:
        return
    for name, value in _CREDENTIAL_IN_QUERY.findall(after_scheme):
        attribute = "user" if name == "user" else "password"
        parsed = getattr(plugin, attribute, None)
        intended = unquote(value)
        if isinstance(parsed, str) and (parsed != intended or _REPLACEMENT_CHARACTER in intended):
            yield value


def _escape_reason(characters: list[str]) -> Reason:
    escapes = tuple(f"{character} as %{ord(character):02X}" for character in characters)
    return Reason("special_in_credentials", spelled=escapes)
