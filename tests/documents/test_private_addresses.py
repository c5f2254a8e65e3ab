"""A private address gets a warning if users on the internet would get it."""

import pytest

from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data
from trunkline.documents.validation.warn import warn

PUBLIC = "203.0.113.1"
PRIVATE = "10.0.0.12"
LINES = [
    {"name": "office", "networks": ["10.1.0.0/16", "2001:db8:10::/48"]},
    {"name": "partner", "networks": ["198.51.100.0/24"]},
    {"name": "cloud", "asns": [64500]},
]


def configuration(lines_by_ip: dict[str, str], level: str) -> Config:
    """Two names, whose lines are in the pool or in the access domain."""
    members = [{level: ip, "lines": lines.split()} for ip, lines in lines_by_ip.items()]
    policy = "source_nearest" if any(lines_by_ip.values()) else "round_robin"
    record_type, pool_type = ("AAAA", "IPv6") if ":" in min(lines_by_ip) else ("A", "IPv4")
    if level == "address":
        pools = [{"name": "Web", "type": pool_type, "policy": policy, "addresses": members}]
        steering = {"pools": ["Web"]}
    else:
        pools = [{"name": ip, "type": pool_type, "addresses": [ip]} for ip in lines_by_ip]
        steering = {"policy": policy, "pools": members}
    sections = {
        "lines": LINES,
        "addresses": [{"name": ip, "endpoint": ip} for ip in lines_by_ip],
        "pools": pools,
        "access_domains": [{"name": name, "type": record_type, **steering} for name in ("a.test", "b.test")],
    }
    return Config.of(item.document for item in read_data(sections, "test"))


@pytest.mark.parametrize("level", ["address", "pool"])
@pytest.mark.parametrize(
    ("lines_by_ip", "count"),
    [
        ({PRIVATE: "telecom", PUBLIC: "default"}, 1),
        ({"fd00::1": "telecom", "2001:db8::1": "default"}, 1),
        ({PRIVATE: "default", PUBLIC: "mobile"}, 1),
        ({PRIVATE: "telecom", "100.64.0.1": "default"}, 2),
        ({PRIVATE: "", PUBLIC: ""}, 1),
        ({PRIVATE: "partner", PUBLIC: "default"}, 1),
        ({PRIVATE: "office cloud", PUBLIC: "default"}, 1),
        ({PRIVATE: "office", PUBLIC: "mobile"}, 1),  # without a default, the first serves all others
        ({PRIVATE: "office", PUBLIC: "default office"}, 0),
        ({PRIVATE: "", "192.168.0.1": ""}, 0),
        ({PRIVATE: "office", "192.168.0.1": "default"}, 0),
        ({"127.0.0.2": "telecom", PUBLIC: "default"}, 0),
    ],
)
def test_each_private_address_for_public_users_gets_one_warning(lines_by_ip: dict, count: int, level: str) -> None:
    config = configuration(lines_by_ip, level)
    for changed in (None, [("address", min(lines_by_ip))]):
        assert [warning.reason.code for warning in warn(config, changed)].count("private_address") == count
