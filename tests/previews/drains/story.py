"""Two operators and a pipeline type random commands. The node is real, but its clocks jump instead of waiting."""

import json
import math
import os
import random
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path
from unittest.mock import patch

from tests.previews.drains.model import Model, Order
from tests.previews.pages.terminal import Command, Terminal
from tests.previews.scene import Question
from tests.previews.servers.stage import Stage, running_stage
from trunkline.cli.commands import drain

NAME = "www.example.com"
PEOPLE = "alice", "bob", "ci"
LINES = {"frankfurt": "os_euro_fr", "virginia": "os_namerica_mx"}
SPARE = {"spare": "sydney"}
"""It is never drained, so no answer needs a drained server."""

STEPS = 12
MARGIN = 30
"""Seconds around the start and end of an order in which it is not judged, because real time passes too."""


class Clocks:
    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._wall = time.time
        self._monotonic = time.monotonic
        self._ahead = 0.0

    def time(self) -> float:
        return self._wall() + self._ahead

    def monotonic(self) -> float:
        return self._monotonic() + self._ahead

    def sleep(self, seconds: float) -> None:
        self._stage.finish_loops()
        self._ahead += seconds
        self._stage.finish_loops("maintenance", "override_ends")


def play(folder: Path, seeds: Iterable[int], counts: Counter[str]) -> Iterator[str]:
    """Plays a story for each seed on one node, and yields the failures."""
    with running_stage(folder) as stage:
        clocks = Clocks(stage)
        terminals = {person: Terminal(stage, folder, stage.token_of(person, in_team=False)) for person in PEOPLE}
        with (
            patch.multiple(time, time=clocks.time, monotonic=clocks.monotonic),
            patch.multiple(drain, time=clocks, COUNTDOWN_INTERVAL=math.inf),
            patch.dict(os.environ, COLUMNS="1000"),
        ):
            for seed in seeds:
                story = Story(seed, stage, terminals, clocks, counts)
                if fault := story.play():
                    yield "\n".join([f"SEED={seed}: {fault}", *story.log])


class Story:
    def __init__(
        self, seed: int, stage: Stage, terminals: dict[str, Terminal], clocks: Clocks, counts: Counter[str]
    ) -> None:
        self.log: list[str] = []
        self._seed = seed
        self._random = random.Random(seed)
        self._options = random.Random(-seed - 1)
        self._stage = stage
        self._terminals = terminals
        self._clocks = clocks
        self._counts = counts
        self._ips = {"spare": "2001:db8::1"}
        self._model = Model({self._new_machine(): site for site in ("frankfurt", "virginia", "virginia")})
        self._before = self._model
        self._orders: list[Order] = []
        self._writes: list[tuple[int, Model, Model]] = []
        self._person = "alice"
        self._revision = 0
        self._cached_until: dict[str, float] = {}
        self._free: set[str] = set()
        self._fault: str | None = None

    def play(self) -> str | None:
        """Returns the first fault."""
        self._apply({})  # or the sites would keep the orders of the last story
        self.log.clear()
        assert self._apply(self._model.sites), self.log
        self._judge()
        weights = {self._drain: 6, self._plan: 2, self._undrain: 5, self._add: 2, self._retire: 2, self._replace: 1}
        weights |= {self._set_ttl: 2, self._undo: 2, self._roll_back: 2, self._pass_time: 1}
        for step in self._random.choices(list(weights), list(weights.values()), k=STEPS):
            self._before = self._model
            self._person = self._random.choice(PEOPLE)
            self._revision = 0
            step()
            self._note_write()
            if fault := self._fault or self._judge():
                return fault
        return None

    def _note_write(self) -> None:
        if self._revision:
            self._writes.append((self._revision, self._before, self._model))
        self._revision = 0
        self._before = self._model

    def _judge(self) -> str | None:
        now = time.time()
        for machine in sorted(self._free):
            if self._cached_until.get(self._ips[machine], 0) > now:
                return f"--wait ended while an answer with {machine} is valid"
        self._free = set()
        self._stage.finish_loops()
        answers = self._stage.answers([Question(NAME, "AAAA", line) for line in LINES.values()])
        answered = {ip: answer.ttl for answer in answers for ip in answer.data}
        assert answered
        for ip, ttl in answered.items():
            self._cached_until[ip] = max(self._cached_until.get(ip, 0), now + ttl)
        for order, machine in sorted(self._model.out, key=str):
            if order.starts + MARGIN <= now < order.ends - MARGIN and self._ips[machine] in answered:
                return f"{machine} is answered despite {order.reason} for its {order.scope}"
        self._model = self._model.ended(self._model.sites, lambda order: order.ends - MARGIN <= now)
        return None

    def _order(self, line: str, new: Order | None = None) -> str:
        """Like `_do`, for a command that may replace or end orders. Judges what it says and refuses.

        Half of the commands are first tried with --refuse-harm. If they are refused, they are repeated with --yes.
        """
        before = self._stage.orders()
        is_guarded = self._options.random() < 0.5
        told = self._do(f"{line} --refuse-harm") if is_guarded else ""
        is_refused = is_guarded and "if you mean it" in self.log[-1]
        if is_refused and self._stage.orders() != before:
            self._fault = "a refused command has changed orders"
        if is_refused or not is_guarded:
            told = self._do(line)
        lost = {reason for _, reason in before - self._stage.orders()}
        lost_orders = [order for order in self._orders if order.reason in lost]
        harmed = [order for order in lost_orders if order.is_harmed_by(self._person, new)]
        if is_refused and not harmed:
            self._fault = "a harmless command is refused"
        for order in (order for order in harmed if not self._is_due(order)):
            if is_guarded and not is_refused:
                self._fault = f"{order.reason} of {order.by} is lost despite --refuse-harm"
            elif order.reason not in _lines_with("warning: this ends", told):
                self._fault = f"{order.reason} of {order.by} is lost without a warning"
        return told

    def _is_due(self, order: Order) -> bool:
        """Whether it may have ended by itself while a command waited."""
        return not order.repeats and order.ends - MARGIN <= time.time()

    def _do(self, line: str, file: str = "") -> str:
        """The output; empty if the command has changed nothing."""
        revision = self._stage.revision
        reply = self._terminals[self._person].make(Command(line, file))
        self.log += f"{self._person}$ trunkline {line}", reply.text.rstrip()
        self._counts[line.split()[0] if reply.outcome == "done" else "refused"] += 1
        if reply.outcome != "done" or self._stage.revision == revision:
            return ""
        self._revision = revision + 1
        return reply.text

    def _new_machine(self) -> str:
        number = len(self._ips)
        machine = f"m{self._seed}-{number}"
        self._ips[machine] = f"2001:db8:{self._seed % 9999 + 1}::{number}"
        return machine

    def _apply(self, sites: dict[str, str]) -> str:
        sites = sites | SPARE
        names = {machine: self._stage.name_at(self._ips[machine]) or machine for machine in sites}
        members = {site: [names[machine] for machine in sites if sites[machine] == site] for site in sites.values()}
        ttl = self._random.choice([15, 600])
        domain = {"name": NAME, "type": "AAAA", "policy": "proximity", "ttl": ttl, "enabled": True}
        pool = {"type": "IPv6", "policy": "round_robin"}
        sections = {
            "zones": [{"name": "example.com", "records": [{"name": "@", "type": "NS", "data": ["ns1.example.net."]}]}],
            "addresses": [{"name": names[name], "endpoint": self._ips[name], "server": name} for name in sites],
            "pools": [{**pool, "name": site, "site": site, "addresses": members[site]} for site in sorted(members)],
            "access_domains": [{**domain, "pools": sorted(members)}],
        }
        return self._do("apply --prune --yes", json.dumps(sections))

    def _new_order(self, tag: str | None, starts: float, ends: float, *, repeats: bool = False) -> Order:
        machine = self._random.choice(sorted(self._model.sites))
        site = self._model.sites[machine]
        scope = self._random.choice(["server", "server", "pool", "site", "site"])
        target = machine if scope == "server" else f"--{scope} {site}"
        reason = f"work-{len(self._orders):02}"
        self._orders.append(Order(scope, target, site, tag, self._person, reason, starts, ends, repeats))
        return self._orders[-1]

    def _machines(self, order: Order) -> set[str]:
        return {order.target} if order.scope == "server" else self._model.at(order.site)

    def _drain(self) -> None:
        tag = self._random.choice([None, self._person])
        option = self._random.choice(["", "--for 1h", "--wait --browser-cache 0s"])
        order = self._new_order(tag, 0, time.time() + 3600 if "--for" in option else math.inf)
        tagged = f"--tag {tag}" if tag else ""
        told = self._order(f"drain {order.target} --reason {order.reason} {option} {tagged}", order)
        assert told, self.log
        machines = self._machines(order)
        replaced = _lines_with("this replaces", told) + _lines_with("this ends", told)
        self._model = self._model.ended(machines, lambda old: old.reason in replaced).ordered(order, machines)
        if "--wait" in option:
            self._free = machines

    def _plan(self) -> None:
        now = time.time()
        order = self._new_order(None, now + 10_000, now + 25_000, repeats=self._options.random() < 0.3)
        option = "--repeat weekly --time-zone UTC" if order.repeats else ""
        told = self._order(f"drain {order.target} --reason {order.reason} --at 10000s --for 15000s {option}", order)
        assert told, self.log
        if "this replaces the maintenance" in told:
            self._model = self._model.ended(self._machines(order), lambda old: old.starts > now)
        self._model = self._model.ordered(order, self._machines(order))

    def _undrain(self) -> None:
        """The author of an order ends it. A command for a site is run twice."""
        if self._orders:
            order = self._random.choice(self._orders)
            self._end(order)
            if order.scope == "site":
                self._note_write()
                self._end(order)

    def _end(self, order: Order) -> None:
        self._person = order.by
        now = time.time()
        is_planned = order.starts > now
        tag = self._random.choice([None, order.tag])
        options = f"{f'--tag {tag}' if tag else ''} {'--planned' if is_planned else ''}"
        told = self._order(f"undrain {order.target} {options}")
        shown = _lines_with("ordered by", told)

        def is_meant(other: Order) -> bool:
            if is_planned != (other.starts > now):
                return False
            if tag:
                return other.tag == tag
            if is_planned:
                return order.scope != "site" or other.scope == "site" or other.by == order.by
            if order.scope == "site":
                return other.scope == "site" and (other.reason in shown or not shown)
            return other.scope != "site" or other.reason in shown

        if told:
            self._model = self._model.ended(self._machines(order), is_meant)

    def _add(self) -> None:
        machine = self._new_machine()
        site = self._random.choice(list(LINES))
        if told := self._do(f"server add {machine} {self._ips[machine]} --site {site}"):
            self._model = self._model.with_machines(self._model.sites | {machine: site}, told)

    def _retire(self) -> None:
        sites = dict(self._model.sites)
        drained = {machine for _, machine in self._model.out}
        machine = self._random.choice(sorted(drained or sites))
        if sites.pop(machine) not in sites.values():
            return
        if told := self._apply(sites) if self._random.random() < 0.5 else self._do(f"server remove {machine}"):
            self._model = self._model.with_machines(sites, told)

    def _replace(self) -> None:
        sites = dict(self._model.sites)
        sites[self._new_machine()] = sites.pop(self._random.choice(sorted(sites)))
        if told := self._apply(sites):
            self._model = self._model.with_machines(sites, told)

    def _set_ttl(self) -> None:
        self._do(f"set domain {NAME}/AAAA ttl={self._random.choice([15, 60, 600])}")

    def _undo(self) -> None:
        if self._writes:
            revision, before, after = self._random.choice(self._writes[-3:])
            if told := self._do(f"undo {revision} --yes"):
                self._model = self._model.undone(before, after, told)

    def _roll_back(self) -> None:
        if self._writes:
            revision, former, _ = self._random.choice(self._writes[-3:])
            if told := self._do(f"rollback {revision - 1} --yes"):
                self._model = self._model.with_machines(former.sites, told, self._model.last)

    def _pass_time(self) -> None:
        self.log.append("three hours pass")
        self._clocks.sleep(3 * 3600)


def _lines_with(words: str, output: str) -> str:
    return "\n".join(line for line in output.splitlines() if words in line)
