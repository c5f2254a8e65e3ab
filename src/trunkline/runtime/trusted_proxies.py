"""The peers whose header X-Forwarded-For names the client, for the HTTP servers of the node and the console."""

import os
from collections.abc import Sequence
from ipaddress import IPv4Network, IPv6Network

ProxyNetworks = Sequence[IPv4Network | IPv6Network]
"""The networks of --trusted-proxy."""

LOOPBACK = "127.0.0.1,::1,::ffff:127.0.0.1"


def trusted_peers(networks: ProxyNetworks) -> list[str]:
    """The value of uvicorn's `forwarded_allow_ips`: these networks, and loopback unless uvicorn's variable replaces it.

    A socket for both IP versions reports IPv4 peers as mapped addresses, so IPv4 networks are listed in that form too.
    """
    peers = [peer.strip() for peer in os.environ.get("FORWARDED_ALLOW_IPS", LOOPBACK).split(",")]
    if peers == ["*"]:
        return peers
    for network in networks:
        peers.append(str(network))
        if network.version == 4:
            peers.append(f"::ffff:{network.network_address}/{96 + network.prefixlen}")
    return peers
