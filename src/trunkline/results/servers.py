"""Servers, as the API returns them."""

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.reasons.reason import Reason

STATE_WORDS = ("no page", "down", "partly down", "unsteady", "degraded", "drained", "up", "standby", "not monitored")
"""What commands and the console call the states of a server in use, the worst first."""

WITHOUT_TROUBLE = frozenset({"up", "standby", "not monitored"})

_EXACT_WORDS = {"page_fails": "no page", "up_for": "partly down", "unsteady": "unsteady"}


def state_word(state: str, reason: Reason) -> str:
    """The word for the state of a server, which is more exact than the value in `ServerStatus`."""
    if state not in ("degraded", "down"):
        return state
    return next((word for code, word in _EXACT_WORDS.items() if code in reason.codes), state)


@dataclass(frozen=True)
class ServerRow:
    """`count` servers with the same `state`: no page, down, partly down, unsteady, degraded, drained, up or not
    monitored. `name` and `address` are those of the first.

    `users` says who gets them now, judged by the first ten access domains with different settings; null if that is
    unknown. `uptime` is the share of the last 24 hours in which checks found them up, and `day` has that share for the
    worst five minutes of each half hour. Both are null where nothing was recorded, and `uptime` also in the first hour.
    `left_by` has the first names that have left them alone, and `failing_names` the first whose users still get them,
    but no page. If there are such names, `working_names` counts those that work on each of the servers. `awaits_check`
    says that they are up only because they have not been checked yet.
    """

    name: str
    address: str
    count: int
    state: str
    down_lines: tuple[str, ...]
    users: Reason | None
    day: tuple[float | None, ...]
    uptime: float | None
    left_by: tuple[str, ...] = ()
    awaits_check: bool = False
    failing_names: tuple[str, ...] = ()
    working_names: int = 0


@dataclass(frozen=True)
class ServerGroup:
    """The servers of a site, or else those for the line of a carrier. For all others, both are empty."""

    site: str
    carrier: str
    rows: tuple[ServerRow, ...]


@dataclass(frozen=True)
class ServerGroups:
    """The first 24 groups, the worst first. `states` counts all servers in use."""

    groups: tuple[ServerGroup, ...]
    states: Mapping[str, int]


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
    full English name of its site, if its pools tell one. `used_addresses` are those that a name leads to.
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
    used_addresses: tuple[str, ...] = ()

    @property
    def word(self) -> str:
        """What commands and the console call its state."""
        return state_word(self.state, self.reason)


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
