"""Decides which queries the engine takes from an interface through AF_XDP, and says why if it takes none.

All other queries reach the engine's sockets, so no failure here stops the node.
"""

import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from ipaddress import IPv4Address, IPv6Address, ip_address
lazy import asyncio

from trunkline.engine import Engine, XdpDestination, XdpSockets
from trunkline.reasons.reason import Reason, several
from trunkline.serve import interfaces
from trunkline.serve.interfaces import Link
from trunkline.serve.options import XdpMode

ZERO_COPY_MTU = 1500
"""The largest MTU with which zero copy is used. With zero copy, all traffic of the interface arrives in the engine's
buffers, which are too small for jumbo frames."""

UPDATE_INTERVAL = 5.0
"""Seconds between two updates while the kernel reports no change."""

MIN_UPDATE_INTERVAL = 0.05
"""Minimum seconds between two updates."""


class XdpInterfaces:
    """The interfaces of --dns-xdp. `modes` has the fastest permitted mode of each, and `dns` the engine's addresses."""

    def __init__(self, engine: Engine, modes: Mapping[str, XdpMode], dns: Sequence[tuple[str, int]]) -> None:
        self._engine = engine
        self._modes = modes
        self._dns = dns
        self.names = tuple(modes)
        self._failures: dict[str, Reason] = {}
        self.fallbacks: dict[str, str] = {}
        """For each interface that is in generic mode although that was not requested: the cause, for the log."""

    def open(self, inherited: Sequence[XdpSockets] = ()) -> None:
        """Takes over the inherited interfaces, and closes the inherited descriptors. Attaches to all other interfaces,
        which needs privileges. Call this before the engine starts."""
        by_interface = {sockets.interface: sockets for sockets in inherited}
        for name in self.names:
            try:
                failure = self._adopt(by_interface[name]) if name in by_interface else self._attach(name)
            except OSError as error:
                failure = _failure(error)
            if failure:
                self._failures[name] = failure
        for sockets in inherited:
            for descriptor in sockets.descriptors:
                os.close(descriptor)
        self.update()

    def _adopt(self, sockets: XdpSockets) -> Reason | None:
        try:
            self._engine.adopt_xdp(sockets)
        except OSError as error:
            return Reason("xdp_not_inherited", error=str(error))
        return None

    def _attach(self, name: str) -> Reason | None:
        links = interfaces.links()
        link = next((link for link in links if link.name == name), None)
        if link is None or not link.hardware or link.parent:
            usable_names = tuple(other.name for other in links if other.hardware and not other.parent)
            return Reason("xdp_no_interface" if link is None else "xdp_not_ethernet", usable=usable_names or None)
        if link.has_filter:
            return Reason("xdp_taken")
        mode = self._modes[name]
        wants_native = mode is not XdpMode.GENERIC
        # In native mode, each member of a bond would run the filter. It would then drop the frames that it should pass
        # on, because the AF_XDP socket belongs to the bond and not to the member.
        has_members = any(other.master == link.index for other in links)
        native_error = self._engine.attach_xdp(
            name,
            link.index,
            interfaces.queues(name),
            native=wants_native and not has_members,
            zero_copy=mode is XdpMode.FASTEST and link.mtu <= ZERO_COPY_MTU,
        )
        if native_error:
            self.fallbacks[name] = (
                f"the driver refused native mode: {native_error}. Some drivers do so with jumbo frames or too many "
                f"queues; dmesg may name the cause. To accept generic mode, write --dns-xdp {name}:generic"
            )
        elif wants_native and has_members:
            self.fallbacks[name] = "it is a bond or a bridge. For native mode, give --dns-xdp its network cards"
        return None

    def update(self) -> Reason | None:
        """Makes the engine take the queries for the machine's current IP addresses.

        Returns the reason if the engine cannot use some interfaces, and otherwise None.
        """
        failures = dict(self._failures)
        for attached in self._engine.xdp_sockets():
            try:
                failure = self._select(attached)
            except OSError as error:
                failure = Reason("xdp_failed", error=str(error))
            if failure:
                failures[attached.interface] = failure
                with suppress(OSError):
                    self._engine.select_xdp(attached.interface, destinations=[], mtu=0)
        reasons = [Reason("xdp_not_used", interface=name, cause=cause) for name, cause in failures.items()]
        return several(reasons) if reasons else None

    def _select(self, attached: XdpSockets) -> Reason | None:
        """Sets the destinations whose queries the engine takes from one interface. Returns the reason if it cannot."""
        links = {link.index: link for link in interfaces.links()}
        link = links.get(attached.number)
        if link is None or not link.has_filter:
            return Reason("xdp_detached")
        masters = list(_masters(link, links))
        carrier_indexes = {other.index for other in (link, *masters)}
        vlans = [other for other in links.values() if other.parent in carrier_indexes]
        # If the filter cannot see the VLAN tag of a query, the response would be sent without the tag.
        if vlans and link.kind:  # a virtual interface hides tags, whatever ethtool reports
            return Reason("xdp_tags_hidden")
        if vlans and interfaces.removes_vlan_tags(link.name):
            return Reason("xdp_tags_removed", interface=link.name)
        selected = destinations(link, [*masters, *vlans], self._dns, interfaces.usable_addresses())
        if not selected:
            return Reason("xdp_no_address")
        mtu = min(other.mtu for other in (link, *masters, *vlans))
        if not all(master.is_up for master in masters):
            selected = []
        self._engine.select_xdp(attached.interface, selected, mtu)
        return None

    async def follow(self, report: Callable[[Reason | None], None]) -> None:
        """Updates the engine after each change of interfaces or addresses, and reports the result, until cancelled."""
        with interfaces.changes() as changes:
            while True:
                report(await asyncio.to_thread(self.update))
                with suppress(OSError):  # a timeout, or more changes than the socket holds
                    await asyncio.wait_for(asyncio.get_running_loop().sock_recv(changes, 1), UPDATE_INTERVAL)
                await asyncio.sleep(MIN_UPDATE_INTERVAL)
                with suppress(OSError):  # discards the waiting messages: one update covers them all
                    while changes.recv(1):
                        pass


def _masters(link: Link, links: Mapping[int, Link]) -> Iterator[Link]:
    """The bond or bridge that the interface is part of, then the master of that master, and so on."""
    master = links.get(link.master)
    while master and master.kind in ("bond", "team", "bridge"):
        yield master
        master = links.get(master.master)


def destinations(
    link: Link, above: Iterable[Link], dns: Iterable[tuple[str, int]], local: Iterable[IPv4Address | IPv6Address]
) -> list[XdpDestination]:
    """The destinations for which the kernel would pass queries from this interface to the sockets at `dns`.

    These are all addresses in `local` that the sockets listen on, even addresses of other interfaces. Each address can
    be reached through this interface, and through those bonds, bridges and VLANs in `above` that are up.
    """
    reachable_addresses = [
        address
        for address in dict.fromkeys(local)
        if not (address.is_loopback or address.is_link_local or address.is_multicast)
    ]
    endpoints = []
    for host, port in dns:
        bound = ip_address(host)
        for address in reachable_addresses:
            if address == bound or (bound.is_unspecified and address.version == bound.version):
                endpoints.append((str(address), port))
    # A VLAN interface has a parent but no `vlan` id if its protocol is not 802.1Q. Such interfaces are left out.
    usable_above = [upper for upper in above if upper.is_up and (upper.vlan or not upper.parent)]
    paths = dict.fromkeys((path.hardware, path.vlan) for path in (link, *usable_above))
    return [XdpDestination(hardware, vlan, address, port) for hardware, vlan in paths for address, port in endpoints]


def _failure(error: OSError) -> Reason:
    if isinstance(error, PermissionError):
        return Reason("xdp_not_permitted", error=str(error))
    return Reason("xdp_no_memory" if "lock the memory" in str(error) else "xdp_failed", error=str(error))
