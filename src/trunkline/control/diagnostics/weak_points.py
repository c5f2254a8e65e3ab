"""Runs a search for weak points on a node without delaying its other work."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection
from dataclasses import replace
from weakref import WeakKeyDictionary

from trunkline.control.present import read_present
from trunkline.documents.node_documents import LeftAddresses
from trunkline.errors import NotReady
from trunkline.health.health_state import HealthState
from trunkline.health.verdict import Verdict
from trunkline.impact.present import Present
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES
from trunkline.impact.weak_points.report import report
from trunkline.impact.weak_points.search import Search, take_steps
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.results.weak_points import DEFAULT_ROWS, FAILURE_KINDS, FailureKind, WeakPoints
from trunkline.runtime.threads import is_set_within
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs

SEARCH_TIMEOUT = 60.0
"""Seconds after which a search ends with what it has found. A search also waits this long for an earlier one."""

SLICE_SECONDS = 0.02
"""How long the search computes before it checks whether it must pause or end."""

MAX_PAUSE = 2.0
"""The most seconds that the search pauses at a time while the node publishes answers."""

_turns: WeakKeyDictionary[Node, asyncio.Lock] = WeakKeyDictionary()
"""For each node, the lock that lets only one search run at a time."""


async def _never() -> bool:
    return False


async def find_weak_points(
    node: Node,
    kinds: Collection[FailureKind] = FAILURE_KINDS,
    *,
    pairs: bool = False,
    rows_of_sort: int = DEFAULT_ROWS,
    is_abandoned: Callable[[], Awaitable[bool]] = _never,
    seconds: float = SEARCH_TIMEOUT,
    ignores_health: bool = False,
) -> WeakPoints:
    """Tries every failure of these kinds with the current documents and health. A node runs one search at a time.

    With `ignores_health`, it starts as if no check and no page failed.
    The search ends early after `seconds`, or when `is_abandoned` says that the result is no longer wanted.
    Raises DocumentError if there are too many pairs. Raises NotReady if the node does not answer queries yet, or if
    other searches keep it busy.
    """
    turn = _turns.setdefault(node, asyncio.Lock())
    try:
        async with asyncio.timeout(SEARCH_TIMEOUT):
            await turn.acquire()
    except TimeoutError:
        raise NotReady(Reason("search_busy")) from None
    try:
        search = await _new_search(node, ignores_health=ignores_health)
        steps = search.steps(search.config.access_domains, kinds, pairs=pairs)
        deadline = time.monotonic() + seconds
        is_complete = False
        while not is_complete and time.monotonic() < deadline and not await is_abandoned():
            await is_set_within(node.answers.publishing.idle, MAX_PAUSE)
            is_complete = await asyncio.to_thread(take_steps, steps, SLICE_SECONDS, time.monotonic)
        return await asyncio.to_thread(report, search, rows_of_sort, is_complete=is_complete)
    finally:
        turn.release()


async def _new_search(node: Node, *, ignores_health: bool) -> Search:
    present = await read_present(node)
    if ignores_health:
        present = await asyncio.to_thread(_without_failures, present)
    if present.state.held:  # `simulate` includes what the brake holds, too
        released = await asyncio.to_thread(advance, present.state, Inputs(), release=True)
        present = replace(present, state=released.state)
    return Search(present)


def _without_failures(present: Present) -> Present:
    """An address without verdicts counts as up."""
    present = _without_page_failures(present)
    failing = {task.address for task, verdict in present.health.verdicts.items() if _has_failure(verdict)}
    changed = failing & present.state.config.addresses.keys()
    if not changed:
        return present
    repaired = advance(present.state, Inputs(changed=changed | present.state.awaiting_brake), release=True)
    return replace(present, state=repaired.state, health=HealthState())


def _without_page_failures(present: Present) -> Present:
    state = present.state
    config = state.config
    if emptied := [LeftAddresses(name=key) for key, record in config.left_addresses.items() if record.addresses]:
        state = advance(state, Inputs(config=config.changed(emptied, (), config.revision))).state
    return replace(present, state=state, lost_pages=NO_LOST_PAGES)


def _has_failure(verdict: Verdict) -> bool:
    return verdict.state is TaskState.ALERT or bool(verdict.lines)
