"""A node with locations on three carriers, servers that they all reach, and scripted queries."""

import shlex
import time
from collections.abc import AsyncIterator, Iterable, Mapping
from contextlib import asynccontextmanager
from itertools import count
from pathlib import Path
from typing import Any

from tests.support import given
from tests.support.in_process_node import NodeHarness
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.address_status import tasks_of
from trunkline.health.observation import Report
from trunkline.impact.load.counted import Counted
from trunkline.node.node import Node
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.results.diagnostics import Simulation

CARRIERS = ("mobile", "telecom", "unicom")

COMMON: list[Document] = [
    given.zone(),
    Settings(by_line=True),
    *(Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS),
    given.monitor("web", port=80, places=CARRIERS),
    given.monitor("north", port=81, places=["telecom", "unicom"]),
]

_numbers = count(1)


def server(name: str, **fields: Any) -> Document:
    """An address with an endpoint of its own. By default all carriers check it."""
    third, fourth = divmod(next(_numbers), 256)
    return given.address(name, f"127.9.{third}.{fourth}", **{"monitors": ["web"], **fields})


def name_with(label: str, *pools: Iterable[str], **fields: Any) -> list[Document]:
    """The access domain LABEL.example.com with a sequence of pools of its own, which have these addresses."""
    own_pools = [given.pool(f"{label}-{number}", addresses) for number, addresses in enumerate(pools, start=1)]
    names = [pool.name for pool in own_pools]
    return [*own_pools, given.domain(f"{label}.example.com", names, **{"policy": "sequence", **fields})]


@asynccontextmanager
async def running(
    folder: Path, documents: Iterable[Document], rates: Mapping[str, Mapping[str, int]] | None = None
) -> AsyncIterator[NodeHarness]:
    """`rates` has the queries per second for each label of a name, by line."""
    harness = NodeHarness(folder)
    await harness.put(*{(document.kind, document.key): document for document in (*COMMON, *documents)}.values())
    counts = {
        (f"{label}.example.com/A", tuple(by_line)): [60 * rate for rate in by_line.values()]
        for label, by_line in (rates or {}).items()
    }
    counted = Counted(60.0, counts, 0)
    harness.node.traffic.recorder.meter.read = lambda: counted
    async with harness.running():
        await harness.first_checks()
        config = harness.node.stored
        now = time.time()
        harness.node.monitoring.checks.take(
            Report(task, location, TaskState.OK, text("seen"), now, now + 600)
            for address in config.addresses.values()
            for task in tasks_of(address, config)
            for location in config.monitors[task.monitor].places
        )
        yield harness


async def replay(node: Node, command: str) -> Simulation:
    """The result of a `trunkline simulate` command."""
    _trunkline, _simulate, *words = shlex.split(command)
    values: dict[str, list[str]] = {"--address": [], "--pool": [], "--cut": []}
    for option, value in zip(words[::2], words[1::2], strict=True):
        values[option].append(value)
    return await simulate(node, Failing(addresses=values["--address"], pools=values["--pool"], cuts=values["--cut"]))
