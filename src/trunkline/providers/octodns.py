"""octoDNS: the YAML files of zones, with `dynamic` records."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import Any

import yaml

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import country_line
from trunkline.providers.conversion import (
    DEFAULT,
    Body,
    Conversion,
    Group,
    Server,
    full_name,
    usable_name,
    with_endpoint,
)
from trunkline.providers.export import ExportFile, Json, Provider, refused
from trunkline.providers.route53 import CONTINENTS

TTL = 3600
"""Seconds; the default of octoDNS."""

DATA = {
    "CAA": '{flags} {tag} "{value}"',
    "DS": "{key_tag} {algorithm} {digest_type} {digest}",
    "HTTPS": "{svcpriority} {targetname} {svcparams}",
    "MX": "{preference} {exchange}",
    "NAPTR": '{order} {preference} "{flags}" "{service}" "{regexp}" {replacement}',
    "SRV": "{priority} {weight} {port} {target}",
    "SSHFP": "{algorithm} {fingerprint_type} {fingerprint}",
    "SVCB": "{svcpriority} {targetname} {svcparams}",
    "TLSA": "{certificate_usage} {selector} {matching_type} {certificate_association_data}",
}
"""How values with several fields are written in zone files."""


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    for file in files:
        zone = normalize_name(PurePath(file.name).stem.rstrip("."))
        if len(conversion.zones) == len(files) == 1:
            (zone,) = conversion.zones
        try:
            found = yaml.load(file.text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}
        except yaml.YAMLError as error:
            raise refused(file, f"not YAML: {' '.join(str(error).split())}") from None
        if not isinstance(found, dict) or "." not in zone:
            raise refused(file, "not an octoDNS zone", "files are named after their zone, such as example.com.yaml")
        conversion.zones.add(zone)
        for relative, records in found.items():
            for record in records if isinstance(records, list) else [records]:
                _add(full_name(str(relative), zone), record, conversion)


def _add(name: str, record: Json, conversion: Conversion) -> None:
    type = str(record["type"])
    ttl = int(record.get("ttl", TTL))
    if (record.get("octodns") or {}).get("ignored"):
        conversion.decide(name, f"its {type} record is ignored by octoDNS: left out")
    elif "dynamic" in record and type in ("A", "AAAA", "CNAME"):
        conversion.steer(name, type, ttl, [*_groups(name, record, conversion)], "source_nearest")
    elif type == "ALIAS":
        conversion.record(name, "CNAME", ttl, [str(record["value"])])
    elif type == "URLFWD":
        conversion.decide(name, "is forwarded to another URL, which has no equivalent: a web server has to redirect")
    else:
        values = record.get("values", record.get("value"))
        conversion.record(name, type, ttl, [_data(type, one) for one in _list(values)])


def _data(type: str, value: Any) -> str:
    """A value as in a zone file."""
    if not isinstance(value, Mapping):
        return str(value).replace("\\;", ";")
    if type in ("HTTPS", "SVCB"):
        parameters = value.get("svcparams") or {}
        written = " ".join(f'{key}="{",".join(map(str, _list(one)))}"' for key, one in parameters.items())
        value = {**value, "svcparams": written}
    return DATA[type].format_map(value).strip()


def _groups(name: str, record: Json, conversion: Conversion) -> Iterator[Group]:
    """The pools in the order of the rules. After each one come those that octoDNS uses while it is down."""
    pools = record["dynamic"]["pools"]
    monitors = _monitors(name, record, conversion)
    chains: dict[str, list[str]] = {}
    for rule in record["dynamic"]["rules"]:
        for line in _lines(name, rule, conversion):
            chain = chains.setdefault(line, [])
            next_pool = rule["pool"]
            while next_pool and next_pool not in chain:
                chain.append(next_pool)
                next_pool = pools[next_pool].get("fallback")
    for lines, chain in _shared(chains):
        for pool in chain:
            if servers := tuple(_servers(name, pools[pool], monitors, conversion)):
                policy = "weight" if len(servers) > 1 else "round_robin"
                yield Group(servers, lines, policy)


def _shared(chains: Mapping[str, list[str]]) -> Iterator[tuple[tuple[str, ...], list[str]]]:
    """The lines of each chain. Equal chains are one."""
    by_chain: dict[tuple[str, ...], list[str]] = {}
    for line, chain in chains.items():
        by_chain.setdefault(tuple(chain), []).append(line)
    for found, lines in by_chain.items():
        yield tuple(lines), [*found]


def _servers(name: str, pool: Json, monitors: tuple[str, ...], conversion: Conversion) -> Iterator[Server]:
    for one in pool["values"]:
        status = one.get("status", "obey")
        if status == "down":
            conversion.decide(name, f"{one['value']} is set to down in octoDNS: left out")
            continue
        checked = () if status == "up" else monitors
        yield with_endpoint(Server(str(one["value"]), int(one.get("weight", 1)), checked))


def _lines(name: str, rule: Json, conversion: Conversion) -> Iterator[str]:
    if subnets := rule.get("subnets"):
        code = usable_name(f"subnets-of-{rule['pool']}").lower().replace(" ", "-").replace(".", "-")
        conversion.documents["lines"].setdefault(code, {"name": code, "networks": [*subnets]})
        yield code
    for geo in rule.get("geos") or ():
        continent, _, country = str(geo).partition("-")
        if "-" in country:
            conversion.decide(name, f"has an answer for {geo} alone, which is not a line in trunkline: left out")
        else:
            yield country_line(country) if country else CONTINENTS[continent]
            if geo == "AS":
                yield "internal"
    if not subnets and not rule.get("geos"):
        yield DEFAULT


def _monitors(name: str, record: Json, conversion: Conversion) -> tuple[str, ...]:
    """The health check of a record, with the defaults of octoDNS."""
    given = (record.get("octodns") or {}).get("healthcheck") or {}
    protocol = str(given.get("protocol", "HTTPS")).lower()
    if protocol == "icmp":
        return (conversion.add_monitor({"name": "ping", "protocol": "ping"}),)
    port = int(given.get("port", 443))
    body: Body = {"name": f"{protocol} {port}", "protocol": protocol, "port": port}
    if protocol != "tcp":
        host = given.get("host") or name
        body |= {"name": f"{protocol} {host}", "host": host, "path": given.get("path", "/_dns")}
    return (conversion.add_monitor(body),)


def _list(value: Any) -> Sequence[Any]:
    return value if isinstance(value, list) else () if value is None else (value,)


PROVIDER = Provider("octodns", "octoDNS", "use the files of its zones as they are, such as example.com.yaml", _read)
