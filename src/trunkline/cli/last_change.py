"""What `trunkline undo` says without a revision: the last change, and the command that undoes it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from trunkline.cli.change_output import changed_objects
from trunkline.cli.hints import hint
from trunkline.cli.output import Output, format_time, grid
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.documents.kind_names import SECTION_OF
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason

if TYPE_CHECKING:
    from trunkline.results.documents import HistoryEntry

NODE_ITSELF = "trunkline"
"""The author of writes that a node makes by itself, such as the end of a drain."""

PAGE = 100
MAX_PAGES = 10

MAX_NAMED = 5
"""The most objects of the change that are named."""


def suggest_undo(session: Session) -> None:
    """Prints the last change. Raises NotFound if there is none."""
    write = _last_change(session.client)
    session.print(write, _render(write))


def _last_change(client: Client) -> HistoryEntry:
    """The newest write that a user has made and that can be undone. Changes of tokens cannot be undone."""
    before = None
    for _ in range(MAX_PAGES):
        writes = client.history(limit=PAGE, before=before, changes=MAX_NAMED)
        for write in writes:
            if write.by != NODE_ITSELF and any(change.kind in SECTION_OF for change in write.changes):
                return write
        if len(writes) < PAGE:
            raise NotFound(Reason("history_without_changes"))
        before = writes[-1].revision
    raise NotFound(Reason("no_recent_change_by_user", count=PAGE * MAX_PAGES))


def _render(write: HistoryEntry) -> Output:
    rows = [
        ("last change", f"revision {write.revision} by {write.by}, at {format_time(write.at)}"),
        ("objects", changed_objects(write)),
    ]
    if write.why:
        rows.append(("reason", write.why))
    yield grid(rows)
    yield "to preview the undo: " + hint(f"trunkline undo {write.revision} --dry-run")
    yield "to undo it: " + hint(f"trunkline undo {write.revision}")
