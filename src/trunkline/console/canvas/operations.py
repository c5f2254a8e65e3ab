"""The buttons for a document: immediate actions, overrides of an address, and buttons that open forms."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from inspect import isawaitable

from nicegui import ui

from trunkline.console.console_state import STATUS_TYPES, ConsoleState, DocumentId, row_key
from trunkline.console.drafts.bulk import delete_used_pool
from trunkline.console.drafts.draft import (
    REFERENCES,
    USER_KINDS,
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
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import display_name, kind_name, object_path
from trunkline.console.parts.widgets import Text, dialog_result, on_page, titled_dialog
from trunkline.console.previews.confirm import confirm_deletion
from trunkline.console.previews.harm import as_previewed
from trunkline.console.servers.dialogs import remove_server
from trunkline.console.take_out.actions import end_silence, force_up, put_back, silence_address
from trunkline.console.take_out.drain import drain_address
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.monitors.host import host_for
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reference import MonitorReference
from trunkline.documents.values.dns_name import unicode_name

Action = Callable[[], object]


MAX_REFERRERS = 20
"""How many of the documents that refer to a document are listed. The others are only counted."""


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
        buttons = _draw_actions(ui.element("div").classes("row row-actions"), _outline_button)
        return lambda state: buttons.show(self._drain_action(id) | self._available_actions(id))

    def draw_with_menu(self, id: DocumentId, further_actions: Mapping[str, Action]) -> Update:
        """Draws the buttons that drain or silence an address. Other actions, and `further_actions`, are in a menu."""
        buttons = _draw_actions(ui.element("div").classes("row row-actions"), _outline_button)
        with ui.button(self._t("More")).props("flat dense icon-right=expand_more aria-haspopup=menu"):
            menu = _draw_actions(ui.menu(), _menu_item)

        def show(state: ConsoleState) -> None:
            buttons.show(self._drain_action(id) | self._silence_action(id.key))
            menu.show({**further_actions, **self._available_actions(id)})

        return show

    def _available_actions(self, id: DocumentId) -> dict[str, Action]:
        t = self._t
        document = self._session.document(id)
        if document is None or not self._session.may_change(id):
            return {}
        actions: dict[str, Action] = {}
        other_types = [other for other in id.other_types() if other in self._session.state.documents]
        if isinstance(document, AccessDomain | Pool | Address):
            label = t("Disable") if document.enabled else t("Enable")
            actions[label] = partial(self._enable, [id, *other_types], not document.enabled)
        if isinstance(document, AccessDomain) and other_types:
            type_ = document.type
            label = t("Disable only {type}", type=type_) if document.enabled else t("Enable only {type}", type=type_)
            actions[label] = partial(self._enable, [id], not document.enabled)
            actions[t("Delete …")] = partial(self._delete_domains, document.name, [id, *other_types])
            actions[t("Delete only {type} …", type=type_)] = partial(self._delete_domains, document.name, [id])
            return actions
        if self._can_override(id) and DocumentId(Override.kind, id.key) not in self._session.state.documents:
            actions[t("Force up …")] = partial(force_up, self._session.ctx, id.key)
        owners = self._session.lists_with(self._domain, id) if self._domain else []
        # The document is moved in the first list that has other members too.
        owner = next((candidate for candidate in owners if len(members(candidate)) > 1), None)
        if owner is not None and self._session.may_change(DocumentId.of(owner)):
            actions[t("Move up")] = partial(self._move, owner, id, steps=-1)
            actions[t("Move down")] = partial(self._move, owner, id, steps=1)
        return {**actions, t("Delete …"): partial(self._delete, id)}

    def _can_override(self, id: DocumentId) -> bool:
        """Whether the document is an address that the node has, and the user may override it."""
        return id.kind == "address" and self._session.ctx.may_change_object(self._session.state.documents.get(id))

    def _drain_action(self, id: DocumentId) -> dict[str, Action]:
        """The action that drains an address. If the address has an override, the action that ends the override."""
        t = self._t
        if not self._can_override(id):
            return {}
        override = self._session.state.documents.get(DocumentId(Override.kind, id.key))
        if not isinstance(override, Override):
            return {t("Drain …"): partial(drain_address, self._session.ctx, id.key)}
        label = t("Remove override") if override.state == "up" else t("Put back …")
        return {label: partial(put_back, self._session.ctx, id.key)}

    def _silence_action(self, name: str) -> dict[str, Action]:
        if DocumentId("silence", name) in self._session.state.documents:
            return {self._t("End silence"): partial(end_silence, self._session.ctx, name)}
        return {self._t("Silence …"): partial(silence_address, self._session.ctx, name)}

    async def _enable(self, ids: Sequence[DocumentId], enabled: bool) -> None:
        documents = [document for document in map(self._session.document, ids) if document]
        if documents:
            await self._session.review(*(document.model_copy(update={"enabled": enabled}) for document in documents))

    def _move(self, owner: Document, id: DocumentId, steps: int) -> None:
        reordered = move_by(members(owner), id, steps)
        self._session.change_document(with_members(owner, reordered))

    async def _delete_domains(self, name: str, ids: Sequence[DocumentId]) -> None:
        """Deletes one access domain or all of a name, and offers to delete what only they use."""
        ctx = self._session.ctx
        target = AccessDomain.kind, name if len(ids) > 1 else ids[0].key
        plan = await ctx.call(ctx.client.plan_deletion, *target)
        wider_plan = await ctx.call(ctx.client.plan_deletion, *target, with_unused=True)
        domains = (domain for domain in map(self._session.document, ids) if isinstance(domain, AccessDomain))
        names = [name, *(public_name for domain in domains for public_name in domain.public_names)]
        if chosen := await confirm_deletion(self._t, name, plan, wider_plan, [*names, *map(unicode_name, names)]):
            with as_previewed(chosen):
                await ctx.write(ctx.client.delete, *target, with_unused=chosen is wider_plan)
            deleted = (DocumentId(change.kind, change.key) for change in chosen.documents)
            self._session.replace_draft(self._session.draft.without(*deleted))

    async def _delete(self, id: DocumentId) -> None:
        if id.kind == AccessDomain.kind:
            await self._delete_domains(id.key.rpartition("/")[0], [id])
            return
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
                if await _show_referrers(t, id, referrer_ids, referrers.count):
                    await remove_server(ctx, await ctx.call(ctx.client.server, id.key))
                return
        plan = await ctx.call(ctx.client.plan_deletion, *id)
        if await confirm_deletion(t, id.key, plan):
            with as_previewed(plan):
                await ctx.write(ctx.client.delete, *id)
            self._session.replace_draft(self._session.draft.without(id))


def _draw_actions(parent: ui.element, draw: Callable[[str, Action], None]) -> Rows[str, Action]:
    """Keeps a control for each action in `parent`. A click runs the newest action that has its label."""

    def draw_control(label: str) -> None:
        async def run() -> None:
            result = controls.current[label]()
            if isawaitable(result):
                await result

        draw(label, on_page(run))

    controls = Rows[str, Action](parent, draw_control)
    return controls


def _outline_button(label: str, action: Action) -> None:
    ui.button(label, on_click=action).props("outline dense")


def _menu_item(label: str, action: Action) -> None:
    ui.menu_item(label, action).props("role=menuitem")


async def _show_referrers(t: Translator, id: DocumentId, referrers: Sequence[DocumentId], count: int) -> bool:
    """Lists some of the documents that refer to a document, as links, and says how many others there are.
    Returns whether the user wants to remove the server of an address instead."""
    with titled_dialog(t("{name} is in use", name=t.name(*id)), "plan") as dialog:
        Text("p", t("It can be deleted when nothing refers to it any more. Remove it first from:"))
        with ui.element("ul").classes("users"):
            for kind, key in referrers:
                with ui.element("li"):
                    Text("span", f"{kind_name(t, kind)} ", "quiet")
                    ui.link(display_name(t, kind, key), object_path(kind, key))
            if count > len(referrers):
                Text("li", t("… and {count} more", count=count - len(referrers)), "quiet")
        with ui.element("div").classes("actions"):
            if id.kind == Address.kind:
                ui.button(t("Remove the whole server …"), on_click=lambda: dialog.submit(True)).props("outline")
            ui.button(t("Close"), on_click=dialog.close).props("autofocus")
    return bool(await dialog_result(dialog))


class FormButtons:
    """The buttons that edit a document, or add a new member to it. Saving one of their forms changes the draft."""

    def __init__(self, session: DraftSession, renamed: Callable[[DocumentId], None]) -> None:
        self._renamed = renamed
        self._session = session
        self._t = session.ctx.t

    def draw(self, id: DocumentId) -> Update:
        """Draws the buttons."""
        if self._session.may_change(id):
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
            saved = await self._form(id.kind, id.key).ask()
            self._add_to_draft(saved)
            if saved and saved.key != id.key:
                self._renamed(DocumentId(id.kind, saved.key))

    async def _add(self, owner: DocumentId) -> None:
        """Opens the form of a new document, which is then added to `owner`."""
        session = self._session
        _, kind = REFERENCES[owner.kind]
        related = RelatedDocuments(session.state, session.draft, self._host())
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
        """The form of a document. Only if the draft is empty can the form write its change directly to the node."""
        session = self._session
        label = self._t("Save to draft")
        can_apply = can_apply and not session.draft.changes
        return FormDialog(
            session.ctx,
            session.state,
            kind,
            key,
            session.draft,
            label,
            defaults,
            can_apply=can_apply,
            host=self._host(),
        )

    def _host(self) -> str:
        """The name that new monitors ask for: that of the page's access domain, if it has exactly one."""
        documents = self._session.state.documents.values()
        names = {document.name for document in documents if isinstance(document, AccessDomain)}
        host = host_for(names.pop()) if len(names) == 1 else None
        return host or ""

    def _add_to_draft(self, saved: SavedForm | None) -> None:
        """Adds the changes of a saved form to the draft. Does nothing if the form has applied them itself."""
        if saved is None or saved.applied is not None:
            return
        for change in saved.changes.changes.values():
            self._session.add_change(change, saved.earlier)
