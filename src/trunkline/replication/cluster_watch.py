"""Checks that all nodes are reachable, up to date and give the same answers, and reports what is wrong."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress

from trunkline.control.roles import Principal
from trunkline.documents.token import Role
from trunkline.errors import TrunklineError
from trunkline.node.node import Node
from trunkline.node.problems import CLOCKS, ROLLOUT
from trunkline.node.store_session import SYSTEM_USER
from trunkline.reasons.reason import Reason, text
from trunkline.replication.digest import RecentDigests
from trunkline.replication.exchange import HEARTBEAT
from trunkline.replication.members import Members
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.results.nodes import Member, NodeRole, RolloutState
from trunkline.runtime.logs import log

INTERVAL = 1.0
"""Seconds between checks."""

DIFFERS_AFTER = 5.0
"""Seconds for which two nodes may answer differently with the same revision, because health reports take time."""

ALERT_AFTER = 12.0
"""Seconds of different answers after which an alert is sent. Before that the node reloads everything."""

MAX_STATUS_AGE = 1.5 * HEARTBEAT
"""Seconds for which the last status of a node is used in comparisons."""

CLOCKS_AFTER = 1.5 * HEARTBEAT
"""Seconds for which clocks must differ, because a message may have been delayed."""

LAGS_AFTER = 10.0
"""Seconds for which a reachable node may answer with an older revision."""

UNREACHABLE = "node_unreachable"
DIFFERS = "node_differs"
LAGS = "node_lags"
TWICE = "node_runs_twice"
SECOND = "second_primary"
SERIALS = "serials_differ"


class ClusterWatch:
    """Compares this node with the others, once per INTERVAL.

    The node that sends alerts (`Members.alerting`) reports the problems of all nodes. A node whose answers differ from
    those of the alerting node reloads everything.
    """

    def __init__(self, node: Node, members: Members) -> None:
        self._node = node
        self._members = members
        self._since: dict[tuple[str, str], float] = {}
        self._digests = RecentDigests(MAX_STATUS_AGE)
        node.share_alerts(members.is_alerting)
        node.unreadable_by_others = members.schemas.unreadable_by_others

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(self._check_nodes())
            group.create_task(self._announce_schema())

    async def _announce_schema(self) -> None:
        """A loop of its own, because a write may have to wait for a long time."""
        while True:
            with suppress(TrunklineError):  # the store reports that it takes no writes
                await self._members.announce_schema()
            await asyncio.sleep(INTERVAL)

    async def _check_nodes(self) -> None:
        while True:
            if len(self._node.config.nodes) > 1:
                await self._members.update_digest()
                await self._compare()
                self._report(TWICE, self._members.names_used_twice(), "nodes_run_twice")
                self._report(SECOND, self._members.primaries(), "two_primaries")
                self._report(SERIALS, self._members.with_other_serials(), "serials_differ")
                self._report_clocks()
                await self._remove_unreachable()
            else:
                for code in (UNREACHABLE, DIFFERS, LAGS, TWICE, SECOND, SERIALS, CLOCKS, ROLLOUT):
                    self._node.problems.clear(code)
            await asyncio.sleep(INTERVAL)

    async def _compare(self) -> None:
        present = {one.name: one for one in self._members.present()}
        this = present.pop(self._node.place)
        alerting = self._members.alerting()
        self._digests.add(this.digest, time.monotonic())
        self._node.review_documents()
        self._report_rollout(present.values() if alerting.name == this.name else ())
        if alerting.name != this.name:
            for code in (UNREACHABLE, DIFFERS, LAGS):
                self._node.problems.clear(code)
            if self._lasts(DIFFERS, alerting.name, DIFFERS_AFTER, self._differs(this, alerting)):
                log.warning(
                    f"{alerting.name} gives different answers from the same revision: copying the configuration again"
                )
                self._since.pop((DIFFERS, alerting.name))
                await self._reload()
            return
        self._node.release_alerts(self._members.last_alert())
        others = present.values()
        silent = [one.name for one in others if not one.reachable]
        differing = [
            one.name for one in others if self._lasts(DIFFERS, one.name, ALERT_AFTER, self._differs(this, one))
        ]
        is_headless = any(one.role is NodeRole.PRIMARY for one in others if not one.reachable)
        behind = nodes_behind(this, others)
        lagging = [one.name for one in others if self._lasts(LAGS, one.name, LAGS_AFTER, one.name in behind)]
        self._report(UNREACHABLE, silent, "primary_unreachable" if is_headless else "nodes_unreachable")
        self._report(DIFFERS, differing, "nodes_differ")
        self._report(LAGS, lagging, "nodes_lag")

    async def _reload(self) -> None:
        """Copies and reads all documents again, and publishes them."""
        try:
            if isinstance(self._node.store, ReplicatedStore):
                await self._node.store.copy_again()
        except TrunklineError as error:
            log.warning(f"the configuration cannot be copied again: {error}")
        else:
            async with self._node.writing, self._node.handing_over():  # closes the store, then opens and reads it again
                pass
        self._node.publish_all()

    async def _remove_unreachable(self) -> None:
        """Removes nodes that have been unreachable for `settings.retention.node_days`, since this process started."""
        days = self._node.config.settings.retention.node_days
        if not self._members.is_alerting():
            return
        for one in self._members.present():
            if self._lasts(UNREACHABLE, one.name, days * 86_400.0, not one.reachable):
                log.warning(f"node {one.name} could not be reached for {days} days: it is removed")
                await self._members.remove(one.name, Principal(SYSTEM_USER, Role.ADMIN))

    def _differs(self, this: Member, other: Member) -> bool:
        """Whether another node answers differently with the same revision. Empty digests are not compared.

        Its digest is up to a heartbeat old. While a server fails and recovers again and again, it is therefore compared
        with all recent digests of this node: copying all documents would delay the next failover.
        """
        is_known = _is_current(other) and bool(this.digest and other.digest)
        return is_known and this.published == other.published and other.digest not in self._digests

    def _lasts(self, problem: str, name: str, seconds: float, exists: bool) -> bool:
        """Whether a problem of a node has existed for that long. `exists` says whether it exists now."""
        if not exists:
            self._since.pop((problem, name), None)
            return False
        return time.monotonic() - self._since.setdefault((problem, name), time.monotonic()) >= seconds

    def _report_rollout(self, others: Iterable[Member]) -> None:
        """Reports that the rollout of new documents is held, at this node or one of the others.

        The problem ends when documents are applied, not when newer ones begin to wait.
        """
        staged = self._node.staged
        is_known = any(one.code == ROLLOUT for one in self._node.problems.present)
        states = (RolloutState.HELD, RolloutState.WAITING) if is_known else (RolloutState.HELD,)
        held = [text(one.because) for one in others if one.reachable and one.rollout in states]
        if staged.is_late and staged.reason_with_remedy:
            held.insert(0, staged.reason_with_remedy)
        self._node.problems.note(ROLLOUT, held[0] if held else None)

    def _report_clocks(self) -> None:
        """Each node does so: which of the clocks is right is not known."""
        wrong = self._members.wrong_clocks()
        if self._lasts(CLOCKS, "", CLOCKS_AFTER, bool(wrong)):
            seconds = round(max(map(abs, wrong.values())), -1)  # messages take different times
            reason = Reason("clocks_differ", nodes=tuple(sorted(wrong)), seconds=round(seconds))
            self._node.problems.report(CLOCKS, reason, log_update=False)
        elif not wrong:
            self._node.problems.clear(CLOCKS)

    def _report(self, code: str, names: Sequence[str], reason: str) -> None:
        self._node.problems.note(code, Reason(reason, nodes=tuple(names)) if names else None)


def nodes_behind(this: Member, others: Collection[Member]) -> set[str]:
    """The nodes that should use the revision of this one, and do not.

    None should during a rollout, or when the primary is silent, even if that does not count as unreachable yet.
    """
    is_primary_silent = any(one.role is NodeRole.PRIMARY and not _is_current(one) for one in others)
    if is_primary_silent or any(one.rollout is not RolloutState.CURRENT for one in (this, *others)):
        return set()
    return {one.name for one in others if _is_current(one) and one.followed < this.followed}


def _is_current(one: Member) -> bool:
    """Whether the node sent its status recently. One that did not is only reported as unreachable."""
    return one.heard is not None and time.time() - one.heard < MAX_STATUS_AGE
