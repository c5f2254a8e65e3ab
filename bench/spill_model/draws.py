"""Tries failovers with 10 and with 36 large resolvers, 200 of each kind. Fails if the results break a limit."""

import argparse
import sys
from collections.abc import Sequence
from itertools import pairwise
from random import Random
from typing import NamedTuple

from spill_model.large_resolvers import Draw, Failover
from spill_model.run import TICK
from spill_model.world import TTL

RESOLVER_COUNTS = (10, 36)

SETTLING_TTLS = 6
RESTING_TTLS = 30
OBSERVED_TTLS = 200

MAX_UTILISATION = 1.1
MIN_RESTING = 0.95
MAX_SHOWN_ERROR = 0.05
MAX_RESTLESS = 0.15
"""A draw swings if a resolver changes servers in more than this part of the TTLs after RESTING_TTLS."""


class Result(NamedTuple):
    """What follows the failure in one draw."""

    draw: Draw
    peak: float
    """The highest utilisation of any server from SETTLING_TTLS to RESTING_TTLS."""
    is_hidden: bool
    """Whether a server was above MAX_UTILISATION for a TTL in that time, and no overload was reported."""
    shown_error: float
    """How far a shown load was from the answers of that minute, at most, as a part of these."""
    restless: float
    """The part of the later TTLs in which a resolver changed servers."""

    @property
    def rests(self) -> bool:
        """Whether no server is overloaded in the time that counts."""
        return self.peak < MAX_UTILISATION


def try_draw(seed: int, resolvers: int, *, has_cloud: bool, observed_ttls: int = OBSERVED_TTLS) -> Result:
    """Lets the main server of a draw fail. In every second draw, servers state their load."""
    chance = Random(f"{resolvers} {seed}")
    draw = Draw.random(chance, resolvers, states_load=seed % 2 == 1, has_cloud=has_cloud)
    failover = Failover(draw, chance)
    failover.fail()
    peak = 0.0
    shown_error = 0.0
    hidden_seconds = 0
    is_hidden = False
    for seconds in range(TICK, RESTING_TTLS * TTL + 1, TICK):
        failover.wait(TICK)
        if seconds >= SETTLING_TTLS * TTL:
            fullest = max(failover.utilisation().values())
            peak = max(peak, fullest)
            is_unreported = not failover.reports_overload() and fullest >= MAX_UTILISATION
            hidden_seconds = hidden_seconds + TICK if is_unreported else 0
            is_hidden |= hidden_seconds > TTL
        if seconds % TTL == 0:
            shown_error = max(shown_error, failover.shown_error())
    assignments = [failover.servers]
    for _ in range(RESTING_TTLS, observed_ttls):
        failover.wait(TTL)
        assignments.append(failover.servers)
    restless = sum(old != new for old, new in pairwise(assignments)) / len(assignments)
    return Result(draw, peak, is_hidden, shown_error, restless)


def main() -> int:
    """Prints the results for each number of resolvers."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--draws", type=int, default=200)
    parser.add_argument("--first-seed", type=int, default=0)
    options = parser.parse_args()
    seeds = range(options.first_seed, options.first_seed + options.draws)
    verdicts = []
    for has_cloud in (True, False):
        for count in RESOLVER_COUNTS:
            print(
                f"{count} resolvers, "
                + ("a standby and a server without a limit" if has_cloud else "all servers limited")
            )
            results = [try_draw(seed, count, has_cloud=has_cloud) for seed in seeds]
            verdicts.append(_report(results))
    return 0 if all(verdicts) else 1


def _report(results: Sequence[Result]) -> bool:
    """Prints the results, and returns whether all limits hold."""
    fitting = [result for result in results if result.draw.can_fit()]
    resting = sum(result.rests for result in fitting) / len(fitting)
    print(f"  some assignment fits in {len(fitting)} of {len(results)} draws")
    print(f"  rest below {MAX_UTILISATION:.0%} within {SETTLING_TTLS} TTLs: {resting:.1%} (limit {MIN_RESTING:.0%})")
    for states_load in (False, True):
        rests = [result.rests for result in fitting if result.draw.states_load == states_load]
        print(f"    with {'stated load' if states_load else 'a capacity'}: {sum(rests)} of {len(rests)}")
    hidden = sum(result.is_hidden for result in results)
    shown_error = max(result.shown_error for result in results)
    restless = max(result.restless for result in results)
    print(f"  overloads that are not reported: {hidden}")
    print(f"  largest error of a shown load: {shown_error:.1%} (limit {MAX_SHOWN_ERROR:.0%})")
    print(f"  later TTLs in which a resolver moves, in the worst draw: {restless:.1%} (limit {MAX_RESTLESS:.0%})")
    return resting >= MIN_RESTING and not hidden and shown_error <= MAX_SHOWN_ERROR and restless <= MAX_RESTLESS


if __name__ == "__main__":
    sys.exit(main())
