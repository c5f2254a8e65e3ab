"""Paging services and webhooks with limits, imitated by local servers after their published APIs."""

import asyncio
import json
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import Any
from urllib.parse import unquote

import pytest
from apprise.plugins.jira import JIRA_API_LOOKUP
from apprise.plugins.opsgenie import OPSGENIE_API_LOOKUP
from apprise.plugins.pagerduty import PAGERDUTY_API_LOOKUP

from tests.alerts.sent_alerts import Results, alert, group, running
from trunkline.alerts.attempt import send_test
from trunkline.alerts.delivery import Delivery
from trunkline.alerts.text import AffectedUsers, Alert
from trunkline.documents.contact_group import Event

pytestmark = pytest.mark.anyio

KEY = "0123456789abcdef" * 2
URLS = {"pagerduty": "pagerduty://{key}@unused", "opsgenie": "opsgenie://{key}", "jira": "jira://{key}"}


class Service:
    """`events` has what has happened to alerts, each with its number. Closing an unknown key does nothing."""

    def __init__(self) -> None:
        self.events: list[str] = []
        self.webhook_ids: list[str] = []
        self._open: dict[object, int] = {}
        self._count = 0

    async def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        head = (await reader.readuntil(b"\r\n\r\n")).decode()
        body = await reader.readexactly(int(head.lower().partition("content-length: ")[2].partition("\r\n")[0]))
        status = 413 if len(body) > 100_000 else self._respond(head.split()[1], head, json.loads(body))
        content = '{"requestId": "1"}'
        writer.write(f"HTTP/1.1 {status} Status\r\nContent-Length: {len(content)}\r\n\r\n{content}".encode())
        writer.close()

    def _respond(self, path: str, head: str, body: dict[str, Any]) -> int:
        if path == "/hook":
            self.webhook_ids += [entry["id"] for entry in body["alerts"]]
        elif path == "/v2/enqueue":
            if body["routing_key"] != KEY or len(body.get("payload", {}).get("summary", "")) > 1024:
                return 400
            {"trigger": self._create, "resolve": self._close}[body["event_action"]](body.get("dedup_key"))
        elif f"Authorization: GenieKey {KEY}" not in head:
            return 401
        elif path == "/v2/alerts":
            self._create(body.get("alias"))
        elif path.endswith("/close?identifierType=alias"):
            self._close(unquote(path.split("/")[3]))
        else:
            return 404
        return 202

    def _create(self, key: str | None) -> None:
        if key not in self._open:
            self._count += 1
            self._open[key or object()] = self._count
            self.events.append(f"open {self._count}")

    def _close(self, key: str | None) -> None:
        if key in self._open:
            self.events.append(f"close {self._open.pop(key)}")


@asynccontextmanager
async def serving(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[tuple[Service, int]]:
    """All regions of all paging services are the local server."""
    service = Service()
    async with await asyncio.start_server(service.accept, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        for urls in (PAGERDUTY_API_LOOKUP, OPSGENIE_API_LOOKUP, JIRA_API_LOOKUP):
            path = "enqueue" if urls is PAGERDUTY_API_LOOKUP else "alerts"
            for region in urls:
                monkeypatch.setitem(urls, region, f"http://127.0.0.1:{port}/v2/{path}")
        yield service, port


def alert_of(word: str, number: int) -> Alert:
    """`a1` is the failure of server a with cause 1, and `+a1` its end."""
    event = Event.ADDR_RESUME if word[0] == "+" else Event.ADDR_ALERT
    return replace(alert(number, event, body="why " * 500), key=word[-2], cause=int(word[-1]))


STORIES = {
    "an incident gets worse, and ends in steps": [("b1", "open 1"), ("a1", ""), ("+b1", "-"), ("+a1", "close 1")],
    "two incidents overlap": [("a1 b2", "open 1,open 2"), ("+b2", "close 2"), ("+a1", "close 1"), ("a3", "open 3")],
    "one of two servers fails anew": [("a1 b1", "open 1"), ("+a1", "-"), ("a2", "open 2"), ("+a2", "close 2")],
    "another process sends the end": [("b1 a1", "open 1"), ("restart", ""), ("+b7 +a7", "close 1")],
    "a failure is over before its message": [("a1 +a1", "")],
}
"""The alerts of each message, and what happens at the service. With `-`, it gets no request."""


@pytest.mark.parametrize("url", URLS.values(), ids=URLS)
@pytest.mark.parametrize("story", STORIES.values(), ids=STORIES)
async def test_one_incident_opens_and_closes_one_alert(
    url: str, story: list[tuple[str, str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.alerts.pace.Pace.pause", lambda *arguments, **options: 0.0)
    results = Results()
    delivery = Delivery(results)
    async with serving(monkeypatch) as (service, _):
        for words, events in story:
            if words == "restart":
                delivery = Delivery(results)
                continue
            for number, word in enumerate(words.split()):
                delivery.take(alert_of(word, number), [group(url.format(key=KEY))])
            async with running(delivery):
                outcomes = await results.next(len(words.split()))
            assert ",".join(service.events) == events.strip("-")
            assert {outcome.ok for outcome in outcomes} == {events != "-"}, "without a request, nothing is sent"
            service.events.clear()


@pytest.mark.parametrize("url", URLS.values(), ids=URLS)
async def test_a_test_message_needs_the_right_key(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    async with serving(monkeypatch) as (service, _):
        right, wrong = await send_test(group(url.format(key=KEY), url.format(key="wrong-key")))
    assert (right.detail, service.events) == ("sent", ["open 1"])
    assert wrong.detail.startswith("the service returned HTTP 40")


WITHOUT_INTERNALS = """
import sys
from apprise.plugins import jira, opsgenie
del jira.JIRA_API_LOOKUP, opsgenie.OPSGENIE_API_LOOKUP
from trunkline.alerts.send import Message, error_of
sys.exit(error_of(sys.argv[1], lambda limit: Message("title", "body"), "info"))
"""


async def test_other_channels_work_if_apprise_renames_the_urls_of_paging(monkeypatch: pytest.MonkeyPatch) -> None:
    async with serving(monkeypatch) as (_, port):
        url = f"json://127.0.0.1:{port}/hook"
        process = await asyncio.create_subprocess_exec(sys.executable, "-c", WITHOUT_INTERNALS, url)
        assert await process.wait() == 0


async def test_a_message_that_is_too_large_for_a_webhook_is_sent_in_parts(monkeypatch: pytest.MonkeyPatch) -> None:
    users = AffectedUsers("20260101-000000", [f"{number:030}.example.com" for number in range(20)], ["mobile"], 0.0)
    alerts = [replace(alert(number, Event.ADDR_RESUME), users=users) for number in range(130)]
    results = Results()
    errors = []
    delivery = Delivery(results, attempted=lambda channel, error: errors.append(error))
    async with serving(monkeypatch) as (service, port), running(delivery):
        for recovery in alerts:
            delivery.take(recovery, [group(f"json://127.0.0.1:{port}/hook")])
        await results.next(len(alerts))
    assert service.webhook_ids == [recovery.id for recovery in alerts]
    assert set(errors) == {None}
