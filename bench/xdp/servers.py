"""The servers of the comparison at the server's end of a veth pair, through sockets and through AF_XDP."""

from compare.servers.echo import Echo
from compare.servers.knot import Knot
from compare.servers.server import NotServing
from compare.servers.trunkline import Trunkline
from support.veth import SERVER


class SocketEcho(Echo):
    """The cost of the kernel's network stack."""

    name = "echo, sockets"
    host = SERVER.ipv4

    def command(self) -> list[str]:
        """The echo's command, with permission for an address that is not on loopback."""
        return [*super().command(), "--any-address"]


class XdpEcho(SocketEcho):
    """The cost of AF_XDP."""

    name = "echo, AF_XDP"

    def command(self) -> list[str]:
        """The echo's command, with the interface."""
        return [*super().command(), "--xdp", SERVER.interface, "--hardware", SERVER.hardware]

    def ready(self) -> bool:
        """Reads the log, because this echo does not respond to queries from its own namespace."""
        return "listening" in self.log_end()


class SocketTrunkline(Trunkline):
    """A node without --dns-xdp."""

    name = "trunkline, sockets"
    host = SERVER.ipv4


class XdpTrunkline(SocketTrunkline):
    """A node with --dns-xdp."""

    name = "trunkline, AF_XDP"

    def command(self) -> list[str]:
        """The node's command, with the interface."""
        return [*super().command(), "--dns-xdp", SERVER.interface]

    def settle(self) -> None:
        """Raises NotServing if the node answers through sockets."""
        super().settle()
        with self.client() as client:
            if not client.status().dns_xdp:
                raise NotServing(f"{self.name} answers through sockets: {self.log_end()}")


class SocketKnot(Knot):
    """Knot DNS with the module geoip."""

    name = "knot, sockets"
    host = SERVER.ipv4


class XdpKnot(SocketKnot):
    """Knot DNS with AF_XDP. It does not start if it cannot use AF_XDP."""

    name = "knot, AF_XDP"

    def prepare(self) -> None:
        """Adds the interface to its configuration."""
        super().prepare()
        section = f"xdp:\n    listen: {SERVER.interface}@{self.port}\nlog:\n"
        self.config.write_text(self.config.read_text().replace("log:\n", section, 1))
