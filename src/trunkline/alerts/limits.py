"""How much text each service accepts, counted as the service counts it.

Apprise declares limits in characters. This module corrects the limits that are too high, or that count bytes.
"""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:  # it takes half a second to import
    from apprise import NotifyBase

Size = Callable[[str], int]


def characters(text: str) -> int:
    """Characters above U+FFFF count as two, as in Telegram and LINE. This is on the safe side for other services."""
    return len(text) + sum(letter > "\uffff" for letter in text)


def utf8_bytes(text: str) -> int:
    """Bytes in UTF-8."""
    return len(text.encode(errors="replace"))


def json_bytes(text: str) -> int:
    """Bytes as ASCII-only JSON: a Chinese character takes six."""
    return len(json.dumps(text))


_GSM = frozenset(
    "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?"
    "¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà"
)
_GSM_EXTENSION = frozenset("^{}\\[~]|€")
"""Characters that take twice the space in an SMS."""


def sms_size(text: str) -> int:
    """The size of a text, where one SMS holds 160.

    If the text has a character outside the GSM alphabet, an SMS holds only 70 characters, so each counts 160/70.
    """
    if _GSM.issuperset(text):
        return len(text)
    if all(letter in _GSM or letter in _GSM_EXTENSION for letter in text):
        return len(text) + sum(letter in _GSM_EXTENSION for letter in text)
    return math.ceil(characters(text) * 160 / 70)


@dataclass(frozen=True, slots=True)
class TextLimit:
    """The limits of a service for title and body.

    If `title` is 0, the service has no titles, and the title becomes the first line of the body. With `shared`, title
    and body share the limit of the body.
    """

    title: int
    body: int
    size: Size = characters
    shared: bool = False

    @property
    def joined(self) -> bool:
        """Whether the title counts towards the body's limit."""
        return self.shared or not self.title


ONE_SMS = 160
"""A service without titles whose limit is this or less sends SMS."""

_JOINED_SMS: Mapping[str, int] = {
    "ClickSend": 1224,
    "SNS": 1600,
    "Sinch": 1600,
    "Telnyx": 1500,
    "Twilio": 1600,
    "Vonage": 1600,
}
"""SMS services that split a longer text, which the phone joins again. The value is the maximum length of the text."""

_LOWER: Mapping[str, tuple[int, Size]] = {
    "Bark": (3_000, utf8_bytes),
    "DingTalk": (19_000, json_bytes),
    "Feishu": (18_000, utf8_bytes),
    "Gorush": (3_000, utf8_bytes),
    "Lark": (18_000, utf8_bytes),
    "Ntfy": (4_096, utf8_bytes),
    "Pushy": (3_500, utf8_bytes),
    "SNS": (256_000, utf8_bytes),
    "Slack": (4_000, characters),
    "Threema": (3_500, utf8_bytes),
    "Vapid": (3_500, utf8_bytes),
    "WeChat": (2_048, utf8_bytes),
    "WeComBot": (2_048, utf8_bytes),
    "WebexTeams": (7_439, utf8_bytes),
}
"""By Apprise's class name: services that accept less than Apprise declares, or that count bytes."""


def limit_of(plugin: NotifyBase) -> TextLimit:
    """The limit of the service behind this URL.

    `?overflow=` in the URL asks Apprise to truncate or split long texts. Then the limit that Apprise declares applies,
    such as one SMS. The text is written to fit that limit, so Apprise never has to split it.
    """
    name = type(plugin).__name__.removeprefix("Notify")
    title = max(0, plugin.title_maxlen or 0)
    body = plugin.body_maxlen
    if not title and body <= ONE_SMS:
        uses_declared_limit = plugin.overflow_mode.value != "upstream"
        max_length = body if uses_declared_limit else _JOINED_SMS.get(name, body)
        return TextLimit(0, max_length, sms_size)
    if plugin.resolve_format("text").value != "text":
        body -= body // 8  # Markdown and HTML need more than the text that they are made of
    max_body, size = _LOWER.get(name, (body, characters))
    return TextLimit(title, min(body, max_body), size, plugin.overflow_amalgamate_title)
