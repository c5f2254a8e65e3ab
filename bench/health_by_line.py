"""10,000 access domains and 20 lines: the time from the reports of a failure to the new answers in the engine.

A server fails for the location on its own line, with `by_line`. That is compared with the same server failing for all
locations, without it. It fails if an answer is wrong.
"""

from __future__ import annotations

import asyncio
import statistics
import time
from collections.abc import Iterator

import dns.message
from node import print_row

from trunkline.control.diagnostics.explain import client_query, read_response
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.engine import Engine
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.lines.embedded import with_provinces
from trunkline.node.publisher import Publisher
from trunkline.probes.assignment import expected_of
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

DOMAINS = 10_000
ROUNDS = 15
PROVINCES = ("guangdong", "jiangsu", "zhejiang", "shandong", "henan", "sichuan", "hubei")
LINES = [f"cn_{carrier}_{province}" for province in PROVINCES for carrier in ("telecom", "unicom", "mobile")][:20]
FAILING = 3
"""The number of the line, and of its server."""


def documents(settings: int, *, by_line: bool) -> Iterator[Document]:
    """All names use the same 20 servers; their TTLs give so many different settings."""

    def make(section: str, **fields: object) -> Document:
        return SECTIONS[section].model_validate(fields)

    yield make("settings", by_line=by_line)
    yield make("zones", name="example.com", records=[{"type": "NS", "data": "ns1.example.net."}])
    yield make("monitors", name="web", protocol="tcp", port=80)
    for number, line in enumerate(LINES):
        yield make("places", name=line, lines=[line])
        yield make("addresses", name=line, endpoint=f"192.0.2.{number + 1}", monitors=["web"])
        yield make("pools", name=line, addresses=[line])
    pools = [{"pool": line, "lines": [line, "default"]} for line in LINES]
    for number in range(DOMAINS):
        fields = {"enabled": True, "policy": "source_nearest", "pools": pools, "ttl": 1 + number % settings}
        yield make("access_domains", name=f"n{number}.example.com", **fields)


class Setup:
    """The parts of a node between reports and answers."""

    def __init__(self, settings: int, *, by_line: bool) -> None:
        self.config = Config.of(documents(settings, by_line=by_line))
        self.health = HealthState()
        self.publisher = Publisher(Engine(), TABLE)
        self.places = [LINES[FAILING]] if by_line else LINES
        self.health.expect(expected_of(self.config, "here"), 0)
        self.health.add_reports((report(address, location, TaskState.OK) for address in LINES for location in LINES), 0)

    async def change(self, state: TaskState) -> float:
        """Seconds from the report that changes the verdict to the new answers."""
        for location in self.places:
            began = time.perf_counter()
            if changed := self.health.add_reports([report(LINES[FAILING], location, state)], 0):
                await self.publisher.publish_health(self.health.verdicts, changed)
                took = time.perf_counter() - began
        reply = self.publisher.engine.answer(client_query("n7.example.com", "A", CLIENT).to_wire(), CLIENT, tcp=True)
        answer = read_response("n7.example.com", dns.message.from_wire(reply or b"")).answer
        server = FAILING + 1 if state is TaskState.OK else 1
        if answer != (f"192.0.2.{server}",):
            raise SystemExit(f"wrong answer: {answer}")
        return took


def report(address: str, location: str, state: TaskState) -> Report:
    """The result of a check."""
    reason = Reason("connected", milliseconds=1) if state is TaskState.OK else Reason("no_answer", seconds=1)
    return Report(Task(address, "web", 80), location, state, reason, 0, 1)


async def main() -> None:
    """Prints the medians of interleaved rounds, each a failure and a recovery."""
    for settings in (1, 100):
        setups = Setup(settings, by_line=True), Setup(settings, by_line=False)
        for setup in setups:
            await setup.publisher.publish_documents(setup.config, setup.health.verdicts, replace_all=True)
        rounds = [
            [await setup.change(TaskState.ALERT) + await setup.change(TaskState.OK) for setup in setups]
            for _ in range(ROUNDS)
        ]
        by_line, for_all = (1000 * statistics.median(times) / 2 for times in zip(*rounds, strict=True))
        figure = f"{by_line:.0f} ms on one line, {for_all:.0f} ms for all: {by_line / for_all:.2f}"
        print_row(f"a failure, {settings} different settings", figure)


if __name__ == "__main__":
    TABLE = with_provinces()
    CLIENT = TABLE.representatives()[LINES[FAILING]]
    asyncio.run(main())
