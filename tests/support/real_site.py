"""The documents of a usual site: two names with IPv4 and IPv6, on one server for each carrier."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from tests.support import given
from trunkline.documents.document import Document

NAMES = ("www", "shop")

Endpoints = Mapping[str, tuple[str, str]]
"""For each carrier: the IPv4 and the IPv6 address of its server."""

FOR_DOCUMENTATION: Endpoints = {
    "mobile": ("203.0.113.1", "2001:db8::1"),
    "telecom": ("203.0.113.2", "2001:db8::2"),
    "unicom": ("203.0.113.3", "2001:db8::3"),
}


def real_site(
    endpoints: Endpoints = FOR_DOCUMENTATION, names: Sequence[str] = NAMES, **domain_fields: Any
) -> Iterator[Document]:
    """Addresses such as `www AAAA mobile` on the server `mobile-1`, with the monitor `web`. The server on China
    Telecom is also for all other users."""
    for name in names:
        for index, (record_type, version) in enumerate((("A", "IPv4"), ("AAAA", "IPv6"))):
            pools = []
            for carrier, pair in endpoints.items():
                title = f"{name} {record_type} {carrier}"
                yield given.address(title, pair[index], server=f"{carrier}-1", monitors=["web"])
                yield given.pool(title, [title], type=version)
                pools.append({"pool": title, "lines": [carrier, "default"] if carrier == "telecom" else [carrier]})
            yield given.domain(f"{name}.example.com", pools, type=record_type, policy="source_nearest", **domain_fields)


def addresses_of(carrier: str, *record_types: str) -> list[str]:
    """The names of a server's addresses, by default of both types."""
    return [f"{name} {type_} {carrier}" for type_ in record_types or ("A", "AAAA") for name in NAMES]
