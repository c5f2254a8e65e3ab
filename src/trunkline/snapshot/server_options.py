"""Converts the server-wide settings into the types that the engine needs."""

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.documents.config import Config
from trunkline.documents.line import parse_prefix
from trunkline.documents.settings import RateLimit
from trunkline.documents.zones.zone import Zone
from trunkline.snapshot.snapshot import Limits, RequestKinds, ServerOptions


@dataclass(frozen=True, slots=True)
class ServerIdentity:
    """Host name and name server identifier of a node. Settings decide whether they are sent."""

    hostname: str = ""
    nsid: str = ""


NO_IDENTITY = ServerIdentity()
"""A node without a name."""


def request_kinds(zones: Mapping[str, Zone]) -> RequestKinds:
    """The kinds of requests that at least one zone needs. The engine passes only these kinds to Python."""
    used = RequestKinds.NONE
    if any(zone.primaries for zone in zones.values()):
        used |= RequestKinds.NOTIFY
    if any(zone.secondaries for zone in zones.values()):
        used |= RequestKinds.TRANSFER
    if any(zone.updates for zone in zones.values()):
        used |= RequestKinds.UPDATE | RequestKinds.TRANSFER
    return used


def server_options_of(config: Config, identity: ServerIdentity, requests: RequestKinds) -> ServerOptions:
    """The options for this node. Without a secret, cookies are disabled."""
    dns = config.settings.dns
    secret = config.cookie_secret
    secrets = (secret.present, secret.former) if secret and dns.cookies else ()
    return ServerOptions(
        nsid=identity.nsid.encode() if dns.nsid else b"",
        version=(dns.version or "").encode(),
        hostname=identity.hostname.encode() if dns.hostname else b"",
        secrets=tuple(bytes.fromhex(hexadecimal) for hexadecimal in secrets if hexadecimal),
        tcp_idle=round(dns.tcp_idle * 10),  # in tenths of a second
        extended_errors=dns.extended_errors,
        query_log=dns.query_log or 0,
        requests=requests,
    )


def limits_of(limits: RateLimit) -> Limits:
    """The limits for the engine, where a rate of 0 means no limit."""
    exempt = [parse_prefix(text) for text in limits.exempt]
    return Limits(
        identical=limits.responses_per_second or 0,
        all=limits.all_per_second or 0,
        slip=limits.slip,
        connections=limits.tcp_connections,
        connections_per_network=limits.tcp_connections_per_network,
        query_timeout=limits.tcp_query_timeout,
        exempt=tuple((network.network_address.packed, network.prefixlen) for network in exempt),
    )
