"""What the locations have decided about a task. `health.voting` has the rule."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from trunkline.health.by_line import ByLine, for_client
from trunkline.health.status import SIDELINED_RANKS, Rank
from trunkline.health.tally import NOT_CHECKED
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether a task is up or down, and why. The verdict is `stale` if no location that made it still checks.

    `lines` has the verdict of the locations on each line. It is empty if all lines have the same `rank`. An `unsteady`
    task counts as down. If its checks have lately passed, it is `rank_while_out` a better rank. See also Status.
    """

    state: TaskState
    reason: Reason = NOT_CHECKED
    stale: bool = False
    lines: ByLine[Verdict] = ()
    unsteady: bool = False
    rank_while_out: Rank = Rank.DOWN
    rank_as_replacement: Rank = Rank.UP
    responding: Verdict | None = None
    """The verdict if any HTTP response passed; see `health.responding`. None if no check has failed with one."""

    @property
    def rank(self) -> Rank:
        return self.rank_while_out if self.state is TaskState.ALERT else Rank.UP

    @property
    def is_sidelined_somewhere(self) -> bool:
        return self.rank in SIDELINED_RANKS or any(of_line.rank in SIDELINED_RANKS for _, of_line in self.lines)

    def tolerating(self, rank: Rank) -> Verdict:
        """The verdict if a task of this rank or a better one counts as up."""
        state = TaskState.OK if Rank.UP < self.rank <= rank else self.state
        lines = tuple((line, of_line.tolerating(rank)) for line, of_line in self.lines)
        return replace(self, state=state, lines=lines)

    def on(self, lines: Sequence[str]) -> Verdict:
        """The verdict for a client on these lines, the most specific first."""
        return for_client(self.lines, lines, self) if self.lines else self

    @property
    def detail(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


UNKNOWN = Verdict(TaskState.NO_DATA)
