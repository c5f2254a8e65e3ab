"""Checks that all nodes are reachable, up to date and give the same answers, and reports what is wrong."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress

from trunkline.control.roles import Principal
from trunkline.documents.role import Role
from trunkline.errors import TrunklineError
from trunkline.node.node import Node
from trunkline.node.problems import CLOCKS, ROLLOUT
from trunkline.node.store_session import SYSTEM_USER
from trunkline.reasons.reason import Reason, text
from trunkline.replication.digest import RecentDigests
from trunkline.replication.exchange import HEARTBEAT
from trunkline.replication.members import Members
from trunkline.replication.membership import announce_schema, remove, withdraw_schemas
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.results.nodes import Member, NodeRole, RolloutState
from trunkline.runtime.logs import log

CHECK_INTERVAL = 1.0
"""Seconds between checks."""

RELOAD_AFTER = 5.0
"""Seconds for which two nodes with the same revision may give different answers, because health reports take time."""

ALERT_AFTER = 12.0
"""Seconds of different answers after which an alert is sent. By then the differing node has tried a reload."""

MAX_STATUS_AGE = 1.5 * HEARTBEAT
"""Seconds for which the last status of a node is used in comparisons."""

REPORT_CLOCKS_AFTER = 1.5 * HEARTBEAT
"""Seconds for which clocks must differ before that is reported. One delayed message looks like a wrong clock too."""

REPORT_LAG_AFTER = 10.0
"""Seconds for which a reachable node may answer from an older revision."""

UNREACHABLE = "node_unreachable"
DIFFERS = "node_differs"
LAGS = "node_lags"
RUNS_TWICE = "node_runs_twice"
SECOND_PRIMARY = "second_primary"
SERIALS_DIFFER = "serials_differ"


class ClusterWatch:
    """Compares this node with the other nodes, once per CHECK_INTERVAL.

    The node that sends alerts (`Members.alerting`) reports the problems of all nodes. A node that answers differently
    than the alerting node reloads everything.
    """

    def __init__(self, node: Node, members: Members) -> None:
        self._node = node
        self._members = members
        self._since: dict[tuple[str, str], float] = {}
        """The monotonic time at which each problem began. The key is the problem's code and the node's name."""
        self._digests = RecentDigests(MAX_STATUS_AGE)
        node.alerts.is_sender = members.is_alerting
        node.unreadable_by_others = members.schemas.unreadable_by_others

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(self._check_nodes())
            group.create_task(self._update_schemas())

    async def _update_schemas(self) -> None:
        """Keeps the stored schemas current. This is a separate loop, because a write may wait for a long time."""
        while True:
            with suppress(TrunklineError):  # the store itself reports that it accepts no writes
                await announce_schema(self._members)
                await withdraw_schemas(self._members)
            await asyncio.sleep(CHECK_INTERVAL)

    async def _check_nodes(self) -> None:
        while True:
            if len(self._node.config.nodes) > 1:
                await self._members.update_digest()
                await self._compare()
                self._report(RUNS_TWICE, self._members.names_used_twice(), "nodes_run_twice")
                self._report(SECOND_PRIMARY, self._members.primaries(), "two_primaries")
                self._report(SERIALS_DIFFER, self._members.with_other_serials(), "serials_differ")
                self._report_clocks()
                await self._remove_unreachable()
            else:
                for code in (UNREACHABLE, DIFFERS, LAGS, RUNS_TWICE, SECOND_PRIMARY, SERIALS_DIFFER, CLOCKS, ROLLOUT):
                    self._node.problems.clear(code)
            await asyncio.sleep(CHECK_INTERVAL)

    async def _compare(self) -> None:
        own_status = self._members.this()
        others = sorted(self._members.others(), key=lambda member: member.name)
        alerting_node = self._members.alerting()
        self._digests.add(own_status.digest, time.monotonic())
        self._node.review_documents()
        if alerting_node.name == own_status.name:
            self._report_rollout(others)
            self._node.alerts.release(self._members.last_alert())
            self._report_others(own_status, others)
        else:
            self._report_rollout(())
            for code in (UNREACHABLE, DIFFERS, LAGS):
                self._node.problems.clear(code)
            await self._reload_if_different(own_status, alerting_node)

    def _report_others(self, own_status: Member, others: Collection[Member]) -> None:
        """Reports the nodes that are unreachable, answer differently, or are behind."""
        unreachable = [member for member in others if not member.reachable]
        is_primary_unreachable = any(member.role is NodeRole.PRIMARY for member in unreachable)
        behind_now = nodes_behind(own_status, others)
        differing_names = []
        lagging_names = []
        for member in others:
            if self._lasts(DIFFERS, member.name, ALERT_AFTER, exists=self._differs(own_status, member)):
                differing_names.append(member.name)
            if self._lasts(LAGS, member.name, REPORT_LAG_AFTER, exists=member.name in behind_now):
                lagging_names.append(member.name)
        unreachable_code = "primary_unreachable" if is_primary_unreachable else "nodes_unreachable"
        self._report(UNREACHABLE, [member.name for member in unreachable], unreachable_code)
        self._report(DIFFERS, differing_names, "nodes_differ")
        self._report(LAGS, lagging_names, "nodes_lag")

    async def _reload_if_different(self, own_status: Member, alerting_node: Member) -> None:
        name = alerting_node.name
        if self._lasts(DIFFERS, name, RELOAD_AFTER, exists=self._differs(own_status, alerting_node)):
            log.warning(f"{name} gives different answers from the same revision: copying the configuration again")
            del self._since[DIFFERS, name]
            await self._reload()

    async def _reload(self) -> None:
        """Copies and reads all documents again, and publishes them."""
        try:
            if isinstance(self._node.store, ReplicatedStore):
                await self._node.store.copy_again()
        except TrunklineError as error:
            log.warning(f"the configuration cannot be copied again: {error}")
        else:
            # This closes the store, then opens and reads it again.
            async with self._node.writing, self._node.documents.released():
                pass
        self._node.publishing.publish_all()

    async def _remove_unreachable(self) -> None:
        """Removes nodes that have been unreachable for `settings.retention.node_days`. Only the time since the start of
        this process counts."""
        days = self._node.config.settings.retention.node_days
        if not self._members.is_alerting():
            return
        for member in self._members.present():
            if self._lasts(UNREACHABLE, member.name, days * 86_400.0, exists=not member.reachable):
                log.warning(f"node {member.name} could not be reached for {days} days: it is removed")
                await remove(self._members, member.name, Principal(SYSTEM_USER, Role.ADMIN))

    def _differs(self, own_status: Member, other: Member) -> bool:
        """Whether another node has the same revision but gives different answers. Empty digests are not compared.

        The other node's digest is up to a heartbeat old, and a flapping server may have changed the answers since then.
        So that digest is compared with all recent digests of this node. A false alarm is costly: it makes a node copy
        all documents again, which delays the next failover.
        """
        is_comparable = _is_current(other) and bool(own_status.digest and other.digest)
        return is_comparable and own_status.published == other.published and other.digest not in self._digests

    def _lasts(self, code: str, name: str, seconds: float, *, exists: bool) -> bool:
        """Whether a problem of a node has lasted for at least `seconds`. `exists` says whether it exists now."""
        if not exists:
            self._since.pop((code, name), None)
            return False
        now = time.monotonic()
        since = self._since.setdefault((code, name), now)
        return now - since >= seconds

    def _report_rollout(self, others: Iterable[Member]) -> None:
        """Reports that the rollout of new documents is held, at this node or at one of the `others`.

        Once the problem is reported, it lasts until the documents are applied. So it also lasts if even newer documents
        arrive, which turns the state of a node from HELD back to WAITING.
        """
        staged = self._node.staged
        is_reported = any(problem.code == ROLLOUT for problem in self._node.problems.present)
        problem_states = (RolloutState.HELD, RolloutState.WAITING) if is_reported else (RolloutState.HELD,)
        reasons = [text(member.because) for member in others if member.reachable and member.rollout in problem_states]
        if staged.is_late and staged.reason_with_remedy:
            reasons.insert(0, staged.reason_with_remedy)
        self._node.problems.note(ROLLOUT, reasons[0] if reasons else None)

    def _report_clocks(self) -> None:
        """Reports clocks that differ. Every node does so, because no node knows which clock is right."""
        offsets = self._members.wrong_clocks()
        if self._lasts(CLOCKS, name="", seconds=REPORT_CLOCKS_AFTER, exists=bool(offsets)):
            largest_offset = max(abs(offset) for offset in offsets.values())
            seconds = 10 * round(largest_offset / 10)  # rounded, so that delays of messages do not change the text
            reason = Reason("clocks_differ", nodes=tuple(sorted(offsets)), seconds=seconds)
            self._node.problems.report(CLOCKS, reason, log_update=False)
        elif not offsets:
            self._node.problems.clear(CLOCKS)

    def _report(self, code: str, names: Sequence[str], reason_code: str) -> None:
        """Reports a problem of the nodes with these names, or clears the problem if there are no names."""
        self._node.problems.note(code, Reason(reason_code, nodes=tuple(names)) if names else None)


def nodes_behind(own_status: Member, others: Collection[Member]) -> set[str]:
    """The names of the nodes that should already answer from this node's revision, but do not.

    The result is empty during a rollout. It is also empty while the primary is silent, even before the primary counts
    as unreachable.
    """
    is_primary_silent = any(member.role is NodeRole.PRIMARY and not _is_current(member) for member in others)
    if is_primary_silent or any(member.rollout is not RolloutState.CURRENT for member in (own_status, *others)):
        return set()
    return {member.name for member in others if _is_current(member) and member.followed < own_status.followed}


def _is_current(member: Member) -> bool:
    """Whether a node sent its status recently enough for a comparison. An older status says nothing about its
    answers."""
    return member.heard is not None and time.time() - member.heard < MAX_STATUS_AGE
