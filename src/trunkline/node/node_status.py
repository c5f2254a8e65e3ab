"""What a node knows of itself: its documents, answers and problems; and waiting until these change."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence, Set

from trunkline.documents.config import Config, Key
from trunkline.documents.staged import applies_later
from trunkline.errors import NotReady
from trunkline.lines.table import LineTable
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.problems import NOT_PUBLISHED, ROLLOUT, Problems
from trunkline.node.publish_loop import PublishLoop
from trunkline.node.publisher import EngineState, Publisher
from trunkline.node.staged_documents import StagedDocuments
from trunkline.node.store_session import SYSTEM_USER, StoreSession
from trunkline.reasons.reason import Reason, several
from trunkline.store.contract import Edit, Store


class NodeStatus:
    """The part of a Node that describes its state, and lets others wait for changes. Node creates the attributes."""

    place: str
    dns: tuple[tuple[str, int], ...]
    documents: StoreSession
    staged: StagedDocuments
    publisher: Publisher
    problems: Problems
    writing: asyncio.Lock
    _loop: PublishLoop
    _changes: ChangeFeed

    @property
    def config(self) -> Config:
        """The newest documents."""
        return self.documents.config

    @property
    def applied(self) -> Config:
        """The documents that this node may answer with: `config`, unless other nodes have to apply it first."""
        return self.staged.config if self.staged.has_documents else self.config

    @property
    def must_wait(self) -> bool:
        """Other nodes apply changes before this one."""
        return self.staged.first_nodes is not None and applies_later(self.config, self.place)

    @property
    def store(self) -> Store:
        """The open store; raises StoreUnreadable if there is none, or its documents have not been read yet."""
        return self.documents.store

    @property
    def ready(self) -> bool:
        """Whether the engine answers queries."""
        return self._loop.ready

    @property
    def stale(self) -> bool:
        """Whether answers may use outdated documents or health."""
        loop = self._loop
        return loop.ready and (loop.awaits_first_round or not loop.published or self.documents.has_failed)

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)

    @property
    def reason(self) -> Reason:
        """The state of the node: first how it answers, then its problems."""
        problems = self.problems.present
        waits = None if any(one.code == ROLLOUT for one in problems) else self.staged.reason
        found = [self._loop.reason, self.documents.handover, waits, *(problem.reason for problem in problems)]
        return several([one for one in found if one])

    @property
    def failure(self) -> Reason | None:
        """The internal error that prevents this node from publishing its documents, line table or health."""
        problems = (one.reason for one in self.problems.present if one.code == NOT_PUBLISHED)
        return self._loop.failure or next(problems, None)

    @property
    def published(self) -> EngineState:
        """What the engine answers with; raises NotReady before the first publication."""
        if not self._loop.published:
            raise NotReady(self.because)
        return self.publisher.published

    @property
    def table(self) -> LineTable:
        """The line table in use, without custom lines."""
        return self.publisher.table

    @property
    def compiled_config(self) -> Config:
        """The documents that the engine answers with; raises NotReady before the first publication."""
        return self.published.compiled.config

    @property
    def changes(self) -> int:
        """How often documents or answers have changed."""
        return self._changes.count

    def changed_since(self, changes: int) -> Set[Key] | None:
        """The addresses, pools and access domains whose status may have changed since then; None if all may have."""
        return self._changes.since(changes)

    @property
    def asked_at(self) -> tuple[str, int]:
        """The address and port at which this machine can query this node."""
        host, port = self.dns[0]
        return {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(host, host), port

    async def write(self, edits: Sequence[Edit], why: str, by: str = SYSTEM_USER) -> int:
        """Writes documents that need no checks, and returns the revision when `config` has it. Hold `writing`."""
        revision = await self.store.write(edits, by=by, why=why, at=time.time())
        await self.wait_for_revision(revision, published=False)
        return revision

    async def wait_for_revision(self, revision: int, *, published: bool = True, within: float = 30.0) -> bool:
        """Waits until this node has that revision and, if `published`, answers with it.

        Returns False after `within` seconds, or at once if other nodes have to apply the revision first.
        """
        if not published:
            return await self._changes.until(lambda: self.config.revision >= revision, within)
        await self._changes.until(lambda: self.answers_by(revision) or self.staged.keeps_waiting(revision), within)
        return self.answers_by(revision)

    async def wait_until_answered(self, revision: int, within: float) -> bool:
        """Waits until this node answers with that revision, also while other nodes have to apply it first. Returns
        False after `within` seconds."""
        return await self._changes.until(lambda: self.answers_by(revision), within)

    def answers_by(self, revision: int) -> bool:
        """Whether this node answers with that revision. For one that only changes overrides, these are enough."""
        published = self.publisher.compiled.config.revision
        return (self.followed if self.staged.is_urgent(revision) else published) >= revision

    @property
    def followed(self) -> int:
        """The newest revision whose overrides are published. Its other documents may not be published yet."""
        return self._loop.followed

    async def wait_for_documents(self, since: Config, within: float) -> bool:
        """Waits until `applied` is no longer `since`. Returns False after `within` seconds."""
        return await self._changes.until(lambda: self.applied is not since, within)

    async def wait_until_published(self, within: float) -> bool:
        """Waits until the documents that are now in `applied` are published. Returns False after `within` seconds."""
        wanted = self.applied
        return await self._changes.until(lambda: self.publisher.compiled.config is wanted, within)

    async def wait_for_change(self, since: int, within: float) -> bool:
        """Waits until `changes` is no longer `since`. Returns False after `within` seconds."""
        return await self._changes.until(lambda: self.changes != since, within)

    async def notify_change(self, touched: Set[Key] | None = None) -> None:
        """Notifies waiting clients of a change that was not a publication.

        `touched` are the documents whose status may have changed; None if all may have.
        """
        await self._changes.notify(touched)
