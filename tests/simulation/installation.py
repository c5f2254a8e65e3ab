"""The machines of a story, and the settings that the operator has chosen."""

from dataclasses import dataclass, fields
from functools import cached_property
from typing import Literal

CARRIERS = ("mobile", "telecom", "unicom")
PROVINCES = ("beijing", "guangdong")

TTL = {10: 4, 30: 15, 90: 60}
INTERVAL = {10: 1, 30: 5, 90: 10}
TIMEOUT = {10: 1, 30: 2, 90: 5}
"""Seconds, by the promise, as the manual has them."""

REFERENCE = "reference"
"""A machine of the provider, which a location reaches for as long as it has an uplink."""

MAIL_SERVER = "mail"
"""A server that no user gets, and that is checked only every five minutes."""


@dataclass(frozen=True)
class Machine:
    """Without a `carrier`, it is on no line. Machines at the same `site` share their power and their uplink."""

    name: str
    carrier: str = ""
    province: str = "beijing"
    site: str = ""

    def __str__(self):
        if self.site and self.site != self.name:
            return f"{self.name} beside {self.site}"
        return f"{self.name} on {self.carrier} in {self.province}" if self.carrier else f"{self.name} on no line"


@dataclass(frozen=True)
class Location(Machine):
    """A node or an agent. With `has_written_line`, its carrier is in the configuration, and it is in no region."""

    references: Literal["", "working", "not permitted"] = ""
    has_written_line: bool = False
    has_proxy: bool = False
    """Whether a proxy is its only way to the nodes."""
    max_checks: int = 0
    """An agent's limit of simultaneous checks, if it is too low for a failure."""

    def __str__(self):
        references = f" with references ({self.references})" if self.references else ""
        return super().__str__() + (" by `lines`" if self.has_written_line else "") + references


def server_of(carrier):
    return f"server-{carrier}"


def on(carrier, name, **details):
    """A location with a site of its own."""
    return Location(name, carrier, **details)


def beside(carrier, name, **details):
    """A location at the site of a carrier's server."""
    return Location(name, carrier, site=server_of(carrier), **details)


@dataclass(frozen=True)
class Installation:
    """Each of the `carriers` has a server. Users get that of their carrier, or else the first that is up.

    `second_monitor` is the `judgement` of addresses that have two monitors. With `ip_lifetime`, the first server is a
    flattened host, which has other IP addresses after that many seconds. The server `standby` has no monitor, and
    the server `apart` has one of its own.
    """

    nodes: tuple[Location, ...]
    agents: tuple[Location, ...] = ()
    carriers: tuple[str, ...] = CARRIERS
    within: int = 30
    by_line: bool = False
    tie: str | None = None
    failure_rate: int = 50
    evaluation_count: int = 0
    """0 is the count that belongs to `within`."""
    recovery_count: int = 1
    second_monitor: str = ""
    has_mail_server: bool = False
    ip_lifetime: int = 0
    avoid_unsteady: bool = False
    standby: str = ""
    apart: str = ""
    fail_back_delay: int = 0
    flapping_seconds: int = 0
    is_behind: bool = False
    """Whether its nodes treat each failure as a part of a large one, and let verdicts settle."""

    @cached_property
    def servers(self):
        return tuple(map(server_of, self.carriers))

    @cached_property
    def locations(self):
        return (*self.nodes, *self.agents)

    @cached_property
    def users(self):
        """One machine for the users of each carrier in each province, and one for all others."""
        at_home = (Machine(f"users-{carrier}-{area}", carrier, area) for carrier in CARRIERS for area in PROVINCES)
        return (*at_home, Machine("users-abroad"))

    @cached_property
    def machines(self):
        """All machines by name."""
        servers = [Machine(server_of(carrier), carrier, site=server_of(carrier)) for carrier in self.carriers]
        others = [Machine(REFERENCE), Machine(MAIL_SERVER)]
        return {machine.name: machine for machine in (*servers, *self.locations, *self.users, *others)}

    def at_site_of(self, name):
        """The names of this machine and of those beside it."""
        site = self.machines[name].site
        return {name, *(other.name for other in self.machines.values() if site and other.site == site)}

    def preferences(self, users):
        """The servers in the order in which these users should get them."""
        return sorted(self.servers, key=lambda server: server != server_of(users.carrier))

    def __str__(self):
        usual = Installation(())
        names = [field.name for field in fields(self) if field.name not in ("nodes", "agents", "carriers", "within")]
        settings = [f"{name}={getattr(self, name)}" for name in names if getattr(self, name) != getattr(usual, name)]
        lines = [
            f"servers: {', '.join(self.servers)}; {', '.join([f'--within {self.within}s', *settings])}",
            f"nodes: {'; '.join(map(str, self.nodes))}",
            f"agents: {'; '.join(map(str, self.agents)) or 'none'}",
        ]
        return "\n".join(lines)
