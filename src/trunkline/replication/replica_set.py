"""A primary and its replicas, as one of them: it exchanges reports with the others, and sends them the last promotion,
so that a primary that was replaced while it was away learns of it."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from pathlib import Path

from trunkline.control.internal_documents import create_internal_documents
from trunkline.control.tokens import LOCAL, local_name
from trunkline.documents.token import Token
from trunkline.errors import Conflict, StoreUnreadable, TrunklineError, Unauthorized, Unreachable
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.exchange import HEARTBEAT, Exchange, Exchanges
from trunkline.replication.members import Members
from trunkline.replication.primary import PrimaryNode
from trunkline.replication.promote import roles_of
from trunkline.replication.roles import NodeRoles
from trunkline.replication.same_name import NAME_TAKEN, OWN_URL
from trunkline.replication.unreplicated import saved_writes
from trunkline.results.nodes import Member, NodeRole
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.runtime.threads import is_set_within
from trunkline.store.contract import Edit

INTERVAL = 1.0
"""Seconds between two messages to a node about who is the primary."""

LOOK_EVERY = 5.0
"""Seconds between two looks for saved writes, and for the token of this node."""

PROBLEM = "unreplicated_writes"


class ReplicaSet:
    """`follow` is the URL in `serve --follow`, `url` where the others reach this node, `state` its state folder, and
    `secret` reads the token there."""

    def __init__(
        self,
        node: Node,
        members: Members,
        follow: str,
        url: str,
        state: Path,
        secret: Callable[[], str],
        connect: Callable[[str], PrimaryNode],
    ) -> None:
        self._secret = secret
        self._node = node
        self._members = members
        self._follow = follow
        self._state = state
        self._connect = connect
        members.url = url
        members.promotable = True
        self._connections: dict[str, PrimaryNode] = {}
        self._failures: dict[str, str] = {}

    async def run(self) -> None:
        """Until cancelled."""
        async with asyncio.TaskGroup() as group:
            for loop in (
                self._exchange,
                self._exchange_with_replicas,
                self._exchange_promotions,
                self._announce_primary,
                self._report_unreplicated,
                self._keep_tokens,
            ):
                group.create_task(restart_on_error(loop, loop.__qualname__))

    async def _exchange(self) -> None:
        """Reports and line tables, with whichever node is the primary."""
        while True:
            roles = await self._roles()
            moved = roles.moved
            position = roles.position
            self._members.role = position.role
            self._members.primary = roles.promotion.node if roles.promotion else ""
            exchange = Exchange(self._node, self._members, self._connect(position.url)) if position.url else None
            running = asyncio.create_task(exchange.run()) if exchange else None
            try:
                while not moved.is_set() and roles is await self._roles():
                    await is_set_within(moved, INTERVAL)
                    if running and running.done():
                        running.result()
            finally:
                if running:
                    running.cancel()
                    await asyncio.wait({running})

    async def _exchange_with_replicas(self) -> None:
        """Reports and status, so that replicas fail over alike and send one alert when the primary is gone."""
        await Exchanges(self._node, self._members, self._members.url, self._connect, self._not_exchanged_with).run()

    def _not_exchanged_with(self) -> frozenset[str]:
        """The primary, which `_exchange` connects to. To a primary all others connect."""
        if self._members.role is not NodeRole.REPLICA:
            return frozenset(self._node.config.nodes)
        return frozenset(one.name for one in self._members.others() if one.role is NodeRole.PRIMARY)

    async def _exchange_promotions(self) -> None:
        """Whoever knows of a later one answers with that."""
        while True:
            roles = await self._roles()
            await asyncio.gather(*(self._exchange_promotion(roles, url) for url in self._others()))
            await roles.compare({name: await self._connection(url) for name, url in self._members.urls.items()})
            others = [one for name, one in self._node.config.nodes.items() if name != self._node.place]
            if all(one.url for one in others):
                roles.confirm()
            await asyncio.sleep(INTERVAL)

    def _others(self) -> Collection[str]:
        """The known URLs of the other nodes."""
        return {self._follow, *(one.url for one in self._node.config.nodes.values())} - {"", self._members.url}

    async def _connection(self, url: str) -> PrimaryNode:
        """With the token of the state folder, which all nodes know: that of `serve --follow` may be revoked when it is
        no longer needed."""
        if url not in self._connections:
            secret = await asyncio.to_thread(self._secret)
            self._connections[url] = PrimaryNode(url, secret, self._members.process)
        return self._connections[url]

    async def _announce_primary(self) -> None:
        """Sends the status of a primary to the others, so that somebody notices if there are two: a virtual machine and
        its clone, or a node that was restored elsewhere. Replicas send theirs in any case."""
        while True:
            if (await self._roles()).is_primary:
                this = self._members.this()
                self._members.note_running(this)
                refusals = await asyncio.gather(*(self._announce(this, url) for url in self._others()))
                taken = min(filter(None, refusals), default="")
                self._node.problems.note(NAME_TAKEN, Reason(NAME_TAKEN, name=this.name, url=taken) if taken else None)
            await asyncio.sleep(HEARTBEAT)

    async def _announce(self, this: Member, url: str) -> str:
        """Returns the URL if the node there has the name of this one."""
        try:
            other, *more = await (await self._connection(url)).note(this)
        except Conflict:
            return url
        except TrunklineError:
            return ""  # `_exchange_promotion` logs it
        self._members.note_running(other, more)
        return ""

    async def _exchange_promotion(self, roles: NodeRoles, url: str) -> None:
        other = await self._connection(url)
        try:
            promotion = await other.exchange_promotion(roles.promotion)
        except Unreachable:
            return  # it is asked again
        except TrunklineError as error:
            if reason_of(error).code == OWN_URL:
                return
            is_unknown = isinstance(error, Unauthorized)
            failure = "it does not know the token of this node" if is_unknown else str(error)
            if self._failures.get(url) != failure:
                log.warning(f"{other.name} does not name the primary: {failure}")
            self._failures[url] = failure
            return
        if promotion and promotion.replaces(roles.promotion):
            async with self._node.writing:
                await roles.learn(promotion)

    async def _report_unreplicated(self) -> None:
        """For as long as there are files with such writes."""
        saved: Mapping[Path, int] = {}
        while True:
            with suppress(OSError):  # such as no free file descriptor: the next attempt may succeed
                saved = await asyncio.to_thread(saved_writes, self._state)
            reason = Reason(PROBLEM, count=sum(saved.values()), paths=tuple(map(str, saved)))
            self._node.problems.note(PROBLEM, reason if saved else None)
            await asyncio.sleep(LOOK_EVERY)

    async def _keep_tokens(self) -> None:
        """The token of a replica was revoked if it was removed while it could not be reached: then no command on its
        machine would work until its next start."""
        name = local_name(self._node.place)
        while True:
            config = self._node.config
            has_moved = bool(self._members.primary)
            has_joined = (has_moved or self._members.role is NodeRole.REPLICA) and self._node.place in config.nodes
            with suppress(StoreUnreadable):  # it is tried again
                if has_joined and name not in config.tokens:
                    secret = await asyncio.to_thread(self._secret)
                    async with self._node.writing:
                        await create_internal_documents(self._node.store, secret, name)
                elif has_moved and self._members.role is NodeRole.PRIMARY:
                    await self._revoke_first_token()
            await asyncio.sleep(LOOK_EVERY)

    async def _revoke_first_token(self) -> None:
        """The first primary had a token without its name. When each node has one of its own, only a lost disk may still
        hold that one."""
        node = self._node
        tokens = self._node.config.tokens
        if LOCAL in tokens and all(local_name(name) in tokens for name in node.config.nodes):
            async with node.writing:
                await node.write([Edit(Token.kind, LOCAL, None)], "each node has a token of its own")

    async def _roles(self) -> NodeRoles:
        """Those of the open store; waits for it."""
        while True:
            with suppress(StoreUnreadable):
                return roles_of(self._node)
            await asyncio.sleep(INTERVAL / 10)
