"""Finds answers that lead nowhere: CNAME records to names of hosted zones that have no address.

Such an address stays in answers unless a monitor finds it down, so only the status that people see is corrected.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.dns_name import parse_name, to_text, with_parents
from trunkline.documents.endpoint import endpoint_type
from trunkline.documents.zones.targets import Target, Targets
from trunkline.documents.zones.wildcard_gaps import existing_name
from trunkline.health.availability import Availability, Health, Status, domain_status
from trunkline.reasons.reason import Reason, several
from trunkline.snapshot.chains import Chains, Step
from trunkline.snapshot.compile import Compiled


@dataclass(frozen=True, slots=True)
class DeadEnds:
    """The statuses that replace those from health checks, by key. `users` has the access domains that answer with each
    of the `addresses`."""

    addresses: dict[str, Status] = field(default_factory=dict)
    pools: dict[str, Status] = field(default_factory=dict)
    access_domains: dict[str, Status] = field(default_factory=dict)
    users: dict[str, list[str]] = field(default_factory=dict)


def find_dead_ends(compiled: Compiled, availability: Availability) -> DeadEnds:
    """What is available by its checks, but gives all or some of its clients no address."""
    config = compiled.config
    found = DeadEnds()
    why = _finder(compiled)
    keys = dict[str, None]()
    for pool in (one for one in config.pools.values() if one.type == "domain" and one.enabled):
        used = [
            config.addresses[ref.address] for ref in pool.addresses if availability.addresses[ref.address].available
        ]
        dead = {one.name: reason for one in used if (reason := why(one.endpoint, "CNAME"))}
        for name, reason in dead.items():
            found.addresses[name] = _with_dead_ends(availability.addresses[name], [reason], 1)
        if dead and availability.pools[pool.name].available:
            found.pools[pool.name] = _with_dead_ends(availability.pools[pool.name], dead.values(), len(used))
        if any(why(one.endpoint, type_) for one in used for type_ in ("A", "AAAA")):
            keys |= dict.fromkeys(config.domains_of_pool.get(pool.name, ()))

    known = dict[tuple[int, object], tuple[Status | None, Collection[str]]]()
    for key in keys:
        domain = config.access_domains[key]
        choices = compiled.choices.get(key, {})
        alike = id(choices), domain.settings
        if alike not in known:
            given = {it.name: it.endpoint for one in choices.values() for pool in one.pools for it in pool.addresses}
            names = {name: endpoint for name, endpoint in given.items() if endpoint_type(endpoint) == "domain"}
            dead = {name: reason for name, endpoint in names.items() if (reason := why(endpoint, domain.type))}
            status = domain_status(domain, config, availability.pools)
            shown = _with_dead_ends(status, dead.values(), len(given)) if dead and status.available else None
            known[alike] = shown and replace(shown, available=len(dead) < len(given)), dead.keys()
        if shown := known[alike][0]:
            found.access_domains[key] = shown
            for name in known[alike][1]:
                found.users.setdefault(name, []).append(key)
    return found


def causes(found: DeadEnds, compiled: Compiled) -> Mapping[str, Reason]:
    """Why each address that is answered with leads nowhere."""
    config = compiled.config
    why = _finder(compiled)
    reasons = (
        (name, why(config.addresses[name].endpoint, config.access_domains[keys[0]].type))
        for name, keys in found.users.items()
        if name in config.addresses
    )
    return {name: reason for name, reason in reasons if reason}


def _with_dead_ends(status: Status, reasons: Collection[Reason], count: int) -> Status:
    """For something with `count` addresses, of which some lead nowhere."""
    health = Health.EXCEPTIONAL if len(reasons) == count else Health.OK_ALERT
    return replace(status, health=health, reason=several([*dict.fromkeys(reasons)]))


def _finder(compiled: Compiled) -> Callable[[str, str], Reason | None]:
    """A function that says why a query of a name and type gets no address. For CNAME, any address counts."""
    chains: dict[str, Chains] = {type_: Chains(partial(_step, compiled, type_)) for type_ in ANSWERS_WITH}
    return lambda name, type_: chains[type_].why_no_address(name)


def _step(compiled: Compiled, type_: str, name: str) -> Step:
    zone = compiled.config.zone_of(name)
    parsed = parse_name(name)
    if zone is None or zone.awaits_transfer:
        return None
    targets = Targets(zone.contents)
    if targets.find(parsed) is Target.ELSEWHERE or (
        targets.find(parsed) is Target.CNAME and not targets.records(parsed)
    ):
        return None  # delegated, or below a DNAME record
    types = ("A", "AAAA") if type_ == "CNAME" else (type_,)
    owner = _owner(name, compiled)
    if owner is None:
        return Reason("cname_to_missing_name", name=name, zone=zone.name)
    records = zone.contents.sets.get(parse_name(owner), {})
    steered = [choices for one in ("CNAME", *types) if (choices := compiled.choices.get(f"{owner}/{one}"))]
    if steered:
        following = {endpoint for choices in steered for one in choices.values() for endpoint in one.endpoints}
    elif RdataType.CNAME in records:
        following = {to_text(rdata.target) for rdata in records[RdataType.CNAME].rdatas}  # type: ignore[attr-defined]
    elif any(RdataType[one] in records for one in types):
        return None
    elif aliases := _aliases_of_addresses(owner, compiled):
        following = aliases
    else:
        return Reason("cname_to_name_without_address", name=name, types=types, zone=zone.name)
    return following if following and all(endpoint_type(one) == "domain" for one in following) else None


def _aliases_of_addresses(owner: str, compiled: Compiled) -> set[str]:
    """The domain names that some clients get in place of addresses, and so for the other type of address too."""
    choices = (choice for type_ in ("A", "AAAA") for choice in compiled.choices.get(f"{owner}/{type_}", {}).values())
    return {endpoint for choice in choices if choice.is_alias for endpoint in choice.endpoints}


def _owner(name: str, compiled: Compiled) -> str | None:
    """The name itself if it exists, or the wildcard that answers for it (RFC 4592)."""
    config = compiled.config
    if any(compiled.choices.get(f"{name}/{type_}") for type_ in ("A", "AAAA", "CNAME")):
        return name
    closest = next((above for above in with_parents(name) if existing_name(above, config)), name)
    if closest == name:
        return name
    return f"*.{closest}" if existing_name(f"*.{closest}", config) else None
