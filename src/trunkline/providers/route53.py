"""Amazon Route 53: the responses of list-resource-record-sets, and responses about health checks and CIDR locations."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import DEFAULT, country_line
from trunkline.providers.answers import Body, Check, Group, Server, Steering, normalize_server
from trunkline.providers.conversion import Conversion
from trunkline.providers.export import ExportFile, Json, Provider, refused, responses
from trunkline.providers.naming import usable_name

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
"""The line of the users near an AWS region, by the region's name or its prefix."""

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


class _Answer(NamedTuple):
    """A record set of the export, and its servers."""

    record_set: Json
    group: Group


@dataclass(slots=True)
class _Zone:
    """Record sets by name and type, monitors by the id of the health check, and lines by the name of a location."""

    conversion: Conversion
    sets: dict[Key, list[Json]] = field(default_factory=lambda: defaultdict(list))
    monitors: dict[str, Check] = field(default_factory=dict)
    locations: dict[str, str] = field(default_factory=dict)

    def add(self, key: Key) -> None:
        """Adds the answers of one name and type."""
        name, type = key
        first = self.sets[key][0]
        if "SetIdentifier" not in first and "AliasTarget" not in first:
            self.conversion.record(name, type, first.get("TTL"), _values(first))
        elif type not in ("A", "AAAA", "CNAME") and "AliasTarget" in first:
            target = _name(first["AliasTarget"]["DNSName"])
            self.conversion.note(name, f"its {type} records are an alias for {target}: add those of that name")
        elif type not in ("A", "AAAA", "CNAME"):
            self.conversion.note(
                name, f"its {type} records depend on the client: after the import, all get the first ones"
            )
            self.conversion.record(name, type, first.get("TTL"), _values(first))
        else:
            groups, policy = self.groups(key, MAX_ALIASES)
            ttl = min((record_set["TTL"] for record_set in self.sets[key] if record_set.get("TTL")), default=ALIAS_TTL)
            self.conversion.steer(name, type, ttl, Steering(groups, policy))

    def groups(self, key: Key, aliases_left: int) -> tuple[list[Group], str]:
        """The groups of a name and type, and the policy that chooses among them; aliases are followed."""
        name, type = key
        record_sets = [record_set for record_set in self.sets[key] if record_set.get("Weight") != 0]
        if len(record_sets) < len(self.sets[key]):
            self.conversion.note(name, "a record set has the weight 0, which is used only if all others fail: left out")
        answers = []
        for record_set in record_sets:
            if group := self._group(name, type, record_set, aliases_left):
                answers.append(_Answer(record_set, group))
        if not answers:
            return [], ""
        first = answers[0]
        if "Failover" in first.record_set:
            answers.sort(key=lambda answer: answer.record_set["Failover"] != "PRIMARY")
            return [answer.group for answer in answers], "sequence"
        if "Weight" in first.record_set:
            return [replace(group, weight=record_set["Weight"]) for record_set, group in answers], "weight"
        if first.record_set.get("MultiValueAnswer"):
            return [Group(tuple(server for answer in answers for server in answer.group.servers))], ""
        if "SetIdentifier" not in first.record_set:
            return [first.group], ""
        return list(self._by_line(name, answers)), "source_nearest"

    def _by_line(self, name: str, answers: Sequence[_Answer]) -> Iterator[Group]:
        has_china = any(_country(answer.record_set) == "CN" for answer in answers)
        first_by_distance = next((answer for answer in answers if _is_by_distance(answer.record_set)), None)
        if first_by_distance:
            self.conversion.note(
                name, "is answered by latency or distance: after the import by continent, others get the first"
            )
        for answer in answers:
            lines = self._lines(name, answer.record_set, has_china)
            if answer is first_by_distance:
                lines = (*lines, DEFAULT)
            if lines:
                yield replace(answer.group, lines=lines)

    def _lines(self, name: str, record_set: Json, has_china: bool) -> tuple[str, ...]:
        geo = record_set.get("GeoLocation") or {}
        if geo.get("SubdivisionCode", "*") != "*":
            area = f"{geo['CountryCode']}-{geo['SubdivisionCode']}"
            self.conversion.note(name, f"has an answer for {area} alone, which is not a line in trunkline: left out")
            return ()
        if country := _country(record_set):
            return (DEFAULT if country == "*" else country_line(country),)
        continent = geo.get("ContinentCode")
        if continent == "AS" and not has_china:
            return CONTINENTS[continent], "internal"  # mainland China, which the line for Asia does not include
        if continent:
            return (CONTINENTS[continent],)
        if "CidrRoutingConfig" in record_set:
            return self._location(name, record_set["CidrRoutingConfig"])
        region = record_set.get("Region") or record_set.get("GeoProximityLocation", {}).get("AWSRegion", "")
        region_prefix, _, _ = region.partition("-")
        return (REGIONS.get(region) or REGIONS.get(region_prefix, DEFAULT),)

    def _location(self, name: str, routing: Json) -> tuple[str, ...]:
        location = routing["LocationName"]
        if location != "*" and location not in self.locations:
            remedy = "export them with aws route53 list-cidr-blocks"
            self.conversion.note(name, f"the networks of {location} are not in the export, so it is left out: {remedy}")
            return ()
        return (self.locations.get(location, DEFAULT),)

    def _group(self, name: str, type: str, record_set: Json, aliases_left: int) -> Group | None:
        """The servers of one record set."""
        alias = record_set.get("AliasTarget")
        if not alias:
            monitors = self._monitors(name, record_set)
            return Group(tuple(normalize_server(Server(value, checks=monitors)) for value in _values(record_set)))
        target = _name(alias["DNSName"])
        if (target, type) not in self.sets:
            return Group((self._host(name, type, record_set),))
        if not aliases_left:
            self.conversion.note(name, f"leads back to itself through {target}: left out")
            return None
        groups, policy = self.groups((target, type), aliases_left - 1)
        if policy == "source_nearest" or len({group.type for group in groups}) > 1:
            self.conversion.note(
                name, f"depends on the client in two steps, through {target}: only the first step is imported"
            )
            groups = groups[:1]
        servers = [replace(server, weight=group.weight) for group in groups for server in group.servers]
        return Group(tuple(servers), policy=policy or groups[0].policy) if servers else None

    def _host(self, name: str, type: str, record_set: Json) -> Server:
        """The target of an alias that is not in the export, such as a load balancer. Route 53 answers with its IP
        addresses, so it is flattened."""
        alias = record_set["AliasTarget"]
        server = normalize_server(Server(_name(alias["DNSName"]), checks=self._monitors(name, record_set)))
        can_fail_over = "SetIdentifier" in record_set and alias.get("EvaluateTargetHealth")
        if can_fail_over and not server.checks and not self.conversion.default_check:
            cause = f"Route 53 knows the health of {server.endpoint} (EvaluateTargetHealth), and trunkline does not"
            self.conversion.note(name, f"{cause}: for failover, add a monitor, such as --monitor https")
        return server if type == "CNAME" else server.flattened(type)

    def _monitors(self, name: str, record_set: Json) -> tuple[Check, ...]:
        check_id = record_set.get("HealthCheckId")
        if not check_id:
            return ()
        if check_id not in self.monitors:
            self.conversion.note(
                name,
                f"its health check {check_id} is not in the export: add the output of aws route53 list-health-checks",
            )
            return ()
        return (self.monitors[check_id],)


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    zone = _Zone(conversion)
    for file, response in responses(files):
        if response.get("IsTruncated") or response.get("NextToken"):
            raise refused(
                file, "the list is not complete", "export it without --max-items, or give all pages in one file"
            )
        if "ResourceRecordSets" in response:
            for record_set in response["ResourceRecordSets"]:
                zone.sets[_name(record_set["Name"]), record_set["Type"]].append(record_set)
        elif "HealthChecks" in response:
            for check in response["HealthChecks"]:
                if body := _monitor(check, conversion):
                    zone.monitors[check["Id"]] = conversion.check(body)
        elif "CidrBlocks" in response:
            zone.locations |= _add_locations(response, conversion)
        else:
            raise refused(file, "not a response of list-resource-record-sets", "see trunkline import --help")
    apexes = {name for name, type in zone.sets if type == "SOA"}
    delegated = [name for name, type in zone.sets if type == "NS"]
    if not apexes and delegated:
        apexes = {min(delegated, key=len)}
    conversion.zones |= apexes
    for key in [*zone.sets]:
        zone.add(key)


def _monitor(check: Json, conversion: Conversion) -> Body | None:
    """The monitor for a health check; None if there is none for its type."""
    settings = check["HealthCheckConfig"]
    protocol = PROTOCOLS.get(settings["Type"])
    if not protocol or settings.get("Inverted") or settings.get("Disabled"):
        conversion.note(
            check["Id"], f"this health check ({settings['Type']}) has no equivalent: its servers count as up"
        )
        return None
    host = settings.get("FullyQualifiedDomainName")
    path = settings.get("ResourcePath")
    name = " ".join(str(part) for part in (protocol, host, settings.get("Port"), (path or "").strip("/")) if part)
    body: Body = {"name": usable_name(name), "protocol": protocol, "interval": settings.get("RequestInterval", 30)}
    body["evaluation_count"] = settings.get("FailureThreshold", 3)
    if settings.get("Port"):
        body["port"] = settings["Port"]
    if protocol != "tcp":
        body["status_threshold"] = 400
        http_fields = {"host": host, "path": path, "body_text": settings.get("SearchString")}
        body |= {field: value for field, value in http_fields.items() if value}
    return body


def _add_locations(response: Json, conversion: Conversion) -> dict[str, str]:
    """Lines for the locations of a CIDR collection, by their names."""
    networks: dict[str, list[str]] = defaultdict(list)
    for block in response["CidrBlocks"]:
        networks[block["LocationName"]].append(block["CidrBlock"])
    codes = {name: f"cidr-{re.sub('[^a-z0-9_-]', '-', name.lower())}"[:64] for name in networks}
    for name, code in codes.items():
        conversion.lines[code] = {"name": code, "title": name, "networks": networks[name]}
    return codes


def _country(record_set: Json) -> str:
    geo = record_set.get("GeoLocation") or {}
    return str(geo.get("CountryCode", ""))


def _is_by_distance(record_set: Json) -> bool:
    return bool(record_set.get("Region") or record_set.get("GeoProximityLocation"))


def _values(record_set: Json) -> list[str]:
    return [_decimal(record["Value"]) for record in record_set.get("ResourceRecords", [])]


def _name(text: str) -> str:
    """A normalized name. Route 53 writes special characters as octal escapes of their bytes."""
    data = _OCTAL.sub(lambda match: chr(int(match[1], 8)), text).encode("latin-1", "replace")
    return normalize_name(data.decode("utf-8", "replace").removesuffix("."))


def _decimal(value: str) -> str:
    """Converts the octal escapes of Route 53 to the decimal escapes of zone files."""
    return _OCTAL.sub(lambda match: f"\\{int(match[1], 8):03}", value)


PROVIDER = Provider(
    "route53",
    "Amazon Route 53",
    "aws route53 list-resource-record-sets --hosted-zone-id ID > records.json",
    _read,
)
