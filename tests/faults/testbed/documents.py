"""The documents of each node: some servers, and names whose answers show which of them are in service."""

from collections.abc import Iterator, Mapping
from typing import Any

from tests.faults.testbed.queries import Question
from tests.faults.testbed.servers import PORT

Documents = dict[str, Any]
"""By section."""

INTERVAL = 1
TIMEOUT = 1
EVALUATION_COUNT = 2

CLIENTS = {"mobile": "221.130.33.52", "telecom": "202.96.128.86", "unicom": "123.123.123.123"}
"""An address on each line that has a server of its own."""


def documents(endpoints: Mapping[str, str]) -> Documents:
    """For servers with IP addresses: one name with all of them, and one with a server for each line."""
    everywhere = {"name": "everywhere", "policy": "sequence", "addresses": [*endpoints]}
    own = [{"name": f"own-{line}", "addresses": [line]} for line in CLIENTS]
    by_line = [{"pool": f"own-{line}", "lines": [line]} for line in CLIENTS]
    return _common(endpoints) | {
        "pools": [{"name": "all", "policy": "round_robin", "addresses": [*endpoints]}, everywhere, *own],
        "access_domains": [
            {"name": "all.example.com", "type": "A", "ttl": 1, "enabled": True, "pools": ["all"]},
            {
                "name": "near.example.com",
                "type": "A",
                "ttl": 1,
                "enabled": True,
                "policy": "source_nearest",
                "pools": [*by_line, {"pool": "everywhere", "lines": ["default"]}],
            },
        ],
    }


def questions(endpoints: Mapping[str, str]) -> Iterator[Question]:
    """Queries for these names."""
    for line, client in CLIENTS.items():
        yield Question("all.example.com", tuple(endpoints), ordered=False)
        yield Question("near.example.com", _first(line, endpoints), ordered=True, client=client)


def documents_of_names(endpoints: Mapping[str, str]) -> Documents:
    """For servers known by domain names: for each one a name that leads to it, or to the first other in service."""
    pools = [
        {"name": f"first-{name}", "type": "domain", "policy": "sequence", "addresses": [*_first(name, endpoints)]}
        for name in endpoints
    ]
    domains = [
        {"name": f"{name}.example.com", "type": "CNAME", "ttl": 1, "enabled": True, "pools": [f"first-{name}"]}
        for name in endpoints
    ]
    return _common(endpoints) | {"pools": pools, "access_domains": domains}


def questions_of_names(endpoints: Mapping[str, str]) -> Iterator[Question]:
    """Queries for these names."""
    for name in endpoints:
        yield Question(f"{name}.example.com", _first(name, endpoints), ordered=True, type="CNAME")


def _common(endpoints: Mapping[str, str]) -> Documents:
    records = [
        {"name": "@", "type": "NS", "data": "ns1.example.com."},
        {"name": "ns1", "type": "A", "data": "127.0.0.1"},
    ]
    monitor = {
        "name": "web",
        "protocol": "http",
        "port": PORT,
        "interval": INTERVAL,
        "timeout": TIMEOUT,
        "evaluation_count": EVALUATION_COUNT,
        "retry_interval": None,
        "avoid_unsteady": False,  # every fault is followed by further failovers
    }
    return {
        "zones": [{"name": "example.com", "records": records}],
        "monitors": [monitor],
        "addresses": [
            {"name": name, "endpoint": endpoint, "monitors": ["web"]} for name, endpoint in endpoints.items()
        ],
    }


def _first(name: str, endpoints: Mapping[str, str]) -> tuple[str, ...]:
    return name, *(other for other in endpoints if other != name)
