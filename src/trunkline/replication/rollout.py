"""Staged rollout: the *first nodes* (`settings.rollout.first`) apply new documents and check their own answers. The
other nodes wait for that check."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from trunkline.control.diagnostics.probe import query_self
from trunkline.control.line_table.jobs import publish_table
from trunkline.errors import NotReady, TrunklineError
from trunkline.line_tables.folder import WaitingTable
from trunkline.node.first_nodes import WaitingRevision
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, text
from trunkline.replication.host_check import HostCheck
from trunkline.replication.members import Members
from trunkline.results.nodes import Member
from trunkline.runtime.logs import log

RETRY_DELAY = 1.0
"""Seconds until a node that did not answer correctly checks itself again."""

ANNOUNCE_TIMEOUT = 1.0
"""Before a first node uses new documents, it informs another node that it has them. It waits at most this many
seconds for that."""

IDLE_INTERVAL = 60.0
"""Seconds between checks while nothing changes."""


class Rollout:
    """Decides which documents this node may publish. On a first node, `run` also checks this node's answers."""

    def __init__(self, node: Node, members: Members) -> None:
        self._node = node
        self._members = members
        self._hosts = HostCheck(node)
        self._last_waiting_table: WaitingTable | None = None
        self._skipped_for_table: Collection[str] = ()
        """The first nodes that were unreachable when the waiting line table was chosen."""
        members.listeners.append(node.review_documents)

    def unreachable(self, at: float) -> frozenset[str]:
        """See staged_documents.FirstNodes."""
        silent_names = self._members.silent_since(at)
        listed_nodes = self._node.stored.nodes
        return frozenset(name for name in self._first_nodes if name in silent_names or name not in listed_nodes)

    def missed(self, revision: int) -> frozenset[str]:
        """See staged_documents.FirstNodes."""
        return self._members.silent_before(revision) & frozenset(self._first_nodes)

    async def announce(self, revision: int) -> None:
        """See staged_documents.FirstNodes."""
        if any(member.reachable for member in self._members.others()):
            await self._node.change_feed.notify(frozenset())  # sends the status
            await self._members.wait_until_sent(revision, ANNOUNCE_TIMEOUT)

    def choose(self, waiting: Sequence[WaitingRevision]) -> WaitingRevision | Reason:
        """See staged_documents.FirstNodes."""
        return choose_revision(waiting, self._first_nodes, self._members.others())

    async def run(self) -> None:
        """Runs until cancelled. On a first node, checks each new revision and sets `Members.checked`."""
        while True:
            changes = self._node.change_feed.count
            is_checked = await self._check()
            is_table_settled = await self._review_table()
            delay = IDLE_INTERVAL if is_checked and is_table_settled else RETRY_DELAY
            await self._node.change_feed.wait_for_change(changes, delay)

    async def _check(self) -> bool:
        """Tests this node's answers with DNS queries, and its new hosts, if it is a first node and has published
        something new. Returns False if the test failed and has to be repeated."""
        if self._node.place not in self._first_nodes:
            self._members.failure = ""
            return True
        members = self._members
        failure = str(self._node.failure or "")
        former_status = (members.checked, members.table_checked, members.failure)
        in_use = self._in_use
        if not failure and in_use != (members.checked, members.table_checked):
            try:
                await query_self(self._node.network, self._node.answers.publisher)
                await self._hosts.check(member for member in members.others() if member.name not in self._first_nodes)
            except NotReady as error:
                failure = str(error)
            if not failure and self._in_use == in_use:  # nothing newer was published during the queries
                members.checked, members.table_checked = in_use
        members.failure = failure
        if former_status != (members.checked, members.table_checked, members.failure):
            await self._node.change_feed.notify(frozenset())  # sends the status
        return not failure

    async def _review_table(self) -> bool:
        """Uses the waiting line table as soon as the first nodes answer correctly with it. Returns False if the table
        is still waiting."""
        node = self._node
        waiting_table = node.line_tables.waiting
        is_new = waiting_table != self._last_waiting_table
        self._last_waiting_table = waiting_table
        if waiting_table is None:
            node.storage.staged.note_table(None, is_new=is_new)
            return True
        if is_new:
            self._skipped_for_table = self.unreachable(waiting_table.since) if node.must_wait else ()
            if self._skipped_for_table:
                names = ", ".join(sorted(self._skipped_for_table))
                log.warning(f"the line table does not wait for {names}: it was unreachable")
        reason = None
        if node.must_wait:
            reason = why_table_waits(
                waiting_table.since, self._skipped_for_table, self._first_nodes, self._members.others()
            )
        node.storage.staged.note_table(reason, is_new=is_new)
        if reason is not None:
            return False
        return await self._use(waiting_table)

    async def _use(self, waiting_table: WaitingTable) -> bool:
        """Publishes the waiting line table. Returns False after an error, so that the caller tries again."""
        tables = self._node.line_tables
        try:
            with tables.locked():
                if tables.waiting == waiting_table:
                    loaded = await tables.load(waiting_table.number)
                    await publish_table(self._node, loaded, waiting_table.since)
                    log.info(f"the line table is now {loaded.table.version}, as at the nodes that use it first")
        except TrunklineError as error:
            log.warning(f"the new line table cannot be used yet: {error}")
            return False
        return True

    @property
    def _in_use(self) -> tuple[int, float]:
        """The revision that this node answers from, and when the line table in use was chosen."""
        return self._node.answering.revision, self._node.line_tables.in_use_since

    @property
    def _first_nodes(self) -> Sequence[str]:
        return self._node.stored.settings.rollout.first


def choose_revision(
    waiting: Sequence[WaitingRevision], first: Collection[str], others: Iterable[Member]
) -> WaitingRevision | Reason:
    """Returns the newest of the waiting revisions that this node may publish, or the reason why it may publish none.

    A revision may be published when all `first` nodes answer correctly from it. First nodes that were unreachable when
    the revision was written do not count. A revision may also be published if a node outside `first` has already
    published it, so that all nodes give the same answers.
    """
    reachable = {member.name: member for member in others if member.reachable}
    followers = [member for name, member in reachable.items() if name not in first]
    for revision in reversed(waiting):
        awaited_members = [reachable.get(name) for name in first if name not in revision.skipped]
        # An unreachable node is None here, and so has not checked the revision.
        is_checked = all(member and revision.includes(member.checked) for member in awaited_members)
        if is_checked or any(revision.includes(member.published) for member in followers):
            return revision
    return _why_revision_waits(waiting[-1], first, reachable)


def why_table_waits(
    since: float, skipped: Collection[str], first: Collection[str], others: Iterable[Member]
) -> Reason | None:
    """Why this node may not use the line table that was chosen at the time `since`; None if it may. The rules of
    `choose_revision` apply."""
    reachable = {member.name: member for member in others if member.reachable}
    if any(member.table_in_use == since for name, member in reachable.items() if name not in first):
        return None
    checked_names = {name for name, member in reachable.items() if member.table_checked == since}
    causes = _causes(first, {*skipped, *checked_names}, reachable)
    return Reason("table_waits", causes=causes) if causes else None


def _why_revision_waits(newest: WaitingRevision, first: Collection[str], reachable: Mapping[str, Member]) -> Reason:
    """Why even the newest waiting revision may not be published."""
    checked_names = {name for name, member in reachable.items() if newest.includes(member.checked)}
    causes = _causes(first, newest.skipped | checked_names, reachable)
    return Reason("revision_waits", revision=newest.first, causes=causes)


def _causes(first: Collection[str], settled: Collection[str], reachable: Mapping[str, Member]) -> tuple[Reason, ...]:
    """One reason for each first node that this node still waits for. `settled` has the names of the first nodes that
    have passed their check or are skipped."""
    causes = []
    for name in first:
        if name in settled:
            continue
        if member := reachable.get(name):
            cause = text(member.because) if member.because else None
            causes.append(Reason("first_node_behind", node=name, cause=cause))
        else:
            causes.append(Reason("first_node_unreachable", node=name))
    return tuple(causes)
