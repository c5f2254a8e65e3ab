"""Reasons why AF_XDP is not used, in English."""

from __future__ import annotations

from collections.abc import Mapping

XDP: Mapping[str, str] = {
    "xdp_not_used": "AF_XDP is not used on {interface}, so queries are answered through sockets: {cause}",
    "xdp_no_interface": "this machine has no such interface[ | give --dns-xdp one of {usable}]",
    "xdp_not_ethernet": "it is a VLAN or not an Ethernet interface[ | give --dns-xdp one of {usable}]",
    "xdp_taken": "the interface already has an XDP program | stop the program that attached it, and restart the node",
    "xdp_not_permitted": (
        "{error} | restart the node as root, or with CAP_BPF, CAP_PERFMON, CAP_NET_ADMIN and CAP_NET_RAW"
    ),
    "xdp_no_memory": "{error} | raise the limit of locked memory to 16 MiB for each queue, and restart the node",
    "xdp_failed": "{error} | it needs Linux 5.19 or newer with AF_XDP, which a service or container must permit",
    "xdp_not_inherited": "{error} | restart the node; a reload keeps AF_XDP with Linux 6.4 or newer",
    "xdp_detached": "the interface or its filter was removed | restart the node",
    "xdp_tags_removed": "the interface removes VLAN tags | run: ethtool -K {interface} rxvlan off",
    "xdp_tags_hidden": "a virtual interface hides VLAN tags | give --dns-xdp the network cards below it, if it has any",
    "xdp_no_address": "the node listens on no address that other machines can reach | give --dns such an address",
}
