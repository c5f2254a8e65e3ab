"""The one definition of a server: which addresses are one machine, and how texts name them.

An address has a *label*: its field `server`, or else that of another address with its endpoint. Addresses with the same
label are one server, and so are those without any that have the same endpoint.

Two teams may give different machines the same label. So their addresses are one server only if they have an endpoint
in common, or if a shared address has that label too.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from unicodedata import normalize

from trunkline.documents.containers.index import Referrers
from trunkline.documents.pool import Address
from trunkline.reasons.reason import Reason
from trunkline.reasons.titles import Titles, TitleTable

Title = str | Reason
"""An address, a server, or one IP version of a server."""


@dataclass(frozen=True, eq=False)
class Server:
    """`name` is the label if it `is_named`, or else the shared endpoint, or the name of the only address. If several
    servers have one label, their names begin with a team: shop/db-1."""

    name: str
    is_named: bool
    types: Mapping[str, str]
    """For each of its addresses that is in use: IPv4, IPv6 or domain."""
    addresses: Sequence[Address] = ()
    """All its addresses, also those that are not in use."""

    def titles(self, addresses: Collection[str], among: Container[str] | None = None) -> Sequence[Title]:
        """The server if these are all its addresses, an IP version if they are all of that, or else the addresses.
        With `among`, its other addresses are ignored."""
        if not self.is_named and len(addresses) == 1:
            return list(addresses)
        given = self.count_types(addresses)
        sizes = self.sizes if among is None else self.count_types(name for name in self.types if name in among)
        others = sizes - self.count_types(name for name in addresses if among is None or name in among)
        types = set(given)
        if types and not others:
            return [self.name]
        if types in ({"IPv4"}, {"IPv6"}) and types.isdisjoint(others):
            return [Reason("version_of_server", version=min(types), name=self.name)]
        return list(addresses)

    def count_types(self, addresses: Iterable[str]) -> Counter[str]:
        """For each type: how many of these addresses are its own, and in use."""
        return Counter(self.types[name] for name in set(addresses) if name in self.types)

    @cached_property
    def sizes(self) -> Counter[str]:
        """For each type: the number of addresses in use."""
        return Counter(self.types.values())

    @cached_property
    def endpoints(self) -> Mapping[str, Counter[str]]:
        """For each type: the number of addresses in use at each endpoint."""
        used = [address for address in self.addresses if address.name in self.types]
        return {type_: Counter(one.endpoint for one in used if one.type == type_) for type_ in {*self.types.values()}}


class Servers(Titles):
    """The servers of one configuration."""

    def __init__(self, addresses: Mapping[str, Address], pools_of_address: Referrers, used_pools: Referrers) -> None:
        self._addresses = addresses
        self._pools_of_address = pools_of_address
        self._used_pools = used_pools
        labelled = [address for address in addresses.values() if address.server]
        self._labelled_at: dict[str, list[Address]] = {}
        first_copies: dict[object, Address] = {}
        by_label: defaultdict[str, list[Address]] = defaultdict(list)
        for address in sorted(labelled, key=lambda address: (address.server, address.name)):
            # Each address searches these lists, so they must not grow with the number of copies.
            if first_copies.setdefault((address.endpoint, address.server, address.team), address) is address:
                self._labelled_at.setdefault(address.endpoint, []).append(address)
            by_label[address.server or ""].append(address)
        self._names = {label: _names_by_team(label, members) for label, members in by_label.items()}
        self._servers: dict[str, Server] = {}

    @cached_property
    def _members(self) -> Mapping[str, list[Address]]:
        members = defaultdict(list)
        for address in self._addresses.values():
            members[self._key_of(address)].append(address)
        return members

    def of(self, name: str) -> Server:
        """The server of an address. It is the same object for all its addresses."""
        address = self._addresses.get(name)
        if address is None:
            return Server(name, is_named=False, types={})
        key = self._key_of(address)
        if key not in self._servers:
            members = self._members[key]
            is_named = address.endpoint in self._labelled_at
            types = {member.name: member.type for member in members if self._is_in_use(member)}
            self._servers.setdefault(
                key, Server(key if is_named or len(members) > 1 else name, is_named, types, members)
            )
        return self._servers[key]

    def named(self, text: str) -> list[Server]:
        """The servers with this label, or with this team and label."""
        team, _, label = text.rpartition("/")
        keys = {key for owner, key in self._names.get(label, {}).items() if team in ("", owner)}
        return [self.of(self._members[key][0].name) for key in sorted(keys)]

    def label_of(self, address: Address) -> str | None:
        """The label of an address, which need not be stored yet."""
        return self._label_source(address).server

    def own_label_of(self, address: Address) -> str | None:
        """The label, unless it comes from another team. Only this one may affect answers."""
        source = self._label_source(address)
        return source.server if source.team in (address.team, None) else None

    def conflict_of(self, address: Address) -> Address | None:
        """An address with the same endpoint and another value in `server`."""
        others = self._labelled_at.get(address.endpoint, ())
        return next((other for other in others if other.server != address.server), None)

    def similar_label(self, label: str) -> str | None:
        """Another label that differs only in case, width, spaces or the kind of dash."""
        return next((other for other in self._by_spelling.get(_plain(label), ()) if other != label), None)

    @cached_property
    def _by_spelling(self) -> Mapping[str, list[str]]:
        labels = defaultdict(list)
        for label in self._names:
            labels[_plain(label)].append(label)
        return labels

    def _label_source(self, address: Address) -> Address:
        """The address's own label wins, then that of its team, then that of a shared address."""
        if address.server or address.endpoint not in self._labelled_at:
            return address
        others = self._labelled_at[address.endpoint]
        return min(others, key=lambda other: (other.team != address.team, other.team is not None))

    def _key_of(self, address: Address) -> str:
        source = self._label_source(address)
        return self._names[source.server][source.team] if source.server else address.endpoint

    def grouped(self, addresses: Iterable[str]) -> dict[Server, list[str]]:
        """These addresses by their server, in their order."""
        groups: dict[Server, list[str]] = {}
        for name in dict.fromkeys(addresses):
            groups.setdefault(self.of(name), []).append(name)
        return groups

    def titles(self, addresses: Iterable[str], among: Container[str] | None = None) -> list[Title]:
        """The shortest exact way to name these addresses; see `Server.titles`."""
        return [title for server, names in self.grouped(addresses).items() for title in server.titles(names, among)]

    def title(self, name: str, *, in_pool: bool = False) -> str:
        """One address by its machine: "hk-1", or for a part of it "hk-1 IPv6" or "hk-1 (shop 1)". A pool already
        implies the part, unless the machine has several endpoints of that type."""
        address = self._addresses.get(name)
        if address is None or address.endpoint not in self._labelled_at:
            return name
        machine = self._key_of(address)
        if machine == name or len(self._members[machine]) == 1:
            return machine
        server = self.of(name)
        alike = server.endpoints[address.type] if name in server.types else Counter[str]()
        if in_pool and len(alike) == 1:
            return machine
        is_version = alike.total() == 1 and address.type != "domain"
        return f"{machine} {address.type}" if is_version else f"{machine} ({name})"

    def server_name(self, name: str) -> str:
        return self.of(name).name

    def is_pool(self, name: str) -> bool:
        return name in self._used_pools

    @cached_property
    def table(self) -> TitleTable:
        """All titles, for a reader that has no configuration."""
        return self.table_of(self._addresses if self._labelled_at else ())

    def table_of(self, names: Iterable[str]) -> TitleTable:
        """The titles of these addresses."""
        titles = [(name, self.title(name), self.title(name, in_pool=True)) for name in names]
        alone = {name: title for name, title, _ in titles if title != name}
        in_pool = {name: shorter for name, title, shorter in titles if shorter != title}
        return TitleTable(alone, in_pool, tuple(filter(self.is_pool, alone)))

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


def _names_by_team(label: str, addresses: Sequence[Address]) -> dict[str | None, str]:
    """The name of the server that each owner of these addresses means by their label."""
    machines = {address.team: {address.team} for address in addresses}
    first_owners: dict[str, str | None] = {}
    for address in addresses if len(machines) > 1 else ():
        other = None if None in machines else first_owners.setdefault(address.endpoint, address.team)
        together = machines[address.team] | machines[other]
        machines |= dict.fromkeys(together, together)
    return {
        team: label if len(owners) == len(machines) else f"{min(filter(None, owners))}/{label}"
        for team, owners in machines.items()
    }


def _plain(label: str) -> str:
    """Separators between digits count, because rack-1-11 is not rack-11-1."""
    return " ".join(re.findall(r"\d+|[^\W\d_]", normalize("NFKC", label).casefold()))
