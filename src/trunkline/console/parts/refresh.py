"""Tasks that read from the node whenever a page requests it. The runs of one task never overlap."""

from collections.abc import Awaitable, Callable, Iterable

from nicegui import background_tasks, context

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.page import PageContext
from trunkline.errors import TrunklineError


class RefreshTask:
    """Runs `work` on each call of `request`. All requests that arrive during a run lead to one more run after it.

    The work runs in the page that created the task, and is not started after that page is closed. If the work raises a
    TrunklineError, the page keeps its content. The layout around the page already shows when the node does not respond.
    """

    def __init__(self, work: Callable[[], Awaitable[None]], version: object = None) -> None:
        self._work = work
        self._version = version
        self._client = context.client
        self._requested = False
        self._running = False

    def request(self) -> None:
        """Starts the work in the background. Must be called in the event loop."""
        self._requested = True
        if not self._running:
            self._running = True
            background_tasks.create(self._run())

    def request_for(self, version: object) -> None:
        """Starts the work if `version` differs from that of the previous call, or if the last run failed.

        `version` is any value that changes when the work must be repeated, such as a revision.
        """
        if version != self._version:
            self._version = version
            self.request()

    async def follow(self, ctx: PageContext) -> None:
        """Does the work before the page is sent, and again after each change of the node."""
        await self.run_once()
        ctx.after_write.append(self.run_once)
        ctx.on_update(lambda state: self.request())

    async def run_once(self) -> None:
        """Does the work once, and returns when it is done."""
        try:
            await self._work()
        except TrunklineError:
            self._version = None  # so that the next `request_for` tries again

    async def _run(self) -> None:
        try:
            while self._requested and not self._client.is_deleted:
                self._requested = False
                with self._client:
                    await self.run_once()
        finally:
            self._running = False


class DocumentUpdates(RefreshTask):
    """Reads certain documents and everything that they use, and calls `show` with a state that contains them.

    `ids` returns the IDs of the documents to read. Call `request` whenever the result of `ids` changes.
    """

    def __init__(
        self, ctx: PageContext, ids: Callable[[], Iterable[DocumentId]], show: Callable[[ConsoleState], None]
    ) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._ids = ids
        self._show = show
        self._shown: ConsoleState | None = None

    async def _read(self) -> None:
        reader = self._ctx.feed.reader
        ids = frozenset(self._ids())
        # The first read bypasses the cache: a cached result can be seconds old, and a draft based on it would conflict.
        if self._shown is None:
            reader.forget_documents(ids)
        state = await self._ctx.call(reader.get_documents, self._ctx.state, ids)
        is_outdated = self._shown is not None and state.read_at < self._shown.read_at
        if state is not self._shown and not is_outdated:
            self._shown = state
            self._show(state)
