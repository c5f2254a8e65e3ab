"""The two sides of a topology record, and regions: which clients, pools or members they select.

A client, pool or member is described by its *traits*: its lines, the subnets that contain it, its pool and its data
centre. Everything has the trait `default`.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache
from ipaddress import ip_network
from itertools import islice

from trunkline.documents.values.ip_text import IPNetwork
from trunkline.importers.f5.destinations import without_route_domain
from trunkline.importers.f5.objects import EXPORT_ALL, Entry, Objects, plain_name, without_folder
from trunkline.importers.f5.syntax import RECORD_TYPES
from trunkline.importers.listing import Caveat
from trunkline.importers.places import continent_lines, line_of_country, line_of_state
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.catalogue import DEFAULT, read_rows

Trait = str | tuple[str, str] | IPNetwork
"""A line, the kind and name of an object, or a subnet."""
Traits = frozenset[Trait]

CARRIERS = {
    "chinatelecom": "telecom",
    "chinaunicom": "unicom",
    "chinamobilnetwork": "mobile",
    "chinamobile": "mobile",
    "chinaeducationnetwork": "edu",
    "cernet": "edu",
    "shanghaitelecom": "cn_telecom_shanghai",
}

NETCOM = {"cnc": "unicom", "beijingcnc": "cn_unicom_beijing", "shanghaicnc": "cn_unicom_shanghai"}
"""China Netcom has become a part of China Unicom, so these lines are wider than BIG-IP's lists."""

EVERYONE = ip_network("0.0.0.0/0")
MAX_REGION_DEPTH = 20
MAX_REGION_PARTS = 10_000
"""The maximum number of regions within a region. A region that is reached several times counts each time."""

CUSTOM_LINE = "add a custom line with its networks"

_PROVINCE_SUFFIX = re.compile(r"(sheng|shi|(zhuangzu|huizu|uygur)?(zizhiqu)?)$")


@dataclass(eq=False, slots=True)
class Selector:
    """Selects clients, pools or members.

    A candidate is selected if it has one of the `traits`, or if one of the `parts` selects it. It is never selected if
    one of the `exceptions` selects it.
    """

    label: str
    traits: set[Trait] = field(default_factory=set)
    parts: list[Selector] = field(default_factory=list)
    exceptions: list[Selector] = field(default_factory=list)
    caveats: list[Caveat] = field(default_factory=list)
    settings: Settings | None = None
    """Set for a region."""
    names_a_place: bool = False

    def selects(self, traits: Traits) -> bool:
        """Whether it selects the client, pool or member with these traits."""
        if any(exception.selects(traits) for exception in self.exceptions):
            return False
        shares_a_trait = not self.traits.isdisjoint(traits)
        return shares_a_trait or any(part.selects(traits) for part in self.parts)

    def tree(self) -> Iterator[Selector]:
        """This selector and all that it consists of."""
        yield self
        for selector in (*self.parts, *self.exceptions):
            yield from selector.tree()


class Selectors:
    """Reads selectors. Each region is read once."""

    def __init__(self, objects: Objects) -> None:
        self._objects = objects
        self._regions: dict[Entry, Selector] = {}

    def read(self, text: str, depth: int = 0) -> Selector:
        """The selector for a text such as `not country DE`. Raises ValueError if it is not valid."""
        kind, _, value = text.partition(" ")
        if kind == "not" and not value.startswith("not "):
            return Selector(text, {DEFAULT}, exceptions=[self.read(value, depth)])
        if kind == "subnet":
            network = ip_network(without_route_domain(value), strict=False)
            return Selector(value, {DEFAULT if network == EVERYONE else network})
        if kind in ("pool", "datacenter"):
            return Selector(text, {(kind, self._name_of(kind, value))})
        if kind in ("continent", "country", "state", "isp", "geoip-isp"):
            return _place(kind, without_folder(value) if kind == "isp" else value)
        if kind != "region":
            raise Unusable(f"`{text}` is not a subnet, place, region, pool or data centre")
        entry = self._objects.find("region", value)
        if entry is None:
            return Selector(text, caveats=[Caveat(f"the region {plain_name(value)} is not in the export", EXPORT_ALL)])
        return self.region(entry, depth)

    def region(self, entry: Entry, depth: int = 0) -> Selector:
        """A region. Members with `not` are exceptions. A region with only such members selects all but them."""
        if depth > MAX_REGION_DEPTH:
            raise Unusable(f"the region {entry.name} contains itself, or is nested more than {MAX_REGION_DEPTH} deep")
        if entry in self._regions:
            return self._regions[entry]
        region = Selector(entry.short_name, settings=entry.settings)
        excluded = Selector(f"not {entry.short_name}")
        members = entry.settings.named_children("region-members")
        for member in members:
            selector = self.read(member.removeprefix("not "), depth + 1)
            _include(excluded if member.startswith("not ") else region, selector)
        region.exceptions.append(excluded)
        if members and all(member.startswith("not ") for member in members):
            region.traits.add(DEFAULT)
        parts_beyond_limit = islice(region.tree(), MAX_REGION_PARTS, None)
        if any(parts_beyond_limit):
            raise Unusable(f"the region {entry.name} contains too many other regions")
        self._regions[entry] = region
        return region

    def _name_of(self, kind: str, reference: str) -> str:
        """The name under which the export has a pool or data centre."""
        type, _, name = reference.partition(" ")
        name = name if name and type in RECORD_TYPES else reference
        return self._objects.name_of(kind, name)


def _include(whole: Selector, part: Selector) -> None:
    """Adds a member to a region. Simple members are merged, because a region may have thousands."""
    if part.settings is not None or part.exceptions:
        whole.parts.append(part)
        return
    whole.traits |= part.traits
    whole.caveats += part.caveats
    whole.names_a_place |= part.names_a_place


def _place(kind: str, value: str) -> Selector:
    """The selector for a location or carrier. If trunkline has no line for it, it selects nothing and has a caveat."""
    selector = Selector(f"{kind} {value}", set(_lines(kind, value)), names_a_place=True)
    if kind == "isp" and value.lower() in NETCOM:
        line = NETCOM[value.lower()]
        selector.traits.add(line)
        selector.caveats.append(
            Caveat(f"the isp {value} became the wider line {line}", f"to keep it apart, {CUSTOM_LINE}")
        )
    elif not selector.traits:
        text = f"topology names the {kind} {value}, which has no line: its clients count as being elsewhere"
        selector.caveats.append(Caveat(text, CUSTOM_LINE))
    return selector


def _lines(kind: str, value: str) -> list[str]:
    line = None
    if kind == "continent":
        return list(continent_lines(value))
    if kind == "country":
        line = line_of_country(value.upper())
    elif kind == "isp":
        line = CARRIERS.get(value.lower())
    elif kind == "state" and value.startswith("CN/"):
        full_name = _letters(value.removeprefix("CN/"))
        short_name = _PROVINCE_SUFFIX.sub("", full_name)
        line = _provinces().get(short_name)
    elif kind == "state":
        country, _, name = value.partition("/")
        line = line_of_state(country.upper(), name)
    return [line] if line else []


@cache
def _provinces() -> dict[str, str]:
    """The lines of the provinces of China by their names in English and in pinyin."""
    lines = {"neimongol": "cn_region_neimenggu"}
    for row in read_rows("provinces.csv"):
        lines |= dict.fromkeys((row["code"], _letters(row["name"])), f"cn_region_{row['code']}")
    return lines


def _letters(name: str) -> str:
    return re.sub("[^a-z]", "", name.lower())
