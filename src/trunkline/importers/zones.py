"""Decides which names become records and which become access domains, and writes the zones.

A name whose answers depend on the line, on weights or on health becomes an access domain. Everything else stays a
record of its zone.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.values.endpoint import RECORD_TYPE_OF, endpoint_type, normalize_endpoint
from trunkline.importers.answers import POOL_TYPE_OF, Body, Group, Server, Steering
from trunkline.importers.conversion import Conversion, RecordSet, Steered, zone_of

SECOND_LEVEL_LABELS = ("ac", "co", "com", "edu", "gov", "net", "org")
"""Below a country's top-level domain, these labels usually belong to the registry, as in com.cn."""


class _SingleHost(NamedTuple):
    """A flattened host name that all clients get at all times."""

    ttl: int | None
    host: str


@dataclass(slots=True)
class Zones:
    """The records and the steered names of all zones, by name and type."""

    names: Collection[str]
    conversion: Conversion
    records: dict[tuple[str, str], RecordSet] = field(default_factory=dict)
    steered: dict[tuple[str, str], Steered] = field(default_factory=dict)
    _single_hosts: dict[str, dict[str, _SingleHost]] = field(default_factory=dict)
    """By name and type. They are added last, because the same host for A and AAAA becomes one ALIAS record."""

    @classmethod
    def of(cls, conversion: Conversion) -> Zones:
        """Everything in the conversion that is in one of its zones."""
        zones = cls(conversion.zones or _guess_zones(conversion), conversion)
        for (name, type), record_set in conversion.records.items():
            if zones.require_zone(name):
                zones.records[name, type] = record_set
        for (name, type), steered in conversion.steered.items():
            if zones.require_zone(name):
                zones._add_steered(name, type, steered)
        zones._add_single_hosts()
        zones._replace_cnames()
        return zones

    def require_zone(self, name: str) -> bool:
        """Whether the name is in one of the zones. A name outside all zones is listed as left out."""
        if zone_of(name, self.names):
            return True
        remedy = f"add its zone, such as --zone {_likely_zone(name)}"
        self.conversion.differs(name, "left out, because it is in none of the zones", remedy)
        return False

    def bodies(self, nameservers: Sequence[str]) -> Iterator[Body]:
        """The zones as in a configuration file. `nameservers` replace the NS records of each zone."""
        by_zone: dict[str, list[Body]] = defaultdict(list)
        for (name, type), (ttl, data) in self.records.items():
            zone = zone_of(name, self.names)
            if name == zone and type == "NS" and nameservers:
                continue
            record_set: Body = {"name": _name_in_zone(name, zone), "type": type}
            if ttl is not None:
                record_set["ttl"] = ttl
            record_set["data"] = list(data)
            by_zone[zone].append(record_set)
        exported_zones = {zone_of(name, self.names) for name, _ in (*self.records, *self.steered)}
        children: dict[str, list[str]] = defaultdict(list)
        for zone in sorted(self.names):
            _, _, parent_name = zone.partition(".")
            children[zone_of(parent_name, self.names)].append(zone)
        for zone in sorted(self.names):
            if zone not in exported_zones or not self.conversion.has_whole_zones:
                remedy = "if the node has this zone, delete it under `zones`, or `apply` removes its records"
                self.conversion.note(zone, f"has no records in the export: {remedy}")
            record_sets = [*self._name_servers(zone, nameservers), *by_zone[zone]]
            record_sets += [self._delegation(zone, child, nameservers) for child in children[zone]]
            yield {"name": zone, "records": record_sets}

    def _delegation(self, zone: str, child: str, nameservers: Sequence[str]) -> Body:
        """The NS records for a child zone that is imported together with its parent."""
        exported = self.records.get((child, "NS"), RecordSet(None, {f"ns1.{child}.": None}))
        data = [f"{server}." for server in nameservers] or list(exported.data)
        return {"name": child.removesuffix(f".{zone}"), "type": "NS", "data": data}

    def _name_servers(self, zone: str, nameservers: Sequence[str]) -> list[Body]:
        """The NS records that must be added at the apex."""
        exported = self.records.get((zone, "NS"))
        if not nameservers:
            present = next(iter(exported.data)) if exported else f"the placeholder ns1.{zone}"
            self.conversion.note(zone, f"its NS record is {present}: name your own name servers with --nameserver")
            if exported:
                return []
        servers = nameservers or [f"ns1.{zone}"]
        return [{"name": "@", "type": "NS", "data": [f"{server}." for server in servers]}]

    def _add_steered(self, name: str, type: str, steered: Steered) -> None:
        """Adds an access domain, or records if they give the same answers."""
        ttl, steering = steered
        group = steering.groups[0]
        is_constant = len(steering.groups) == 1 and group.is_a_record_set
        if not (is_constant and self.conversion.has_whole_zones):
            self._add_access_domain(name, type, steered)
        elif group.has_flattened:
            self._single_hosts.setdefault(name, {})[type] = _SingleHost(ttl, group.servers[0].endpoint)
        else:
            data = dict.fromkeys(map(_data, group.servers))
            self.records[name, RECORD_TYPE_OF[group.type]] = RecordSet(ttl, data)

    def _add_access_domain(self, name: str, type: str, steered: Steered) -> None:
        """Adds an access domain. The apex of a zone cannot have a CNAME, so its host names are flattened."""
        if name not in self.names:
            self.steered[name, type] = steered
            return
        address_types = list(POOL_TYPE_OF) if type == "CNAME" else [type]
        for address_type in address_types:
            flattened = steered.steering.flattened(address_type)
            self.steered.setdefault((name, address_type), Steered(steered.ttl, flattened))

    def _add_single_hosts(self) -> None:
        """Adds an ALIAS record for each name with the same host for A and AAAA.

        Other names get an access domain for each of their types, so that a name without IPv6 addresses gets none.
        """
        for name, by_type in self._single_hosts.items():
            if by_type.get("A") == by_type.get("AAAA"):
                ttl, host = by_type["A"]
                self.records[name, "ALIAS"] = RecordSet(ttl, {f"{host}.": None})
                continue
            for type, (ttl, host) in by_type.items():
                self.steered[name, type] = _constant_answer(Server(host).flattened(type), ttl)

    def _replace_cnames(self) -> None:
        """Replaces each CNAME record that shares its name with other records.

        DNS does not allow this, but some providers accept it. An access domain answers with the same CNAME, and leaves
        the other records as they are. At the apex, the CNAME becomes an ALIAS record.
        """
        types: dict[str, set[str]] = defaultdict(set)
        for name, type in (*self.records, *self.steered):
            types[name].add(type)
        for name, types_of_name in types.items():
            is_alone = len(types_of_name) == 1 and name not in self.names
            if is_alone or (name, "CNAME") not in self.records:
                continue
            cname = self.records.pop((name, "CNAME"))
            with self.conversion.reading(name, "the CNAME record"):
                self._replace_cname(name, cname, types_of_name)

    def _replace_cname(self, name: str, cname: RecordSet, types: Collection[str]) -> None:
        if name in self.names and "ALIAS" not in types:
            self.records[name, "ALIAS"] = cname
            return
        target, *other_targets = cname.data
        free_types = [type for type in POOL_TYPE_OF if type not in types]
        if other_targets or not free_types or "ALIAS" in types:
            raise ValueError("the name has other answers for the same queries")
        if (name, "CNAME") in self.steered:
            return
        server = Server(normalize_endpoint(target.removesuffix(".")))
        for type in free_types:
            self.steered[name, type] = _constant_answer(server, cname.ttl)


def _name_in_zone(name: str, zone: str) -> str:
    """The name relative to the zone.

    If the relative name would itself end with the zone's name, the absolute name is returned. Otherwise it would look
    like an absolute name whose final dot was forgotten.
    """
    relative = name.removesuffix(zone).removesuffix(".")
    if f".{relative}".endswith(f".{zone}"):
        return f"{name}."
    return relative or "@"


def _constant_answer(server: Server, ttl: int | None) -> Steered:
    return Steered(ttl, Steering([Group((server,))], "sequence"))


def _data(server: Server) -> str:
    return f"{server.endpoint}." if endpoint_type(server.endpoint) == "domain" else server.endpoint


def _guess_zones(conversion: Conversion) -> set[str]:
    """The zones for an export that names none: the parents of its names, without those that are below another."""
    names = {name for name, _ in (*conversion.records, *conversion.steered)}
    names |= {body["name"] for body in conversion.objects.get("access_domains", ())}
    parents = {_likely_zone(name) for name in names}
    zones = {zone for zone in parents if parents.isdisjoint(with_parents(zone)[1:])}
    for zone in zones:
        conversion.note(zone, "is assumed to be a zone, because the export names none: set the zones with --zone")
    return zones


def _likely_zone(name: str) -> str:
    """The parent of a name; or the name itself, if its parent belongs to a registry, as com and com.cn do."""
    _, _, parent = name.partition(".")
    labels = parent.split(".")
    is_top_level = len(labels) == 1
    is_of_registry = len(labels) == 2 and labels[0] in SECOND_LEVEL_LABELS and len(labels[1]) == len("cn")
    return name.removeprefix("*.") if is_top_level or is_of_registry else parent
