"""gdnsd: with its geoip plugin and a file of networks, and with ordinary records."""

import subprocess
from pathlib import Path
from typing import ClassVar

from compare.networks import LINES, PRIVATE, Networks, cidr
from compare.queries import LOCALHOST
from compare.servers.server import CHANGED_ADDRESS, ORIGINAL_ADDRESS, ChangeMethod, Server, replace_once
from compare.servers.zone_file import zone_file
from compare.workload import TTL, ZONE, address_of, addresses_of, label_of

CONFIG = """\
options => {{
  listen => {{ {here}:{port} => {{ udp_threads = 1, tcp_threads = 1, udp_rcvbuf = 1048576, udp_sndbuf = 1048576 }} }}
  run_dir = {folder}/run
  state_dir = {folder}/state
  zones_rfc1035_threads = 1
}}
{plugins}"""

GEOIP = """\
plugins => {{ geoip => {{
  maps => {{ m => {{ datacenters => [{lines}], nets = nets }} }}
  resources => {{
{resources}
  }}
}} }}
"""

SECONDS_BETWEEN_EDITS = 1.1


class Gdnsd(Server):
    """`nets` names the carrier's datacenter first, then the default one."""

    name = "gdnsd"
    packages = ("gdnsd",)
    max_names: ClassVar[int | None] = 20_000
    """With twice the names, gdnsd takes four times as long to start."""

    def prepare(self) -> None:
        """Writes a configuration folder."""
        for part in ("etc/zones", "etc/geoip", "run", "state"):
            (self.folder / part).mkdir(parents=True)
        names = range(self.workload.names)
        resources = "\n".join(map(_resource, names))
        self._write(GEOIP.format(lines=", ".join(LINES), resources=resources))
        (self.etc / "geoip" / "nets").write_text(_nets(self.workload.networks))
        steered = ((label_of(name), f"{TTL} DYNA geoip!{label_of(name)}") for name in names)
        (self.etc / "zones" / ZONE).write_text(zone_file(steered))

    def command(self) -> list[str]:
        """Runs gdnsd in the foreground."""
        return ["gdnsd", "-c", str(self.etc), "start"]

    def change_methods(self) -> list[ChangeMethod]:
        """A forced state, as monitoring would set it, and an edit of the configuration."""
        config = self.etc / "config"
        states = self.folder / "state" / "admin_state"

        def force(changed: bool) -> None:
            states.write_text(f"geoip/{label_of(0)}/{LINES[1]} => {'DOWN' if changed else 'UP'}\n")

        def edit(changed: bool) -> None:
            before, after = (ORIGINAL_ADDRESS, CHANGED_ADDRESS) if changed else (CHANGED_ADDRESS, ORIGINAL_ADDRESS)
            replace_once(config, f"{LINES[1]} = {before}, ", f"{LINES[1]} = {after}, ")

        return [
            ChangeMethod(
                "the address forced down in admin_state", force, changed=address_of(0, 0), rest=SECONDS_BETWEEN_EDITS
            ),
            ChangeMethod(
                "gdnsdctl replace", lambda changed: self._control("replace"), edit, rest=SECONDS_BETWEEN_EDITS
            ),
        ]

    def stop(self) -> None:
        """Stops gdnsd through its control socket, because a replaced process is not our child."""
        if self.process:
            self._control("-i", "stop")
        super().stop()

    @property
    def etc(self) -> Path:
        """The configuration folder."""
        return self.folder / "etc"

    def _write(self, plugins: str) -> None:
        config = CONFIG.format(here=LOCALHOST, port=self.port, folder=self.folder, plugins=plugins)
        (self.etc / "config").write_text(config)

    def _control(self, *arguments: str) -> None:
        subprocess.run(["gdnsdctl", "-c", str(self.etc), "-t", "300", *arguments], check=True, capture_output=True)


class GdnsdStatic(Gdnsd):
    """The default line's addresses as ordinary records."""

    name = "gdnsd, static"
    query_types = ("plain",)
    max_names = None

    def prepare(self) -> None:
        """Writes a configuration without plugins."""
        for part in ("etc/zones", "run", "state"):
            (self.folder / part).mkdir(parents=True)
        self._write("")
        records = ((label_of(name), f"{TTL} A {address_of(name, 0)}") for name in range(self.workload.names))
        (self.etc / "zones" / ZONE).write_text(zone_file(records))

    def change_methods(self) -> list[ChangeMethod]:
        """Changes are measured with the plugin only."""
        return []


def _resource(name: int) -> str:
    addresses = ", ".join(f"{line} = {address}" for line, address in addresses_of(name))
    return f"    {label_of(name)} => {{ map = m, dcmap => {{ {addresses} }} }}"


def _nets(networks: Networks) -> str:
    """The file of networks. It leaves out those that two smaller ones cover, because either entry could win."""
    default = LINES[0]
    # Private networks get the default answer from a list of their own, so that no scope includes them.
    datacenters = dict.fromkeys(PRIVATE, f"{default}, {LINES[1]}")
    for block, carrier in networks.carriers.items():
        if not networks.is_covered(block):
            datacenters[block] = f"{LINES[carrier]}, {default}"
    return "".join(f"{cidr(block)} => [{names}]\n" for block, names in sorted(datacenters.items()))
