"""What a staged rollout needs to know about the nodes that apply new documents first."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Protocol

from trunkline.documents.config import Config
from trunkline.reasons.reason import Reason


@dataclass(frozen=True, slots=True)
class WaitingRevision:
    """Documents that wait for the first nodes."""

    first: int
    """The revision that began to wait. The later revisions, up to `config.revision`, are urgent: they changed only
    documents such as overrides."""
    config: Config
    since: float
    """When the documents began to wait, on the monotonic clock."""
    skipped: frozenset[str]
    """The first nodes that are not waited for, because they were unreachable before the revision was written."""

    def includes(self, revision: int) -> bool:
        """Whether a node that answers with that revision uses these documents."""
        return self.first <= revision <= self.config.revision


class FirstNodes(Protocol):
    """The nodes that apply new documents first; implemented by replication.rollout.Rollout."""

    def unreachable(self, at: float) -> frozenset[str]:
        """The first nodes that have been unreachable since that time, in seconds since the epoch."""
        ...

    def missed(self, revision: int) -> frozenset[str]:
        """The first nodes that became unreachable before they received that revision, and are still unreachable."""
        ...

    async def announce(self, revision: int) -> None:
        """Informs the other nodes that this first node is about to use a revision.

        If this node fails afterwards, the other nodes must know that it had the revision.
        """
        ...

    def choose(self, waiting: Sequence[WaitingRevision]) -> WaitingRevision | Reason:
        """The newest of these revisions that this node may publish, or the reason why it may publish none."""
        ...
