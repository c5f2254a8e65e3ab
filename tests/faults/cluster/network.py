"""The networks between the sites: one that can be cut anywhere, and one for clients and servers.

cluster 10.78.0.0/24    nodes and members of etcd among themselves; each site is on the bridge of its part
access  10.77.0.0/24    clients, servers and the test bed reach all nodes
"""

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from tests.faults.testbed.machine import run

ACCESS = "10.77.0"
CLUSTER = "10.78.0"
BED = f"{ACCESS}.254"


def access_address(number: int) -> str:
    """Of a site, for clients."""
    return f"{ACCESS}.{number}"


def cluster_address(number: int) -> str:
    """Of a site, for the others."""
    return f"{CLUSTER}.{number}"


def namespace(number: int) -> str:
    """The name of a site's network namespace."""
    return f"ns{number}"


def inside(number: int) -> tuple[str, ...]:
    """Begins a command in the namespace of a site."""
    return ("nsenter", f"--net=/run/netns/{namespace(number)}")


class Network:
    """Of the sites with these numbers; `servers` are addresses of this test bed, which all sites reach."""

    def __init__(self, sites: Sequence[int], servers: Mapping[str, str]) -> None:
        self._sites = tuple(sites)
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        Path("/run/netns").mkdir()
        for bridge in ("access", *map(_part, self._sites)):
            run("ip", "link", "add", bridge, "type", "bridge")
            run("ip", "link", "set", bridge, "up")
        for address in (BED, *servers.values()):
            run("ip", "address", "add", f"{address}/24", "dev", "access")
        for number in self._sites:
            self._connect(number)

    def part(self, parts: Collection[Collection[int]]) -> None:
        """Only sites in the same part reach each other; every packet between parts is lost."""
        for number, part in enumerate(parts, 1):
            for site in part:
                run("ip", "link", "set", f"cluster{site}", "master", _part(number))

    def separate(self, sites: Collection[int]) -> None:
        """These sites do not reach each other, but all others."""
        for site in self._sites:
            run("bridge", "link", "set", "dev", f"cluster{site}", "isolated", "on" if site in sites else "off")

    def heal(self) -> None:
        """All sites reach each other."""
        self.part([self._sites])
        self.separate(())

    def _connect(self, number: int) -> None:
        name = namespace(number)
        run("ip", "netns", "add", name)
        run(*inside(number), "ip", "link", "set", "lo", "up")
        for network, address in (("access", access_address(number)), ("cluster", cluster_address(number))):
            port = f"{network}{number}"
            run("ip", "link", "add", port, "type", "veth", "peer", "name", network, "netns", name)
            run("ip", "link", "set", port, "master", "access" if network == "access" else _part(1), "up")
            run(*inside(number), "ip", "address", "add", f"{address}/24", "dev", network)
            run(*inside(number), "ip", "link", "set", network, "up")


def _part(number: int) -> str:
    return f"part{number}"
