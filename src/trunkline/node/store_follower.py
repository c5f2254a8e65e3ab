"""What a node does when its store opens, has new documents, or is about to close."""

import asyncio
from collections.abc import Sequence

from trunkline.documents.staged import applies_later
from trunkline.errors import NotFound, StoreUnreadable
from trunkline.node.loops.loop import Trigger
from trunkline.node.loops.runner import LoopRunner
from trunkline.node.parts.answers import Answers
from trunkline.node.parts.common import Common
from trunkline.node.parts.storage import Storage
from trunkline.node.parts.traffic import Traffic
from trunkline.node.parts.watches import Watches
from trunkline.node.storage.store_session import StoreTask, config_reusing
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.store.contract import Store


class StoreFollower:
    """The `Follower` of a node's store session."""

    def __init__(
        self,
        common: Common,
        storage: Storage,
        traffic: Traffic,
        answers: Answers,
        watches: Watches,
        loops: LoopRunner,
        tasks: Sequence[StoreTask],
    ) -> None:
        self.tasks = tasks
        self.saved_at_close = False
        """Whether the state was saved when the store closed, and so need not be saved again when the process ends."""
        self._documents = storage.documents
        self._staged = storage.staged
        self._publishing = answers.publishing
        self._restart_state = answers.restart_state
        self._recorder = traffic.recorder
        self._loops = loops
        self._serials = watches.serials
        self._changes = common.change_feed
        self._node = common.place
        self._opened_store: Store | None = None
        """The store as soon as it is open. `documents.store` has it only after the documents are read."""

    @property
    def needs_store(self) -> bool:
        """Whether this process must not start without the store, because an old process still answers."""
        return self._publishing.needs_store

    def can_answer_without_documents(self) -> bool:
        """Begins to answer from the last snapshot, without health checks. Returns False if there is no snapshot."""
        return self._publishing.answer_from_disk()

    async def store_opened(self, store: Store) -> None:
        """Answers from the saved snapshot while the documents are being read, unless the store has newer documents."""
        self.saved_at_close = False
        self._opened_store = store
        revision = await store.revision()
        saved = self._restart_state.file.state
        if saved and saved.revision > revision:
            self._serials.lacks_writes = True
        asks_first = saved and saved.asks_first and not self.needs_store
        if self._restart_state.is_snapshot_usable(revision) and not asks_first:
            self._publishing.answer_from_disk()
        if not self._publishing.ready:
            self._publishing.reason = Reason("store_being_read")

    async def documents_changed(self) -> None:
        """Passes the newest documents on to the staged rollout, the loops and the publisher."""
        if not self._staged.has_documents and applies_later(self._documents.config, self._node):
            await self._restore_answered_documents()
        await self._staged.announce(self._documents.config)
        self._staged.take(self._documents.config, self._documents.written)
        if not self._staged.has_documents:
            self._publishing.answer_from_disk()
        await self._changes.notify()
        self._serials.note_documents(self._documents.config)
        self._loops.wake(Trigger.DOCUMENTS)
        self._publishing.wake()

    async def before_close(self) -> None:
        """Publishes and saves all acknowledged writes, so that the next start can answer with them at once."""
        await self._publishing.finish()
        if self._publishing.published:
            self._restart_state.file.due.set()  # save even if no answer has changed, to get the latest check results
        await self._restart_state.file.flush(always=True)
        await self._recorder.save(always=True)
        self.saved_at_close = True
        self._publishing.status_changed.set()

    async def _restore_answered_documents(self) -> None:
        """Reads the documents that the last process answered from. In a staged rollout, this node keeps using them
        while newer documents wait for other nodes."""
        state = self._restart_state.file.state
        store = self._opened_store
        if not (state and store and 0 < state.revision <= self._documents.config.revision):
            return
        try:
            contents = await store.read_at(state.revision)
        except (NotFound, StoreUnreadable) as error:
            log.warning(f"the configuration of revision {state.revision} cannot be read: {error}")
            return
        self._staged.begin(await asyncio.to_thread(config_reusing, contents, self._documents.config))
