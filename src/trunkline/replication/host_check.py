"""The part of a first node's check that holds a rollout back while a new host has no IP address."""

import asyncio
from collections.abc import Iterable
from contextlib import suppress

from trunkline.control.operations.rollback import config_at
from trunkline.documents.config import Config
from trunkline.errors import NotFound, NotReady, StoreUnreadable
from trunkline.impact.changes.unresolved_hosts import new_uses, unresolved_hosts
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.nodes import Member

MAX_NAMED_HOSTS = 3


class HostCheck:
    """Compares the hosts of a first node with those of the configuration that the waiting nodes answer from."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._rolled_out = Config()

    async def check(self, waiting_nodes: Iterable[Member]) -> None:
        """Raises NotReady if the waiting nodes would begin to use a host without IP addresses."""
        revisions = [member.published for member in waiting_nodes]
        config = self._node.answering
        resolutions = self._node.monitoring.hosts.resolutions
        causes = await asyncio.to_thread(unresolved_hosts, config, resolutions, with_pending=True)
        if causes and revisions and max(revisions) < config.revision:
            await self._catch_up_with(max(revisions))
            uses = await asyncio.to_thread(new_uses, self._rolled_out, config, causes)
            if names := sorted({use.host for use, _ in uses}):
                named = tuple(causes[name] for name in names[:MAX_NAMED_HOSTS])
                raise NotReady(Reason("new_hosts_unresolved", causes=named, more=len(names) - len(named) or None))
        self._rolled_out = config

    async def _catch_up_with(self, revision: int) -> None:
        """Reads a revision that the other nodes have taken without this check, for example before a restart."""
        if revision > self._rolled_out.revision:
            with suppress(NotFound, StoreUnreadable):
                self._rolled_out = await config_at(self._node.storage.documents, revision)
