"""How a node reaches other name servers: through which resolvers, from which addresses, and in which networks."""

import asyncio
import errno
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from urllib.parse import urlsplit

import dns.asyncquery
import dns.asyncresolver
import dns.edns
import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.nameserver
import dns.resolver
from dns.rdataclass import IN
from dns.rdatatype import RdataType

from trunkline.checks.host_query import ResolverAddress, system_resolvers
from trunkline.control.transfers.sources import Sources
from trunkline.documents.zones.primaries import DNS_PORT, read_primary
from trunkline.documents.zones.zone import Zone
from trunkline.node.network import Network
from trunkline.runtime.destinations import Destinations

QUERY_TIMEOUT = 3.0
"""The timeout of one query, in seconds."""


@dataclass(frozen=True, slots=True)
class Overrides:
    """The servers that a request names in place of the usual ones."""

    resolver: str | None = None
    """The IP address of a resolver."""
    parent: str | None = None
    """The IP address of a server of the parent zone."""
    port: int = DNS_PORT
    """The port of these two, and of the zone's name servers. The default counts as not given, because commands always
    send it."""


NO_OVERRIDES = Overrides()


class DnsClient:
    """Gives each operation that queries other name servers the means to do so. A process has one.

    `own_url` returns the URL at which other nodes reach this one.
    """

    def __init__(self, network: Network, own_url: Callable[[], str] = str) -> None:
        self._network = network
        self._own_url = own_url

    def for_zone(self, zone: Zone, overrides: Overrides = NO_OVERRIDES) -> Lookup:
        """The lookup of a zone's parent and name servers.

        The zone's `parent_server` applies unless `overrides` names a parent, or a resolver to find one.
        """
        parent = overrides.parent
        port = overrides.port
        if zone.parent_server and not (overrides.parent or overrides.resolver):
            parent, parent_port = read_primary(zone.parent_server)
            if port == DNS_PORT:
                port = parent_port
        resolvers = self._network.resolvers
        has_own_resolvers = True
        if overrides.resolver:
            named_resolver = overrides.resolver, port
            has_own_resolvers = named_resolver in (resolvers or system_resolvers())
            resolvers = (named_resolver,)
        own_host = urlsplit(self._own_url()).hostname or ""
        return Lookup(resolvers, has_own_resolvers, parent, port, self._network.destinations, own_host)

    def new_sources(self) -> Sources:
        """Selects source addresses for one kind of message. Each kind needs its own, because a server may accept NOTIFY
        and transfer requests from different addresses."""
        return Sources(self._network.source_addresses, self._network.destinations)


@dataclass(frozen=True)
class Lookup:
    """Looks up addresses and queries the servers of one zone. Get it from `DnsClient.for_zone`."""

    resolvers: Sequence[ResolverAddress]
    """Empty for those of the system."""
    has_own_resolvers: bool
    """Whether the resolvers are those of the start options or of the system. They are then exempt from `destinations`:
    the operator has chosen them, and clouds have theirs at link-local addresses."""
    parent: str | None
    """The IP address of a server of the parent zone; None if the servers are looked up."""
    port: int
    """The port of the parent's servers and of the zone's name servers."""
    destinations: Destinations
    """The networks in which servers may be queried."""
    own_host: str = ""
    """The name or IP address at which other nodes reach this one; empty if it has none."""

    @cached_property
    def _resolver(self) -> dns.asyncresolver.Resolver:
        """Raises OSError if a resolver is denied."""
        if not self.has_own_resolvers:
            for address, _ in self.resolvers:
                self._require_permitted(address)
        resolver = dns.asyncresolver.Resolver(configure=not self.resolvers)
        resolver.lifetime = QUERY_TIMEOUT
        if self.resolvers:
            resolver.nameservers = [dns.nameserver.Do53Nameserver(address, port) for address, port in self.resolvers]
        return resolver

    async def addresses(self, name: dns.name.Name) -> list[str]:
        """The IPv4 and IPv6 addresses of a name, from the resolver. Failed lookups add no addresses."""
        ipv4, ipv6 = await asyncio.gather(self._addresses(name, RdataType.A), self._addresses(name, RdataType.AAAA))
        return ipv4 + ipv6

    async def _addresses(self, name: dns.name.Name, type_: RdataType) -> list[str]:
        try:
            return [rdata.address for rdata in await self._resolver.resolve(name, type_)]
        except dns.exception.DNSException, OSError:
            return []

    async def is_unknown(self, name: dns.name.Name) -> bool:
        """Whether the resolver says that a name has no IPv4 address. A failed lookup says nothing."""
        try:
            await self._resolver.resolve(name, RdataType.A)
        except dns.resolver.NXDOMAIN, dns.resolver.NoAnswer:
            return True
        except dns.exception.DNSException, OSError:
            pass
        return False

    async def query(
        self, address: str, name: dns.name.Name, type_: RdataType, *, signed: bool = False, subnet: str = ""
    ) -> dns.message.Message:
        """Sends a non-recursive query to the server at `address`. With `signed`, it asks for DNSSEC records too, and
        with `subnet` it asks on behalf of the clients in that network."""
        self._require_permitted(address)
        options = [dns.edns.ECSOption.from_text(subnet)] if subnet else None
        query = dns.message.make_query(name, type_, use_edns=0, want_dnssec=signed, options=options)
        query.flags &= ~dns.flags.RD
        try:
            response, _ = await dns.asyncquery.udp_with_fallback(query, address, QUERY_TIMEOUT, self.port)
        except EOFError:
            raise ConnectionError("it closed the TCP connection") from None
        return response

    async def parent_servers(self, origin: dns.name.Name) -> list[str]:
        """The addresses of the name servers of a zone's parent; raises DNSException or OSError."""
        if self.parent:
            return [self.parent]
        parent = await dns.asyncresolver.zone_for_name(origin.parent(), IN, resolver=self._resolver)
        servers = await self._resolver.resolve(parent, RdataType.NS)
        addresses_by_server = await asyncio.gather(*(self.addresses(server.target) for server in servers))
        return [address for addresses in addresses_by_server for address in addresses]

    def _require_permitted(self, address: str) -> None:
        if network := self.destinations.network_that_denies(address):
            raise OSError(errno.EACCES, f"connections to {network} are denied")
