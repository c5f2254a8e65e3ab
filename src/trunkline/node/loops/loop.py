"""The interface of the loops that derive state.

    a trigger, or a timer ──► Loop.step(now) ──► Outcome ─┬─► change    ──► the store
                 ▲                                        ├─► findings  ──► the problems of the node
                 └────────────────────────────────────────┴── due_in

A loop never sleeps or retries, and does not handle errors of the store: `runner.py` does all that.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import ClassVar, NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import SYSTEM_USER, StoreSession
from trunkline.reasons.reason import Reason

STEP_TIMEOUT = 300.0
"""Seconds that a step and its write may take, unless the loop has its own `timeout`."""

WATCH_CPU_SHARE = 0.02
"""The share of a core that a loop may use to look for problems."""

WATCHED_TASKS_PER_SECOND = 200
MAX_WATCH_SLOWDOWN = 5.0


def watch_slowdown(task_count: int) -> float:
    """The `slowdown` of a loop that reads the reports on so many health tasks. Failovers need the time more."""
    return min(max(1.0, task_count / WATCHED_TASKS_PER_SECOND), MAX_WATCH_SLOWDOWN)


class Trigger(Enum):
    """An event after which loops take a step at once."""

    DOCUMENTS = auto()
    """The node has newer documents."""
    PUBLICATION = auto()
    """The engine has new answers, after a change of documents, health or the line table."""


class Now(NamedTuple):
    """The time at which a step begins."""

    wall: float
    """Seconds since the epoch."""
    monotonic: float
    """Seconds on a clock that is never adjusted."""
    earliest: float | None = None
    """The `wall` time of the node whose clock is furthest behind; None while the clocks of other nodes are unknown."""


@dataclass(frozen=True, slots=True)
class DerivedChange:
    """Documents that a loop wants to write and to delete."""

    base: Config
    """The documents that the change was derived from. The change is dropped if another writer has since modified a
    document that it puts or deletes."""
    reason: Reason
    """Shown in the history. Its text is in `reasons.texts.changes`."""
    put: Sequence[Document] = ()
    deleted: Sequence[Key] = ()
    is_urgent: bool = False
    """Answers depend on the change, so it takes effect on this node even if the store cannot be written."""
    waits_for_rollout: bool = False
    """Whether the change waits during a staged rollout. A document of the change is then written only after this node
    has applied the documents that it is derived from."""
    author: str = SYSTEM_USER


@dataclass(frozen=True, slots=True)
class Outcome:
    """What a step has found."""

    change: DerivedChange | None = None
    on_written: Callable[[], None] | None = None
    """Called when `change` is in effect, even if the change is empty. A loop uses it to note which work is done."""
    findings: Sequence[Finding] = ()
    """All problems that the loop sees now. A problem that the previous step listed ends if it is not listed again."""
    due_in: float | None = None
    """Seconds until something is due, such as the end of an override. The next step may come earlier."""


class Loop(ABC):
    """A loop takes a step when the node starts, after its triggers, at its interval, and after `Outcome.due_in`."""

    name: ClassVar[str]
    """Identifies the loop in the log and in problems."""
    triggers: ClassVar[frozenset[Trigger]] = frozenset()
    interval: float | None = None
    """Maximum seconds between two steps."""
    slowdown = 1.0
    """The factor by which the last step has lengthened the `interval`."""
    max_cpu_share: float | None = None
    """The interval grows if the steps would use more than this share of a core."""
    timeout: float = STEP_TIMEOUT
    needs_store: ClassVar[bool] = False
    """The loop runs only while the store is open, and takes a step each time the store is opened."""
    on_one_node: ClassVar[bool] = False
    """If True, only one of several nodes runs the loop. Otherwise all nodes do, and the first to write a
    change wins."""

    def __init__(self) -> None:
        self.due = asyncio.Event()
        """Set this event to have the loop take a step at once."""

    @abstractmethod
    async def step(self, now: Now) -> Outcome:
        """Finds what should be stored and reported now. After an error or a conflict, the step is repeated."""

    def stand_by(self) -> None:  # noqa: B027 - most loops have nothing to forget
        """Called in place of `step` while another node runs the loop."""


class StoreLoop(Loop):
    """A loop that maintains what is in the store, and so runs only while the store is open."""

    needs_store = True

    def __init__(self, documents: StoreSession) -> None:
        super().__init__()
        self._documents = documents
