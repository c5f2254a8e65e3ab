"""The installation of the guide Going live, in a network of its own: three web servers, two nodes and some agents."""

import json
import os
import re
import shlex
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from random import Random

from support.certificates import write_certificates
from support.documents import CARRIERS
from support.node import wait_for

NODES = {"ns1": "192.0.2.1", "ns2": "198.51.100.1"}
DNS_PORTS = {"ns1": 5301, "ns2": 5302}
SERVERS = {carrier: (f"203.0.113.{number}", f"2001:db8::{number}") for number, carrier in enumerate(CARRIERS, 1)}
PAGE_BYTES = 60_000
WITHIN = 30

NGINX = """
daemon off; master_process off; pid nginx.pid;
events { worker_connections 1000; }
http {
    access_log access.log;
    server {
        listen 443 ssl; listen [::]:443 ssl;
        ssl_protocols TLSv1.2 TLSv1.3; ssl_certificate chain.pem; ssl_certificate_key web.key;
        root .; gzip_static on;
        location /health { return 200 ok; }
    }
}
"""

COUNTERS = """
add table inet site
add counter inet site pages
add counter inet site members
add chain inet site input { type filter hook input priority 0; }
add rule inet site input tcp sport 443 counter name pages
add rule inet site input tcp sport 8443 counter name members
add rule inet site input tcp dport 8443 counter name members
"""


class Site:
    """The processes run in `folder` until the `stack` is closed. `command` runs trunkline."""

    def __init__(self, folder: Path, stack: ExitStack, command: Sequence[str]) -> None:
        self.pids: dict[str, int] = {}
        self._folder = folder
        self._stack = stack
        self._trunkline = shlex.join(command)
        self._environment = {**os.environ, "TRUNKLINE_STATE": "ns1", "SSL_CERT_FILE": str(folder / "root.pem")}

    def start_servers(self) -> None:
        """One nginx stands for all servers. Call this in a new network namespace."""
        self._run("ip link set lo mtu 1500 gso_max_segs 1 up")  # so that the counters see each packet's headers
        for address in NODES.values():
            self._run(f"ip address add {address} dev lo")
        for ipv4, ipv6 in SERVERS.values():
            self._run(f"ip address add {ipv4} dev lo")
            self._run(f"ip address add {ipv6} dev lo nodad")
        self._run(f"nft '{COUNTERS}'")
        write_certificates(self._folder)
        self._write_pages()
        (self._folder / "nginx.conf").write_text(NGINX)
        self._start("nginx", f"nice -n -10 nginx -p {self._folder} -c nginx.conf -e stderr")
        wait_for((self._folder / "nginx.pid").exists, "web server")

    def start_members(self, agent_count: int) -> None:
        """Starts the primary, and lets a second node and the agents join it."""
        self._start_node("ns1", f"--location ns1 --dns 127.0.0.1:{DNS_PORTS['ns1']} --https {NODES['ns1']}:8443")
        carriers = {f"agent{number}": CARRIERS[number % len(CARRIERS)] for number in range(agent_count)}
        locations = [{"name": agent, "lines": [carrier]} for agent, carrier in carriers.items()]
        self._apply([json.dumps({"places": locations, "settings": [{"name": "global", "by_line": True}]})])
        api = f"{NODES['ns2']}:8443"
        ports = f"--dns 127.0.0.1:{DNS_PORTS['ns2']} --http 127.0.0.1:8301 --https {api}"
        self._join("node", "ns2", f"{ports} --advertise https://{api}")
        self._start_node("ns2")
        for agent in carriers:
            self._join("agent", agent)
            self._start(agent, f"{self._trunkline} agent --state {agent}")

    def add_names(self, count: int, *, share_pools: bool) -> list[str]:
        """Adds names on the same servers, and returns their access domains."""
        scenario = f"{self._trunkline} scenario multi-isp --protocol https --within {WITHIN}s --enable"
        zone = "--zone gtm.example.com --nameservers ns1.example.com,ns2.example.com"
        servers = " ".join(f"--{carrier} {ipv4},{ipv6}" for carrier, (ipv4, ipv6) in SERVERS.items())
        self._run(f"{scenario} n0.gtm.example.com --host n0.example.com {zone} {servers}")
        if count > 1:
            source = "--pools-of n0.example.com" if share_pools else "--servers-of n0.example.com"
            template = self._run(f"{scenario} further.gtm.example.com --host further.example.com {source} --dry-run")
            self._apply([template.replace("further", f"n{number}") for number in range(1, count)])
        return [f"n{number}.gtm.example.com" for number in range(count)]

    def add_minimal_file(self, count: int) -> list[str]:
        """Like `add_names` with shared pools, but by a file that leaves out every option."""
        names = [f"n{number}.example.com" for number in range(count)]
        addresses = []
        pools = []
        domains = []
        for position, record_type in enumerate(("A", "AAAA")):
            members = []
            for carrier, endpoints in SERVERS.items():
                address = f"{carrier}-{record_type}"
                addresses.append({"name": address, "endpoint": endpoints[position], "monitors": ["web"]})
                members.append({"address": address, "lines": [carrier, "default"]})
            pool_type = "IPv4" if record_type == "A" else "IPv6"
            pools.append({"name": record_type, "type": pool_type, "policy": "source_nearest", "addresses": members})
            domains += [{"name": name, "type": record_type, "enabled": True, "pools": [record_type]} for name in names]
        zone = {"name": "example.com", "records": [{"type": "NS", "data": "ns1.example.net."}]}
        monitor = {"name": "web", "protocol": "https"}
        sections = {"zones": [zone], "monitors": [monitor], "addresses": addresses, "pools": pools}
        self._apply([json.dumps({**sections, "access_domains": domains})])
        return names

    def silence(self, carrier: str) -> None:
        """Drops all packets to a server."""
        ipv4, ipv6 = SERVERS[carrier]
        self._run(f"nft add rule inet site input ip daddr {ipv4} drop")
        self._run(f"nft add rule inet site input ip6 daddr {ipv6} drop")

    def counted_bytes(self, counter: str) -> int:
        """The bytes that all servers have sent (`pages`), or that nodes and agents have exchanged (`members`)."""
        *_, entry = json.loads(self._run(f"nft --json list counter inet site {counter}"))["nftables"]
        return int(entry["counter"]["bytes"])

    def requests(self) -> int:
        """The number of requests that all servers have received."""
        return (self._folder / "access.log").read_bytes().count(b"\n")

    def key_exchange(self) -> str:
        """The key exchange of TLS handshakes. It follows from the machine's settings, and decides their CPU time."""
        ipv4, _ = SERVERS["mobile"]
        details = self._run(f"openssl s_client -connect {ipv4}:443")
        group, *_ = re.findall(r"(?:Temp Key|TLS1.3 group): (?:ECDH, )?(\w+)", details)
        return str(group)

    def _write_pages(self) -> None:
        chance = Random(1)
        page = ""
        while len(page) < PAGE_BYTES:
            page += f'<li><a href="/item/{chance.randbytes(5).hex()}">an item</a></li>\n'
        for name in ("index.html", "uncompressed.html"):
            (self._folder / name).write_text(page)
        self._run("gzip --keep index.html")

    def _start_node(self, name: str, options: str = "") -> None:
        self._start(name, f"{self._trunkline} serve --state {name} {options}")
        port = 8300 + list(NODES).index(name)
        retries = "--retry 60 --retry-delay 1 --retry-all-errors"
        self._run(f"curl --fail --noproxy '*' {retries} http://127.0.0.1:{port}/readyz")

    def _join(self, role: str, name: str, options: str = "") -> None:
        invitation, *_ = re.findall(r"tl1\.\S+", self._run(f"{self._trunkline} invite {role} {name}"))
        self._run(f"{self._trunkline} join {invitation} --state {name} {options}")

    def _apply(self, texts: Sequence[str]) -> None:
        files = {f"{number}.yaml": text for number, text in enumerate(texts)}
        for name, text in files.items():
            (self._folder / name).write_text(text)
        self._run(f"{self._trunkline} apply {shlex.join(files)}")

    def _start(self, name: str, command: str) -> None:
        with (self._folder / f"{name}.log").open("w") as log:
            process = subprocess.Popen(shlex.split(command), cwd=self._folder, env=self._environment, stderr=log)
        self._stack.enter_context(process)
        self._stack.callback(process.terminate)
        self.pids[name] = process.pid

    def _run(self, command: str) -> str:
        arguments = shlex.split(command)
        done = subprocess.run(
            arguments, cwd=self._folder, env=self._environment, input="", capture_output=True, text=True
        )
        if done.returncode:
            raise SystemExit(f"{command[:200]} failed: {done.stderr or done.stdout}")
        return done.stdout
