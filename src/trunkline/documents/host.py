"""Hosts: the domain names that are flattened, which means that answers have their IP addresses and no CNAME."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal, NamedTuple

AddressType = Literal["A", "AAAA"]

TYPE_OF_POOL: Mapping[str, AddressType] = {"IPv4": "A", "IPv6": "AAAA"}
"""The record type for each type of pool that can contain a flattened address."""


class Host(NamedTuple):
    """A host name and the type of its addresses. A and AAAA are resolved separately."""

    name: str
    type: AddressType

    def __str__(self) -> str:
        return f"{self.name} {self.type}"


class Alias(NamedTuple):
    """What an ALIAS record answers for one type. `field` is the path of the record in the document of its zone."""

    host: Host
    ttl: int
    zone: str
    field: str
