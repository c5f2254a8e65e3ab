"""Random stories of a non-preemptive list, with restarts. `make simulation ACTIVE_MEMBERS=1` plays only these.

Answers leave the active member only when it is down and another is up, and nodes in contact have the same one. With
manual_failback, no node ever moves to an earlier member.
"""

import argparse
import asyncio
import random
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from itertools import combinations, pairwise
from unittest.mock import AsyncMock, patch

from tests.simulation import configuration
from tests.simulation.installation import Installation, beside, on, server_of
from tests.simulation.members import HealthNode, run_node
from tests.simulation.play import play
from tests.simulation.story import Story, loses_power, loses_uplink, site_loses_power, stops
from tests.support import given
from tests.support.in_process_node import FragileStore
from trunkline.documents.active_members import moved_to
from trunkline.documents.node_documents import ActiveMember
from trunkline.errors import Conflict, StoreNotWritable, TrunklineError, Unreachable
from trunkline.node.loops.active_members import ActiveMembers, SplitMembers
from trunkline.node.node import Node
from trunkline.node.storage.unwritten_changes import SHARED_KINDS
from trunkline.store.contract import Edit

MISTAKES = {
    "fallback": {
        "trunkline.steering.fallback.active_member": lambda owner, config: None,
        "trunkline.steering.fallback.is_non_preemptive": lambda owner: False,
    },
    "memory": {
        "trunkline.node.storage.unwritten_changes.SHARED_KINDS": SHARED_KINDS - {ActiveMember.kind},
        "trunkline.node.storage.unwritten_changes.UnwrittenChange.is_failover": False,
        "trunkline.replication.unwritten_messages._stored_failovers": AsyncMock(return_value=[]),
    },
    "reunion": {"trunkline.node.storage.unwritten_changes.lead_of": lambda document, other: 0},
}
"""The fallback ignores the active member; a failover without the store is only in the memory of one node; with
manual_failback, the stored or the latest failover counts, even if another has come further."""

PRIMARY, STANDBY = server_of("mobile"), server_of("telecom")
NODES = beside("mobile", "ns1", references="working"), beside("telecom", "ns2", references="working")
TWO_SITES = Installation(NODES, carriers=("mobile", "telecom"))
THREE_SITES = Installation((*NODES, on("unicom", "ns3", references="working")))

SETTLING = 45.0
"""Seconds in which the checks see a change, and the nodes connect again."""

LONG_POLL = 5.0

MANUAL = "manual_failback"

SPLIT = "active_members_differed"


class LostStore(FragileStore):
    """Has only what the operator has written."""

    async def write(self, *edits, by, **account):
        if by != "the operator":
            await self.catch_up()
        return await super().write(*edits, by=by, **account)

    async def catch_up(self):
        raise StoreNotWritable("the primary is down")


class PrimaryStore(FragileStore):
    """The store of ns1, which makes all writes. At the other nodes it is a copy, and passes writes on to ns1."""

    network = None
    is_following = True

    async def write(self, edits, *, by, **account):
        if by == "the operator" or self.network is None:
            return await super().write(edits, by=by, **account)

        async def write_at_primary(store):
            return await store.write(edits, by=by, **account)

        return await self._ask_primary(write_at_primary)

    async def catch_up(self):
        return await self._ask_primary(FragileStore.revision) if self.network else await self.revision()

    async def follow(self):
        while True:
            try:
                await self._copy_next_write()
                self.is_following = True
            except StoreNotWritable:
                self.is_following = False
                await asyncio.sleep(1.0)

    async def _copy_next_write(self):
        revision = await self.revision()

        async def next_write(store):
            with suppress(TimeoutError):
                async with asyncio.timeout(LONG_POLL if self.is_following else 0):
                    return await anext(store.watch(revision))

        if write := await self._ask_primary(next_write):
            edits = [Edit(change.kind, change.key, change.after) for change in write.changes]
            await super().write(edits, by=write.by, why=write.why, at=write.at)

    async def _ask_primary(self, operation):
        async def handle(process):
            try:
                return await operation(process.node.store)
            except TrunklineError as error:
                return error

        try:
            result = await self.network.request("ns1", handle, 2 * LONG_POLL)
        except Unreachable:
            raise StoreNotWritable("the primary is down") from None
        if isinstance(result, TrunklineError):
            raise result if isinstance(result, Conflict) else StoreNotWritable("the primary is starting")
        return result


async def run_with_primary(location, store, engine, folder, network, addresses):
    async with asyncio.TaskGroup() as group:
        if isinstance(store, PrimaryStore) and location.name != "ns1":
            store.network = network
            group.create_task(store.follow())
        await run_node(location, store, engine, folder, network, addresses)


def list_of_addresses(mode, installation):
    pool = given.pool("all", installation.servers, policy="sequence", sequence_mode=mode)
    yield from (pool, given.domain(configuration.NAME, ["all"]), moved_to(PRIMARY, pool, None))


def list_of_pools(mode, installation):
    yield from (given.pool(server, [server]) for server in installation.servers)
    domain = given.domain(configuration.NAME, installation.servers, policy="sequence", sequence_mode=mode)
    yield from (domain, moved_to(PRIMARY, domain, None))


def play_with_list(story, log=None, mode="non_preemptive", further_loops=()):
    """The seed selects the kind of list, and whether the nodes have a primary or have lost their store."""
    health_loops = HealthNode._all_loops

    def all_loops(node):
        return [
            *health_loops(node),
            *(
                loop
                for loop in Node._all_loops(node)
                if isinstance(loop, (ActiveMembers, SplitMembers, *further_loops))
            ),
        ]

    with (
        patch.object(configuration, "_steering", partial(list_of_pools if story.seed % 2 else list_of_addresses, mode)),
        patch.object(HealthNode, "_all_loops", all_loops),
        patch("tests.simulation.play.FragileStore", PrimaryStore if story.seed % 4 >= 2 else LostStore),
        patch("tests.simulation.play.run_node", run_with_primary),
    ):
        return play(story, log)


def draw(seed):
    chance = random.Random(seed)
    installation = chance.choice([TWO_SITES, THREE_SITES])
    machines = [*installation.servers, *(node.name for node in installation.nodes)]
    faults = []
    for _ in range(chance.randint(2, 6)):
        fault = chance.choice([stops, stops, loses_power, site_loses_power, loses_uplink])(chance.choice(machines))
        faults.append(fault.at(chance.uniform(20, 400), chance.choice([5, 30, 60, 120])))
    return Story(installation, tuple(faults), seed=seed)


class Judge:
    """Knows the truth, and the answers of the nodes."""

    def __init__(self, story, record, mode="non_preemptive"):
        self.mode = mode
        self.story = story
        self.record = record
        self.nodes = [node.name for node in story.installation.nodes]

    def answer(self, node, at):
        return [answers.servers["users-abroad"] for answers in self.record.answers[node] if answers.since <= at][-1]

    def recent_worlds(self, at, seconds=SETTLING):
        return [world for world in self.story.worlds if world.begins <= at and world.ends > at - seconds]

    def are_in_contact(self, first, second, at, seconds=SETTLING):
        worlds = self.recent_worlds(at, seconds)
        return all(world.runs(first) and world.runs(second) and world.connects(first, second) for world in worlds)

    def is_failover(self, left, entered, at):
        """Whether some node has recently been unable to reach the one server, and some has reached the other."""
        views = [(world, node) for world in self.recent_worlds(at) for node in self.nodes if world.runs(node)]
        has_failed = any(not world.serves(left, node) for world, node in views)
        return has_failed and any(world.serves(entered, node) for world, node in views)

    def is_reunion(self, node, entered, at):
        """Whether the node takes the member of a node from which it was apart."""
        apart = [other for other in self.nodes if other != node and not self.are_in_contact(node, other, at)]
        return any(self.answer(other, at) == {entered} for other in apart)

    def complaints(self):
        yield from self.record.errors
        order = list(self.story.installation.servers)
        for node in self.nodes:
            for before, after in pairwise(self.record.answers[node]):
                left = min(before.servers["users-abroad"])
                entered, *others = sorted(after.servers["users-abroad"])
                at = after.since
                if others:
                    yield f"{at:.1f} s: {node} answers with several members"
                elif self.mode == MANUAL and order.index(entered) < order.index(left):
                    yield f"{at:.1f} s: {node} moves back from {left} to {entered}"
                elif left != entered and not (
                    self.is_failover(left, entered, at) or self.is_reunion(node, entered, at)
                ):
                    yield f"{at:.1f} s: {node} leaves {left} for {entered}"
        for world in self.story.worlds:
            if world.ends - world.begins < SETTLING:
                continue
            for first, second in combinations(self.nodes, 2):
                differ = self.answer(first, world.ends) != self.answer(second, world.ends)
                if differ and self.are_in_contact(first, second, world.ends):
                    yield f"{world.ends:.1f} s: {first} and {second} have different active members"
        has_split = any(SPLIT in display.problems for display in self.record.displays.values())
        has_two_answers = len({self.answer(node, at) for node in self.nodes for at in self.times()}) > 1
        if has_split and not has_two_answers:
            yield "a problem says that nodes differed, but all had only one answer"

    def times(self):
        return [answers.since for history in self.record.answers.values() for answers in history if answers.since > 15]


def mode_of(seed):
    return MANUAL if seed % 8 >= 4 else "non_preemptive"


def complaints_about(seed, mistake=None, log=None, mode=None):
    story = draw(seed)
    mode = mode or mode_of(seed)
    with ExitStack() as stack:
        for target, replacement in MISTAKES.get(mistake, {}).items():
            stack.enter_context(patch(target, replacement))
        return list(Judge(story, play_with_list(story, log, mode), mode).complaints())


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, help="play only this story, and print the logs of its nodes")
    parser.add_argument("--stories", type=int, default=200)
    parser.add_argument("--first", type=int, default=1, help="the seed of the first story")
    parser.add_argument("--workers", type=int, help="the number of processes; by default one for each core")
    parser.add_argument("--mistake", choices=MISTAKES, help="plant this mistake, which some stories must find")
    parser.add_argument("--mode", choices=["non_preemptive", MANUAL], help="by default, the seed selects it")
    options = parser.parse_args()
    is_single = options.seed is not None
    seeds = [options.seed] if is_single else range(options.first, options.first + options.stories)
    judge_story = partial(
        complaints_about, mistake=options.mistake, log=print if is_single else None, mode=options.mode
    )
    broken = 0
    with ProcessPoolExecutor(options.workers) as pool:
        for seed, complaints in zip(seeds, pool.map(judge_story, seeds), strict=True):
            if complaints:
                broken += 1
                print(f"seed {seed} of the active members", draw(seed), *complaints, "", sep="\n", flush=True)
    print(f"{broken:5} of {len(seeds)} stories of a non-preemptive list break: the active member stays")
    return bool(broken) != bool(options.mistake)


if __name__ == "__main__":
    sys.exit(main())
