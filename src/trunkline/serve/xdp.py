"""Decides which queries the engine takes from an interface through AF_XDP, and says why if it takes none.

All other queries reach the engine's sockets, so no failure here stops the node.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from ipaddress import IPv4Address, IPv6Address, ip_address

from trunkline.engine import Engine, XdpDestination, XdpSockets
from trunkline.reasons.reason import Reason, several
from trunkline.serve import interfaces
from trunkline.serve.interfaces import Link
from trunkline.serve.options import XdpMode

PROBLEM = "xdp"
"""The code of the problem that an interface is served through sockets."""

ZERO_COPY_MTU = 1500
"""With zero copy, all traffic of an interface is received into the engine's frames, which hold no jumbo frame."""

INTERVAL, PAUSE = 5.0, 0.05
"""Seconds between two looks at the interfaces, if the kernel reports no change, and at least."""


class XdpInterfaces:
    """The interfaces of --dns-xdp, by name with their modes. `dns` has the addresses that the engine listens on."""

    def __init__(self, engine: Engine, modes: Mapping[str, XdpMode], dns: Sequence[tuple[str, int]]) -> None:
        self._engine = engine
        self._modes = modes
        self._dns = dns
        self.names = tuple(modes)
        self._failures: dict[str, Reason] = {}
        self.fallbacks: dict[str, str] = {}
        """For each interface that is in generic mode although that was not requested: why, for the log."""

    def open(self, inherited: Sequence[XdpSockets] = ()) -> None:
        """Takes over the inherited interfaces and closes their descriptors; attaches to the others, which needs
        privileges. Call it before the engine starts."""
        given = {one.interface: one for one in inherited}
        for name in self.names:
            try:
                failure = self._adopt(given[name]) if name in given else self._attach(name)
            except OSError as error:
                failure = _failure(error)
            if failure:
                self._failures[name] = failure
        for one in inherited:
            for descriptor in one.descriptors:
                os.close(descriptor)
        self.update()

    def _adopt(self, given: XdpSockets) -> Reason | None:
        try:
            self._engine.adopt_xdp(given)
        except OSError as error:
            return Reason("xdp_not_inherited", error=str(error))
        return None

    def _attach(self, name: str) -> Reason | None:
        links = interfaces.links()
        link = next((one for one in links if one.name == name), None)
        if link is None or not link.hardware or link.parent:
            usable = tuple(one.name for one in links if one.hardware and not one.parent)
            return Reason("xdp_no_interface" if link is None else "xdp_not_ethernet", usable=usable or None)
        if link.has_filter:
            return Reason("xdp_taken")
        mode = self._modes[name]
        wants_native = mode is not XdpMode.GENERIC
        # The members of a bond would run a native filter, and drop the frames for a socket that is not their own.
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
        """Has the engine take the queries to the machine's current addresses. Returns why it takes none from some
        interfaces."""
        failures = dict(self._failures)
        for one in self._engine.xdp_sockets():
            try:
                failure = self._select(one)
            except OSError as error:
                failure = Reason("xdp_failed", error=str(error))
            if failure:
                failures[one.interface] = failure
                with suppress(OSError):
                    self._engine.select_xdp(one.interface, [], 0)
        found = [Reason("xdp_not_used", interface=name, cause=cause) for name, cause in failures.items()]
        return several(found) if found else None

    def _select(self, attached: XdpSockets) -> Reason | None:
        links = {one.index: one for one in interfaces.links()}
        link = links.get(attached.number)
        if link is None or not link.has_filter:
            return Reason("xdp_detached")
        masters = list(_masters(link, links))
        carriers = {one.index for one in (link, *masters)}
        vlans = [one for one in links.values() if one.parent in carriers]
        # If the filter cannot see the tag of a query, the response leaves without it.
        if vlans and link.kind:
            return Reason("xdp_tags_hidden")  # whatever ethtool reports
        if vlans and interfaces.removes_vlan_tags(link.name):
            return Reason("xdp_tags_removed", interface=link.name)
        found = destinations(link, [*masters, *vlans], self._dns, interfaces.usable_addresses())
        if not found:
            return Reason("xdp_no_address")
        mtu = min(one.mtu for one in (link, *masters, *vlans))
        self._engine.select_xdp(attached.interface, found if all(one.is_up for one in masters) else [], mtu)
        return None

    async def follow(self, report: Callable[[Reason | None], None]) -> None:
        """Until cancelled: updates after each change of interfaces or addresses, and reports the result."""
        import asyncio  # slow to import, and the first answers do not wait for it

        with interfaces.changes() as changes:
            while True:
                report(await asyncio.to_thread(self.update))
                with suppress(OSError):  # a timeout, or more changes than the socket holds
                    await asyncio.wait_for(asyncio.get_running_loop().sock_recv(changes, 1), INTERVAL)
                await asyncio.sleep(PAUSE)
                with suppress(OSError):
                    while changes.recv(1):
                        pass


def _masters(link: Link, links: Mapping[int, Link]) -> Iterator[Link]:
    """The bond or bridge that the interface is part of, the one that this is part of, and so on."""
    while link.master in links and (link := links[link.master]).kind in ("bond", "team", "bridge"):
        yield link


def destinations(
    link: Link, above: Iterable[Link], dns: Iterable[tuple[str, int]], own: Iterable[IPv4Address | IPv6Address]
) -> list[XdpDestination]:
    """Where the kernel would pass queries from this interface to the sockets at `dns`: at each of the machine's `own`
    addresses that they cover, whichever interface has it, for this interface and for the bonds, bridges and VLANs
    `above` it that are up."""
    reachable = [one for one in dict.fromkeys(own) if not (one.is_loopback or one.is_link_local or one.is_multicast)]
    listening = [(ip_address(host), port) for host, port in dns]
    ways = (link, *(one for one in above if one.is_up and (one.vlan or not one.parent)))
    return [
        XdpDestination(hardware, vlan, str(address), port)
        for hardware, vlan in dict.fromkeys((one.hardware, one.vlan) for one in ways)
        for bound, port in listening
        for address in reachable
        if address == bound or (bound.is_unspecified and address.version == bound.version)
    ]


def _failure(error: OSError) -> Reason:
    if isinstance(error, PermissionError):
        return Reason("xdp_not_permitted", error=str(error))
    return Reason("xdp_no_memory" if "lock the memory" in str(error) else "xdp_failed", error=str(error))
