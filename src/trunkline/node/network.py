"""Where a node listens, and how it reaches other machines."""

from dataclasses import dataclass

from trunkline.runtime.destinations import Destinations

_LOOPBACK_FOR_WILDCARD = {"0.0.0.0": "127.0.0.1", "::": "::1"}


@dataclass(frozen=True, slots=True)
class Network:
    """Follows from the start options, so it stays the same for as long as the process runs."""

    destinations: Destinations
    """The networks to which the node may connect."""
    dns: tuple[tuple[str, int], ...] = ()
    """The addresses and ports at which the engine listens."""
    dns_proxy: tuple[tuple[str, int], ...] = ()
    """The addresses and ports at which the engine listens for proxies."""
    trusted_proxies: tuple[str, ...] = ()
    """The networks that may send to `dns_proxy`."""
    source_addresses: tuple[str, ...] = ()
    """The source addresses that other name servers accept for NOTIFY and transfer requests. Empty means any."""
    resolvers: tuple[tuple[str, int], ...] = ()
    """The addresses and ports of the resolvers that the operator has chosen; empty for those of the system."""
    console_url: str = ""
    """The URL at which users open the node's console; empty if it has none."""
    https_url: str = ""
    """The URL at which other machines reach the node's own HTTPS port; empty if they cannot."""
    public_addresses: tuple[str, ...] = ()
    """The addresses at which resolvers reach the node, if the operator has stated them."""

    @property
    def asked_at(self) -> tuple[str, int]:
        """The address and port at which this machine can query the node."""
        host, port = self.dns[0]
        return _LOOPBACK_FOR_WILDCARD.get(host, host), port
