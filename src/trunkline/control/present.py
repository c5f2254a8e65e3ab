"""Reads the value from which all previews start."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import replace

from trunkline.impact.load.learned import learned_capacities
from trunkline.impact.present import Present
from trunkline.node.node import Node


def present_without_queries(node: Node) -> Present:
    """The answers and health checks of a node now. Raises NotReady before the first publication."""
    return Present(
        state=node.published,
        health=node.monitoring.health.copy(),
        location=node.place,
        now=time.time(),
        monotonic=time.monotonic(),
        waiting=node.stored if node.storage.staged.waits else None,
        lost_pages=node.lost_pages,
    )


async def read_present(node: Node) -> Present:
    """The answers, health checks and counted queries of a node now. Raises NotReady before the first publication."""
    return await asyncio.to_thread(present_reader(node))


def present_reader(node: Node) -> Callable[[], Present]:
    """`read_present` in two parts: call this in the event loop, and its result in a thread."""
    present = present_without_queries(node)
    utilisation = node.watches.stated_loads.utilisation

    def read() -> Present:
        counted = node.traffic.queries.read()
        return replace(present, counted=counted, learned=learned_capacities(present.state, counted, utilisation))

    return read


async def with_learned_capacities(present: Present, node: Node) -> Present:
    """Adds the capacities that follow from the counted queries."""
    utilisation = node.watches.stated_loads.utilisation
    learned = await asyncio.to_thread(learned_capacities, present.state, present.counted, utilisation)
    return replace(present, learned=learned)
