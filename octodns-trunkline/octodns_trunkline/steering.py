"""Dynamic records as documents of trunkline, and back.

The access domain keeps the definition of the record in its remark: octoDNS compares pools and rules as they were
written, which could not be derived from the documents. If somebody has changed these, the definition does not count.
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
    found = {"type": record._type, **record.data, **({"octodns": settings} if settings else {})}
    plain: Body = json.loads(json.dumps(found, default=str, sort_keys=True))  # values are objects that look like text
    return plain


def documents_of(record: Any) -> Documents:
    """The access domain of a dynamic record with its pools, addresses, monitor and lines."""
    name = record.fqdn.rstrip(".")
    type = record._type
    own = f"{name} {type}"
    remark = MARK + json.dumps(dynamic_data(record), sort_keys=True, separators=(",", ":"))
    if len(remark) > MAX_REMARK:
        raise SupportsException(f"{record.fqdn} {type}: its pools and rules are longer than {MAX_REMARK:,} characters")
    lines: dict[str, Body] = {}
    chains = _chains(record, lines)
    pools = []
    addresses = []
    for id, pool in record.dynamic.pools.items():
        members = []
        for one in pool.data["values"]:
            endpoint = str(one["value"]).rstrip(".")
            address: Body = {"name": f"{own} {id} {endpoint}", "endpoint": endpoint}
            address |= {"monitors": [{"monitor": own}]} if one["status"] == "obey" else {"mode": "manual"}
            address |= {"manual_status": "unavailable"} if one["status"] == "down" else {}
            addresses.append(address)
            members.append({"address": address["name"], "weight": one["weight"]})
        pools.append({"name": f"{own} {id}", "type": TYPES[type], "policy": "weight", "addresses": members})
    domain = {"name": name, "type": type, "ttl": record.ttl, "enabled": True, "policy": "source_nearest"}
    domain["pools"] = [{"pool": f"{own} {id}", "lines": found} for id, found in _in_order(record, chains)]
    values = [str(one).rstrip(".") for one in getattr(record, "values", None) or [record.value]]
    domain |= {"all_down": "records", "all_down_records": values, "remark": remark}
    return {
        "lines": [*lines.values()],
        "monitors": [_monitor(record, own)],
        "addresses": addresses,
        "pools": pools,
        "access_domains": [domain],
    }


def kept_data(domain: Body, stored: Documents) -> Body | None:
    """The definition of the record that octoDNS has made this access domain of; None for those of others.

    Without `dynamic` if the documents were changed since.
    """
    remark = domain.get("remark", "")
    if not remark.startswith(MARK + "{"):
        return None
    data: Body = json.loads(remark.removeprefix(MARK))
    record = Record.new(Zone(f"{domain['name']}.", []), "", data, lenient=True)
    by_name = {section: {one["name"]: one for one in bodies} for section, bodies in stored.items()}
    by_name["access_domains"] = {domain["name"]: domain}
    for section, bodies in documents_of(record).items():
        if not all(_is_in(body, by_name[section].get(body["name"], {})) for body in bodies):
            return {name: value for name, value in data.items() if name != "dynamic"}
    return data


def _is_in(wanted: Any, found: Any) -> bool:
    """Whether all of these fields have these values. Stored documents have further ones."""
    if isinstance(wanted, Mapping):
        return isinstance(found, Mapping) and all(_is_in(value, found.get(name)) for name, value in wanted.items())
    if isinstance(wanted, list):
        return isinstance(found, list) and len(wanted) == len(found) and all(map(_is_in, wanted, found))
    return bool(wanted == found)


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
    """The pools of each line: that of the first rule for it, and then those that replace it while it is down."""
    found: dict[str, list[str]] = {}
    own = (record.octodns.get("trunkline") or {}).get("lines") or {}
    for line, id in [
        *own.items(),
        *((line, rule.data["pool"]) for rule in record.dynamic.rules for line in _lines(record, rule.data, lines)),
    ]:
        if line not in found:
            chain = found[line] = []
            while id and id not in chain:
                chain.append(id)
                id = record.dynamic.pools[id].data["fallback"]
    return found


def _lines(record: Any, rule: Body, lines: dict[str, Body]) -> Iterator[str]:
    if subnets := rule.get("subnets"):
        code = f"octodns-{sha256(' '.join(subnets).encode()).hexdigest()[:12]}"
        lines[code] = {"name": code, "networks": [*subnets]}
        yield code
    for geo in rule.get("geos") or ():
        continent, _, country = geo.partition("-")
        if "-" in country:
            raise SupportsException(f"{record.fqdn}: {geo} is no line of trunkline, only countries and continents are")
        if country:
            yield "internal" if country == "CN" else f"{CONTINENTS[continent][0]}_{country.lower()}"
        else:
            yield from CONTINENTS[continent]
    if not rule.get("subnets") and not rule.get("geos"):
        yield "default"


def _in_order(record: Any, chains: Mapping[str, list[str]]) -> Iterator[tuple[str, list[str]]]:
    """Each pool with all its lines. A pool stands before those that replace it, so the order is right for each line."""
    ids = [*record.dynamic.pools]
    depth = {id: len(_fallbacks(record, id)) for id in ids}
    for id in sorted(ids, key=lambda one: (-depth[one], one)):
        if lines := sorted(line for line, chain in chains.items() if id in chain):
            yield id, lines


def _fallbacks(record: Any, id: str | None) -> list[str]:
    found: list[str] = []
    while id and id not in found:
        found.append(id)
        id = record.dynamic.pools[id].data["fallback"]
    return found
