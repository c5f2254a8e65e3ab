"""Exchanges health check reports, the status of the nodes and the line table with another node.

    this node's reports ──► the other node ──► reports of all other locations ──► this node

All nodes compute verdicts from the same reports, so they get the same results. Reports of an unreachable node expire;
the remaining reports then decide.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from functools import partial

from trunkline.control.agents import accept_reports
from trunkline.control.line_table.jobs import use_table
from trunkline.errors import Conflict, TrunklineError, Unauthorized
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.members import Members
from trunkline.replication.primary import PrimaryNode
from trunkline.replication.report_queue import ReportQueue
from trunkline.replication.same_name import NAME_TAKEN, can_connect
from trunkline.results.nodes import Member, NodeRole
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error

GAP = 0.05
"""Seconds between two messages with reports. Reports that arrive in between are sent together."""

STATUS_GAP = 0.1
"""The same for messages with the status, which changes with each write."""

RETRY_DELAY = 1.0
"""Seconds between attempts while the primary cannot be reached."""

MAX_GAP = 1.0
"""The longest time in seconds between two status messages while one of the nodes is behind."""

HEARTBEAT = 5.0
"""Seconds between two status messages while nothing changes."""


DELAY = 0.2
"""Seconds within which those for several zones are passed on together."""

KEPT = 100
"""Zones of which the last NOTIFY is sent."""


class Exchange:
    """The loops that exchange everything except documents with one other node."""

    def __init__(self, node: Node, members: Members, primary: PrimaryNode, *, sends: bool = True) -> None:
        """`sends`: this node sends its reports, because the other one does not fetch them."""
        self._node = node
        self._members = members
        self._primary = primary
        self._sends = sends
        self._queue = ReportQueue(of=(node.place,))
        self._gap = GAP
        self._failing: set[str] = set()

    async def run(self) -> None:
        """Until cancelled."""
        sending = [self._send_reports] if self._sends else []
        listeners = [self._queue.put] if self._sends else []
        self._node.report_listeners.extend(listeners)
        try:
            async with asyncio.TaskGroup() as group:
                for step in (self._send_status, self._receive_reports, *sending):
                    group.create_task(self._repeat(step))
        finally:
            for one in listeners:
                self._node.report_listeners.remove(one)

    async def _repeat(self, step: Callable[[bool], Awaitable[None]]) -> None:
        """Repeats a step. Its argument is True at the start and after an error. Only the first of several errors is
        logged."""
        restarted = True
        while True:
            try:
                await step(restarted)
                restarted = False
                self._failing.discard(step.__name__)
            except TrunklineError as error:
                if not self._failing:
                    log.info(f"nothing is exchanged with {self._primary.name}: {self._explained(error)}")
                restarted = True
                self._failing.add(step.__name__)
                await asyncio.sleep(RETRY_DELAY)

    def _explained(self, error: TrunklineError) -> str:
        """Equal nodes know each other's tokens from the documents that they share. The store of a replica
        says what to do about its token."""
        if not isinstance(error, Unauthorized):
            return str(error)
        is_equal = self._members.role is NodeRole.EQUAL
        remedy = " yet; if that lasts, start both with the same --store" if is_equal else ""
        return f"it does not know the token of this node{remedy}"

    async def _send_status(self, restarted: bool) -> None:
        changes = self._node.changes
        other, *more = await self._send_own_status()
        self._members.note(other, more)
        await self._share_table(other.table_since)
        is_settled = not self._members.lagging(self._node.config.revision)
        is_changed = await self._node.wait_for_change(changes, HEARTBEAT if is_settled else self._gap)
        self._gap = GAP if is_settled or is_changed else min(1.2 * self._gap, MAX_GAP)
        await asyncio.sleep(STATUS_GAP)

    async def _send_own_status(self) -> tuple[Member, ...]:
        """See PrimaryNode.note. The primary, to which a replica also sends its reports, refuses one that has its name.
        People would not notice that."""
        problems = self._node.problems
        is_replica = self._members.role is NodeRole.REPLICA and self._sends
        this = self._members.this()
        try:
            found = await self._primary.note(this)
        except Conflict:
            if is_replica:
                problems.report(NAME_TAKEN, Reason(NAME_TAKEN, name=self._node.place, url=self._primary.url))
            raise
        self._members.note_sent(this.revision)
        if is_replica:
            problems.clear(NAME_TAKEN)
        return found

    async def _share_table(self, since: float) -> None:
        """Makes both nodes use the line table that was selected last. `since` is when the other node's was."""
        here_since = self._node.line_tables.chosen_since
        if since > here_since:
            await take_shared_table(self._node, *await self._primary.line_table(), self._primary.name)
        elif self._sends and since < here_since:
            await self._primary.send_line_table(*await read_shared_table(self._node))

    async def _send_reports(self, restarted: bool) -> None:
        if restarted:
            self._queue.put([report for reports in self._node.health.reports.values() for report in reports.values()])
        await self._queue.due.wait()
        for reports in self._queue.take(self._node.applied):
            await self._primary.report(reports)
        await asyncio.sleep(GAP)

    async def _receive_reports(self, restarted: bool) -> None:
        for reports in await self._primary.reports(self._node.place, anew=restarted):
            accept_reports(self._node, reports, pass_on=False)
        await asyncio.sleep(GAP)


class Exchanges:
    """Runs one Exchange for each other node that this one can connect to. `url` is the URL of this node. `connect`
    creates a client for the node at a URL. The nodes that are `left_out`, by name, are connected in another way."""

    def __init__(
        self,
        node: Node,
        members: Members,
        url: str,
        connect: Callable[[str], PrimaryNode],
        left_out: Callable[[], frozenset[str]] = frozenset,
    ) -> None:
        self._node = node
        self._members = members
        self._url = url
        self._connect = connect
        self._left_out = left_out

    async def run(self) -> None:
        """Until cancelled."""
        running: dict[tuple[str, str], asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as group:
            while True:
                changes = self._node.changes
                others = self._others()
                for gone in running.keys() - others.items():
                    running.pop(gone).cancel()
                for name, url in others.items() - running.keys():
                    is_one_way = not can_connect(url, self._url)
                    exchange = Exchange(self._node, self._members, self._connect(url), sends=is_one_way)
                    loop = partial(restart_on_error, exchange.run, f"exchange with {name}")
                    running[name, url] = group.create_task(loop())
                await self._node.wait_for_change(changes, HEARTBEAT)

    def _others(self) -> Mapping[str, str]:
        """The URL of each other node that this one can connect to."""
        left_out = self._left_out() | {self._node.place}
        others = {name: one.url for name, one in self._node.config.nodes.items() if name not in left_out}
        return {name: url for name, url in others.items() if can_connect(self._url, url)}


async def read_shared_table(node: Node) -> tuple[bytes, float]:
    """The last selected table as an archive (empty for the embedded table), and the time when it was selected."""
    since = node.line_tables.chosen_since  # read first: if the table is replaced meanwhile, it is sent again
    return await asyncio.to_thread(node.line_tables.export_chosen), since


async def take_shared_table(node: Node, archive: bytes, since: float, origin: str) -> None:
    """Uses the line table of another node, unless this node's table was selected later."""
    with node.line_tables.locked():
        if since <= node.line_tables.chosen_since:
            return
        loaded = await asyncio.to_thread(node.line_tables.add, archive)
        is_used = await use_table(node, loaded, since)
    log.info(f"{'using' if is_used else 'waiting with'} the line table of {origin}: {loaded.table.version}")


class NotifiedZones:
    """Passes NOTIFY messages on, with the status of nodes, to the one that transfers secondary zones for all others.

    `compare` is called with each zone for which this or another node got a NOTIFY.
    """

    def __init__(self, node: Node, members: Members, compare: Callable[[str], None]) -> None:
        self._node = node
        self._members = members
        self._compare = compare
        self._handled: dict[tuple[str, str], float] = {}
        self._sending: asyncio.TimerHandle | None = None
        members.listeners.append(self._take)

    def notify(self, zone: str) -> None:
        """A primary server sent a NOTIFY to this node."""
        if self._members.is_alerting():
            self._compare(zone)
            return
        known = self._members.notified
        known.pop(zone, None)
        known[zone] = time.time()
        if len(known) > KEPT:
            del known[next(iter(known))]
        if self._sending is None:
            self._sending = asyncio.get_running_loop().call_later(DELAY, self._send)

    def _send(self) -> None:
        self._sending = None
        self._node.send_status()

    def _take(self) -> None:
        """Another node has sent its status."""
        if self._members.is_alerting():
            received = {(one.name, zone): at for one in self._members.others() for zone, at in one.notified.items()}
            for (name, zone), at in received.items():
                if self._handled.get((name, zone)) != at:
                    self._compare(zone)
            self._handled = received
