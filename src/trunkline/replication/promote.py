"""Makes a node the primary: the present one hands over after its last write, or is replaced if it is gone."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection, Mapping
from typing import TypeVar

from trunkline.documents.node_documents import Promotion
from trunkline.errors import Conflict, NotFound, TrunklineError, Unreachable
from trunkline.node.node import Node
from trunkline.replication.members import Members
from trunkline.replication.primary import PrimaryNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.roles import NodeRoles
from trunkline.replication.source import digest_of
from trunkline.results.nodes import NodeRole, Promoted
from trunkline.store.contract import Revision

T = TypeVar("T")

MOVES_WITHIN = 30.0
"""Seconds in which a replica gets the last writes of the primary that hands over to it."""


async def promote(node: Node, members: Members, name: str, *, force: bool) -> Promoted:
    """Makes that node the primary. If the present one cannot be reached, only the node itself can do so, and takes the
    writes that others have. `force`: also if the present one refuses, or without writes that cannot be taken."""
    roles = roles_of(node)
    if not roles.is_primary and name != node.place:
        if roles.store.refusal:  # nobody knows where the primary is
            raise Conflict(roles.store.refusal)
        return Promoted(name, await roles.primary.promote(name))
    async with node.writing:
        if roles.is_primary and name == node.place and not roles.newer:
            return Promoted(name, await roles.store.revision())
        if roles.is_primary and name != node.place:
            return Promoted(name, await _hand_over(node, members, roles, name))
        replaced = roles.position.url
        if await _has_handed_over(roles, name, force=force):
            return Promoted(name, await roles.store.revision())
        revision, silent = await _replace(node, members, roles, force=force)
        return Promoted(name, revision, replaced, silent)


def roles_of(node: Node) -> NodeRoles:
    """Those of a primary and its replicas; Conflict if the node shares its documents in another way."""
    if isinstance(node.store, ReplicatedStore) and node.store.roles:
        return node.store.roles
    raise Conflict("these nodes share their configuration through etcd: all are equal, and none is the primary")


async def _hand_over(node: Node, members: Members, roles: NodeRoles, name: str) -> Revision:
    """Ends this node's time as the primary; the other one decides when this returns."""
    found = {one.name: one for one in members.present()}.get(name)
    if found is None:
        raise NotFound(f"there is no node {name}: `trunkline show nodes` lists them")
    if not (found.reachable and found.promotable):
        why = "its trunkline is too old for that: upgrade it first" if found.reachable else "it cannot be reached"
        raise Conflict(f"{name} cannot become the primary: {why}")
    if roles.newer:
        raise Conflict(
            f"{node.place} has an older configuration than other nodes: run `trunkline promote` at {node.place} first"
        )
    url = node.config.nodes[name].url
    try:
        await roles.node_at(url).revision()
    except TrunklineError as error:
        raise Conflict(f"{name} cannot become the primary: {error}") from error
    promotion = _next(roles.promotion, name, url)
    otherwise = _next(promotion, node.place, members.url) if found.asks_to_take_over else None
    revision = await roles.hand_over(promotion, otherwise)
    await node.wait_for_revision(revision, published=False)
    return revision


async def _has_handed_over(roles: NodeRoles, name: str, *, force: bool) -> bool:
    """Has the primary hand over to this node; False if it is gone, or refuses and that does not matter."""
    if not roles.position.url:
        return False
    primary = roles.primary
    try:
        await primary.revision()
    except Unreachable:
        return False
    except TrunklineError:
        pass  # the next request reports it
    try:
        await primary.promote(name)
    except TrunklineError as error:
        if roles.is_primary:
            return True
        if force:
            return False
        if isinstance(error, Unreachable) and await _answers(primary):
            return False  # it is a replica too, of a primary that is gone
        if isinstance(error, Unreachable):
            raise Conflict(
                f"the connection to {primary.name} broke while it handed over: run the command again. If that cannot "
                "be reached then, this node replaces it"
            ) from error
        raise Conflict(
            f"{primary.name} does not hand over: {error}. `trunkline promote --force` continues without it, and "
            "without the writes that only it has"
        ) from error
    try:
        async with asyncio.timeout(MOVES_WITHIN):
            while not roles.is_primary:
                await roles.moved.wait()
    except TimeoutError:
        raise Conflict(
            f"{primary.name} has handed over, but its last writes have not reached this node within {MOVES_WITHIN:g} "
            "s: this node is the primary as soon as they have"
        ) from None
    return True


async def _answers(node: PrimaryNode) -> bool:
    try:
        await node.revision()
    except TrunklineError:
        return False
    return True


async def _replace(node: Node, members: Members, roles: NodeRoles, *, force: bool) -> tuple[Revision, tuple[str, ...]]:
    """Makes this node the primary without the present one. Returns the revision from which on it decides, and the nodes
    that could not be reached."""
    urls = members.urls
    replaced = roles.position.url
    others = OtherNodes(roles, {name: roles.node_at(url) for name, url in urls.items()}, force=force)
    promotion = _next(await others.newest_promotion(), node.place, members.url)
    former = {name for name, url in urls.items() if url == replaced}
    if not force:
        _refuse_if_behind(members, roles, others, former)
    if not (force and roles.is_primary):  # an outdated primary keeps its documents then
        await others.take_writes(promotion)
    revision = await roles.promote(promotion)
    await node.wait_for_revision(revision, published=False)
    return revision, tuple(sorted(others.silent - former))


def _refuse_if_behind(members: Members, roles: NodeRoles, others: OtherNodes, former: Collection[str]) -> None:
    """A node that cannot be reached may have got the last writes of the former primary. Some of these nodes have sent
    their status a moment ago. A primary with an old backup has asked them all at its start."""
    if roles.newer:
        if roles.newer > others.newest:
            raise Conflict(
                f"no node with revision {roles.newer} can be reached: run the command again when one is, or "
                "give --force to keep the configuration of this node"
            )
        return
    replicas = [one for one in members.present() if one.role is NodeRole.REPLICA and one.reachable]
    ahead = {one.name for one in replicas if one.revision > others.newest}
    if unknown := sorted(ahead | others.silent - set(former)):
        raise Conflict(
            f"{', '.join(unknown)} cannot be reached, and may have writes that this node would not get: run "
            "the command again when that works, or give --force to continue without them"
        )


def _next(last: Promotion | None, name: str, url: str) -> Promotion:
    return Promotion(node=name, url=url, term=last.term + 1 if last else 1, at=time.time())


class OtherNodes:
    """Gives a node that replaces the primary the writes that it lacks: the others that share its documents, by name.

    Those that cannot be reached are `silent`. If one cannot give its writes for another reason, the methods raise
    Conflict; with `force` they leave it out. `newest` is the last revision of all that were asked, including this node.
    """

    def __init__(self, roles: NodeRoles, nodes: Mapping[str, PrimaryNode], *, force: bool = False) -> None:
        self._roles = roles
        self._nodes = dict(nodes)
        self._force = force
        self.silent: set[str] = set()
        self.newest: Revision = 0

    async def newest_promotion(self) -> Promotion | None:
        """The last one that any node knows. Also checks that each has the same history as this node, as far as both
        go: later it would be too late to refuse."""
        self.newest = await self._roles.store.revision()
        newest = self._roles.promotion
        for found in await self._ask(lambda one: one.exchange_promotion(self._roles.promotion)):
            newest = found if found and found.replaces(newest) else newest
        await self._ask(self._require_common_history)  # last: `force` leaves out nodes that must learn of the next one
        return newest

    async def take_writes(self, promotion: Promotion) -> None:
        """Copies all writes that this node lacks. `promotion` is what it will write then. The others learn of it first:
        they must get no more writes from a former primary that only they can reach."""
        if promotion.url:
            messages = [one.exchange_promotion(promotion) for one in self._nodes.values()]
            await asyncio.gather(*messages, return_exceptions=True)  # a slow node learns of it later
        async with self._roles.store.not_following():
            for one in [*self._nodes.values()]:
                await self._ask(self._roles.store.take_writes, one)

    async def _ask(self, call: Callable[[PrimaryNode], Awaitable[T]], only: PrimaryNode | None = None) -> list[T]:
        """What each of them returns, or only that one."""
        asked = {name: one for name, one in self._nodes.items() if only in (None, one)}
        found = await asyncio.gather(*map(call, asked.values()), return_exceptions=True)
        answers = list[T]()
        for name, answer in zip(asked, found, strict=True):
            if not isinstance(answer, BaseException):
                answers.append(answer)
                continue
            if isinstance(answer, Unreachable):
                self.silent.add(name)
            elif not (self._force and isinstance(answer, TrunklineError)):
                raise _refusal(name, answer) from answer
            del self._nodes[name]
        return answers

    async def _require_common_history(self, other: PrimaryNode) -> None:
        """Raises Conflict unless one of the two nodes has all writes of the other."""
        revisions = await other.revision(), await self._roles.store.revision()
        last = min(revisions)
        self.newest = max(self.newest, *revisions)
        for own in await self._roles.store.history(limit=1, before=last + 1):
            if own.revision == last:
                await other.require_write(last, digest_of(own))


def _refusal(name: str, error: BaseException) -> BaseException:
    if not isinstance(error, TrunklineError):
        return error
    return Conflict(
        f"the writes of {name} cannot be taken over: {error}. Promote that node, or give --force to continue without "
        "the writes that only it has"
    )
