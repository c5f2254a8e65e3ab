"""Which failures happen when: drawn from a seed, so that a run can be repeated."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from random import Random
from typing import Literal

from tests.faults.testbed.servers import Failure

Kind = Literal[
    "kill node",
    "kill etcd",
    "kill leader",
    "kill site",
    "pause node",
    "pause etcd",
    "pause leader",
    "part network",
    "separate sites",
    "compact etcd",
    "set clock",
    "fill node's disk",
    "fill etcd's disk",
    "use etcd's quota",
    "write often",
    "delay etcd",
]

WEIGHTS: dict[Kind, int] = {
    "kill node": 4,
    "kill etcd": 2,
    "kill leader": 3,
    "kill site": 2,
    "pause node": 3,
    "pause etcd": 2,
    "pause leader": 2,
    "part network": 5,
    "separate sites": 2,
    "compact etcd": 2,
    "set clock": 2,
    "fill node's disk": 1,
    "fill etcd's disk": 1,
    "use etcd's quota": 1,
    "write often": 3,
    "delay etcd": 2,
}

FIRST: tuple[tuple[Kind, ...], ...] = (("write often", "delay etcd"), ("use etcd's quota",))
"""The first rounds, so that a short run has these too."""

DURATION = (0.5, 12.0)
"""Seconds that a failure lasts."""

AT_ONCE = 4
"""Failures in a round at most."""

CLOCK_STEPS = (-86_400, -3_600, -30, 30, 3_600, 86_400)
"""Seconds from the real time."""


@dataclass(frozen=True, slots=True)
class Event:
    """A failure that begins and ends at these seconds of its round.

    `sites` are those that it concerns. When the network is parted, these are one part and the others are another one.
    `step` is for a clock.
    """

    begins: float
    ends: float
    kind: Kind
    sites: tuple[int, ...]
    step: int = 0

    def __str__(self) -> str:
        where = f" at {', '.join(map(str, self.sites))}" if self.sites else ""
        step = f", {self.step:+} s" if self.step else ""
        return f"{self.kind}{where}{step}, for {self.ends - self.begins:.1f} s"


@dataclass(frozen=True, slots=True)
class ServerFailure:
    """A server fails `after` seconds, and is back after `lasts` more."""

    after: float
    lasts: float
    server: str
    how: Failure


def server_failures(seed: int, servers: Sequence[str]) -> Iterator[ServerFailure]:
    """Without end, one after the other."""
    random = Random(seed)
    while True:
        how: Failure = random.choice(("refuses", "hangs"))
        yield ServerFailure(random.uniform(1, 6), random.uniform(4, 12), random.choice(servers), how)


def rounds(seed: int, sites: Sequence[int]) -> Iterator[tuple[Event, ...]]:
    """Without end. The events of a round overlap, and no two of them concern the same process, disk or network."""
    random = Random(seed)
    for kinds in FIRST:
        yield tuple(Event(0.0, 8.0, kind, (random.choice([*sites]),)) for kind in kinds)
    while True:
        events: list[Event] = []
        used: set[str] = set()
        for _ in range(random.randint(1, AT_ONCE)):
            event = _draw(random, sites)
            if not (needed := _uses(event)) & used:
                used |= needed
                events.append(event)
        yield tuple(sorted(_with_quota_throughout(events), key=lambda one: one.begins))


def _with_quota_throughout(events: Sequence[Event]) -> list[Event]:
    """A full etcd begins before the other failures, because a member that is cut off cannot fill it.

    It also outlasts them, because every node must report it at its end. A stopped node reports nothing, and one whose
    own disk is full names that cause first.
    """
    before_all = min(event.begins for event in events) - 0.1
    after_all = max(event.ends for event in events) + 0.1
    return [
        replace(event, begins=before_all, ends=after_all) if event.kind == "use etcd's quota" else event
        for event in events
    ]


def _draw(random: Random, sites: Sequence[int]) -> Event:
    (kind,) = random.choices([*WEIGHTS], [*WEIGHTS.values()])
    begins = random.uniform(0, 6)
    lasts = random.uniform(*DURATION)
    count = 2 if kind == "separate sites" else 1
    chosen = () if kind in ("kill leader", "pause leader") else tuple(sorted(random.sample([*sites], count)))
    step = random.choice(CLOCK_STEPS) if kind == "set clock" else 0
    return Event(round(begins, 2), round(begins + lasts, 2), kind, chosen, step)


def _uses(event: Event) -> set[str]:
    """What no other event of the round may concern."""
    if event.kind in ("part network", "separate sites"):
        return {"network"}
    if event.kind == "write often":
        return set()
    if "leader" in event.kind or "quota" in event.kind:
        return {"etcd 1", "etcd 2", "etcd 3"}
    of_node = {f"node {one}" for one in event.sites}
    of_etcd = {f"etcd {one}" for one in event.sites}
    if event.kind == "kill site":
        return of_node | of_etcd
    return of_etcd if "etcd" in event.kind else of_node
