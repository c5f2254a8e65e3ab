"""Finds the parts of a zone that another provider delegates, while it keeps the rest of that zone."""

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import suppress
from heapq import nsmallest
from itertools import batched

import dns.exception
import dns.message
import dns.rcode
from dns.rdatatype import RdataType

from trunkline.control.dns_client import Lookup
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import parse_name, to_text
from trunkline.documents.zones.zone import Zone

MAX_NAMES = 200
"""The most steered names of one zone for which the provider is queried."""

MAX_QUERIES_AT_ONCE = 20


async def referrals_below(
    config: Config, zone: Zone, providers: Sequence[str], lookup: Lookup
) -> Mapping[str, dns.message.Message]:
    """The delegated names below the zone that contain steered names, each with its referral.

    `providers` are the addresses of the provider's name servers. The first one that responds is asked.
    """
    names = await asyncio.to_thread(_steered_names, config, zone)
    for address in providers if names else ():
        if await _ask(address, names[0], lookup) is None:
            continue
        referrals = {}
        for batch in batched(names, MAX_QUERIES_AT_ONCE, strict=False):
            for response in await asyncio.gather(*(_ask(address, name, lookup) for name in batch)):
                if response and (cut := _cut_in(response)).endswith(f".{zone.name}"):
                    referrals[cut] = response
        return referrals
    return {}


def _steered_names(config: Config, zone: Zone) -> list[str]:
    """Those of hosted sub-zones count too, because the zone may have been left beside them."""
    suffix = f".{zone.name}"
    return nsmallest(
        MAX_NAMES, {domain.name for domain in config.access_domains.values() if domain.name.endswith(suffix)}
    )


async def _ask(address: str, name: str, lookup: Lookup) -> dns.message.Message | None:
    with suppress(dns.exception.DNSException, OSError):
        response = await lookup.query(address, parse_name(name), RdataType.A)
        if response.rcode() in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
            return response
    return None


def _cut_in(response: dns.message.Message) -> str:
    """The name that a referral delegates; empty for any other response."""
    owners = (to_text(rrset.name) for rrset in response.authority if rrset.rdtype is RdataType.NS)
    return "" if response.answer else next(owners, "")
