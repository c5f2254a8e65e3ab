"""Finds special characters in the user name or password of a URL that Apprise would misread."""

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from trunkline.reasons.reason import Reason

_AUTHORITY = re.compile(r"[^/?#]*")

_CREDENTIAL_IN_QUERY = re.compile(r"[?&](user|pass)=((?:[^&]|&(?![\w+-]+=))*)")
"""The name and value of `user=` or `pass=` in a query, as the user meant them: an & ends the value only if another
`name=` follows it."""

_SPECIAL_IN_AUTHORITY = "#?/:@[]%"
_SPECIAL_IN_QUERY = "&;"
_ESCAPE = re.compile("%[0-9a-fA-F]{2}")

_REPLACEMENT_CHARACTER = "\ufffd"
"""What `unquote` yields for escapes that are not UTF-8. It shows that a % in a password was not meant as an escape."""


def misread_credentials(url: str, plugin: Any) -> Reason | None:
    """The advice to escape special characters, if Apprise would misread the user name or password. Otherwise None.

    Without escapes, Apprise would use a part of the password, or connect to another host, and report no error.
    `plugin` is Apprise's plugin for this URL, or None if Apprise does not accept the URL.
    """
    after_scheme = url.partition("://")[2]
    authority = _AUTHORITY.match(after_scheme)[0]  # type: ignore[index]  # the pattern also matches an empty text
    after_authority = after_scheme[len(authority) :]
    misread_text = _lost_end_of_password(authority, after_authority, plugin) or _misread_before_host(authority, plugin)
    special_characters = [character for character in _SPECIAL_IN_AUTHORITY if character in misread_text]
    if special_characters:
        return _escape_reason(special_characters)
    for value in _misread_in_query(after_scheme, plugin):
        special_characters = [character for character in _SPECIAL_IN_QUERY if character in value]
        return _escape_reason(special_characters) if special_characters else Reason("percent_in_query")
    return None


def _lost_end_of_password(authority: str, after_authority: str, plugin: Any) -> str:
    """The end of a password that a special character cuts off, such as #WORD in USER:PASS#WORD@HOST. Empty if nothing
    is cut off."""
    lost_end, at_sign, host = after_authority.partition("@")
    if not at_sign or "=" in lost_end:  # after an =, the @ belongs to a value of the query, such as ?to=me@example.com
        return ""
    if lost_end[0] != "/":  # it begins with # or ?
        return lost_end
    name, colon, port_or_password = authority.partition(":")
    if not colon:
        return ""
    if not port_or_password.isdecimal():
        return "" if getattr(plugin, "host", "") else lost_end  # some services have tokens with a colon
    # Two readings remain: HOST:PORT/PATH@MORE, which is correct, and USER:DIGITS/MORE@HOST, where the password has a
    # slash. They differ in which end looks like a host. "[" is the start of an IPv6 address.
    begins_with_host = ("." in name and "@" not in name) or name in ("localhost", "[")
    ends_with_host = re.match(r"[\w-]*[.:]", host) is not None
    is_path = begins_with_host or not ends_with_host
    is_recipient = hasattr(plugin, "smtp_host") and "to=" not in host  # as in mailto://HOST:25/me@example.com
    return "" if is_path or is_recipient else lost_end


def _misread_before_host(authority: str, plugin: Any) -> str:
    """The user and password of USER:PASSWORD@HOST if Apprise misreads them; otherwise an empty string.

    Valid escapes are removed from the result, because the caller searches it for special characters.
    """
    credentials, _, _ = authority.rpartition("@")
    user, _, password = credentials.partition(":")
    parsed_password = getattr(plugin, "password", None)
    intended_password = unquote(password)
    if _REPLACEMENT_CHARACTER in intended_password:
        return "%"
    differs = isinstance(parsed_password, str) and parsed_password != intended_password
    is_read_correctly = plugin is not None and not differs
    if is_read_correctly and "@" not in user + password:
        return ""
    return _ESCAPE.sub("", user + password)


def _misread_in_query(after_scheme: str, plugin: Any) -> Iterator[str]:
    """The values of `user=` and `pass=` that Apprise does not read as they were meant."""
    if plugin is None:
        return
    for name, value in _CREDENTIAL_IN_QUERY.findall(after_scheme):
        attribute = "user" if name == "user" else "password"
        parsed_value = getattr(plugin, attribute, None)
        intended_value = unquote(value)
        if isinstance(parsed_value, str) and (
            parsed_value != intended_value or _REPLACEMENT_CHARACTER in intended_value
        ):
            yield value


def _escape_reason(characters: list[str]) -> Reason:
    escapes = tuple(f"{character} as %{ord(character):02X}" for character in characters)
    return Reason("special_in_credentials", spelled=escapes)
