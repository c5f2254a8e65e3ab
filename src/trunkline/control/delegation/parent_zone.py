"""Queries the name servers of a zone's parent, and checks whether their DS records match the zone's keys."""

import asyncio
import time
from collections.abc import Sequence
from contextlib import suppress

import dns.exception
import dns.name
import dns.rcode
import dns.rdataset
import dns.resolver
from dns.rdataclass import IN
from dns.rdatatype import RdataType

from trunkline.control.dns_client import QUERY_TIMEOUT, DnsClient, Lookup
from trunkline.documents.config import Config
from trunkline.documents.zones.dnssec_records import fits, hosted_ds
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.signing_schedule import ds_from
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import ParentDs
from trunkline.runtime.threads import off_loop

MAX_PARENTS_AT_ONCE = 20

DEFAULT_DS_TTL = 86_400
"""The TTL to assume for a DS record that the parent has already deleted. Most parents use this value."""


def parent_not_found(error: Exception) -> Reason:
    """Why `Lookup.parent_servers` failed."""
    if isinstance(error, dns.resolver.NoRootSOA):  # the search for the parent zone went up to the root
        return Reason("resolver_without_root")
    return Reason("parent_not_found", error=error_text(error))


def error_text(error: Exception) -> str | Reason:
    """Why a query failed. A timeout, the usual cause, is a reason that can be translated."""
    if isinstance(error, dns.exception.Timeout):
        return Reason("no_answer", seconds=QUERY_TIMEOUT)
    return str(error)


async def check_parent_ds(config: Config, zone: Zone, lookup: Lookup) -> ParentDs:
    """Queries every server of the parent zone."""
    name = zone.name
    ds_sets = await parent_ds(name, lookup)
    if isinstance(ds_sets, Reason):
        return ParentDs(name, in_order=False, because=str(ds_sets), reason=ds_sets)
    keys = keys_in_use(config, zone)
    accepted, reason = judge(ds_sets, keys)
    step = await off_loop(lambda: signing_step(zone, keys, config, time.time(), ds_sets), len(config.access_domains))
    ds_texts = sorted({rdata.to_text() for ds_set in ds_sets for rdata in ds_set})
    ttl = max((ds_set.ttl for ds_set in ds_sets if ds_set), default=None)
    return ParentDs(
        name,
        in_order=accepted,
        because=str(reason),
        reason=reason,
        ds=tuple(ds_texts),
        ttl=ttl,
        next=str(step),
        next_reason=step,
    )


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
    """The DS records at each server of the parent zone that answers. Returns a reason instead if no server answers."""
    try:
        servers = await lookup.parent_servers(dns.name.from_text(name))
    except (dns.exception.DNSException, OSError) as error:
        return parent_not_found(error)
    responses = await asyncio.gather(*(query_ds(name, server, lookup) for server in servers))
    ds_sets = [response for response in responses if response is not None]
    return ds_sets or Reason("parent_silent")


async def parents_have_ds(zones: Sequence[Zone], config: Config, client: DnsClient) -> dict[str, bool]:
    """Whether the parent of each zone has a DS record for it. One server with a record is enough.

    Each answer counts as it arrives, so a silent server loses none. A parent without any answer in time is left out.
    """
    hosted = {zone.name: hosted_ds(zone.name, config) for zone in zones}
    has_ds = {name: bool(records) for name, records in hosted.items() if records is not None}
    unknown = [zone for zone in zones if zone.name not in has_ds]
    waiting = iter(unknown)

    async def ask_server(name: str, address: str, lookup: Lookup) -> None:
        ds_set = await query_ds(name, address, lookup)
        if ds_set is not None:
            has_ds[name] = has_ds.get(name, False) or bool(ds_set)

    async def ask_in_turn() -> None:
        for zone in waiting:
            lookup = client.for_zone(zone)
            with suppress(dns.exception.DNSException, OSError):
                servers = await lookup.parent_servers(dns.name.from_text(zone.name))
                await asyncio.gather(*(ask_server(zone.name, server, lookup) for server in servers))

    with suppress(TimeoutError):
        async with asyncio.timeout(2 * QUERY_TIMEOUT):
            await asyncio.gather(*(ask_in_turn() for _ in unknown[:MAX_PARENTS_AT_ONCE]))
    return has_ds


async def query_ds(name: str, address: str, lookup: Lookup) -> dns.rdataset.Rdataset | None:
    """The DS records at one server, perhaps an empty set; None if the server does not answer, or returns an error."""
    origin = dns.name.from_text(name)
    try:
        response = await lookup.query(address, origin, RdataType.DS)
    except dns.exception.DNSException, OSError:
        return None
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        return None
    records = response.get_rrset(response.answer, origin, IN, RdataType.DS)
    return records if records is not None else dns.rdataset.Rdataset(IN, RdataType.DS)


def judge(ds_sets: Sequence[dns.rdataset.Rdataset], keys: ZoneKeys | None) -> tuple[bool, Reason]:
    """Whether validating resolvers accept the zone's answers with these DS records, and why.

    `ds_sets` has the DS records of each server of the parent zone. `keys` are the zone's signing keys, or None if the
    zone is unsigned.
    """
    if keys is None:
        has_ds = any(ds_sets)
        is_accepted = not has_ds
        return is_accepted, Reason("parent_with_ds" if has_ds else "parent_without_ds")
    for ds_set in ds_sets:
        if ds_set and not any(fits(keys, rdata) for rdata in ds_set):
            return False, Reason("parent_with_other_ds", name=keys.name)
    keys_with_ds = [key for key in keys.keys if any(has_ds_of(ds_set, keys, key) for ds_set in ds_sets)]
    tags = tuple(str(key.tag) for key in keys_with_ds)
    reason = Reason("parent_has_ds", tags=tags) if tags else Reason("parent_lacks_ds")
    return True, reason


def signing_step(
    zone: Zone, keys: ZoneKeys | None, config: Config, now: float, ds_sets: Sequence[dns.rdataset.Rdataset] = ()
) -> Reason:
    """The next step in signing the zone or in rolling its key.

    `ds_sets` has the DS records of each server of the parent zone, or is empty if the parent was not queried. If
    these records show that a step is already done, that step is skipped.
    """
    if keys is None:
        return Reason("signing_begins" if zone.dnssec else "not_signed")
    if zone.move:
        return Reason("move_check", name=zone.name)
    old_key = keys.keys[0] if len(keys.keys) > 1 else None
    new_key = keys.newest
    if old_key and old_key.ends:
        return Reason("key_ends", tag=old_key.tag, at=old_key.ends)
    if ds_sets and all(has_ds_of(ds_set, keys, new_key) for ds_set in ds_sets):
        return _after_new_ds(zone, keys, ds_sets)
    usable_from = ds_from(keys, zone, config)
    if usable_from > now:
        return Reason("new_ds_too_early" if old_key else "ds_too_early", tag=new_key.tag, at=usable_from)
    was_parent_queried = bool(ds_sets)
    parent_may_have_ds = not was_parent_queried or any(ds_sets)
    if old_key and parent_may_have_ds:
        return Reason("replace_ds", old=old_key.tag, new=new_key.tag, name=zone.name)
    return Reason("publish_ds", tag=new_key.tag)


def _after_new_ds(zone: Zone, keys: ZoneKeys, ds_sets: Sequence[dns.rdataset.Rdataset]) -> Reason:
    """The next step when all servers of the parent have the DS record of the newest key."""
    if len(keys.keys) == 1:
        return Reason("nothing_to_do")
    old_key = keys.keys[0]
    if any(has_ds_of(ds_set, keys, old_key) for ds_set in ds_sets):
        return Reason("delete_old_ds", tag=old_key.tag, name=zone.name)
    return Reason("retire_key", name=zone.name)


def has_ds_of(ds_set: dns.rdataset.Rdataset, keys: ZoneKeys, key: SigningKey) -> bool:
    """Whether `ds_set` has the DS record of `key`, which is one of the zone's `keys`."""
    single_key = keys.model_copy(update={"keys": (key,)})
    return any(fits(single_key, rdata) for rdata in ds_set)
