"""Removes the former values of keys from etcd, which keeps them until its history is compacted.

Current versions of etcd let only the role root compact the history. If the node logs in as another user, etcd must be
configured to compact automatically.
"""

import math
import time
from collections.abc import Callable

from trunkline.reasons.reason import Reason
from trunkline.replication.etcd.client import COMPACTED, EtcdClient, EtcdRefusal

MAX_AUTOMATIC_INTERVAL = 3 * 3600.0
"""The longest expected time in seconds between two automatic compactions of etcd. Our manual recommends one hour."""


class Compaction:
    """Compacts one etcd cluster, and notices if that fails. `key` is any key that this node may read; it is used to
    test whether a revision still exists."""

    def __init__(self, etcd: EtcdClient, key: str, clock: Callable[[], float] = time.monotonic) -> None:
        self._etcd = etcd
        self._key = key
        self._clock = clock
        self._refusal: Reason | None = None
        self._target_revision = 0
        """The etcd revision before which history is not needed."""
        self._marker_revision = 0
        """An old etcd revision that the refused compaction would have removed. Once it is gone, etcd has compacted by
        itself."""
        self._compacted_by_etcd = -math.inf
        """When this node last found that etcd had compacted by itself."""

    @property
    def is_pending(self) -> bool:
        """Whether etcd still has history that this node was not allowed to remove."""
        return self._refusal is not None

    @property
    def problem(self) -> Reason | None:
        """Why etcd's database keeps growing; None if it does not."""
        compacts_by_itself = self._clock() - self._compacted_by_etcd < MAX_AUTOMATIC_INTERVAL
        return None if compacts_by_itself else self._refusal

    async def compact(self, revision: int, earlier: int) -> None:
        """Removes the history before an etcd revision. Raises Unreachable.

        `earlier` is any etcd revision before `revision`. If etcd refuses the compaction, `earlier` serves as a marker:
        when it is gone, etcd has compacted by itself.
        """
        if not self.is_pending:
            self._marker_revision = earlier
        self._target_revision = revision
        await self._attempt()

    async def repeat(self) -> None:
        """Tries a refused compaction again. Raises Unreachable."""
        if self.is_pending:
            await self._attempt()

    async def _attempt(self) -> None:
        try:
            await self._etcd.compact(self._target_revision)
        except EtcdRefusal as refusal:
            if refusal.code != COMPACTED:  # COMPACTED means that another node was faster
                await self._note_refusal(refusal)
                return
        self._refusal = None

    async def _note_refusal(self, refusal: EtcdRefusal) -> None:
        if await self._etcd.has_revision(self._key, self._marker_revision):
            self._refusal = Reason("etcd_not_compacted", error=refusal.problem)
        else:
            self._compacted_by_etcd = self._clock()
            self._refusal = None
