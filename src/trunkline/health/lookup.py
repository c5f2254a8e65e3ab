"""What a location has found out about the IP addresses of a host."""

from dataclasses import dataclass, replace

from trunkline.documents.host import Host
from trunkline.reasons.reason import Reason

MAX_IPS = 32
"""At most this many IP addresses of a host are used for one line. Such an answer still fits into a datagram."""


@dataclass(frozen=True, slots=True)
class Lookup:
    """The latest lookup of a host at a location. Times are in seconds since the epoch, by the clock of this process."""

    host: Host
    location: str
    line: str = ""
    """The line whose client subnet was sent in the query. Empty if the query had no subnet, so that the result is for
    the location's own network."""
    ips: tuple[str, ...] = ()
    """The IP addresses, sorted. After a failure or NXDOMAIN, they are kept from the last lookup that found any."""
    ttl: int = 0
    exists: bool = True
    """False after NXDOMAIN."""
    canonical_name: str = ""
    """The end of the CNAME chain; empty if the host has no CNAME."""
    ignores_subnet: bool = False
    """The response does not depend on the client subnet, so it says nothing about `line`."""
    denied: tuple[str, ...] = ()
    """The IP addresses that were dropped, because they are denied destinations."""
    failure: Reason | None = None
    """Why the latest attempt had no result."""
    resolved: float = 0.0
    """The time of the last result; 0 if there never was one."""
    attempted: float = 0.0
    """The time of the latest attempt."""
    former_ips: tuple[str, ...] = ()
    """If the host exists but has no A record: the IP addresses of the last lookup that had any."""
    sequence: int = 0
    """Rises with each lookup of the process that makes them; 0 if unknown. See `report_order`."""
    subnet: str = ""
    """The client subnet that was sent for `line`."""

    @property
    def has_result(self) -> bool:
        """Whether this lookup shows which IP addresses the clients get. "No IP addresses" is a result too."""
        return bool(self.resolved) and not self.ignores_subnet

    @property
    def has_ips(self) -> bool:
        """Whether the last result had IP addresses."""
        return self.exists and bool(self.ips)

    def after(self, earlier: Lookup | None) -> Lookup:
        """This lookup, merged with the `earlier` lookup of the same location and line. A failure keeps the earlier
        result, and a result without IP addresses remembers the last known IP addresses."""
        if earlier is None:
            return self
        if self.failure and self.resolved < earlier.resolved:
            return replace(earlier, failure=self.failure, attempted=self.attempted, sequence=self.sequence)
        if self.ips:
            return self
        last_ips = earlier.ips or earlier.former_ips
        if not self.exists:
            return replace(self, ips=last_ips)
        return replace(self, former_ips=last_ips) if self.host.type == "A" else self

    def as_failure(self, failure: Reason) -> Lookup:
        """This attempt as a failure, for when its result must not be used."""
        return Lookup(
            self.host, self.location, self.line, failure=failure, attempted=self.attempted, sequence=self.sequence
        )

    def shifted(self, seconds: float) -> Lookup:
        """This lookup with its times shifted, after the clock has jumped forward by `seconds`."""
        resolved = self.resolved + seconds if self.resolved else 0.0
        return replace(self, resolved=resolved, attempted=self.attempted + seconds)


@dataclass(frozen=True, slots=True)
class SerialOffset:
    """What a node adds to the serial of a zone, because the flattened addresses in its transfers have changed.

    Such changes create no revision of the configuration. So the nodes exchange their offsets, and every node uses the
    highest offset.
    """

    zone: str
    offset: int


HostNews = Lookup | SerialOffset
"""What nodes pass on to each other about hosts, and save for a restart."""
