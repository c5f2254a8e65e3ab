"""The other nodes as reference addresses: a node that reaches no server and no other node is probably cut off."""

from collections import Counter

from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.health.assignment import runs_at
from trunkline.health.blind_spots import MIN_UNREACHED

_WITHOUT_STANDBY = ("all_addresses", "last_good", "as_if_up", "responding", "empty")
"""The values of `all_down` that answer with the servers that are down, or with those of the other IP version."""


class ReferenceNodes:
    """Selects the nodes that the node at `location` tests when no server responds."""

    def __init__(self, location: str) -> None:
        self._location = location
        self._config: Config | None = None
        self._urls: tuple[str, ...] = ()

    def urls(self, config: Config) -> tuple[str, ...]:
        """The URLs of the other nodes; none if users could suffer from a wrong conclusion.

        One site may hold all servers and all other nodes, and its loss looks like that of this node's uplink. That does
        no harm if there is nothing to fail over to.
        """
        if config is not self._config:
            self._config = config
            urls = tuple(node.url for name, node in config.nodes.items() if name != self._location and node.url)
            self._urls = urls if urls and _checks_all_servers(config, self._location) else ()
        return self._urls


def _checks_all_servers(config: Config, location: str) -> bool:
    """Whether this location would hear from several servers, and no user can be moved to any other server."""
    # A UDP check can pass without a response.
    monitors = {name for name, used in config.monitors.items() if runs_at(used, location) and used.protocol != "udp"}

    def is_heard(address: Address) -> bool:
        return address.mode == "auto" and any(reference.monitor in monitors for reference in address.monitors)

    checked = {address.endpoint for address in config.addresses.values() if is_heard(address)}
    if len(checked) < MIN_UNREACHED:
        return False
    domains = [domain for domain in config.access_domains.values() if domain.enabled]
    type_counts = Counter(domain.name for domain in domains)
    names_with_empty = {domain.name for domain in domains if domain.all_down == "empty"}
    if any(type_counts[name] == 1 for name in names_with_empty):
        return False  # the other IP version has plain records, whose servers are not checked
    standbys = {domain.settings for domain in domains if domain.name in names_with_empty}
    for settings in {domain.settings for domain in domains}:
        pools = [config.pools[reference.pool] for reference in settings.pools]
        addresses = [config.addresses[member.address] for pool in pools for member in pool.addresses]
        is_checked = [is_heard(address) for address in addresses]
        matters = any(is_checked) or settings in standbys
        if matters and not (all(is_checked) and settings.all_down in _WITHOUT_STANDBY):
            return False
    return True
