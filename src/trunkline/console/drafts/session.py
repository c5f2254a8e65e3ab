"""The draft of an open page: editing, preview and writing."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Collection

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.bar import DraftActions, DraftBar, DraftStatus
from trunkline.console.drafts.draft import DocumentEdit, Draft, members
from trunkline.console.drafts.storage import StoredDraft
from trunkline.console.drafts.summary import past_change, planned_change
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.previews.confirm import confirm_plan
from trunkline.documents.document import Document
from trunkline.errors import Conflict
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult

Update = Callable[[ConsoleState], None]
"""Updates a part of a page."""


class DraftSession:
    """The draft of the page that shows the document `id`. It draws the draft bar, and shows errors to the user.

    `redraw` is called when the draft or the node's state changes.
    """

    def __init__(self, ctx: PageContext, id: DocumentId, redraw: Callable[[], None]) -> None:
        self.ctx = ctx
        self._redraw_page = redraw
        self._updates = DocumentUpdates(ctx, lambda: [id, *id.other_types(), *self.draft.used()], self._update_state)
        self._stored = StoredDraft(ctx, object_path(*id), lambda saved: self._show_draft(Draft.from_json(saved)))
        self.state = ConsoleState()
        self.draft = Draft.from_json(self._stored.read())
        self._is_reviewing = False
        self._is_writing = False
        """While the draft is being written, the page is not redrawn, because its buttons would act on the old draft."""
        self._page = ui.context.client
        actions = DraftActions(self.review, self._discard, self._keep_mine, self._use_theirs)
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

    def may_change(self, id: DocumentId) -> bool:
        """Whether the user may write the document.

        A document that is only in the draft gets its team when it is written, so only its kind is checked.
        """
        if id in self.state.documents:
            return self.ctx.may_change_object(self.state.documents[id])
        return self.document(id) is not None and self.ctx.may_change(id.kind)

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

    def add_change(self, change: DocumentEdit) -> None:
        """Adds a change from a form.

        The change is based on the version that the document had when the form was opened. So if other users have
        changed the document since then, that shows as a conflict.
        """
        self.replace_draft(self.draft.with_change(change))
        self._bar.focus()

    def replace_draft(self, draft: Draft) -> None:
        """Replaces the whole draft."""
        self._stored.save(draft.to_json())
        self._show_draft(draft)

    def _show_draft(self, draft: Draft) -> None:
        """Shows a new draft, which may come from another tab of this browser."""
        self.draft = draft
        self._redraw()
        self._updates.request()

    async def review(self) -> None:
        """Shows a preview and applies the draft if the user agrees. A second click during this is ignored."""
        if self._is_reviewing:
            return
        self._is_reviewing = True
        try:
            with self._page:  # attach dialogs to the page, because the card with the button may no longer exist
                plan = await self.ctx.call(self.ctx.client.plan, self.draft.documents())
                await confirm_plan(self.ctx.t, plan, self._write)
        finally:
            self._is_reviewing = False
            self._bar.focus()

    async def _write(self, reason: str) -> None:
        written_draft = self.draft
        self._is_writing = True
        try:
            await apply_draft(self.ctx, written_draft, self.state, reason)
        finally:
            self._is_writing = False
            self._redraw()
        self.replace_draft(self.draft.without_changes_of(written_draft))  # what was added meanwhile stays

    def _status(self) -> DraftStatus:
        conflicts = self.draft.conflicts(self.state)
        return DraftStatus(
            summary=self._summary(),
            conflict=self._conflict_text(conflicts),
            has_changes=bool(self.draft.changes),
            is_outdated=bool(conflicts),
        )

    def _summary(self) -> str:
        t = self.ctx.t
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
    # The loops raise at the first conflicting document that has a history, and name its last write.
    for kind, key in draft.conflicts(state):
        for write in await ctx.call(ctx.client.history, kind, key, limit=1, changes=1):
            raise Conflict(Reason("changed_by", by=write.by, name=key, revision=write.revision, why=write.why or None))
    raise Conflict(Reason("draft_outdated", revision=state.revision))
