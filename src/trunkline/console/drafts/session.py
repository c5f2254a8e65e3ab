"""The draft of an open page: editing, preview and writing."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.bar import DraftActions, DraftBar, DraftStatus
from trunkline.console.drafts.draft import DocumentEdit, Draft, members
from trunkline.console.drafts.storage import StoredDraft
from trunkline.console.drafts.summary import planned_change
from trunkline.console.drafts.writing import DraftConflict, after_renamings, describe_conflicts, plan_draft
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.previews.confirm import Proposal, confirm_proposals
from trunkline.documents.document import Document
from trunkline.documents.field_change import FieldChange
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
        actions = DraftActions(lambda: self.review(), self._discard, self._keep_mine, self._use_theirs)
        self._bar = DraftBar(ctx.t, actions)
        self._conflicts: Mapping[DocumentId, Sequence[FieldChange]] = {}
        self._conflict_text = ""
        self._conflict_reading = RefreshTask(self._describe_conflicts, version={})
        self.tasks: list[RefreshTask] = []
        """Tasks that read the page's other data. They run before the page is sent, and again with each new state."""

    async def start(self) -> None:
        """Reads the page's document and all documents that it or the draft refers to, now and after each change."""
        await self._updates.follow(self.ctx)
        await asyncio.gather(*(task.run_once() for task in self.tasks))

    def _update_state(self, state: ConsoleState) -> None:
        """Takes a new state of the node, and merges it into the draft."""
        self.state = state
        merged = self.draft.following(state)
        if merged != self.draft:
            self.draft = merged
            self._stored.save(merged.to_json())
        if not self._is_writing:
            self._redraw()

    def _redraw(self) -> None:
        self._conflicts = self.draft.conflicts(self.state)
        self._conflict_reading.request_for(self._conflicts)
        self._show_bar()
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

    def add_change(self, change: DocumentEdit, earlier: Draft) -> None:
        """Adds a change from a form that was opened with the draft `earlier`.

        The change is based on the version that the document had when the form was opened. So if other users have
        changed the same fields since then, that shows as a conflict.
        """
        self.replace_draft(self.draft.with_merged_change(change, earlier).following(self.state))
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

    async def review(self, *documents: Document) -> None:
        """Shows a preview of the draft as it is now, and applies it if the user agrees. A second click is ignored.

        `documents` are further changes, which are forgotten if the user goes back.
        """
        if self._is_reviewing:
            return
        self._is_reviewing = True
        reviewed = self.draft
        for document in documents:
            reviewed = reviewed.with_document(self.state, document)
        try:
            with self._page:  # attach dialogs to the page, because the card with the button may no longer exist
                if reviewed.changes:
                    await confirm_proposals(self.ctx, partial(self._propose, reviewed, self.draft))
                else:  # the documents take the draft back
                    self._discard()
        except DraftConflict as conflict:  # the bar shows it, and offers both versions
            self.replace_draft(reviewed | self.draft)
            await self.ctx.wait_for_revision(conflict.state.revision)
        finally:
            self._is_reviewing = False
            self._bar.focus()

    async def _propose(self, reviewed: Draft, drafted: Draft) -> Proposal:
        proposal = await plan_draft(self.ctx, reviewed)
        return replace(proposal, send=partial(self._send, proposal, drafted))

    async def _send(self, proposal: Proposal, drafted: Draft, reason: str) -> ApplyResult:
        self._is_writing = True
        try:
            result = await proposal.send(reason)
        finally:
            self._is_writing = False
            self._redraw()
        self.replace_draft(self.draft.without_changes_of(drafted))  # what was added meanwhile stays
        return result

    def _show_bar(self) -> None:
        taken = self.draft.taken_names(self.state)
        status = DraftStatus(
            summary=self._summary(),
            conflict=self._conflict_text if self._conflicts else "",
            has_changes=bool(self.draft.changes),
            is_outdated=bool(self._conflicts),
            may_keep_mine=not (taken or self.draft.uses_deleted(self.state)),
        )
        self._bar.show(status)

    def _summary(self) -> str:
        t = self.ctx.t
        changes = [planned_change(t, change.before, change.after) for change in self.draft.changes.values()]
        return t("Draft, not applied yet: {what}", what="; ".join(changes)) if changes else ""

    async def _describe_conflicts(self) -> None:
        drafted = self.draft
        renamed = await after_renamings(self.ctx, drafted, self.state)
        if renamed != drafted and self.draft is drafted:
            self.replace_draft(renamed)
            return
        self._conflict_text = await describe_conflicts(self.ctx, self._conflicts)
        self._show_bar()

    def _discard(self) -> None:
        self.replace_draft(Draft())

    def _keep_mine(self) -> None:
        self.replace_draft(self.draft.rebased_on(self.state).following(self.state))

    def _use_theirs(self) -> None:
        self.replace_draft(self.draft.rebased_on(self.state, keeps_mine=False).following(self.state))
