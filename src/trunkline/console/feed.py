"""Follows the node for all open pages of one token, with one long poll for all of them.

The feed's state has what every page needs. After each new state, a page uses the feed's `reader` to read the other
documents that it shows. How often pages are updated depends on the node's response time and on how busy this machine
is.
"""

import asyncio
import math
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any

import structlog

from trunkline.client import Client, Json, Rows
from trunkline.console.console_state import ConsoleState, stored_documents
from trunkline.console.pacing import CpuIdle, Pacing
from trunkline.console.readers import NodeReader, RecentActivityReader
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.line import CustomLine
from trunkline.errors import Forbidden, TrunklineError, Unauthorized
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.titles import TitleTable
from trunkline.results.checks import LocationStatus
from trunkline.results.line_table import CatalogueLine
from trunkline.results.status import Changes

log: Any = structlog.get_logger("trunkline.console")

POLL_TIMEOUT = 4.0
"""Seconds that the node may hold a long poll. Short, because a hanging node is noticed only by a missing response."""

POLL_MARGIN = 4.0
"""Seconds that the response to a long poll may take, beyond the time that the node may hold it."""

READ_TIMEOUT = 8.0
"""Seconds that the response to any other request may take."""

TIMEOUT_CHECK_INTERVAL = 1.0
"""Seconds between two checks for an overdue response."""

WRITE_TIMEOUT = 2.0
"""After a write, the maximum seconds to wait until the feed has read the new revision."""

RETRY_DELAY = 1.0
"""Seconds until the next poll after an error."""

REFUSED_RETRY_DELAY = 600.0
"""Seconds until the next poll if the token is refused, but a page stays open to keep its unsaved input."""

IDLE_TIMEOUT = 5.0
"""Seconds without listeners after which the polling thread ends. A user gets from one page to the next in less time."""

SECOND_READ_DELAY = 10.0
"""Seconds after a change until the whole state is read a second time. This is needed because two things can change
without ending a long poll: the text of a check's last result, and the time of a location's last report."""

SMALL_KINDS = ("line", "place", "contact_group", "settings", "maintenance", "silence", "team")
"""Kinds with few documents. All of them are always in the state."""

Listener = Callable[[ConsoleState], None]


class Feed:
    """A thread that polls the node. It calls the listeners in the event loop's thread."""

    def __init__(self, client: Client, pacing: Pacing) -> None:
        self.client = client
        self._pacing = pacing
        self.recent = RecentActivityReader(client)
        self.reader = NodeReader(client)
        self.state: ConsoleState | None = None
        self.lines: dict[str, CatalogueLine] = {}
        """Code → line of the node's catalogue."""
        self.titles = TitleTable()
        self._locations = Rows(LocationStatus)
        self._second_read_at = math.inf
        """The monotonic time at which the state is read again even without a change; infinite if no read is due."""
        self._listeners: dict[Listener, None] = {}
        self._has_state = asyncio.Event()
        self._loop = asyncio.get_running_loop()
        self._last_unsubscribed = time.monotonic()
        self._refresh_requested = threading.Event()
        self._lock = threading.Lock()
        self._cpu_idle = CpuIdle()
        self._timer = ResponseTimer()
        self._timeout_check: asyncio.TimerHandle | None = None
        self._thread: threading.Thread | None = None
        """The polling thread, guarded by `_lock`. It is set to None as soon as the thread decides to end."""

    async def current_state(self) -> ConsoleState:
        """The newest state; waits for the first one."""
        self._start()
        if self.state and self.state.is_unauthorized:  # the next poll may be minutes away
            self._has_state.clear()
            self.refresh_now()
        await self._has_state.wait()
        assert self.state is not None
        return self.state

    def subscribe(self, listener: Listener) -> None:
        """Calls `listener` with each new state until `unsubscribe`. Subscribing twice has no effect."""
        self._listeners[listener] = None
        self._start()

    def unsubscribe(self, listener: Listener) -> None:
        """Ends a subscription, if there is one."""
        if listener in self._listeners:
            del self._listeners[listener]
            self._last_unsubscribed = time.monotonic()

    def refresh_now(self) -> None:
        """Skips the pause before the next poll: a user changed something and wants to see it."""
        self._refresh_requested.set()

    async def wait_for_revision(self, revision: int) -> None:
        """Returns when the pages show that revision of the documents, or after WRITE_TIMEOUT."""
        reached = asyncio.Event()

        def listener(state: ConsoleState) -> None:
            if state.revision >= revision:
                reached.set()

        self.subscribe(listener)
        self.refresh_now()
        listener(self.state or ConsoleState())  # the feed may have that revision already
        try:
            with suppress(TimeoutError):
                await asyncio.wait_for(reached.wait(), WRITE_TIMEOUT)
        finally:
            self.unsubscribe(listener)

    def _start(self) -> None:
        with self._lock:
            if self._thread is None:
                self._last_unsubscribed = time.monotonic()
                self._has_state.clear()  # the last state may be a day old
                self._timer.stop()  # the previous thread may have left a deadline, but no request is under way
                self._thread = threading.Thread(target=self._run, name="feed", daemon=True)
                self._thread.start()
                self._check_timeout()

    def _should_run(self) -> bool:
        """Whether the polling thread continues. If not, `_thread` is cleared under the lock, so that the next listener
        starts a new thread."""
        with self._lock:
            if self._listeners or time.monotonic() - self._last_unsubscribed < IDLE_TIMEOUT:
                return True
            self._thread = None
            return False

    def _run(self) -> None:
        """Polls the node and publishes each new state, for as long as there are listeners."""
        version = ""  # the version of the node's state that was last read; with "", the poll returns at once
        state = self.state or ConsoleState()
        while self._should_run():
            # `started` stays infinite for a read that begins without a version. Such a read is slow but rare, and
            # should neither lengthen the pause nor schedule a second read. With an infinite start, it does neither.
            started = math.inf
            retry_delay = 0.0
            try:
                polled = self._poll(version)
                if polled is None:
                    if time.monotonic() >= self._second_read_at:
                        version = ""
                    if self.state is state:
                        continue
                    # Meanwhile _check_timeout published a state with an error, which must now be replaced.
                    state = replace(state, read_at=time.time())
                else:
                    if version:
                        started = time.monotonic()
                    self._second_read_at = started + SECOND_READ_DELAY
                    changes, version = polled
                    state = self._read(state, changes)
            except Exception as error:
                if not isinstance(error, TrunklineError):
                    log.exception("internal error while reading the node's state; trying again")
                state = self._with_error(state, reason_of(error), is_unauthorized=isinstance(error, Unauthorized))
                version = ""
                started = math.inf
                retry_delay = REFUSED_RETRY_DELAY if state.is_unauthorized and self._listeners else RETRY_DELAY
            self._timer.stop()
            self._publish_from_thread(state)
            update_seconds = time.monotonic() - started + self.reader.take_duration()
            pause = self._pacing.pause_after(update_seconds, self._cpu_idle.share())
            self._refresh_requested.wait(max(pause, retry_delay))
            self._refresh_requested.clear()

    def _poll(self, version: str) -> tuple[Changes, str] | None:
        """Waits for a change since that version of the node's state. Returns the change with the new version, or None
        if there was none in time."""
        until_second_read = max(0.0, self._second_read_at - time.monotonic())
        timeout = min(POLL_TIMEOUT, until_second_read)
        self._timer.start_poll(timeout)
        response = self.client.changes(known=version, wait=timeout, rows=False)
        return self._timer.received(response)

    def _check_timeout(self) -> None:
        """Publishes an error as soon as a response is overdue; the HTTP client itself would wait for a minute.

        Schedules its own next run while the polling thread exists.
        """
        if self._timeout_check is not None:
            self._timeout_check.cancel()
        state = self.state or ConsoleState()
        if self._timer.is_overdue and not state.error:
            self._publish(self._with_error(state, Reason("node_silent", url=self.client.url)))
        self._timeout_check = None
        if self._thread is not None:
            self._timeout_check = self._loop.call_later(TIMEOUT_CHECK_INTERVAL, self._check_timeout)

    def _with_error(self, state: ConsoleState, error: Reason, *, is_unauthorized: bool = False) -> ConsoleState:
        return replace(state, error=error, last_response=self._timer.last_response, is_unauthorized=is_unauthorized)

    def _publish_from_thread(self, state: ConsoleState) -> None:
        """Publishes in the event loop's thread and waits until it is done."""
        published = threading.Event()
        self._loop.call_soon_threadsafe(self._publish, state)
        self._loop.call_soon_threadsafe(published.set)
        published.wait(RETRY_DELAY)

    def _read(self, previous_state: ConsoleState, changes: Changes) -> ConsoleState:
        """Reads the new state. The documents are read only if their revision has changed."""
        status = changes.status
        revision = changes.revision
        documents = previous_state.documents
        if not status.ready:
            return replace(previous_state, status=status, read_at=time.time(), error=None, is_unauthorized=False)
        if revision != previous_state.revision or not revision:
            documents = stored_documents(dict(self._sections_of_small_kinds()))
            self.titles = self._timer.received(self.client.titles())
            custom_lines = ConsoleState(documents=documents).of_kind(CustomLine)
            if not self.lines or custom_lines != previous_state.of_kind(CustomLine):
                self.lines.update((line.code, line) for line in self.client.catalogue())
        location_pages = map(self._timer.received, self.client.status_pages(LocationStatus))
        locations = self._locations.of(location_pages)
        return ConsoleState(
            status, locations=tuple(locations), documents=documents, revision=revision, read_at=time.time()
        )

    def _sections_of_small_kinds(self) -> Iterator[tuple[str, Json]]:
        """The section name and the bodies of each of the SMALL_KINDS that the user may read."""
        for kind in SMALL_KINDS:
            with suppress(Forbidden):
                yield SECTION_OF[kind], self._timer.received(self.client.list(kind)).body

    def _publish(self, state: ConsoleState) -> None:
        self.state = state
        self._has_state.set()
        for listener in tuple(self._listeners):
            try:
                listener(state)
            except Exception:
                log.exception("internal error in a page; the other pages are updated")


class ResponseTimer:
    """Notices a node that hangs: such a node keeps its connections open, so no error is raised.

    The thread that sends the requests sets the deadlines; other threads read them.

    `last_response` is the Unix time of the last response.
    """

    def __init__(self) -> None:
        self.last_response = time.time()
        self._deadline = math.inf

    @property
    def is_overdue(self) -> bool:
        """Whether the expected response is late."""
        return time.monotonic() > self._deadline

    def start_poll(self, seconds: float) -> None:
        """Sets the deadline for a long poll that the node may hold for `seconds`."""
        self._deadline = time.monotonic() + seconds + POLL_MARGIN

    def received[T](self, response: T) -> T:
        """Records a response, and sets the deadline for a request that may follow. Returns `response` unchanged."""
        self.last_response = time.time()
        self._deadline = time.monotonic() + READ_TIMEOUT
        return response

    def stop(self) -> None:
        """Removes the deadline, because no request is under way."""
        self._deadline = math.inf
