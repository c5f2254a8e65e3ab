"""Staged rollout: some nodes apply new documents first and check their answers, and the others wait for them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from trunkline.control.diagnostics.probe import query_self
from trunkline.control.line_table.jobs import publish_table
from trunkline.errors import NotReady, TrunklineError
from trunkline.line_tables.folder import WaitingTable
from trunkline.node.node import Node
from trunkline.node.staged_documents import WaitingRevision
from trunkline.reasons.reason import Reason, text
from trunkline.replication.members import Members
from trunkline.results.nodes import Member
from trunkline.runtime.logs import log

RETRY_DELAY = 1.0
"""Seconds until a node that did not answer correctly checks itself again."""

ANNOUNCED_WITHIN = 1.0
"""Seconds that a first node waits until another node knows which documents it is about to use."""

INTERVAL = 60.0
"""Seconds between checks while nothing changes."""


class Rollout:
    """Decides which documents this node may publish. `run` checks the answers if this node applies documents first."""

    def __init__(self, node: Node, members: Members) -> None:
        self._node = node
        self._members = members
        self._seen: WaitingTable | None = None
        """The line table that waited last, and the first nodes that were unreachable when it was chosen."""
        self._skipped: Collection[str] = ()
        node.staged.first_nodes = self
        members.listeners.append(node.review_documents)

    def unreachable(self, at: float) -> frozenset[str]:
        """See staged_documents.FirstNodes."""
        gone = self._members.silent_since(at)
        return frozenset(name for name in self._names if name in gone or name not in self._node.config.nodes)

    def missed(self, revision: int) -> frozenset[str]:
        """See staged_documents.FirstNodes."""
        return self._members.silent_before(revision) & frozenset(self._names)

    async def announce(self, revision: int) -> None:
        """See staged_documents.FirstNodes."""
        if any(one.reachable for one in self._members.others()):
            await self._node.notify_change(frozenset())  # sends the status
            await self._members.wait_until_sent(revision, ANNOUNCED_WITHIN)

    def choose(self, waiting: Sequence[WaitingRevision]) -> WaitingRevision | Reason:
        """See staged_documents.FirstNodes."""
        return choose_revision(waiting, self._names, self._members.others())

    async def run(self) -> None:
        """Runs until cancelled. On a first node, checks each new revision and sets `Members.checked`."""
        while True:
            changes = self._node.changes
            is_settled = await self._check()
            is_settled &= await self._review_table()
            await self._node.wait_for_change(changes, INTERVAL if is_settled else RETRY_DELAY)

    async def _check(self) -> bool:
        """Queries this node with the published revision. Returns False if it has to be repeated."""
        if self._node.place not in self._names:
            self._members.failure = ""
            return True
        members = self._members
        failure = str(self._node.failure or "")
        before = (members.checked, members.table_checked, members.failure)
        present = self._answered
        if not failure and present != (members.checked, members.table_checked):
            try:
                await query_self(self._node)
            except NotReady as error:
                failure = str(error)
            if not failure and self._answered == present:
                members.checked, members.table_checked = present
        members.failure = failure
        if before != (members.checked, members.table_checked, members.failure):
            await self._node.notify_change(frozenset())
        return not failure

    async def _review_table(self) -> bool:
        """Uses the waiting line table as soon as the first nodes answer correctly with it. Returns False if it still
        waits."""
        node = self._node
        waiting = self._node.line_tables.waiting
        is_new = waiting != self._seen
        self._seen = waiting
        if waiting is None:
            node.staged.note_table(None, is_new=is_new)
            return True
        if is_new:
            self._skipped = self.unreachable(waiting.since) if node.must_wait else ()
            if self._skipped:
                log.warning(f"the line table does not wait for {', '.join(sorted(self._skipped))}: it was unreachable")
        others = self._members.others()
        reason = why_table_waits(waiting.since, self._skipped, self._names, others) if node.must_wait else None
        node.staged.note_table(reason, is_new=is_new)
        return reason is None and await self._use(waiting)

    async def _use(self, waiting: WaitingTable) -> bool:
        """Uses the line table. Returns False after an error, to try again."""
        tables = self._node.line_tables
        try:
            with tables.locked():
                if tables.waiting == waiting:
                    loaded = await tables.load(waiting.number)
                    await publish_table(self._node, loaded, waiting.since)
                    log.info(f"the line table is now {loaded.table.version}, as at the nodes that use it first")
        except TrunklineError as error:
            log.warning(f"the new line table cannot be used yet: {error}")
            return False
        return True

    @property
    def _answered(self) -> tuple[int, float]:
        return self._node.publisher.compiled.config.revision, self._node.line_tables.in_use_since

    @property
    def _names(self) -> Sequence[str]:
        return self._node.config.settings.rollout.first


def choose_revision(
    waiting: Sequence[WaitingRevision], first: Collection[str], others: Iterable[Member]
) -> WaitingRevision | Reason:
    """Returns the newest of the waiting revisions that this node may publish, or the reason why it may publish none.

    All `first` nodes must answer correctly with it, except those that were unreachable when it was written. If one of
    the `others` has already published it, this node does so too, so that all nodes give the same answers.
    """
    known = {one.name: one for one in others if one.reachable}
    followers = [one for name, one in known.items() if name not in first]
    for revision in reversed(waiting):
        awaited = [known.get(name) for name in first if name not in revision.skipped]
        is_checked = all(one and revision.includes(one.checked) for one in awaited)
        if is_checked or any(revision.includes(one.published) for one in followers):
            return revision
    return _why_not(waiting[-1], first, known)


def why_table_waits(
    since: float, skipped: Collection[str], first: Collection[str], others: Iterable[Member]
) -> Reason | None:
    """Why this node may not use the line table that was chosen at that time; None if it may. The same rules count."""
    known = {one.name: one for one in others if one.reachable}
    if any(one.table_in_use == since for name, one in known.items() if name not in first):
        return None
    checked = {name for name, one in known.items() if one.table_checked == since}
    causes = _causes(first, {*skipped, *checked}, known)
    return Reason("table_waits", causes=causes) if causes else None


def _why_not(newest: WaitingRevision, first: Collection[str], known: Mapping[str, Member]) -> Reason:
    checked = {name for name, one in known.items() if newest.includes(one.checked)}
    causes = _causes(first, newest.skipped | checked, known)
    return Reason("revision_waits", revision=newest.first, causes=causes)


def _causes(first: Collection[str], settled: Collection[str], known: Mapping[str, Member]) -> tuple[Reason, ...]:
    found = []
    for name in [name for name in first if name not in settled]:
        if one := known.get(name):
            found.append(Reason("first_node_behind", node=name, cause=text(one.because) if one.because else None))
        else:
            found.append(Reason("first_node_unreachable", node=name))
    return tuple(found)
