"""Keeps a location from reporting what would move a non-preemptive list, until its checks prove the need.

Results have different ages, and such a move is never taken back. Without this, a cut before both servers would move it:

1. The active member fails three checks, while the last result of the standby is a pass from before the cut.
2. Or both are down, and the standby is the first to be checked after the cut.

So the active member goes out only after a pass of each standby between two of its own failures. And while it is out, a
standby comes in only after the active member has failed once more. All times are monotonic.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from math import inf

from trunkline.checks.check_state import CheckState
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation, Task
from trunkline.health.takeover import Takeover
from trunkline.health.tally import AWAITS_ACTIVE_MEMBER, Tally
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

NO_WRITES = Reason("no_writes")


@dataclass(slots=True, eq=False)
class Witness:
    """A task, and when its checks have shown what. A check *serves* if clients could have used the server."""

    state: CheckState
    monitor: Monitor
    began: float = -inf
    """The start of the last check that has ended."""
    failing_since: float = inf
    """The end of the first of the last checks, if none of them has served."""
    serving_since: float = inf
    """The same, if all of them have served."""
    is_held: bool = False
    """Whether its checks alone would have taken it out, or brought it in."""

    @property
    def is_out(self) -> bool:
        """Whether its report keeps clients away."""
        return self.keeps_out(self.state.tally)

    def keeps_out(self, tally: Tally | None) -> bool:
        if tally is None:
            return False
        is_unsteady = self.monitor.avoid_unsteady and tally.steadiness.fails_often
        return tally.state is TaskState.ALERT or tally.is_standby or is_unsteady

    def note(self, began: float, ended: float, serves: bool | None) -> None:
        """`serves` is None for a check that says nothing."""
        self.began = began
        self.failing_since = min(self.failing_since, ended) if serves is False else inf
        self.serving_since = min(self.serving_since, ended) if serves else inf
        self.is_held = False


class Evidence:
    """The witnesses of one location. `takeovers_of` gives the takeovers in which an address has a part."""

    def __init__(self) -> None:
        self.takeovers_of: Callable[[str], Sequence[Takeover]] = lambda address: ()
        self._by_address: dict[str, dict[Task, Witness]] = {}

    def add(self, witness: Witness) -> None:
        task = witness.state.task
        self._by_address.setdefault(task.address, {})[task] = witness

    def remove(self, task: Task) -> None:
        witnesses = self._by_address[task.address]
        del witnesses[task]
        if not witnesses:
            del self._by_address[task.address]

    def serving_standbys(self, active: Witness) -> set[Witness]:
        """The standbys whose last check has served, and began after the first failure of the active member."""
        if active.failing_since == inf:
            return set()
        standbys = (*tasks for tasks in self._standbys_of(active))
        return {standby for standby in standbys if standby.serving_since < inf and standby.began > active.failing_since}

    def as_counted(self, witness: Witness, seen: Observation, proven: Collection[Witness]) -> Observation:
        """An active member that accepts no writes has failed, unless another server takes over. `proven` are its
        `serving_standbys` at the start of the check."""
        if not (seen.is_standby and self._is_active(witness)):
            return seen
        is_replaced = any(self._candidates(witness)) and (witness.is_out or self._is_proven(witness, proven))
        return seen if is_replaced else replace(seen, ok=False, reason=NO_WRITES, is_standby=False)

    def hold(self, witness: Witness, before: Tally | None, proven: Collection[Witness], now: float) -> None:
        """Takes back what the last check has changed, if the evidence does not suffice yet."""
        after = witness.state.tally
        if after is None or witness.keeps_out(before) == witness.is_out:
            return
        before = before or Tally()
        if witness.is_out:
            witness.is_held = not after.is_standby and not self._may_go_out(witness, before, proven, now)
        else:
            is_promoted = before.is_standby and before.state is not TaskState.ALERT
            witness.is_held = not (is_promoted or self._may_come_in(witness))
        if witness.is_held:
            steadiness = replace(after.steadiness, grade=before.steadiness.grade)
            reason = AWAITS_ACTIVE_MEMBER if before.state is TaskState.ALERT else after.reason
            witness.state.tally = replace(
                after,
                state=before.state,
                since=before.since,
                reason=reason,
                steadiness=steadiness,
                outlook=before.outlook,
            )

    def note_unknown_role(self, witness: Witness) -> None:
        """A database that has never answered takes over from no other: it is more likely to be a standby."""
        tally = witness.state.tally
        if tally and tally.state is TaskState.NO_DATA and witness.monitor.needs_writes:
            is_standby = bool(self.takeovers_of(witness.state.task.address)) and not self._is_active(witness)
            witness.state.tally = replace(tally, is_standby=is_standby)

    def wanted_after(self, checked: Witness, before: Tally | None) -> Iterator[Task]:
        """The tasks that should be checked at once, now that this one has a new result."""
        for standby in (*tasks for tasks in self._standbys_of(checked)):
            awaits_promotion = checked.failing_since < inf and not checked.is_out and _is_healthy_standby(standby)
            is_free = standby.is_held and standby.is_out and self._may_come_in(standby)
            if awaits_promotion or is_free or _lacks_result(standby, checked):
                yield standby.state.task
            if _lacks_new_check(checked, standby):
                yield checked.state.task
        is_promoted = before is not None and before.is_standby and not checked.is_out
        for active in self._active_before(checked):
            is_waiting = (
                active.failing_since < inf and not active.is_out and (active.is_held or checked.monitor.needs_writes)
            )
            is_free = (
                is_waiting and any(self._candidates(active)) and self._is_proven(active, self.serving_standbys(active))
            )
            is_last_down = active.is_held and not (
                active.is_out or active.monitor.needs_writes or any(self._candidates(active))
            )
            if is_promoted or is_free or is_last_down or _lacks_new_check(active, checked):
                yield active.state.task
            if _lacks_result(checked, active):
                yield checked.state.task

    def _may_go_out(self, active: Witness, before: Tally, proven: Collection[Witness], now: float) -> bool:
        """A database that nobody can replace yet gets the time for a restart or a switchover, which costs no client."""
        if not self._is_active(active):
            return True
        if any(self._candidates(active)):
            return self._is_proven(active, proven)
        has_grace = active.monitor.needs_writes and before.state is TaskState.OK
        return not has_grace or now >= active.failing_since + monitor_detection_time(active.monitor)

    def _is_proven(self, active: Witness, proven: Collection[Witness]) -> bool:
        """A standby that is held itself has failed. Waiting for it could be a circle."""
        standbys = (*tasks for tasks in self._candidates(active))
        awaited = (standby for standby in standbys if not (standby.state.is_unable or standby.is_held))
        return all(standby in proven and standby.serving_since < inf for standby in awaited)

    def _may_come_in(self, standby: Witness) -> bool:
        """An active member that is held itself has recovered."""
        out = (active for active in self._active_before(standby) if active.is_out)
        awaited = (active for active in out if not (active.state.is_unable or active.is_held))
        return all(active.failing_since < inf and active.began > standby.serving_since for active in awaited)

    def _is_active(self, witness: Witness) -> bool:
        address = witness.state.task.address
        return any(address in takeover.active for takeover in self.takeovers_of(address))

    def _candidates(self, active: Witness) -> Iterator[Collection[Witness]]:
        """The tasks of each standby that the reports would send clients to."""
        return (tasks for tasks in self._standbys_of(active) if not any(standby.is_out for standby in tasks))

    def _standbys_of(self, active: Witness) -> list[Collection[Witness]]:
        address = active.state.task.address
        names = {*takeover.standbys for takeover in self.takeovers_of(address) if address in takeover.active}
        return [self._by_address[name].values() for name in sorted(names - {address}) if name in self._by_address]

    def _active_before(self, standby: Witness) -> list[Witness]:
        address = standby.state.task.address
        names = {*takeover.active for takeover in self.takeovers_of(address) if address in takeover.standbys}
        return [*self._by_address.get(name, {}).values() for name in sorted(names - {address})]


def _is_healthy_standby(witness: Witness) -> bool:
    tally = witness.state.tally
    return tally is not None and tally.is_standby and not (tally.failures or witness.state.is_unable)


def _lacks_result(standby: Witness, active: Witness) -> bool:
    """Whether the active member may go out, and the standby has not been checked since its first failure."""
    return not (active.is_out or standby.is_out) and standby.began <= active.failing_since < inf


def _lacks_new_check(active: Witness, standby: Witness) -> bool:
    """Whether the standby waits to come in, and the active member has not been checked since its first pass."""
    return standby.is_held and standby.is_out and active.is_out and active.began <= standby.serving_since
