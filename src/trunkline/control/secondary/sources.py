"""The address that NOTIFY and zone transfers leave from.

Other name servers accept both only from addresses that they know: the addresses that a node answers at. Left to itself,
the system could select any address of the machine.
"""

from __future__ import annotations

import socket
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from ipaddress import ip_address

from trunkline.documents.zones.primaries import read_primary
from trunkline.probes.target import Target, family_of
from trunkline.runtime.destinations import DEFAULT, Destinations

_ANY_PORT = 53
"""Routes do not depend on the port."""


class Sources:
    """Selects source addresses. Other servers know the `addresses`; without any, the system selects one.
    `destinations` are the networks that this process may connect to."""

    def __init__(self, addresses: Sequence[str] = (), destinations: Destinations = DEFAULT) -> None:
        self._addresses = addresses
        self._destinations = destinations
        self._accepted: dict[str, str | None] = {}

    def targets(self, server: str) -> Iterator[Target]:
        """One target for each source address to try. `server` is written as in a zone's document."""
        address, port = read_primary(server)
        for source in self.towards(address):
            yield Target(address, port, destinations=self._destinations, source=source)

    def towards(self, server: str) -> Sequence[str | None]:
        """The source addresses to try for the server with this IP address, the best first.

        The address that the system selects is always among them, because the server may know only that one. It is
        given as None, unless it is one of `addresses`. The address that the server accepted last comes first, because
        the others may only lead to a timeout.
        """
        selected = _source_towards(server)
        is_local = selected == server or ip_address(server).is_loopback
        sources: list[str | None] = [
            address for address in self._addresses if _is_usable(address, server, is_local=is_local)
        ]
        if selected not in sources:
            sources.append(None)
        else:
            _move_to_front(sources, selected)
        if server in self._accepted:
            _move_to_front(sources, self._accepted[server])
        return sources

    def accepted(self, target: Target) -> None:
        """Notes that the server has accepted the source address of this target."""
        self._accepted[target.endpoint] = target.source


def known_addresses(chosen: Sequence[str], dns: Iterable[tuple[str, int]]) -> Sequence[str]:
    """The source addresses that an operator chose. For an address family without any, the node's DNS addresses."""
    families = {family_of(address) for address in chosen}
    others = (host for host, _ in dns if family_of(host) not in families and not ip_address(host).is_unspecified)
    return *chosen, *dict.fromkeys(others)


def _move_to_front(sources: list[str | None], first: str | None) -> None:
    sources.sort(key=lambda source: source != first)


def _is_usable(source: str, server: str, *, is_local: bool) -> bool:
    """Whether the server can be reached from this address, and can respond to it."""
    if family_of(source) != family_of(server):
        return False
    if ip_address(source).is_loopback and not is_local:  # Linux would also send from ::1 to other machines
        return False
    return _source_towards(server, source) is not None


def _source_towards(server: str, source: str = "") -> str | None:
    """The address that packets to the server leave from; None if there is no route, or the kernel has no IPv6. Nothing
    is sent."""
    with suppress(OSError), socket.socket(family_of(server), socket.SOCK_DGRAM) as udp:
        if source:
            udp.bind((source, 0))
        udp.connect((server, _ANY_PORT))
        return str(udp.getsockname()[0])
    return None
