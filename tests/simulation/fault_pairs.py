"""Every fault of a catalogue, and every ordered pair of them. `make simulation PAIRS=1` judges what nodes say.

One node, three servers and three names, as in Going live. The check asks for the home page of app0. The second fault
begins 40 s after the first, on the same server or its replacement. They are repaired in either order.
"""

import argparse
import random
import sys
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from functools import partial
from itertools import permutations
from typing import NamedTuple

from tests.simulation.installation import CARRIERS, on, server_of
from tests.simulation.name_stage import ONE_NODE, TWO_NODES, Failure, going_live, play_names
from tests.simulation.promises import WatchedStage, broken_promises
from tests.simulation.story import loses_power, stops
from tests.support import given

START = 30
"""By then the node has seen all pages work."""

ALL_NAMES = range(3)
CHECKED = range(1)
SHOP = range(1, 2)
RESPONSES = {
    "502": {"response": 502, "names": ALL_NAMES},
    "shop-502": {"response": 502, "names": SHOP},
    "www-502": {"response": 502, "names": CHECKED},
    "www-503": {"response": 503, "names": CHECKED},
    "403": {"response": 403, "names": ALL_NAMES, "only_for_nodes": True},
}
ON_ONE_SERVER = "silence", "502", "shop-502", "www-502", "403", "drain"
ON_ALL_SERVERS = "shop-502", "www-503", "403", "mistyped-path"
AS_INSTALLED = replace(ONE_NODE, flapping_seconds=300)
AGENTS = on("telecom", "agent-1"), on("unicom", "agent-2")


class Fault(NamedTuple):
    """`where` is a carrier, for its server, or `all`."""

    kind: str
    where: str
    begins: int = 0
    ends: int = 0

    def __str__(self):
        return f"{self.kind}@{self.where}:{self.begins}-{self.ends}"


def story_of(faults, /, **details):
    story = going_live(**{"installation": AS_INSTALLED, **details})
    failures = []
    machines = list(story.faults)
    writes = {}
    for kind, where, begins, ends in faults:
        servers = CARRIERS if where == "all" else [where]
        if kind == "silence":
            machines.append(loses_power(server_of(where)).at(begins, ends - begins))
        elif kind == "drain":
            drains = [given.override(f"{where} {record_type}", "drain") for record_type in story.types]
            writes |= {begins: drains, ends: [(drain.kind, drain.key) for drain in drains]}
        elif kind == "mistyped-path":
            writes |= {begins: [partial(_with_path, "/helth")], ends: [partial(_with_path, "/")]}
        else:
            failures += [Failure(server, begins, ends, **RESPONSES[kind]) for server in servers]
    last_change = max([*(fault.ends for fault in faults), *(end for fault in machines for _, end in fault.spans)])
    seconds = 5 * (last_change // 5) + 75
    return replace(story, failures=tuple(failures), faults=tuple(machines), writes=writes, seconds=seconds)


def _with_path(path, config):
    return config.monitors["web"].model_copy(update={"path": path})


def catalogue():
    """The faults of each story, by its name."""
    firsts = [*(Fault(kind, "mobile") for kind in ON_ONE_SERVER), *(Fault(kind, "all") for kind in ON_ALL_SERVERS)]
    pairs = list(permutations(firsts, 2))
    pairs += [(first, Fault(kind, "telecom")) for first in firsts[: len(ON_ONE_SERVER)] for kind in ON_ONE_SERVER]
    stories = [[fault._replace(begins=START, ends=START + 135)] for fault in firsts]
    for first, second in pairs:
        for first_end, second_end in permutations((START + 135, START + 215)):
            faults = first._replace(begins=START, ends=first_end), second._replace(begins=START + 40, ends=second_end)
            stories.append(faults)
    return {" ".join(map(str, faults)): faults for faults in stories}


def draw(seed):
    """Three faults at random times, in an installation that may have more of everything."""
    chance = random.Random(seed)
    possible = [Fault(kind, carrier) for kind in ON_ONE_SERVER for carrier in CARRIERS]
    possible += [Fault(kind, "all") for kind in ON_ALL_SERVERS]
    chosen = chance.sample(possible, 3)
    beginnings = chance.sample(range(START, START + 100), 3)
    ends = chance.sample(range(START + 135, START + 260), 3)
    faults = [fault._replace(begins=at, ends=end) for fault, at, end in zip(chosen, beginnings, ends, strict=True)]
    installation = AS_INSTALLED
    if chance.random() < 0.5:
        installation = replace(installation, nodes=TWO_NODES.nodes, agents=AGENTS)
    restart_at = chance.randrange(START, START + 200)
    is_writing = any(restart_at - 1 <= time <= restart_at + 6 for time in (*beginnings, *ends))
    restarts = (stops("ns1").at(restart_at, 3),) if chance.random() < 0.3 and not is_writing else ()
    types = chance.choice([("A",), ("A", "AAAA")])
    details = {"installation": installation, "types": types, "has_sites": chance.random() < 0.5, "faults": restarts}
    return faults, details | {"seed": seed}


def judge(name, log=None):
    """The broken promises of a story: one of the catalogue by its name, or a random one by its seed."""
    faults, details = draw(name) if isinstance(name, int) else (catalogue()[name], {})
    stage = play_names(story_of(faults, **details), log, WatchedStage)
    if log:
        log(*faults, *stage.story.faults, stage.story.types, f"sites: {stage.story.has_sites}", sep="\n")
        log(stage.story.installation)
    return broken_promises(stage)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--story", help="play only the story with this name or seed, and print the logs of its nodes")
    parser.add_argument("--stories", type=int, help="play so many random stories in place of the catalogue")
    parser.add_argument("--first", type=int, default=1, help="the seed of the first random story")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    options = parser.parse_args()
    names = list(range(options.first, options.first + options.stories) if options.stories else catalogue())
    if options.story:
        names = [int(options.story) if options.story.isdigit() else options.story]
    counts = Counter()
    with ProcessPoolExecutor(options.workers) as pool:
        results = pool.map(partial(judge, log=print if options.story else None), names)
        for name, broken in zip(names, results, strict=True):
            counts.update([promise for promise, _ in broken] + ["stories"] * bool(broken))
            for promise, what in broken:
                print(f"{name}: {promise}: {what}", flush=True)
    by_promise = "".join(f"; {promise}: {count}" for promise, count in sorted(counts.items()) if promise != "stories")
    print(f"{counts['stories']} of {len(names)} stories break a promise{by_promise}")
    return bool(counts)


if __name__ == "__main__":
    sys.exit(main())
