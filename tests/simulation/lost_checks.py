"""What do short TTLs cost while all servers work, but some checks fail? Plays each seed without and with doubts.

`make simulation LOST_CHECKS=1` runs it, and fails if users move more often, or if queries rise by more than 2 %.
"""

import argparse
import sys
from bisect import bisect_right
from collections import defaultdict
from concurrent.futures import ProcessPoolExecutor
from contextlib import nullcontext
from functools import partial
from itertools import product
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

from tests.simulation.half_dead import INSTALLATIONS
from tests.simulation.installation import CARRIERS, TTL, server_of
from tests.simulation.play import MEMORY_FOLDER, QUERY, Stage
from tests.simulation.story import Story, refuses_some
from tests.simulation.written_stories import SERVERS
from trunkline.engine import Engine

INSTALLATION = INSTALLATIONS["going live"]
FULL_TTL = TTL[INSTALLATION.within]
MAX_MORE_QUERIES = 0.02
BEGINS = 10.0
RESOLVERS_PER_CARRIER = 100
TTL_BYTES = slice(len(QUERY) + 6, len(QUERY) + 10)


class Given(NamedTuple):
    """What a node answers the users of a carrier from the time `since` on."""

    since: float
    servers: frozenset[str]
    ttl: int


class Costs(NamedTuple):
    """The sums of all resolvers. Each asks as soon as its answer expires, which is the most that a TTL can cost."""

    queries: int
    moves: int
    seconds_elsewhere: float


class TtlStage(Stage):
    """Reads the engine after each change, because a node announces no short TTL. `given` is by node and carrier."""

    def play(self):
        self.given = defaultdict(list)
        publish = Engine.publish

        def publish_and_note(engine, change, **options):
            publish(engine, change, **options)
            for carrier in CARRIERS:
                users = f"users-{carrier}-beijing"
                ttl = int.from_bytes(engine.answer(QUERY, self._addresses.of[users], tcp=True)[TTL_BYTES])
                given = Given(self._timeline.now, self._ask(engine, users), ttl)
                self.given[self._timeline.current.machine, carrier].append(given)

        with patch.object(Engine, "publish", publish_and_note):
            return super().play()


def costs_of(seed, share, seconds, has_doubts):
    faults = tuple(refuses_some(server, share).at(BEGINS, seconds) for server in SERVERS)
    doubts = nullcontext() if has_doubts else patch("trunkline.health.doubt.Doubts.note", lambda *arguments: None)
    with TemporaryDirectory(prefix="simulation-", dir=MEMORY_FOLDER) as folder, doubts:
        stage = TtlStage(Story(INSTALLATION, faults, BEGINS + seconds, seed), Path(folder), None)
        record = stage.play()
    assert not record.errors, record.errors
    chance = Random(seed)
    resolvers = product(CARRIERS, range(RESOLVERS_PER_CARRIER))
    return _sum(_follow_resolver(stage.given, carrier, seconds, Random(chance.random())) for carrier, _ in resolvers)


def _follow_resolver(given, carrier, seconds, chance):
    queries = moves = seconds_elsewhere = 0
    home = cached = {server_of(carrier)}
    now = BEGINS + chance.uniform(0, FULL_TTL)
    while now < BEGINS + seconds:
        history = given[chance.choice(INSTALLATION.nodes).name, carrier]
        answer = history[bisect_right(history, now, key=lambda one: one.since) - 1]
        queries += 1
        moves += cached == home != answer.servers
        seconds_elsewhere += answer.ttl if answer.servers != home else 0
        cached = answer.servers
        now += answer.ttl
    return Costs(queries, moves, seconds_elsewhere)


def _sum(costs):
    return Costs(*map(sum, zip(*costs, strict=True)))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=100)
    parser.add_argument("--minutes", type=float, default=3, help="of each seed")
    parser.add_argument("--per-cent", type=float, default=1, help="of the checks fail")
    parser.add_argument("--workers", type=int)
    options = parser.parse_args()
    seconds = 60 * options.minutes
    all_seconds = options.seeds * seconds * len(CARRIERS) * RESOLVERS_PER_CARRIER
    totals = []
    with ProcessPoolExecutor(options.workers) as pool:
        for title, has_doubts in (("full TTLs", False), ("short TTLs", True)):
            play = partial(costs_of, share=options.per_cent / 100, seconds=seconds, has_doubts=has_doubts)
            costs = _sum(pool.map(play, range(1, options.seeds + 1)))
            moved = costs.seconds_elsewhere / all_seconds
            print(f"{title}: {costs.queries} queries, {costs.moves} needless moves, {moved:.2%} of the requests moved")
            totals.append(costs)
    before, after = totals
    more_queries = after.queries / before.queries - 1
    print(f"queries: {more_queries:+.1%}")
    return after.moves > before.moves or more_queries > MAX_MORE_QUERIES


if __name__ == "__main__":
    sys.exit(main())
