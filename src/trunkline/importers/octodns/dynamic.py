"""What a record with `dynamic` or `geo` means, in terms of lines, pools and a monitor.

`trunkline import octodns` and the provider octodns-trunkline both use this file, so that a record means the same in
both. The provider includes this file through a link, and runs without trunkline. So this file may use only the standard
library.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Network, IPv6Network, ip_network
from typing import Any

Data = Mapping[str, Any]
Network = IPv4Network | IPv6Network

DEFAULT_LINE = "default"

LAST_RESORT = "(values)"
"""The name of the pool with the record's own `values`."""

CONTINENT_LINES = {
    "AF": ("os_africa",),
    "AS": ("os_asia", "internal"),  # the line for Asia does not include mainland China
    "EU": ("os_euro",),
    "NA": ("os_namerica",),
    "OC": ("os_oceanica",),
    "SA": ("os_samerica",),
}

BY_NETWORKS = "if they need their own answer, name their networks under `subnets`"

WESTERN_US = "os_namerica_us_west"
WESTERN_STATES = ("AK", "AZ", "CA", "CO", "HI", "ID", "MT", "NM", "NV", "OR", "UT", "WA", "WY")

_STATE = re.compile(r"NA-(CA|US(?!-(AS|GU|MP|PR|UM|VI)))-[A-Z]{2}")
"""octoDNS divides only Canada and the US. The territories of the US have the lines of countries instead."""

_GEO = re.compile(r"(AF|AN|AS|EU|NA|OC|SA)(?:-([A-Z]{2})(-\w\w)?)?")
_LINE_CODE = re.compile(r"[a-z][a-z0-9_-]*")


@dataclass(frozen=True)
class Member:
    """A value of a pool. `status` is `up`, `down`, or `obey`, which lets the health check decide."""

    endpoint: str
    weight: int = 1
    status: str = "obey"


@dataclass(frozen=True)
class Pool:
    """Servers that answer together. With the `policy` weight, an answer has one server; with round_robin, all."""

    members: tuple[Member, ...]
    policy: str


@dataclass(frozen=True)
class Subnets:
    """The networks of a rule, which become a custom line."""

    networks: tuple[str, ...]


@dataclass(frozen=True)
class Loss:
    """A setting that cannot be converted, its effect, and what to do. It `is_minor` if almost no client is affected."""

    setting: str
    effect: str
    remedy: str
    is_minor: bool = False


@dataclass
class DynamicRecord:
    """The meaning of a record.

    `chains` has the names of the pools of each line, in the order of failover. Each chain ends with LAST_RESORT, which
    is always available, so that no client gets the pool of another line. `monitor` lacks its name, and is None if the
    health check cannot be converted. `unreachable` names the places in rules that an earlier rule already matches.
    """

    pools: dict[str, Pool]
    chains: dict[str | Subnets, tuple[str, ...]] = field(default_factory=dict)
    monitor: dict[str, Any] | None = None
    losses: list[Loss] = field(default_factory=list)
    unreachable: list[str] = field(default_factory=list)


def convert(name: str, data: Data) -> DynamicRecord:
    """Converts a record as it is written in YAML. Raises ValueError if its pools and rules do not fit together."""
    values = data["values"] if "values" in data else [data["value"]]
    members = tuple(Member(_endpoint(value), status="up") for value in values)
    record = DynamicRecord({LAST_RESORT: Pool(members, "round_robin")})
    settings = data.get("octodns") or {}
    dynamic = data.get("dynamic") or _from_geo(data["geo"])
    policy = "weight" if data.get("dynamic") else "round_robin"
    for pool_name, pool in dynamic["pools"].items():
        record.pools[pool_name] = Pool(tuple(map(_member, pool["values"])), policy)
    first_pools = _first_pools(dynamic["rules"], dynamic["pools"], record)
    trunkline_settings = settings.get("trunkline") or {}
    pool_by_line = trunkline_settings.get("lines") or {}
    for line, pool_name in pool_by_line.items():
        if not _LINE_CODE.fullmatch(str(line)):
            raise ValueError(f"{line!r} under trunkline: lines is not the code of a line, such as telecom")
        if pool_name not in dynamic["pools"]:
            raise ValueError(f"the pool {pool_name} is not defined, but the line {line} has it")
        first_pools[line] = pool_name
    record.chains = {line: _chain(pool_name, dynamic["pools"]) for line, pool_name in first_pools.items()}
    record.chains.setdefault(DEFAULT_LINE, (LAST_RESORT,))
    record.monitor = _monitor(name, settings.get("healthcheck") or {}, record.losses)
    return record


def _endpoint(value: object) -> str:
    return str(value).removesuffix(".").lower()


def _member(value: Data) -> Member:
    return Member(_endpoint(value["value"]), int(value.get("weight", 1)), value.get("status", "obey"))


def _from_geo(geo: Data) -> Data:
    """Converts the older `geo` to pools and rules.

    The narrowest location wins. Each pool fails over to the record's own values.
    """
    pools = {code: {"values": [{"value": value} for value in values]} for code, values in geo.items()}
    narrowest_first = sorted(geo, key=len, reverse=True)
    return {"pools": pools, "rules": [{"geos": [code], "pool": code} for code in narrowest_first]}


def _first_pools(rules: Sequence[Data], pools: Data, record: DynamicRecord) -> dict[str | Subnets, str]:
    """The pool of the first rule that matches each line.

    In octoDNS the first matching rule wins, but in trunkline the narrowest line wins. So a location is left out if an
    earlier rule has a wider location that contains it. Subnets come before geos in both programs.
    """
    first_pools: dict[str | Subnets, str] = {}
    earlier_networks: dict[int, set[Network]] = {}
    earlier_geos: list[str] = []
    subdivisions: list[str] = []
    for number, rule in enumerate(rules, 1):
        if DEFAULT_LINE in first_pools:
            record.unreachable.append(f"rule {number}")
            continue
        networks = [ip_network(subnet) for subnet in rule.get("subnets") or ()]
        hidden = dict.fromkeys(network for network in networks if _is_within(network, earlier_networks))
        record.unreachable += [f"{network} in rule {number}" for network in hidden]
        for network in networks:
            earlier_networks.setdefault(network.prefixlen, set()).add(network)
        if reachable := {str(network) for network in networks if network not in hidden}:
            subnets = Subnets(tuple(sorted(reachable)))
            first_pools[subnets] = rule["pool"]
        geos = rule.get("geos") or ()
        for geo in geos:
            if geo.startswith(tuple(earlier_geos)):
                record.unreachable.append(f"{geo} in rule {number}")
                continue
            for line in _lines_of(geo, record.losses, subdivisions):
                first_pools.setdefault(line, rule["pool"])
        earlier_geos += filter(_GEO.fullmatch, geos)
        if not networks and not geos:
            first_pools[DEFAULT_LINE] = rule["pool"]
    if subdivisions:
        setting = f"these subdivisions have no lines ({', '.join(subdivisions)})"
        record.losses.append(Loss(setting, "their clients get the answer for their country", BY_NETWORKS))
    return _with_western_us(first_pools, pools)


def _with_western_us(first_pools: dict[str | Subnets, str], pools: Data) -> dict[str | Subnets, str]:
    """If all western states have the same answer, they become one line, which needs no divided line table."""
    western = [f"os_namerica_us_{state.lower()}" for state in WESTERN_STATES]
    answers = [pools.get(first_pools[line]) for line in western if line in first_pools]
    if not answers or answers.count(answers[0]) < len(western):
        return first_pools
    others = {line: pool_name for line, pool_name in first_pools.items() if line not in western}
    return {**others, WESTERN_US: first_pools["os_namerica_us_ca"]}


def _is_within(network: Network, others_by_length: Mapping[int, set[Network]]) -> bool:
    lengths = [length for length in others_by_length if length <= network.prefixlen]
    return any(network.supernet(new_prefix=length) in others_by_length[length] for length in lengths)


def _lines_of(geo: str, losses: list[Loss], subdivisions: list[str]) -> tuple[str, ...]:
    """The lines of a continent, country or state. A code without a line is added to `losses` or `subdivisions`."""
    match = _GEO.fullmatch(geo)
    if not match:
        losses.append(Loss(f"{geo} is not a continent or a country", "the rule does not apply to it", "correct it"))
        return ()
    continent, country, subdivision = match.groups()
    if continent == "AN" or country == "GS":
        effect = "its clients get the answer for all others"
        losses.append(Loss(f"{geo} (Antarctic) has no line", effect, BY_NETWORKS, is_minor=True))
        return ()
    if _STATE.fullmatch(geo):
        return (f"os_namerica_{country}_{subdivision[1:]}".lower(),)
    if subdivision:
        subdivisions.append(geo)
        return ()
    if not country:
        return CONTINENT_LINES[continent]
    if country == "CN":
        return ("internal",)
    continent_line = CONTINENT_LINES[continent][0]
    return (f"{continent_line}_{country.lower()}",)


def _chain(first_pool: str, pools: Data) -> tuple[str, ...]:
    """A pool, its fallback, the fallback of that and so on, and then the record's values."""
    chain: list[str] = []
    pool_name = first_pool
    while pool_name:
        if pool_name in chain:
            raise ValueError(f"the fallbacks of the pool {pool_name} lead back to it")
        if pool_name not in pools:
            raise ValueError(f"the pool {pool_name} is not defined")
        chain.append(pool_name)
        fallback = pools[pool_name].get("fallback")
        pool_name = "" if fallback == "default" else fallback  # octoDNS's word for the record's values
    return (*chain, LAST_RESORT)


def _monitor(name: str, healthcheck: Data, losses: list[Loss]) -> dict[str, Any] | None:
    """The health check, with the defaults of octoDNS: status 200 for https://NAME/_dns."""
    protocol = str(healthcheck.get("protocol", "HTTPS")).lower()
    if protocol == "icmp":
        return {"protocol": "ping"}
    if protocol not in ("http", "https", "tcp"):
        setting = f"a health check by {protocol.upper()} does not say what to send and to expect"
        losses.append(Loss(setting, "its servers are not checked", "use another protocol, or a monitor of trunkline"))
        return None
    monitor: dict[str, Any] = {"protocol": protocol, "port": int(healthcheck.get("port", 443))}
    if protocol == "tcp":
        return monitor
    host = healthcheck.get("host", name)
    if host and not host.startswith("*."):  # without a host, the server's own address or name is sent
        monitor["host"] = _endpoint(host)
    path = str(healthcheck.get("path", "/_dns"))
    return monitor | {"path": "/" + path.removeprefix("/"), "status_codes": [200]}
