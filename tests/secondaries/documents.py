"""The zones that other name servers copy, and the access domains in them, before the first change."""

from collections.abc import Mapping, Sequence
from typing import Any

from tests.support.knot_process import SECRET
from tests.support.secondary_programs import CopiedZone, Key

TRANSFER: Key = {"name": "transfer", "algorithm": "hmac-sha256", "secret": SECRET}
OTHER: Key = {"name": "other", "algorithm": "hmac-sha512", "secret": "YW5vdGhlciBzZWNyZXQsIG5vdCBzZWNyZXQgZWl0aGVy"}
KEYS = (TRANSFER, OTHER, None)
"""Keys that operators give a zone; without one, the addresses of the secondary servers decide who may transfer."""

TOOL: Key = {"name": "tool", "algorithm": "hmac-sha256", "secret": SECRET}
"""Signs dynamic updates."""

COPIED: Mapping[str, CopiedZone] = {
    zone.name: zone
    for zone in (
        CopiedZone("example.com", TRANSFER, "ixfr"),
        CopiedZone("shop.example.com", None, "axfr"),
        CopiedZone("example.net", OTHER, "udp"),
    )
}
"""One of them lies in another one, and takes over its access domains while it exists."""

RECORDS = (
    {"name": "@", "type": "NS", "data": ["ns1", "ns.example.org."]},
    {"name": "ns1", "type": "A", "data": ["192.0.2.53"]},
    {"name": "@", "type": "MX", "data": ["10 mail"]},
    {"name": "mail", "type": "A", "ttl": 300, "data": ["192.0.2.25"]},
    {"name": "www", "type": "CNAME", "data": ["gtm"]},
)

NUMBERS = range(1, 5)
ADDRESSES = [f"server{number}" for number in NUMBERS]
POOLS = ("Beijing", "Shanghai")
DOMAINS = ("gtm.example.com", "gtm.shop.example.com", "buy.shop.example.com", "gtm.example.net")


def zone(name: str, secondaries: Sequence[str]) -> dict[str, Any]:
    """A new one, with its usual key."""
    fields = {
        "name": name,
        "records": [*RECORDS],
        "secondaries": [*secondaries],
        "updates": [{"key": TOOL, "names": ["@"]}],
    }
    key = COPIED[name].key
    return fields | {"tsig": key} if key else fields


def access_domains(zone: str = "") -> list[dict[str, Any]]:
    """All of them, or those in one zone."""
    return [{"name": name, "enabled": True, "pools": [POOLS[0]]} for name in DOMAINS if name.endswith(zone)]


def documents(secondaries: Sequence[str]) -> dict[str, list[dict[str, Any]]]:
    """All documents by section. `secondaries` are the servers that copy the zones."""
    return {
        "zones": [zone(name, secondaries) for name in COPIED],
        "addresses": [
            {"name": name, "endpoint": f"192.0.2.{number}"} for number, name in zip(NUMBERS, ADDRESSES, strict=True)
        ],
        "pools": [{"name": name, "addresses": ADDRESSES[at::2]} for at, name in enumerate(POOLS)],
        "access_domains": access_domains(),
    }
