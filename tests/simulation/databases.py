"""Random stories of a primary and its standby, judged by the real state of the servers and not by verdicts.

`make simulation DATABASES=1` plays them. A name moves only if its new server has worked while the old one did not, it
follows a promotion, and a person is paged exactly if one must act.
"""

import argparse
import random
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack
from functools import partial
from itertools import groupby, pairwise
from unittest.mock import patch

from tests.simulation import configuration
from tests.simulation.active_members import MANUAL, PRIMARY, STANDBY, play_with_list
from tests.simulation.installation import Installation, on
from tests.simulation.story import Fault, Story, loses_power, stops
from tests.support import given
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.node.loops.two_writers import TwoWriters
from trunkline.scenarios.within import TIMINGS

SERVERS = PRIMARY, STANDBY
NODES = on("unicom", "ns1"), on("unicom", "ns2", province="guangdong")
AGENTS = on("mobile", "agent-1"), on("telecom", "agent-2")

MISTAKES = {
    "evidence": {"trunkline.checks.evidence.Evidence.hold": lambda *arguments: None},
    "role": {"trunkline.documents.monitors.database.DatabaseMonitor.needs_writes": False},
}
"""Reports do not wait for evidence; the checks cannot tell a standby from a primary."""


def cuts(*servers):
    """As when a switch before them restarts."""

    def apply(world):
        world.cut(servers, [location.name for location in world.installation.locations])

    return Fault(f"nobody reaches {' and '.join(servers)}", apply)


def promotes(server):
    return Fault(f"{server} accepts writes", lambda world: world.promoted.add(server))


def demotes(server):
    return Fault(f"{server} accepts no writes", lambda world: world.demoted.add(server))


def installation_of(nodes=1, agents=0, within=90):
    return Installation(NODES[:nodes], AGENTS[:agents], ("mobile", "telecom"), within, avoid_unsteady=True)


def monitor_of(installation):
    timing = TIMINGS[installation.within].monitor_fields()
    return given.monitor("web", protocol="postgresql", user="trunkline", avoid_unsteady=True, **timing)


def play_databases(story, *, asks_for_writes=True, mode=MANUAL, log=None):
    """Without `asks_for_writes`, the check only connects."""
    with ExitStack() as stack:
        if asks_for_writes:
            stack.enter_context(patch.object(configuration, "monitors_of", lambda place: [monitor_of(place)]))
        return play_with_list(story, log, mode, further_loops=(TwoWriters,))


def draw(seed):
    """The story, and whether its checks ask for writes."""
    chance = random.Random(seed)
    installation = installation_of(*chance.choice([(1, 0), (1, 0), (1, 2), (2, 1)]), within=chance.choice([30, 90]))
    asks_for_writes = chance.random() < 0.5
    faults = []
    for _ in range(chance.randint(1, 4)):
        both = [[cuts(*SERVERS)], [stops(server) for server in SERVERS]]
        single = [[fault(server)] for fault in (stops, loses_power, cuts) for server in SERVERS]
        begins = chance.uniform(30, 300)
        seconds = chance.choice([3, 8, 15, 25, 40, 120]) * chance.uniform(0.8, 1.2)
        faults += [fault.at(begins, seconds) for fault in chance.choice(chance.choice([both, single]))]
    if asks_for_writes and chance.random() < 0.6:
        begins = chance.uniform(30, 300)
        faults.append(chance.choice([demotes, stops, loses_power])(PRIMARY).at(begins, 600))
        faults.append(promotes(STANDBY).at(begins + chance.choice([1, 5, 15, 60]), 600))
    return Story(installation, tuple(faults), seconds=480.0, seed=seed), asks_for_writes


class Judge:
    def __init__(self, story, record, *, asks_for_writes=True):
        self.story = story
        self.record = record
        self.asks_for_writes = asks_for_writes
        self.detection = monitor_detection_time(monitor_of(story.installation))

    def works(self, server, world):
        is_usable = world.accepts_writes(server) or not self.asks_for_writes
        return is_usable and world.serves(server, "ns1")

    def moves(self, node):
        """The time of each change of the answer, with the servers before and after it."""
        answers = [(answers.since, answers.servers["users-abroad"]) for answers in self.record.answers[node]]
        return [(at, before, after) for (_, before), (at, after) in pairwise(answers) if before != after]

    def spans(self, condition):
        """From when until when each run of worlds meets the condition."""
        runs = (list(worlds) for holds, worlds in groupby(self.story.worlds, condition) if holds)
        return [(worlds[0].begins, worlds[-1].ends) for worlds in runs]

    def complaints(self):
        yield from self.record.errors
        needs_move = self.spans(lambda world: self.works(STANDBY, world) and not self.works(PRIMARY, world))
        for node in self.story.installation.nodes:
            moves = self.moves(node.name)
            for at, before, after in moves:
                if (before, after) != ({PRIMARY}, {STANDBY}):
                    yield f"{at:.1f} s: {node.name} changes from {sorted(before)} to {sorted(after)}"
                elif not any(begins < at < ends + 2 * self.detection for begins, ends in needs_move):
                    yield f"{at:.1f} s: {node.name} moves, although the standby has not worked alone"
            moved = min((at for at, _, _ in moves), default=self.story.seconds)
            for begins, ends in needs_move:
                if min(ends, moved) > begins + self._time_to_move(begins):
                    yield f"{begins:.1f} s: {node.name} stays with the primary until {min(ends, moved):.1f} s"
        if self.asks_for_writes:
            yield from self._complaints_about_pages()

    def _time_to_move(self, begins):
        """A standby that has failed lately may be unsteady, and one that returns waits for a check of the primary."""
        failures = self.spans(lambda world: not world.serves(STANDBY, "ns1"))
        count = sum(start <= begins and end > begins - 300 for start, end in failures)
        return [self.detection + 1, 2 * self.detection, 120 + 2 * self.detection][min(count, 2)]

    def _complaints_about_pages(self):
        moved = min((at for at, _, _ in self.moves("ns1")), default=self.story.seconds)

        def has_no_writer(world):
            permitted = [STANDBY] if world.begins >= moved else SERVERS
            return not any(self.works(server, world) for server in permitted)

        outages = self.spans(has_no_writer)
        pages = [message for message in self.record.messages if is_page(message)]
        for begins, ends in outages:
            deadline = begins + 3 * self.detection + 10
            if ends > deadline and not any(page.at <= deadline for page in pages):
                yield f"{begins:.1f} s: no server accepts writes, and nobody is paged"
        for page in pages[:1]:
            earlier = [(begins, min(ends, page.at)) for begins, ends in outages if begins < page.at]
            has_repeated = sum(ends > page.at - 300 for _, ends in earlier) > 1  # checks cannot see a short pause
            if not (has_repeated or any(ends - begins >= self.detection for begins, ends in earlier)):
                yield f"{page.at:.1f} s: needless page: {page.title}"


def is_page(message):
    return any(alert["severity"] == "critical" and alert["state"] == "failing" for alert in message.alerts)


def complaints_about(seed, mistake=None, log=None):
    story, asks_for_writes = draw(seed)
    with ExitStack() as stack:
        for target, replacement in MISTAKES.get(mistake, {}).items():
            stack.enter_context(patch(target, replacement))
        record = play_databases(story, asks_for_writes=asks_for_writes, log=log)
    return list(Judge(story, record, asks_for_writes=asks_for_writes).complaints())


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, help="play only this story, and print the logs of its nodes")
    parser.add_argument("--stories", type=int, default=200)
    parser.add_argument("--first", type=int, default=1, help="the seed of the first story")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    parser.add_argument("--mistake", choices=MISTAKES, help="plant this mistake, which some stories must find")
    options = parser.parse_args()
    is_single = options.seed is not None
    seeds = [options.seed] if is_single else range(options.first, options.first + options.stories)
    judge_story = partial(complaints_about, mistake=options.mistake, log=print if is_single else None)
    broken = 0
    with ProcessPoolExecutor(options.workers) as pool:
        for seed, complaints in zip(seeds, pool.map(judge_story, seeds), strict=True):
            if complaints:
                broken += 1
                story, asks_for_writes = draw(seed)
                check = "postgresql" if asks_for_writes else "tcp"
                print(f"seed {seed} of the databases, checked by {check}", story, *complaints, "", sep="\n", flush=True)
    print(f"{broken:5} of {len(seeds)} stories of a database break: the name follows the server that works")
    return bool(broken) != bool(options.mistake)


if __name__ == "__main__":
    sys.exit(main())
