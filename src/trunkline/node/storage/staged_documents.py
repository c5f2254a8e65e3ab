"""Staged rollout: selects the documents that this node may answer with.

newest documents ──► wait for the first nodes ──► `config` ──► PublishLoop
overrides, and what nodes write themselves ──────────┘

The nodes in `settings.rollout.first`, called the first nodes, apply new documents first. All other nodes keep the
earlier documents until the first nodes answer correctly. Overrides take effect at once on all nodes.
"""

import time
from collections import deque
from collections.abc import Callable, Collection
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.config import Config, Key, differences
from trunkline.documents.staged import applies_later, delayed, is_staged, must_wait, staged_changes, with_urgent_changes
from trunkline.node.first_nodes import FirstNodes, WaitingRevision
from trunkline.reasons.reason import Reason, several
from trunkline.runtime.logs import log

MAX_WAITING = 16
"""The maximum number of revisions that wait. Keeping only the newest revision is not enough, because the first nodes
may still answer from an earlier one."""

MAX_URGENT_REVISIONS = 1000
"""The maximum number of urgent revisions that are remembered. A revision is urgent if it changes only documents that
never wait for the first nodes, such as overrides."""


class _WaitingTable(NamedTuple):
    """A line table that waits for the first nodes. `since` is when it began to wait, on the monotonic clock."""

    since: float
    reason: Reason


class StagedDocuments:
    """`config` holds the documents that this node may answer with; `has_documents` is False before there are any.

    Use it only in the event loop's thread.
    """

    def __init__(
        self, node: str, first_nodes: Callable[[], FirstNodes | None], clock: Callable[[], float] = time.monotonic
    ) -> None:
        self.config = Config()
        self.has_documents = False
        self._reason: Reason | None = None
        self._table: _WaitingTable | None = None
        self._first_nodes = first_nodes
        self._node = node
        self._clock = clock
        self._newest = Config()
        self._waiting: deque[WaitingRevision] = deque(maxlen=MAX_WAITING)
        self._waits_since = 0.0
        self._urgent: deque[int] = deque(maxlen=MAX_URGENT_REVISIONS)

    @property
    def first_nodes(self) -> FirstNodes | None:
        """The nodes that apply new documents first; None if this node never waits for others."""
        return self._first_nodes()

    @property
    def waits(self) -> bool:
        """Whether newer documents wait."""
        return bool(self._waiting)

    @property
    def reason(self) -> Reason | None:
        """Why newer documents or a line table wait; None if nothing waits."""
        return _joined(self._reason, self._table.reason if self._table else None)

    @property
    def reason_with_remedy(self) -> Reason | None:
        """Why newer documents or a line table wait, with a remedy for operators."""
        of_revision = Reason("revision_held", cause=self._reason) if self._reason else None
        of_table = Reason("table_held", cause=self._table.reason) if self._table else None
        return _joined(of_revision, of_table)

    @property
    def is_newest_late(self) -> bool:
        """Whether the newest revision or the line table has waited for longer than `settings.rollout.wait`."""
        return (self.waits and self._has_waited_too_long(self._waiting[-1].since)) or self._is_table_late

    @property
    def is_late(self) -> bool:
        """Whether the rollout has made no progress for longer than `settings.rollout.wait`.

        Either documents wait and no new revision was applied in that time, or the line table has waited that long.
        """
        return (self.waits and self._has_waited_too_long(self._waits_since)) or self._is_table_late

    def note_table(self, reason: Reason | None, *, is_new: bool) -> None:
        """Records why the last selected line table waits. `reason` is None if the table does not wait.

        `is_new` says that the table differs from the table of the last call.
        """
        since = self._table.since if self._table and not is_new else self._clock()
        self._table = _WaitingTable(since, reason) if reason else None

    def begin(self, config: Config) -> None:
        """Begins with the documents that an earlier process answered with."""
        self.config = config
        self.has_documents = True

    async def announce(self, newest: Config) -> None:
        """Announces staged changes to the other nodes, if this node is a first node. Called before `take`."""
        is_first = self._node in newest.settings.rollout.first and self.has_documents
        if self.first_nodes and is_first and staged_changes(self._newest, newest):
            await self.first_nodes.announce(newest.revision)

    def take(self, newest: Config, written: float = 0.0) -> None:
        """Called with the newest documents: applies them, or lets them wait.

        `written` is when they were written, in seconds since the epoch; 0 if unknown.
        """
        former = self._newest
        self._newest = newest
        is_urgent = self._note_urgent(former, newest)
        if not self._must_wait(newest):
            self._adopt(newest)
            return
        if is_urgent and self._waiting:
            self._waiting.append(replace(self._waiting.pop(), config=newest))
        else:
            self._wait(newest, written)
        if self.has_documents:
            self.config = with_urgent_changes(self.config, newest)
        self.review()

    def review(self) -> bool:
        """Checks the first nodes again. Returns whether `config` is newer now."""
        if not self._waiting or self.first_nodes is None:
            return False
        if not self.has_documents:  # without earlier documents, do not wait for unreachable nodes
            self._waiting.append(replace(self._waiting.pop(), skipped=self.first_nodes.unreachable(time.time())))
        self._waiting = deque(map(self._without_missing, self._waiting), MAX_WAITING)
        chosen = self.first_nodes.choose(tuple(self._waiting))
        if isinstance(chosen, Reason):
            self._reason = chosen
            return False
        while self._waiting.popleft() is not chosen:  # drops the chosen revision and all earlier ones
            pass
        if self._waiting:
            self.begin(with_urgent_changes(chosen.config, self._newest))
            self._waits_since = self._clock()
        else:
            self._adopt(self._newest)
        return True

    def is_urgent(self, revision: int) -> bool:
        """Whether that revision changed nothing that has to wait."""
        return revision in self._urgent

    def followed_by(self, config: Config) -> int:
        """The newest revision whose overrides are included in `config`.

        Overrides never wait, so `self.config` always has the overrides of the newest revision that this node knows.
        """
        return self._newest.revision if config is self.config else config.revision

    def keeps_waiting(self, revision: int) -> bool:
        """Whether this node has that revision but may not publish it yet."""
        return self.waits and self.config.revision < revision <= self._newest.revision and not self.is_urgent(revision)

    def delayed(self, keys: Collection[Key]) -> set[Key]:
        """Among `keys`, the active members and last available addresses that this node must not write yet.

        This node would derive them from old documents, while other nodes already use the newest documents.
        """
        return delayed(keys, self.config, self._newest) if self.waits else set()

    def _must_wait(self, newest: Config) -> bool:
        if self.first_nodes is None:
            return False
        return must_wait(self.config, newest, self._node) if self.has_documents else applies_later(newest, self._node)

    def _note_urgent(self, former: Config, newest: Config) -> bool:
        if not newest.settings.rollout.first or not former.revision:
            return False
        is_urgent = not any(is_staged(kind) for kind, _ in differences(former, newest))
        if is_urgent:
            self._urgent.append(newest.revision)
        return is_urgent

    def _wait(self, newest: Config, written: float) -> None:
        now = self._clock()
        if not self._waiting:
            self._waits_since = now
        skipped = self.first_nodes.unreachable(written) if self.first_nodes else frozenset()
        waiting = WaitingRevision(newest.revision, newest, now, skipped=frozenset())
        self._waiting.append(self._skipping(waiting, skipped))

    def _without_missing(self, revision: WaitingRevision) -> WaitingRevision:
        """A copy of `revision` whose `skipped` also has the first nodes that missed the revision.

        This is repeated at each review, because it takes a while to notice that a node is unreachable.
        """
        missed = self.first_nodes.missed(revision.first) if self.first_nodes else frozenset()
        return self._skipping(revision, missed)

    def _skipping(self, revision: WaitingRevision, names: frozenset[str]) -> WaitingRevision:
        if names <= revision.skipped:
            return revision
        missing = ", ".join(sorted(names - revision.skipped))
        log.warning(f"revision {revision.first} does not wait for {missing}: it was unreachable before")
        return replace(revision, skipped=revision.skipped | names)

    def _adopt(self, newest: Config) -> None:
        self.config = newest
        self.has_documents = True
        self._reason = None
        self._waiting.clear()

    @property
    def _is_table_late(self) -> bool:
        return self._table is not None and self._has_waited_too_long(self._table.since)

    def _has_waited_too_long(self, since: float) -> bool:
        return self._clock() - since >= self._newest.settings.rollout.wait


def _joined(*reasons: Reason | None) -> Reason | None:
    existing_reasons = [reason for reason in reasons if reason]
    return several(existing_reasons) if existing_reasons else None
