"""The draft of an open page: editing, preview, writing and undo."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Collection
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.bar import DraftActions, DraftBar, DraftStatus
from trunkline.console.drafts.draft import Change, Draft, members
from trunkline.console.drafts.storage import StoredDraft
from trunkline.console.drafts.summary import past_change, planned_change
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.previews.confirm import confirm_plan
from trunkline.console.previews.undo import undo_revision
from trunkline.documents.document import Document
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, ChangeKind

Update = Callable[[ConsoleState], None]
"""Updates a part of a page."""


class DraftSession:
    """The draft of the page that shows the document `id`. It draws the draft bar, and shows errors to the user.

    `redraw` is called when the draft or the node's state changes.
    """

    def __init__(self, ctx: PageContext, id: DocumentId, redraw: Callable[[], None]) -> None:
        self.ctx = ctx
        self._redraw_page = redraw
        self._updates = DocumentUpdates(ctx, lambda: [id, *self.draft.used()], self._update_state)
        self._stored = StoredDraft(ctx, object_path(*id), lambda saved: self._show_draft(Draft.from_json(saved)))
        self.state = ConsoleState()
        self.draft = Draft.from_json(self._stored.read())
        self.applied: ApplyResult | None = None
        self._dialog = asyncio.Lock()
        """Held by the operation whose dialog is open."""
        self._pending: set[str] = set()
        """The names of the operations that run, or that wait for their turn."""
        self._is_writing = False
        """While the draft is being written, the page is not redrawn, because its buttons would act on the old draft."""
        self._page = ui.context.client
        actions = DraftActions(self.review, self._discard, self._keep_mine, self._use_theirs, self.undo)
        self._bar = DraftBar(ctx.t, actions)
        self.tasks: list[RefreshTask] = []
        """Tasks that read the page's other data. They run before the page is sent, and again with each new state."""

    async def start(self) -> None:
        """Reads the page's document and all documents that it or the draft refers to, now and after each change."""
        await self._updates.follow(self.ctx)
        await asyncio.gather(*(task.run_once() for task in self.tasks))

    def _update_state(self, state: ConsoleState) -> None:
        """Takes a new state of the node, and drops changes from the draft that the node already has."""
        self.state = state
        unapplied = self.draft.without_applied(state)
        if unapplied != self.draft:
            self.draft = unapplied
            self._stored.save(unapplied.to_json())
        if not self._is_writing:
            self._redraw()

    def _redraw(self) -> None:
        self._bar.show(self._status())
        for task in self.tasks:
            task.request()
        self._redraw_page()

    def document(self, id: DocumentId) -> Document | None:
        """The document as it is in the draft, or otherwise on the node."""
        return self.draft.document(self.state, id)

    def change_document(self, document: Document) -> None:
        """Adds a change to the draft."""
        self.replace_draft(self.draft.with_document(self.state, document))

    def lists_with(self, domain: DocumentId, member: DocumentId) -> list[Document]:
        """The documents that refer to `member`. Only the access domain `domain` and its pools are searched."""
        owners = map(self.document, [domain, *members(self.document(domain))])
        return [owner for owner in owners if owner and member in members(owner)]

    def add_change(self, change: Change) -> None:
        """Adds a change from a form. Its original is the version from when the form was opened, so that changes by
        other users since then become conflicts."""
        self.replace_draft(self.draft.with_change(change))
        self._bar.focus()

    def replace_draft(self, draft: Draft, applied: ApplyResult | None = None) -> None:
        """Replaces the whole draft. `applied` is what was written just now; the user can undo it."""
        # A write without changes returns the current revision, which may be another user's and must not be undone.
        self.applied = applied if applied and _has_changes(applied) else None
        self._stored.save(draft.to_json())
        self._show_draft(draft)

    def offer_undo(self, applied: ApplyResult) -> None:
        """Offers to undo a write that bypassed the draft, unless the bar is needed to show a draft."""
        if not self.draft.changes:
            self.replace_draft(self.draft, applied)
            self._bar.focus()

    def _show_draft(self, draft: Draft) -> None:
        """Shows a new draft, which may come from another tab of this browser."""
        self.draft = draft
        self._redraw()
        self._updates.request()

    async def review(self) -> None:
        """Shows a preview and applies the draft if the user agrees."""
        await self._run("review", self._review)

    async def undo(self) -> None:
        """Undoes the revision that was applied last on this page, after a preview."""
        if self.applied is not None:
            await self._run("undo", partial(self._undo, self.applied.revision))

    async def _run(self, name: str, operation: Callable[[], Awaitable[object]]) -> None:
        """Runs an operation that has a dialog, after all earlier ones. A second click on the same button is ignored.

        A different operation waits instead of being dropped: the page shows the result of a write before that write's
        operation has ended, so the user may already click the next button.
        """
        if name in self._pending:
            return
        self._pending.add(name)
        try:
            async with self._dialog:
                with self._page:  # attach dialogs to the page, because the card with the button may no longer exist
                    await operation()
        finally:
            self._pending.remove(name)
            self._bar.focus()

    async def _review(self) -> None:
        plan = await self.ctx.call(self.ctx.client.plan, self.draft.documents())
        await confirm_plan(self.ctx.t, plan, self._write)

    async def _write(self, reason: str) -> None:
        written_draft = self.draft
        self._is_writing = True
        try:
            applied = await apply_draft(self.ctx, written_draft, self.state, reason)
        finally:
            self._is_writing = False
            self._redraw()
        added_meanwhile = self.draft.without_changes_of(written_draft)
        self.replace_draft(added_meanwhile, applied=None if added_meanwhile.changes else applied)

    async def _undo(self, revision: int) -> None:
        if await undo_revision(self.ctx, revision):
            self.applied = None
            self._redraw()

    def _status(self) -> DraftStatus:
        conflicts = self.draft.conflicts(self.state)
        return DraftStatus(
            summary=self._summary(),
            conflict=self._conflict_text(conflicts),
            has_changes=bool(self.draft.changes),
            is_outdated=bool(conflicts),
            can_undo=self.applied is not None,
        )

    def _summary(self) -> str:
        t = self.ctx.t
        if self.applied is not None:
            return t("Applied as revision {revision}.", revision=self.applied.revision)
        changes = [planned_change(t, change.before, change.after) for change in self.draft.changes.values()]
        return t("Draft, not applied yet: {what}", what="; ".join(changes)) if changes else ""

    def _conflict_text(self, conflicts: Collection[DocumentId]) -> str:
        t = self.ctx.t
        descriptions = []
        for id in conflicts:
            original = self.draft.changes[id].before
            descriptions.append(past_change(t, *id, before=original, current=self.state.documents.get(id)))
        if not descriptions:
            return ""
        return t("Changed by another user in the meantime: {what}", what="; ".join(descriptions))

    def _discard(self) -> None:
        self.replace_draft(Draft())

    def _keep_mine(self) -> None:
        self.replace_draft(self.draft.rebased_on(self.state))

    def _use_theirs(self) -> None:
        self.replace_draft(self.draft.without(*self.draft.conflicts(self.state)))


MAX_ATTEMPTS = 5
"""The maximum number of attempts to write a draft while other users keep writing other documents."""


def _has_changes(result: ApplyResult) -> bool:
    return any(change.what != ChangeKind.UNCHANGED for change in result.documents)


async def apply_draft(ctx: PageContext, draft: Draft, state: ConsoleState, reason: str) -> ApplyResult:
    """Writes the draft. Raises Conflict if other users changed the same documents; tries again if they changed only
    other documents."""
    for _ in range(MAX_ATTEMPTS):
        if draft.conflicts(state):
            break
        try:
            return await ctx.write(ctx.client.apply, draft.documents(), why=reason, expected=state.revision)
        except Conflict:
            state = await ctx.read_documents(draft.used())
    for kind, key in draft.conflicts(state):
        for write in await ctx.call(ctx.client.history, kind, key, limit=1, changes=1):
            raise Conflict(Reason("changed_by", by=write.by, name=key, revision=write.revision, why=write.why or None))
    raise Conflict(Reason("draft_outdated", revision=state.revision))
