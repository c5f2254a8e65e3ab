"""What the installation of Going live costs its servers, nodes and agents, and whether it keeps its promise.

All processes share this machine, so it should be idle. Needs root, nginx, nft, curl and openssl.
"""

import argparse
import asyncio
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path

from support.dns_client import DnsClient
from support.documents import CLIENTS
from support.figures import record
from support.node import TRUNKLINE, memory_of, print_row, wait_for, worked
from support.veth import enter_new_network

from failover.company_site import DNS_PORTS, SERVERS, WITHIN, Site
from trunkline.checks.prober import NetworkProber
from trunkline.documents.failover_time import detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.scenarios.within import TIMINGS

TIMING = TIMINGS[WITHIN]
DEFAULT_TIMING = TIMINGS[90]
BYTES_PER_MEGABIT = 125_000
MOBILE_SERVER, _ = SERVERS["mobile"]

CHECKS = {
    "compressed": {"path": "/"},
    "uncompressed": {"path": "/uncompressed.html"},
    "searched": {"path": "/uncompressed.html", "absent_text": "error"},
    "small": {"path": "/health"},
    "head": {"method": "HEAD"},
}
"""The fields of the monitors whose traffic is compared."""

REPETITIONS = 20


@dataclass(frozen=True, slots=True)
class Size:
    """So many names on the same three servers. Unless they share pools, each has its own checks."""

    names: int
    share_pools: bool = False
    agents: int = 3
    is_minimal: bool = False
    """Whether the names come from a file without options, instead of a scenario."""

    def __str__(self) -> str:
        checks = "shared pools" if self.share_pools else "own checks"
        source = "a minimal file" if self.is_minimal else checks
        return f"{self.names} names, {source}, {self.agents} agents"

    @property
    def interval(self) -> float:
        return (DEFAULT_TIMING if self.is_minimal else TIMING).interval

    @property
    def promise(self) -> float:
        """The seconds within which a silent server must leave the answers."""
        timing = DEFAULT_TIMING if self.is_minimal else TIMING
        return detection_time(timing.interval, timing.timeout, timing.evaluation_count, timing.retry_interval)


SIZES = (Size(1), Size(1000, share_pools=True), Size(10), Size(1, agents=9))


def main() -> None:
    """Fails if users are moved without a failure, or later than promised."""
    parser = argparse.ArgumentParser(prog="company", description=__doc__)
    parser.add_argument("--names", type=int, help="measure only this size")
    parser.add_argument("--share-pools", action="store_true", help="with --names")
    parser.add_argument("--agents", type=int, default=3, help="with --names")
    parser.add_argument("--minimal", action="store_true", help="with --names: from a file without options")
    parser.add_argument("--old", type=Path, help="bin/trunkline of another release; adds the ratios to it")
    options = parser.parse_args()
    if options.agents < 1:
        parser.error("--agents must be at least 1")
    with _new_site(TRUNKLINE) as site:
        record("tls", key_exchange=site.key_exchange())
        for title, fields in CHECKS.items():
            kilobytes = asyncio.run(_bytes_of_check(site, fields)) / 1000
            record("kilobytes", **{title: kilobytes})
            print_row(f"one check, {title}", f"{kilobytes:.1f} kB")
    for size in [Size(options.names, options.share_pools, options.agents, options.minimal)] if options.names else SIZES:
        print(f"\n{size}", flush=True)
        figures = measure(size, TRUNKLINE)
        old_figures = measure(size, [str(options.old.absolute())]) if options.old else {}
        record(str(size), **asdict(size), **figures)
        for name, value in figures.items():
            ratio = f" ({value / old_figures[name]:.2f} times the other release)" if old_figures else ""
            print_row(name.replace("_", " "), f"{value:.3f}{ratio}")
        if figures["failover_seconds"] > size.promise:
            sys.exit(f"the promise of {size.promise} s is broken")


def measure(size: Size, command: Sequence[str]) -> dict[str, float]:
    """The rates per second while all is well, the primary's peak memory, and the time of a failover."""
    with _new_site(command) as site:
        site.start_members(size.agents)
        if size.is_minimal:
            names = site.add_minimal_file(size.names)
        else:
            names = site.add_names(size.names, share_pools=size.share_pools)
        time.sleep(2 * size.interval)
        figures = _rates(site, seconds=3 * size.interval)
        if _answers_for_mobile(names) != {MOBILE_SERVER}:
            sys.exit("a server is out before the failure: this machine is too slow for so many checks")
        site.silence("mobile")
        began = time.monotonic()
        wait_for(lambda: _answers_for_mobile(names).isdisjoint({MOBILE_SERVER, ""}), "failover")
        figures["failover_seconds"] = time.monotonic() - began
        figures["node_mebibytes"] = memory_of(site.pids["ns1"], "VmHWM")
    return figures


@contextmanager
def _new_site(command: Sequence[str]) -> Iterator[Site]:
    try:
        enter_new_network()
    except OSError as error:
        sys.exit(f"a network namespace cannot be created ({error.strerror}): run this as root")
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        site = Site(Path(folder), stack, command)
        site.start_servers()
        yield site


async def _bytes_of_check(site: Site, fields: Mapping[str, str]) -> float:
    monitor = Monitor.model_validate({"name": "web", "protocol": "https", **fields})
    before = site.counted_bytes("pages")
    for _ in range(REPETITIONS):
        observation = await NetworkProber().check(monitor, MOBILE_SERVER, 443)
        if not observation.ok:
            sys.exit(f"a check has failed: {observation.detail}")
    return (site.counted_bytes("pages") - before) / REPETITIONS


def _rates(site: Site, seconds: float) -> dict[str, float]:
    before = _totals(site)
    began = time.monotonic()
    time.sleep(seconds)
    after = _totals(site)
    elapsed = time.monotonic() - began
    return {name: (after[name] - before[name]) / elapsed for name in before}


def _totals(site: Site) -> dict[str, float]:
    """Each total has the name of its rate."""
    return {
        "server_requests": site.requests() / len(SERVERS),
        "server_megabits": site.counted_bytes("pages") / len(SERVERS) / BYTES_PER_MEGABIT,
        "member_megabits": site.counted_bytes("members") / BYTES_PER_MEGABIT,
        "node_cores": worked(site.pids["ns1"]),
        "agent_cores": worked(site.pids["agent0"]),
    }


def _answers_for_mobile(names: Sequence[str]) -> set[str]:
    """The IPv4 addresses that a user of China Mobile gets for these names, from both nodes."""
    addresses: set[str] = set()
    for port in DNS_PORTS.values():
        with DnsClient(port) as client:
            addresses.update(client.query_all((name, CLIENTS["mobile"]) for name in names).values())
    return addresses


if __name__ == "__main__":
    main()
