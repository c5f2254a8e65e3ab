"""Exchanges health check reports and lookups with one other node.

    agents, own checks ──► this node ◄──► the other node ◄──► further nodes

Each node passes on what is new to it, wherever that came from. So a report that reaches one node reaches all nodes that
have a path to it. Two nodes need only one direction in which a connection can be made.
"""

import asyncio
from collections.abc import Collection, Iterator
from contextlib import contextmanager

from trunkline.checks.agent_protocol import Reports
from trunkline.control.agents import accept_relayed
from trunkline.health.report_delay import pause_after_message
from trunkline.node.monitoring.health_checks import News
from trunkline.node.node import Node
from trunkline.replication.members import Members
from trunkline.replication.remote_node import RemoteNode
from trunkline.replication.report_queue import ReportQueue, current_reports
from trunkline.runtime.threads import is_set_within

REPORT_INTERVAL = 0.05
"""Minimum seconds between two messages with reports. Reports that arrive in between are sent together."""

STANDBY_INTERVAL = 0.25
"""Seconds between checks whether the other node still fetches the reports itself."""


class ReportExchange:
    """The two steps that exchange reports with the node `name`, which is empty until that node has sent its status.

    A step is repeated by its caller. It is called with True for its first run, and for the run after an error.
    """

    def __init__(self, node: Node, members: Members, other: RemoteNode, name: str = "") -> None:
        self.name = name
        self._node = node
        self._members = members
        self._other = other
        self._queue = ReportQueue()
        self._is_sending = False
        self._is_receiving = False

    @contextmanager
    def listening(self) -> Iterator[None]:
        """Collects the reports for `send` inside the context."""
        self._node.monitoring.checks.listeners.append(self._collect)
        try:
            yield
        finally:
            self._node.monitoring.checks.listeners.remove(self._collect)

    def _collect(self, news: Collection[News], sender: str, delay: float) -> None:
        if self._is_sending:
            self._queue.receiver = self.name
            self._queue.put(news, sender, delay)

    async def send(self, restarted: bool) -> None:
        """Sends the next reports, and all current reports if the other node may have missed some."""
        if restarted or not self._is_sending:
            self._is_sending = True
            self._queue.put_again(current_reports(self._node.monitoring.checks, self._node.monitoring.hosts))
        if not await is_set_within(self._queue.due, STANDBY_INTERVAL):
            return
        place = self._node.place
        messages = [message for message in self._queue.take(self._node.allowed, place) if message.place != self.name]
        if messages:
            await self._other.relay(place, messages)
        await self._pause_after(messages)

    async def _pause_after(self, messages: Collection[Reports]) -> None:
        troubled = sum(report.is_troubled for message in messages for report in message.reports)
        await asyncio.sleep(pause_after_message(REPORT_INTERVAL, len(self._node.monitoring.health.reports), troubled))

    async def receive(self, restarted: bool) -> None:
        """Fetches the next reports, and all current reports if this node may have missed some."""
        messages = await self._other.reports(self._node.place, anew=restarted or not self._is_receiving)
        self._is_receiving = True
        accept_relayed(self._node, messages, self.name)
        await self._pause_after(messages)

    async def send_unless_fetched(self, restarted: bool) -> None:
        """Like `send`, but only while the other node does not fetch the reports, because it cannot connect."""
        if self._members.is_fetching(self.name):
            self._is_sending = False
            await asyncio.sleep(STANDBY_INTERVAL)
        else:
            await self.send(restarted)

    async def receive_unless_sent(self, restarted: bool) -> None:
        """Like `receive`, but only while the other node, a replica that sends its reports itself, cannot connect."""
        if self._members.is_fetching(self.name):
            self._is_receiving = False
            await asyncio.sleep(STANDBY_INTERVAL)
        else:
            await self.receive(restarted)
