"""Dialogs that edit or delete a single document. The node checks each change, and an edit is previewed first."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import cast

from trunkline.client import Fetched, Json
from trunkline.console.console_state import D
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.previews.confirm import confirm_by_name, confirm_write
from trunkline.console.previews.harm import as_previewed
from trunkline.documents.document import Document
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.reading.read import read_data

Inputs = Callable[[Fields, D], Callable[[], Json]]
"""A function that draws the inputs for a document, and returns a function that reads them. For a new document, it gets
a document with only default values."""


async def edit_document(
    ctx: PageContext, model: type[D], name: str, new_title: str, inputs: Inputs[D], action: str = "", classes: str = ""
) -> Document | None:
    """Opens the form for the named document. If `name` is empty, opens a form titled `new_title` for a new document.

    Returns the document that was saved, or None if the user cancelled.
    """
    t = ctx.t
    if name:
        fetched = await ctx.get(model, name)
    else:
        fetched = Fetched(cast(D, model.model_construct(name="")), revision=0)

    def draw(fields: Fields) -> Callable[[], Awaitable[Document | None]]:
        read = inputs(fields, fetched.body)
        return lambda: review_and_save(ctx, model.kind, read(), fetched.revision)

    title = t("Edit {name}", name=name) if name else new_title
    return await fill_in(ctx, title, action or t("Preview"), draw, classes)


async def review_and_save(ctx: PageContext, kind: str, body: Json, expected: int) -> Document | None:
    """Shows a preview, and saves the document if the user agrees. Raises TrunklineError.

    `expected` is the revision that the user edited, or 0 for a new document. Returns the saved document, or None if the
    user went back.
    """
    (entry,) = read_data({SECTION_OF[kind]: [body]})
    document = entry.document
    plan = await ctx.call(ctx.client.plan, [document])
    is_saved = await confirm_write(ctx, plan, ctx.client.put, document, expected=expected)
    return document if is_saved else None


async def delete_document(ctx: PageContext, kind: str, name: str, consequence: str) -> None:
    """Deletes a document after the user has typed its name to confirm. The deletion fails if the document has changed
    since the dialog was opened.

    `consequence` is the dialog's warning, already translated.
    """
    t = ctx.t
    fetched = await ctx.call(ctx.client.get, kind, name)
    plan = await ctx.call(ctx.client.plan_deletion, kind, name)
    title = t("Delete {name}", name=name)
    if await confirm_by_name(t, title, consequence, name, t("Delete"), plan if plan.harm else None):
        with as_previewed(plan.harm):
            await ctx.try_call(ctx.client.delete, kind, name, expected=fetched.revision)
