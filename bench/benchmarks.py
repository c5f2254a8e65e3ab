"""Runs a benchmark by its name, or lists all benchmarks: `make measure BENCH=zone OPTIONS="--records 1000"`."""

import os
import shlex
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
LOAD_GENERATOR = "bench/load/target/release/load"
NO_RESOLVER = "127.0.0.1:9"
"""Nothing listens there. Without a resolver of their own, nodes would ask those of the machine."""

BUILD_LOAD_GENERATOR = f"make --silent {LOAD_GENERATOR}"
INSTALL_BROWSER = "make --silent browser"


@dataclass(frozen=True, slots=True)
class Benchmark:
    """A command, and the commands that must run before it. The user's options are appended to `command`."""

    description: str
    command: str
    preparation: tuple[str, ...] = ()


BENCHMARKS = {
    "cdn-lines": Benchmark(
        "which server of a CDN users get through an ALIAS record and real resolvers; fails if under 90 % get their own",
        "python -m geography.cdn_lines",
    ),
    "commands": Benchmark(
        "the CPU time of commands and of a Tab; with --old …/bin/trunkline as ratios, and fails above 1.25",
        "python -m startup.command_time",
    ),
    "company": Benchmark(
        "traffic and CPU time of two nodes and agents that check over HTTPS (needs root); fails on a late failover",
        "python -m failover.company",
    ),
    "compare": Benchmark(
        "correct answers, speed, memory and changes, beside gdnsd and Knot DNS; fails on a wrong answer of trunkline",
        "python -m compare",
        (BUILD_LOAD_GENERATOR,),
    ),
    "detours": Benchmark(
        "how much farther than the best site proximity and gdnsd send users, by a file of pings; fails above a limit",
        "python -m geography.detours",
    ),
    "differential": Benchmark(
        "answers to random queries, compared with Knot DNS; fails on an unknown difference",
        "python -m differential.run",
    ),
    "flatten": Benchmark(
        "1,000 ALIAS records: the CPU time of their lookups, and the delay of a change; fails if a target is missed",
        "python -m scale.flatten",
    ),
    "growth": Benchmark(
        "everyday operations by command, API and console with 200 and 2,000 names; fails above 13 times the CPU time",
        "python -m growth",
        (INSTALL_BROWSER,),
    ),
    "history": Benchmark(
        "1,000 updates of one record in zones of 10 to 4,000; fails above 2 MB, or if old changes are slow to read",
        "python -m changes.history_growth",
    ),
    "home": Benchmark(
        "1, 2,000 and 20,000 failing servers: CPU time, the first alert and Home; fails above a limit",
        "python -m scale.home",
    ),
    "record-search": Benchmark(
        "the search for a record among 1,000 zones, and among 100,000 records; fails above 1 s",
        "python -m scale.record_search",
    ),
    "incidents": Benchmark(
        "Home, incidents and failover with 10,000 names and a month of events; fails above 1 s, or if failover slows",
        "python -m scale.incidents",
        (INSTALL_BROWSER,),
    ),
    "lost-checks": Benchmark(
        "needless failovers in a simulated day with 1 % of the checks lost; fails above 10 at --within 30s",
        "python -m failover.lost_checks",
    ),
    "memory": Benchmark(
        "the peak memory of an empty node and of an agent; fails if that of --old …/bin/trunkline is lower",
        "python -m startup.memory",
    ),
    "moving": Benchmark(
        "from the export of 1,000 names to a comparison with PowerDNS; fails unless it finds just what was planted",
        "python -m changes.moving",
    ),
    "outages": Benchmark(
        "users' time without service, with trunkline, gdnsd and PowerDNS side by side (needs root)",
        "python -m failover.side_by_side",
    ),
    "oversized": Benchmark(
        "files and requests beyond the limits, and an endless webhook; fails above 3 s of CPU time, or 10 MiB",
        "python -m scale.oversized",
    ),
    "patches": Benchmark(
        "the CPU time and memory that each patch of a library saves; --instructions needs valgrind",
        "python -m startup.patches",
    ),
    "plans": Benchmark(
        "the CPU time of plans for 10,000 names; with --old …/bin/trunkline as ratios, and fails above 1.2",
        "python -m changes.plans",
    ),
    "probing": Benchmark(
        "the delay of health checks: 2,000 addresses, each checked every 2 s, on one core",
        "python -m failover.probing",
    ),
    "provinces": Benchmark(
        "the share of the three large carriers' IPv4 addresses whose province the built-in line table knows",
        "python -m geography.provinces",
    ),
    "references": Benchmark(
        "long lists, and much-used addresses and monitors: apply, failover and memory; fails on a wrong answer",
        "python -m scale.references",
    ),
    "signatures": Benchmark(
        "answers from a signed zone and from an unsigned zone, beside Knot DNS signing online",
        f"python -m query_cost.signatures --load {LOAD_GENERATOR}",
        (BUILD_LOAD_GENERATOR,),
    ),
    "site-outage": Benchmark(
        "1,000 servers fall silent at once (needs root, nft, nginx); fails on a late failover; --groups adds agents",
        "python -m failover.site_outage",
    ),
    "sizing": Benchmark(
        "memory, CPU time, apply, failover and restart of a node with up to 100,000 names; fails on a wrong answer",
        "python -m scale.sizing",
        (INSTALL_BROWSER,),
    ),
    "soak": Benchmark(
        "an hour of writes, flapping servers, visitors and an open Home; fails if node or console keep growing",
        "python -m scale.soak",
        (INSTALL_BROWSER,),
    ),
    "spill-live": Benchmark(
        "ten failures with three nodes and Unbound; fails if a forecast of spill-over is off by more than 10 %",
        "python -m failover.spill_live",
    ),
    "spill-failover": Benchmark(
        "a failover of 10,000 names with shared and with own pools, with spill-over off and on; fails above a limit",
        "python -m compare.spill_failover",
    ),
    "spill-model": Benchmark(
        "spill-over in all 210 single and double failures of 20 sites, with resolvers that cache; fails above a limit",
        "python -m spill_model",
    ),
    "spill-resolvers": Benchmark(
        "spill-over in 800 failovers with 10 or 36 large resolvers without client subnets; fails above a limit",
        "python -m spill_model.draws",
    ),
    "trial": Benchmark(
        "what the trial adds to a plan with 10,000 silent addresses, and to a drain beside it",
        "python -m changes.trial",
    ),
    "weak-points": Benchmark(
        "the CPU time of simulate --each for 10,000 names on 20 sites; fails above 10 s, or 30 s with spill-over",
        "python -m scale.weak_points",
    ),
    "write-costs": Benchmark(
        "a changed address until it is answered, a drain of 10,000 names, and a start after a kill between writes",
        "python -m changes.write_costs",
    ),
    "writers": Benchmark(
        "writes at three nodes while one gets 50 a second, or with --contested 20 at one object; fails above the limit",
        "python -m changes.writers",
    ),
    "xdp": Benchmark(
        "AF_XDP beside an echo and Knot DNS over veth, and during floods (needs root); fails if a target is missed",
        "python -m xdp",
        (BUILD_LOAD_GENERATOR,),
    ),
    "zone": Benchmark(
        "changes in a zone of 200,000 records, as ratios to a zone of 200",
        "python -m changes.large_zone",
    ),
    "zone-changes": Benchmark(
        "the first apply of 100,000 records of four types, a changed record and changed settings: CPU time and memory",
        "python -m changes.mixed_zone",
    ),
    "zone-file": Benchmark(
        "the CPU time to load a zone file of 200,000 records, beside Knot DNS",
        "python -m changes.zone_file",
    ),
}


def main(arguments: Sequence[str]) -> None:
    """Runs the benchmark that the first argument names, with the other arguments as its options."""
    if not arguments:
        print(listing())
        return
    name, *options = arguments
    if name not in BENCHMARKS:
        sys.exit(f"there is no benchmark {name!r}; choose one of these:\n{listing()}")
    run_benchmark(name, options, {})


def run_benchmark(name: str, options: Sequence[str], variables: Mapping[str, str]) -> None:
    """Prepares and runs a benchmark, with these additional environment variables. If it fails, exits with its code."""
    benchmark = BENCHMARKS[name]
    environment = {**os.environ, "PYTHONPATH": str(ROOT / "bench"), "TRUNKLINE_RESOLVER": NO_RESOLVER, **variables}
    for command in benchmark.preparation:
        _run(command, (), environment)
    _run(benchmark.command, options, environment)


def listing() -> str:
    """A line for each benchmark, with its name and description."""
    return "\n".join(f"{name:16}{benchmark.description}" for name, benchmark in BENCHMARKS.items())


def _run(command: str, options: Sequence[str], environment: Mapping[str, str]) -> None:
    """Runs a command in the repository's root. If it fails, exits with its exit code."""
    program, *arguments = shlex.split(command)
    if program == "python":
        program = sys.executable
    result = subprocess.run([program, *arguments, *options], cwd=ROOT, env=environment)
    if result.returncode != 0:
        sys.exit(result.returncode)


if __name__ == "__main__":
    main(sys.argv[1:])
