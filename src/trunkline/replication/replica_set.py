"""The loops of a primary or a replica. The node exchanges reports with the other nodes. It also sends them the last
promotion, so that a primary that was replaced while it was away learns of that."""

import asyncio
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path

from trunkline.control.internal_documents import create_internal_documents
from trunkline.control.tokens import LOCAL, local_name
from trunkline.documents.node_documents import Promotion
from trunkline.documents.token import Token
from trunkline.errors import Conflict, StoreUnreadable, TrunklineError, Unauthorized, Unreachable
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.exchange import HEARTBEAT, Exchange, Exchanges
from trunkline.replication.members import Members
from trunkline.replication.moved_nodes import MovedNodes
from trunkline.replication.promote import roles_of
from trunkline.replication.remote_node import RemoteNode
from trunkline.replication.roles import NodeRoles
from trunkline.replication.same_name import OWN_URL
from trunkline.replication.unwritten_messages import meet
from trunkline.results.nodes import Member, NodeRole
from trunkline.results.problem_types import NAME_TAKEN
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.runtime.threads import is_set_within
from trunkline.runtime.trusted_authority import TrustedAuthority
from trunkline.store.contract import Edit

PROMOTION_INTERVAL = 1.0
"""Seconds between two messages to a node about which node is the primary."""

UPKEEP_INTERVAL = 5.0
"""Seconds between checks for the token of this node."""

STORE_POLL_INTERVAL = 0.1
"""Seconds between checks whether the store is open."""


class ReplicaSet:
    """Runs the loops of one node.

    follow    the URL in `serve --follow`
    url       where the other nodes reach this node
    state     the node's state folder
    secret    a function that reads the token in that folder
    connect   a function that creates a client for the node at a URL
    authority verifies the other nodes
    """

    def __init__(
        self,
        node: Node,
        members: Members,
        follow: str,
        url: str,
        state: Path,
        secret: Callable[[], str],
        connect: Callable[[str], RemoteNode],
        authority: TrustedAuthority | None = None,
    ) -> None:
        self._authority = authority
        self._secret = secret
        self._node = node
        self._members = members
        self._follow = follow
        self._state = state
        self._connect = connect
        members.url = url
        self._connections: dict[str, RemoteNode] = {}
        self._follower_connections: dict[str, RemoteNode] = {}
        self._logged_failures: dict[str, str] = {}

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            for loop in (
                self._exchange,
                self._exchange_with_replicas,
                self._stand_by_for_replicas,
                self._exchange_promotions,
                self._announce_primary,
                self._watch_addresses,
                self._restore_token,
            ):
                group.create_task(restart_on_error(loop, loop.__qualname__))

    async def meet_others(self) -> None:
        """See `meet`."""
        with suppress(StoreUnreadable):  # the file with the token cannot be read
            await meet(self._members, [await self._connection(url) for url in self._other_urls()])

    async def _exchange(self) -> None:
        """Exchanges reports and line tables with whichever node is the primary."""
        while True:
            roles = await self._roles()
            role_changed = roles.moved
            position = roles.position
            self._members.role = position.role
            self._members.primary_url = position.url
            self._members.primary = roles.promotion.node if roles.promotion else ""
            exchange_task = None
            if position.url:
                exchange = Exchange(self._node, self._members, self._connect(position.url))
                exchange_task = asyncio.create_task(exchange.run())
            try:
                # `self._roles()` returns a new object after the store was closed and opened again.
                while not role_changed.is_set() and roles is await self._roles():
                    await is_set_within(role_changed, PROMOTION_INTERVAL)
                    if exchange_task and exchange_task.done():
                        exchange_task.result()  # raises the error that ended the exchange
            finally:
                if exchange_task:
                    exchange_task.cancel()
                    await asyncio.wait({exchange_task})

    async def _exchange_with_replicas(self) -> None:
        """Exchanges reports and status with the other replicas. So even if the primary is gone, the replicas give the
        same answers, and only one replica sends alerts."""
        await Exchanges(self._node, self._members, self._members.url, self._connect, self._not_exchanged_with).run()

    def _not_exchanged_with(self) -> frozenset[str]:
        """The nodes that `Exchanges` leaves out. A primary leaves out all nodes. A replica leaves out the primary,
        which `_exchange` connects to."""
        if self._members.role is not NodeRole.REPLICA:
            return frozenset(self._node.stored.nodes)
        return frozenset(member.name for member in self._members.others() if member.role is NodeRole.PRIMARY)

    async def _stand_by_for_replicas(self) -> None:
        """While this node is the primary, exchanges reports with the replicas that cannot connect to it."""

        def left_out() -> frozenset[str]:
            return frozenset(self._node.stored.nodes if self._members.role is NodeRole.REPLICA else ())

        await Exchanges(self._node, self._members, self._members.url, self._connect, left_out).run(Exchange.stand_by)

    async def _exchange_promotions(self) -> None:
        """Sends the last promotion to all nodes. A node that knows a later promotion responds with it."""
        while True:
            with suppress(StoreUnreadable):  # the store was closed during this round, as for a reload
                await self._ask_all_nodes(await self._roles())
            await asyncio.sleep(PROMOTION_INTERVAL)

    async def _ask_all_nodes(self, roles: NodeRoles) -> None:
        """Exchanges the last promotion with all nodes, and compares their revisions with this node's revision."""
        await asyncio.gather(*(self._exchange_promotion(roles, url) for url in self._other_urls()))
        connections = {name: await self._connection(url) for name, url in self._members.urls.items()}
        await roles.compare(connections)
        others = [entry for name, entry in self._node.stored.nodes.items() if name != self._node.place]
        if all(entry.url for entry in others):  # a node without a URL could not be asked
            roles.confirm()

    def _other_urls(self) -> Collection[str]:
        """The known URLs of the other nodes."""
        listed_urls = {entry.url for entry in self._node.stored.nodes.values()}
        return {self._follow, *listed_urls} - {"", self._members.url}

    async def _connection(self, url: str) -> RemoteNode:
        """A client for the node at a URL. It uses the token in the state folder, which all nodes accept. The token of
        `serve --follow` is not used, because operators may revoke it once the node has joined."""
        if url not in self._connections:
            secret = await asyncio.to_thread(self._secret)
            self._connections[url] = RemoteNode(url, secret, self._members.process, self._authority)
        return self._connections[url]

    async def _announce_primary(self) -> None:
        """While this node is the primary, sends its status to the other nodes, so that a second primary is noticed.

        A second primary may be the clone of a virtual machine, or a node that was restored elsewhere. Replicas do not
        need this loop, because they already send their status in their exchanges.

        The status also shows the replicas where a primary has moved. The connections from its former address hang, so a
        slow request is given up and repeated.
        """
        while True:
            next_round = asyncio.get_running_loop().time() + HEARTBEAT
            if (await self._roles()).is_primary:
                status = self._members.this()
                self._members.note_running(status)
                outcomes = await asyncio.gather(*(self._announce(status, url) for url in self._other_urls()))
                namesake_urls = sorted(url for url in outcomes if url)
                problem = Reason(NAME_TAKEN.code, name=status.name, url=namesake_urls[0]) if namesake_urls else None
                self._node.problems.note(NAME_TAKEN, problem)
            await asyncio.sleep(next_round - asyncio.get_running_loop().time())

    async def _announce(self, status: Member, url: str) -> str:
        """Sends the status to a URL. Returns that URL if the node there has the same name as this node, and otherwise
        an empty string."""
        try:
            other = await self._connection(url)
            async with asyncio.timeout(HEARTBEAT):
                sender, *relayed = await other.note(status)
        except Conflict:
            return url
        except TrunklineError, TimeoutError:
            return ""  # `_exchange_promotion` logs the error
        self._members.note_running(sender, relayed)
        return ""

    async def _watch_addresses(self) -> None:
        """Lets this node and the others find each other after one of them has got a new address."""
        moved_nodes = MovedNodes(self._members, self._connection)
        while True:
            with suppress(StoreUnreadable):  # the next round tries again
                roles = await self._roles()
                await moved_nodes.follow_primary(roles)
                await moved_nodes.report()
                await moved_nodes.list_own_url(roles)
            await asyncio.sleep(PROMOTION_INTERVAL)

    async def _exchange_promotion(self, roles: NodeRoles, url: str) -> None:
        other = await self._connection(url)
        try:
            promotion = await self._promotion_at(other, roles)
        except Unreachable:
            self._members.note_connection(url, works=False)
            return  # the next round asks again
        except TrunklineError as error:
            if reason_of(error).code == OWN_URL:
                return
            is_token_rejected = isinstance(error, Unauthorized)
            if is_token_rejected:
                self._members.refusing_urls.add(url)
            failure = "this node's token was rejected, as after its removal" if is_token_rejected else str(error)
            if self._logged_failures.get(url) != failure:
                log.warning(f"{other.name} does not name the primary: {failure}")
            self._logged_failures[url] = failure
            return
        self._members.note_connection(url, works=True)
        if promotion and promotion.replaces(roles.promotion):
            async with self._node.storage.writing:
                await roles.learn(promotion)

    async def _promotion_at(self, other: RemoteNode, roles: NodeRoles) -> Promotion | None:
        """The last promotion that the other node knows, after it has got this node's.

        A node that was removed while it was away has lost the token of its state folder. If it still has that of
        `serve --follow`, or has joined again, it must learn which node is the primary before it can return.
        """
        try:
            return await other.exchange_promotion(roles.promotion)
        except Unauthorized:
            if not self._follow:
                raise
        if other.url not in self._follower_connections:
            self._follower_connections[other.url] = self._connect(other.url)
        return await self._follower_connections[other.url].exchange_promotion(roles.promotion)

    async def _restore_token(self) -> None:
        """Stores the token of this node, which the other nodes must accept, if the store lacks it.

        It is revoked if the node is removed while it is unreachable. A restored store has the token of the lost machine
        instead. That one is replaced only once, or else two nodes of one name would replace each other's token forever.
        """
        name = local_name(self._node.place)
        was_stored = False
        while True:
            config = self._node.stored
            has_promotion = bool(self._members.primary)
            needs_own_token = has_promotion or self._members.role is NodeRole.REPLICA
            is_listed = self._node.place in config.nodes
            token = config.tokens.get(name)
            own_hash = self._node.folder_token.hash
            was_stored = was_stored or (token is not None and token.hash == own_hash)
            is_missing = needs_own_token and is_listed and token is None
            is_outdated = bool(token and own_hash) and not was_stored
            with suppress(StoreUnreadable):  # the next round tries again
                if is_missing or is_outdated:
                    secret = await asyncio.to_thread(self._secret)
                    async with self._node.storage.writing:
                        await create_internal_documents(self._node.store, secret, name)
                elif has_promotion and self._members.role is NodeRole.PRIMARY:
                    await self._revoke_first_token()
            await asyncio.sleep(UPKEEP_INTERVAL)

    async def _revoke_first_token(self) -> None:
        """Revokes the token LOCAL, which the first primary used before each node had a token with its own name. Once
        all nodes have such tokens, no node needs LOCAL, and it may still be on a disk that was lost."""
        node = self._node
        tokens = self._node.stored.tokens
        if LOCAL in tokens and all(local_name(name) in tokens for name in node.stored.nodes):
            async with node.storage.writing:
                deletion = Edit(Token.kind, LOCAL, body=None)
                await node.write([deletion], str(Reason("change_node_tokens")))

    async def _roles(self) -> NodeRoles:
        """The roles of the store; waits until the store is open."""
        while True:
            with suppress(StoreUnreadable):
                return roles_of(self._node)
            await asyncio.sleep(STORE_POLL_INTERVAL)
