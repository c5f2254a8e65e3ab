"""Looks up names in the hosted zones and access domains, to find out whether they have an IP address."""

from collections.abc import Callable, Collection, Mapping
from typing import Protocol

from dns.rdatatype import RdataType

from trunkline.documents.values.dns_name import parse_name, to_text, with_parents
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.chains import Step
from trunkline.documents.zones.targets import Target, Targets
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason


class HostedNames(Protocol):
    """The parts of a Config that say which names exist."""

    def zone_of(self, name: str) -> Zone | None:
        """The closest hosted zone that contains a name."""

    @property
    def answered_names(self) -> Mapping[str, str]:
        """The names that exist because of an enabled access domain."""


Steered = Callable[[str], Collection[str] | None]
"""The endpoints that the access domain with a key answers with; None if no such access domain answers."""


def existing_name(name: str, hosted: HostedNames) -> str | None:
    """The name that makes `name` exist: it is at or below `name`, and has records or an enabled access domain. None if
    `name` does not exist, or only above a challenge."""
    zone = hosted.zone_of(name)
    name_with_records = zone.contents.name_at_or_below(name) if zone and name not in zone.above_challenges else None
    return name_with_records or hosted.answered_names.get(name)


def look_up(hosted: HostedNames, steered: Steered, aliases: Steered, type_: str, name: str) -> Step:
    """Looks up one name of a chain; see `Step` for the result. For the type CNAME, an A or AAAA record is an address.

    `aliases` has only the endpoints that are always answered as a CNAME, which applies to the other type too.
    """
    zone = hosted.zone_of(name)
    if zone is None or zone.awaits_transfer:
        return None
    parsed = parse_name(name)
    targets = Targets(zone.contents)
    target = targets.find(parsed)
    is_below_dname = target is Target.CNAME and not targets.records(parsed)
    if target is Target.ELSEWHERE or is_below_dname:
        return None
    types = ("A", "AAAA") if type_ == "CNAME" else (type_,)
    owner = _owner(name, hosted, steered)
    if owner is None:
        return Reason("cname_to_missing_name", name=name, zone=zone.name)
    records = zone.contents.sets.get(parse_name(owner), {})
    answers = [steered(f"{owner}/{steered_type}") for steered_type in ("CNAME", *types)]
    if any(answer is not None for answer in answers):
        next_endpoints = {endpoint for answer in answers for endpoint in answer or ()}
    elif RdataType.CNAME in records:
        next_endpoints = {to_text(rdata.target) for rdata in records[RdataType.CNAME].rdatas}  # type: ignore[attr-defined]
    elif any(RdataType[address_type] in records for address_type in types) or ALIAS in records:
        return None
    elif other_targets := {*(aliases(f"{owner}/A") or ()), *(aliases(f"{owner}/AAAA") or ())}:
        next_endpoints = other_targets
    else:
        return Reason("cname_to_name_without_address", name=name, types=types, zone=zone.name)
    if next_endpoints and all(endpoint_type(endpoint) == "domain" for endpoint in next_endpoints):
        return next_endpoints
    return None


def _owner(name: str, hosted: HostedNames, steered: Steered) -> str | None:
    """The name itself if it exists, or the wildcard that answers for it (RFC 4592)."""
    if any(steered(f"{name}/{type_}") is not None for type_ in ("A", "AAAA", "CNAME")):
        return name
    closest = next((above for above in with_parents(name) if existing_name(above, hosted)), name)
    if closest == name:
        return name
    return f"*.{closest}" if existing_name(f"*.{closest}", hosted) else None
