"""The pools and servers that a scenario plans, before they get their names and become documents."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from trunkline.documents.document import Weight
from trunkline.documents.reference import DEFAULT_POLICY
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.reasons.reason import Reason


@dataclass(frozen=True, slots=True)
class Server:
    """An address that the scenario creates, and its weight in a pool. A machine with both IP versions has two, which
    share the title and the name of the `machine`."""

    title: str
    endpoint: str
    weight: int = 1
    machine: str | None = None
    lines: tuple[str, ...] = ()
    is_flattened: bool = False


@dataclass(frozen=True, slots=True)
class PoolPlan:
    """A pool that the scenario creates. `reference` has the fields of the pool's entry in the access domain."""

    title: str
    servers: Sequence[Server]
    policy: str = DEFAULT_POLICY
    reference: Mapping[str, Any] = frozendict()
    site: str | None = None


def numbered_servers(title: str, endpoints: Sequence[str], weight: int = 1) -> list[Server]:
    """Servers named with numbers: Mobile 1 on the machine mobile-1, Mobile 2 on mobile-2, …

    The first IPv6 address is paired with the first IPv4 address, and so on. Raises ValueError if some remain.
    """
    ipv4 = [endpoint for endpoint in dict.fromkeys(endpoints) if endpoint_type(endpoint) == "IPv4"]
    ipv6 = [endpoint for endpoint in dict.fromkeys(endpoints) if endpoint_type(endpoint) == "IPv6"]
    if ipv4 and ipv6 and len(ipv4) != len(ipv6):
        raise ValueError(Reason("ambiguous_pairs", name=title, ipv4=len(ipv4), ipv6=len(ipv6)))
    ipv6_of = dict(zip(ipv4, ipv6, strict=False))
    paired = set(ipv6_of.values())
    servers: list[Server] = []
    for number, endpoint in enumerate((endpoint for endpoint in endpoints if endpoint not in paired), start=1):
        machine = f"{title}-{number}".lower().replace(" ", "-")
        server = Server(f"{title} {number}", endpoint, weight, machine)
        servers.append(server)
        if endpoint in ipv6_of:
            servers.append(replace(server, endpoint=ipv6_of[endpoint]))
    return servers


def weights_for(centre_count: int, weights: Sequence[Weight]) -> Sequence[Weight]:
    """The weight of each data centre, by default 1. Raises ValueError if there is not one weight for each."""
    if weights and len(weights) != centre_count:
        raise ValueError(
            f"there are {len(weights)} weights for {centre_count} data centres: give one per data centre, or none"
        )
    return weights or (1,) * centre_count
