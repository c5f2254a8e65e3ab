"""Plays failures that are not clean with many seeds, and prints how soon and how often users move.

`make simulation HALF_DEAD=1` runs it, and fails if fewer than 95 % of the seeds of a case keep its limits.
"""

import argparse
import sys
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from functools import partial
from itertools import pairwise
from math import inf
from random import Random
from statistics import median
from typing import NamedTuple

from tests.simulation.installation import CARRIERS, TTL, Installation, on, server_of
from tests.simulation.knowledge import MAX_RETURN
from tests.simulation.play import play
from tests.simulation.story import Story, link_loses, loses_power, packets_are_lost, refuses_some, stops
from tests.simulation.written_stories import AGENTS, MOBILE, NODES_BESIDE_SERVERS, SERVERS, TELECOM

MAX_MOVES = 5
"""Users may leave twice for what looks like a death, and then for good."""

INSTALLATIONS = {
    "one node": Installation((on("", "ns1"),), avoid_unsteady=True),
    "going live": Installation(NODES_BESIDE_SERVERS, AGENTS, by_line=True, avoid_unsteady=True),
    "five voters": Installation(NODES_BESIDE_SERVERS, AGENTS, avoid_unsteady=True),
}


class Case(NamedTuple):
    """Mobile's users must have left for good after `limit` seconds. Without a limit, no server is better for them.

    There is one fault for each of the first SERVERS. With a `period`, the faults come and go every so many seconds.
    """

    faults: tuple
    limit: float | None
    within: int = 30
    period: float = 0.0


CASES = {
    "half of the requests fail": Case((refuses_some(MOBILE, 0.5),), 90),
    "70 % of the requests fail": Case((refuses_some(MOBILE, 0.7),), 90),
    "30 % of the requests fail": Case((refuses_some(MOBILE, 0.3),), 120),
    "two servers fail half of the requests": Case((refuses_some(MOBILE, 0.5), refuses_some(TELECOM, 0.5)), 90),
    "two servers fail 30 % of the requests": Case((refuses_some(MOBILE, 0.3), refuses_some(TELECOM, 0.3)), 120),
    "the uplink loses half of the packets": Case((link_loses(MOBILE, 0.5),), 90),
    "stopped and well for 20 s in turn": Case((stops(MOBILE),), 2 * 40 + 30, period=20),
    "dead and well for 20 s in turn": Case((loses_power(MOBILE),), 2 * 40 + 30, period=20),
    "all servers fail half of the requests": Case(tuple(refuses_some(server, 0.5) for server in SERVERS), None),
    "the link of an agent loses 30 %": Case((link_loses("mobile", 0.3),), None),
    "the same, at 10 s": Case((link_loses("mobile", 0.3),), None, within=10),
    "5 % are lost between carriers, at 10 s": Case((packets_are_lost(0.05),), None, within=10),
}


class Outcome(NamedTuple):
    """Seconds include the TTL. While the fault lasts, the answer `changes`, and the unluckiest user `moves`."""

    left_after: float
    changes: int
    moves: int
    back_after: float

    def keeps(self, case):
        has_left = not case.limit or (self.left_after <= case.limit and self.moves <= MAX_MOVES)
        return has_left and self.back_after <= MAX_RETURN


def moves_of_a_user(given, changes, ttl):
    """How often a user can move who has a `given` answer and keeps each for the TTL: each time as early as possible."""
    moves = 0
    expires = -inf
    for (begins, answer), (ends, _) in pairwise([*changes, (inf, None)]):
        if answer != given and expires < ends:
            moves += 1
            given = answer
            expires = max(begins, expires) + ttl
    return moves


def outcome_of(title, installation, seconds, seed):
    case = CASES[title]
    begins = 20 + Random(seed).uniform(0, 10)
    if case.period:
        times = int(seconds // (2 * case.period))
        faults = tuple(fault.at(begins, case.period).repeated(times, case.period) for fault in case.faults)
    else:
        faults = tuple(fault.at(begins, seconds) for fault in case.faults)
    _, repaired = faults[0].spans[-1]
    record = play(Story(replace(installation, within=case.within), faults, repaired + MAX_RETURN, seed))
    assert not record.errors, record.errors
    ttl = TTL[case.within]
    bad_servers = set(SERVERS[: len(faults)])
    outcomes = []
    for history in record.answers.values():
        for carrier in CARRIERS:
            answers = [(one.since, one.servers[f"users-{carrier}-beijing"]) for one in history]
            moves = [(at, given) for (_, before), (at, given) in pairwise(answers) if given != before and at > begins]
            during = [(at, given) for at, given in moves if at <= repaired]
            has_left = during and not during[-1][1] & bad_servers
            left_after = during[-1][0] + ttl - begins if has_left else inf
            is_back = answers[-1][1] == {server_of(carrier)}
            back_after = max([0.0, *(at + ttl - repaired for at, _ in moves if at > repaired)]) if is_back else inf
            counts = len(during), moves_of_a_user({server_of(carrier)}, during, ttl)
            outcomes.append(Outcome(left_after if carrier == "mobile" else 0.0, *counts, back_after))
    return Outcome(*map(max, zip(*outcomes, strict=True)))


def _summary(case, outcomes):
    def spread(values):
        ordered = sorted(values)
        return f"{median(ordered):.0f}, {ordered[round(0.95 * len(ordered)) - 1]:.0f}, {ordered[-1]:.0f}"

    left_after, changes, moves, back_after = zip(*outcomes, strict=True)
    first = f"left after {spread(left_after)} s; " if case.limit else ""
    return f"{first}changes {spread(changes)}; moves {spread(moves)}; back after {spread(back_after)} s"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=40)
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--minutes", type=float, default=30, help="how long the faults last")
    parser.add_argument("--cases", nargs="+", default=[""], help="parts of their titles")
    parser.add_argument("--installations", nargs="+", choices=INSTALLATIONS, default=list(INSTALLATIONS))
    parser.add_argument("--workers", type=int)
    options = parser.parse_args()
    print("Figures are the median, the 95th percentile and the maximum.")
    has_missed = False
    with ProcessPoolExecutor(options.workers) as pool:
        for title, case in CASES.items():
            for name in options.installations if any(part in title for part in options.cases) else ():
                if case.limit is None and case.faults[1:] == () and name != "going live":
                    continue  # the others have no agent that decides alone
                outcome = partial(outcome_of, title, INSTALLATIONS[name], 60 * options.minutes)
                outcomes = list(pool.map(outcome, range(options.first, options.first + options.seeds)))
                kept = sum(one.keeps(case) for one in outcomes)
                has_missed |= kept < 0.95 * len(outcomes)
                print(f"{title}, {name}: {kept} of {len(outcomes)}; {_summary(case, outcomes)}", flush=True)
    return has_missed


if __name__ == "__main__":
    sys.exit(main())
