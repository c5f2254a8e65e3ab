"""Selects the source address for NOTIFY messages and zone transfers.

Other name servers accept these messages only from addresses that they know. Usually those are the addresses at which a
node answers DNS queries. Left to itself, the operating system could select any address of the machine.
"""

import socket
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from ipaddress import ip_address

from trunkline.checks.target import Target, family_of
from trunkline.documents.zones.primaries import read_primary
from trunkline.runtime.destinations import Destinations

_ANY_PORT = 53
"""The port for looking up a route. Any port would do, because routes do not depend on it."""


class Sources:
    """Selects source addresses. `addresses` are this node's addresses that other servers know; if there are none, the
    operating system selects one. `destinations` are the networks that this process may connect to."""

    def __init__(self, addresses: Sequence[str], destinations: Destinations) -> None:
        self._addresses = addresses
        self._destinations = destinations
        self._accepted: dict[str, str | None] = {}
        """The source address that each server accepted last, by the server's IP address."""

    def targets(self, server: str) -> Iterator[Target]:
        """One target for each source address to try. `server` is written as in a zone's document."""
        address, port = read_primary(server)
        for source in self.towards(address):
            yield Target(address, port, destinations=self._destinations, source=source)

    def towards(self, server: str) -> Sequence[str | None]:
        """The source addresses to try for the server with this IP address, the best first.

        The address that the operating system would select is always in the result, because the server may know only
        that address. It appears as None, unless it is one of `addresses`. The address that the server accepted last
        comes first, because trying the others may only lead to timeouts.
        """
        system_choice = _source_towards(server)
        is_local = system_choice == server or ip_address(server).is_loopback
        sources: list[str | None] = [
            address for address in self._addresses if _is_usable(address, server, is_local=is_local)
        ]
        if system_choice not in sources:
            sources.append(None)
        else:
            _move_to_front(sources, system_choice)
        if server in self._accepted:
            _move_to_front(sources, self._accepted[server])
        return sources

    def accepted(self, target: Target) -> None:
        """Notes that the server has accepted the source address of this target."""
        self._accepted[target.endpoint] = target.source


def known_addresses(chosen: Sequence[str], dns: Iterable[tuple[str, int]]) -> Sequence[str]:
    """The source addresses to use.

    `chosen` are the addresses that an operator has set. For an address family without a chosen address, the node's DNS
    listen addresses (`dns`) are used, except 0.0.0.0 and ::.
    """
    chosen_families = {family_of(address) for address in chosen}
    dns_addresses = (
        host for host, _ in dns if family_of(host) not in chosen_families and not ip_address(host).is_unspecified
    )
    return *chosen, *dict.fromkeys(dns_addresses)


def _move_to_front(sources: list[str | None], first: str | None) -> None:
    sources.sort(key=lambda source: source != first)  # the sort is stable, and False sorts before True


def _is_usable(source: str, server: str, *, is_local: bool) -> bool:
    """Whether the server can be reached from this address, and can respond to it."""
    if family_of(source) != family_of(server):
        return False
    if ip_address(source).is_loopback and not is_local:  # the test below would pass: Linux sends even from ::1
        return False
    return _source_towards(server, source) is not None


def _source_towards(server: str, source: str = "") -> str | None:
    """The source address of packets to the server, from a socket that is bound to `source` if that is given. None if
    there is no route, or the kernel has no IPv6. Connecting a UDP socket only looks up the route, so nothing is
    sent."""
    with suppress(OSError), socket.socket(family_of(server), socket.SOCK_DGRAM) as udp:
        if source:
            udp.bind((source, 0))
        udp.connect((server, _ANY_PORT))
        return str(udp.getsockname()[0])
    return None
