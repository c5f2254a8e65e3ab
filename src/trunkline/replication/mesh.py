"""Connects nodes that share documents through etcd: each exchanges health reports directly with every other node."""

from __future__ import annotations

import asyncio
import time
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from trunkline.control.documents.new_problems import check_again
from trunkline.control.internal_documents import create_internal_documents
from trunkline.control.tokens import local_name
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import Conflict, StoreUnreadable, TrunklineError
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.exchange import Exchanges
from trunkline.replication.members import Members
from trunkline.replication.primary import PrimaryNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.same_name import NAME_TAKEN, can_connect, refuses_connections
from trunkline.results.nodes import NodeRole
from trunkline.runtime.supervise import restart_on_error

if TYPE_CHECKING:
    from trunkline.replication.etcd_source import EtcdSource

NOT_COMPACTED = "etcd_not_compacted"

RETRY_DELAY = 5.0
"""Seconds between checks that this node is in the shared documents."""

LOOK_EVERY = 1.0
"""Seconds between looks for the store while it is not open."""


class Mesh:
    """Runs one exchange with each other node. `url` is the URL of this node, `secret` the token for all their APIs."""

    def __init__(self, node: Node, members: Members, url: str, secret: str) -> None:
        self._node = node
        self._members = members
        self._url = url
        self._secret = secret
        members.role = NodeRole.EQUAL

    async def run(self) -> None:
        """Until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(restart_on_error(self._register, "registration of this node"))
            group.create_task(restart_on_error(partial(make_offered_writes, self._node), "writes for other nodes"))
            group.create_task(restart_on_error(partial(report_compaction, self._node), "watch over etcd's history"))
            connect = partial(_connect, self._secret)
            group.create_task(Exchanges(self._node, self._members, self._url, connect).run())

    async def _register(self) -> None:
        """Adds this node to the shared documents, and adds it again if it was removed."""
        is_registered = False
        while True:
            known = self._node.config.nodes.get(self._node.place)
            is_replaced = known is not None and known.url != self._url and is_registered
            if known and is_replaced and await self._has_namesake(known.url):  # each would replace the URL forever
                self._node.problems.report(NAME_TAKEN, Reason(NAME_TAKEN, name=known.name, url=known.url))
            elif self._node.config.revision:
                if known is None:
                    await self._restore_token()
                if known is None or known.url != self._url:
                    joined = known.joined if known else time.time()
                    await self._members.join([ClusterNode(name=self._node.place, url=self._url, joined=joined)])
                is_registered = True
                self._node.problems.clear(NAME_TAKEN)
            await asyncio.sleep(RETRY_DELAY)

    async def _has_namesake(self, url: str) -> bool:
        """Whether the node at that URL has the name of this one. If it cannot be asked, it may have."""
        if not can_connect(self._url, url):
            return True
        try:
            await PrimaryNode(url, self._secret).note(self._members.this())
        except Conflict:
            return True
        except TrunklineError:
            return not await refuses_connections(url)
        return False

    async def _restore_token(self) -> None:
        """The token of this node was revoked if the node was removed while it could not be reached."""
        async with self._node.writing:
            await create_internal_documents(self._node.store, self._secret, local_name(self._node.place))


def _connect(secret: str, url: str) -> PrimaryNode:
    return PrimaryNode(url, secret)


async def make_offered_writes(node: Node) -> None:
    """Makes the writes that nodes far from etcd offer, until cancelled. What does not fit is left to those nodes.

    They do not wait for `node.writing`, but go before the next writes of this node: those are always faster.
    """
    while True:
        with suppress(StoreUnreadable):
            if source := _etcd_of(node):
                asked = await source.next_offer()
                recheck = partial(check_again, node, asked.edits) if asked.rechecked else None
                account: Any = {"by": asked.by, "why": asked.why, "at": asked.at, "token": asked.token}
                with suppress(TrunklineError):
                    await node.store.write(asked.edits, expected=asked.expected, recheck=recheck, **account)
                continue
        await asyncio.sleep(LOOK_EVERY)


async def report_compaction(node: Node) -> None:
    """Reports a problem while etcd keeps history that this node may not remove, until cancelled."""
    while True:
        if source := _etcd_of(node):
            node.problems.note(NOT_COMPACTED, source.shared.compaction.problem)
        await asyncio.sleep(LOOK_EVERY)


def _etcd_of(node: Node) -> EtcdSource | None:
    """None while the store is not open."""
    from trunkline.replication.etcd_source import EtcdSource  # loads an HTTP client, which most nodes do not need

    with suppress(StoreUnreadable):
        if isinstance(node.store, ReplicatedStore) and isinstance(node.store.source, EtcdSource):
            return node.store.source
    return None
