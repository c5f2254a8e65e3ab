"""One attempt to send a message through one channel. Each attempt runs in its own thread.

`delivery.py` repeats failed attempts for alerts. Test messages are sent from here, with a single attempt.
"""

import asyncio
from collections.abc import Callable
from functools import partial
from typing import Literal

from trunkline.alerts.channels import missing_url, title_of, url_of
from trunkline.alerts.fitting import ComposeMessage, cut, fit_message
from trunkline.alerts.language import alert_language
from trunkline.alerts.limits import TextLimit
from trunkline.documents.contact_group import Channel, ContactGroup, LanguageCode
from trunkline.health.events import Message
from trunkline.reasons.reason import Reason
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.optional_parts import ALERTS, has_alerts
from trunkline.runtime.read_limit import ReadLimit
from trunkline.runtime.threads import in_daemon_thread
lazy from trunkline.alerts.send import error_of, guarding

TIMEOUT = 20.0
"""Seconds that one attempt may take. A message to Lark takes six seconds, because Apprise waits for its rate limit."""

READ_LIMIT = ReadLimit(body_bytes=512 * 1024, seconds=TIMEOUT)
"""It holds for each connection, so that a message to many recipients, with a connection for each, reaches them all."""

MessageType = Literal["failure", "warning", "success", "info"]
"""A critical problem, another problem, a recovery, or a test. Webhooks get it as `type`, and some services show it as
an icon or a colour."""

Send = Callable[[str, ComposeMessage, MessageType], str | None]
"""A blocking function that sends a message. Its arguments are the channel's URL, a function that writes the message,
and the type of the message. It returns the error as text, or None on success."""


def sender(destinations: Destinations) -> Send:
    """Returns a function that sends with Apprise, and connects only to these `destinations`.

    Apprise is not imported until the first message is sent: most nodes never send one, and the import is slow.
    """

    def send(url: str, write: ComposeMessage, message_type: MessageType) -> str | None:
        if not has_alerts():
            return f"alerts are not installed on this node: pip install {ALERTS}"
        with guarding(destinations):
            return READ_LIMIT.call(error_of, url, write, message_type)

    return send


send = sender(DEFAULT)
"""Sends to all destinations that are allowed by default."""


def begin(send: Send, url: str, write: ComposeMessage, message_type: MessageType) -> asyncio.Future[str | None]:
    """Starts an attempt in a new thread. The result of the future is the error as text, or None on success."""

    def attempt() -> str | None:
        try:
            return send(url, write, message_type)
        except Exception as error:  # only its class is reported, because its text may contain secrets of the URL
            return f"internal error: {type(error).__name__}"

    return in_daemon_thread(attempt)


async def error_within(seconds: float, attempt: asyncio.Future[str | None]) -> str | None:
    """Waits at most `seconds` for an attempt. Returns its error, a text about the timeout, or None on success."""
    await asyncio.wait({attempt}, timeout=seconds)
    if not attempt.done():
        return f"no answer within {seconds:g} s"
    if attempt.exception():  # `begin` turns all errors of sending into text, so the thread itself must have failed
        return "no thread can be started"
    return attempt.result()


async def send_test(group: ContactGroup, *, limit: float = TIMEOUT, send: Send = send) -> tuple[DeliveryResult, ...]:
    """Sends a test message to each channel once, and waits at most `limit` seconds. Returns the results in the order of
    the channels. A test is not in the alert log, so the alert number in the results is 0."""

    async def send_to(channel: Channel) -> DeliveryResult:
        url = url_of(channel)
        title = title_of(channel)
        if url is None:
            return DeliveryResult(0, group.name, title, ok=False, tries=0, detail=missing_url(channel))
        write = partial(_test_message, group.name, channel.language)
        attempt = begin(send, url, write, "info")
        error = await error_within(limit, attempt)
        return DeliveryResult(0, group.name, title, ok=error is None, tries=1, detail=error or "sent")

    return tuple(await asyncio.gather(*map(send_to, group.channels)))


def _test_message(group: str, language_code: LanguageCode, limit: TextLimit) -> Message:
    language = alert_language(language_code, None)
    body = language(Reason("test_body", name=group))
    return fit_message(language(Reason("test_title")), limit, partial(cut, body, language))
