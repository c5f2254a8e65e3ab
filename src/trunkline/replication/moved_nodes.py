"""Finds nodes at their new address, and lets a replica follow a primary that has moved.

A node that has moved still sends its status to the others. That request has its token, names its URL, and comes from
its new address.
"""

import asyncio
import socket
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from trunkline.checks.resolver import resolver
from trunkline.documents.values.ip_text import is_address, join_host_port
from trunkline.errors import StoreUnreadable, TrunklineError
from trunkline.reasons.reason import Reason, several
from trunkline.replication.members import Members
from trunkline.replication.membership import join
from trunkline.replication.remote_node import ROLE_TIMEOUT, RemoteNode
from trunkline.replication.roles import NodeRoles
from trunkline.replication.same_name import has_tls, may_replace
from trunkline.results.nodes import Member, NodeRole
from trunkline.results.problem_types import MOVED
from trunkline.runtime.destinations import shown_url
from trunkline.runtime.logs import log
from trunkline.runtime.member_file import read_member, save_member

HTTPS_PORT = 443


class MovedNodes:
    """`connection` returns a client for the node at a URL."""

    def __init__(self, members: Members, connection: Callable[[str], Awaitable[RemoteNode]]) -> None:
        self._members = members
        self._connection = connection

    async def follow_primary(self, roles: NodeRoles) -> None:
        """If the primary cannot be followed at its URL but responds at another, follows it there."""
        primary = self._primary()
        position = roles.position
        lost_at = roles.store.source_lost_at
        if primary is None or lost_at is None:
            roles.store.is_source_running = False
            return
        origin = self._members.origins.get(primary.name)
        roles.store.is_source_running = primary.reachable and origin is not None and origin.at > lost_at
        listed_url = self._members.urls.get(primary.name, "")
        candidates = [primary.url, listed_url, roles.follow, await self._url_at_origin(primary)]
        url = await self._other_url(primary, position.url, candidates)
        if url and roles.position == position:
            log.warning(f"{primary.name} has moved from {shown_url(position.url)}: following it at {shown_url(url)}")
            async with self._members.node.storage.writing:
                await roles.follow_at(url, instead_of=position)
            await asyncio.to_thread(_save_follow, self._members.node.state_folder, url)

    async def list_own_url(self, roles: NodeRoles) -> None:
        """Stores this primary's new URL, for agents and new replicas. That of a replica comes with its status."""
        members = self._members
        entry = members.node.stored.nodes.get(members.node.place)
        may_write = roles.is_primary and roles.store.writable.is_set() and not roles.newer
        if entry and may_write and may_replace(entry.url, members.url):
            await join(members, {entry.name: members.url})

    async def report(self) -> None:
        """Reports the nodes that name a URL at which they no longer are."""
        members = self._members
        suspects = [other for other in members.others() if other.reachable and other.url in members.failing_urls]
        urls = await asyncio.gather(*map(self._new_url, suspects))
        members.moved = {other.name: url for other, url in zip(suspects, urls, strict=True) if url}
        reasons = [Reason(MOVED.code, name=name, url=url) for name, url in sorted(members.moved.items())]
        members.node.problems.note(MOVED, several(reasons) if reasons else None)

    def _primary(self) -> Member | None:
        """The last status of the primary. If another node claims that role too, the one that joined first counts."""
        entries = self._members.node.stored.nodes
        primaries = [other for other in self._members.others() if other.role is NodeRole.PRIMARY]
        return min(primaries, key=lambda primary: entries[primary.name].joined, default=None)

    async def _new_url(self, other: Member) -> str:
        return await self._other_url(other, other.url, [await self._url_at_origin(other)])

    async def _url_at_origin(self, other: Member) -> str:
        """The URL with the address that the node's requests come from. Empty without TLS, which shows whether a node
        is at that address before a token is sent. Also empty if its host name leads there: the node is only slow."""
        origin = self._members.origins.get(other.name)
        if origin and origin.address and has_tls(other.url):
            with suppress(ValueError):  # the port is not valid
                parts = urlsplit(other.url)
                if origin.address not in await _addresses_of_name(parts.hostname or ""):
                    return f"https://{join_host_port(origin.address, parts.port or HTTPS_PORT)}"
        return ""

    async def _other_url(self, other: Member, failing_url: str, candidates: list[str]) -> str:
        """The first candidate at which the node responds; empty if there is none, or the node has only restarted."""
        for url in dict.fromkeys(candidates):
            if may_replace(failing_url, url) and await self._responds(other, url):
                return "" if await self._responds(other, failing_url) else url
        return ""

    async def _responds(self, other: Member, url: str) -> bool:
        try:
            async with asyncio.timeout(ROLE_TIMEOUT):
                connection = await self._connection(url)
                sender, *_ = await connection.note(self._members.this())
        except TrunklineError, TimeoutError:
            return False
        return (sender.name, sender.role) == (other.name, other.role)


async def _addresses_of_name(host: str) -> tuple[str, ...]:
    """What a host name resolves to. Empty for an IP address, and if the lookup fails."""
    if not is_address(host):
        with suppress(OSError, TrunklineError):
            async with asyncio.timeout(ROLE_TIMEOUT):
                return await resolver().resolve(host, socket.AF_UNSPEC)
    return ()


def _save_follow(state: Path, url: str) -> None:
    """Corrects the option that `join` has saved, so that the node knows its primary after a restart."""
    try:
        member = read_member(state)
        if member and member.options.get("follow"):
            save_member(state, replace(member, options={**member.options, "follow": url}))
    except (OSError, StoreUnreadable) as error:
        log.warning(f"the new URL of the primary is not saved, so a restart must find it again: {error}")
