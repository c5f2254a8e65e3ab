"""The response header in which a server states its utilisation: `0.83` and `83%` both mean 83 %."""

import re

from trunkline.documents.monitors.requests import HttpReply
from trunkline.documents.reading.secrecy import CREDENTIAL_WORDS, HIDDEN
from trunkline.reasons.reason import Reason

MAX_UTILISATION = 5.0
"""A figure above 500 % is taken for a mistake, such as a percentage without its sign or a number of connections."""

MAX_LOAD_LENGTH = 100
"""Maximum number of characters of the header's value. A longer value is cut, and is then not a number."""

MAX_QUOTED_LENGTH = 30
"""Maximum number of characters of the value that a reason quotes."""

_FIGURE = re.compile(r"([+-]?(?:[0-9]+[.,]?[0-9]*|[.,][0-9]+)(?:[eE][+-]?[0-9]+)?)\s*(%?)")

_LIST_COMMA = re.compile(r",\s|(?<=%),")
"""A comma that cannot be a decimal comma."""


def load_text(reply: HttpReply, header: str) -> str:
    """The value of the header, shortened; empty if the reply lacks it. The values of a repeated header are joined by
    commas (RFC 9110 section 5.3)."""
    header_line = rf"(?im)^{re.escape(header)}[ \t]*:(.*)$"
    values = re.findall(header_line, reply.head.decode("latin-1"))
    if len(values) < 2:
        values = [reply.headers.get(header.lower(), "")]
    text = ", ".join(filter(None, map(str.strip, values)))
    if len(text) > MAX_LOAD_LENGTH:
        text = text[: MAX_LOAD_LENGTH - 1] + "…"
    may_be_secret = text and CREDENTIAL_WORDS.search(header) and not _figures(text)
    return HIDDEN if may_be_secret else text


def read_utilisation(text: str) -> float | Reason:
    """The utilisation that a header's value states, where 1 is full. If there are several figures, the highest counts.
    If the value is unusable, returns the reason instead."""
    if not text:
        return Reason("load_missing")
    figures = _figures(text)
    if not figures:
        return Reason("load_not_a_number", value=_quoted(text))
    if min(figures) < 0:
        return Reason("load_negative", value=_quoted(text))
    if max(figures) > MAX_UTILISATION:
        return Reason("load_too_high", value=_quoted(text), percent=round(100 * MAX_UTILISATION))
    return abs(max(figures))  # printf writes -0.00 for a tiny negative number


def _figures(text: str) -> list[float]:
    """The numbers in a header's value; an empty list if any part of the value is not a number."""
    parts: list[str] = []
    for value in _LIST_COMMA.split(text):
        has_decimal_point = "." in value
        parts += value.split(",") if has_decimal_point else [value]
    figures = []
    for part in parts:
        match = _FIGURE.fullmatch(part.strip())
        if not match:
            return []
        digits, percent_sign = match.groups()
        number = float(digits.replace(",", "."))
        figures.append(number / 100 if percent_sign else number)
    return figures


def _quoted(text: str) -> str:
    ellipsis = "…" if len(text) > MAX_QUOTED_LENGTH else ""
    return repr(text[:MAX_QUOTED_LENGTH]) + ellipsis
