"""What a node passes on to the others while the store fails, and takes from them."""

from __future__ import annotations

from collections.abc import Iterable

from trunkline.node.node import Node
from trunkline.node.sent_changes import SentChange, as_sent, read_changes
from trunkline.replication.revocations import stored_revocations
from trunkline.store.contract import Revision


async def changes_to_send(node: Node, after: Revision | None = None) -> tuple[SentChange, ...]:
    """All shared changes that this node has, also those from other nodes.

    `after` is the revision of a node that cannot follow the store. It also gets the revocations that are stored.
    """
    stored = () if after is None else await stored_revocations(node, after)
    return tuple(map(as_sent, (*stored, *node.documents.unwritten.shared)))


async def take_changes(node: Node, messages: Iterable[SentChange]) -> None:
    """Applies the changes of another node. That node has checked the rights of their authors."""
    await node.documents.take_unwritten(read_changes(messages))
