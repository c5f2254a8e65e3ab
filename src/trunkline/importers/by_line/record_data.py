"""Turns the value of a record, as the providers' consoles show it, into the notation of zone files."""

import re

import dns.exception
import dns.tokenizer

from trunkline.documents.zones.record_data import split_long_string
from trunkline.importers.settings import Unusable

TYPES_WITH_PRIORITY = ("MX", "HTTPS", "SVCB")
"""The types whose priority may be a field of its own."""

_QUOTED = re.compile(r'"((?:[^"\\]|\\.)*)"')
_ONLY_QUOTED = re.compile(rf"(?:{_QUOTED.pattern}\s*)+")
_BEGINS_WITH_PRIORITY = re.compile(r"[0-9]+\s")
_NEEDS_ESCAPE = re.compile(rb'["\\]|[^ -~]')


def record_data(type: str, value: str, priority: int | None) -> str:
    """The data of a record. Names in it may still lack their final dot."""
    if type in ("TXT", "SPF"):
        return " ".join(map(_quoted, _strings(value)))
    value = value.strip()
    if type not in TYPES_WITH_PRIORITY or _BEGINS_WITH_PRIORITY.match(value):
        return value
    if priority is None:
        raise Unusable(f"{type} {value} has no priority")
    return f"{priority} {value}"


def _strings(value: str) -> list[bytes]:
    """The strings of a TXT record, split where they are too long.

    A value that consists of quoted strings is read as in a zone file. Any other value is taken literally.
    """
    is_quoted = _ONLY_QUOTED.fullmatch(value)
    texts = [_unescaped(text) for text in _QUOTED.findall(value)] if is_quoted else [value.encode()]
    return [string for text in texts for string in split_long_string(text)]


def _unescaped(text: str) -> bytes:
    token = dns.tokenizer.Token(dns.tokenizer.QUOTED_STRING, text, has_escape=True)
    try:
        return bytes(token.unescape_to_bytes().value)
    except dns.exception.DNSException:
        raise Unusable("a quoted text has an incomplete escape after a backslash") from None


def _quoted(string: bytes) -> str:
    escaped = _NEEDS_ESCAPE.sub(_escape, string)
    return f'"{escaped.decode()}"'


def _escape(match: re.Match[bytes]) -> bytes:
    character = match[0]
    if character in b'"\\':
        return b"\\" + character
    return b"\\%03d" % character[0]
