"""The changes that users have made, without the writes that nodes make by themselves."""

from collections.abc import Iterator

from trunkline.client.documents import DocumentClient
from trunkline.documents.kind_names import SECTION_OF
lazy from trunkline.results.documents import HistoryEntry

NODE_ITSELF = "trunkline"
"""The author of writes that a node makes by itself, such as the end of a drain."""

PAGE = 100
MAX_PAGES = 10


def recent_writes(client: DocumentClient, changes: int, after: int = 0) -> Iterator[HistoryEntry]:
    """The last writes after that revision, newest first, each with at most this many changes. They are read page by
    page, and only as far as the caller needs them."""
    before = None
    for _ in range(MAX_PAGES):
        writes = client.history(limit=PAGE, before=before, changes=changes)
        yield from (write for write in writes if write.revision > after)
        if len(writes) < PAGE or writes[-1].revision <= after:
            return
        before = writes[-1].revision


def is_by_user(write: HistoryEntry) -> bool:
    """Whether a user has changed the configuration or an override. Tokens and internal objects do not count."""
    return write.by != NODE_ITSELF and any(change.kind in SECTION_OF for change in write.changes)
