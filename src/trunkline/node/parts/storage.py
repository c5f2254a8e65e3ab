"""The part of a node that has its documents."""

from collections.abc import Awaitable, Callable

from trunkline.documents.config import Config
from trunkline.node.parts.common import Common
from trunkline.node.storage.documents_file import DOCUMENTS, DocumentsFile
from trunkline.node.storage.staged_documents import StagedDocuments
from trunkline.node.storage.store_session import Follower, StoreSession
from trunkline.node.storage.unwritten_file import UNWRITTEN, UnwrittenFile
from trunkline.node.storage.write_lock import WriteLock
from trunkline.store.contract import Store


class Storage:
    """Reads and writes the store. For `follower`, see `StoreSession`."""

    def __init__(
        self, common: Common, open_store: Callable[[], Awaitable[Store]], follower: Callable[[], Follower]
    ) -> None:
        documents_file = DocumentsFile(common.state_folder / DOCUMENTS, common.problems)
        unwritten_file = UnwrittenFile(common.state_folder / UNWRITTEN)
        self.documents = StoreSession(
            open_store, documents_file, unwritten_file, common.problems, follower, common.cluster
        )
        """The store and its newest documents."""
        self.writing = WriteLock(common.problems)
        """Hold this lock to write documents."""
        self.staged = StagedDocuments(common.place, lambda: common.cluster().first_nodes)
        """The documents that this node may answer with during a staged rollout."""

    def config(self) -> Config:
        """The newest documents in the store."""
        return self.documents.config
