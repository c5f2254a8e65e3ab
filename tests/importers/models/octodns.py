"""How a provider answers for octoDNS's records, after "Dynamic Record Support" and "Geo Record Support" in its manual,
and random zones. Nothing here uses the conversion."""

from dataclasses import dataclass
from ipaddress import ip_address, ip_network

ZONE = "example.com"


@dataclass(frozen=True)
class Client:
    """`geo` is its narrowest code in octoDNS, and `lines` are its narrowest lines in trunkline."""

    geo: str
    lines: tuple[str, ...]
    ip: str = ""


PLACES = [
    Client("AF-ZA", ("os_africa_za",)),
    Client("AN-AQ", ("oversea",)),
    Client("AS-CN", ("cn_telecom_guangdong", "cn_region_guangdong")),
    Client("AS-HK", ("os_asia_hk",)),
    Client("AS-JP", ("os_asia_jp",)),
    Client("EU-DE", ("os_euro_de",)),
    Client("EU-NO", ("os_euro_no",)),
    Client("NA-CA", ("os_namerica_ca",)),
    Client("NA-US-CA", ("os_namerica_us_ca",)),
    Client("NA-US-NY", ("os_namerica_us_ny",)),
    Client("OC-AU", ("os_oceanica_au",)),
    Client("SA-BR", ("os_samerica_br",)),
    Client("", ()),
]
GEOS = ["AF", "AS", "EU", "NA", "OC", "SA", "AF-ZA", "AS-CN", "AS-JP", "EU-DE", "EU-NO", "NA-US", "NA-CA", "SA-BR"]
RARE_GEOS = ["AN", "NA-US-CA"]
SUBNETS = ["10.0.0.0/8", "10.1.0.0/16", "10.1.2.0/24", "10.2.0.0/16", "2001:db8::/32", "2001:db8:1::/48"]
IPS = ["10.1.2.3", "10.1.9.9", "10.2.0.1", "10.9.9.9", "2001:db8:1::1", "2001:db8:2::1", *["198.51.100.1"] * 6]
SERVERS = {
    "A": [f"192.0.2.{number}" for number in range(1, 9)],
    "AAAA": [f"2001:db8:ff::{number}" for number in range(1, 9)],
    "CNAME": [f"s{number}.example.net." for number in range(1, 9)],
}


@dataclass(frozen=True)
class Request:
    """What a health check sends. Host and path are None unless it uses HTTP."""

    server: str
    protocol: str
    port: int | None
    host: str | None = None
    path: str | None = None


def answers(zone, label, type, client, respond):
    """The possible answers with their probabilities. `respond` gives a request's HTTP status, or None for silence."""
    record = zone[label]
    while record["type"] == "Route53Provider/ALIAS":
        label = record["value"]["name"]
        record = zone[label]
    assert record["type"] == type

    def is_healthy(server):
        request = _request(label, record, server)
        status = respond(request)
        return status == 200 if request.protocol.startswith("http") else status is not None

    if "dynamic" in record:
        pools = record["dynamic"]["pools"]
        pool_name = _pool_of(record["dynamic"]["rules"], client)
        while pool_name:
            serving = [value for value in pools[pool_name]["values"] if _is_serving(value, is_healthy)]
            if serving:
                total = sum(value.get("weight", 1) for value in serving)
                return {_answer([value["value"]]): value.get("weight", 1) / total for value in serving}
            pool_name = pools[pool_name].get("fallback")
    codes = [code for code in record.get("geo", ()) if _is_in(client, code)]
    if codes and (healthy := list(filter(is_healthy, record["geo"][max(codes, key=len)]))):
        return {_answer(healthy): 1.0}
    return {_answer(record.get("values") or [record["value"]]): 1.0}


def _answer(values):
    return frozenset(value.removesuffix(".") for value in values)


def _is_in(client, code):
    return client.geo == code or client.geo.startswith(f"{code}-")


def _is_serving(value, is_healthy):
    return {"up": True, "down": False, "obey": is_healthy(value["value"])}[value.get("status", "obey")]


def _pool_of(rules, client):
    """The first rule that matches, but a match of a subnet "must take precedence" over one of a geo."""
    by_geo = None
    for rule in rules:
        if any(ip_address(client.ip) in ip_network(subnet) for subnet in rule.get("subnets", ())):
            return rule["pool"]
        if "subnets" not in rule and "geos" not in rule:
            return by_geo or rule["pool"]
        if any(_is_in(client, code) for code in rule.get("geos", ())):
            by_geo = by_geo or rule["pool"]
    return by_geo


def _request(label, record, server):
    check = record.get("octodns", {}).get("healthcheck", {})
    server = server.removesuffix(".")
    protocol = check.get("protocol", "HTTPS").lower()
    if protocol == "icmp":
        return Request(server, "ping", None)
    if protocol == "tcp":
        return Request(server, "tcp", check.get("port", 443))
    host = check.get("host", f"{label}.{ZONE}") or server
    return Request(server, protocol, check.get("port", 443), host, check.get("path", "/_dns"))


def random_client(random):
    place = random.choice(PLACES)
    return Client(place.geo, place.lines, random.choice(IPS))


def random_zone(random):
    """The records by their labels. Rules are in any order, as `lenient` permits."""
    zone = {f"n{number}": _random_record(random) for number in range(3)}
    for label in ("alias", "second-alias"):
        if random.random() < 0.3:
            target = random.choice(list(zone))
            value = {"name": target, "type": type_of(zone[target])}
            zone[label] = {"type": "Route53Provider/ALIAS", "value": value}
    return zone


def type_of(record):
    """The type of query that a record answers."""
    return record["value"]["type"] if record["type"] == "Route53Provider/ALIAS" else record["type"]


def _random_record(random):
    type = random.choice(["A", "A", "AAAA", "CNAME"])
    servers = SERVERS[type]
    record = {"type": type, "ttl": random.choice([30, 300]), "octodns": {"lenient": True}}
    record |= {"value": random.choice(servers)} if type == "CNAME" else {"values": _some(random, servers)}
    options = {
        "protocol": random.choice(["HTTP", "HTTPS", "TCP", "ICMP"]),
        "port": random.choice([80, 8443]),
        "host": random.choice(["shop.example.org", None]),
        "path": "/health",
    }
    record["octodns"]["healthcheck"] = {key: value for key, value in options.items() if random.random() < 0.4}
    kind = random.random()
    if kind < 0.75:
        record["dynamic"] = _random_dynamic(random, servers)
    elif kind < 0.92 and type != "CNAME":
        record["geo"] = {code: _some(random, servers) for code in _random_geos(random)}
    return record


def _some(random, items):
    return random.sample(items, random.randint(1, 3))


def _random_geos(random):
    return _some(random, GEOS) + ([random.choice(RARE_GEOS)] if random.random() < 0.04 else [])


def _random_dynamic(random, servers):
    names = random.sample("abcde", random.randint(1, 5))
    pools = {}
    for name in names:
        pool = {"values": [_random_value(random, server) for server in _some(random, servers)]}
        if pools and random.random() < 0.6:
            pool["fallback"] = random.choice(list(pools))
        pools[name] = pool
    rules = []
    for _ in range(random.randint(0, 4)):
        matches = {"geos": _random_geos(random), "subnets": _some(random, SUBNETS)}
        keys = random.choice([["geos"], ["geos"], ["subnets"], ["geos", "subnets"]])
        rules.append({"pool": random.choice(names), **{key: matches[key] for key in keys}})
    if not rules or random.random() < 0.85:
        position = len(rules) if random.random() < 0.9 else random.randint(0, len(rules))
        rules.insert(position, {"pool": random.choice(names)})
    return {"pools": pools, "rules": rules}


def _random_value(random, server):
    value = {"value": server}
    if random.random() < 0.5:
        value["weight"] = random.randint(1, 100)
    if random.random() < 0.25:
        value["status"] = random.choice(["up", "down", "obey"])
    return value
