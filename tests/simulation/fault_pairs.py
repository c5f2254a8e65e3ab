"""Every fault of a catalogue, and every ordered pair of them. `make simulation PAIRS=1` judges what nodes say.

One node, three servers and three names, as in Going live. The check asks for the home page of app0. The second fault
begins 40 s after the first, on the same server or its replacement. They are repaired in either order.

The name of a story says what happens: its faults as `KIND@WHERE:BEGINS-ENDS`, and any of the words in `VARIANTS`.
"""

import argparse
import random
import re
import sys
from collections import defaultdict
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from functools import partial
from itertools import permutations
from math import inf
from multiprocessing import get_context
from typing import NamedTuple

from tests.simulation.installation import CARRIERS, on, server_of
from tests.simulation.name_stage import ONE_NODE, TWO_NODES, Failure, going_live, name_of, play_names
from tests.simulation.processes import FIRST_DAY
from tests.simulation.promises import broken_promises
from tests.simulation.story import loses_power, stops
from tests.simulation.transcript import transcript
from tests.simulation.truth import CALM_SECONDS, failures_in, has_relapse
from tests.simulation.watched_stage import WatchedStage
from tests.support import given
from trunkline.documents.accepted_gap import AcceptedGap, name_for
from trunkline.runtime.memory import tune_gc

START = 30
"""By then the node has seen all pages work."""

ALL_NAMES = range(3)
CHECKED = range(1)
SHOP = range(1, 2)
RESPONSES = {
    "502": {"response": 502, "names": ALL_NAMES},
    "shop-502": {"response": 502, "names": SHOP},
    "shop-404": {"response": 404, "names": SHOP},
    "shop-401": {"response": 401, "names": SHOP},
    "www-502": {"response": 502, "names": CHECKED},
    "www-503": {"response": 503, "names": CHECKED},
    "403": {"response": 403, "names": ALL_NAMES, "only_for_nodes": True},
    "expired": {"response": "expired", "names": ALL_NAMES},
    "shop-third": {"response": 500, "names": SHOP, "share": 1 / 3},
    "third": {"response": 500, "names": ALL_NAMES, "share": 1 / 3},
    "shop-accepted": {"response": 502, "names": SHOP},
}
"""`shop-accepted` is not repaired: at its end, the operator accepts it."""

ON_ONE_SERVER = "silence", "502", "shop-502", "www-502", "403", "drain"
ON_ALL_SERVERS = "shop-502", "www-503", "403", "mistyped-path"
AS_INSTALLED = replace(ONE_NODE, flapping_seconds=300)
AGENTS = on("telecom", "agent-1"), on("unicom", "agent-2")

ALIAS = "app0.example.org"
PUBLIC_NAMES = {
    "alias-second": {"public_names": (name_of(0), ALIAS)},
    "alias-first": {"public_names": (ALIAS, name_of(0))},
    "checked-alias-second": {"public_names": (name_of(0), ALIAS), "host": ALIAS},
    "checked-alias-first": {"public_names": (ALIAS, name_of(0)), "host": ALIAS},
}
VARIANTS = {
    **PUBLIC_NAMES,
    "www-without-unicom": {"unused": {0: "unicom"}},
    "standbys": {"has_standbys": True},
    "ipv6": {"types": ("A", "AAAA")},
    "agents": {"installation": replace(AS_INSTALLED, agents=AGENTS)},
    "all-addresses": {"fields": {"all_down": "all_addresses"}},
    "avoid-unsteady": {"check": {"avoid_unsteady": True}},
    "no-public-names": {"fields": {"public_names": ()}},
}

ALL_DRAINED = "drain@telecom:30-140 drain@mobile:40-130 drain@unicom:50-120"
RESTARTS = " ".join(
    f"502@{carrier}:{at}-{at + 12}" for at, carrier in zip(range(30, 150, 20), 2 * CARRIERS, strict=True)
)
CASES = {
    "a short outage": "shop-502@all:30-102",
    "an outage after a move": "shop-502@telecom:30-200 shop-502@mobile:97-200 shop-502@unicom:110-200",
    "a page after flapping": "silence@mobile:30-55 silence@mobile:110-135 shop-502@mobile:380-480",
    "an end beside another failure": "shop-502@all:30-140 silence@unicom:70-300",
    "a death with more users of one name": "shop-502@mobile:30-250 silence@telecom:120-250",
    "a move before a death": "shop-502@mobile:30-250 shop-502@telecom:30-250 silence@unicom:120-250",
    "a death after restarts": f"{RESTARTS} silence@telecom:330-392 avoid-unsteady agents",
    "a late death": "502@telecom:30-42 502@telecom:70-82 silence@telecom:290-340 agents",
    "a release after a failure": "drain@telecom:20-190 shop-502@mobile:30-100 shop-404@telecom:180-300",
    "timeouts after an outage": "silence@mobile:30-47 third@mobile:130-250",
    "all drained": ALL_DRAINED,
    "a page on drained servers": f"{ALL_DRAINED} shop-502@all:70-160",
    "all drained, with IPv6": f"{ALL_DRAINED} ipv6",
    "a death while all are drained": f"{ALL_DRAINED} silence@mobile:70-160",
}

FURTHER_STORIES = [
    *(f"www-503@all:30-165 {variant}" for variant in PUBLIC_NAMES),
    "silence@unicom:30-245 silence@telecom:55-305 silence@mobile:80-185",
    "shop-502@mobile:30-305 shop-502@telecom:70-185 shop-502@unicom:70-305",
    "shop-502@mobile:30-305 shop-502@telecom:70-185 shop-502@unicom:70-305 standbys",
    "shop-502@all:30-90 shop-502@all:230-290",
    "shop-502@all:30-90 shop-502@all:130-280",
    "shop-502@mobile:30-90 shop-502@mobile:230-290",
    "silence@mobile:30-90 silence@mobile:130-190",
    "shop-accepted@all:30-165",
    "shop-502@mobile:30-165 shop-accepted@all:70-165",
    "silence@mobile:30-245 shop-accepted@all:70-165",
    "expired@all:30-165",
    "drain@unicom:30-245 expired@mobile:70-165 expired@telecom:70-165 www-without-unicom",
    "expired@all:30-165 all-addresses",
    "shop-third@mobile:30-330",
    "shop-502@all:30-90 shop-401@all:90-260",
    "silence@unicom:39-117 shop-502@all:45-145 ipv6",
    "drain@unicom:20-90 403@telecom:30-200 403@mobile:45-200",
    "mistyped-path@all:30-110 502@telecom:40-190 restart@ns1:70-73",
    "502@mobile:30-140 drain@mobile:55-120 restart@ns1:60-63 502@unicom:70-160",
    "silence@mobile:30-85 shop-502@all:105-170",
    "shop-502@all:30-280 403@all:70-220",
    "www-502@telecom:30-150 shop-502@unicom:60-120 www-502@unicom:76-140",
    "www-502@telecom:30-150 drain@mobile:45-150 drain@unicom:70-150",
    "shop-502@mobile:30-100 drain@telecom:40-130 shop-502@telecom:50-170",
    "www-503@all:30-165 403@mobile:40-160 drain@mobile:45-165 ipv6",
    "mistyped-path@all:30-220 shop-502@all:45-190",
    "502@unicom:30-100 mistyped-path@all:120-200 agents",
    *(
        f"{faults} {variant}".strip()
        for variant in ("", "no-public-names")
        for faults in (
            "shop-404@mobile:30-165",
            "shop-404@all:30-165",
            "shop-404@mobile:30-245 shop-502@telecom:70-165",
            "shop-404@mobile:30-165 silence@telecom:70-245",
            "shop-404@mobile:30-245 403@mobile:70-165",
        )
    ),
    "shop-502@mobile:30-245 shop-502@all:70-165 no-public-names",
    "shop-502@mobile:30-165 shop-accepted@all:70-165 no-public-names",
    "shop-502@mobile:30-245 www-503@all:70-165 no-public-names",
    "drain@telecom:30-245 shop-502@mobile:70-165 no-public-names",
    "expired@all:30-165 no-public-names",
    "shop-third@mobile:30-330 no-public-names",
    *CASES.values(),
]
"""Other public names, partial repairs, relapses, acceptances, expired certificates, scattered failures, a gateway that
hides a failure, a server that returns without the page, recoveries that wait, restarts during an alert, drains during
a failure, and mistyped checks beside real failures."""


class Fault(NamedTuple):
    """`where` is a carrier, for its server, or `all`. For a `restart`, it is a node."""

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
    writes = defaultdict(list)
    for kind, where, begins, ends in faults:
        servers = CARRIERS if where == "all" else [where]
        if kind == "silence":
            machines += [loses_power(server_of(server)).at(begins, ends - begins) for server in servers]
        elif kind == "restart":
            machines.append(stops(where).at(begins, ends - begins))
        elif kind == "drain":
            drains = [given.override(f"{where} {record_type}", "drain") for record_type in story.types]
            writes[begins] += drains
            writes[ends] += [(drain.kind, drain.key) for drain in drains]
        elif kind == "mistyped-path":
            writes[begins].append(partial(_with_path, "/helth"))
            writes[ends].append(partial(_with_path, "/"))
            story = replace(story, mistyped=(*story.mistyped, (begins, ends)))
        else:
            failures += [Failure(server, begins, ends, **RESPONSES[kind]) for server in servers]
        if kind == "shop-accepted":
            writes[ends].append(_acceptance(ends))
            failures += [Failure(server, ends, inf, **RESPONSES[kind], is_accepted=True) for server in servers]
        if kind in ("third", "shop-third"):
            story = replace(story, check=story.check | {"avoid_unsteady": True})
    story = replace(story, failures=tuple(failures), faults=tuple(machines), writes=dict(writes))
    last_change = max([*(fault.ends for fault in faults), *(end for fault in machines for _, end in fault.spans)])
    calm_seconds = CALM_SECONDS if has_relapse(failures_in(story)) else 0
    return replace(story, seconds=5 * (last_change // 5) + 75 + calm_seconds)


def _acceptance(time):
    gap = f"fails_everywhere:{name_of(1)}:5xx"
    return AcceptedGap(name=name_for(gap), gap=gap, why="it is closed", by="the operator", at=FIRST_DAY + time)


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
    details |= chance.choice([{}, *PUBLIC_NAMES.values()])
    return faults + _rare_faults(chance, faults), details | {"seed": seed}


def _rare_faults(chance, faults):
    """A quarter of the stories have a fourth fault."""
    repeated = chance.choice(faults)
    again = repeated.ends + chance.randrange(40, 120)
    begins = chance.randrange(START, START + 100)
    ends = chance.randrange(START + 135, START + 260)
    last_end = max(fault.ends for fault in faults)
    possible = [
        repeated._replace(begins=again, ends=again + chance.randrange(60, 150)),
        Fault("expired", "all", begins, ends),
        Fault("shop-accepted", "all", begins, last_end + 60),
        Fault("shop-third", chance.choice(CARRIERS), begins, ends),
    ]
    return [chance.choice(possible)] if chance.random() < 0.25 else []


def read(name):
    """The faults and the details of a story, from its name."""
    faults = []
    details = {}
    for word in name.split():
        if fault := re.fullmatch(r"(.+)@(.+):(\d+)-(\d+)", word):
            faults.append(Fault(fault[1], fault[2], int(fault[3]), int(fault[4])))
        else:
            details |= VARIANTS[word]
    return faults, details


def play(name, log=None):
    """Plays a story by its name, or a random one by its seed."""
    faults, details = draw(name) if isinstance(name, int) else read(name)
    if log:
        log(*faults, details)
    return play_names(story_of(faults, **details), log, WatchedStage)


def judge(name):
    """The broken promises of a story."""
    return broken_promises(play(name))


def _tell(name, *, has_logs):
    stage = play(name, print if has_logs else None)
    if isinstance(name, int):
        story = stage.story
        print(*draw(name)[0], *story.faults, story.installation, sep="\n")
        print(f"{story.types}; sites: {story.has_sites}; {story.public_names}; checked: {story.check['host']}")
    print(*transcript(stage), "== broken promises", sep="\n")
    broken = broken_promises(stage)
    print(*(f"{promise}: {what}" for promise, what in broken), sep="\n")
    return bool(broken)


def _breaks_of(name):
    """An error in a node, or in the judge, ends only its story."""
    try:
        return judge(name)
    except Exception as error:
        return [("P13", repr(error))]


def _search(names, workers, shown):
    breaks = defaultdict(list)
    with ProcessPoolExecutor(workers, get_context("fork")) as pool:
        for name, broken in zip(names, pool.map(_breaks_of, names), strict=True):
            for promise, what in broken:
                breaks[promise].append((name, what))
    for promise in sorted(breaks, key=lambda promise: int(promise[1:])):
        print(f"{promise}: {len(breaks[promise])} stories")
        print(*(f"    {name}: {what}" for name, what in breaks[promise][:shown]), sep="\n")
    broken_names = {name for stories in breaks.values() for name, _ in stories}
    print(f"{len(broken_names)} of {len(names)} stories break a promise")
    return bool(breaks)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--story", help="play only the story with this name or seed, and print what operators get")
    parser.add_argument("--logs", action="store_true", help="with --story: print the logs of its nodes too")
    parser.add_argument("--stories", type=int, help="play so many random stories in place of the written ones")
    parser.add_argument("--first", type=int, default=1, help="the seed of the first random story")
    parser.add_argument("--match", default="", help="play only the stories whose names match this regular expression")
    parser.add_argument("--every", type=int, default=1, help="play only every nth story")
    parser.add_argument("--shown", type=int, default=3, help="how many stories are printed for each broken promise")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    options = parser.parse_args()
    tune_gc()
    if options.story:
        return _tell(int(options.story) if options.story.isdigit() else options.story, has_logs=options.logs)
    names = (
        range(options.first, options.first + options.stories) if options.stories else [*catalogue(), *FURTHER_STORIES]
    )
    chosen = [name for name in names if re.search(options.match, str(name))]
    return _search(chosen[:: options.every], options.workers, options.shown)


if __name__ == "__main__":
    sys.exit(main())
