"""Plays random stories, and prints those in which the product breaks a property. `make simulation` runs it."""

import argparse
import os
import sys
import time
from collections import Counter
from concurrent.futures import ProcessPoolExecutor

from tests.simulation.drawing import draw_story
from tests.simulation.judge import PROPERTIES, judge
from tests.simulation.play import play
from trunkline.runtime.memory import tune_gc


def violations_of(seed):
    story = draw_story(seed)
    return judge(story, play(story))


def print_story(seed, violations):
    print(f"seed {seed}", draw_story(seed), *violations, "", sep="\n", flush=True)


def repeat(seed):
    """Prints one story with the logs of its nodes and agents."""
    story = draw_story(seed)
    violations = judge(story, play(story, log=print))
    print()
    print_story(seed, violations)
    return bool(violations)


def search(seeds, workers):
    began = time.monotonic()
    broken = Counter()
    with ProcessPoolExecutor(workers) as pool:
        for seed, violations in zip(seeds, pool.map(violations_of, seeds), strict=True):
            if seed % 100 == 0:
                print(f"{seed} …", file=sys.stderr, flush=True)
            if violations:
                print_story(seed, violations)
                broken.update(violation.property for violation in violations)
    for number, text in PROPERTIES.items():
        print(f"{broken[number]:5} of {len(seeds)} stories break: {text}")
    cpu_seconds = os.times().children_user + os.times().children_system
    print(f"{time.monotonic() - began:.0f} s, and {cpu_seconds:.0f} s of CPU time")
    return bool(broken)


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
