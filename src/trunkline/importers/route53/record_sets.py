"""Reads record sets, and builds a tree for each name by following its aliases."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from ipaddress import IPv4Address, IPv6Address

from trunkline.documents.values.dns_name import normalize_name, with_parents
from trunkline.documents.values.endpoint import normalize_endpoint
from trunkline.importers.conversion import BY_HAND, Conversion, zone_of
from trunkline.importers.export import refused
from trunkline.importers.octodns.dynamic import WESTERN_STATES, WESTERN_US
from trunkline.importers.places import CONTINENTS, line_of_state
from trunkline.importers.route53.cidr import Collections, Location
from trunkline.importers.route53.conditions import OPEN, UP, Condition, both, unknown
from trunkline.importers.route53.geography import Area, Site, site_of
from trunkline.importers.route53.health_checks import HealthChecks
from trunkline.importers.route53.pages import Page
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.distance import Point

STEERED_TYPES = ("A", "AAAA", "CNAME")

POLICIES = (
    "Weight",
    "Failover",
    "GeoLocation",
    "CidrRoutingConfig",
    "Region",
    "GeoProximityLocation",
    "MultiValueAnswer",
)
"""Each routing policy is named after the setting that its record sets have."""

AWS_TTL = 60
"""Seconds. An alias has the TTL of its target, which is 60 for load balancers and CloudFront."""

MAX_ALIASES_IN_A_ROW = 30
MAX_TREE_SIZE = 2_000
"""The most record sets that one name may lead to. A record set that is reached in several ways counts each time."""

MAX_BIAS = 99

_ESCAPE = re.compile(r"\\(?:([0-3][0-7]{2})|.)")

Key = tuple[str, str]
"""A name and a type."""


@dataclass(frozen=True, slots=True)
class Member:
    """One record set. It has `values`, or else it is an alias for the record sets in `target`.

    `place` says which clients get it; None stands for all clients that have no record set of their own. Members with a
    lower `rank` are used first: a primary before its secondary, and a weight above 0 before the weight 0.
    """

    values: tuple[str, ...] = ()
    is_flattened: bool = False
    ttl: int | None = None
    target: Choice | None = None
    evaluates_target: bool = False
    condition: Condition = UP
    place: Area | Site | Location | None = None
    rank: int = 0
    weight: int = 1


@dataclass(frozen=True, slots=True)
class Choice:
    """The record sets of one name and type, among which a routing policy chooses.

    `policy` is empty for simple routing.
    """

    name: str
    policy: str
    members: tuple[Member, ...]

    @property
    def sites(self) -> tuple[Site, ...]:
        """The different known places of its latency or geoproximity records."""
        return tuple(dict.fromkeys(member.place for member in self.members if isinstance(member.place, Site)))

    def all_members(self) -> Iterator[Member]:
        """The record sets of the whole tree."""
        for member in self.members:
            yield member
            if member.target:
                yield from member.target.all_members()

    def leaves(self) -> Iterator[Member]:
        """The record sets of the whole tree that have values."""
        return (member for member in self.all_members() if member.values)


@dataclass(slots=True)
class _Walk:
    """The way from a name through its aliases. `path` has the names so far, and `size` counts the record sets."""

    name: str
    type: str
    path: list[str] = field(default_factory=list)
    size: int = 0


class RecordSets:
    """The record sets of all exported zones. Adds the zones to the conversion."""

    def __init__(
        self, pages: Sequence[Page], health_checks: HealthChecks, collections: Collections, conversion: Conversion
    ) -> None:
        self._health_checks = health_checks
        self._collections = collections
        self._conversion = conversion
        self._entries: dict[Key, dict[str, Settings]] = {}
        keyed_pages = [(page, list(self._keyed(page))) for page in pages]
        self._add_zones(keyed_pages)
        for _, keyed_entries in keyed_pages:
            apexes = [name for (name, type), _ in keyed_entries if type == "SOA"]
            zone_of_page = apexes[0] if len(apexes) == 1 else ""
            for key, entry in keyed_entries:
                self._add(key, entry, zone_of_page)

    @property
    def keys(self) -> list[Key]:
        """All names with their types, in the order of the export."""
        return list(self._entries)

    def tree(self, name: str, type: str) -> Choice:
        """The record sets of a name and type, with all that their aliases lead to."""
        return self._choice(name, _Walk(name, type))

    def _keyed(self, page: Page) -> Iterator[tuple[Key, Settings]]:
        for entry in page.entries:
            key = None
            if isinstance(entry.peek("Name"), str):
                entry.label = f"record set {entry.peek('Name')!r}"
            with self._conversion.reading_object(entry.label):
                key = _name(entry.text("Name")), entry.text("Type")
                entry.label = " ".join(["record set", *key, entry.text("SetIdentifier", "")]).strip()
            if key:
                yield key, entry

    def _add_zones(self, keyed_pages: Sequence[tuple[Page, list[tuple[Key, Settings]]]]) -> None:
        """Adds a zone for each SOA record. With no SOA record and no --zone, the topmost NS records mark the zone."""
        soa_records: dict[str, object] = {}
        for page, keyed_entries in keyed_pages:
            for (name, type), entry in keyed_entries:
                soa = entry.peek("ResourceRecords")
                if type == "SOA" and soa_records.setdefault(name, soa) != soa:
                    cause = f"the export has two hosted zones named {name}, such as a public and a private one"
                    raise refused(page.file, cause, "import one of them")
        keys = [key for _, keyed_entries in keyed_pages for key, _ in keyed_entries]
        names = {name for name, _ in keys}
        delegated = {name for name, type in keys if type == "NS"}
        tops = {top for top in delegated if all(top in with_parents(name) for name in names)}
        if soa_records:
            self._conversion.zones.update(soa_records)
        elif not self._conversion.zones:
            self._conversion.zones.update(tops)
        if not soa_records:
            text = "has no SOA record, so it may be only a part of a zone: the names that it lacks are not imported"
            first_page, _ = keyed_pages[0]
            self._conversion.note(first_page.file.name, text)

    def _add(self, key: Key, entry: Settings, zone_of_page: str) -> None:
        """Indexes a record set. `zone_of_page` is empty if the page does not say which zone it is from."""
        name, type = key
        zone = zone_of(name, self._conversion.zones)
        is_in_child_zone = zone_of_page and zone and zone != zone_of_page and zone_of_page in with_parents(name)
        if is_in_child_zone:
            entry.skip_all()
            if key != (zone, "NS"):
                difference = f"left out: the {type} records in {zone_of_page}, because the name is in the zone {zone}"
                self._conversion.differs(name, difference, "add them if clients need them")
            return
        by_identifier = self._entries.setdefault(key, {})
        earlier = by_identifier.setdefault(str(entry.peek("SetIdentifier")), entry)
        if earlier is entry:
            return
        entry.skip_all()
        is_repeated = all(earlier.peek(setting) == entry.peek(setting) for setting in (*earlier.keys(), *entry.keys()))
        if not is_repeated and key != (zone, "NS"):
            self._conversion.differs(name, f"{entry.label} is in the export twice: the first is converted", BY_HAND)

    def _choice(self, name: str, walk: _Walk) -> Choice:
        if name in walk.path:
            raise Unusable(f"its aliases lead back to {name}")
        if len(walk.path) > MAX_ALIASES_IN_A_ROW:
            raise Unusable(f"it has more than {MAX_ALIASES_IN_A_ROW} aliases in a row")
        entries = self._entries[name, walk.type].values()
        walk.size += len(entries)
        if walk.size > MAX_TREE_SIZE:
            raise Unusable(f"its aliases lead to more than {MAX_TREE_SIZE:,} record sets")
        policies = (key for key in POLICIES for entry in entries if key in entry and entry.peek(key) is not False)
        policy = next(policies, "")
        if not policy and len(entries) > 1:
            difference = f"the routing policy of {name} is unknown: its record sets are answered equally often"
            self._conversion.differs(walk.name, difference, BY_HAND)
        walk.path.append(name)
        members = [self._usable_member(entry, policy, walk) for entry in entries]
        walk.path.pop()
        usable = [member for member in members if member]
        has_one_standby = len(usable) > 1 and sum(member.rank for member in usable) == 1
        if has_one_standby:
            usable = [_as_last_standby(member) if member.rank else member for member in usable]
        return Choice(name, policy, tuple(usable))

    def _usable_member(self, entry: Settings, policy: str, walk: _Walk) -> Member | None:
        """Converts a record set. If that fails, lists the record set and returns None.

        The error is raised instead if this is the only record set of its name, or if the tree has become too large.
        """
        depth = len(walk.path)
        siblings = self._entries[walk.path[-1], walk.type].values()
        try:
            return _routed(self._member(entry, walk), entry, policy, self._collections, siblings)
        except ValueError as error:
            del walk.path[depth:]
            if len(siblings) == 1 or walk.size > MAX_TREE_SIZE:
                raise
            entry.skip_all()
            remedy = error.remedy if isinstance(error, Unusable) and error.remedy else BY_HAND
            self._conversion.differs(walk.name, f"{entry.label} is left out, because {error}", remedy)
            return None

    def _member(self, entry: Settings, walk: _Walk) -> Member:
        if instance := entry.text("TrafficPolicyInstanceId", ""):
            remedy = f"`aws route53 get-traffic-policy-instance --id {instance}` names the policy: configure it by hand"
            if not entry.peek("ResourceRecords") and "AliasTarget" not in entry:
                raise Unusable("a traffic policy answers it, whose rules are not in the export", remedy)
            self._conversion.differs(walk.name, "the rules of its traffic policy are not in the export", remedy)
        check_id = entry.text("HealthCheckId", "")
        condition = self._health_checks.condition(check_id, walk.path[-1]) if check_id else UP
        member = Member(condition=condition)
        member = self._alias(member, entry, walk) if "AliasTarget" in entry else _with_values(member, entry, walk.type)
        gets_default_check = self._conversion.default_check and member.values and walk.type in STEERED_TYPES
        return replace(member, condition=OPEN) if gets_default_check and member.condition == UP else member

    def _alias(self, member: Member, entry: Settings, walk: _Walk) -> Member:
        if not entry.peek("ResourceRecords"):
            entry.skip("ResourceRecords")  # some programs write an empty list
        alias = entry.child("AliasTarget")
        target = _name(alias.text("DNSName"))
        evaluates_target = alias.flag("EvaluateTargetHealth", False)
        if source := self._source_of(target, walk.type):
            choice = self._choice(source, walk)
            if not choice.members:
                raise Unusable(f"no record set of {target} can be converted")
            return replace(member, target=choice, evaluates_target=evaluates_target)
        if self._is_in_exported_zone(target):
            raise Unusable(f"the alias leads to {target}, which has no {walk.type} records", "add them, if it is used")
        if walk.type not in STEERED_TYPES:
            remedy = f"add the records that `dig {target} {walk.type}` shows"
            raise Unusable(f"the alias leads to {target}, and only A and AAAA records can be flattened", remedy)
        condition = member.condition
        if evaluates_target:
            difference = f"Route 53 knows the health of {target} (EvaluateTargetHealth), and trunkline does not"
            remedy = "for failover, give it a monitor, as --monitor https does"
            if self._conversion.default_check:
                remedy = "make sure that its monitor, if it has one, fails when its targets are down"
            condition = both(condition, unknown(difference, remedy))
        host = normalize_endpoint(target)
        return Member((host,), is_flattened=walk.type != "CNAME", ttl=AWS_TTL, condition=condition)

    def _source_of(self, name: str, type: str) -> str | None:
        """The name whose record sets answer a query: the name itself, or else a wildcard (RFC 4592)."""
        if (name, type) in self._entries:
            return name
        closest = next((suffix for suffix in with_parents(name) if suffix in self._existing_names), name)
        has_wildcard = closest != name and (f"*.{closest}", type) in self._entries
        return f"*.{closest}" if has_wildcard and self._is_in_exported_zone(name) else None

    @cached_property
    def _existing_names(self) -> set[str]:
        """The names with records, and all names above them."""
        return {suffix for name, _ in self._entries for suffix in with_parents(name)}

    def _is_in_exported_zone(self, name: str) -> bool:
        """Whether a name is in one of the zones, and not delegated from it."""
        for suffix in with_parents(name):
            if suffix in self._conversion.zones:
                return True
            if (suffix, "NS") in self._entries:
                return False
        return False


def _as_last_standby(member: Member) -> Member:
    """A standby that Route 53 always counts as healthy stays so with the option --monitor, also behind an alias."""
    if member.target and len(member.target.members) == 1:
        only_member = _as_last_standby(member.target.members[0])
        return replace(member, target=replace(member.target, members=(only_member,)))
    if member.condition == OPEN:
        return replace(member, condition=replace(OPEN, is_last_standby=True))
    return member


def _with_values(member: Member, entry: Settings, type: str) -> Member:
    values = [_with_decimal_escapes(record.text("Value")) for record in entry.children("ResourceRecords")]
    if not values:
        raise Unusable(f"{entry.label} has no values")
    if type in ("A", "AAAA"):
        values = [_ip_address(value.strip(), type) for value in values]
    return replace(member, values=tuple(dict.fromkeys(values)), ttl=entry.number("TTL", None))


def _ip_address(value: str, type: str) -> str:
    """The normalized value of an A or AAAA record. It may be one that no server can have, such as 0.0.0.0."""
    try:
        return str(IPv4Address(value) if type == "A" else IPv6Address(value))
    except ValueError:
        raise Unusable(f"{value!r} is not an address of the type {type}") from None


def _routed(
    member: Member, entry: Settings, policy: str, collections: Collections, siblings: Iterable[Settings]
) -> Member:
    """The member with what the routing policy needs to know about it."""
    match policy:
        case "Weight":
            weight = entry.number("Weight")
            if weight < 0:
                raise Unusable(f"the weight of {entry.label} is negative")
            return replace(member, weight=weight) if weight else replace(member, rank=1)
        case "Failover":
            role = entry.choice("Failover", ("PRIMARY", "SECONDARY"))
            return replace(member, rank=0 if role == "PRIMARY" else 1)
        case "GeoLocation":
            return replace(member, place=_area(entry.child(policy), siblings))
        case "CidrRoutingConfig":
            routing = entry.child(policy)
            collection_id = routing.text("CollectionId")
            location = routing.text("LocationName")
            return member if location == "*" else replace(member, place=collections.location(collection_id, location))
        case "Region":
            return replace(member, place=site_of(entry.text("Region")))
        case "GeoProximityLocation":
            return replace(member, place=_site(entry.child(policy)))
        case "MultiValueAnswer":
            if not entry.flag("MultiValueAnswer") or not member.values or member.is_flattened:
                raise Unusable(f"{entry.label} is among multivalue answers, but is not a multivalue answer")
    return member


def _area(location: Settings, siblings: Iterable[Settings]) -> Area | None:
    country = location.text("CountryCode", "")
    if country == "*":
        return None
    area = Area(country) if country else Area(continent=location.choice("ContinentCode", CONTINENTS))
    subdivision = location.text("SubdivisionCode", "")
    is_western = country == "US" and subdivision in WESTERN_STATES
    if is_western and _has_one_western_answer(siblings):
        return Area(country, part=WESTERN_US)  # which needs no divided table
    if state := line_of_state(country, subdivision):
        return Area(country, part=state)
    if subdivision or not any(area.lines()):
        code = f"{country}-{subdivision}" if subdivision else country or area.continent
        remedy = "its clients get the answer of the wider place, unless you add a custom line with their networks"
        raise Unusable(f"trunkline has no line for {code}", remedy)
    return area


def _has_one_western_answer(entries: Iterable[Settings]) -> bool:
    """Whether all western states of the US have record sets, with the same values and health check."""
    states = [{"CountryCode": "US", "SubdivisionCode": state} for state in WESTERN_STATES]
    western = [entry for entry in entries if entry.peek("GeoLocation") in states]
    answers = [list(map(entry.peek, ("ResourceRecords", "AliasTarget", "HealthCheckId"))) for entry in western]
    return len(answers) == len(states) == answers.count(answers[0])


def _site(location: Settings) -> Site | None:
    bias = max(-MAX_BIAS, min(MAX_BIAS, location.number("Bias", 0)))
    if "Coordinates" not in location:
        region = location.text("LocalZoneGroup", "") or location.text("AWSRegion")
        site = site_of(region)
        return Site(site.point, bias=bias) if site else None
    coordinates = location.child("Coordinates")
    latitude = float(str(coordinates.value("Latitude")))
    longitude = float(str(coordinates.value("Longitude")))
    return Site(Point(latitude, longitude), bias=bias)


def _name(text: str) -> str:
    """The normalized form of a name as Route 53 writes it."""
    return normalize_name(_with_decimal_escapes(text))


def _with_decimal_escapes(text: str) -> str:
    """Converts the octal escapes of Route 53 to the decimal escapes of zone files."""
    return _ESCAPE.sub(lambda match: f"\\{int(match[1], 8):03}" if match[1] else match[0], text)
