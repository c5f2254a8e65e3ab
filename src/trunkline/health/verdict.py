"""What the locations have decided about a task. `health.voting` has the rule."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, replace

from trunkline.health.by_line import ByLine, for_client
from trunkline.health.outlook import BETTER_THAN_ERROR, Outlook
from trunkline.health.status import SIDELINED_RANKS, Rank
from trunkline.health.tally import NOT_CHECKED
from trunkline.health.value import value_class
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


@value_class
class Verdict:
    """Whether a task is up, sidelined or down, and why.

    The task is | `state` | `rank`                 | because
    ------------+---------+------------------------+------------------------------------------
    unknown     | NO_DATA | UP                     | no location has had a result
    up          | OK      | UP                     | too few locations find it down
    sidelined   | ALERT   | one of SIDELINED_RANKS | it is unsteady, or waits for its recovery
    down        | ALERT   | DOWN                   | its checks fail
    """

    state: TaskState
    reason: Reason = NOT_CHECKED
    _: KW_ONLY

    # Only for a task that is up
    rank_as_replacement: Rank = Rank.UP
    """If it has failed lately: sidelined servers up to this rank are doing no worse, and so keep their users."""

    # Only for a task that is sidelined or down
    rank_while_out: Rank = Rank.DOWN
    unsteady: bool = False
    """Whether it is sidelined because many of its checks fail."""

    # For any task
    is_standby: bool = False
    """Whether the server accepts no writes, and so gets no clients even if it is up."""
    stale: bool = False
    """Whether none of the locations that made the verdict still checks."""
    lines: ByLine[Verdict] = ()
    """The verdict of the locations on each line; empty if all lines have the same `rank`."""
    responding: Verdict | None = None
    """The verdict if any HTTP response passed; see `health.responding`. None if no check has failed with one."""
    by_outlook: tuple[Verdict | None, ...] = ()
    """Like `responding`, for each of BETTER_THAN_ERROR. Empty while outlooks are not used."""

    @property
    def rank(self) -> Rank:
        return self.rank_while_out if self.state is TaskState.ALERT else Rank.UP

    @property
    def is_sidelined_somewhere(self) -> bool:
        return self.rank in SIDELINED_RANKS or any(of_line.rank in SIDELINED_RANKS for _, of_line in self.lines)

    def passing(self, outlook: Outlook) -> Verdict:
        """The verdict if the checks with this outlook or a better one passed."""
        if self.by_outlook and outlook in BETTER_THAN_ERROR:
            return self.by_outlook[outlook - 1] or self
        return self.responding or self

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
