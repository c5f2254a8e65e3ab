"""Everything around the name servers: machines, paths, web servers, the parent zone, resolvers and a webhook.

Each carrier has a machine with users and their resolvers, and one for an agent. A site has a server and a node,
which are on that carrier.
"""

import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import time
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import product
from threading import Thread

import dns.exception
import dns.message
import dns.query
import trustme
from namespaces import BACKBONE, Host, ip, leave_network, unshare
from network import NAME, SERVERS, USERS

from tests.outages.cdn import EDGE_NETWORKS, ORIGIN, server_at, start_resolver
from tests.outages.ipv6 import connect_all, ip6, ipv6_of

ZONE = "gtm.example.com"
STEERED_NAME = f"www.{ZONE}"
"""The users' name stays in the parent zone, with a CNAME record that leads here."""

SHOP = "shop.example.com"
"""The only further name with checks of its own."""

OTHER_DOMAIN = "www.example.cn"
SHARING = {
    "*.example.com": f"*.{ZONE}",
    OTHER_DOMAIN: f"{OTHER_DOMAIN}.{ZONE}",
    **{f"app{number}.example.com": f"app{number}.{ZONE}" for number in range(16)},
}
"""The names that share the pools of the first."""

STEERED_NAMES = {NAME: STEERED_NAME, SHOP: f"shop.{ZONE}", **SHARING}

NODE_CARRIERS = {"ns1": "mobile", "ns2": "telecom", "ns3": "unicom"}
NODES = {node: USERS[carrier].rpartition(".")[0] + ".53" for node, carrier in NODE_CARRIERS.items()}
AGENTS = {carrier: address.rpartition(".")[0] + ".10" for carrier, address in USERS.items()}
SILENT_NETWORK = "198.18.0.0/15"
"""The backbone drops all packets to it."""

NFT_VERSIONS = {"ip": str, "ip6": ipv6_of}

WEBHOOK_PORT = 8000
NEW_MOUNTS = 0x20000
PATIENCE = 150
"""Seconds for what would otherwise never end."""

PROGRAM_PATH = f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin"

NGINX = """\
daemon off; master_process off; user root; pid {folder}/pid; error_log stderr crit;
events {{ worker_connections 2048; }}
http {{
  access_log off; server_names_hash_bucket_size 128;
  client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
  uwsgi_temp_path {folder}; scgi_temp_path {folder};
  upstream back_ends {{ server 127.0.0.1:8081 max_fails=0; server 127.0.0.1:8082 max_fails=0; }}
  server {{ listen 127.0.0.1:8081; return 200 "welcome"; }}
  server {{ listen 80 default_server; return 404; }}
  {redirect}
  {limit}
  geo $is_check {{ default 1; {users} }}
  split_clients $request_id $is_unlucky {{ 5% 1; * ""; }}
  map $is_check$is_unlucky $chance {{ 11 unlucky-checks; default none; }}
  map $is_check $check_address {{ "" ""; default $binary_remote_addr; }}
  map $ssl_server_name $certificate {{ {first_name} {folder}/first.pem; default {folder}/others.pem; }}
  limit_req_zone $check_address zone=checks:32k rate=2r/m;
  server {{
    {listen_plain} listen 443 ssl; listen [::]:443 ssl; server_name {names};
    ssl_certificate {certificate}; ssl_certificate_key {certificate};
    if (-f {folder}/broken) {{ return 502; }}
    if ($uri = /health) {{ return 200 "well"; }}
    if (-f {folder}/broken-$host) {{ return 502; }}
    if (-f {folder}/missing) {{ return 404; }}
    if (-f {folder}/firewall) {{ rewrite ^ /guarded last; }}
    if (-f {folder}/strict-limit) {{ rewrite ^ /limited last; }}
    if (-f {folder}/$chance) {{ return 502; }}
    if (-f {folder}/half-broken) {{ rewrite ^ /balanced last; }}
    if (-f {folder}/lose-$remote_addr) {{ rewrite ^ /lost last; }}
    location / {{ {page} }}
    location /guarded {{ if ($is_check) {{ return 403; }} return 200 "welcome"; }}
    location /limited {{ limit_req zone=checks; limit_req_status 429; proxy_pass http://127.0.0.1:8081; }}
    location /lost {{ proxy_pass http://unix:{folder}/lost; }}
    location /balanced {{ proxy_pass http://back_ends; proxy_next_upstream off; }}
  }}
}}
"""
"""Nothing listens at the port of the second back end."""

FAILURE_MARKS = (
    "broken",
    *(f"broken-{name}" for name in (NAME, SHOP, OTHER_DOMAIN)),
    "half-broken",
    "unlucky-checks",
    "missing",
    "firewall",
    "strict-limit",
)
"""The files that make a server fail while they exist."""

CERTIFICATE_FILES = ("first.pem", "others.pem")
"""A server's certificate for the first name, and that for all others."""

CERTIFICATE_DAYS = 90

REDIRECT = f"server {{ listen 80; server_name {NAME}; return 301 https://$host$request_uri; }}"

PAGE = 'return 200 "welcome";'
LIMITED_PAGE = "limit_req zone=clients burst=5 nodelay; proxy_pass http://127.0.0.1:8081;"
"""`return` would respond before the limit is applied."""

EXEMPT = " ".join(f'{address} ""; {ipv6_of(address)} "";' for address in USERS.values())
RATE_LIMIT = "limit_req_zone $check_address zone=clients:32k rate=30r/m;"
"""The usual 12 checks a minute pass it. Users are exempt, because those of one carrier share an IP address."""

UNBOUND = """\
server:
  interface: {address}@{port}
  access-control: 0.0.0.0/0 allow
  directory: "{folder}"
  chroot: ""
  username: ""
  pidfile: ""
  use-syslog: no
  do-ip6: no
  module-config: "iterator"
  outgoing-port-avoid: 0-60000  # with fewer ports, it starts four times as fast
  outgoing-range: 64
  num-queries-per-thread: 32
  root-hints: "root.hints"
"""

PARENT = 'auth-zone:\n  name: "."\n  zonefile: "root.zone"\n'
ROOT_HINTS = f". 86400 NS root.\nroot. 86400 A {BACKBONE}\n"


class NotReadyError(Exception):
    """A step has failed that a row needs before it can measure."""


def wait_until(condition, what, seconds=PATIENCE):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise NotReadyError(f"waited {seconds} s for {what}")
        time.sleep(0.5)


def _nft(script):
    subprocess.run([shutil.which("nft", path=PROGRAM_PATH), "--file", "-"], input=script, text=True, check=True)


def _between_carriers():
    """For each carrier and IP version, what selects its packets to the others in a rule of nft."""
    addresses = {carrier: [USERS[carrier], AGENTS[carrier], SERVERS[carrier]] for carrier in USERS}
    for node, carrier in NODE_CARRIERS.items():
        addresses[carrier].append(NODES[node])
    for version, convert in NFT_VERSIONS.items():
        for of_carrier in addresses.values():
            inside = ", ".join(map(convert, of_carrier))
            yield f"{version} saddr {{ {inside} }} {version} daddr != {{ {inside} }}"


def _change_rules(verb, selectors):
    ip(*(f"rule {verb} {selector} blackhole" for selector in selectors if ":" not in selector))
    ip6(*(f"rule {verb} {selector} blackhole" for selector in selectors if ":" in selector))


class Program:
    """A program on a machine, which can be started again with the same command."""

    def __init__(self, host, command, log):
        self._host = host
        self._command = [shutil.which(command[0], path=PROGRAM_PATH) or command[0], *map(str, command[1:])]
        self._log = log
        self.process = None
        self.variables = {}

    @property
    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def start(self):
        """Starts it, or lets it continue."""
        if self.is_running:
            self.process.send_signal(signal.SIGCONT)
        else:
            self.process = self._host.run(self._spawn) if self._host else self._spawn()

    def stop(self, number=signal.SIGKILL):
        if self.is_running:
            self.process.send_signal(number)
            self.process.wait(PATIENCE)

    def _spawn(self):
        with self._log.open("ab") as log:
            environment = os.environ | self.variables
            return subprocess.Popen(self._command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.messages.append(message | {"arrived": time.monotonic()})
        self.send_response(204)
        self.end_headers()

    def log_message(self, *arguments):
        pass


class World:
    """It moves this process to a new network. `programs` has what runs on each machine, by the machine's name.

    It has twenty names and both IP versions, or only one name and IPv4 if it `is_plain`. All servers have the site over
    HTTP and HTTPS. With `has_redirect`, Mobile's server redirects the one to the other.
    With `has_rate_limit`, the servers of Mobile and Telecom answer 503 to a client that exceeds RATE_LIMIT.
    With `changes_certificates`, nginx reads them for each handshake, which is slow; otherwise only when it starts.
    """

    def __init__(
        self,
        folder,
        stack,
        node_count,
        *,
        is_plain,
        has_cdn,
        has_redirect,
        has_rate_limit,
        changes_certificates,
        sharing_names,
    ):
        self.is_plain = is_plain
        self.names = [NAME] if is_plain else list(STEERED_NAMES)[: sharing_names or None]
        self.record_types = ["A"] if is_plain else ["A", "AAAA"]
        self.folder = folder
        self.has_redirect = has_redirect
        self.has_rate_limit = has_rate_limit
        self.changes_certificates = changes_certificates
        self.users = []
        self.nodes = list(NODES)[:node_count]
        self.programs = {}
        self.has_loss = False
        self._stack = stack
        self._cuts = []
        leave_network()
        self._replace_name_lookups()
        ip(f"route add blackhole {SILENT_NETWORK}")
        addresses = {node: NODES[node] for node in self.nodes}
        for kind, machines in (("users", USERS), ("agent", AGENTS), ("server", SERVERS)):
            addresses |= {f"{kind}-{carrier}": address for carrier, address in machines.items()}
        self.hosts = {name: Host(name, address) for name, address in addresses.items()}
        if not is_plain:
            connect_all(self.hosts)
        self._issue_certificates()
        os.environ["SSL_CERT_FILE"] = str(folder / "roots.pem")
        self.browser_tls = ssl.create_default_context(cafile=folder / "roots.pem")
        for carrier in SERVERS:
            self._start_web_server(f"server-{carrier}")
        if has_cdn:
            self._start_cdn()
        self._start_parent()
        webhook = ThreadingHTTPServer((BACKBONE, WEBHOOK_PORT), Webhook)
        self.alerts = webhook.messages = []
        Thread(target=webhook.serve_forever, daemon=True).start()

    def start(self, machine, *command):
        """Starts the machine's program, which `repair` starts again."""
        self.programs[machine] = self._program(self.hosts[machine], command, machine)
        self.programs[machine].start()

    def resolver(self, carrier, port):
        """An Unbound at this port of the users' loopback address, not started yet. It sends no client subnets."""
        configuration = self.folder / f"unbound-{carrier}-{port}.conf"
        configuration.write_text(UNBOUND.format(address="127.0.0.1", port=port, folder=self.folder))
        return self._program(self.hosts[f"users-{carrier}"], ["unbound", "-d", "-c", configuration], "unbound")

    def name_server_records(self):
        """The NS records of the zone and their addresses, as lines of a zone file."""
        lines = (f"{ZONE}. 86400 NS {node}.{ZONE}.\n{node}.{ZONE}. 86400 A {NODES[node]}\n" for node in self.nodes)
        return "".join(lines)

    def cut(self, machines, others):
        """The backbone drops all packets between each of these machines and each of the others."""
        pairs = [(self.hosts[near].address, self.hosts[far].address) for near in machines for far in others]
        pairs += [] if self.is_plain else [tuple(map(ipv6_of, pair)) for pair in pairs]
        self._drop(f"from {source} to {target}" for pair in pairs for source, target in (pair, pair[::-1]))

    def cut_from_cdn(self, carrier):
        """The backbone drops all packets from the users and the agent of a carrier to the CDN's server for them."""
        self._drop(f"from {source} to {EDGE_NETWORKS[carrier]}" for source in (USERS[carrier], AGENTS[carrier]))

    def disconnect(self, *machines):
        """The backbone drops all packets from and to these machines."""
        self._drop(f"{direction} {self.hosts[name].address}" for name in machines for direction in ("from", "to"))
        if not self.is_plain:
            self.disconnect_ipv6(*machines)

    def disconnect_ipv6(self, *machines):
        addresses = [ipv6_of(self.hosts[name].address) for name in machines]
        self._drop(f"{direction} {address}" for address in addresses for direction in ("from", "to"))

    def power_off(self, *machines):
        """Nobody is told: connections are neither closed nor refused."""
        self.disconnect(*machines)
        for machine in machines:
            self.programs[machine].stop()

    def lose_packets(self, per_cent, machine=None):
        """The backbone drops this share of the packets from and to a machine, or else between the carriers."""
        if machine:
            addresses = {version: convert(self.hosts[machine].address) for version, convert in NFT_VERSIONS.items()}
            selectors = [
                f"{version} {side} {addresses[version]}" for version in addresses for side in ("saddr", "daddr")
            ]
        else:
            selectors = _between_carriers()
        rules = "".join(f"{selector} numgen random mod 100 < {per_cent} drop\n" for selector in selectors)
        _nft(f"table inet loss {{\nchain forwarded {{\ntype filter hook forward priority 0\n{rules}}}\n}}\n")
        self.has_loss = True

    def lose_one_check(self, carrier):
        """The next check of that carrier's agent gets no response from that carrier's server."""
        folder = self.folder / f"server-{carrier}"
        mark = folder / f"lose-{AGENTS[carrier]}"
        (folder / "lost").unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(folder / "lost"))
            listener.listen()
            listener.settimeout(PATIENCE)
            mark.touch()
            with listener.accept()[0] as request:
                mark.unlink()
                request.settimeout(PATIENCE)
                while request.recv(4096):  # nginx closes it when the agent gives up
                    pass

    def install_certificate(self, machine, kind, files=CERTIFICATE_FILES):
        """`kind` is site, expired, untrusted or misnamed."""
        for file in files:
            copy = shutil.copy(self.folder / f"{kind}.pem", self.folder / "new.pem")
            copy.replace(self.folder / machine / file)

    def repair(self):
        """Ends all failures."""
        for carrier in SERVERS:
            for mark in FAILURE_MARKS:
                (self.folder / f"server-{carrier}" / mark).unlink(missing_ok=True)
        _change_rules("delete", self._cuts)
        self._cuts.clear()
        if self.has_loss:
            _nft("delete table inet loss\n")
            self.has_loss = False
        for program in self.programs.values():
            program.start()

    def steers_all_users_home(self):
        """Whether each node answers each carrier with only that carrier's server, for the names that users visit."""
        cases = product(USERS, self.nodes, self.names[:4], self.record_types)
        return all(self._servers_for(carrier, *question) == {carrier} for carrier, *question in cases)

    def _servers_for(self, carrier, node, name, record_type):
        with suppress(OSError, dns.exception.Timeout):
            answer = self._ask(carrier, node, name, record_type, 1).answer
            return {server_at(record.address) for records in answer for record in records}
        return set()

    def _ask(self, carrier, node, name, record_type, timeout):
        query = dns.message.make_query(STEERED_NAMES[name], record_type)
        return self.hosts[f"users-{carrier}"].run(lambda: dns.query.udp(query, NODES[node], timeout))

    def _drop(self, selectors):
        added = [selector for selector in dict.fromkeys(selectors) if selector not in self._cuts]
        _change_rules("add", added)
        self._cuts += added

    def _program(self, host, command, log_name):
        program = Program(host, command, self.folder / f"{log_name}.log")
        self._stack.callback(program.stop)
        return program

    def _replace_name_lookups(self):
        """Members with certificate files find the nodes by name. No machine has a resolver for other names."""
        hosts = "127.0.0.1 localhost\n" + "".join(f"{address} {node}.{ZONE}\n" for node, address in NODES.items())
        unshare(NEW_MOUNTS)
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        for name, text in (("hosts", hosts), ("resolv.conf", "nameserver 127.0.0.1\n")):
            (self.folder / name).write_text(text)
            subprocess.run(["mount", "--bind", self.folder / name, f"/etc/{name}"], check=True)

    def _issue_certificates(self):
        """The authority in roots.pem stands for the public ones: users, nodes and agents trust it."""
        public = trustme.CA()
        private = trustme.CA()
        public.cert_pem.write_to_path(self.folder / "roots.pem")
        private.cert_pem.write_to_path(self.folder / "other-roots.pem")
        yesterday = datetime.now(UTC) - timedelta(days=1)
        end = yesterday + timedelta(days=CERTIFICATE_DAYS)
        certificates = {
            "site": public.issue_cert(*self.names, not_before=yesterday, not_after=end),
            "expired": public.issue_cert(*self.names, not_after=yesterday),
            "untrusted": private.issue_cert(*self.names),
            "misnamed": public.issue_cert("www.example.org"),
        }
        for kind, certificate in certificates.items():
            certificate.private_key_and_cert_chain_pem.write_to_path(self.folder / f"{kind}.pem")

    def _start_web_server(self, machine):
        folder = self.folder / machine
        folder.mkdir()
        redirects = self.has_redirect and machine == "server-mobile"
        site = {"redirect": REDIRECT if redirects else "", "listen_plain": "" if redirects else "listen 80;"}
        is_limited = self.has_rate_limit and machine in ("server-mobile", "server-telecom")
        site |= {"limit": RATE_LIMIT, "page": LIMITED_PAGE} if is_limited else {"limit": "", "page": PAGE}
        site["first_name"] = NAME
        self.install_certificate(machine, "site")
        certificate = "$certificate" if self.changes_certificates else folder / "others.pem"
        names = " ".join(self.names)
        configuration = NGINX.format(folder=folder, names=names, certificate=certificate, users=EXEMPT, **site)
        (folder / "nginx.conf").write_text(configuration)
        self.start(machine, "nginx", "-e", "stderr", "-c", folder / "nginx.conf")

    def _start_cdn(self):
        """The carriers' servers become those of the CDN, and the origin gets a machine of its own."""
        for carrier, network in EDGE_NETWORKS.items():
            ip(f"route add {network} via {SERVERS[carrier]}")
            self.hosts[f"server-{carrier}"].run(lambda network=network: ip(f"route add local {network} dev lo"))
        for machine in (*self.nodes, *(f"agent-{carrier}" for carrier in AGENTS)):
            start_resolver(self.hosts[machine])
        self.hosts["server-origin"] = Host("server-origin", ORIGIN)
        self._start_web_server("server-origin")

    def _start_parent(self):
        """The root zone delegates the zone to the nodes."""
        start_of_authority = ". 86400 SOA root. hostmaster. 1 3600 600 86400 60\n"
        way_in = "".join(f"{name}. 600 CNAME {STEERED_NAMES[name].replace('*', 'any')}.\n" for name in self.names)
        (self.folder / "root.hints").write_text(ROOT_HINTS)
        (self.folder / "root.zone").write_text(start_of_authority + ROOT_HINTS + self.name_server_records() + way_in)
        configuration = self.folder / "parent.conf"
        configuration.write_text(UNBOUND.format(address=BACKBONE, port=53, folder=self.folder) + PARENT)
        self._program(None, ["unbound", "-d", "-c", configuration], "parent").start()
