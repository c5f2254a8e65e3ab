"""Random failures of single names, with `fail_over_alone` and without. `make simulation SINGLE_NAMES=1` plays them.

Users are served in time after a crash, other names stay, all users return, and the field loses no further requests.
For deployments without drains, only the sum of requests counts: a name may move to the server that restarts next.
"""

import argparse
import random
import sys
from collections import Counter, defaultdict
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from functools import partial

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import ONE_NODE, TWO_NODES, Failure, NameStory, play_names
from tests.simulation.story import loses_power

PROMISES = {3: 60, 20: 120}
"""Seconds within which users have a page, by the number of names."""


def crash(chance, story, begins):
    count = chance.choice([1, 3]) if story.name_count == 20 else 1
    numbers = chance.sample(range(story.name_count), count)
    carrier = chance.choice(CARRIERS)
    response = chance.choice([502, 502, "untrusted"])
    return [Failure(carrier, begins, begins + 180, response, range(number, number + 1)) for number in numbers]


def deployment(chance, story, begins):
    """Without drains. The next server restarts up to 30 s after the last one is back."""
    seconds = chance.choice([5, 9, 15, 20, 30, 45, 60, 90])
    period = seconds + chance.uniform(0, 30)
    turns = enumerate(chance.sample(CARRIERS, 3))
    return [Failure(carrier, begins + turn * period, begins + turn * period + seconds) for turn, carrier in turns]


def flapping(chance, story, begins):
    failures = []
    for carrier in chance.sample(CARRIERS, chance.choice([1, 1, 2, 3])):
        bad = chance.uniform(2, 60)
        good = chance.uniform(2, 60)
        time = begins + chance.uniform(0, good)
        while time < begins + 360:
            failures.append(Failure(carrier, time, time + bad * chance.uniform(0.5, 1.5)))
            time = failures[-1].ends + good * chance.uniform(0.5, 1.5)
    return failures


def firewall(chance, story, begins):
    response = chance.choice([401, 403, 429, 503, "challenge", "silence"])
    carriers = chance.sample(CARRIERS, chance.randint(1, 3))
    names = range(chance.choice([1, story.name_count]))
    return [Failure(carrier, begins, begins + 180, response, names, only_for_nodes=True) for carrier in carriers]


KINDS = crash, deployment, flapping, firewall


def seconds_of_requests(story, failure):
    """At the manual's limit of one request in 1.5 s: a round, and three good responses for each failed page."""
    return 1.5 * len(story.types) * (story.name_count + 3 * len(failure.names))


def draw(seed):
    chance = random.Random(seed)
    kind = KINDS[seed % len(KINDS)]
    story = NameStory((), installation=chance.choice([ONE_NODE, TWO_NODES]), seed=seed)
    story = replace(story, name_count=chance.choice([*PROMISES]), types=("A", "AAAA"))
    begins = chance.uniform(70, 130)
    failures = tuple(kind(chance, story, begins))
    if kind is crash and story.name_count == 20 and story.installation is TWO_NODES and len(failures) == 1:
        story = replace(story, faults=(loses_power("ns1").at(begins - chance.choice([0, 30]), 10_000),))
    to_return = max(180, *(seconds_of_requests(story, failure) for failure in failures))
    return kind, replace(story, failures=failures, seconds=max(failure.ends for failure in failures) + to_return)


def judge(seed, log=None):
    """The kind of a story, its lost requests with the field and without, and what is wrong."""
    kind, story = draw(seed)
    stage = play_names(story, log)
    lost = stage.lost_requests()
    lost_without = play_names(replace(story, fields={"fail_over_alone": False})).lost_requests()
    complaints = []
    if others := stage.moved_names - {number for failure in story.failures for number in failure.names}:
        complaints.append(f"the names {sorted(others)} have moved needlessly")
    if kind is crash and (seconds := max(lost) - story.failures[0].begins) > PROMISES[story.name_count]:
        complaints.append(f"users have no page for {seconds:.0f} s")
    if kind is not flapping and any(stage.servers_at(story.seconds, name) != CARRIERS for name in stage.moved_names):
        complaints.append("users have not returned")
    if kind is not deployment and len(lost) > len(lost_without):
        complaints.append(f"{len(lost)} requests are lost, and {len(lost_without)} without the field")
    return kind.__name__, len(lost), len(lost_without), complaints


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, help="play only this story, and print the logs of its nodes")
    parser.add_argument("--stories", type=int, default=200)
    parser.add_argument("--first", type=int, default=1, help="the seed of the first story")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    options = parser.parse_args()
    is_single = options.seed is not None
    seeds = [options.seed] if is_single else range(options.first, options.first + options.stories)
    totals = defaultdict(Counter)
    with ProcessPoolExecutor(options.workers) as pool:
        results = pool.map(partial(judge, log=print if is_single else None), seeds)
        for seed, (kind, lost, lost_without, complaints) in zip(seeds, results, strict=True):
            totals[kind].update(stories=1, broken=bool(complaints), lost=lost, without=lost_without)
            if complaints:
                print(f"seed {seed}, {kind}: {'; '.join(complaints)}", flush=True)
            if is_single:
                print(*draw(seed)[1].failures, sep="\n")
    for kind, total in sorted(totals.items()):
        requests = f"{total['lost']:,} requests are lost, and {total['without']:,} without the field"
        print(f"{kind}: {total['broken']:d} of {total['stories']} stories break; {requests}")
    deployments = totals[deployment.__name__]
    harms_deployments = not is_single and deployments["lost"] > deployments["without"]
    if harms_deployments:
        print("in sum, deployments lose more requests with the field")
    return harms_deployments or any(total["broken"] for total in totals.values())


if __name__ == "__main__":
    sys.exit(main())
