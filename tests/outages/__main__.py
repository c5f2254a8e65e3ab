"""Users' seconds without service, behind real resolvers, for each failure of an installation made from the manual."""

import argparse
import multiprocessing
import shutil
import signal
import subprocess
import sys
from collections import defaultdict
from itertools import product
from math import ceil
from multiprocessing.connection import wait

from compare.servers.debian import NotInstalled, install
from namespaces import IP

from tests.outages.batch import LOGS, STOP_SIGNALS, Run, interrupt, layout_of, run_batch
from tests.outages.installation import THIS_PROGRAM, Programs
from tests.outages.judge import Outcome
from tests.outages.peers import PEERS
from tests.outages.report import print_table, progress_line, record_figures
from tests.outages.rows import PEER_ROWS, ROWS
from tests.outages.world import PROGRAM_PATH
from trunkline.scenarios.within import TIMINGS

PARTS = ("primary", "replica", "agents")
PROMISES = {f"{seconds}s": seconds for seconds in TIMINGS}
SETUPS_AT_ONCE = 2
MAX_REPEATS = 3
"""Of a run that is not judged. One moment in which the machine was too slow would otherwise waste all figures."""


def read_options():
    parser = argparse.ArgumentParser(prog="make outages", description=__doc__)
    parser.add_argument("--within", nargs="+", choices=PROMISES, default=["10s", "30s"])
    parser.add_argument("--seeds", nargs="+", type=int, default=[1])
    parser.add_argument("--rows", nargs="+", choices=ROWS)
    parser.add_argument("--networks", type=int, default=6, help="how many plain ones run side by side")
    parser.add_argument("--program", default=THIS_PROGRAM, help=f"another trunkline, or one of: {', '.join(PEERS)}")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS, help="those that run the other trunkline")
    parser.add_argument("--same-timing", action="store_true", help="give it the values of --within, if it lacks that")
    parser.add_argument("--only-service", action="store_true", help="do not wait for incidents and their alerts")
    parser.add_argument("--repeat-slow-runs", action="store_true", help="those for which the machine was too slow")
    parser.add_argument("--excuse-slow-machine", action="store_true", help="do not fail for rows that are not judged")
    options = parser.parse_args()
    if options.program not in PEERS and not shutil.which(options.program):
        parser.error(f"{options.program} is no program: give the path of a trunkline, or one of: {', '.join(PEERS)}")
    if options.program in PEERS and any(ROWS[row].layout.needs_trunkline for row in options.rows or ()):
        parser.error("the rows with a CDN or a second monitor are only for trunkline")
    if options.program in PEERS and any(ROWS[row].needs_going_live for row in options.rows or ()):
        parser.error("the rows with IPv6 or a second name are only for trunkline")
    return options


def obstacle():
    """Why this machine cannot run the network; None if it can."""
    if not IP or not all(shutil.which(program, path=PROGRAM_PATH) for program in ("unbound", "nginx", "nft")):
        return "it needs ip, nft, Unbound and nginx, which `make tools` installs"
    if subprocess.run(["unshare", "--map-root-user", "--net", "--mount", "true"], capture_output=True).returncode:
        return "namespaces cannot be created: run it with sudo, or in a container with --privileged"
    return None


def _usual_seconds(run):
    """About how long a run takes, with the recovery."""
    steps = ROWS[run.row].steps
    if seconds := sum(step.seconds for step in steps):
        return 1.5 * seconds
    return (run.within + 5) * (len(steps) + 1)


def _weight(run, subject):
    """How many plain networks need as much CPU time as the network of this run."""
    layout = layout_of(run, subject)
    return 1 if layout.is_plain else layout.node_count


def batches(runs, subject, networks):
    """Runs that can share an installation, divided so that all batches take about equally long.

    Those that need the whole machine come first, and then the longest.
    """

    def duration(some_runs):
        return sum(map(_usual_seconds, some_runs))

    groups = defaultdict(list)
    for run in runs:
        groups[run.within, ROWS[run.row].layout].append(run)
    for group in groups.values():
        group.sort(key=_usual_seconds, reverse=True)
    divided = []
    work = sum(_usual_seconds(run) * _weight(run, subject) for run in runs)
    for group in groups.values():
        count = min(ceil(networks * duration(group) / work), len(group))
        divided += [group[index::count] for index in range(count)]
    return sorted(divided, key=lambda batch: (_weight(batch[0], subject) >= networks, duration(batch)), reverse=True)


def outcomes_of(runs, subject, networks):
    """Yields each run with its outcome. What an installation has left undone gets a new one."""
    context = multiprocessing.get_context("fork")
    setup_turn = context.Semaphore(SETUPS_AT_ONCE)
    waiting = batches(runs, subject, networks)
    running = {}

    def has_room_for(batch):
        return not running or sum(weight for *_, weight in running.values()) + _weight(batch[0], subject) <= networks

    try:
        while waiting or running:
            while waiting and has_room_for(waiting[0]):
                batch = waiting.pop(0)
                receiver, sender = context.Pipe(duplex=False)
                process = context.Process(target=run_batch, args=(batch, subject, setup_turn, sender))
                process.start()
                sender.close()
                running[receiver] = (process, batch, _weight(batch[0], subject))
            for receiver in wait(running):
                process, batch, _ = running[receiver]
                try:
                    outcome = receiver.recv()
                except EOFError:
                    del running[receiver]
                    process.join()
                    if process.exitcode:
                        yield from ((run, Outcome(problems=["the test itself has failed"])) for run in batch)
                    elif batch:
                        waiting.append(batch)
                else:
                    yield batch.pop(0), outcome
    finally:
        for process, *_ in running.values():
            process.terminate()


def results_of(runs, subject, networks):
    """The outcome of each run, in their order. Prints the progress."""
    results = {}
    for run, outcome in outcomes_of(runs, subject, max(networks, 1)):
        results[run] = outcome
        print(f"{len(results)}/{len(runs)} {progress_line(run, outcome)}", flush=True)
    return {run: results[run] for run in runs}


def main():
    options = read_options()
    if reason := obstacle():
        print(f"NOT TESTED: users' time without service, because {reason}")
        return 0 if options.excuse_slow_machine else 1
    if options.program in PEERS:
        install(PEERS[options.program].packages)
        subject = options.program
        rows = options.rows or PEER_ROWS
    else:
        programs = (options.program if part in options.parts else THIS_PROGRAM for part in PARTS)
        subject = Programs(*programs, options.same_timing)
        rows = options.rows or ROWS
    judges_incidents = options.program == THIS_PROGRAM and not options.only_service
    choices = product(options.within, rows, options.seeds)
    runs = [Run(row, PROMISES[within], seed, judges_incidents) for within, row, seed in choices]
    runs = [run for run in dict.fromkeys(runs) if ROWS[run.row].suits(run.within)]
    runs = [run for run in runs if not (ROWS[run.row].needs_going_live and layout_of(run, subject).is_plain)]
    results = results_of(runs, subject, options.networks)
    for _ in range(MAX_REPEATS if options.repeat_slow_runs else 0):
        unjudged_runs = [run for run, outcome in results.items() if outcome.is_too_slow]
        results |= results_of(unjudged_runs, subject, options.networks // 2)
    print_table(results)
    record_figures(results)
    unjudged = sum(outcome.is_too_slow for outcome in results.values())
    if options.program in PEERS:  # they have promised nothing
        failed = sum(not outcome.is_measured for outcome in results.values()) - unjudged
    else:
        failed = sum(bool(outcome.problems) for outcome in results.values()) - unjudged
    if unjudged:
        print(f"NOT JUDGED: {unjudged} of {len(runs)} runs, because this machine was too slow: choose fewer NETWORKS")
    if failed or not unjudged:
        print(f"{failed} of {len(runs)} runs failed" + (f"; their logs are in {LOGS}" if failed else ""))
    return 1 if failed or (unjudged and not options.excuse_slow_machine) else 0


if __name__ == "__main__":
    for number in STOP_SIGNALS:
        signal.signal(number, interrupt)
    try:
        sys.exit(main())
    except NotInstalled as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
