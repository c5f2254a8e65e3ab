"""The node of `tests.previews.stage`, for the command line. It runs only during the calls of this stage."""

import asyncio
from collections.abc import Iterator
from contextlib import AsyncExitStack, contextmanager
from pathlib import Path

import httpx

from tests.previews import stage
from tests.previews.resolver import SUBNETS, line_table
from tests.previews.scene import Answer, Question
from tests.previews.servers.model import Part
from tests.support.waiting import wait_until

TYPES = {4: "A", 6: "AAAA"}


class Stage(stage.Stage):
    runner: asyncio.Runner

    @property
    def revision(self) -> int:
        return self._node.stored.revision

    def send(self, request: httpx.Request) -> httpx.Response:
        return self.runner.run(self._client.send(request))

    def token_of(self, name: str, *, in_team: bool = True) -> str:
        body = {"name": name, "role": "operator", "teams": [name] if in_team else []}
        return self.runner.run(super().send("POST /tokens", body)).raise_for_status().json()["secret"]

    def settle(self) -> None:
        self.runner.run(wait_until(lambda: self._node.answering is self._node.stored))

    def finish_loops(self, *woken: str) -> None:
        for loop in self._is_busy:
            if loop.name in woken:
                loop.due.set()
        self.runner.run(wait_until(self._is_settled))

    def answers(self, questions: list[Question]) -> list[Answer]:
        return list(self._resolver.answers(set(), questions).values())

    def name_at(self, ip: str) -> str | None:
        return next((address.name for address in self._node.stored.addresses.values() if address.endpoint == ip), None)

    def orders(self) -> set[tuple[tuple[str, object], str]]:
        """The reason of each drain and plan, after its address and the start of the plan's next occurrence."""
        config = self._node.stored
        drains = {((name, None), drain.reason) for name, stored in config.overrides.items() for drain in stored.drains}
        return drains | {((name, plan.upcoming), plan.reason) for name, plan in config.maintenance.items()}

    def shares(self, name: str, version: int, line: str, draws: int) -> dict[str, float]:
        return self._resolver.shares(Question(f"{name}.example.com", TYPES[version], line), draws)

    def address_of(self, part: Part) -> str:
        """The name that an operator would look up."""
        config = self._node.stored
        addresses = config.addresses_of([config.access_domains[f"{part.owner}.example.com/{TYPES[part.version]}"]])
        return next((address.name for address in addresses if address.server == part.server), f"missing {part.server}")


@contextmanager
def running_stage(folder: Path) -> Iterator[Stage]:
    starting = stage.running_stage(folder, Stage, table=lambda: line_table(SUBNETS))
    with asyncio.Runner() as runner:
        stack = AsyncExitStack()
        try:
            running = runner.run(stack.enter_async_context(starting))
            running.runner = runner
            yield running
        finally:
            runner.run(stack.aclose())
