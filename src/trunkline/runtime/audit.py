"""The audit log: one JSON line for each change and each sign-in, even if it is refused.

Each layer knows only some fields of a log line: the API knows the client, and `submit` knows the objects. So each layer
calls `audited`, and the outermost call writes the line.
"""

import time
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import asdict, dataclass
from heapq import nsmallest
from typing import Literal

import structlog

from trunkline.errors import DocumentError, NotReady, StoreUnreadable, TrunklineError
from trunkline.reasons.reason import Reason, reason_of, text
from trunkline.runtime.logs import AUDIT

Event = Literal["change", "sign_in", "sign_out", "read_secrets"]
Outcome = Literal["accepted", "refused", "failed"]

MAX_OBJECTS = 50
"""A log line lists at most this many objects. It also has the total number, and the history lists all objects."""

MAX_TEXT = 500
"""Longer texts are cut, so that a line stays within what log systems accept."""

MAX_ANONYMOUS_LINES = 600
"""The most log lines about unknown callers, per minute and event. They are limited because anybody can cause them."""


@dataclass
class Entry:
    """The fields of a line. Those that are None are left out."""

    event: Event
    outcome: Outcome = "accepted"
    user: str | None = None
    token: str | None = None
    role: str | None = None
    teams: Sequence[str] | None = None
    issuer: str | None = None
    subject: str | None = None
    client: str | None = None
    request: str | None = None
    why: str | None = None
    dry_run: bool | None = None
    revision: int | None = None
    objects: Sequence[str] | None = None
    object_count: int | None = None
    code: str | None = None
    message: str | None = None

    def name_objects(self, keys: Collection[tuple[str, str]]) -> None:
        """Sets the objects that were written or deleted, from their kinds and names."""
        self.objects = [f"{kind} {name}" for kind, name in nsmallest(MAX_OBJECTS, keys)]
        self.object_count = len(keys)

    def end_with(self, outcome: Outcome, reason: Reason) -> None:
        """Sets an outcome other than `accepted`."""
        self.outcome = outcome
        self.code = None if reason.code == "text" else reason.code
        self.message, _ = reason.parts

    def note_error(self, error: BaseException) -> None:
        """Sets the outcome that an exception stands for. An unexpected exception is named only by its type, because its
        text may contain secrets."""
        if isinstance(error, StoreUnreadable | NotReady):
            self.end_with("failed", reason_of(error))
        elif isinstance(error, DocumentError) and error.problems:
            self.end_with("refused", error.problems[0].reason)
            self.message = str(error.problems[0])
        elif isinstance(error, TrunklineError):
            self.end_with("refused", reason_of(error))
        else:
            self.end_with("failed", text(f"internal error or interruption: {type(error).__name__}"))


class AuditLog:
    """Writes entries. They are numbered consecutively in the field `number`, so a gap shows that lines are missing."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._number = 0
        self._minute_ends = 0.0
        self._anonymous_lines: Counter[Event] = Counter()

    def write(self, entry: Entry) -> None:
        """Writes a line, unless unknown callers have caused too many."""
        self._number += 1
        if entry.user is None and not self._allows_anonymous_line(entry.event):
            return
        fields = {name: _shortened(value) for name, value in asdict(entry).items() if value is not None}
        logger = structlog.get_logger(AUDIT)
        write = logger.info if entry.outcome == "accepted" else logger.warning
        write(**fields, number=self._number)

    def _allows_anonymous_line(self, event: Event) -> bool:
        now = self._clock()
        if now >= self._minute_ends:
            self._minute_ends = now + 60
            self._anonymous_lines.clear()
        self._anonymous_lines[event] += 1
        return self._anonymous_lines[event] <= MAX_ANONYMOUS_LINES


def _shortened(value: object) -> object:
    return f"{value[:MAX_TEXT]}…" if isinstance(value, str) and len(value) > MAX_TEXT else value


AUDIT_LOG = AuditLog()

_open_entries: ContextVar[list[Entry] | None] = ContextVar("open audit entries", default=None)
"""Holds the entry that is being filled in. The entry is in a list that is emptied when the line is written, so that
tasks which have inherited the variable do not use a finished entry."""


@contextmanager
def audited(event: Event = "change") -> Iterator[Entry]:
    """Yields the audit entry that the block fills in.

    Inside another `audited` block, this is the entry of the outer block. Otherwise it is a new entry, which is written
    with the block's outcome when the block ends. A successful step without a user, such as the start of a sign-in, is
    not logged.
    """
    if enclosing := _open_entries.get():
        yield enclosing[0]
        return
    entry = Entry(event)
    entries = [entry]
    _open_entries.set(entries)
    try:
        yield entry
    except BaseException as error:
        if entry.outcome == "accepted" and entry.revision is None:
            entry.note_error(error)
        raise
    finally:
        entries.clear()
        if entry.user is not None or entry.outcome != "accepted":
            AUDIT_LOG.write(entry)
