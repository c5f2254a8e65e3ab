"""Hosts: domain names that are flattened. Answers contain a host's IP addresses instead of a CNAME record."""

from collections.abc import Mapping
from typing import Literal, NamedTuple

AddressType = Literal["A", "AAAA"]

TYPE_OF_POOL: Mapping[str, AddressType] = {"IPv4": "A", "IPv6": "AAAA"}
"""The record type for each type of pool that can contain a flattened address."""


def shown_endpoint(endpoint: str, *, is_flattened: bool) -> str:
    """An endpoint as statuses, previews and logs show it. A flattened host name is preceded by the word ALIAS; any
    other host name is answered as a CNAME."""
    return f"ALIAS {endpoint}" if is_flattened else endpoint


class Host(NamedTuple):
    """A host name and the type of its addresses. A and AAAA are resolved separately."""

    name: str
    type: AddressType

    def __str__(self) -> str:
        return f"{self.name} {self.type}"


class Alias(NamedTuple):
    """The part of an ALIAS record that answers queries of one type, A or AAAA."""

    host: Host
    ttl: int
    zone: str
    field: str
    """The dotted path of the record in the zone's document."""
