"""How much text each notification service accepts, in the unit that the service counts: characters or bytes.

Apprise declares all limits in characters. This module corrects those that are too high, or that are really in bytes.
"""

import json
import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass

lazy from apprise import NotifyBase

Size = Callable[[str], int]
"""A function that measures a text as a service does."""


def characters(text: str) -> int:
    """The number of characters. A character above U+FFFF counts as two, as it does in Telegram and LINE.

    For other services the result may be too high, but never too low.
    """
    return len(text) + sum(letter > "\uffff" for letter in text)


def utf8_bytes(text: str) -> int:
    """Bytes in UTF-8."""
    return len(text.encode(errors="replace"))


def json_bytes(text: str) -> int:
    """The number of bytes as a JSON string with only ASCII characters. A Chinese character takes six bytes."""
    return len(json.dumps(text))


_GSM = frozenset(
    "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?"
    "¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà"
)
_GSM_EXTENSION = frozenset("^{}\\[~]|€")
"""Characters that take twice the space in an SMS."""


def sms_size(text: str) -> int:
    """The size of a text in an SMS, in units of which one SMS holds 160.

    If the text has a character outside the GSM alphabet, an SMS holds only 70 characters, so each counts 160/70.
    """
    if _GSM.issuperset(text):
        return len(text)
    if all(letter in _GSM or letter in _GSM_EXTENSION for letter in text):
        return len(text) + sum(letter in _GSM_EXTENSION for letter in text)
    return math.ceil(characters(text) * 160 / 70)


@dataclass(frozen=True, slots=True)
class TextLimit:
    """The limits of a service for title and body."""

    title: int
    """The maximum length of the title. 0 means that the service has no titles, so the title becomes the first line of
    the body."""
    body: int
    """The maximum size of the body, as measured by `size`."""
    size: Size = characters
    shared: bool = False
    """Whether the limit of the body applies to title and body together."""

    @property
    def title_counts_towards_body(self) -> bool:
        """Whether the title counts towards the body's limit."""
        return self.shared or not self.title


ONE_SMS = 160
"""The characters in one SMS. A service is taken to send SMS if it has no titles and its limit is no higher than
this."""

_JOINED_SMS: Mapping[str, int] = {
    "ClickSend": 1224,
    "SNS": 1600,
    "Sinch": 1600,
    "Telnyx": 1500,
    "Twilio": 1600,
    "Vonage": 1600,
}
"""SMS services that send a longer text as several SMS, which the phone joins again. The keys are Apprise's class names,
and the values are the maximum length of the text."""

_CORRECTED_LIMITS: Mapping[str, tuple[int, Size]] = {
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
"""The real limit and its unit, for services that accept less than Apprise declares or that count bytes. The keys are
Apprise's class names."""


def limit_of(plugin: NotifyBase) -> TextLimit:
    """The limit of the service that an Apprise plugin sends to.

    If the URL has `?overflow=truncate` or `?overflow=split`, an SMS service gets the limit that Apprise declares, which
    is one SMS. The text is then written to fit that limit, so Apprise never has to truncate or split it.
    """
    name = type(plugin).__name__.removeprefix("Notify")
    title_limit = max(0, plugin.title_maxlen or 0)
    body_limit = plugin.body_maxlen
    if not title_limit and body_limit <= ONE_SMS:
        uses_declared_limit = plugin.overflow_mode.value != "upstream"  # "upstream" is Apprise's default
        max_length = body_limit if uses_declared_limit else _JOINED_SMS.get(name, body_limit)
        return TextLimit(title=0, body=max_length, size=sms_size)
    if plugin.resolve_format("text").value != "text":
        body_limit -= body_limit // 8  # leaves room for the markup that Apprise adds to make Markdown or HTML
    corrected_limit, size = _CORRECTED_LIMITS.get(name, (body_limit, characters))
    return TextLimit(title_limit, min(body_limit, corrected_limit), size, shared=plugin.overflow_amalgamate_title)
