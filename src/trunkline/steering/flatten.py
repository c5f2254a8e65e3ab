"""Replaces the host names in a choice with their IP addresses for the client's line.

This comes after the choice of pools and addresses, and does not change it. So the log of answers, the brake and
previews deal with host names, and are not disturbed by a CDN that changes its IP addresses every minute.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.host import TYPE_OF_POOL, Alias, Host
from trunkline.documents.line_names import lines_in
from trunkline.health.availability import Availability
from trunkline.health.outlook import Outlook
from trunkline.health.resolution import HostResult, Resolution
from trunkline.health.status import SIDELINED_RANKS, Rank, Status
from trunkline.lines.catalogue import DEFAULT
from trunkline.policies.rule import Rule
from trunkline.reasons.reason import Reason
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw

MAX_EMPTY_TTL = 60
"""Seconds for which resolvers may cache an empty answer, so that users come back soon after the host's addresses."""

Hosts = Mapping[str, Host]
"""The hosts of flattened addresses, by the name of the address. For an ALIAS record, that name is empty."""


def flattened_addresses(domain: AccessDomain, config: Config) -> Iterator[tuple[str, Host]]:
    """The names of the flattened addresses in the pools of an access domain, each with its host."""
    if not config.flattened:
        return
    for ref in domain.pools:
        pool = config.pools[ref.pool]
        for member in pool.addresses:
            if address := config.flattened.get(member.address):
                yield address.name, Host(address.endpoint, TYPE_OF_POOL[pool.type])


def resolved_hosts(domain: AccessDomain, config: Config, availability: Availability) -> Hosts:
    """The hosts in the pools of an access domain, except those that have never been resolved."""
    flattened = flattened_addresses(domain, config)
    return {name: host for name, host in flattened if availability.resolutions.of(host).results}


def without_records(hosts: Hosts, client_lines: Sequence[str], availability: Availability) -> set[str]:
    """The flattened addresses that `flatten` leaves out for a client on these lines, such as a host without AAAA."""
    names = set()
    for name, host in hosts.items():
        resolution = availability.resolutions.of(host)
        result = resolution.on(client_lines)
        if result is None or not answered_ips(resolution, result, availability.addresses.get(name), client_lines):
            names.add(name)
    return names


def alias_choice(alias: Alias) -> Choice:
    """The choice of an ALIAS record, which is the same for all clients until it is flattened."""
    address = ChosenAddress(name="", endpoint=alias.host.name, weight=1, is_flattened=True)
    pool = ChosenPool(name="", weight=1, draw=Draw.ROTATE, addresses=(address,), steps=())
    step = Reason("alias_record", zone=alias.zone, host=alias.host.name)
    return Choice(Draw.ALL, (pool,), line=None, rule=Rule.ALIAS_RECORD, steps=(step,))


def lines_of_ips(hosts: Hosts, availability: Availability) -> frozenset[str]:
    """The lines that decide which IP addresses of these flattened addresses a client gets."""
    codes: set[str] = set()
    for name, host in hosts.items():
        codes.update(line for line, _ in availability.resolutions.of(host).results)
        status = availability.addresses.get(name)
        variants = (status, status.responding, *status.by_outlook) if status else ()
        for variant in filter(None, variants):
            codes.update(code for _, ip_status in variant.down_ips for code, _ in ip_status.lines)
    return frozenset(line for code in codes for line in lines_in(code)) - {DEFAULT}


def flatten(choice: Choice, hosts: Hosts, client_lines: Sequence[str], availability: Availability) -> Choice:
    """The choice with the IP addresses for a client on these lines, the most specific first.

    A host without IP addresses is left out. If nothing remains, the answer is NODATA. If nothing remains and one of the
    hosts has never been resolved, the answer is SERVFAIL instead, because resolvers would cache NODATA.
    """
    pools = []
    ttls = []
    is_unknown = False
    for pool in choice.pools:
        addresses = []
        for address in pool.addresses:
            if address.name not in hosts:
                addresses.append(address)
                continue
            resolution = availability.resolutions.of(hosts[address.name])
            result = resolution.on(client_lines)
            status = _status(address, hosts[address.name].type, client_lines, choice, availability)
            if result is None:
                is_unknown = True
            elif ips := answered_ips(resolution, result, status, client_lines):
                addresses.append(address._replace(records=ips))
                ttls.append(result.ttl)
        if addresses:
            pools.append(pool._replace(addresses=tuple(addresses)))
    if is_unknown and not pools:
        return replace(choice, draw=Draw.FAIL, pools=())
    if choice.draw is Draw.EMPTY or (choice.pools and not pools):
        return replace(choice, draw=Draw.EMPTY, pools=(), ttl=MAX_EMPTY_TTL)
    return replace(choice, pools=tuple(pools), ttl=min(ttls, default=None))


def _status(
    address: ChosenAddress, record_type: str, lines: Sequence[str], choice: Choice, availability: Availability
) -> Status | None:
    """The status that decides about the IP addresses. An address that the brake holds keeps those that it had."""
    if choice.hold and address.name in choice.hold.servers:
        return choice.hold.status_of(address.name)
    status = availability.addresses.get(address.name)
    if status and choice.rule == Rule.RESPONDING:
        best = status.passing(Outlook.PROBABLY_WORKS).of_type(record_type)
        return status.passing(Outlook.LATE if best.on(lines).available else Outlook.ERROR)
    return status


def answered_ips(
    resolution: Resolution, result: HostResult, status: Status | None, client_lines: Sequence[str]
) -> tuple[str, ...]:
    """The IP addresses of the client's `result` that are up, or else the best that are sidelined. `status` is that of
    the flattened address; None for an ALIAS record.

    An address can be chosen although it is down for the client, if nothing else is available. The client then gets the
    working IP addresses of another line. If no line has working IP addresses, the client gets the IP addresses of its
    own line, because the checks may be wrong: those that work for other lines, or else all.
    """
    if status is None:
        return result.ips if result.exists else ()
    ranked = (status.tolerating(rank).down_ips for rank in (Rank.UP, *SIDELINED_RANKS))
    down_by_rank = [{ip for ip, of_ip in down_ips if not of_ip.on(client_lines).available} for down_ips in ranked]
    is_up = status.on(client_lines).available
    if is_up:  # if the brake or an operator keeps the address up without records, its last IP addresses stay too
        own_ips = result.ips or result.former_ips
    elif result.exists:
        own_ips = result.ips
    else:
        own_ips = ()
    if result.exists and not own_ips and is_up:
        return ()  # there is no record of this type for the line
    ips_of_all_lines = [other.ips for _, other in reversed(resolution.results) if other.exists]
    for candidates in (own_ips, *ips_of_all_lines):
        for down in down_by_rank:
            if working := [ip for ip in candidates if ip not in down]:
                return tuple(working)
    down_everywhere = {ip for ip, of_ip in status.down_ips if not of_ip.anywhere.available}
    return tuple(ip for ip in own_ips if ip not in down_everywhere) or own_ips
