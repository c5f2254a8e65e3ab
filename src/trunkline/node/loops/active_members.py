"""Stores the active members of sequences and the last available addresses, after each publication that changes them.
Reports the names on their standby, and the lists for which nodes have used different active members."""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from operator import attrgetter

from trunkline.documents.active_members import active_member
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember
from trunkline.node.answers.publisher import MAX_WAIT_FOR_WRITER, Publisher
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.loops.standbys import Standbys
from trunkline.node.problems import Finding
from trunkline.node.storage.overruled_members import Overruled
from trunkline.node.storage.store_session import StoreSession
from trunkline.node.storage.unwritten_changes import lead_of
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import MEMBERS_APART, MEMBERS_SPLIT
from trunkline.runtime.threads import wait_for_operations
from trunkline.steering.memory import documents_to_store, lists_apart

REASON = Reason("change_active_members")

USUAL_DELAY = 10.0
"""Seconds within which a failover reaches all nodes that are in contact."""


class ActiveMembers(Loop):
    """Stores active members and last available addresses, for the access domains recompiled since the last write."""

    name = "active_members"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, publisher: Publisher, documents: StoreSession) -> None:
        super().__init__()
        self._documents = documents
        self._publisher = publisher
        self._recompiled: set[str] = set()
        """The access domains that were recompiled since the last step began."""
        self._unwritten: set[str] = set()
        """The access domains that earlier steps examined, but whose changes have not been written yet."""
        self._tidied: Config | None = None
        """The last configuration that was searched for obsolete active members and last available addresses."""
        self._findings: list[Finding] = []
        self._standbys = Standbys()

    def note_recompiled(self, keys: Collection[str]) -> None:
        """Called with the access domains that a publication recompiled."""
        self._recompiled.update(keys)

    async def step(self, now: Now) -> Outcome:
        """Finds the active members and last available addresses that the published answers have changed."""
        await wait_for_operations(MAX_WAIT_FOR_WRITER)  # until they are stored, a recovery would move users back
        published = self._publisher.published
        config = published.compiled.config
        if not config.documents:
            return Outcome()
        keys = self._unwritten | self._recompiled
        self._unwritten = keys
        self._recompiled = set()
        tidy = config is not self._tidied
        put, deleted = await asyncio.to_thread(
            documents_to_store, config, published.availability, keys, tidy=tidy, held=published.compiled.held
        )
        if tidy and not put:  # otherwise the next configuration decides
            self._findings = await asyncio.to_thread(_findings_in, config) if config.active_members else []
        put = await self._without_manual_failovers([_with_time(document, now.wall) for document in put])
        if config.active_members or tidy:
            await asyncio.to_thread(self._standbys.follow, config, published.availability)
        if any(document.kind == ActiveMember.kind and document.key in config.active_members for document in put):
            await self._documents.meet_others()  # or a node that has just come back may never see that they differed

        def finish() -> None:
            self._unwritten = set()
            self._tidied = config

        change = DerivedChange(config, REASON, put, deleted, is_urgent=True, waits_for_rollout=True)
        return Outcome(change, on_written=finish, findings=[*self._findings, *self._standbys.findings])

    async def _without_manual_failovers(self, put: Sequence[Document]) -> list[Document]:
        """Applies the failovers of manual_failback at once, and returns the other objects. The store gets them as soon
        as it can. If they waited for it, a primary that recovers meanwhile would get its clients back."""
        failovers = [active for active in put if isinstance(active, ActiveMember) and active.position]
        present = self._documents.config.active_members
        if new := [active for active in failovers if _is_ahead(active, present.get(active.name))]:
            await self._documents.change_without_store(new, (), why=str(REASON))
        names = {active.name for active in failovers}
        return [document for document in put if document.kind != ActiveMember.kind or document.key not in names]


def _with_time(document: Document, now: float) -> Document:
    is_failover = isinstance(document, ActiveMember) and document.is_ordered is False
    return document.model_copy(update={"since": now}) if is_failover else document


def _is_ahead(active: ActiveMember, present: ActiveMember | None) -> bool:
    return present is None or lead_of(active, present) > 0


def _findings_in(config: Config) -> list[Finding]:
    apart = lists_apart(config)
    if not apart:
        return []
    owners = tuple(Reason("document", kind=owner.kind, name=owner.key) for owner in apart[0])
    members = tuple(active_member(owner, config) for owner in apart[0])
    reason = Reason(MEMBERS_APART.code, owners=owners, members=members, more=len(apart) - 1 or None)
    return [Finding(MEMBERS_APART, reason)]


class SplitMembers(Loop):
    """Reports the lists for which this node has kept answering with one member after another node had chosen another.
    Clients may then have written to two databases. An operator ends that by changing the list's remark."""

    name = "split_members"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession, answers_since: Callable[[], float]) -> None:
        super().__init__()
        self._documents = documents
        self._answers_since = answers_since
        self._splits: dict[str, Overruled] = {}
        self._remarks: dict[str, str | None] = {}
        """The remark that each of these lists had then."""

    async def step(self, now: Now) -> Outcome:
        """Finds the replacements of active members that came late."""
        clock_lead = now.wall - (now.earliest or now.wall)  # the other node's clock may be behind
        noted = self._documents.overruled.noted
        while noted:
            split = noted.popleft()
            if split.noticed - max(split.chosen + clock_lead, self._answers_since()) > USUAL_DELAY:
                self._splits[split.name] = split
                self._remarks[split.name] = self._remark_of(split.name)
        for name, remark in tuple(self._remarks.items()):
            if remark is None or remark != self._remark_of(name):
                del self._splits[name], self._remarks[name]
        return Outcome(findings=[self._finding()] if self._splits else [])

    def _remark_of(self, name: str) -> str | None:
        """None if the list no longer exists."""
        kind, _, key = name.partition(" ")
        owner = self._documents.config.of_kind(kind).get(key)
        return owner.remark if owner else None

    def _finding(self) -> Finding:
        latest = max(self._splits.values(), key=attrgetter("noticed"))
        kind, _, key = latest.name.partition(" ")
        active = self._documents.config.active_members.get(latest.name)
        reason = Reason(
            MEMBERS_SPLIT.code,
            owner=Reason("document", kind=kind, name=key),
            members=tuple(sorted((latest.local, latest.other))),
            active=active.member if active else None,
            more=len(self._splits) - 1 or None,
        )
        objects = defaultdict(set)
        for name in self._splits:
            kind, _, key = name.partition(" ")
            objects[kind].add(key)
        subjects = {f"{split.name} {split.noticed}" for split in self._splits.values()}  # each split has its alert
        return Finding(MEMBERS_SPLIT, reason, subjects, objects=objects)
