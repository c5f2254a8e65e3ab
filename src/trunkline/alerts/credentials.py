"""Finds special characters in the user name or password of a URL that Apprise would misread."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from trunkline.reasons.reason import Reason

_AUTHORITY = re.compile(r"[^/?#]*")

_CREDENTIAL_IN_QUERY = re.compile(r"[?&](user|pass)=((?:[^&]|&(?![\w+-]+=))*)")
"""The name and value of `user=` or `pass=` in a query. A value ends at an & only if another field follows it."""

_SPECIAL_IN_AUTHORITY = "#?/:@[]%"
_SPECIAL_IN_QUERY = "&;"
_ESCAPE = re.compile("%[0-9a-fA-F]{2}")

_REPLACEMENT_CHARACTER = "\ufffd"
"""The result of decoding a % and two digits that were not meant as an escape."""


def misread_credentials(url: str, plugin: Any) -> Reason | None:
    """Advice to escape the special characters that end a user name or password too early; None if there are none.

    Without escapes, Apprise would use a part of the password, or connect to another host, and report no error.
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
    # The rest decides between HOST:PORT/PATH@MORE and USER:DIGITS/MORE@HOST. "[" is the start of an IPv6 address.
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
