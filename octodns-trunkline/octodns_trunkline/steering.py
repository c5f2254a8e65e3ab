"""Converts dynamic records to objects of trunkline, and back.

The access domain keeps the definition of the record in its remark: octoDNS compares pools and rules as they were
written, which could not be derived from the objects. If an operator has changed these, the definition does not count.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from hashlib import sha256
from typing import Any

from octodns.provider import SupportsException
from octodns.record import Record
from octodns.zone import Zone

Body = dict[str, Any]
Documents = dict[str, list[Body]]

MARK = "octoDNS "
MAX_REMARK = 10_000

TYPES = {"A": "IPv4", "AAAA": "IPv6", "CNAME": "domain"}
CONTINENTS = {
    "AF": ["os_africa"],
    "AN": ["oversea"],
    "AS": ["os_asia", "internal"],
    "EU": ["os_euro"],
    "NA": ["os_namerica"],
    "OC": ["os_oceanica"],
    "SA": ["os_samerica"],
}


def dynamic_data(record: Any) -> Body:
    """Everything that defines a dynamic record, as octoDNS reads it."""
    settings = {name: record.octodns[name] for name in ("healthcheck", "trunkline") if name in record.octodns}
    data = {"type": record._type, **record.data}
    if settings:
        data["octodns"] = settings
    plain: Body = json.loads(json.dumps(data, default=str, sort_keys=True))  # values are objects that look like text
    return plain


def documents_of(record: Any) -> Documents:
    """The access domain of a dynamic record with its pools, addresses, monitor and lines."""
    name = record.fqdn.rstrip(".")
    type = record._type
    prefix = f"{name} {type}"
    remark = MARK + json.dumps(dynamic_data(record), sort_keys=True, separators=(",", ":"))
    if len(remark) > MAX_REMARK:
        raise SupportsException(f"{record.fqdn} {type}: its pools and rules are longer than {MAX_REMARK:,} characters")
    lines: dict[str, Body] = {}
    chains = _chains(record, lines)
    pools = []
    addresses = []
    for id, pool in record.dynamic.pools.items():
        members = []
        for value in pool.data["values"]:
            address = _address(value, f"{prefix} {id}", monitor=prefix)
            addresses.append(address)
            members.append({"address": address["name"], "weight": value["weight"]})
        pools.append({"name": f"{prefix} {id}", "type": TYPES[type], "policy": "weight", "addresses": members})
    domain = {"name": name, "type": type, "ttl": record.ttl, "enabled": True, "policy": "source_nearest"}
    domain["pools"] = [{"pool": f"{prefix} {id}", "lines": pool_lines} for id, pool_lines in _in_order(record, chains)]
    default_values = getattr(record, "values", None) or [record.value]
    values = [str(value).rstrip(".") for value in default_values]
    domain |= {"all_down": "records", "all_down_records": values, "remark": remark}
    return {
        "lines": [*lines.values()],
        "monitors": [_monitor(record, prefix)],
        "addresses": addresses,
        "pools": pools,
        "access_domains": [domain],
    }


def _address(value: Body, pool_name: str, monitor: str) -> Body:
    endpoint = str(value["value"]).rstrip(".")
    address: Body = {"name": f"{pool_name} {endpoint}", "endpoint": endpoint}
    if value["status"] == "obey":
        address["monitors"] = [{"monitor": monitor}]
    else:
        address["mode"] = "manual"
    if value["status"] == "down":
        address["manual_status"] = "unavailable"
    return address


def kept_data(domain: Body, stored: Documents) -> Body | None:
    """The definition of the record that octoDNS has made this access domain from; None if octoDNS has not made it.

    The definition lacks `dynamic` if the objects were changed since.
    """
    remark = domain.get("remark", "")
    if not remark.startswith(MARK + "{"):
        return None
    data: Body = json.loads(remark.removeprefix(MARK))
    record = Record.new(Zone(f"{domain['name']}.", []), "", data, lenient=True)
    by_name = {section: {body["name"]: body for body in bodies} for section, bodies in stored.items()}
    by_name["access_domains"] = {domain["name"]: domain}
    for section, bodies in documents_of(record).items():
        if not all(_is_in(body, by_name[section].get(body["name"], {})) for body in bodies):
            return {name: value for name, value in data.items() if name != "dynamic"}
    return data


def _is_in(wanted: Any, stored: Any) -> bool:
    """Whether the stored value has all wanted fields with their values. It may have further fields."""
    if isinstance(wanted, Mapping):
        return isinstance(stored, Mapping) and all(_is_in(value, stored.get(name)) for name, value in wanted.items())
    if isinstance(wanted, list):
        return isinstance(stored, list) and len(wanted) == len(stored) and all(map(_is_in, wanted, stored))
    return bool(wanted == stored)


def _monitor(record: Any, name: str) -> Body:
    protocol = record.healthcheck_protocol.lower()
    if protocol == "icmp":
        return {"name": name, "protocol": "ping"}
    if protocol not in ("http", "https", "tcp"):
        raise SupportsException(f"{record.fqdn}: there is no health check by {protocol}")
    body: Body = {"name": name, "protocol": protocol, "port": record.healthcheck_port}
    if protocol != "tcp":
        body |= {"host": record.healthcheck_host() or record.fqdn.rstrip("."), "path": record.healthcheck_path}
    return body


def _chains(record: Any, lines: dict[str, Body]) -> dict[str, list[str]]:
    """The pools of each line: the pool of the first rule for it, and then those that replace it while it is down."""
    settings = record.octodns.get("trunkline") or {}
    first_pools = dict(settings.get("lines") or {})
    for rule in record.dynamic.rules:
        for line in _lines(record, rule.data, lines):
            first_pools.setdefault(line, rule.data["pool"])
    return {line: _with_fallbacks(record, id) for line, id in first_pools.items()}


def _lines(record: Any, rule: Body, lines: dict[str, Body]) -> Iterator[str]:
    if subnets := rule.get("subnets"):
        code = f"octodns-{sha256(' '.join(subnets).encode()).hexdigest()[:12]}"
        lines[code] = {"name": code, "networks": [*subnets]}
        yield code
    for geo in rule.get("geos") or ():
        continent, _, country = geo.partition("-")
        if "-" in country:
            raise SupportsException(f"{record.fqdn}: {geo} is not a line: use a country or a continent")
        if country:
            yield "internal" if country == "CN" else f"{CONTINENTS[continent][0]}_{country.lower()}"
        else:
            yield from CONTINENTS[continent]
    if not rule.get("subnets") and not rule.get("geos"):
        yield "default"


def _in_order(record: Any, chains: Mapping[str, list[str]]) -> Iterator[tuple[str, list[str]]]:
    """Each pool with all its lines. A pool comes before those that replace it, so the order is right for each line."""
    depth = {id: len(_with_fallbacks(record, id)) for id in record.dynamic.pools}
    for id in sorted(depth, key=lambda id: (-depth[id], id)):
        if lines := sorted(line for line, chain in chains.items() if id in chain):
            yield id, lines


def _with_fallbacks(record: Any, id: str | None) -> list[str]:
    """A pool, its fallback, the fallback of that, and so on."""
    chain: list[str] = []
    while id and id not in chain:
        chain.append(id)
        id = record.dynamic.pools[id].data["fallback"]
    return chain
