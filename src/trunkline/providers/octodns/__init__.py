"""octoDNS: the YAML files of zones, with `dynamic` records."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import Any

import yaml

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import DEFAULT, country_line
from trunkline.providers.answers import Body, Check, Group, Server, Steering, normalize_server
from trunkline.providers.conversion import Conversion, full_name
from trunkline.providers.export import ExportFile, Json, Provider, refused
from trunkline.providers.naming import usable_name
from trunkline.providers.route53 import ALIAS_TTL, CONTINENTS

DEFAULT_TTL = 3600
"""Seconds; the default of octoDNS."""

DATA_FORMATS = {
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
            names = yaml.load(file.text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}
        except yaml.YAMLError as error:
            raise refused(file, f"not YAML: {' '.join(str(error).split())}") from None
        if not isinstance(names, dict) or "." not in zone:
            remedy = "files are named after their zone, such as example.com.yaml"
            raise refused(file, "not an octoDNS zone", remedy)
        conversion.zones.add(zone)
        for relative, records in names.items():
            for record in records if isinstance(records, list) else [records]:
                _add(full_name(str(relative), zone), zone, record, conversion)


def _add(name: str, zone: str, record: Json, conversion: Conversion) -> None:
    type = "ALIAS" if record["type"] == "ANAME" else str(record["type"])
    ttl = int(record.get("ttl", DEFAULT_TTL))
    if (record.get("octodns") or {}).get("ignored"):
        conversion.note(name, f"its {type} record is ignored by octoDNS: left out")
    elif "dynamic" in record and type in ("A", "AAAA", "CNAME", "ALIAS"):
        conversion.steer(name, type, ttl, Steering([*_groups(name, record, conversion)], "source_nearest"))
    elif type == "Route53Provider/ALIAS":
        for alias in _as_list(record.get("values", record.get("value"))):
            _add_route53_alias(name, zone, alias, conversion)
    elif type == "URLFWD":
        conversion.note(name, "is forwarded to another URL, which has no equivalent: a web server has to redirect")
    else:
        values = record.get("values", record.get("value"))
        conversion.record(name, type, ttl, [_data(type, value) for value in _as_list(values)])


def _add_route53_alias(name: str, zone: str, alias: Json, conversion: Conversion) -> None:
    """Adds an alias for one record type. Its target is relative to the zone, unless it is a service of AWS."""
    type = str(alias.get("type", "A"))
    written = str(alias.get("name") or "")
    is_absolute = written.endswith(".") or bool(alias.get("hosted-zone-id"))
    target = normalize_name(written) if is_absolute else full_name(written, zone)
    if type in ("A", "AAAA"):
        conversion.steer(name, type, ALIAS_TTL, Steering([Group((Server(target).flattened(type),))]))
    else:
        conversion.note(name, f"its {type} records are an alias for {target}: add those of that name")


def _data(type: str, value: Any) -> str:
    """A value as in a zone file."""
    if not isinstance(value, Mapping):
        return str(value).replace("\\;", ";")
    if type in ("HTTPS", "SVCB"):
        parameters = value.get("svcparams") or {}
        texts = {key: ",".join(map(str, _as_list(values))) for key, values in parameters.items()}
        value = {**value, "svcparams": " ".join(f'{key}="{text}"' for key, text in texts.items())}
    return DATA_FORMATS[type].format_map(value).strip()


def _groups(name: str, record: Json, conversion: Conversion) -> Iterator[Group]:
    """The pools in the order of the rules, each followed by its fallback pools."""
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
    for pool_names, lines in _lines_by_chain(chains).items():
        for pool in pool_names:
            if servers := tuple(_servers(name, pools[pool], monitors, conversion)):
                policy = "weight" if len(servers) > 1 else "round_robin"
                yield Group(servers, tuple(lines), policy)


def _lines_by_chain(chains: Mapping[str, list[str]]) -> dict[tuple[str, ...], list[str]]:
    lines: dict[tuple[str, ...], list[str]] = {}
    for line, chain in chains.items():
        lines.setdefault(tuple(chain), []).append(line)
    return lines


def _servers(name: str, pool: Json, monitors: tuple[Check, ...], conversion: Conversion) -> Iterator[Server]:
    for value in pool["values"]:
        status = value.get("status", "obey")
        if status == "down":
            conversion.note(name, f"{value['value']} is set to down in octoDNS: left out")
            continue
        checked = () if status == "up" else monitors
        yield normalize_server(Server(str(value["value"]), int(value.get("weight", 1)), checked))


def _lines(name: str, rule: Json, conversion: Conversion) -> Iterator[str]:
    if subnets := rule.get("subnets"):
        code = usable_name(f"subnets-of-{rule['pool']}").lower().replace(" ", "-").replace(".", "-")
        conversion.lines.setdefault(code, {"name": code, "networks": [*subnets]})
        yield code
    for geo in rule.get("geos") or ():
        continent, _, country = str(geo).partition("-")
        if "-" in country:
            conversion.note(name, f"has an answer for {geo} alone, which is not a line in trunkline: left out")
        else:
            yield country_line(country) if country else CONTINENTS[continent]
            if geo == "AS":
                yield "internal"  # mainland China, which the line for Asia does not include
    if not subnets and not rule.get("geos"):
        yield DEFAULT


def _monitors(name: str, record: Json, conversion: Conversion) -> tuple[Check, ...]:
    """The health check of a record, with the defaults of octoDNS."""
    check = (record.get("octodns") or {}).get("healthcheck") or {}
    protocol = str(check.get("protocol", "HTTPS")).lower()
    if protocol == "icmp":
        return (conversion.check({"name": "ping", "protocol": "ping"}),)
    port = int(check.get("port", 443))
    body: Body = {"name": f"{protocol} {port}", "protocol": protocol, "port": port}
    if protocol != "tcp":
        host = check.get("host") or name
        body |= {"name": f"{protocol} {host}", "host": host, "path": check.get("path", "/_dns")}
    return (conversion.check(body),)


def _as_list(value: Any) -> Sequence[Any]:
    if value is None:
        return ()
    return value if isinstance(value, list) else (value,)


PROVIDER = Provider("octodns", "octoDNS", "use the files of its zones as they are, such as example.com.yaml", _read)
