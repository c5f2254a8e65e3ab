"""Which of several nodes makes the writes, and how another node takes over."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from functools import partial

from trunkline.documents.node_documents import NO_SKIP, ClusterNode, Promotion, SerialSkip
from trunkline.errors import Conflict, NotReady, StoreUnreadable, TrunklineError, Unauthorized
from trunkline.reasons.reason import Reason
from trunkline.replication.history import older_source, promotions
from trunkline.replication.remote_node import ROLE_TIMEOUT, RemoteNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.same_name import may_replace
from trunkline.replication.source import digest_of
from trunkline.replication.unreplicated import give_up_own_writes, save_own_objects
from trunkline.results.nodes import NodeRole
from trunkline.runtime.audit import audited
from trunkline.runtime.logs import log
from trunkline.store.contract import Contents, Revision
from trunkline.store.document_codec import edit_of

CONFIRMATION_DELAY = 5.0
"""Seconds that writes wait after the start of a primary, so that it can learn whether another node was promoted."""

HANDOVER_TIMEOUT = 10.0
"""Seconds that a planned switch waits for the new primary."""

POLL_INTERVAL = 0.02
"""Seconds between requests that ask the new primary whether it has all writes."""


@dataclass(frozen=True, slots=True)
class Position:
    """The role of a node, and the primary's URL. `url` is empty if this node is the primary or the URL is not known."""

    role: NodeRole
    url: str = ""


def position_of(node: str, follow: str, promotion: Promotion | None) -> Position:
    """The position of the node named `node`, according to the last promotion.

    `follow` is the URL in `serve --follow`, or empty. Before the first promotion, a node with such a URL is a replica,
    and a node without one is the primary.
    """
    if promotion is None:
        return Position(NodeRole.REPLICA, follow) if follow else Position(NodeRole.PRIMARY)
    if promotion.node == node:
        return Position(NodeRole.PRIMARY)
    return Position(NodeRole.REPLICA, promotion.url or follow)


class NodeRoles:
    """What this node knows about which node is the primary.

    primary ─── another node was promoted ──► replica ─── the last write names this node ──► taking over
       ▲                                         ▲                                                │
       │                                         └─── the former primary continues ───────────────┤
       └───────────── the former primary agrees ──────────────────────────────────────────────────┘

    The newest Promotion document names the primary, for all nodes. A planned switch is a write of this document: it is
    the last write of the former primary, and the new primary makes all later writes.
    """

    primary: RemoteNode
    """The node that is followed."""

    def __init__(self, store: ReplicatedStore, node: str, follow: str, connect: Callable[[str], RemoteNode]) -> None:
        """`node` is the name of this node. `follow` is the URL in `serve --follow`, or empty. `connect` creates a
        client for the node at a URL."""
        self.store = store
        store.local_copy.save_own_objects = partial(save_own_objects, store)
        self.node = node
        self.follow = follow
        self.node_at = connect
        self.promotion: Promotion | None = None
        self.position = Position(NodeRole.PRIMARY)
        """The role of this node, and the URL of the primary if that is another node."""
        self.moved = asyncio.Event()
        """When `position` changes, this event is set and replaced with a new event."""
        self.newer: Revision = 0
        """If this node is the primary and other nodes have newer documents: their highest revision. Otherwise 0."""
        self._ahead: dict[str, Revision] = {}
        """The revisions of the nodes with newer documents. A node's entry stays while it cannot be reached."""
        self._successor: Promotion | None = None
        """The promotion of a new primary that cannot be followed yet, because it may still lack the last writes."""
        self._released: Promotion | None = None
        """The promotion that this node has agreed to, when the new primary asked whether it may take over."""
        self._confirming: asyncio.Task[None] | None = None

    @property
    def is_primary(self) -> bool:
        """Whether this node makes the writes."""
        return self.position.role is NodeRole.PRIMARY

    async def start(self) -> None:
        """Reads this node's role from the store, and begins to follow the primary if that is another node."""
        contents = await self.store.read(Promotion.kind, ClusterNode.kind)
        self._set_role(_promotion_in(contents), _later_url_of_primary(contents))
        entries = [stored for stored in contents.documents if stored.kind == ClusterNode.kind]
        urls = {entry.key: str(entry.body.get("url", "")) for entry in entries}
        if self.is_primary and len(urls) > 1:
            self.store.writable.clear()
            self._confirming = asyncio.create_task(self._confirm(urls))
        await self.store.start()

    async def _confirm(self, urls: Mapping[str, str]) -> None:
        """Asks the other nodes whether they have newer documents. Writes begin CONFIRMATION_DELAY later, even if some
        nodes are silent.

        Without this check, a primary that was restored from a backup would at once make writes that conflict with the
        history of the other nodes.
        """
        try:
            others = {name: self.node_at(url) for name, url in urls.items() if url and name != self.node}
            await self.compare(others)
            await asyncio.sleep(CONFIRMATION_DELAY)
        except Exception:
            log.exception("internal error while querying other nodes for a newer configuration")
        self.store.writable.set()

    def confirm(self) -> None:
        """Lets writes begin, because all reachable nodes have been queried."""
        if self._confirming and not self._confirming.done():
            self._confirming.cancel()
            self.store.writable.set()

    async def _end_confirming(self) -> None:
        if self._confirming:
            self._confirming.cancel()
            await asyncio.wait({self._confirming})

    async def close(self) -> None:
        """Ends all tasks. Waiting writes are woken, and then fail because the store is closed."""
        await self._end_confirming()
        self.store.writable.set()

    def _set_role(self, promotion: Promotion | None, new_url: str = "") -> None:
        """Changes to the role that follows from a promotion. `new_url` is where the primary has moved since."""
        self.promotion = promotion
        self.position = position_of(self.node, self.follow, promotion)
        if new_url and not self.is_primary:
            self.position = Position(NodeRole.REPLICA, new_url)
        self.store.refusal = None
        self.newer = 0
        if self.position.url:
            self.primary = self.node_at(self.position.url)
            self.primary.diff_base = self.store.local
        elif promotion and not self.is_primary:
            self.store.refusal = Reason("primary_url_unknown", name=promotion.node)
        self.store.follow(self.primary if self.position.url else None)
        former_event = self.moved
        self.moved = asyncio.Event()
        former_event.set()

    # Promotions

    async def promote(self, promotion: Promotion) -> Revision:
        """Writes the document that names the new primary."""
        async with self._changing():
            return await self._write_promotion(promotion)

    async def hand_over(self, promotion: Promotion, fallback: Promotion | None) -> Revision:
        """Makes another node the primary.

        The promotion is the last write of this node; later writes wait until the other node has taken over.

        Raises Conflict if the other node does not take over in time. In that case, this node first writes `fallback`, a
        promotion that makes it the primary again. If `fallback` is None, the other node may still take over at any
        later time.
        """
        async with self._changing():
            revision = await self._write_promotion(promotion)
            if await self._wait_for_successor(promotion):
                return revision
            if fallback and self._released != promotion:
                await self._write_promotion(fallback)
                raise Conflict(
                    Reason("successor_late", name=promotion.node, seconds=HANDOVER_TIMEOUT, primary=self.node)
                )
        raise Conflict(Reason("successor_lost", name=promotion.node, primary=self.node))

    def release(self, promotion: Promotion) -> None:
        """Agrees that the new primary takes over. From now on, this node does not write its fallback."""
        if promotion == self.promotion:
            self._released = promotion

    async def learn(self, promotion: Promotion) -> None:
        """Applies a promotion that another node reported. Ignores it if a newer promotion is known."""
        if promotion.node == self.node or not promotion.replaces(self.promotion):
            return  # a promotion of this node only counts once this node has copied it, with all writes before it
        log.warning(f"{promotion.node} was made the primary")
        if not position_of(self.node, self.follow, promotion).url:  # the new primary cannot be followed
            await self.promote(promotion)  # stores the promotion here, so that a restart does not forget it
            return
        async with self.store.not_following():
            self._set_role(promotion)  # the promotion itself arrives with the primary's writes
            self._successor = promotion
            with suppress(TrunklineError):  # `copy_next` tries again
                await give_up_own_writes(self.store, self.primary)
        self.store.writable.set()

    @asynccontextmanager
    async def _changing(self) -> AsyncIterator[None]:
        """Makes writes wait, and copies nothing, while the role changes."""
        await self._end_confirming()  # otherwise `_confirm` might let writes begin during the change
        try:
            async with self.store.not_following():
                self.store.writable.clear()
                yield
        finally:
            self.store.writable.set()

    async def _write_promotion(self, promotion: Promotion) -> Revision:
        former_promotion = self.promotion
        reason = f"{promotion.node} is the primary"
        self._set_role(promotion)
        try:
            await self.store.local_copy.save()
            edits = [edit_of(promotion), edit_of(await self._serial_skip(promotion))]
            revision = await self.store.local.write(edits, by=promotion.node, why=reason, at=promotion.at)
        except StoreUnreadable:
            self._set_role(former_promotion)
            raise
        with audited() as entry:
            entry.user = entry.user or promotion.node
            entry.revision = revision
            entry.name_objects([(edit.kind, edit.key) for edit in edits])
        self._ahead.clear()  # with the promotion, an operator has decided whose documents count
        return revision

    async def _serial_skip(self, promotion: Promotion) -> SerialSkip:
        """The SerialSkip to write together with a promotion.

        The SOA serials are increased if the former primary did not hand over. It may then have made writes that this
        node lacks, and so have used the next serials for other records.
        """
        stored = (await self.store.read(SerialSkip.kind)).documents
        skip = SerialSkip.model_validate(stored[0].body) if stored else NO_SKIP
        is_handed_over = promotion.node != self.node
        if is_handed_over:
            return skip.model_copy(update={"term": promotion.term})
        return skip.raised(promotion.term)

    async def _wait_for_successor(self, promotion: Promotion) -> bool:
        """Waits until the new primary has copied all writes, for at most HANDOVER_TIMEOUT. Returns whether it has."""
        deadline = time.monotonic() + HANDOVER_TIMEOUT
        while self.position.url and time.monotonic() < deadline:
            with suppress(TrunklineError):  # the copying of writes starts after this wait, and reports the error
                if await self.primary.exchange_promotion(promotion) == promotion:
                    return True
            await asyncio.sleep(POLL_INTERVAL)
        return False

    # Following the primary

    async def follow_at(self, url: str, instead_of: Position) -> None:
        """Follows the same primary at its new URL, unless this node's position has changed meanwhile."""
        async with self.store.not_following():
            if self.position == instead_of:
                self._set_role(self.promotion, url)

    async def copy_next(self) -> None:
        """Copies the next writes of the primary. If the last writes contained a promotion, first changes the role."""
        await self._take_promotion()
        if self._successor:
            await self._wait_for_successor(self._successor)
            self._successor = None
        if not self.position.url:  # this node became the primary, or does not know the primary's URL
            return
        local_copy = self.store.local_copy
        try:
            await local_copy.copy_next(self.primary)
        except Conflict:
            if not (await give_up_own_writes(self.store, self.primary) or await self._copy_missed_promotion()):
                raise
        except Unauthorized:  # the token may be revoked, or the other node may have a new store that knows no tokens
            primary_revision = await self.primary.public_revision()
            if primary_revision is not None and primary_revision < local_copy.revision:
                raise older_source(primary_revision, local_copy.revision) from None
            raise Unauthorized(Reason("follow_token_refused")) from None

    async def _copy_missed_promotion(self) -> bool:
        """Copies all documents if they have a promotion that this node's lack, although no history shows it any more.
        Returns whether it did so."""
        stored = _promotion_in(await self.store.read(Promotion.kind))
        announced = await self.primary.exchange_promotion(None)
        if not (announced and announced.replaces(stored)):
            return False
        copy = await self.primary.copy()
        if _promotion_in(copy.contents) != announced:  # the new primary has not written it yet
            return False
        if not await give_up_own_writes(self.store, self.primary):  # it may have been written only a moment ago
            await self.store.local_copy.replace(copy)
        return True

    async def _take_promotion(self) -> None:
        """Applies the promotion in the copied documents, if it is new."""
        promotion = _promotion_in(await self.store.read(Promotion.kind))
        if promotion and promotion.replaces(self.promotion):
            new_url = _later_url_of_primary(await self.store.read(Promotion.kind, ClusterNode.kind))
            if promotion.node == self.node and self.position.url:
                promotion = await self._confirmed_by_former(promotion)
                new_url = ""
            self._set_role(promotion, new_url)
            self._successor = promotion

    async def _confirmed_by_former(self, promotion: Promotion) -> Promotion:
        """Asks the former primary whether this node may take over, and returns the promotion that counts.

        If this node asks too late, the former primary has resumed its role, and the result is that node's promotion.
        Writes wait until the response arrives, because the former primary would only send them back to this node.
        """
        self.store.writable.clear()
        try:
            confirmed = await self.primary.take_over(promotion)
        finally:
            self.store.writable.set()
        if confirmed is None or promotion.replaces(confirmed):
            raise NotReady(Reason("promotion_unconfirmed", name=self.primary.name))
        return confirmed

    # Newer documents at other nodes, as after an old backup was restored at the primary

    async def compare(self, others: Mapping[str, RemoteNode]) -> None:
        """Asks the other nodes, given by name, for their revisions. While any of them is ahead, this primary refuses
        writes."""
        if self.is_primary:
            await asyncio.gather(*(self._ask_revision(name, other) for name, other in others.items()))
        if self.is_primary:  # the role may have changed during the requests
            own_revision = await self.store.revision()
            revisions_ahead = {name: revision for name, revision in self._ahead.items() if revision > own_revision}
            self.newer = max(revisions_ahead.values(), default=0)
            reason = Reason(
                "primary_is_older", nodes=tuple(sorted(revisions_ahead)), newest=self.newer, revision=own_revision
            )
            self.store.refusal = reason if revisions_ahead else None

    async def _ask_revision(self, name: str, other: RemoteNode) -> None:
        with suppress(TrunklineError, TimeoutError):
            async with asyncio.timeout(ROLE_TIMEOUT):
                self._ahead[name] = await self._revision_ahead(other)

    async def _revision_ahead(self, other: RemoteNode) -> Revision:
        """The revision of another node if that node is ahead of this node; otherwise 0.

        A node that has missed the last promotion does not count as ahead, because it is about to give up its extra
        writes.
        """
        revision = await other.revision()
        if revision <= await self.store.revision():
            return 0
        if self.promotion and self.promotion.replaces(await other.exchange_promotion(None)):
            return 0
        try:  # it may have only heard of a recent promotion
            for write in (await promotions(self.store))[-1:]:
                await other.require_write(write.revision, digest_of(write))
        except Conflict:
            return 0
        return revision


def _promotion_in(contents: Contents) -> Promotion | None:
    """The promotion in these documents, if there is one."""
    bodies = (stored.body for stored in contents.documents if stored.kind == Promotion.kind)
    return next(map(Promotion.model_validate, bodies), None)


def _later_url_of_primary(contents: Contents) -> str:
    """The URL that the promoted node has stored after its promotion; empty if it has not moved."""
    promotion = _promotion_in(contents)
    if promotion is None:
        return ""
    documents = {(stored.kind, stored.key): stored for stored in contents.documents}
    entry = documents.get((ClusterNode.kind, promotion.node))
    if entry is None or entry.revision < documents[Promotion.kind, promotion.name].revision:
        return ""
    url = str(entry.body.get("url", ""))
    return url if may_replace(promotion.url, url) else ""
