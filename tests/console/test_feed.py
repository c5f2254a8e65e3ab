"""The feed of the node's state for pages: subscriptions, what is read when, and an unreachable node."""

import asyncio
import gc
import threading
import time
from collections.abc import AsyncIterator, Callable
from functools import partial
from unittest.mock import Mock

import httpx
import pytest

from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.console import app, feed
from trunkline.console.app import Feeds
from trunkline.console.console_state import ConsoleState
from trunkline.console.feed import Feed
from trunkline.console.pacing import Pacing

pytestmark = pytest.mark.anyio

QUICK_PACING = Pacing(min_pause=0.01, max_pause=0.01)


class Node:
    """A node whose status has the number of changes; unreachable while it is `away`.

    `written` is the revision of the documents; `read` are the requested paths.
    """

    changes = 0
    away = False
    written = 1

    def __init__(self) -> None:
        self.read: list[str] = []
        self.responding = threading.Event()
        self.responding.set()

    def __call__(self, request: httpx.Request) -> httpx.Response:
        self.responding.wait(TIMEOUT)
        if self.away:
            raise httpx.ConnectError("nobody there")
        changes = self.changes  # read once, because the test changes it from another thread
        self.read.append(request.url.path)
        match request.url.path:
            case "/v1/changes" if request.headers.get("if-none-match") == f'"{changes}"':
                return httpx.Response(304)
            case "/v1/changes":
                status = {"ready": True, "revision": changes, "because": "", "stale": False, "line_table": ""}
                status |= {"documents": {}, "dns": []}
                body = {"revision": self.written, "status": status, "touched": None}
                return httpx.Response(200, json=body, headers={"ETag": f'"{changes}"'})
            case "/v1/servers/titles":
                return httpx.Response(200, json={})
            case "/v1/contact_groups":
                body = {"error": "Forbidden", "message": "for admins", "problems": [], "reasons": []}
                return httpx.Response(403, json=body)
            case _:
                return httpx.Response(200, json=[], headers={"ETag": f'"{self.written}"'})


@pytest.fixture
async def node(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Node]:
    found = Node()
    monkeypatch.setattr(feed, "IDLE_TIMEOUT", 0.0)  # a feed without subscribers ends at once
    monkeypatch.setattr(feed, "RETRY_DELAY", 0.01)
    transport = httpx.MockTransport(found)
    monkeypatch.setattr(app, "Client", partial(Client, transport=transport))
    yield found
    found.responding.set()
    await end_of_feeds()


class Page:
    """Subscribes, and waits for a state."""

    def __init__(self, of: Feed) -> None:
        self.feed = of
        self._states = asyncio.Queue[ConsoleState]()
        self.update = self._states.put_nowait

    async def until(self, wanted: Callable[[ConsoleState], object]) -> ConsoleState:
        async with asyncio.timeout(TIMEOUT):
            while not wanted(world := await self._states.get()):
                pass
        return world


def changes_in(world: ConsoleState) -> int:
    """The number of changes in the status of the node."""
    return world.status.revision if world.status else -1


async def end_of_feeds() -> None:
    """Waits until all feeds without subscribers have ended."""
    for thread in threading.enumerate():
        if thread.name == "feed":
            await asyncio.to_thread(thread.join, TIMEOUT)


@pytest.mark.usefixtures("node")
async def test_a_page_that_subscribes_again_gets_the_state_despite_new_pages() -> None:
    feeds = Feeds("http://127.0.0.1:1", QUICK_PACING)
    page = Page(feeds.of("mine"))
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    page.feed.unsubscribe(page.update)
    await end_of_feeds()
    feeds.of("another's")
    gc.collect()
    page.feed.subscribe(page.update)
    assert (await page.until(lambda world: world.status)).error is None
    page.feed.unsubscribe(page.update)


async def test_a_page_keeps_the_last_state_while_the_node_is_unreachable(node: Node) -> None:
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    page.feed.unsubscribe(page.update)
    await end_of_feeds()
    node.away = True
    page.feed.subscribe(page.update)
    assert (await page.until(lambda world: world.error)).status
    page.feed.unsubscribe(page.update)


async def test_a_page_that_subscribes_while_the_feed_ends_gets_updates(node: Node) -> None:
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    for _ in range(100):
        page.feed.subscribe(page.update)
        node.changes += 1
        await page.until(lambda world: changes_in(world) == node.changes)
        page.feed.unsubscribe(page.update)


async def test_documents_are_read_again_only_after_a_write(node: Node) -> None:
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    node.read.clear()
    node.changes = 1
    await page.until(lambda world: changes_in(world) == 1)
    assert {*node.read} == {"/v1/changes", "/v1/status/places"}
    node.written = 2
    node.changes = 2
    await page.until(lambda world: world.revision == 2)
    assert "/v1/lines" in node.read
    page.feed.unsubscribe(page.update)


async def test_pages_are_updated_once_more_some_time_after_a_change(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed, "SECOND_READ_DELAY", 0.0)
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    node.changes = 1
    first = await page.until(lambda world: changes_in(world) == 1)
    assert changes_in(await page.until(lambda world: world is not first)) == 1
    page.feed.unsubscribe(page.update)


async def test_the_last_response_of_a_hanging_node_is_known(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(feed, "TIMEOUT_CHECK_INTERVAL", 0.01)
    monkeypatch.setattr(feed, "POLL_MARGIN", 0.1 - feed.POLL_TIMEOUT)
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    subscribed_at = time.time()
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    began = time.time()
    node.responding.clear()
    world = await page.until(lambda world: world.error)
    assert world.status
    assert subscribed_at < world.last_response < time.time() - 0.09  # the deadline has passed since
    node.responding.set()
    assert (await page.until(lambda world: not world.error)).read_at > began  # though nothing changed
    page.feed.unsubscribe(page.update)


async def test_the_time_without_open_pages_does_not_count_as_silence(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    page.feed.subscribe(page.update)
    await page.until(lambda world: world.status)
    node.read.clear()
    await asyncio.to_thread(eventually, lambda: len(node.read) > 1)  # polls without a change
    page.feed.unsubscribe(page.update)
    await end_of_feeds()
    monkeypatch.setattr(feed, "time", Mock(time=time.time, monotonic=lambda: time.monotonic() + 3600))
    next_page = Page(page.feed)
    page.feed.subscribe(next_page.update)
    node.changes = 1
    assert (await next_page.until(lambda world: True)).error is None
    page.feed.unsubscribe(next_page.update)


async def test_an_invalid_response_does_not_end_the_feed(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    page = Page(Feeds("http://127.0.0.1:1", QUICK_PACING).of("mine"))
    with monkeypatch.context() as patched:
        patched.setattr(Feed, "_read", lambda self, before, known: {}["a field that older nodes lack"])
        page.feed.subscribe(page.update)
        await page.until(lambda world: world.error)
    await page.until(lambda world: not world.error)
    page.feed.unsubscribe(page.update)
