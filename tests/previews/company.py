"""The names and servers of a small company, and random documents for them, in the JSON of the API."""

from random import Random
from typing import Any

Json = dict[str, Any]

PARENT = "example.com"
CHILD = "eu.example.com"
NAME_SERVER = "ns1.example.com"
HOSTS = tuple(f"{labels}.{PARENT}" for labels in ("www", "db", "shop", "api.shop", "store", "app.eu"))
WILDCARDS = (f"*.{PARENT}", f"*.{CHILD}")
ALIASES = (f"go.{PARENT}", f"go.{CHILD}")
TEXT_NAMES = tuple(f"{labels}.{PARENT}" for labels in ("_dmarc", "key._domainkey.shop", "key._domainkey.store"))

CLIENTS = {
    "default": "192.0.2.0",
    "mobile": "10.1.0.0",
    "telecom": "10.2.0.0",
    "os_asia_jp": "10.4.0.0",
    "os_asia_tr": "10.5.0.0",
}
"""The subnet of a client on each line."""

SITES = ("Frankfurt", "Virginia", "Singapore", "Tokyo")

VERSIONS = {"A": 4, "AAAA": 6}
NETWORKS = {4: "198.51.100.", 6: "2001:db8::"}
SERVERS = (1, 2, 3, 4)
LAST_RESORTS = {version: f"{network}99" for version, network in NETWORKS.items()}
POOLS = ("web", "db", "first", "second")
STAYING = {"policy": "sequence", "sequence_mode": "non_preemptive"}
MANUAL = STAYING | {"sequence_mode": "manual_failback"}


def address(server: int, version: int) -> Json:
    endpoint = f"{NETWORKS[version]}{server}"
    return {"name": f"s{server}-v{version}", "endpoint": endpoint, "server": f"s{server}", "monitors": ["tcp"]}


def record(name: str, type_: str, data: str) -> Json:
    return {"name": f"{name}.", "type": type_, "data": [data]}


def name_servers(zone: str) -> Json:
    return record(zone, "NS", f"{NAME_SERVER}.")


def random_record(random: Random) -> Json:
    """Its IP addresses belong to no server of a pool, and always work."""
    type_ = random.choice(["A", "A", "AAAA", "CNAME", "MX", "TXT"])
    if type_ == "CNAME":
        return record(random.choice([*ALIASES, *ALIASES, *HOSTS, *WILDCARDS]), type_, f"{random.choice(HOSTS)}.")
    if type_ == "MX":
        return record(random.choice([PARENT, *HOSTS]), type_, f"10 {random.choice(HOSTS)}.")
    if type_ == "TXT":
        return record(random.choice([*TEXT_NAMES, *HOSTS[2:]]), type_, f'"{random.randrange(3)}"')
    ip = f"{NETWORKS[VERSIONS[type_]]}{random.randrange(80, 84)}"
    return record(random.choice([*HOSTS, *WILDCARDS]), type_, ip)


def random_list(random: Random, length: int, *other_policies: str) -> tuple[Json, list[Json]]:
    """The policy of a pool or an access domain, and the settings of each member."""
    policy = random.choice(
        ["round_robin", "sequence", "staying", "staying", "weight", "source_nearest", *other_policies]
    )
    if policy == "proximity":
        return {"policy": policy}, [
            {"lines": random.sample([*CLIENTS], random.choice([0, 0, 1]))} for _ in range(length)
        ]
    if policy == "weight":
        return {"policy": policy}, [{"weight": random.choice([2, 3])} for _ in range(length)]
    if policy == "source_nearest":
        return {"policy": policy}, [{"lines": [line]} for line in random.sample([*CLIENTS], length)]
    return STAYING if policy == "staying" else {"policy": policy}, [{}] * length


def random_pools(random: Random, name: str) -> list[Json]:
    """The same servers in a pool for each IP version. Databases have a standby, and do not fail back."""
    servers = random.sample(SERVERS, random.choice([2, 3] if name == "db" else [1, 2, 2, 3]))
    if name == "db":
        policy, settings = random.choice([STAYING, MANUAL]), [{}] * len(servers)
    else:
        policy, settings = random_list(random, len(servers))
    policy = policy | {"site": random.choice(SITES)}
    pools = []
    for version in NETWORKS:
        members = [{"address": f"s{server}-v{version}", **own} for server, own in zip(servers, settings, strict=True)]
        pools.append({"name": f"{name}-v{version}", "type": f"IPv{version}", "addresses": members, **policy})
    return pools


def random_domains(random: Random, name: str) -> list[Json]:
    """The access domains of a name: usually for both IP versions, with the same settings."""
    pools = random.sample(POOLS, random.choice([1, 2, 2, 3]))
    policy, settings = random_list(random, len(pools), "proximity", "proximity")
    all_down = random.choice([*["all_addresses"] * 5, "last_good", "as_if_up", "records", "servfail", "empty"])
    ends_with_alias = policy["policy"] == "sequence" and random.random() < 0.2
    domains = []
    for type_ in random.choice([["A"], ["AAAA"], *[["A", "AAAA"]] * 4]):
        version = VERSIONS[type_]
        members = [{"pool": f"{pool}-v{version}", **own} for pool, own in zip(pools, settings, strict=True)]
        domain = {"name": name, "type": type_, "enabled": True, "pools": members, "all_down": all_down, **policy}
        if ends_with_alias:
            members.append({"pool": "alias"})
        if all_down == "records":
            domain["all_down_records"] = [LAST_RESORTS[version]]
        domains.append(domain)
    return domains


def first_documents(random: Random) -> Json:
    """The node may find them invalid, as it may any random change."""
    records = [
        name_servers(PARENT),
        name_servers(CHILD),
        record(NAME_SERVER, "A", "192.0.2.53"),
        record(ALIASES[0], "CNAME", f"{random.choice(HOSTS)}."),
    ]
    steered_names = random.sample(HOSTS, 3)
    if random.random() < 0.5:
        steered_names.append(WILDCARDS[0])
    if random.random() < 0.5:
        records.append(record(WILDCARDS[0], "A", f"{NETWORKS[4]}80"))
    addresses = [address(server, version) for server in SERVERS for version in NETWORKS]
    pools = [pool for name in POOLS for pool in random_pools(random, name)]
    return {
        "zones": [
            {"name": PARENT, "records": records, "parent_server": "127.0.0.1", "dnssec": random.random() < 0.7},
            {"name": CHILD, "records": [name_servers(CHILD)], "dnssec": random.random() < 0.7},
        ],
        "monitors": [{"name": "tcp", "protocol": "tcp", "interval": 3600}],
        "addresses": [*addresses, {"name": "alias", "endpoint": random.choice(HOSTS)}],
        "pools": [*pools, {"name": "alias", "type": "domain", "addresses": ["alias"]}],
        "access_domains": [domain for name in steered_names for domain in random_domains(random, name)],
    }


def lines_of(client: str) -> list[str]:
    """The narrowest first."""
    return [client, "os_asia", "default"] if client.startswith("os_asia") else [client, "default"]


def is_within(name: str, ancestor: str) -> bool:
    return f".{name}".endswith(f".{ancestor}")
