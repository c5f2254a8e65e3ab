"""The network interfaces and IP addresses of this machine, as the kernel reports them (rtnetlink(7), ethtool).

Nothing here needs a privilege.
"""

import fcntl
import os
import socket
import struct
import sys
from array import array
from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv6Address, ip_address

_MESSAGE = struct.Struct("=IHHII")  # nlmsghdr: size, type, flags, sequence number, port id
_ATTRIBUTE = struct.Struct("=HH")  # rtattr: size, type
_LINK = struct.Struct("=xxHII4x")  # ifinfomsg: hardware type, index, flags
_ADDRESS = struct.Struct("=xxBx4x")  # ifaddrmsg: flags

RTM_GETLINK = 18
RTM_GETADDR = 22
NLMSG_ERROR = 2
NLMSG_DONE = 3
REQUEST_ALL = 0x301  # NLM_F_REQUEST | NLM_F_DUMP
IFLA_ADDRESS = 1
IFLA_IFNAME = 3
IFLA_MTU = 4
IFLA_LINK = 5
IFLA_MASTER = 10
IFLA_LINKINFO = 18
IFLA_LINK_NETNSID = 37
IFLA_XDP = 43
IFLA_XDP_ATTACHED = 2
IFLA_INFO_KIND = 1
IFLA_INFO_DATA = 2
IFLA_VLAN_ID = 1
IFLA_VLAN_PROTOCOL = 5
IFA_ADDRESS = 1
IFA_LOCAL = 2
IFA_F_DADFAILED = 0x08
IFA_F_TENTATIVE = 0x40
RTMGRP_LINK = 0x1
RTMGRP_IPV4_IFADDR = 0x10
RTMGRP_IPV6_IFADDR = 0x100
SIOCETHTOOL = 0x8946
ETHTOOL_GFLAGS = 0x25
ETHTOOL_GCHANNELS = 0x3C
ETH_FLAG_RXVLAN = 0x100
ARPHRD_ETHER = 1
IFF_UP = 0x1
IEEE_802_1Q = b"\x81\x00"


@dataclass(frozen=True, slots=True)
class Link:
    """A network interface."""

    index: int
    name: str
    hardware: bytes
    """Its Ethernet address; empty if it has none."""
    mtu: int
    has_filter: bool = False
    """Whether an XDP program is attached."""
    master: int = 0
    """The index of the bond or bridge that it is part of, or 0."""
    parent: int = 0
    """For a VLAN interface, the index of the interface that carries its frames; otherwise 0."""
    vlan: int = 0
    """For a VLAN interface, the VLAN id; otherwise 0."""
    kind: str = ""
    """The type of a virtual interface, such as "bond"; empty for a network card."""
    is_up: bool = True


def links() -> list[Link]:
    """All interfaces."""
    return [read_link(message) for message in _request_all(RTM_GETLINK, _LINK.size)]


def read_link(message: bytes) -> Link:
    """The interface that a message RTM_NEWLINK describes."""
    hardware_type, index, flags = _LINK.unpack_from(message)
    attributes = _attributes(message[_LINK.size :])
    details = _attributes(attributes.get(IFLA_LINKINFO, b""))
    kind = details.get(IFLA_INFO_KIND, b"").rstrip(b"\0").decode()
    # IFLA_LINK_NETNSID means that the parent interface is in another network namespace.
    is_vlan = kind == "vlan" and IFLA_LINK_NETNSID not in attributes
    vlan = _attributes(details.get(IFLA_INFO_DATA, b"")) if is_vlan else {}
    xdp = _attributes(attributes.get(IFLA_XDP, b""))
    return Link(
        index=index,
        name=os.fsdecode(attributes[IFLA_IFNAME].rstrip(b"\0")),
        hardware=attributes.get(IFLA_ADDRESS, b"") if hardware_type == ARPHRD_ETHER else b"",
        mtu=_number(attributes, IFLA_MTU),
        has_filter=bool(_number(xdp, IFLA_XDP_ATTACHED)),
        master=_number(attributes, IFLA_MASTER),
        parent=_number(attributes, IFLA_LINK) if is_vlan else 0,
        vlan=_number(vlan, IFLA_VLAN_ID) if vlan.get(IFLA_VLAN_PROTOCOL) == IEEE_802_1Q else 0,
        kind=kind,
        is_up=bool(flags & IFF_UP),
    )


def usable_addresses() -> list[IPv4Address | IPv6Address]:
    """The IP addresses of all interfaces, except those whose duplicate address detection failed or is still running."""
    addresses = []
    for message in _request_all(RTM_GETADDR, _ADDRESS.size):
        (flags,) = _ADDRESS.unpack_from(message)
        attributes = _attributes(message[_ADDRESS.size :])
        packed = attributes.get(IFA_LOCAL) or attributes.get(IFA_ADDRESS, b"")
        if len(packed) in (4, 16) and not flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE):
            addresses.append(ip_address(packed))
    return addresses


def changes() -> socket.socket:
    """A socket that receives a message whenever an interface or an address changes. It does not block."""
    listener = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
    listener.bind((0, RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR))
    return listener


def queues(name: str) -> int:
    """The number of the interface's queues that both receive and send."""
    # struct ethtool_channels has four maximums, and then the current numbers of queues.
    *_maximums, receiving, sending, _other, combined = _ethtool(name, ETHTOOL_GCHANNELS, numbers=8)
    return max(1, combined + min(receiving, sending))


def removes_vlan_tags(name: str) -> bool:
    """Whether the interface removes VLAN tags from frames before an XDP program sees them."""
    (flags,) = _ethtool(name, ETHTOOL_GFLAGS, numbers=1)
    return bool(flags & ETH_FLAG_RXVLAN)


def _ethtool(name: str, command: int, numbers: int) -> list[int]:
    """Runs an ethtool command that returns `numbers` 32-bit values. Returns zeros if the driver lacks the command."""
    data = array("I", [command] + [0] * numbers)
    pointer, _ = data.buffer_info()
    try:
        with socket.socket(type=socket.SOCK_DGRAM) as any_socket:
            fcntl.ioctl(any_socket, SIOCETHTOOL, struct.pack("16sP16x", os.fsencode(name), pointer))
    except OSError:
        return [0] * numbers
    return data[1:].tolist()


def _request_all(kind: int, length: int) -> Iterator[bytes]:
    """Sends a netlink request for all interfaces or addresses, with a body of `length` zeros. Yields the replies."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        sequence_number = 1
        port_id = 0
        header = _MESSAGE.pack(_MESSAGE.size + length, kind, REQUEST_ALL, sequence_number, port_id)
        kernel.send(header + bytes(length))
        while True:
            received = kernel.recv(1 << 16)
            offset = 0
            while offset < len(received):
                size, message_type, *_ = _MESSAGE.unpack_from(received, offset)
                message = received[offset + _MESSAGE.size : offset + size]
                offset += _aligned(size)
                if message_type in (NLMSG_DONE, NLMSG_ERROR):
                    (negative_errno,) = struct.unpack_from("=i", message)
                    if negative_errno:
                        raise OSError(-negative_errno, os.strerror(-negative_errno))
                    return
                yield message


def _attributes(data: bytes) -> dict[int, bytes]:
    attributes = {}
    offset = 0
    while offset + _ATTRIBUTE.size <= len(data):
        size, kind = _ATTRIBUTE.unpack_from(data, offset)
        attributes[kind & 0x3FFF] = data[offset + _ATTRIBUTE.size : offset + size]  # the two highest bits are flags
        offset += _aligned(max(size, _ATTRIBUTE.size))
    return attributes


def _number(attributes: dict[int, bytes], kind: int) -> int:
    """The value of an attribute that is an unsigned integer; 0 if it is missing."""
    return int.from_bytes(attributes.get(kind, b""), sys.byteorder)


def _aligned(size: int) -> int:
    """The size, rounded up to a multiple of four bytes."""
    return (size + 3) & ~3
