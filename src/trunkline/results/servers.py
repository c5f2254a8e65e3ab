"""Servers, as the API returns them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class ServerOrder:
    """What an operator has ordered for these `addresses` of a server.

    `kind` is drain, down, up, maintenance or silence. Times are seconds since the epoch. For maintenance, they are
    those of its next occurrence.
    """

    kind: str
    why: str
    by: str
    starts: float | None = None
    ends: float | None = None
    tag: str | None = None
    addresses: tuple[str, ...] = ()


@dataclass(frozen=True)
class ServerStatus:
    """A machine with all its `addresses`, which are the names of objects. `endpoints` are its IP addresses.

    `state` is up, degraded, down, drained, disabled, unused or not monitored. A server is degraded if only some of its
    addresses are out of the answers, or only for some users.

    `names` are the first 100 of the `name_count` names that lead to it, as users type them. `rate` is its queries per
    second at all nodes. `shares` are the different per cents that it has in pools with weights. `site` is the
    full English name of its site, if its pools tell one.
    """

    name: str
    endpoints: tuple[str, ...]
    state: str
    because: str
    reason: Reason
    addresses: tuple[str, ...]
    names: tuple[str, ...]
    name_count: int
    rate: float
    shares: tuple[int, ...] = ()
    orders: tuple[ServerOrder, ...] = ()
    teams: tuple[str, ...] = ()
    site: str | None = None


@dataclass(frozen=True)
class SiteServers:
    """The `servers` of a site, each with the addresses that the caller's teams own, or with all for a caller without
    teams. `left_out` says which others are in its pools, apart from standbys of other sites."""

    name: str
    servers: Mapping[str, tuple[str, ...]]
    left_out: tuple[Reason, ...] = ()

    @property
    def addresses(self) -> list[str]:
        """The addresses of all `servers`."""
        return [name for names in self.servers.values() for name in names]
