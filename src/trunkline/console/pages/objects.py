"""The lists of pools, addresses and monitors, and the page of one of them."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator
from functools import partial

from nicegui import ui

from trunkline.console.canvas.operations import OperationButtons
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.forms.dialog import open_form
from trunkline.console.i18n import Translator
from trunkline.console.objects.object_rows import reason_text
from trunkline.console.objects.object_table import ObjectTable
from trunkline.console.objects.sections import SECTIONS
from trunkline.console.page import Group, Page
from trunkline.console.page_context import PageContext
from trunkline.console.parts.document_form import fill_in
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import OBJECT_PATHS, display_name, object_path, shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, span
from trunkline.console.parts.relative_time import countdown, format_time
from trunkline.console.parts.state import chip, state_of
from trunkline.console.parts.widgets import Text
from trunkline.console.unsaved_input import leave_page
from trunkline.results.status import AddressStatus, OverrideStatus


async def build_list(ctx: PageContext, kind: str) -> None:
    """The list; later changes update it in place."""
    with ui.element("section").classes("panel"):
        table = ObjectTable(ctx, kind)
    await table.pages.follow(ctx)


async def build_object(ctx: PageContext, kind: str) -> None:
    """The page of one object; later changes update it in place."""
    await ObjectPage(ctx, kind).session.start()


class ObjectPage:
    """Draws itself into the current element. The sections are drawn as soon as the object exists."""

    def __init__(self, ctx: PageContext, kind: str) -> None:
        self._ctx, self._t, self._id = ctx, ctx.t, (kind, ctx.path["name"])
        self._missing = Text("p", ctx.t("There is no object of this name."), "notices")
        self.session = DraftSession(ctx, self._id, self._redraw)
        self._content = ui.element("div")
        self._sections: list[Update] = []

    def _redraw(self) -> None:
        state = self.session.state
        exists = self._id in state.rows and self._id in state.documents
        self._missing.set_visibility(not exists)
        self._content.set_visibility(exists)
        if exists and not self._sections:
            with self._content:
                self._draw()
        for show in self._sections if exists else ():
            show(state)

    def _draw(self) -> None:
        with ui.element("section").classes("panel"):
            self._sections.append(self._draw_state())
            if self._ctx.has_role("operator"):
                self._sections.append(self._draw_buttons())
        with ui.element("div").classes("object-page"):
            for draw in SECTIONS[self._id[0]]:
                with ui.element("section").classes("panel"):
                    if show := draw(self.session, self._id):
                        self._sections.append(show)

    def _draw_state(self) -> Update:
        t = self._t
        Text("h2", t("State"), "visually-hidden")
        label, because = MarkupElement("span"), Text("p", classes="object-reason")
        note = MarkupElement("p", classes="override-note")

        def show(state: ConsoleState) -> None:
            row = state.rows[self._id]
            label.show(chip(t, state_of(row)))
            because.set_text(reason_text(t, row))
            note.show(*_override_note(t, row.override if isinstance(row, AddressStatus) else None))
            note.set_visibility(bool(note.markup))

        return show

    def _draw_buttons(self) -> Update:
        ctx, t, id = self._ctx, self._t, self._id
        with ui.element("div").classes("row object-actions"):
            with ui.element("div").classes("row row-actions"):
                ui.button(t("Edit …"), icon="edit", on_click=lambda: open_form(ctx, *id)).props("dense")
                ui.button(t("Rename …"), on_click=lambda: rename_object(ctx, id)).props("outline dense")
            return OperationButtons(self.session).draw(self._id)


def _override_note(t: Translator, override: OverrideStatus | None) -> Iterator[Markup]:
    """When an operator's override of an address ends, and when the clients of a drained address have left."""
    if override and override.state == "drain":
        if override.drained_at is None:
            names = shorten_list([display_name("access_domain", one) for one in override.still_answered])
            text = span(t("still in the answers of {names}, because nothing else is available", names=names))
        else:
            before = t("leaves caches in {count} s", count="{count}")
            text = countdown(before, override.drained_at, t("no longer in caches: it can be shut down"))
        yield html_tag("strong", {}, text)
    if override and override.expires:
        yield span(t("ends at {when}", when=format_time(t, override.expires)), "block")


async def rename_object(ctx: PageContext, id: DocumentId) -> None:
    """Renames a pool, an address or a monitor together with all references to it, and opens its new page."""
    t, (kind, name) = ctx.t, id

    def draw(fields: Fields) -> Callable[[], Awaitable[str]]:
        Text("p", t("What refers to it follows, and answers stay the same. Use the new name in files, too."))
        new = fields.text("name", t("New name"), value=name).props("autofocus")
        why = fields.text("why", t("Reason (saved in the history)"))

        async def rename() -> str:
            await ctx.write(ctx.client.rename, kind, name, new.value.strip(), why=why.value.strip())
            return str(new.value.strip())

        new.on("keydown.enter", fields.submit)
        return rename

    if renamed := await fill_in(ctx, t("Rename {name}", name=name), t("Rename"), draw):
        leave_page(object_path(kind, renamed))


def _pages(kind: str, title: str, one: str, icon: str, position: int) -> tuple[Page, Page]:
    """The list of a kind, and the page of one of its objects."""
    path = OBJECT_PATHS[kind]
    return (
        Page(path, title, icon, partial(build_list, kind=kind), position=position, group=Group.OBJECTS),
        Page(f"{path}/{{name}}", one, icon, partial(build_object, kind=kind)),
    )


PAGES = (
    *_pages("pool", "Pools", "Pool", "workspaces", 10),
    *_pages("address", "Addresses", "Address", "computer", 11),
    *_pages("monitor", "Monitors", "Monitor", "monitor_heart", 12),
)
