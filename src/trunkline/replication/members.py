"""The status of all nodes that share documents, as this node knows it."""

from __future__ import annotations

import asyncio
import secrets
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from trunkline import __version__
from trunkline.control.documents.change import Change, Draft
from trunkline.control.documents.submit import submit
from trunkline.control.roles import Principal
from trunkline.control.tokens import local_name
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ClusterNode, NodeSchema
from trunkline.documents.token import Token
from trunkline.documents.zones.serial import has_raised_serials
from trunkline.errors import Conflict, NotFound
from trunkline.node.node import Node
from trunkline.replication.digest import AnswersDigest
from trunkline.replication.node_schemas import NodeSchemas
from trunkline.replication.report_queue import ReportQueue
from trunkline.replication.same_name import RunningProcesses, can_connect, refuses_connections
from trunkline.replication.schema import own_schema
from trunkline.results.nodes import Member, NodeRole, RolloutState
from trunkline.snapshot.snapshot import Snapshot
from trunkline.store.document_codec import edit_of
from trunkline.store.watch import Notifier

SILENT_AFTER = 15.0
"""Seconds without a message after which a node counts as unreachable."""

PAUSED_AFTER = 5.0
"""Seconds without a check of the other nodes after which this process itself was paused, and received nothing."""

POLL_INTERVAL = 0.05
"""Seconds between checks whether all nodes answer with a revision."""

FETCHES_WITHIN = 5.0
"""Seconds within which a running node fetches reports again; see WAIT in `primary.py`."""

CLOCKS_DIFFER = 10.0
"""Seconds by which clocks may differ. Messages may be delayed for some seconds too."""

STOP_INTERVAL = 0.5
"""Seconds between checks whether a node that is to be removed has stopped."""


class Members:
    """All nodes but this one, by name, and the reports that wait for each.

    `listeners` are called after each message. `checked` is what `this` reports of this node, and `failure` why that is
    not the newest revision. `primary` is the name of the node that was promoted last, if any was. `process` is a random
    text that identifies this process.
    """

    def __init__(self, node: Node, process: str = "") -> None:
        self._node = node
        self._known: dict[str, Member] = {}
        self._last_contact: dict[str, float] = {}
        """When each node last sent its status. Monotonic time, because the system clock may be adjusted."""
        self._clocks: dict[str, float] = {}
        """Seconds by which the clock of each node is ahead of that of this one."""
        self._ignores_raised_serials: dict[str, bool] = {}
        """By the status that each node sent itself: an old node passes on that of others without the newer fields."""
        self._last_look = self._listens_since = time.monotonic()
        self._queues: dict[str, ReportQueue] = {}
        self._fetched: dict[str, float] = {}
        """When each node last began to fetch reports, in monotonic time."""
        self.role = NodeRole.PRIMARY
        self._started = time.monotonic()
        self.url = ""
        self.promotable = False
        self.primary = ""
        self._digests = AnswersDigest()
        self._digest = ""
        self._digested: Snapshot | None = None
        self.checked = 0
        self.table_checked = 0.0
        self.failure = ""
        self.listeners: list[Callable[[], None]] = []
        self.notified: dict[str, float] = {}
        self._sent = 0
        self._status_sent = Notifier()
        self.process = process or secrets.token_hex(8)
        self._processes = RunningProcesses()
        self._primaries = RunningProcesses()
        """Here a process is the name of a node."""
        self.schemas = NodeSchemas(node)

    def note(self, sender: Member, others: Iterable[Member] = ()) -> None:
        """Stores the status of the sender and, if it is newer than what this node has, of the others it knows.

        All times in the message are from the sender's clock, so only their differences are used.
        """
        self._ignores_raised_serials[sender.name] = not sender.asks_to_take_over  # both came with the same release
        for one, contact in self.note_running(sender, others):
            if one.name != self._node.place and contact >= self._last_contact.get(one.name, contact):
                self._known[one.name] = one
                self._last_contact[one.name] = contact
                self.schemas.note(one, sender)
        for listener in self.listeners:
            listener()

    def note_running(self, sender: Member, others: Iterable[Member] = ()) -> Sequence[tuple[Member, float]]:
        """Notes which processes run, and which nodes are the primary. Returns those that have sent their status, and
        when, in monotonic time."""
        now = time.monotonic()
        sent_at = sender.heard or 0.0
        found = [(one, now - max(sent_at - one.heard, 0.0)) for one in (sender, *others) if one.heard is not None]
        if sender.heard is not None and sender.name != self._node.place:
            self._clocks[sender.name] = sender.heard - time.time()
        for one, contact in found:
            self._processes.note(one.name, one.process, contact)
        if sender.role is NodeRole.PRIMARY:
            self._primaries.note(sender.role, sender.name, now)
        return found

    def present(self) -> tuple[Member, ...]:
        """All nodes including this one, ordered by name."""
        return tuple(sorted((*self.others(), self.this()), key=lambda one: one.name))

    @property
    def urls(self) -> Mapping[str, str]:
        """Those of the other nodes, by name. A backup does not know the nodes that joined after it was made, but these
        send their status."""
        since = time.monotonic() - SILENT_AFTER
        named = self._node.config.nodes
        senders = {name: one.url for name, one in self._known.items() if self._last_contact[name] > since}
        found = senders | {name: one.url for name, one in named.items() if one.url}
        return {name: url for name, url in found.items() if url and name != self._node.place}

    def others(self) -> list[Member]:
        """All nodes but this one."""
        self._note_pause()
        names = self._node.config.nodes.keys() - {self._node.place}
        return [self._at_present(self._known.get(name) or _without_contact(name)) for name in names]

    def _role_of(self, other: Member) -> NodeRole:
        """An old primary may not have reported yet that it was replaced. Equal nodes are all equal."""
        if self.role is NodeRole.EQUAL:
            return self.role
        if self.primary:
            return NodeRole.PRIMARY if other.name == self.primary else NodeRole.REPLICA
        return other.role

    def this(self) -> Member:
        """This node."""
        node = self._node
        answered = self._node.publisher.compiled.config
        staged = node.staged
        rollout = RolloutState.CURRENT
        because = self.failure
        if staged.reason:
            is_held = staged.is_newest_late
            rollout = RolloutState.HELD if is_held else RolloutState.WAITING
            because = str(staged.reason_with_remedy if is_held else staged.reason)
        is_alone = self.role is NodeRole.PRIMARY and len(node.config.nodes) < 2
        return Member(
            node.place,
            self.role,
            __version__,
            node.config.revision,
            answered.revision,
            time.time(),
            reachable=True,
            digest=self._digest if self._digested is self._node.publisher.compiled.snapshot else "",
            table_since=node.line_tables.chosen_since,
            alerted=node.alerted,
            rollout=rollout,
            overrides=node.followed,
            checked=self.checked,
            table_in_use=node.line_tables.in_use_since,
            table_checked=self.table_checked,
            because=because,
            url=self.url,
            promotable=self.promotable,
            asks_to_take_over=True,
            process=self.process,
            notified=self.notified,
            schema_digest="" if is_alone else own_schema().digest,
        )

    def names_used_twice(self) -> tuple[str, ...]:
        """The names of nodes that run twice, as far as this node gets their messages."""
        now = time.monotonic()
        self._processes.note(self._node.place, self.process, now)
        return self._processes.used_twice(now)

    def primaries(self) -> tuple[str, ...]:
        """The nodes that make writes without regard to each other, as far as this node gets their messages; none if
        there is only one. After a promotion all nodes know which one is the primary."""
        return () if self.primary else self._primaries.at_once(NodeRole.PRIMARY, time.monotonic())

    def with_other_serials(self) -> tuple[str, ...]:
        """The reachable nodes whose release answers with other serials of zones than this node."""
        names = [one.name for one in self.others() if one.reachable and self._ignores_raised_serials.get(one.name)]
        return tuple(sorted(names)) if names and has_raised_serials(self._node.config) else ()

    def lagging(self, revision: int) -> list[Member]:
        """The reachable nodes that do not answer with that revision yet."""
        reachable = [one for one in self.present() if one.reachable]
        if self._node.staged.is_urgent(revision):
            return [one for one in reachable if one.followed < revision]
        return [one for one in reachable if one.published < revision]

    async def wait_for_revision(self, revision: int, within: float) -> bool:
        """Waits until all reachable nodes answer with that revision.

        Returns False after `within` seconds, or at once if the rollout of the revision is held.
        """
        until = time.monotonic() + within
        while lagging := self.lagging(revision):
            if self._is_held(revision, lagging) or time.monotonic() >= until:
                return False
            await asyncio.sleep(POLL_INTERVAL)
        return True

    def _is_held(self, revision: int, lagging: Iterable[Member]) -> bool:
        """Whether the rollout is held at one of these nodes. Only known if this node has the revision itself."""
        staged = self._node.staged
        if self._node.config.revision < revision or staged.is_urgent(revision):
            return False
        return any(one.rollout is RolloutState.HELD and one.revision >= revision for one in lagging)

    async def update_digest(self) -> None:
        """Updates the digest of this node's answers. It is empty while they must differ from those of other nodes."""
        snapshot = self._node.publisher.compiled.snapshot
        digest = await asyncio.to_thread(self._digests.of, snapshot)
        self._digest = "" if self._node.documents.has_unwritten_changes or self._node.staged.reason else digest
        if snapshot is not self._digested:
            self._node.send_status()  # the one that was sent when the answers changed had no digest yet
        self._digested = snapshot

    def alerting(self) -> Member:
        """The node that sends alerts about addresses and pools: of all reachable nodes the one that joined first."""
        joined = {name: one.joined for name, one in self._node.config.nodes.items()}
        reachable = [one for one in self.present() if one.reachable]
        return min(reachable, key=lambda one: (joined.get(one.name, float("inf")), one.name))

    def last_alert(self) -> float:
        """The time of the last event that another node sent an alert for, by the clock of this one."""
        return max((one.alerted - self._clocks.get(one.name, 0.0) for one in self.others()), default=0.0)

    def is_alerting(self) -> bool:
        """Whether this node sends these alerts."""
        return len(self._node.config.nodes) < 2 or self.alerting().name == self._node.place

    def queue_for(self, name: str) -> ReportQueue:
        """The reports to send to a node, which fetches them all the time: those of all locations except its own."""
        self._fetched[name] = time.monotonic()
        if name not in self._queues:
            self._queues[name] = queue = ReportQueue(but=(name,))
            self._node.report_listeners.append(queue.put)
            self._put_present(queue)
        return self._queues[name]

    def requeue(self, name: str) -> None:
        """Queues all current reports again for a node that has restarted."""
        self._put_present(self.queue_for(name))

    def silent_since(self, at: float) -> frozenset[str]:
        """The nodes that could not be reached at that time, in seconds since the epoch, nor since."""
        self._note_pause()
        now = time.monotonic()
        age = max(time.time() - at, 0.0)
        contacts = {name: self._last_contact.get(name, 0.0) for name in self._node.config.nodes}
        return frozenset(
            name for name, last in contacts.items() if now - max(last, self._listens_since) >= SILENT_AFTER + age
        )

    def earliest_clock(self) -> float | None:
        """The time by the clock that is furthest behind, of this node and all that can be reached. None if there are
        other nodes, but none of them has sent its status yet."""
        ahead = self._clocks_ahead()
        return time.time() + min([0.0, *ahead.values()]) if ahead or len(self._node.config.nodes) < 2 else None

    def wrong_clocks(self) -> Mapping[str, float]:
        """The nodes whose clocks differ much from that of this one, with the seconds by which they are ahead."""
        return {name: ahead for name, ahead in self._clocks_ahead().items() if abs(ahead) > CLOCKS_DIFFER}

    def _clocks_ahead(self) -> Mapping[str, float]:
        reachable = (one.name for one in self.others() if one.reachable)
        return {name: self._clocks[name] for name in reachable if name in self._clocks}

    def silent_before(self, revision: int) -> frozenset[str]:
        """The nodes that cannot be reached now, and that sent their last status before they had that revision. A
        primary has it, because it wrote it."""
        known = [self._known[name] for name in self.silent_since(time.time()) if name in self._known]
        missing = [one for one in known if one.revision < revision and self._role_of(one) is not NodeRole.PRIMARY]
        return frozenset(one.name for one in missing)

    def note_sent(self, revision: int) -> None:
        """Another node has got the status of this one, with that revision."""
        self._sent = max(self._sent, revision)
        self._status_sent.notify()

    async def wait_until_sent(self, revision: int, within: float) -> None:
        """Waits until another node knows that this one has that revision, for at most so many seconds."""
        with suppress(TimeoutError):
            async with asyncio.timeout(within):
                while self._sent < revision:
                    await self._status_sent.next_event().wait()

    def _note_pause(self) -> None:
        """After a pause of this process nobody counts as silent yet."""
        now = time.monotonic()
        if now - self._last_look > PAUSED_AFTER:
            self._listens_since = now
        self._last_look = now

    def _at_present(self, member: Member) -> Member:
        """Adds `heard` and `reachable`. A node without a status counts as reachable shortly after the start."""
        contact = self._last_contact.get(member.name)
        now = time.monotonic()
        is_reachable = (self._started if contact is None else contact) + SILENT_AFTER > now
        last = None if contact is None else time.time() - (now - contact)
        return replace(member, heard=last, reachable=is_reachable, role=self._role_of(member))

    def _put_present(self, queue: ReportQueue) -> None:
        queue.put([one for reports in self._node.health.reports.values() for one in reports.values()])

    async def join(self, nodes: Iterable[ClusterNode]) -> None:
        """Adds or updates nodes in the shared documents, so that their health reports count."""
        node = self._node
        async with node.writing:
            changed = [entry for entry in nodes if node.config.nodes.get(entry.name) != entry]
            announcements = [self.schemas.announcement(entry.name) for entry in changed]
            edits = [edit_of(document) for document in (*changed, *announcements) if document]
            if edits:
                await node.write(edits, "a node joined", node.place)

    async def announce_schema(self) -> None:
        """Stores the schema of this node, if another release has stored a different one or none."""
        node = self._node
        if node.place not in node.config.nodes or node.place in self.names_used_twice():
            return  # two nodes with one name would overwrite each other's schema forever
        announcement = self.schemas.announcement(node.place)
        if announcement:
            async with node.writing:
                await node.write([edit_of(announcement)], "a node was upgraded", node.place)

    async def remove(self, name: str, principal: Principal) -> int:
        """Removes a node that has stopped, so that its location is not waited for; returns the revision.

        The token in its state folder is revoked. Raises Conflict if the node runs, because it would add itself again.
        """
        node = self._node
        if name not in node.config.nodes:
            raise NotFound(f"there is no node {name}: `trunkline show nodes` lists them")
        await self._wait_until_stopped(name)

        def derive(present: Config) -> Draft:
            keys = [(ClusterNode.kind, name), (NodeSchema.kind, name), (Token.kind, local_name(name))]
            return Draft(deleted=[key for key in keys if key in present.documents])

        result = await submit(node, Change(derive, reason="the node is gone", revision_only=True), principal)
        self._known.pop(name, None)
        self._last_contact.pop(name, None)
        if queue := self._queues.pop(name, None):
            node.report_listeners.remove(queue.put)
        return result.revision

    async def _wait_until_stopped(self, name: str) -> None:
        """Returns at once if nothing listens at the node's URL, and otherwise when it has been silent for long enough.
        Raises Conflict if it sends a message meanwhile."""
        began = time.monotonic()
        nodes = self._node.config.nodes
        here = nodes[self._node.place].url if self._node.place in nodes else self.url
        while any(one.reachable for one in self.present() if one.name == name):
            fetched = self._fetched.get(name, 0.0)
            if name == self._node.place or max(fetched, self._last_contact.get(name, 0.0)) > began:
                raise Conflict(f"the node {name} still runs, and would join again: stop it first, then remove it")
            if can_connect(here, nodes[name].url) and await refuses_connections(nodes[name].url):
                return
            if self.role is not NodeRole.REPLICA and FETCHES_WITHIN < time.monotonic() - fetched < SILENT_AFTER:
                return  # nobody fetches from a replica, or from a former primary
            await asyncio.sleep(STOP_INTERVAL)

    async def join_with(self, replica: Member) -> None:
        """Adds this node and one of its replicas to the documents, unless they are there. Of two replicas with the same
        name, the one that started last has its URL there: otherwise each message would be a write."""
        present = self._node.config.nodes
        self.schemas.note(replica, replica)
        urls = {self._node.place: self.url, replica.name: replica.url}
        self._processes.note(replica.name, replica.process, time.monotonic())
        if replica.name in present and not self._processes.is_newest(replica.name, replica.process):
            del urls[replica.name]
        joined = {name: present[name].joined if name in present else time.time() for name in urls}
        await self.join([ClusterNode(name=name, url=url, joined=joined[name]) for name, url in urls.items()])


def _without_contact(name: str) -> Member:
    return Member(name, NodeRole.REPLICA, "", 0, 0, None, reachable=False)
