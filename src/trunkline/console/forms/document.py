"""Dialogs that edit or delete a single document. The node checks each change, and an edit is previewed first."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import cast

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.drafts.writing import DraftConflict, review_draft
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.previews.confirm import confirm_by_name
from trunkline.console.previews.harm import as_previewed
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.read import read_document
from trunkline.results.documents import ApplyResult

type Inputs[D] = Callable[[Fields, D], Callable[[], Json]]
"""A function that draws the inputs for a document, and returns a function that reads them. For a new document, it gets
a document with only default values."""


async def edit_document[D: Document](
    ctx: PageContext,
    model: type[D],
    name: str,
    new_title: str,
    inputs: Inputs[D],
    action: str = "",
    classes: str = "",
    complete: Callable[[Draft], Awaitable[Draft]] | None = None,
) -> None:
    """Opens the form for the named document. If `name` is empty, opens a form titled `new_title` for a new document.

    `complete` adds further changes to the same write.
    """
    t = ctx.t
    original = (await ctx.get(model, name)).body if name else None

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult | None]]:
        read = inputs(fields, original or cast(D, model.model_construct(name="")))
        saver = DocumentSaver(ctx, model.kind, original, complete)
        return lambda: saver.review_and_save(read())

    title = t("Edit {name}", name=name) if name else new_title
    await fill_in(ctx, title, action or t("Preview"), draw, classes)


@dataclass(slots=True)
class DocumentSaver:
    """Saves a form whose inputs were filled from `original`, which is None for a new document."""

    ctx: PageContext
    kind: str
    original: Document | None
    complete: Callable[[Draft], Awaitable[Draft]] | None = None
    _shown_conflict: ConsoleState | None = None

    async def review_and_save(self, body: Json) -> ApplyResult | None:
        """Shows a preview, and saves the document if the user agrees. Raises TrunklineError.

        After a conflict has been raised, the next call keeps the user's values of those fields.
        """
        draft = Draft.of(DocumentEdit(self.original, read_document(KINDS[self.kind], body, lambda path: "")))
        if self._shown_conflict:
            draft = draft.rebased_on(self._shown_conflict)
        try:
            return await review_draft(self.ctx, await self.complete(draft) if self.complete else draft)
        except DraftConflict as conflict:
            self._shown_conflict = conflict.state
            raise


async def delete_document(ctx: PageContext, kind: str, name: str, consequence: str) -> None:
    """Deletes a document after the user has typed its name to confirm. The deletion fails if the document has changed
    since the dialog was opened.

    `consequence` is the dialog's warning, already translated.
    """
    t = ctx.t
    plan = await ctx.call(ctx.client.plan_deletion, kind, name)
    title = t("Delete {name}", name=name)
    if await confirm_by_name(t, title, consequence, name, t("Delete"), plan if plan.harm else None):
        with as_previewed(plan):
            await ctx.try_call(ctx.client.delete, kind, name)
