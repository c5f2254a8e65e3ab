"""The IP addresses of flattened host names, as the API returns them."""

from dataclasses import dataclass

from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class ResolvedHost:
    """What a host name resolves to for the clients on a line. `because` sums up the other fields in one sentence.

    `ips`        the IP addresses that the lookup has returned
    `left_out`   the addresses in `ips` that are left out of answers, because their health checks fail
    `location`   where the name was looked up; empty if there is no result, and `because` then says why
    `by_subnet`  whether the lookup was sent with a client subnet of the line, because no location is on that line
    `subnet`     that client subnet
    `resolved`   the time of the last lookup with a result, in seconds since the epoch
    `stale`      whether the latest lookup has failed
    """

    host: str
    type: str
    line: str
    because: str
    reason: Reason
    ips: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    ttl: int | None = None
    location: str = ""
    by_subnet: bool = False
    resolved: float | None = None
    stale: bool = False
    subnet: str = ""
