"""gdnsd and PowerDNS on the nodes' machines, with the same steering, interval and TTL. Each checks by itself.

Neither follows a redirect, so they are told to check an HTTPS site directly.
"""

import socket
from math import ceil

from network import NAME, SERVERS, USERS

from tests.outages.world import NODES, STEERED_NAME, ZONE, wait_until
from trunkline.scenarios.within import timing_within

START_OF_AUTHORITY = f"{ZONE}. 86400 SOA ns1.{ZONE}. hostmaster.{ZONE}. 1 3600 600 86400 60\n"

GDNSD = """\
options => {{ listen => {address}, run_dir => {folder}/run, state_dir => {folder}/state }}
service_types => {{ web => {{
  {check}, interval => {interval}, timeout => {timeout}, down_thresh => {count}
}} }}
plugins => {{ geoip => {{
  maps => {{ carriers => {{ datacenters => [{carriers}], nets => {{ {networks} }} }} }}
  resources => {{ www => {{ map => carriers, service_types => web, dcmap => {{ {servers} }} }} }}
}} }}
"""

GDNSD_HTTP = f"plugin => http_status, vhost => {NAME}"
GDNSD_HTTPS = f"""plugin => extmon, cmd => [
    "/usr/bin/curl", "--fail", "--silent", "--insecure", "--resolve", "{NAME}:443:%%ITEM%%", "https://{NAME}/"
  ]"""

POWERDNS = """\
launch=bind
bind-config={folder}/named.conf
socket-dir={folder}
local-address={address}
security-poll-suffix=
enable-lua-records=yes
lua-health-checks-interval={interval}
"""


class Peer:
    """Another name server. A subclass has its Debian `packages`, and `prepare`, which returns its command."""

    def __init__(self, world, within):
        self._world = world
        self._timing = timing_within(within)
        self._zone_head = START_OF_AUTHORITY + world.name_server_records()
        # After a failed first check, gdnsd would keep a server down for 100 s. If all are down, no answer shows it.
        wait_until(lambda: all(map(_is_listening, SERVERS.values())), "the web servers")
        for node in world.nodes:
            (world.folder / node).mkdir()
            world.start(node, *self.prepare(world.folder / node, NODES[node]))

    def is_settled(self):
        return self._world.steers_all_users_home()

    def ttl(self):
        return self._timing.ttl

    def forget_failures(self):
        """There are none, because each run gets new name servers."""


def _is_listening(server):
    with socket.socket() as connection:
        return connection.connect_ex((server, 443)) == 0


def _preferred(carrier):
    """The servers in the order in which the users of a carrier should get them."""
    return list(dict.fromkeys([carrier, *SERVERS]))


class Gdnsd(Peer):
    """It needs whole seconds, and a timeout below the interval, so it cannot check more often than every 2 s. It gets
    the same count of failures instead of its ten, or a lower one if it checks less often. It keeps its defaults
    against flapping: ten passes in a row clear the count, and twenty bring a server back. It lowers the TTL by itself
    while checks fail."""

    packages = ("gdnsd", "curl")

    def prepare(self, folder, address):
        timing = self._timing
        interval = int(max(timing.interval, timing.timeout + 1))
        networks = (f"{users}/32 => [{', '.join(_preferred(carrier))}]" for carrier, users in USERS.items())
        configuration = GDNSD.format(
            address=address,
            folder=folder,
            check=GDNSD_HTTPS if self._world.has_redirect else GDNSD_HTTP,
            interval=interval,
            timeout=int(timing.timeout),
            count=ceil(timing.evaluation_count * timing.interval / interval),
            carriers=", ".join(SERVERS),
            networks=", ".join(networks),
            servers=", ".join(f"{carrier} => {server}" for carrier, server in SERVERS.items()),
        )
        (folder / "config").write_text(configuration)
        (folder / "zones").mkdir()
        (folder / "zones" / ZONE).write_text(f"{self._zone_head}{STEERED_NAME}. {timing.ttl} DYNA geoip!www\n")
        return ["gdnsd", "-c", folder, "start"]


class PowerDns(Peer):
    """A Lua record with `ifurlup`, which takes a server out at its first failed check."""

    packages = ("pdns-server", "pdns-backend-bind")

    def prepare(self, folder, address):
        branches = "".join(
            f"if netmask({{'{users}/32'}}) then return {self._first_working(carrier)} end "
            for carrier, users in USERS.items()
        )
        (folder / "zone").write_text(f'{self._zone_head}{STEERED_NAME}. {self._timing.ttl} IN LUA A ";{branches}"\n')
        (folder / "named.conf").write_text(f'zone "{ZONE}" {{ type master; file "{folder}/zone"; }};\n')
        configuration = POWERDNS.format(folder=folder, address=address, interval=int(self._timing.interval))
        (folder / "pdns.conf").write_text(configuration)
        return ["pdns_server", f"--config-dir={folder}", "--daemon=no"]

    def _first_working(self, carrier):
        groups = ",".join(f"{{'{SERVERS[server]}'}}" for server in _preferred(carrier))
        scheme = "https" if self._world.has_redirect else "http"
        return f"ifurlup('{scheme}://{NAME}/', {{{groups}}}, {{timeout='{int(self._timing.timeout)}'}})"


PEERS = {"gdnsd": Gdnsd, "powerdns": PowerDns}
