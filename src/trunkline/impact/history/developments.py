"""Finds which failures have begun or got worse between two states of the engine."""

from collections.abc import Callable, Collection, Sequence
from typing import NamedTuple

from trunkline.impact.history.failing import Statuses, has_relapsed, is_worse
from trunkline.impact.history.following import Difference
from trunkline.impact.problems.avoided_pages import AvoidedPage
from trunkline.impact.problems.lost_pages import LostPage, LostPages
from trunkline.snapshot.state import EngineState


class Seen(NamedTuple):
    """What the node knew at one moment. `state` is None before the first."""

    state: EngineState | None
    pages: LostPages

    @property
    def statuses(self) -> Statuses:
        return self.state.current.addresses if self.state else {}


class Developments(NamedTuple):
    """Each mapping has addresses with their new statuses."""

    began: Statuses
    """They have begun to fail, or fail for further lines or IP addresses."""
    relapsed: Statuses
    """They were sidelined while they passed their checks, and fail again."""
    worsened: Statuses
    """Their checks have failed before, and now prove a failure of further names."""
    unsteady: Collection[str]
    """They were found down, and have turned out to fail only some checks."""
    lost_pages: Sequence[LostPage]
    """Users have begun to meet them."""
    avoided_pages: Sequence[AvoidedPage]
    """Users have met them until this move. The oldest comes first."""

    @property
    def worse(self) -> Statuses:
        """All addresses whose users may have been caught."""
        return {**self.began, **self.relapsed, **self.worsened}


def developments_since(
    before: Seen,
    pages: LostPages,
    failing: Statuses,
    difference: Difference,
    proven: Collection[str],
    is_recorded: Callable[[str], bool],
) -> Developments:
    """Compares what was seen `before` with the `pages` and addresses that are `failing` now.

    The `proven` addresses begin a new failure. `is_recorded` says whether an address has one that lasts.
    """
    known = before.statuses
    changed = {name: failing[name] for name in difference.addresses if name in failing}
    began = {name: status for name, status in changed.items() if is_worse(known.get(name), status)}
    began |= {name: failing[name] for name in (*difference.new_suspects, *proven) if name in failing}
    if before.state is None:  # a failure that an earlier process has recorded merely continues
        began = {name: status for name, status in began.items() if not is_recorded(name)}
    others = {name: status for name, status in changed.items() if name not in began}
    relapsed = {
        name: status for name, status in others.items() if has_relapsed(known.get(name), status) and is_recorded(name)
    }
    worsened = difference.worsened - began.keys() - relapsed.keys()
    lost_before = {(page.key, page.address) for page in before.pages.pages}
    return Developments(
        began=began,
        relapsed=relapsed,
        worsened={name: changed[name] for name in sorted(worsened)},
        unsteady=[name for name, status in others.items() if status.is_unsteady_somewhere],
        lost_pages=[page for page in pages.pages if (page.key, page.address) not in lost_before],
        avoided_pages=_just_avoided(before, pages),
    )


def _just_avoided(before: Seen, pages: LostPages) -> list[AvoidedPage]:
    if before.state is None:
        return []
    known = {(page.key, page.address) for page in LostPages(before.pages.pages, left=before.pages.left).all}
    unknown = (page for page in pages.left if (page.key, page.address) not in known)
    avoided = [page for page in unknown if not page.is_stored_in(before.state.config)]
    return sorted(avoided, key=lambda page: page.began.low)
