"""Groups addresses by their server, and names them in texts.

Addresses are one server if they have the same endpoint, or the same name in the field `server`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass

from trunkline.documents.index import Referrers
from trunkline.documents.pool import Address
from trunkline.reasons.reason import Reason

Title = str | Reason
"""An address, a server, or one IP version of a server."""


@dataclass(frozen=True, eq=False)
class Server:
    """`name` is the field `server` if it `is_named`, or else the shared endpoint, or the name of the only address."""

    name: str
    is_named: bool
    types: Mapping[str, str]
    """For each of its addresses that is in use: IPv4, IPv6 or domain."""

    def titles(self, addresses: Collection[str], among: Container[str] | None = None) -> Sequence[Title]:
        """The server if these are all its addresses, an IP version if they are all of that, or else the addresses.
        With `among`, its other addresses are ignored."""
        if not self.is_named and len(addresses) == 1:
            return list(addresses)
        types = {self.types[name] for name in addresses if name in self.types}
        given = set(addresses)
        others = {type_ for name, type_ in self.types.items() if name not in given and (among is None or name in among)}
        if types and not others:
            return [self.name]
        if types in ({"IPv4"}, {"IPv6"}) and types.isdisjoint(others):
            return [Reason("version_of_server", version=min(types), name=self.name)]
        return list(addresses)


class Servers:
    """The servers of one configuration."""

    def __init__(self, addresses: Mapping[str, Address], pools_of_address: Referrers, used_pools: Referrers) -> None:
        self._addresses = addresses
        self._pools_of_address = pools_of_address
        self._used_pools = used_pools
        named = sorted((address.server, address.endpoint) for address in addresses.values() if address.server)
        self._name_of_endpoint = {endpoint: name for name, endpoint in reversed(named)}
        self._members: defaultdict[str, list[Address]] = defaultdict(list)
        for address in addresses.values():
            self._members[self._name_of_endpoint.get(address.endpoint, address.endpoint)].append(address)
        self._servers: dict[str, Server] = {}

    def of(self, name: str) -> Server:
        """The server of an address. It is the same object for all its addresses."""
        address = self._addresses.get(name)
        if address is None:
            return Server(name, is_named=False, types={})
        key = self._name_of_endpoint.get(address.endpoint, address.endpoint)
        if key not in self._servers:
            members = self._members[key]
            is_named = address.endpoint in self._name_of_endpoint
            types = {member.name: member.type for member in members if self._is_in_use(member)}
            self._servers.setdefault(key, Server(key if is_named or len(members) > 1 else name, is_named, types))
        return self._servers[key]

    def at(self, endpoint: str) -> Server | None:
        """The server that has this endpoint."""
        members = self._members.get(self._name_of_endpoint.get(endpoint, endpoint))
        return self.of(members[0].name) if members else None

    def grouped(self, addresses: Iterable[str]) -> dict[Server, list[str]]:
        """These addresses by their server, in their order."""
        groups: dict[Server, list[str]] = {}
        for name in dict.fromkeys(addresses):
            groups.setdefault(self.of(name), []).append(name)
        return groups

    def titles(self, addresses: Iterable[str], among: Container[str] | None = None) -> list[Title]:
        """The shortest exact way to name these addresses; see `Server.titles`."""
        return [title for server, names in self.grouped(addresses).items() for title in server.titles(names, among)]

    def names(self, addresses: Iterable[str]) -> list[str]:
        """The names of the servers of these addresses."""
        return [server.name for server in self.grouped(addresses)]

    def is_leftover(self, name: str) -> bool:
        """Whether an address is only in pools that no name uses, while other addresses of its server are in use.

        A deleted name leaves such addresses. Their checks ask for a retired site, so they say nothing about the server.
        """
        pools = self._pools_of_address.get(name, ())
        is_unused = bool(pools) and not any(pool in self._used_pools for pool in pools)
        return is_unused and bool(self.of(name).types)

    def _is_in_use(self, address: Address) -> bool:
        pools = self._pools_of_address.get(address.name, ())
        return address.enabled and any(pool in self._used_pools for pool in pools)
