"""Amazon Route 53: the responses of list-resource-record-sets, with those about health checks and CIDR locations."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import country_line
from trunkline.providers.conversion import DEFAULT, Body, Conversion, Group, Server, usable_name, with_endpoint
from trunkline.providers.export import ExportFile, Json, Provider, refused, responses

CONTINENTS = {
    "AF": "os_africa",
    "AN": "oversea",
    "AS": "os_asia",
    "EU": "os_euro",
    "NA": "os_namerica",
    "OC": "os_oceanica",
    "SA": "os_samerica",
}
REGIONS = {
    "af": "os_africa",
    "ap": "os_asia",
    "ap-southeast-2": "os_oceanica",
    "ap-southeast-4": "os_oceanica",
    "ca": "os_namerica",
    "cn": "internal",
    "eu": "os_euro",
    "il": "os_asia",
    "me": "os_asia",
    "mx": "os_namerica",
    "sa": "os_samerica",
    "us": "os_namerica",
}
"""The line with the users near a region, by its name or the first part of it."""

PROTOCOLS = {
    "HTTP": "http",
    "HTTP_STR_MATCH": "http",
    "HTTPS": "https",
    "HTTPS_STR_MATCH": "https",
    "TCP": "tcp",
}
ALIAS_TTL = 60
"""Seconds. Aliases have the TTL of their target, which is 60 for load balancers."""

MAX_ALIASES = 8
"""Aliases that are followed from one name."""

_OCTAL = re.compile(r"\\([0-3][0-7]{2})")

Key = tuple[str, str]


@dataclass(slots=True)
class _Zone:
    """Record sets by name and type, monitors by the id of the health check, and lines by the name of a location."""

    conversion: Conversion
    sets: dict[Key, list[Json]] = field(default_factory=lambda: defaultdict(list))
    monitors: dict[str, str] = field(default_factory=dict)
    locations: dict[str, str] = field(default_factory=dict)

    def add(self, key: Key) -> None:
        """Adds the answers of one name and type."""
        name, type = key
        first = self.sets[key][0]
        if "SetIdentifier" not in first and "AliasTarget" not in first:
            self.conversion.record(name, type, first.get("TTL"), _values(first))
        elif type not in ("A", "AAAA", "CNAME"):
            self.conversion.decide(
                name, f"its {type} records depend on the client: after the import, all get the first ones"
            )
            self.conversion.record(name, type, first.get("TTL"), _values(first))
        else:
            groups, policy = self.groups(key, MAX_ALIASES)
            ttl = min((one["TTL"] for one in self.sets[key] if one.get("TTL")), default=ALIAS_TTL)
            if len(groups) == 1 and groups[0].type == "domain" and name in self.conversion.zones:
                target = groups[0].servers[0].endpoint
                self.conversion.decide(name, f"is an alias for {target}: add the {type} records of that name")
            else:
                self.conversion.steer(name, type, ttl, groups, policy)

    def groups(self, key: Key, most: int) -> tuple[list[Group], str]:
        """The groups of a name and type, and the policy that chooses among them; aliases are followed."""
        name, type = key
        sets = [one for one in self.sets[key] if one.get("Weight") != 0]
        if len(sets) < len(self.sets[key]):
            self.conversion.decide(
                name, "a record set has the weight 0, which is used only if all others fail: left out"
            )
        found = [(one, group) for one in sets if (group := self._group(name, type, one, most))]
        if not found:
            return [], ""
        first = found[0][0]
        if "Failover" in first:
            found.sort(key=lambda one: one[0]["Failover"] != "PRIMARY")
            return [group for _, group in found], "sequence"
        if "Weight" in first:
            return [replace(group, weight=one["Weight"]) for one, group in found], "weight"
        if first.get("MultiValueAnswer"):
            return [Group(tuple(server for _, group in found for server in group.servers))], ""
        if "SetIdentifier" not in first:
            return [found[0][1]], ""
        return [*self._by_line(name, found)], "source_nearest"

    def _by_line(self, name: str, found: Sequence[tuple[Json, Group]]) -> Iterator[Group]:
        has_china = any(_country(one) == "CN" for one, _ in found)
        nearest = [one for one, _ in found if one.get("Region") or one.get("GeoProximityLocation")]
        if nearest:
            self.conversion.decide(
                name, "is answered by latency or distance: after the import by continent, others get the first"
            )
        for one, group in found:
            lines = self._lines(name, one, has_china)
            if nearest and one is nearest[0]:
                lines = (*lines, DEFAULT)
            if lines:
                yield replace(group, lines=lines)

    def _lines(self, name: str, one: Json, has_china: bool) -> tuple[str, ...]:
        place = one.get("GeoLocation") or {}
        if "SubdivisionCode" in place and place["SubdivisionCode"] != "*":
            where = f"{place['CountryCode']}-{place['SubdivisionCode']}"
            self.conversion.decide(name, f"has an answer for {where} alone, which is not a line in trunkline: left out")
            return ()
        if country := _country(one):
            return (DEFAULT if country == "*" else country_line(country),)
        if continent := place.get("ContinentCode"):
            return (CONTINENTS[continent], *(["internal"] if continent == "AS" and not has_china else []))
        if "CidrRoutingConfig" in one:
            return self._location(name, one["CidrRoutingConfig"])
        region = one.get("Region") or one.get("GeoProximityLocation", {}).get("AWSRegion", "")
        return (REGIONS.get(region) or REGIONS.get(region.partition("-")[0], DEFAULT),)

    def _location(self, name: str, given: Json) -> tuple[str, ...]:
        location = given["LocationName"]
        if location != "*" and location not in self.locations:
            remedy = "export them with aws route53 list-cidr-blocks"
            self.conversion.decide(
                name, f"the networks of {location} are not in the export, so it is left out: {remedy}"
            )
            return ()
        return (self.locations.get(location, DEFAULT),)

    def _group(self, name: str, type: str, one: Json, most: int) -> Group | None:
        """The servers of one record set."""
        if not (alias := one.get("AliasTarget")):
            monitors = self._monitors(name, one)
            return Group(tuple(with_endpoint(Server(value, monitors=monitors)) for value in _values(one)))
        target = _name(alias["DNSName"])
        if (target, type) not in self.sets:
            return Group((with_endpoint(Server(target, monitors=self._monitors(name, one))),))
        if not most:
            self.conversion.decide(name, f"leads back to itself through {target}: left out")
            return None
        groups, policy = self.groups((target, type), most - 1)
        if policy == "source_nearest" or len({group.type for group in groups}) > 1:
            self.conversion.decide(
                name, f"depends on the client in two steps, through {target}: only the first step is imported"
            )
            groups = groups[:1]
        servers = [replace(server, weight=group.weight) for group in groups for server in group.servers]
        return Group(tuple(servers), policy=policy or groups[0].policy) if servers else None

    def _monitors(self, name: str, one: Json) -> tuple[str, ...]:
        if not (check := one.get("HealthCheckId")):
            return ()
        if check not in self.monitors:
            self.conversion.decide(
                name, f"its health check {check} is not in the export: add the output of aws route53 list-health-checks"
            )
        return tuple(monitor for monitor in [self.monitors.get(check)] if monitor)


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    zone = _Zone(conversion)
    for file, one in responses(files):
        if one.get("IsTruncated") or one.get("NextToken"):
            raise refused(
                file, "the list is not complete", "export it without --max-items, or give all pages in one file"
            )
        if "ResourceRecordSets" in one:
            for each in one["ResourceRecordSets"]:
                zone.sets[_name(each["Name"]), each["Type"]].append(each)
        elif "HealthChecks" in one:
            for each in one["HealthChecks"]:
                if body := _monitor(each, conversion):
                    zone.monitors[each["Id"]] = conversion.add_monitor(body)
        elif "CidrBlocks" in one:
            zone.locations |= _add_locations(one, conversion)
        else:
            raise refused(file, "not a response of list-resource-record-sets", "see trunkline import --help")
    apexes = {name for name, type in zone.sets if type == "SOA"}
    conversion.zones |= apexes or {min((name for name, type in zone.sets if type == "NS"), key=len, default="")} - {""}
    for key in [*zone.sets]:
        zone.add(key)


def _monitor(check: Json, conversion: Conversion) -> Body | None:
    """The monitor for a health check; None if there is none for its type."""
    given = check["HealthCheckConfig"]
    protocol = PROTOCOLS.get(given["Type"])
    if not protocol or given.get("Inverted") or given.get("Disabled"):
        conversion.decide(
            check["Id"], f"this health check ({given['Type']}) has no equivalent: its servers count as up"
        )
        return None
    host = given.get("FullyQualifiedDomainName")
    path = given.get("ResourcePath")
    name = " ".join(str(part) for part in (protocol, host, given.get("Port"), (path or "").strip("/")) if part)
    body: Body = {"name": usable_name(name), "protocol": protocol, "interval": given.get("RequestInterval", 30)}
    body |= {"evaluation_count": given.get("FailureThreshold", 3)}
    body |= {"port": given["Port"]} if given.get("Port") else {}
    if protocol != "tcp":
        body |= {"status_threshold": 400} | ({"host": host} if host else {}) | ({"path": path} if path else {})
        body |= {"body_text": given["SearchString"]} if given.get("SearchString") else {}
    return body


def _add_locations(response: Json, conversion: Conversion) -> dict[str, str]:
    """Lines for the locations of a CIDR collection, by their names."""
    networks: dict[str, list[str]] = defaultdict(list)
    for one in response["CidrBlocks"]:
        networks[one["LocationName"]].append(one["CidrBlock"])
    codes = {name: f"cidr-{re.sub('[^a-z0-9_-]', '-', name.lower())}"[:64] for name in networks}
    for name, code in codes.items():
        conversion.documents["lines"][code] = {"name": code, "title": name, "networks": networks[name]}
    return codes


def _country(one: Json) -> str:
    return str((one.get("GeoLocation") or {}).get("CountryCode", ""))


def _values(one: Json) -> list[str]:
    return [_decimal(each["Value"]) for each in one.get("ResourceRecords", [])]


def _name(text: str) -> str:
    """A normalized name. Route 53 writes other characters than letters as octal numbers of their bytes."""
    data = _OCTAL.sub(lambda match: chr(int(match[1], 8)), text).encode("latin-1", "replace")
    return normalize_name(data.decode("utf-8", "replace").removesuffix("."))


def _decimal(value: str) -> str:
    """The same data with escapes as in zone files, where the numbers are decimal."""
    return _OCTAL.sub(lambda match: f"\\{int(match[1], 8):03}", value)


PROVIDER = Provider(
    "route53",
    "Amazon Route 53",
    "aws route53 list-resource-record-sets --hosted-zone-id ID > records.json",
    _read,
)
