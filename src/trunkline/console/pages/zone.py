"""The page of a zone: edit its records as a draft, preview and apply it, import and export zone files."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from nicegui import events, ui

from trunkline.client import Fetched, Json
from trunkline.client.harm import without_trial
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.bar import DraftActions, DraftBar, DraftStatus
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.drafts.storage import StoredDraft
from trunkline.console.drafts.writing import DraftConflict, describe_conflicts, plan_draft
from trunkline.console.drafts.zone import SWITCHED_ON, RecordInput, RecordRow, ZoneDraft, absolute
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.fields import Fields, field_error
from trunkline.console.parts.formatting import MAX_LISTED, object_path
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.parts.widgets import Text, focus, panel, upload_button
from trunkline.console.previews.confirm import Proposal, confirm_by_name, confirm_proposals
from trunkline.console.previews.harm import as_previewed
from trunkline.console.unsaved_input import leave_page
from trunkline.console.zone.delegation import DelegationSection
from trunkline.console.zone.import_dialog import ask_whether_whole
from trunkline.console.zone.move import ask_for_move
from trunkline.console.zone.sections import (
    DynamicRecords,
    SigningActions,
    SigningSection,
    differs_only_in_dynamic_records,
    draw_unconfirmed,
)
from trunkline.console.zone.table import RecordTable, RowActions
from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.reading.read import read_document
from trunkline.documents.team import Team
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import export_warning_in, read_zone_file
from trunkline.errors import DocumentError, NotFound, Problem, TrunklineError
from trunkline.results.status import DomainStatus

SHOW_FIRST_ERROR = """setTimeout(() => {
  document.querySelector("main .q-field--error, main .refused:not(:empty)")?.scrollIntoView({block: "center"});
}, 60)"""


async def build(ctx: PageContext) -> None:
    """Builds the page. Each user has their own draft of the zone, which is stored until it is applied or discarded."""
    page = _ZonePage(ctx, await ctx.get(Zone, ctx.path["name"]))
    await page.start()


class _ZonePage:
    def __init__(self, ctx: PageContext, fetched: Fetched[Zone]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._stored = StoredDraft(ctx, object_path("zone", fetched.body.name), self._load_saved_draft)
        unchanged_draft = ZoneDraft.of(fetched.body, fetched.revision)
        self._draft, conflicts = unchanged_draft.with_saved_changes(self._stored.read())
        self._access_domains: frozenset[tuple[str, str]] = frozenset()
        self._access_domain_updates = DocumentUpdates(ctx, self._possible_access_domains, self._show_access_domains)
        self._domain_search = RefreshTask(self._search_domains, version="")
        self._zone_refresh = RefreshTask(self._read_current, ctx.state.revision)
        self._may_write = ctx.may_change_object(fetched.body)
        """Whether the user may change the zone as a whole. A team may own only some of the zone's records."""
        self._is_secondary = bool(fetched.body.primaries)
        has_own_names = any(map(ctx.acts_for, ctx.state.name_owners.teams_within(fetched.body.name)))
        self._may_edit = ctx.may_change(Zone.kind) and has_own_names and not self._is_secondary
        self._draw_head()
        with ui.element("section").classes("panel"):
            with ui.element("div").classes("row"):
                Text("h2", self._t("Records"))
                ui.space()
                if self._may_edit:
                    self._first_button = ui.button(self._t("Add records"), icon="add", on_click=self._add)
            if self._is_secondary:
                Text("p", self._t("The records come from the primary servers. Change them on the primary."), "quiet")
            elif ctx.user.teams and not self._may_write:
                Text("p", self._t("You can change only the records of your team's names."), "quiet")
            actions = RowActions(self._save_row, self._delete_row, self._undo_row)
            search = ctx.query.get("search", "")
            self._table = RecordTable(
                self._t, actions, self._read_access_domains, may_write=self._may_edit_row, search=search
            )
        self._dynamic = DynamicRecords(ctx, self._draft.zone)
        self._draw_settings()
        self._delegation = DelegationSection(ctx, lambda: self._draft.zone, self._switch_watch, on=self._is_watched)
        with self._delegation.section:
            parent_server = self._draw_field("parent_server", self._t("Server of the parent zone"))
            parent_server.props["hint"] = self._t("An IP address. Only needed for a private parent zone.")
            self._inputs["parent_server"] = parent_server
        signing_actions = SigningActions(self._switch_signing, self._edit_move, self._end_move)
        self._signing = SigningSection(ctx, self._draft.name, signing_actions, on=self._is_signed)
        draft_actions = DraftActions(lambda: self._apply(), self._discard, self._move_to_new_version)
        self._bar = DraftBar(self._t, draft_actions, "below-content")
        self._conflicts = conflicts
        """The fields in which the draft would replace the changes of others."""
        self._conflict = ""
        self._conflict_reading = RefreshTask(self._show_conflicts)
        self._is_deleted = False
        self._is_behind = False
        """Whether the node has a newer version of the zone than the table."""
        self._show()

    def _may_edit_row(self, row: RecordRow) -> bool:
        is_own = row.before is None or self._ctx.owns_name(absolute(row.before.name, self._draft.name))
        return self._may_edit and is_own

    @property
    def _is_signed(self) -> bool:
        return self._draft.fields["dnssec"] == SWITCHED_ON

    @property
    def _is_watched(self) -> bool:
        return self._draft.fields["watch_delegation"] == SWITCHED_ON

    def _switch_watch(self, on: bool) -> None:
        self._change_field("watch_delegation", SWITCHED_ON if on else "")

    def _switch_signing(self, on: bool) -> None:
        self._change_field("dnssec", SWITCHED_ON if on else "")

    async def _edit_move(self) -> None:
        if move := await ask_for_move(self._ctx, self._draft.name, self._draft.move):
            self._replace_draft(self._draft.with_move(move))

    def _end_move(self) -> None:
        self._replace_draft(self._draft.with_move(None))
        self._focus_first_button()

    def _load_saved_draft(self, saved: Json | None) -> None:
        """Shows the draft that another tab of this browser has stored. Open rows stay open.

        It must not be stored again: tabs with different versions of the zone would answer each other without end.
        """
        unchanged = ZoneDraft.of(self._draft.zone, self._draft.revision)
        draft, self._conflicts = unchanged.with_saved_changes(saved)
        reopened = {}
        for row, typed in self._table.open_rows():
            same = draft.row(row.number) if row.before else draft.row_of_same_set(row.shown)
            draft, number = (draft, same.number) if same else draft.with_new_row(RecordInput())
            reopened[number] = typed
        self._table.forget()
        self._show_draft(draft)
        self._table.reopen(reopened)
        self._conflict_reading.request()

    async def _show_conflicts(self) -> None:
        conflicts = self._conflicts
        text = await describe_conflicts(self._ctx, {DocumentId.of(self._draft.zone): conflicts}) if conflicts else ""
        if conflicts == self._conflicts:
            self._conflict = text
        self._show_bar()

    async def start(self) -> None:
        """Marks the records that share their name with an access domain, and follows later changes."""
        await self._access_domain_updates.follow(self._ctx)
        await self._show_conflicts()
        await self._signing.run_once()
        await self._delegation.run_once()
        self._ctx.on_update(self._update)

    def _read_access_domains(self) -> None:
        self._access_domain_updates.request()
        self._domain_search.request_for(self._table.search_text)

    async def _search_domains(self) -> None:
        text = self._table.search_text.removesuffix(".")
        if not text:
            self._table.show_matching_domains(())
            return
        page = await self._ctx.statuses(DomainStatus, MAX_LISTED, order="key", zone=self._draft.name, contains=text)
        self._table.show_matching_domains(page.rows)

    def _possible_access_domains(self) -> Iterable[DocumentId]:
        """The IDs that access domains would have at the names in the table. Most of these do not exist."""
        return [DocumentId("access_domain", f"{name}/{type}") for name in self._table.names for type in ANSWERS_WITH]

    def _show_access_domains(self, state: ConsoleState) -> None:
        access_domains = frozenset((domain.name, domain.type) for domain in state.of_kind(AccessDomain).values())
        if access_domains != self._access_domains:
            self._access_domains = access_domains
            self._show()

    def _update(self, state: ConsoleState) -> None:
        if self._draft.zone.secondaries:
            self._unconfirmed.request()
        self._delegation.request()
        self._zone_refresh.request_for(state.revision)
        self._signing.request_for(state.revision)

    async def _read_current(self) -> None:
        """Reads the zone, and shows the changes of other users. While a row is edited, it leaves the table as it is."""
        try:
            fetched = await self._ctx.get(Zone, self._draft.name)
        except NotFound:
            self._is_deleted = True
            self._show_bar()
            return
        if self._is_deleted:  # it was restored
            self._is_deleted = False
            self._show_bar()
        if fetched.revision < self._draft.revision or fetched.body == self._draft.zone:
            return  # the fetched zone is outdated or unchanged
        if differs_only_in_dynamic_records(self._draft.zone, fetched.body):  # those never conflict with the draft
            self._draft = replace(self._draft, zone=fetched.body, revision=fetched.revision)
            self._dynamic.show(fetched.body)
            return
        self._is_behind = True
        saved = self._draft.to_json()
        _, conflicts = ZoneDraft.of(fetched.body, fetched.revision).with_saved_changes(saved)
        if conflicts:
            self._conflicts = conflicts
            await self._show_conflicts()
        elif not (self._table.editing or self._conflicts):
            self._show_version(fetched, saved)

    async def _reload(self, saved_draft: Json | None = None) -> None:
        """Reads the zone again, and applies a saved draft to it."""
        self._show_version(await self._ctx.get(Zone, self._draft.name), saved_draft)

    def _show_version(self, fetched: Fetched[Zone], saved_draft: Json | None = None) -> None:
        if bool(fetched.body.primaries) != self._is_secondary:
            ui.navigate.reload()  # primary and secondary zones have different controls
            return
        draft, _ = ZoneDraft.of(fetched.body, fetched.revision).with_saved_changes(saved_draft)
        self._conflict = ""
        self._conflicts = ()
        self._is_behind = False
        self._table.forget()
        self._replace_draft(draft)

    async def _move_to_new_version(self) -> None:
        """Rebases the draft: reads the current version of the zone, and repeats the draft's changes on it."""
        if await self._table.save():
            await self._reload(self._draft.to_json())

    async def _discard(self) -> None:
        await self._reload()
        self._focus_first_button()

    def _draw_head(self) -> None:
        with ui.element("div").classes("row zone-actions"):
            ui.link(self._t("All zones"), "/zones")
            ui.space()
            self._first_button = ui.button(self._t("Download zone file"), icon="download", on_click=self._export)
            self._first_button.props("flat")
            if self._may_edit:
                upload_button(self._t, self._t("Import zone file"), self._import)
            if self._may_write:
                delete = ui.button(self._t("Delete zone"), icon="delete", on_click=self._delete, color=None)
                delete.props("flat").classes("danger")
        self._fields = Fields(self._t)

    def _draw_settings(self) -> None:
        with panel(self._t("Settings and transfers")):
            labels = {
                "ttl": self._t("Default TTL (seconds)"),
                "min_ttl": self._t("Minimum TTL of access domains (seconds)"),
                "remark": self._t("Remark"),
                "primaries": self._t("Primary servers"),
                "secondaries": self._t("Secondary servers"),
            }
            with ui.element("div").classes("columns"):
                self._inputs = {field: self._draw_field(field, label) for field, label in labels.items()}
            hint = self._t("IP addresses, separated by commas. The records are then transferred from these servers.")
            self._inputs["primaries"].props["hint"] = hint
            hint = self._t("IP addresses, separated by commas. These servers may transfer the zone from this node.")
            self._inputs["secondaries"].props["hint"] = hint
            self._unconfirmed = draw_unconfirmed(self._ctx, self._draft.name)

    def _draw_field(self, field: str, label: str) -> ui.input:
        text_input = self._fields.text(field, label, value=self._draft.fields[field])
        text_input.on_value_change(lambda event: self._change_field(field, event.value or ""))
        return text_input if self._may_write else text_input.props("readonly")

    def _show(self) -> None:
        self._table.show(self._draft, self._access_domains)
        self._signing.show_move_buttons(has_move=bool(self._draft.fields["move"]))
        self._show_bar()

    def _show_bar(self) -> None:
        count = self._draft.changes
        summary = self._t("Changes in the draft: {count}", count=count) if count else ""
        conflict = self._t("Another user has deleted this zone.") if self._is_deleted else self._conflict
        is_outdated = self._is_deleted or bool(self._conflicts)
        self._bar.show(DraftStatus(summary, conflict, count > 0, is_outdated, may_keep_mine=not self._is_deleted))

    def _replace_draft(self, draft: ZoneDraft) -> None:
        self._show_draft(draft)
        self._stored.save(draft.to_json())

    def _show_draft(self, draft: ZoneDraft) -> None:
        self._draft = draft
        self._fields.clear_errors()
        for field, text_input in self._inputs.items():
            text_input.set_value(draft.fields[field])
        self._signing.switch.set_value(self._is_signed)
        self._delegation.switch.set_value(self._is_watched)
        self._delegation.request()
        self._dynamic.show(draft.zone)
        self._show()

    def _change_field(self, field: str, value: str) -> None:
        if value == self._draft.fields[field]:  # the page has set the input
            return
        self._draft = replace(self._draft, fields={**self._draft.fields, field: value})
        self._stored.save(self._draft.to_json())
        self._show()

    def _add(self) -> None:
        draft, number = self._draft.with_new_row(RecordInput())
        self._replace_draft(draft)
        self._table.edit(number)

    def _delete_row(self, number: int) -> None:
        self._replace_draft(self._draft.with_row(number, None))
        if not self._draft.has(number):  # the row and its buttons no longer exist
            self._focus_first_button()

    def _focus_first_button(self) -> None:
        """Moves the keyboard focus to a button that always exists. For use after the pressed button was removed."""
        focus(self._first_button)

    def _undo_row(self, number: int) -> None:
        self._replace_draft(self._draft.with_row_reset(number))

    async def _save_row(self, number: int, typed: RecordInput) -> TrunklineError | None:
        """Saves a row in the draft, after the node has checked it together with the rows that it could conflict with.

        Returns None if the row was saved. Otherwise returns the error, and the row stays in edit mode. Problems of the
        other rows are ignored.
        """
        draft, target = self._draft.with_saved_row(number, typed)
        if target != number and self._table.is_editing(target):
            return field_error("name", self._t("This record set is open in another row. Save that row first."))
        checked = draft.with_related_rows(target)
        if not self._may_write:  # the node has the newest record sets of the other owners
            own_rows = (row for row in checked.rows if row.number == target or self._may_edit_row(row))
            checked = replace(checked, rows=tuple(own_rows))
        try:
            with without_trial():
                await self._check(checked)
        except DocumentError as error:
            if problems := checked.row_problems(target, error):
                return DocumentError(problems)
        except TrunklineError as error:
            return error
        if self._draft.has(number):
            self._replace_draft(self._draft.with_saved_row(number, typed)[0])
        if self._is_behind:
            self._zone_refresh.request()
        if target != number:
            self._focus_first_button()
        return None

    async def _check(self, part: ZoneDraft) -> None:
        """Lets the node validate a part of the zone. For a team, it adds the record sets of the other owners."""
        ctx = self._ctx
        teams = [team for team in ctx.user.teams if team in ctx.state.of_kind(Team)]
        await ctx.call(lambda: ctx.client.plan([_zone_of(part)], teams=teams))

    async def _apply(self, imported: ZoneDraft | None = None, warnings: Sequence[Problem] = ()) -> None:
        """Shows a preview and applies the draft, or the draft with an `imported` file, which has these `warnings`. The
        import is forgotten unless it is applied."""
        if imported is None and not await self._table.save():
            return
        draft = imported or self._draft
        drafted = self._draft.to_json()
        self._fields.clear_errors()

        async def propose() -> Proposal:
            zone = await self._ctx.call(_zone_of, draft)
            proposal = await plan_draft(self._ctx, Draft.of(DocumentEdit(draft.zone, zone)))
            return replace(proposal, plan=replace(proposal.plan, warnings=(*warnings, *proposal.plan.warnings)))

        try:
            applied = await confirm_proposals(self._ctx, propose)
        except DraftConflict as conflict:
            if imported:  # the bar shows only the conflicts of the draft
                self._ctx.show_error(conflict)
            await self._read_current()
        except TrunklineError as error:
            self._fields.show_error(draft.with_row_names(error) if isinstance(error, DocumentError) else error)
            ui.run_javascript(SHOW_FIRST_ERROR)
        else:
            if applied:
                remaining = self._draft.to_json()  # another tab may have added to the draft
                await self._reload(None if remaining == drafted else remaining)
                self._focus_first_button()

    async def _export(self) -> None:
        text = await self._ctx.call(self._ctx.client.get_zone_file, self._draft.name)
        ui.download.content(text, f"{self._draft.name}.zone", "text/dns")
        if warning := export_warning_in(text):
            ui.notify(
                self._t.reason(warning), type="warning", multi_line=True, close_button=self._t("Close"), timeout=0
            )

    async def _import(self, event: events.UploadEventArguments) -> None:
        """Shows the preview of the draft together with an uploaded zone file."""
        file = event.file
        text = decode_text(await file.read())
        is_whole = await ask_whether_whole(self._t, file.name) if self._may_write else False
        if is_whole is None:
            return
        # A partial import keeps the rows that are being edited, so they must be valid.
        if not is_whole and not await self._table.save():
            return
        zone_file = await self._ctx.call(read_zone_file, text, self._draft.name, file.name, is_whole=is_whole)
        imported = await self._ctx.call(self._draft.with_imported, zone_file.zone, is_whole=is_whole)
        await self._apply(imported, zone_file.warnings)

    async def _delete(self) -> None:
        t = self._t
        name = self._draft.name
        warning = t("It is deleted immediately. You can restore it from the history.")
        plan = await self._ctx.call(self._ctx.client.plan_deletion, "zone", name)
        if not await confirm_by_name(t, t("Delete zone"), warning, name, t("Delete"), plan):
            return
        with as_previewed(plan):
            is_deleted = await self._ctx.try_call(self._ctx.client.delete, "zone", name)
        if is_deleted:
            self._stored.save(None)
            leave_page("/zones")


def _zone_of(draft: ZoneDraft) -> Zone:
    return read_document(Zone, draft.document(), locate=lambda path: "")


PAGE = Page("/zones/{name:path}", "Zone", "dns", build)
