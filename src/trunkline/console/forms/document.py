"""Dialogs for one document, which is read, checked by the node, previewed, and saved or deleted."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import cast

from trunkline.client import Fetched, Json
from trunkline.console.console_state import D
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.previews.confirm import confirm_by_name, confirm_write
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTION_OF
from trunkline.documents.reading.read import read_data

Inputs = Callable[[Fields, D], Callable[[], Json]]
"""Draws the inputs for a document, and returns a function that reads them. A new document has only default values."""


async def edit_document(
    ctx: PageContext, model: type[D], name: str, new: str, inputs: Inputs[D], action: str = "", classes: str = ""
) -> Document | None:
    """Opens the form for the named document. If `name` is empty, opens a form with the title `new` for a new document.

    Returns the document that was saved, or None if the user cancelled.
    """
    t = ctx.t
    fetched = await ctx.get(model, name) if name else Fetched(cast(D, model.model_construct(name="")), 0)

    def draw(fields: Fields) -> Callable[[], Awaitable[Document | None]]:
        read = inputs(fields, fetched.body)
        return lambda: review_and_save(ctx, model.kind, read(), fetched.revision)

    title = t("Edit {name}", name=name) if name else new
    return await fill_in(ctx, title, action or t("Preview"), draw, classes)


async def review_and_save(ctx: PageContext, kind: str, body: Json, expected: int) -> Document | None:
    """Shows a preview, saves the document and returns it; None if the user went back. `expected` is the revision that
    was edited, 0 for a new document. Raises TrunklineError."""
    document = read_data({SECTION_OF[kind]: [body]})[0].document
    plan = await ctx.call(ctx.client.plan, [document])
    is_saved = await confirm_write(ctx, plan, ctx.client.put, document, expected=expected)
    return document if is_saved else None


async def delete_document(ctx: PageContext, kind: str, name: str, consequence: str) -> None:
    """Deletes a document after the user typed its name, unless others change it meanwhile. `consequence` is the
    warning, in the user's language."""
    t = ctx.t
    fetched = await ctx.call(ctx.client.get, kind, name)
    if await confirm_by_name(t, t("Delete {name}", name=name), consequence, name, t("Delete")):
        await ctx.try_call(ctx.client.delete, kind, name, expected=fetched.revision)
