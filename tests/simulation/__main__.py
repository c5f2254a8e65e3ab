"""Plays random stories, and prints those in which the product breaks a property. `make simulation` runs it."""

import argparse
import os
import sys
import time
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context

from tests.simulation.drawing import draw_story
from tests.simulation.judge import PROPERTIES, play_and_judge
from trunkline.runtime.memory import tune_gc

LONG_RUN = 1000
"""The stories from which the sums over all of them are judged too."""


def verdict_on(seed):
    return play_and_judge(draw_story(seed))


def print_story(seed, violations):
    print(f"seed {seed}", draw_story(seed), *violations, "", sep="\n", flush=True)


def repeat(seed):
    """Prints one story with the logs of its nodes and agents."""
    violations = play_and_judge(draw_story(seed), log=print).violations
    print()
    print_story(seed, violations)
    return bool(violations)


def search(seeds, workers):
    began = time.monotonic()
    verdicts = []
    with ProcessPoolExecutor(workers, get_context("fork")) as pool:  # other workers do not load a package's __main__
        for seed, verdict in zip(seeds, pool.map(verdict_on, seeds), strict=True):
            verdicts.append(verdict)
            if seed % 100 == 0:
                print(f"{seed} …", file=sys.stderr, flush=True)
            if verdict.violations:
                print_story(seed, verdict.violations)
    has_failed = summarise(verdicts)
    cpu_seconds = os.times().children_user + os.times().children_system
    print(f"{time.monotonic() - began:.0f} s, and {cpu_seconds:.0f} s of CPU time")
    return has_failed


def summarise(verdicts):
    """Returns whether the product has failed."""
    broken = Counter(violation.property for verdict in verdicts for violation in verdict.violations)
    for number, text in PROPERTIES.items():
        print(f"{broken[number]:5} of {len(verdicts)} stories break: {text}")
    deaths = sum((verdict.deaths for verdict in verdicts), Counter())
    for kind, count in deaths.most_common():
        print(f"{count:5} of {deaths.total()} lasting deaths are {kind}")
    refusals = [verdict.needs_failover for verdict in verdicts if verdict.deaths]
    print(f"{sum(refusals):5} of {len(refusals)} stories with such a death refuse nodes that never fail over")
    lost, lost_without_field = map(sum, zip(*(verdict.lost for verdict in verdicts), strict=True))
    print(f"users lose {lost:.0f} s of requests with avoid_unsteady, and {lost_without_field:.0f} s without it")
    is_long = len(verdicts) >= LONG_RUN
    return bool(broken) or (is_long and lost >= lost_without_field)


def main():
    parser = argparse.ArgumentParser(prog="make simulation", description=__doc__)
    parser.add_argument("--seed", type=int, help="play only this story, and print the logs of its nodes and agents")
    parser.add_argument("--stories", type=int, default=2000)
    parser.add_argument("--first", type=int, default=1, help="the seed of the first story")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    options = parser.parse_args()
    tune_gc()
    if options.seed is not None:
        return repeat(options.seed)
    return search(range(options.first, options.first + options.stories), options.workers)


if __name__ == "__main__":
    sys.exit(main())
