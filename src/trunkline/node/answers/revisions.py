"""Lets writers wait until their revision has arrived at this node, and until the engine answers from it."""

from dataclasses import dataclass

from trunkline.documents.config import Config
from trunkline.node.answers.publish_loop import PublishLoop
from trunkline.node.answers.publisher import Publisher
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.storage.staged_documents import StagedDocuments
from trunkline.node.storage.store_session import StoreSession


@dataclass
class Revisions:
    """Follows a revision from the store, through the staged rollout, to the engine."""

    documents: StoreSession
    staged: StagedDocuments
    publisher: Publisher
    publishing: PublishLoop
    changes: ChangeFeed

    async def wait_for(self, revision: int, *, published: bool = True, within: float = 30.0) -> bool:
        """Waits until this node has that revision and, if `published`, answers with it.

        Returns False after `within` seconds, or at once if other nodes have to apply the revision first.
        """
        if not published:
            return await self.changes.until(lambda: self.documents.config.revision >= revision, within)
        await self.changes.until(lambda: self.answers_by(revision) or self.staged.keeps_waiting(revision), within)
        return self.answers_by(revision)

    async def wait_until_answered(self, revision: int, within: float) -> bool:
        """Waits until this node answers from that revision. Unlike `wait_for`, it keeps waiting while other
        nodes have to apply the revision first. Returns False after `within` seconds."""
        return await self.changes.until(lambda: self.answers_by(revision), within)

    def answers_by(self, revision: int) -> bool:
        """Whether this node answers from that revision. For a revision that changes only overrides, it is enough that
        the overrides are published."""
        if self.staged.is_urgent(revision):
            return self.publishing.followed >= revision
        return self.publisher.compiled.config.revision >= revision

    async def wait_until_published(self, config: Config, within: float) -> bool:
        """Waits until these documents are published. Returns False after `within` seconds."""
        return await self.changes.until(lambda: self.publisher.compiled.config is config, within)
