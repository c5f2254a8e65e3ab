"""The name servers of a zone's parent, and whether their DS records fit the zone's keys."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

import dns.asyncquery
import dns.asyncresolver
import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdataset
import dns.resolver
from dns.rdataclass import IN
from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.zones.dnssec_records import fits
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.signing_schedule import ds_from
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotFound
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import ParentDs
from trunkline.runtime.threads import off_loop

QUERY_TIMEOUT = 3.0
"""Seconds for one query."""

DEFAULT_DS_TTL = 86_400
"""The TTL of a DS record that the parent has deleted, if the real TTL is unknown. Most parents use this value."""


@dataclass(frozen=True)
class Lookup:
    """Looks up addresses and queries servers, all at `port`."""

    resolver: str | None = None
    """The IP address of the resolver; by default the system's resolver is used."""
    parent: str | None = None
    """The IP address of a server of the parent zone; by default the servers are looked up."""
    port: int = 53

    @cached_property
    def _resolver(self) -> dns.asyncresolver.Resolver:
        resolver = dns.asyncresolver.Resolver(configure=self.resolver is None)
        resolver.lifetime = QUERY_TIMEOUT
        if self.resolver is not None:
            resolver.nameservers = [self.resolver]
            resolver.port = self.port
        return resolver

    async def addresses(self, name: dns.name.Name) -> list[str]:
        addresses: list[str] = []
        for kind in (RdataType.A, RdataType.AAAA):
            with suppress(dns.exception.DNSException, OSError):
                addresses += [rdata.address for rdata in await self._resolver.resolve(name, kind)]
        return addresses

    async def query(
        self, address: str, name: dns.name.Name, kind: RdataType, *, signed: bool = False
    ) -> dns.message.Message:
        query = dns.message.make_query(name, kind, use_edns=0, want_dnssec=signed)
        query.flags &= ~dns.flags.RD
        response, _ = await dns.asyncquery.udp_with_fallback(query, address, QUERY_TIMEOUT, self.port)
        return response

    async def parent_servers(self, origin: dns.name.Name) -> list[str]:
        """The addresses of the name servers of a zone's parent; raises DNSException or OSError."""
        if self.parent:
            return [self.parent]
        parent = await dns.asyncresolver.zone_for_name(origin.parent(), IN, resolver=self._resolver)
        addresses = []
        for rdata in await self._resolver.resolve(parent, RdataType.NS):
            addresses += await self.addresses(rdata.target)
        return addresses


def parent_not_found(error: Exception) -> Reason:
    """Why `Lookup.parent_servers` failed."""
    if isinstance(error, dns.resolver.NoRootSOA):  # the search for the parent zone went up to the root
        return Reason("resolver_without_root")
    return Reason("parent_not_found", error=str(error))


async def check_parent_ds(node: Node, name: str, lookup: Lookup) -> ParentDs:
    """Queries every server of the parent zone. Raises NotFound if this node does not host the zone."""
    zone = hosted_zone(node.config, name)
    ds_sets = await parent_ds(name, lookup)
    if isinstance(ds_sets, Reason):
        return ParentDs(name, False, str(ds_sets), ds_sets)
    config = node.config
    keys = keys_in_use(node.config, zone)
    accepted, reason = judge(ds_sets, keys)
    step = await off_loop(lambda: signing_step(zone, keys, config, time.time(), ds_sets), len(config.access_domains))
    texts = sorted({rdata.to_text() for rdatas in ds_sets for rdata in rdatas})
    ttl = max((rdatas.ttl for rdatas in ds_sets if rdatas), default=None)
    return ParentDs(name, accepted, str(reason), reason, tuple(texts), ttl, str(step), step)


def hosted_zone(config: Config, name: str) -> Zone:
    """The zone with that name; raises NotFound."""
    zone = config.zones.get(name)
    if zone is None:
        raise NotFound(Reason("not_found", kind=Zone.kind, name=name))
    return zone


def keys_in_use(config: Config, zone: Zone) -> ZoneKeys | None:
    """The keys that the zone is signed with; None if it is not signed."""
    return config.zone_keys.get(zone.name) if zone.dnssec else None


async def parent_ds(name: str, lookup: Lookup) -> list[dns.rdataset.Rdataset] | Reason:
    """The DS records at each server of the parent zone that answers. If no server answers, the reason."""
    try:
        servers = await lookup.parent_servers(dns.name.from_text(name))
    except (dns.exception.DNSException, OSError) as error:
        return parent_not_found(error)
    responses = await asyncio.gather(*(query_ds(name, server, lookup) for server in servers))
    ds_sets = [response for response in responses if response is not None]
    return ds_sets or Reason("parent_silent")


async def query_ds(name: str, address: str, lookup: Lookup) -> dns.rdataset.Rdataset | None:
    """The DS records at one server, perhaps an empty set; None if the server does not answer, or returns an error."""
    origin = dns.name.from_text(name)
    try:
        response = await lookup.query(address, origin, RdataType.DS)
    except (dns.exception.DNSException, OSError):
        return None
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        return None
    records = response.get_rrset(response.answer, origin, IN, RdataType.DS)
    return records if records is not None else dns.rdataset.Rdataset(IN, RdataType.DS)


def judge(ds_sets: Sequence[dns.rdataset.Rdataset], keys: ZoneKeys | None) -> tuple[bool, Reason]:
    """Whether validating resolvers accept the zone's answers with these DS records, and why.

    `ds_sets` has the DS records of each server of the parent zone. The zone is signed with `keys`.
    """
    if keys is None:
        has_ds = any(ds_sets)
        return not has_ds, Reason("parent_with_ds" if has_ds else "parent_without_ds")
    for rdatas in ds_sets:
        if rdatas and not any(fits(keys, rdata) for rdata in rdatas):
            return False, Reason("parent_with_other_ds", name=keys.name)
    tags = tuple(str(key.tag) for key in keys.keys if any(has_ds_of(rdatas, keys, key) for rdatas in ds_sets))
    reason = Reason("parent_has_ds", tags=tags) if tags else Reason("parent_lacks_ds")
    return True, reason


def signing_step(
    zone: Zone, keys: ZoneKeys | None, config: Config, now: float, ds_sets: Sequence[dns.rdataset.Rdataset] = ()
) -> Reason:
    """The next step in signing the zone or in rolling its key.

    `ds_sets` has the DS records of each server of the parent zone, if these were queried. Steps that the parent zone
    has already taken are then skipped.
    """
    if keys is None:
        return Reason("signing_begins" if zone.dnssec else "not_signed")
    if zone.move:
        return Reason("move_check", name=zone.name)
    old = keys.keys[:-1]
    new = keys.newest
    if old and old[0].ends:
        return Reason("key_ends", tag=old[0].tag, at=old[0].ends)
    if ds_sets and all(has_ds_of(rdatas, keys, new) for rdatas in ds_sets):
        return _after_new_ds(zone, keys, ds_sets)
    usable_from = ds_from(keys, zone, config)
    if usable_from > now:
        return Reason("new_ds_too_early" if old else "ds_too_early", tag=new.tag, at=usable_from)
    if old and (not ds_sets or any(ds_sets)):
        return Reason("replace_ds", old=old[0].tag, new=new.tag, name=zone.name)
    return Reason("publish_ds", tag=new.tag)


def _after_new_ds(zone: Zone, keys: ZoneKeys, ds_sets: Sequence[dns.rdataset.Rdataset]) -> Reason:
    """The next step when all servers of the parent have the DS record of the newest key."""
    old = keys.keys[:-1]
    if not old:
        return Reason("nothing_to_do")
    if any(has_ds_of(rdatas, keys, old[0]) for rdatas in ds_sets):
        return Reason("delete_old_ds", tag=old[0].tag, name=zone.name)
    return Reason("retire_key", name=zone.name)


def has_ds_of(rdatas: dns.rdataset.Rdataset, keys: ZoneKeys, key: SigningKey) -> bool:
    """Whether the DS record of this key is among these records."""
    single_key = keys.model_copy(update={"keys": (key,)})
    return any(fits(single_key, rdata) for rdata in rdatas)
