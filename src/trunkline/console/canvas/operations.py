"""The buttons for a document: immediate actions, overrides of an address, and buttons that open forms."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Literal

from nicegui import ui

from trunkline.console.console_state import STATUS_TYPES, DocumentId, ObjectStatus, row_key
from trunkline.console.drafts.bulk import delete_used_pool
from trunkline.console.drafts.draft import (
    REFERENCES,
    USER_KINDS,
    Draft,
    members,
    move_by,
    values_of,
    with_members,
)
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.forms.dialog import FormDialog, SavedForm
from trunkline.console.forms.related import RelatedDocuments
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import NEW_LABELS, Values
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.formatting import display_name, kind_name, object_path
from trunkline.console.parts.relative_time import HOUR
from trunkline.console.parts.widgets import Text, dialog_result, row_button, titled_dialog
from trunkline.console.previews.confirm import confirm_by_name, confirm_write, draw_answers, draw_consequences
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reading.read import read_document
from trunkline.documents.reference import MonitorReference
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import text
from trunkline.results.documents import ApplyResult
from trunkline.results.status import AddressStatus

Action = Callable[[], object]
Forced = Literal["up", "down", "drain"]


MAX_REFERRERS = 20
"""How many of the documents that refer to a document are listed. The others are only counted."""

OVERRIDE_HOURS = (0, 1, 4, 24, 168)
"""The durations that are offered; 0 means until the override is removed."""


class OperationButtons:
    """The buttons that enable, disable, override, move or delete a document.

    Enabling, disabling and moving change the draft. Overrides and deletions are written at once. An override leaves the
    draft as it is.

    `domain` is the access domain in which pools and addresses can be moved, if there is one.
    """

    def __init__(self, session: DraftSession, domain: DocumentId | None = None) -> None:
        self._session = session
        self._t = session.ctx.t
        self._domain = domain

    def draw(self, id: DocumentId) -> Update:
        """Draws the available actions. An update keeps existing buttons, because a click on a redrawn one is lost."""

        def draw_button(label: str) -> None:
            ui.button(label, on_click=lambda: buttons.current[label]()).props("outline dense")  # runs the newest action

        buttons = Rows[str, Action](ui.element("div").classes("row row-actions"), draw_button)
        return lambda state: buttons.show(self._available_actions(id))

    def _available_actions(self, id: DocumentId) -> dict[str, Action]:
        t = self._t
        document = self._session.document(id)
        if document is None or not self._session.ctx.may_change(id.kind):
            return {}
        actions: dict[str, Action] = {}
        if isinstance(document, AccessDomain | Pool | Address):
            label = t("Disable") if document.enabled else t("Enable")
            actions[label] = partial(self._enable, id, not document.enabled)
        if id.kind == "address":
            actions |= self._override_actions(id.key)
        owners = self._session.lists_with(self._domain, id) if self._domain else []
        # The document is moved in the first list that has other members too.
        owner = next((candidate for candidate in owners if len(members(candidate)) > 1), None)
        if owner is not None:
            actions[t("Move up")] = partial(self._move, owner, id, steps=-1)
            actions[t("Move down")] = partial(self._move, owner, id, steps=1)
        return {**actions, t("Delete …"): partial(self._delete, id)}

    def _override_actions(self, name: str) -> dict[str, Action]:
        t = self._t
        if self._session.document(DocumentId("override", name)) is not None:
            return {t("Remove override"): partial(self._remove_override, name)}
        if ("address", name) not in self._session.state.documents:  # it is new in the draft
            return {}
        return {
            t("Drain …"): partial(self._override, name, "drain"),
            t("Force down …"): partial(self._override, name, "down"),
            t("Force up …"): partial(self._override, name, "up"),
        }

    async def _enable(self, id: DocumentId, enabled: bool) -> None:
        t = self._t
        if id.kind == "access_domain" and not enabled:
            warning = t(
                "Until you enable it again, DNS answers with the zone's own records for this name, if there are any."
            )
            name, _, _ = id.key.partition("/")
            if not await confirm_by_name(t, t("Disable {name}", name=id.key), warning, name, t("Disable")):
                return
        if document := self._session.document(id):
            self._session.change_document(document.model_copy(update={"enabled": enabled}))
            await self._session.review()

    async def _override(self, name: str, state: Forced) -> None:
        if applied := await override_address(self._session.ctx, name, state):
            self._session.offer_undo(applied)

    async def _remove_override(self, name: str) -> None:
        session = self._session
        id = DocumentId("override", name)
        if id in session.draft.changes:
            session.replace_draft(session.draft.without(id))
        else:
            await session.delete(id)

    def _move(self, owner: Document, id: DocumentId, steps: int) -> None:
        reordered = move_by(members(owner), id, steps)
        self._session.change_document(with_members(owner, reordered))

    async def _delete(self, id: DocumentId) -> None:
        t = self._t
        ctx = self._session.ctx
        if referrer_kind := USER_KINDS.get(id.kind):
            row_type = STATUS_TYPES[referrer_kind]
            referrers = await ctx.call(partial(ctx.client.status_page, row_type, limit=MAX_REFERRERS, **id.as_filter()))
            if referrers.count and id.kind == "pool":
                if await delete_used_pool(ctx, id.key, referrers.count):
                    self._session.replace_draft(self._session.draft.without(id))
                return
            if referrers.count:
                referrer_ids = [DocumentId(referrer_kind, row_key(row)) for row in referrers.rows]
                await _show_referrers(t, id, referrer_ids, referrers.count)
                return
        warning = t("It is deleted immediately. You can restore it from the history.")
        name = id.key.partition("/")[0] if id.kind == "access_domain" else id.key
        plan = await ctx.call(ctx.client.plan_deletion, *id)
        if await confirm_by_name(t, t("Delete {name}", name=name), warning, name, t("Delete"), plan):
            await ctx.write(ctx.client.delete, *id)
            self._session.replace_draft(self._session.draft.without(id))


async def _show_referrers(t: Translator, id: DocumentId, referrers: Sequence[DocumentId], count: int) -> None:
    """Lists some of the documents that refer to a document, as links, and says how many others there are."""
    with titled_dialog(t("{name} is in use", name=id.key), "plan") as dialog:
        Text("p", t("It can be deleted when nothing refers to it any more. Remove it first from:"))
        with ui.element("ul").classes("users"):
            for kind, key in referrers:
                with ui.element("li"):
                    Text("span", f"{kind_name(t, kind)} ", "quiet")
                    ui.link(display_name(kind, key), object_path(kind, key))
            if count > len(referrers):
                Text("li", t("… and {count} more", count=count - len(referrers)), "quiet")
        with ui.element("div").classes("actions"):
            ui.button(t("Close"), on_click=dialog.close).props("autofocus")
    await dialog_result(dialog)


class FormButtons:
    """The buttons that edit a document, or add a new member to it. Saving one of their forms changes the draft."""

    def __init__(self, session: DraftSession) -> None:
        self._session = session
        self._t = session.ctx.t

    def draw(self, id: DocumentId) -> Update:
        """Draws the buttons."""
        if self._session.document(id) is not None and self._session.ctx.may_change(id.kind):
            with ui.element("div").classes("row row-actions"):
                ui.button(self._t("Edit …"), icon="edit", on_click=lambda: self.open(id)).props("outline dense")
                if id.kind in REFERENCES:
                    _, member_kind = REFERENCES[id.kind]
                    label = self._t(NEW_LABELS[member_kind])
                    ui.button(label, icon="add", on_click=lambda: self._add(id)).props("outline dense")
        return lambda state: None

    async def open(self, id: DocumentId) -> None:
        """Opens the form of an existing document."""
        if self._session.document(id) is not None:
            self._add_to_draft(await self._form(id.kind, id.key).ask())

    async def _add(self, owner: DocumentId) -> None:
        """Opens the form of a new document, which is then added to `owner`."""
        session = self._session
        _, kind = REFERENCES[owner.kind]
        related = RelatedDocuments(session.state, session.draft)
        defaults = related.defaults(kind, values_of(session.document(owner)))
        saved = await self._form(kind, key=None, defaults=defaults, can_apply=False).ask()
        document = session.document(owner)  # others may have changed it meanwhile
        if saved is None or document is None:
            return
        self._add_to_draft(saved)
        if isinstance(document, Address):
            monitors = (*document.monitors, MonitorReference(monitor=saved.key))
            session.change_document(document.model_copy(update={"monitors": monitors}))
        else:
            session.change_document(with_members(document, [*members(document), DocumentId(kind, saved.key)]))

    def _form(
        self, kind: str, key: str | None, defaults: Values | None = None, *, can_apply: bool = True
    ) -> FormDialog:
        """The form of a document. It can write its change at once only if there is no draft."""
        session = self._session
        label = self._t("Save to draft")
        can_apply = can_apply and not session.draft.changes
        return FormDialog(session.ctx, session.state, kind, key, session.draft, label, defaults, can_apply=can_apply)

    def _add_to_draft(self, saved: SavedForm | None) -> None:
        """Adds the changes of a saved form to the draft. If the form has written them itself, records that write."""
        if saved is None:
            return
        if saved.applied is not None:
            self._session.replace_draft(Draft(), saved.applied)
            return
        for change in saved.changes.changes.values():
            self._session.add_change(change)


def _override_texts(t: Translator, name: str, state: Forced) -> tuple[str, str, str]:
    """The title of the dialog, its button, and what the override does."""
    return {
        "drain": (
            t("Drain {name}", name=name),
            t("Drain"),
            t("DNS stops answering with it. Clients that know it already can use it until the TTL expires."),
        ),
        "down": (
            t("Force {name} down", name=name),
            t("Force down"),
            t("It is treated as down, whatever its health checks report."),
        ),
        "up": (
            t("Force {name} up", name=name),
            t("Force up"),
            t("It is treated as up, whatever its health checks report."),
        ),
    }[state]


def _draw_override(t: Translator, name: str, state: Forced, meaning: str, fields: Fields) -> Callable[[], Override]:
    """Draws the inputs of an override. Returns a function that reads them; that function raises DocumentError."""
    Text("p", meaning)
    reason = fields.text("reason", t("Reason (visible to all users)")).props("autofocus")
    durations = {hours: t("{hours} h", hours=hours) if hours else t("until it is removed") for hours in OVERRIDE_HOURS}
    duration = ui.select(durations, value=0, label=t("Duration")).classes("wide")
    alert = ui.checkbox(t("Send alerts about it meanwhile")).set_visibility(state == "drain")

    def read() -> Override:
        if not reason.value.strip():
            message = text(t("Say why, so that others know when it may end."))
            raise DocumentError([Problem(place="", field="reason", reason=message)])
        expires = round(time.time()) + duration.value * HOUR if duration.value else None
        body = {"name": name, "state": state, "reason": reason.value, "expires": expires, "alert": alert.value}
        return read_document(Override, body, locate=lambda path: "")

    return read


async def override_address(ctx: PageContext, name: str, state: Forced = "drain") -> ApplyResult | None:
    """Opens a dialog that asks for the reason and shows what changes, and then writes the override.

    Returns the result of the write, or None if the user cancelled.
    """
    t = ctx.t
    client = ctx.client
    title, action, meaning = _override_texts(t, name, state)
    # The plan is made before the user has typed a reason, so it uses a placeholder.
    plan = await ctx.call(client.plan, [Override(name=name, state=state, reason="…")])

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult]]:
        read = _draw_override(t, name, state, meaning, fields)
        draw_answers(t, plan.answers)
        draw_consequences(t, plan)

        async def write() -> ApplyResult:
            override = read()
            return await ctx.write(client.put, override, why=override.reason, expected=0)

        return write

    return await fill_in(ctx, title, action, draw, "plan")


async def put_back(ctx: PageContext, name: str) -> None:
    """Removes the override of the address after a preview."""
    fetched = await ctx.get(Override, name)
    plan = await ctx.call(ctx.client.plan_deletion, Override.kind, name)
    await confirm_write(ctx, plan, ctx.client.delete, Override.kind, name, expected=fetched.revision)


def draw_drain_buttons(ctx: PageContext, name: str) -> Callable[[ObjectStatus], None]:
    """Draws the table cell with the buttons that drain an address and put it back.

    Returns a function that updates the cell from the address's status.
    """
    t = ctx.t
    with ui.element("td"):
        drain_button = row_button(t("Drain {name}", name=name), partial(override_address, ctx, name), t("Drain …"))
        put_back_button = row_button(t("Put {name} back", name=name), partial(put_back, ctx, name), t("Put back …"))

    def show(row: ObjectStatus) -> None:
        override = row.override if isinstance(row, AddressStatus) else None
        drain_button.props("no-wrap").set_visibility(override is None)
        put_back_button.props("no-wrap").set_visibility(override is not None and override.state != "up")

    return show
