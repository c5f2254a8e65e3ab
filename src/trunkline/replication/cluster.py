"""Gives a node what it needs to know about the other nodes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from trunkline.documents.document import Document
from trunkline.errors import Problem
from trunkline.node.cluster import DrainProgress
from trunkline.replication.drain_watch import DrainWatch
from trunkline.replication.members import Members
from trunkline.replication.rollout import Rollout


@dataclass(frozen=True, slots=True)
class KnownNodes:
    """See node.cluster.Cluster."""

    members: Members
    first_nodes: Rollout
    drains: DrainWatch

    def is_responsible(self) -> bool:
        return self.members.is_alerting()

    def earliest_clock(self) -> float | None:
        return self.members.earliest_clock()

    def unreadable_by_others(self, documents: Iterable[Document]) -> Sequence[Problem]:
        return self.members.schemas.unreadable_by_others(documents)

    def without_shared_changes(self) -> tuple[str, ...]:
        heard = [member for member in self.members.others() if member.reachable and member.heard]
        return tuple(sorted(member.name for member in heard if not member.unwritten))

    def drain_progress(self, name: str, since: float) -> DrainProgress | None:
        return self.drains.progress(name, since)
