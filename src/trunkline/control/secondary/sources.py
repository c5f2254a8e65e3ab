"""The address that NOTIFY and zone transfers leave from.

Other name servers accept both only from addresses that they know. These are the ones that a node answers at, while the
system would select any address of the machine.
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
    """`addresses` are those that other servers know; without any, the system selects one. `destinations` are the
    networks that this process may connect to."""

    def __init__(self, addresses: Sequence[str] = (), destinations: Destinations = DEFAULT) -> None:
        self._addresses = addresses
        self._destinations = destinations
        self._accepted: dict[str, str | None] = {}

    def targets(self, server: str) -> Iterator[Target]:
        """A server as in the document of a zone, once for each source address to try."""
        address, port = read_primary(server)
        for source in self.towards(address):
            yield Target(address, port, destinations=self._destinations, source=source)

    def towards(self, server: str) -> Sequence[str | None]:
        """The source addresses to try for the server with this IP address, the best first.

        The one that the system selects is always among them, because the server may know only that: None, unless it is
        one of `addresses`. What the server accepted last comes first, because others may only end in a timeout.
        """
        selected = _source_towards(server)
        is_here = selected == server or ip_address(server).is_loopback
        found: list[str | None] = [one for one in self._addresses if _is_usable(one, server, is_here=is_here)]
        found.sort(key=lambda one: one != selected)
        if selected not in found:
            found.append(None)
        return sorted(found, key=lambda one: one != self._accepted.get(server, found[0]))

    def accepted(self, target: Target) -> None:
        """The server accepts this source address."""
        self._accepted[target.endpoint] = target.source


def known_addresses(chosen: Sequence[str], dns: Iterable[tuple[str, int]]) -> Sequence[str]:
    """Those that an operator chose; for a family without any, those that the node answers DNS at."""
    families = {family_of(one) for one in chosen}
    others = (host for host, _ in dns if family_of(host) not in families and not ip_address(host).is_unspecified)
    return *chosen, *dict.fromkeys(others)


def _is_usable(source: str, server: str, *, is_here: bool) -> bool:
    """Linux would also send from ::1 to other machines, which cannot respond."""
    has_family = family_of(source) == family_of(server)
    return has_family and (is_here or not ip_address(source).is_loopback) and bool(_source_towards(server, source))


def _source_towards(server: str, source: str = "") -> str | None:
    """The address that packets to the server leave from; None if there is no route, or the kernel has no IPv6. Nothing
    is sent."""
    with suppress(OSError), socket.socket(family_of(server), socket.SOCK_DGRAM) as udp:
        if source:
            udp.bind((source, 0))
        udp.connect((server, _ANY_PORT))
        return str(udp.getsockname()[0])
    return None
