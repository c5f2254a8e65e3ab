"""What `trunkline undo` says without a revision: the last change, and the command that undoes it."""

from trunkline.cli.change_output import changed_objects
from trunkline.cli.hints import hint
from trunkline.cli.output import Output, format_time, grid
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.client.user_writes import MAX_PAGES, PAGE, is_by_user, recent_writes
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason
lazy from trunkline.results.documents import HistoryEntry

MAX_NAMED = 5
"""The most objects of the change that are named."""


def suggest_undo(session: Session) -> None:
    """Prints the last change. Raises NotFound if there is none."""
    write = _last_change(session.client)
    session.print(write, _render(write))


def _last_change(client: Client) -> HistoryEntry:
    """The newest write that a user has made and that can be undone. Changes of tokens cannot be undone."""
    count = 0
    for write in recent_writes(client, MAX_NAMED):
        if is_by_user(write):
            return write
        count += 1
    if count < PAGE * MAX_PAGES:
        raise NotFound(Reason("history_without_changes"))
    raise NotFound(Reason("no_recent_change_by_user", count=count))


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
