"""Brings revocations to the nodes that do not get them from the store, and finds the nodes that still lack one."""

import asyncio
import time
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress

from trunkline.control.tokens import LOCAL
from trunkline.documents.token import Token
from trunkline.errors import Problem, StoreUnreadable
from trunkline.node.node import Node
from trunkline.node.storage.unwritten_changes import Stamp, UnwrittenChange, nonce_of_write
from trunkline.reasons.reason import Reason
from trunkline.replication.members import Members
from trunkline.results.nodes import Member
from trunkline.store.contract import Revision, Write
from trunkline.store.document_codec import document_of

MAX_WRITES = 1000
"""The most writes of tokens that are searched for the revocations that another node lacks."""

CONFIRM_TIMEOUT = 3.0
"""Seconds that a request waits for the other nodes to confirm a revocation."""

POLL_INTERVAL = 0.1
"""Seconds between two checks for these confirmations."""


def revocations_in(writes: Iterable[Write]) -> Iterator[UnwrittenChange]:
    """The revocations in these writes, as changes for a node whose store lacks the writes.

    LOCAL is left out: a promotion only replaces it with another token for the same secret.
    """
    for write in writes:
        for change in write.changes:
            if change.kind != Token.kind or change.key == LOCAL or change.after or not change.before:
                continue
            token = document_of(change.kind, change.key, change.before)
            key = change.kind, change.key
            stamp = Stamp(write.at, nonce_of_write(write.revision, key))
            yield UnwrittenChange(key, None, write.revision - 1, stamp, write.by, write.why, (token,))


async def stored_revocations(node: Node, after: Revision) -> Sequence[UnwrittenChange]:
    """The revocations that the store has after that revision, except of tokens that it has got back."""
    writes: Sequence[Write] = ()
    with suppress(StoreUnreadable):
        writes = await node.store.history(kind=Token.kind, after=after, limit=MAX_WRITES)
    valid_hashes = {token.hash for token in node.stored.tokens.values()}
    return [change for change in revocations_in(writes) if change.token and change.token.hash not in valid_hashes]


async def confirm_revocation(members: Members, names: Collection[str]) -> tuple[Problem, ...]:
    """Waits until the other nodes refuse these tokens, which this node has just revoked.

    Returns warnings if the store lacks the revocation, and for the nodes that do not confirm it in time.
    """
    node = members.node
    is_unwritten = any((Token.kind, name) in node.storage.documents.unwritten.by_key for name in names)
    revision = node.stored.revision

    def has_confirmed(member: Member) -> bool:
        has_write = not is_unwritten and member.revision >= revision
        return has_write or set(names).issubset(member.revoked_tokens)

    give_up_at = time.monotonic() + CONFIRM_TIMEOUT
    while True:
        unconfirmed = [member for member in members.others() if not has_confirmed(member)]
        if time.monotonic() > give_up_at or not any(member.reachable for member in unconfirmed):
            break
        node.send_status()  # the responses have the statuses of the others
        await asyncio.sleep(POLL_INTERVAL)
    reasons = [Reason("revocation_not_stored")] if is_unwritten else []
    if unconfirmed:
        reasons.append(Reason("revocation_unconfirmed", nodes=tuple(sorted(member.name for member in unconfirmed))))
    return tuple(Problem("", "", reason) for reason in reasons)
