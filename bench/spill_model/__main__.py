"""Tries all 210 single and double failures of 20 sites. Fails if one of them breaks a limit."""

import argparse
import sys
from itertools import combinations
from random import Random

from spill_model.run import Run
from spill_model.trial import MAX_MOVED_RATIO, MAX_SWING, MAX_UTILISATION, SETTLING_TTLS, Trial, try_failure
from spill_model.world import SITES, World

WARM_UP_TTLS = 20


def main() -> int:
    """Prints the worst value for each limit."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--networks", type=int, default=2000, help="the client networks of an average line")
    parser.add_argument("--utilisation", type=float, default=0.7, help="of an average site while all are up")
    parser.add_argument("--stated-load", action="store_true", help="sites state their load, and have no capacity")
    parser.add_argument("--every", type=int, default=1, help="try only every Nth failure")
    options = parser.parse_args()
    chance = Random(options.seed)
    world = World.random(chance, options.networks, options.utilisation, states_load=options.stated_load)
    before = Run(world, chance)
    before.wait(WARM_UP_TTLS)
    failures = [*combinations(SITES, 1), *combinations(SITES, 2)][:: options.every]
    trials = [try_failure(before, failed) for failed in failures]
    _report(trials)
    return 0 if all(trial.is_good for trial in trials) else 1


def _report(trials: list[Trial]) -> None:
    enough = [trial for trial in trials if trial.moved_ratio is not None]
    too_small = [trial for trial in trials if trial.moved_ratio is None]
    print(f"{len(trials)} failures, from {SETTLING_TTLS} TTLs after each; the capacity suffices in {len(enough)}")
    if enough:
        peak = max(trial.peak_utilisation for trial in enough)
        moved = max(trial.moved_ratio or 0.0 for trial in enough)
        print(f"fullest site: {peak:.1%} (limit {MAX_UTILISATION:.0%})")
        print(f"clients that move, against the optimum: {moved:.3f} (limit {MAX_MOVED_RATIO})")
    if too_small:
        excess = max(trial.peak_utilisation / trial.mean_utilisation for trial in too_small)
        print(f"fullest site against the mean, where the capacity is too small: {excess:.3f}")
    swing = max(trial.swing for trial in trials)
    print(f"largest swing of a share: {100 * swing:.1f} points (limit {100 * MAX_SWING:.0f})")
    print(f"failures that break a limit: {sum(not trial.is_good for trial in trials)}")


if __name__ == "__main__":
    sys.exit(main())
