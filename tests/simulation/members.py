"""Nodes and agents as the product makes them, with links in memory in place of HTTP."""

import asyncio
from functools import partial

from tests.simulation.configuration import line_table
from tests.simulation.installation import REFERENCE
from trunkline.agents import agent, node_link
from trunkline.checks.agent_protocol import Reports
from trunkline.checks.prober import NetworkProber
from trunkline.checks.scheduler import MAX_CONCURRENT_CHECKS
from trunkline.control import agents
from trunkline.line_tables.tables import LineTables
from trunkline.node.cluster import Alone
from trunkline.node.loops.blind_spots import BlindSpotWatch
from trunkline.node.loops.check_problems import CheckProblems
from trunkline.node.monitoring.reference_nodes import ReferenceNodes
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.replication import remote_node
from trunkline.replication.exchange import Exchanges
from trunkline.replication.members import Members
from trunkline.replication.unwritten_messages import changes_to_send, meet, take_changes
from trunkline.results.nodes import NodeRole
from trunkline.runtime.destinations import DEFAULT
from trunkline.runtime.threads import is_set_within

WATCH_INTERVAL = 5.0
"""Seconds between two searches for problems. A real node searches each second, which would slow down every story."""


async def for_ever(*arguments):
    await asyncio.get_running_loop().create_future()


class HealthNode(Node):
    """A node without the loops and samplers that have nothing to do with health."""

    def _all_loops(self):
        self.traffic.recorder.run = self.traffic.recorder.run_meter = for_ever
        loops = [loop for loop in super()._all_loops() if isinstance(loop, BlindSpotWatch | CheckProblems)]
        for loop in loops:
            loop.interval = WATCH_INTERVAL
        return loops


class Equals(Alone):
    """Nodes that share a store. One of them sends the alerts."""

    def __init__(self, members, meet_others):
        self.meet_others = meet_others
        self.is_responsible = members.is_alerting


def _prober(location, addresses):
    return NetworkProber([(addresses.of[REFERENCE], None)] if location.references else [])


async def run_node(location, store, engine, folder, network, addresses):
    """Sets `node` and `members` of the running process, for the requests to it."""
    process = asyncio.get_running_loop()
    prober = _prober(location, addresses)
    tables = LineTables(folder / "lines", line_table)
    parts = store.open, engine, tables, prober, folder / "snapshot.bin", Network(DEFAULT), location.name
    node = process.node = HealthNode(*parts, resolve=network.resolve)
    reference_nodes = ReferenceNodes(location.name)
    prober.reach.node_urls = lambda: reference_nodes.urls(node.allowed)
    members = process.members = Members(node, f"{location.name} {process.time()}")
    members.role = NodeRole.EQUAL
    members.url = addresses.url_of(location.name)
    link_to = partial(LinkToNode, network, addresses)
    node.join(Equals(members, lambda: meet(members, map(link_to, members.urls.values()))))
    exchanges = Exchanges(node, members, members.url, link_to)
    async with asyncio.TaskGroup() as group:
        group.create_task(node.run())
        group.create_task(exchanges.run())
        while not node.storage.documents.has_documents or len(node.stored.nodes) > 1:
            await asyncio.sleep(WATCH_INTERVAL)
            if members.is_alerting():
                node.alerting.reporter.alerts.release(members.last_alert())


async def run_agent(location, nodes, network, addresses):
    prober = _prober(location, addresses)

    def link_to(node):
        client = AgentClient(network, node.name)
        return node_link.NodeLink(location.name, client, client, addresses.url_of(node.name))

    max_checks = location.max_checks or MAX_CONCURRENT_CHECKS
    running = agent.Agent(location.name, list(map(link_to, nodes)), prober, max_checks, network.resolve)
    prober.reach.node_urls = running.node_urls
    await running.run()


class AgentClient:
    """The two routes of `api.agents`. The agent's thread is replaced with a task, so the methods are coroutines."""

    def __init__(self, network, node):
        self._request = partial(network.request, node)

    async def assignments(self, location, *, known="", wait=0.0):
        async def handle(process):
            node = process.node
            deadline = process.time() + wait
            while True:
                agents.note_contact(node, location)
                has_changed = agents.assignments_watch(node)
                assignments = agents.assignments_for(node, location)
                etag = assignments.model_dump_json()
                if etag != known:
                    return agents.with_reports(node, assignments).model_dump(mode="json"), etag
                if not await node.change_feed.until(has_changed, max(0.0, deadline - process.time())):
                    return None

        return await self._request(handle, node_link.LONG_POLL_TIMEOUT + node_link.REQUEST_TIMEOUT)

    async def report(self, location, reports, lookups):
        message = Reports.model_validate({"place": location, "reports": reports, "lookups": lookups})

        async def handle(process):
            agents.accept_reports(process.node, message)

        await self._request(handle, node_link.REQUEST_TIMEOUT)


class LinkToNode:
    """The routes of `api.replication` that carry reports and the status of nodes."""

    def __init__(self, network, addresses, url):
        self.url = url
        self.name = addresses.machines[url.removeprefix("https://").partition(":")[0]]
        self._request = partial(network.request, self.name)

    demand_news = for_ever

    async def note(self, status):
        async def handle(process):
            statuses = process.members.this(), *sorted(process.members.others(), key=lambda member: member.name)
            process.members.note(status)
            return statuses

        return await self._request(handle, remote_node.TIMEOUT)

    async def exchange_unwritten(self, changes, after):
        async def handle(process):
            await take_changes(process.node, changes)
            return await changes_to_send(process.node, after)

        return await self._request(handle, remote_node.TIMEOUT)

    async def reports(self, name, *, anew):
        async def handle(process):
            queue = process.members.queue_for(name)
            if anew:
                process.members.requeue(name)
            if not queue.due.is_set():
                await is_set_within(queue.due, remote_node.LONG_POLL_SECONDS)
            return queue.take(process.node.allowed, process.node.place)

        return await self._request(handle, 2 * remote_node.LONG_POLL_SECONDS)

    async def relay(self, name, messages):
        async def handle(process):
            agents.accept_relayed(process.node, messages, name)

        await self._request(handle, 2 * remote_node.LONG_POLL_SECONDS)
