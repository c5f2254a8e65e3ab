"""Measures how many milliseconds the site in a DNS answer is farther from its client than the best working site.

PINGS is a CSV file with a row for each client. Its columns are `city`, `ip`, and the round-trip times in milliseconds
to Washington, Frankfurt, Singapore, San Jose, Tokyo, Sao Paulo and Sydney. `ip` is only sent as a client subnet.
"""

from __future__ import annotations

import argparse
import csv
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from ipaddress import IPv4Address
from pathlib import Path
from statistics import mean
from tempfile import TemporaryDirectory

from compare.process import Process
from compare.queries import LOCALHOST, free_port
from compare.servers.debian import install
from compare.servers.gdnsd import CONFIG
from support.dns_client import DnsClient
from support.figures import record
from support.node import set_down, wait_for, web_server

from geography.sites import SITES, ZONE, configuration, configured_node, endpoint_of, nearest_of, pool_of
from trunkline.documents.sites import find_site

COLUMNS = ("Washington", "Frankfurt", "Singapore", "San Jose", "Tokyo", "Sao Paulo", "Sydney")
"""The columns of the SITES."""

MAX_DETOURS = {3: 2.0, 7: 3.5}
"""Milliseconds, for each number of sites."""

MAX_RISE = 1.5
"""The milliseconds that the failure of a site may add to the mean detour."""

GDNSD_PLUGINS = """\
service_types => {{ web => {{
  plugin = http_status, port = {port}, interval = 2, timeout = 1, up_thresh = 1, ok_thresh = 1, down_thresh = 1
}} }}
plugins => {{ geoip => {{ maps => {{ {maps} }} resources => {{ {resources} }} }} }}
"""


@dataclass(frozen=True, slots=True)
class Client:
    """A row of the file. `pings` has the milliseconds by the endpoint of each site."""

    city: str
    ip: str
    pings: Mapping[str, float]


Detours = list[tuple[float, str]]
"""The milliseconds and the city of each client."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pings", type=Path, metavar="PINGS")
    parser.add_argument("--cities", type=Path, help="DB-IP's IP to City Lite (.mmdb), to measure gdnsd too")
    options = parser.parse_args()
    clients = _read_clients(options.pings)
    with TemporaryDirectory() as folder, web_server() as (web, web_port), ExitStack() as servers:
        domains = {_name(count): nearest_of(count) for count in MAX_DETOURS}
        sections = configuration(domains, len(COLUMNS), range(len(COLUMNS)), web_port)
        node = servers.enter_context(configured_node(Path(folder, "node"), sections))
        ports = {"trunkline": node.dns}
        if options.cities:
            ports["gdnsd"] = servers.enter_context(_gdnsd(Path(folder), options.cities.resolve(), web_port))
        print(f"{len(clients)} clients; mean milliseconds over the best working site")
        passed = [_compare(ports, count, clients, web) for count in MAX_DETOURS]
    if not all(passed):
        sys.exit(f"the limits by number of sites are {MAX_DETOURS} ms, and {MAX_RISE} ms more with one site down")


def _read_clients(path: Path) -> list[Client]:
    """The clients that have a time for every site."""
    clients = []
    try:
        for row in csv.DictReader(path.read_text(encoding="utf-8").splitlines()):
            if all(row[column] for column in COLUMNS):
                pings = {endpoint_of(site): float(row[column]) for site, column in enumerate(COLUMNS)}
                clients.append(Client(row["city"], str(IPv4Address(row["ip"])), pings))
    except KeyError as error:
        sys.exit(f"{path} lacks the column {error}; see --help")
    except (OSError, ValueError) as error:
        sys.exit(f"{path} cannot be read: {error}")
    if not clients:
        sys.exit(f"{path} has no row with a time for every site")
    return clients


def _name(site_count: int) -> str:
    return f"sites-{site_count}.{ZONE}"


def _compare(ports: Mapping[str, int], site_count: int, clients: Sequence[Client], web: subprocess.Popen[str]) -> bool:
    """Prints the figures of each name server. Returns whether those of trunkline are within the limits."""
    endpoints = [endpoint_of(site) for site in range(site_count)]
    failures = [frozenset([endpoint]) for endpoint in endpoints]
    results: dict[str, list[Detours]] = {server: [] for server in ports}
    for down in (frozenset(), *failures):
        set_down(web, down)
        for server, port in ports.items():
            results[server].append(_detours(port, _name(site_count), clients, set(endpoints) - down))
    for server, (all_up, *each_down) in results.items():
        print(f"{server}, {site_count} sites: {_mean(all_up):.2f}, and {_mean(*each_down):.2f} with one site down")
        record(f"{server}, {site_count}", cities=len(clients), all_up=_mean(all_up), one_down=_mean(*each_down))
        _print_case("all up", all_up)
        for site, detours in enumerate(each_down):
            _print_case(f"{SITES[site]} down", detours)
    all_up, *each_down = results["trunkline"]
    return _mean(all_up) <= MAX_DETOURS[site_count] and _mean(*each_down) <= _mean(all_up) + MAX_RISE


def _detours(port: int, name: str, clients: Sequence[Client], working: set[str]) -> Detours:
    """Waits until the name server has noticed which sites work, and judges its answers."""
    questions = [(name, client.ip) for client in clients]
    with DnsClient(port) as dns:
        wait_for(lambda: set(dns.query_all(questions).values()) == working, "clients for just the working sites")
        answers = dns.query_all(questions)
    detours = []
    for client in clients:
        best = min(client.pings[endpoint] for endpoint in working)
        detours.append((client.pings[answers[name, client.ip]] - best, client.city))
    return detours


def _mean(*cases: Detours) -> float:
    return mean(milliseconds for detours in cases for milliseconds, _ in detours)


def _print_case(title: str, detours: Detours) -> None:
    longest = sorted(detours, reverse=True)[:5]
    cities = ", ".join(f"{city} {milliseconds:.0f}" for milliseconds, city in longest)
    print(f"  {title:20}{_mean(detours):6.2f}  longest: {cities}", flush=True)


@contextmanager
def _gdnsd(folder: Path, cities: Path, web_port: int) -> Iterator[int]:
    """Runs gdnsd with the same sites, coordinates and web server, and yields its port."""
    install(["gdnsd"])
    port = free_port()
    for part in ("zones", "run", "state"):
        (folder / part).mkdir()
    maps = "\n".join(_gdnsd_map(count, cities) for count in MAX_DETOURS)
    resources = "\n".join(map(_gdnsd_resource, MAX_DETOURS))
    plugins = GDNSD_PLUGINS.format(port=web_port, maps=maps, resources=resources)
    (folder / "config").write_text(CONFIG.format(here=LOCALHOST, port=port, folder=folder, plugins=plugins))
    records = ["@ SOA ns1.example.net. hostmaster 1 3600 600 86400 300\n", "@ NS ns1.example.net.\n"]
    records += [f"{_name(count)}. 60 DYNA geoip!sites-{count}\n" for count in MAX_DETOURS]
    (folder / "zones" / ZONE).write_text("".join(records))
    process = Process.start(["gdnsd", "-c", str(folder), "start"], folder / "log", core=None)
    try:
        wait_for(lambda: "listeners started" in process.log_end() or not process.running, "start of gdnsd")
        if not process.running:
            sys.exit(f"gdnsd has ended: {process.log_end()}")
        yield port
    finally:
        process.end()


def _gdnsd_map(site_count: int, cities: Path) -> str:
    sites = {pool_of(number): find_site(SITES[number]) for number in range(site_count)}
    coordinates = ", ".join(f"{name} = [{site.latitude}, {site.longitude}]" for name, site in sites.items())
    settings = f'geoip2_db = "{cities}", datacenters = [{", ".join(sites)}], auto_dc_coords = {{ {coordinates} }}'
    return f"sites-{site_count} => {{ {settings} }}"


def _gdnsd_resource(site_count: int) -> str:
    addresses = ", ".join(f"{pool_of(site)} = {endpoint_of(site)}" for site in range(site_count))
    return f"sites-{site_count} => {{ map = sites-{site_count}, service_types = web, dcmap = {{ {addresses} }} }}"


if __name__ == "__main__":
    main()
