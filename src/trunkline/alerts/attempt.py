"""One attempt to send a message through one channel, in its own thread. Test messages get a single attempt."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from trunkline.alerts.channels import missing_url, title_of, url_of
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import Write, cut, fitted
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.health.events import Message
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.optional_parts import ALERTS, has_alerts
from trunkline.runtime.threads import in_daemon_thread

TIMEOUT = 20.0
"""Seconds for one attempt. A Lark message alone takes six, because Apprise respects its rate limit."""

Send = Callable[[str, Write, bool | None], str | None]
"""Takes the URL, the message and whether it is good news. Blocks, and returns the error as text, or None."""


def sender(destinations: Destinations) -> Send:
    """Sends with Apprise, but only to permitted destinations.

    Apprise is imported for the first message: most nodes never send one, and the import is slow.
    """

    def send(url: str, write: Write, is_good_news: bool | None) -> str | None:
        if not has_alerts():
            return f"alerts are not installed on this node: pip install {ALERTS}"
        from trunkline.alerts.send import error_of, guarding

        with guarding(destinations):
            return error_of(url, write, is_good_news)

    return send


send = sender(DEFAULT)
"""Sends to all destinations that are allowed by default."""


def begin(send: Send, url: str, write: Write, is_good_news: bool | None) -> asyncio.Future[str | None]:
    """Starts an attempt. The future has the error as text, or None."""

    def attempt() -> str | None:
        try:
            return send(url, write, is_good_news)
        except Exception as error:  # its text may contain secrets of the URL
            return f"internal error: {type(error).__name__}"

    return in_daemon_thread(attempt)


async def error_within(seconds: float, attempt: asyncio.Future[str | None]) -> str | None:
    """The error of the attempt, which may be a timeout; None if the message was sent."""
    await asyncio.wait({attempt}, timeout=seconds)
    if not attempt.done():
        return f"no answer within {seconds:g} s"
    if attempt.exception():
        return "no thread can be started"
    return attempt.result()


async def send_test(group: ContactGroup, *, limit: float = TIMEOUT, send: Send = send) -> tuple[DeliveryResult, ...]:
    """Sends a test message to each channel once. Returns the results in order, with 0 as the alert's number."""
    text = f"This is a test: alerts for the contact group {group.name} are sent to this channel."

    def write(limit: TextLimit) -> Message:
        return fitted("a test", limit, lambda fits: cut(text, fits))

    async def send_to(channel: Channel) -> DeliveryResult:
        url = url_of(channel)
        title = title_of(channel)
        if url is None:
            return DeliveryResult(0, group.name, title, False, 0, missing_url(channel))
        error = await error_within(limit, begin(send, url, write, None))
        return DeliveryResult(0, group.name, title, error is None, 1, error or "sent")

    return tuple(await asyncio.gather(*map(send_to, group.channels)))
