"""The dialog around a form. It previews the answers that would change, stores unsaved input, and saves the document."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState, DocumentId, stored_document
from trunkline.console.drafts.draft import USER_KINDS, DocumentEdit, Draft, parse_document, values_of
from trunkline.console.drafts.storage import StoredDraft
from trunkline.console.drafts.writing import DraftConflict, name_in_use, plan_draft
from trunkline.console.forms.controls import Controls
from trunkline.console.forms.related import FormContent, RelatedDocuments, applicable, references
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import DEFAULTS, NEW_LABELS, Values
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import field_error
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, dialog_result, titled_dialog
from trunkline.console.previews.confirm import Proposal, draw_answers, draw_consequences, draw_later_answers
from trunkline.console.previews.harm import confirm_harm, draw_harm
from trunkline.console.shared_pools import names_using
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.editing.merge import merge
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.host import host_for
from trunkline.errors import Conflict, NotFound, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, Plan


async def open_form(ctx: PageContext, kind: str, key: str | None) -> str | None:
    """Opens the form of an access domain, pool, address or monitor.

    Without `key`, the form creates a new pool, address or monitor.

    Returns the key after the change was applied, or None if the user cancelled. Raises TrunklineError.
    """
    ids = [] if key is None else [DocumentId(kind, key), *DocumentId(kind, key).other_types()]
    state = await ctx.read_documents(ids)
    if key is not None and DocumentId(kind, key) not in state.documents:
        raise NotFound(Reason("not_found", kind=kind, name=key))
    saved = await FormDialog(ctx, state, kind, key).ask()
    return None if saved is None else saved.key


async def create_related(
    ctx: PageContext, state: ConsoleState, related: RelatedDocuments, owner: Values, kind: str
) -> str | None:
    """Opens the form of a new document for another form to refer to, and returns its key. `owner` is the content of
    that other form. Both documents are written together."""
    defaults = related.defaults(kind, owner)
    form = FormDialog(ctx, state, kind, None, related.draft, ctx.t("Add"), defaults, can_apply=False, host=related.host)
    saved = await form.ask()
    if saved is None:
        return None
    related.draft |= saved.changes
    return saved.key


@dataclass(frozen=True, slots=True)
class SavedForm:
    """What a form returns: the key of its document, and its changes. `applied` is the result of the write, or None if
    the changes are not written yet."""

    key: str
    changes: Draft
    applied: ApplyResult | None = None
    earlier: Draft = field(default_factory=Draft)
    """The draft on which the input is based."""


class FormDialog:
    """The form dialog of a document. If `key` is None, it creates a new document, starting from `defaults`.

    `draft` has other changes that are not written yet. If `to_draft` is given, it is the label of a button that closes
    the form and returns the change without writing it. With `can_apply`, the form has a button Save that writes the
    change. `host` is the name that new monitors ask for; the form of an access domain uses its own.
    """

    def __init__(
        self,
        ctx: PageContext,
        state: ConsoleState,
        kind: str,
        key: str | None,
        draft: Draft | None = None,
        to_draft: str = "",
        defaults: Values | None = None,
        *,
        can_apply: bool = True,
        host: str = "",
    ) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._state = state
        self._kind = kind
        self._key = key
        self._draft = draft or Draft()
        self._earlier = self._draft
        """The draft on which the input is based. Restored input is older than the present draft."""
        self._to_draft = to_draft
        self._can_apply = can_apply
        self._saving = asyncio.Lock()
        self._shows_errors = key is not None  # the form of a new document shows errors only after an attempt to save
        self._related = RelatedDocuments(state, self._draft, host)
        self._original: Document | None = None
        drafted_document = None
        if key is not None:
            self._original = self._draft.original(state, DocumentId(kind, key))
            drafted_document = self._draft.document(state, DocumentId(kind, key))
        if isinstance(drafted_document, AccessDomain):
            self._related.host = host_for(drafted_document.name) or ""
        initial_values = {**DEFAULTS.get(kind, {}), **(defaults or {})}
        self._values = values_of(drafted_document) or initial_values
        self._stored_input = StoredDraft(ctx, f"/forms/{kind}/{key or ''}", lambda saved: None)

    async def ask(self) -> SavedForm | None:
        """Opens the dialog. Returns None if the user cancelled."""
        last_input = self._stored_input.read()
        if last_input is not None:
            self._restore(last_input)
        await self._related.read_missing(self._ctx, references(self._kind, self._values))
        users = None
        if self._original and self._kind in USER_KINDS:
            with suppress(TrunklineError):  # a draft can be edited while the node does not respond
                users = await names_using(self._ctx, DocumentId.of(self._original))
        # The title of a new document is the label of its button, without the ellipsis.
        name = self._t.name(self._kind, self._key or "")
        title = self._t("Edit {name}", name=name) if name else self._t(NEW_LABELS[self._kind]).rstrip(" …")
        with titled_dialog(title, "form-dialog kept") as self._dialog:
            self._dialog.props("persistent")
            if last_input is not None:
                Text("p", self._t("Your input from last time was restored."), "quiet").props("role=status")
            if users and users.total > 1:
                text = self._t("A change applies to {count} names: {names}", count=users.total, names=users.examples)
                Text("p", text, "shared-object")
            create = partial(create_related, self._ctx, self._state, self._related, self._values)
            form = FormContent(self._ctx, self._kind, self._values, self._related, self._changed, create)
            self._controls = Controls(form, new=self._key is None)
            self._preview = Preview(self._t, self._plan)
            self._draw_actions()
        saved: SavedForm | None = await dialog_result(self._dialog)
        return saved

    def _close(self, saved: SavedForm | None = None) -> None:
        """Closes the dialog after a save or a cancel, and deletes the stored input."""
        self._stored_input.save(None)
        self._dialog.submit(saved)

    def _draw_actions(self) -> None:
        t = self._t
        with ui.element("div").classes("actions"):
            if self._can_apply:
                self._reason_input = ui.input(t("Reason (saved in the history)"))
                self._reason_input.props("autocomplete=off").classes("why")
            ui.button(self._t("Cancel"), on_click=lambda: self._close()).props("flat")
            if self._to_draft:
                ui.button(self._to_draft, on_click=self._return_changes).props("flat" if self._can_apply else "")
            if self._can_apply:
                ui.button(self._t("Save"), on_click=self._save)

    def _restore(self, last_input: Json) -> None:
        """Restores the input of a form that was left without saving."""
        self._values = last_input["values"]
        original = last_input["original"]
        self._original = stored_document(KINDS[self._kind], original) if original else None
        self._related.draft |= Draft.from_json(last_input["created"])
        self._earlier = Draft.from_json(last_input.get("earlier"))

    def _changed(self) -> None:
        self._save_input()
        self._preview.update_later()

    def _save_input(self) -> None:
        """Stores the input, so that it survives if the user leaves the page. Saving or cancelling deletes it."""
        original = values_of(self._original) or None
        drafts = {"created": self._created().to_json(), "earlier": self._earlier.to_json()}
        self._stored_input.save({"values": self._values, "original": original, **drafts})

    def _created(self) -> Draft:
        """The new documents that the form refers to."""
        return self._related.created_for(references(self._kind, self._values), self._draft)

    @property
    def _new_name(self) -> str:
        """Empty unless the user has changed the name of an existing document."""
        name = str(self._values.get("name") or self._values.get("endpoint", "")).strip()
        return name if self._key and self._kind in USER_KINDS and name != self._key else ""

    def _document(self) -> Document:
        """The form's content as a document. Raises DocumentError."""
        body = applicable(self._kind, self._values)
        if self._new_name:
            body["name"] = self._key  # a rename is a write of its own
        if self._kind == "address" and not body.get("name"):
            body["name"] = body.get("endpoint", "")
        return parse_document(self._kind, body)

    def _changes(self) -> SavedForm:
        """The change of the form's document, and the new documents that it refers to. Raises DocumentError."""
        document = self._document()
        if self._key is None and self._related.document(DocumentId.of(document)) is not None:
            raise name_in_use(self._t, DocumentId.of(document))
        changes = self._created()
        edit = DocumentEdit(self._original, document)
        if edit.fields or DocumentId.of(document) in self._draft.changes:  # the form may take a drafted change back
            changes |= Draft.of(edit)
        for change in self._changes_of_other_types(document):
            changes = changes.with_change(change)
        return SavedForm(document.key, changes, earlier=self._earlier)

    def _changes_of_other_types(self, document: Document) -> Iterator[DocumentEdit]:
        """Users type the same names for A and AAAA, so a change of them or of their failover is made in both."""
        id = DocumentId.of(document)
        before = self._earlier.changes[id].after if id in self._earlier.changes else self._original
        if not (isinstance(document, AccessDomain) and isinstance(before, AccessDomain)):
            return
        values = {name: getattr(document, name) for name in ("public_names", "page", "fail_over_alone")}
        edited = {name: value for name, value in values.items() if value != getattr(before, name)}
        for other_id in id.other_types() if edited else ():
            if other := self._draft.document(self._state, other_id):
                changed = other.model_copy(update=edited)
                yield DocumentEdit(self._draft.original(self._state, other_id), changed)

    async def _propose(self, *, keeps_mine: bool = False) -> Proposal:
        """The form together with the draft. Raises TrunklineError. With `keeps_mine`, conflicts raise none."""
        ctx = self._ctx
        draft = self._draft
        for change in self._changes().changes.changes.values():
            draft = draft.with_merged_change(change, self._earlier)
        if self._key and self._new_name:
            if not self._can_apply:
                raise field_error("name", self._t("Apply or discard the draft before you change a name."))
            if draft.changes:
                raise field_error("name", self._t("Save a new name on its own, before or after the other changes."))
            arguments = self._kind, self._key, self._new_name
            plan = await ctx.call(ctx.client.plan_rename, *arguments)
            return Proposal.of_call(ctx, plan, partial(ctx.client.rename, *arguments))
        try:
            return await plan_draft(ctx, draft)
        except DraftConflict as conflict:
            if not keeps_mine:
                raise
            return await plan_draft(ctx, draft.rebased_on(conflict.state))

    async def _plan(self) -> Plan | None:
        """The effects of the form together with the draft; None if the node would refuse it."""
        try:
            proposal = await self._propose(keeps_mine=True)
        except TrunklineError as error:
            if self._shows_errors:
                self._controls.show_error(error)
            return None
        self._controls.fields.clear_errors()
        return proposal.plan

    async def _return_changes(self) -> None:
        self._shows_errors = True
        if self._new_name and self._can_apply:
            self._ctx.show_error_text(self._t("A draft cannot hold a new name. Use Save."))
        elif await self._controls.finish() and await self._plan() is not None:
            self._close(self._changes())

    async def _save(self) -> None:
        """Writes the change. A second click is ignored while the write runs."""
        if not self._saving.locked():
            async with self._saving:
                await self._apply()

    async def _apply(self) -> None:
        """Writes the change. If it changes answers that the user has not seen yet, only shows the preview."""
        self._shows_errors = True
        if not await self._controls.finish():
            return
        try:
            saved = self._changes()
            if not (saved.changes.changes or self._new_name):  # the user has changed nothing
                self._close(saved)
                return
            proposal = await self._propose()
            self._controls.fields.clear_errors()
            if not self._preview.ensure_seen(proposal.plan):
                self._rebase(await self._ctx.read_documents(saved.changes.changes))
            elif await confirm_harm(self._t, proposal.plan.harm, self._t("Save")):
                applied = await proposal.write(self._reason_input.value or "")
                self._close(SavedForm(self._new_name or saved.key, saved.changes, applied))
        except Conflict as error:
            if isinstance(error, DraftConflict):
                self._rebase(error.state, keeps_mine=True)
                self._preview.update_later()
            self._ctx.show_error(error)  # not beside the fields, because the next preview clears errors there
        except TrunklineError as error:
            self._preview.clear()
            self._controls.show_error(error)

    def _rebase(self, state: ConsoleState, *, keeps_mine: bool = False) -> None:
        """Shows the changes of others in the inputs. A conflict leaves them as they are, unless it `keeps_mine`."""
        document = self._document()
        current = state.documents.get(DocumentId.of(document))
        if current is None:  # a form never brings a deleted document back
            return
        merged = merge(self._original, document, current)
        if keeps_mine:
            self._state = replace(self._state, documents={**self._state.documents, **state.documents})
        if self._original not in (None, current) and (merged.is_clean or keeps_mine):
            self._original = current
            self._values.clear()
            self._values.update(values_of(merged.mine))
            self._controls.draw()
            self._save_input()


PREVIEW_DELAY = 0.5
"""Seconds after the last input until the preview is updated."""


class Preview:
    """Shows the effects of a form. `plan` asks the node for them, and returns None if the form has errors."""

    def __init__(self, t: Translator, plan: Callable[[], Awaitable[Plan | None]]) -> None:
        self._t = t
        self._plan = plan
        self._input_count = 0
        """How often the user has changed an input. The preview compares it to notice further input."""
        self._shown: Plan | None = None
        """The plan that the user sees, unless there was input since."""
        self._refresh = RefreshTask(self._update)
        self._box = ui.element("div").classes("preview").props("aria-live=polite")

    def update_later(self) -> None:
        """Marks the preview as outdated after an input, and updates it when the user pauses."""
        self._input_count += 1
        self._shown = None
        self._refresh.request()

    def ensure_seen(self, plan: Plan) -> bool:
        """Whether the user has seen the answers that the plan changes. If not, shows them and asks to save again."""
        if not changes_answers(plan) or (self._shown and _answers_of(self._shown) == _answers_of(plan)):
            return True
        self._show(plan)
        with self._box:
            Text("p", self._t("Save again to apply this."), "quiet")
        return False

    def clear(self) -> None:
        """Removes the preview of a form that has errors."""
        self._show(None)

    async def _update(self) -> None:
        handled_count = -1
        while handled_count != self._input_count:  # wait until there was no input for PREVIEW_DELAY
            handled_count = self._input_count
            await asyncio.sleep(PREVIEW_DELAY)
        plan = None if self._box.is_deleted else await self._plan()
        if handled_count == self._input_count and not self._box.is_deleted:
            self._show(plan)

    def _show(self, plan: Plan | None) -> None:
        self._shown = plan
        self._box.clear()
        if plan is not None:
            with self._box:
                draw_harm(self._t, plan.harm)
                if plan.answers:
                    draw_answers(self._t, plan.answers)
                draw_consequences(self._t, plan)
                draw_later_answers(self._t, plan)


def changes_answers(plan: Plan) -> bool:
    """Whether any line gets another answer. A changed TTL alone does not count."""
    return any(before != after for before, after in _answers_of(plan))


def _answers_of(plan: Plan) -> list[tuple[object, object]]:
    """The records and shares of each answer, before and after the change."""
    rows = (*plan.answers, *plan.answers_after_rollout)
    return [((row.before, row.shares_before), (row.after, row.shares_after)) for row in rows]
