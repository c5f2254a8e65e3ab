"""One story: an admin and a team give random commands for the servers of a new node, and undo some of them."""

from collections import Counter
from collections.abc import Iterator
from copy import deepcopy
from itertools import product
from pathlib import Path
from random import Random
from typing import NamedTuple

from tests.previews.pages.terminal import Command, Request, Terminal
from tests.previews.servers.commands import TEAM, Operator, Step
from tests.previews.servers.model import Model
from tests.previews.servers.sites import SiteOperator
from tests.previews.servers.stage import running_stage

DRAWS = 2000
TOLERANCE = 0.08
"""Seven standard deviations of a share in that many answers."""

UNDONE_WRITES = 4
"""An undo takes back one of this many last writes. Older ones mostly conflict with later writes."""


class Write(NamedTuple):
    revision: int
    before: Model
    after: Model


class Story:
    """It ends at the first of its `failures`, because the model no longer describes the node then."""

    def __init__(self, seed: int) -> None:
        self.failures: list[str] = []
        self.counts: Counter[str] = Counter()
        self._seed = seed
        self._random = Random(seed)
        self._steps: list[str] = []
        self._writes: list[Write] = []

    def play(self, folder: Path, changes: int) -> None:
        with running_stage(folder) as self._stage:
            operator_type = Operator if self._seed % 2 else SiteOperator
            self._operator = operator_type(self._random, self._stage)
            self._admin = Terminal(self._stage, folder)
            for change in self._operator.first_changes():
                self._admin.output_of(change)
            self._team = Terminal(self._stage, folder, self._stage.token_of(TEAM))
            while self.counts["commands"] < changes and not self.failures:
                is_undo = self._writes and self._random.random() < 0.15
                if complaints := [*(self._undo() if is_undo else self._command())]:
                    title = f"make previews SERVERS=1 SEED={self._seed} CHANGES={self.counts['commands']}"
                    self.failures.append("\n  ".join([title, *self._steps[-12:], *complaints[:3]]))

    def _command(self) -> Iterator[str]:
        before = deepcopy(self._operator.model)
        revision = self._stage.revision
        kind, step = self._operator.draw()
        if step is None:
            return
        if not self._make(kind, step):
            self._operator.model = before
            if not step.may_be_refused:
                yield f"refused: {self._reply.text}"
        elif self._stage.revision > revision and kind != "add_name":
            self._writes.append(Write(self._stage.revision, before, deepcopy(self._operator.model)))
        yield from self._wrong_answers(before if kind == "share" else self._operator.model)

    def _undo(self) -> Iterator[str]:
        """An undo may leave names out if it says which. The operator then takes it back."""
        write = self._random.choice(self._writes[-UNDONE_WRITES:])
        self._writes.remove(write)
        is_last = write.revision == self._stage.revision
        if self._make("undo", Step(Request("POST", f"/undo?revision={write.revision}"))):
            undone = deepcopy(self._operator.model)
            undone.undo(write.before, write.after)
            if "server_differs" in self._reply.warnings and not is_last:
                self.counts["undo that names what it leaves"] += 1
                yield from self._wrong_answers(undone, excused=self._reply.text)
                self._admin.output_of(Command(f"undo {self._stage.revision}"))
                self._steps.append(f"{self._stage.revision}: taken back, because {self._reply.text}")
            else:
                self._operator.model = write.before if is_last else undone
        elif is_last or ("undrain" in self._reply.text and write.before.owners == write.after.owners):
            yield f"refused: {self._reply.text}"
        yield from self._wrong_answers(self._operator.model)

    def _make(self, kind: str, step: Step) -> bool:
        self._reply = (self._team if step.is_by_team else self._admin).make(step.change)
        is_done = self._reply.outcome == "done"
        author = " by the team" if step.is_by_team else ""
        self.counts.update(["commands", f"{kind}{author}" if is_done else f"refused {kind}{author}"])
        self._steps.append(f"{self._stage.revision if is_done else 'refused'}{author}: {step.change}")
        return is_done

    def _wrong_answers(self, model: Model, excused: str = "") -> Iterator[str]:
        self._stage.settle()
        names = (name for name in model.owners if f"{name}.example.com" not in excused)
        for name, version, line in product(names, self._operator.versions, model.lines):
            if version == 6 and model.gets_only_ipv4(name, line):
                if found := self._stage.shares(name, version, line, DRAWS // 40):
                    yield f"{name} on {line} answers {found}, although its server has no IPv6"
            elif expected := model.shares(name, version, line):
                found = self._stage.shares(name, version, line, DRAWS if len(expected) > 1 else DRAWS // 40)
                if found.keys() - expected or any(_is_off(found.get(ip, 0), expected[ip]) for ip in expected):
                    yield f"{name} on {line} answers {found}, and not {expected}"


def _is_off(found: float, expected: float) -> bool:
    return abs(found - expected) > TOLERANCE
