"""Measures how many milliseconds the site in a DNS answer is farther from its client than the best working site.

PINGS is a CSV file with a row for each client. Its columns are `city`, `country`, `ip`, and the round-trip times in
milliseconds to Washington, Frankfurt, Singapore, San Jose, Tokyo, Sao Paulo, Sydney, Columbus, Portland, Dallas and
San Francisco. `ip` is only sent as a client subnet. The cities must include Tokyo, Osaka, Sydney and Melbourne.
"""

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

from geography.sites import SITES, ZONE, configuration, configured_node, endpoint_of, pool_of
from trunkline.documents.sites import find_site

COLUMNS = dict(
    zip(SITES, ("Washington", "Frankfurt", "Singapore", "San Jose", "Tokyo", "Sao Paulo", "Sydney"), strict=True)
)
"""The column of each site."""

US_COLUMNS = {
    "Virginia": "Washington",
    "Ohio": "Columbus",
    "Oregon": "Portland",
    "Dallas": "Dallas",
    "San Francisco": "San Francisco",
}
"""The sites in the US, each with its column."""

STAND_INS = {"Columbus": "Chicago", "San Francisco": "San Jose"}
"""The columns that are used in place of missing ones."""

ALL_SITES = (*COLUMNS, *US_COLUMNS, "Osaka", "Melbourne")

MAX_DETOURS_IN_AMERICA = {("Virginia", "Ohio", "Oregon"): 3.5, ("Virginia", "Dallas", "San Francisco"): 2.0}
"""Milliseconds for the US and Canada, once both are divided into states."""

PAIRS = (("Tokyo", "Osaka"), ("Sydney", "Melbourne"))
"""Each of these sites must get the client in its own city."""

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
    country: str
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
        domains = {
            _name(sites): {"policy": "proximity", "pools": [*map(pool_of, _numbers(sites))]} for sites in _all_sets()
        }
        sections = configuration(domains, len(ALL_SITES), range(len(SITES)), web_port, ALL_SITES)
        node = servers.enter_context(configured_node(Path(folder, "node"), sections))
        ports = {"trunkline": node.dns}
        if options.cities:
            ports["gdnsd"] = servers.enter_context(_gdnsd(Path(folder), options.cities.resolve(), web_port))
        print(f"{len(clients)} clients; mean milliseconds over the best working site")
        passed = [_compare(ports, count, clients, web) for count in MAX_DETOURS]
        set_down(web, frozenset())
        _compare_within_countries("undivided", node.dns, clients)
        node.run("lines", "divide", "us", "ca", "au", "jp")
        within_countries = {server: _compare_within_countries(server, port, clients) for server, port in ports.items()}
    if not all(passed):
        sys.exit(f"the limits by number of sites are {MAX_DETOURS} ms, and {MAX_RISE} ms more with one site down")
    if not within_countries["trunkline"]:
        sys.exit(f"the limits are {MAX_DETOURS_IN_AMERICA} ms, and each site of {PAIRS} must get its own city")


def _read_clients(path: Path) -> list[Client]:
    """The clients that have a time for every site."""
    clients = []
    try:
        rows = csv.DictReader(path.read_text(encoding="utf-8").splitlines())
        stand_ins = {column: other for column, other in STAND_INS.items() if column not in (rows.fieldnames or ())}
        for column, other in stand_ins.items():
            print(f"{path} lacks {column}: {other} stands in, which can put a detour above its limit")
        columns = [stand_ins.get(column, column) for column in (COLUMNS | US_COLUMNS).values()]
        for row in rows:
            if all(row[column] for column in columns):
                pings = {endpoint_of(site): float(row[column]) for site, column in enumerate(columns)}
                clients.append(Client(row["city"], row["country"], str(IPv4Address(row["ip"])), pings))
    except KeyError as error:
        sys.exit(f"{path} lacks the column {error}; see --help")
    except (OSError, ValueError) as error:
        sys.exit(f"{path} cannot be read: {error}")
    if not clients:
        sys.exit(f"{path} has no row with a time for every site")
    return clients


def _all_sets() -> list[Sequence[str]]:
    return [*(SITES[:count] for count in MAX_DETOURS), *MAX_DETOURS_IN_AMERICA, *PAIRS]


def _numbers(sites: Sequence[str]) -> list[int]:
    return list(map(ALL_SITES.index, sites))


def _label(sites: Sequence[str]) -> str:
    return f"sites-{_all_sets().index(sites)}"


def _name(sites: Sequence[str]) -> str:
    return f"{_label(sites)}.{ZONE}"


def _compare_within_countries(server: str, port: int, clients: Sequence[Client]) -> bool:
    """Prints the figures for several sites in one country. Returns whether they are within the limits."""
    _await_sites(port, _name(SITES), clients, set(map(endpoint_of, _numbers(SITES))))
    passed = []
    americans = [client for client in clients if client.country in ("US", "CA")]
    for sites, limit in MAX_DETOURS_IN_AMERICA.items():
        detours = _detours(port, _name(sites), americans, set(map(endpoint_of, _numbers(sites))))
        title = ", ".join((server, *sites))
        print(f"{title}, for {len(americans)} clients in the US and Canada:")
        _print_case("all up", detours)
        record(title, cities=len(americans), all_up=_mean(detours))
        passed.append(_mean(detours) <= limit)
    for sites in PAIRS:
        endpoints = dict(zip(sites, map(endpoint_of, _numbers(sites)), strict=True))
        with DnsClient(port) as dns:
            answers = {client.city: dns.query((_name(sites), client.ip)) for client in clients if client.city in sites}
        served = [city for city in sites if answers.get(city) == endpoints[city]]
        print(f"{server}, {' beside '.join(sites)}: {len(served)} of {len(sites)} cities get their own site")
        passed.append(len(served) == len(sites))
    return all(passed)


def _compare(ports: Mapping[str, int], site_count: int, clients: Sequence[Client], web: subprocess.Popen[str]) -> bool:
    """Prints the figures of each name server. Returns whether those of trunkline are within the limits."""
    endpoints = [endpoint_of(site) for site in range(site_count)]
    name = _name(SITES[:site_count])
    failures = [frozenset([endpoint]) for endpoint in endpoints]
    results: dict[str, list[Detours]] = {server: [] for server in ports}
    for down in (frozenset(), *failures):
        set_down(web, down)
        for server, port in ports.items():
            _await_sites(port, name, clients, set(endpoints) - down)
            results[server].append(_detours(port, name, clients, set(endpoints) - down))
    for server, (all_up, *each_down) in results.items():
        print(f"{server}, {site_count} sites: {_mean(all_up):.2f}, and {_mean(*each_down):.2f} with one site down")
        record(f"{server}, {site_count}", cities=len(clients), all_up=_mean(all_up), one_down=_mean(*each_down))
        _print_case("all up", all_up)
        for site, detours in enumerate(each_down):
            _print_case(f"{SITES[site]} down", detours)
    all_up, *each_down = results["trunkline"]
    return _mean(all_up) <= MAX_DETOURS[site_count] and _mean(*each_down) <= _mean(all_up) + MAX_RISE


def _await_sites(port: int, name: str, clients: Sequence[Client], working: set[str]) -> None:
    """Waits until the name server has noticed which sites work."""
    questions = [(name, client.ip) for client in clients]
    with DnsClient(port) as dns:
        wait_for(lambda: set(dns.query_all(questions).values()) == working, "clients for just the working sites")


def _detours(port: int, name: str, clients: Sequence[Client], working: set[str]) -> Detours:
    with DnsClient(port) as dns:
        answers = dns.query_all((name, client.ip) for client in clients)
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
    maps = "\n".join(_gdnsd_map(sites, cities) for sites in _all_sets())
    resources = "\n".join(map(_gdnsd_resource, _all_sets()))
    plugins = GDNSD_PLUGINS.format(port=web_port, maps=maps, resources=resources)
    (folder / "config").write_text(CONFIG.format(here=LOCALHOST, port=port, folder=folder, plugins=plugins))
    records = ["@ SOA ns1.example.net. hostmaster 1 3600 600 86400 300\n", "@ NS ns1.example.net.\n"]
    records += [f"{_name(sites)}. 60 DYNA geoip!{_label(sites)}\n" for sites in _all_sets()]
    (folder / "zones" / ZONE).write_text("".join(records))
    process = Process.start(["gdnsd", "-c", str(folder), "start"], folder / "log", core=None)
    try:
        wait_for(lambda: "listeners started" in process.log_end() or not process.running, "start of gdnsd")
        if not process.running:
            sys.exit(f"gdnsd has ended: {process.log_end()}")
        yield port
    finally:
        process.end()


def _gdnsd_map(names: Sequence[str], cities: Path) -> str:
    sites = {pool_of(number): find_site(ALL_SITES[number]) for number in _numbers(names)}
    coordinates = ", ".join(f"{name} = [{site.latitude}, {site.longitude}]" for name, site in sites.items())
    settings = f'geoip2_db = "{cities}", datacenters = [{", ".join(sites)}], auto_dc_coords = {{ {coordinates} }}'
    return f"{_label(names)} => {{ {settings} }}"


def _gdnsd_resource(names: Sequence[str]) -> str:
    addresses = ", ".join(f"{pool_of(site)} = {endpoint_of(site)}" for site in _numbers(names))
    return f"{_label(names)} => {{ map = {_label(names)}, service_types = web, dcmap = {{ {addresses} }} }}"


if __name__ == "__main__":
    main()
