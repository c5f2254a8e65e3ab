"""The sections of a zone's page besides its own records: DNSSEC, secondary servers, and dynamic updates."""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from nicegui import ui

from trunkline.console.drafts.zone import RecordInput, absolute
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, copy_button, panel, row_button
from trunkline.console.previews.confirm import confirm_action, confirm_by_name
from trunkline.console.previews.harm import as_previewed
from trunkline.console.zone.move import draw_move_check, draw_move_status
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotFound, TrunklineError
from trunkline.results.security import KeyStatus, MoveStatus, ZoneSigningStatus
from trunkline.results.status import ZoneStatus


class SigningActions(NamedTuple):
    """What the DNSSEC section changes in the page's draft. `switch` is called with True to sign the zone."""

    switch: Callable[[bool], None]
    edit_move: Callable[[], Awaitable[None]]
    end_move: Callable[[], None]


class SigningSection(RefreshTask):
    """The DNSSEC section: the DS record for the registrar, key rollover, and moves between providers."""

    def __init__(self, ctx: PageContext, zone: str, actions: SigningActions, *, on: bool) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._t = ctx.t
        self._zone = zone
        self._may_write = ctx.may_change(Zone.kind) and ctx.owns_zone(zone)
        self._shown: ZoneSigningStatus | None = None
        with panel("DNSSEC"):
            self.switch = ui.switch(
                self._t("Sign this zone"), value=on, on_change=lambda event: actions.switch(event.value)
            )
            self.switch.set_enabled(self._may_write)
            self._body = ui.element("div")
            with ui.element("div").props("role=status"):
                self._parent_ds_result = Text("p")
                self._next_step = Text("p")
            self._move_check = ui.element("div")
            with ui.row().classes("actions") as move_buttons:
                self._edit_move = ui.button(on_click=actions.edit_move).props("flat")
                self._end_move = ui.button(self._t("End the move"), on_click=actions.end_move).props("flat")
            move_buttons.set_visibility(self._may_write)

    def show_move_buttons(self, *, has_move: bool) -> None:
        """Shows the buttons for a draft with or without a move."""
        self._edit_move.set_text(self._t("Edit the move") if has_move else self._t("Move from or to another provider"))
        self._end_move.set_visibility(has_move)

    async def _read(self) -> None:
        status = None
        with suppress(NotFound):  # the zone is deleted
            status = await self._ctx.call(self._ctx.client.dnssec, self._zone)
        if status != self._shown:
            if _move_of(status) != _move_of(self._shown):
                self._clear_check()
            self._shown = status
            with self._body.clear():
                self._draw(status)

    def _draw(self, status: ZoneSigningStatus | None) -> None:
        if not status or not status.signed:
            self._clear_check()
            return
        if status.move:
            draw_move_status(self._t, status.move)
        Text("p", self._t.reason(status.reason))
        keys = status.keys
        for key in keys:
            self._draw_key(key, is_old=key is not keys[-1])
        with ui.row().classes("actions"):
            check = self._t("Check the move") if status.move else self._t("Check the parent")
            ui.button(check, on_click=self._check_parent).props("flat")
            if self._may_write and len(keys) == 1 and not status.move:
                ui.button(self._t("Add a new key"), on_click=self._add_key).props("flat")
            elif self._may_write and len(keys) > 1 and not keys[0].ends:
                ui.button(self._t("Retire the old key"), on_click=self._retire_key).props("flat")

    def _draw_key(self, key: KeyStatus, *, is_old: bool) -> None:
        label = self._t("DS record of the old key {tag}" if is_old else "DS record of key {tag}", tag=key.tag)
        with ui.element("div").classes("row"):
            ds = ui.input(label, value=key.ds).props("readonly").classes("wide mono")
            copy_button(self._t, ds, Text("span").props("role=status"))
        with ui.element("details"):
            Text("summary", self._t("DNSKEY record, for registrars that ask for the key"))
            Text("p", key.dnskey, "mono answer")

    def _clear_check(self) -> None:
        self._parent_ds_result.set_text("")
        self._next_step.set_text("")
        self._move_check.clear()

    async def _check_parent(self) -> None:
        is_moving = _move_of(self._shown) is not None
        self._clear_check()
        if is_moving:
            self._parent_ds_result.set_text(self._t("Querying the parent and the other provider …"))
        else:
            self._parent_ds_result.set_text(self._t("Asking the parent …"))
        client = self._ctx.client
        step = ""
        check = client.check_move if is_moving and self._may_write else client.parent_ds
        try:
            parent = await self._ctx.call(check, self._zone)
            if parent.move:
                with self._move_check.clear():
                    draw_move_check(self._t, parent.move)
            text = self._t.reason(parent.reason)
            if parent.next_reason:
                step = self._t("Next: {step}", step=self._t.reason(parent.next_reason))
        except TrunklineError as error:
            text = self._t.refusal(error)
        self._parent_ds_result.set_text(text)
        self._next_step.set_text(step)

    async def _add_key(self) -> None:
        if await self._ctx.try_call(self._ctx.client.roll_key, self._zone):
            self.request()  # reads the status again, and redraws the section

    async def _retire_key(self) -> None:
        if await self._ctx.try_call(self._ctx.client.retire_key, self._zone):
            self.request()  # reads the status again, and redraws the section


def _move_of(status: ZoneSigningStatus | None) -> MoveStatus | None:
    return status.move if status else None


def draw_unconfirmed(ctx: PageContext, zone: str) -> RefreshTask:
    """Draws the secondary servers of a zone that have not confirmed its latest serial. Returns the task that reads
    them."""
    t = ctx.t
    text = Text("p", classes="quiet").props("role=status")

    async def read() -> None:
        rows = await ctx.call(lambda: ctx.client.statuses(ZoneStatus, contains=zone))
        unconfirmed = [*row.unconfirmed for row in rows if row.name == zone]
        lines = []
        for secondary in unconfirmed:
            reason = t.reason(secondary.reason)
            lines.append(
                t("{server} has not confirmed the latest serial: {reason}", server=secondary.server, reason=reason)
            )
        text.set_text("\n".join(lines))

    return RefreshTask(read)


class DynamicRecords:
    """The records from dynamic updates. The section is hidden if the zone has neither such records nor update keys."""

    def __init__(self, ctx: PageContext, zone: Zone) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._zone = zone.name
        with panel(self._t("Records from dynamic updates")) as self._section:
            self._keys = Text("p", classes="quiet")
            titles = (self._t("Host"), self._t("Record type"), self._t("TTL"), self._t("Value"), "")
            self._table = DataTable(titles, self._cells, self._t("No records found."), self._draw_actions)
        self.show(zone)

    def show(self, zone: Zone) -> None:
        """Shows the dynamic records of `zone`, which is the node's version of the zone and not a draft."""
        records = [RecordInput.of(record, self._zone) for record in zone.dynamic_records]
        key_names = dict.fromkeys(permission.key.name for permission in zone.updates)  # without duplicates
        keys = ", ".join(key_names)
        self._keys.set_text(self._t("Tools write them with these keys: {keys}", keys=keys) if keys else "")
        self._table.show({f"{record.name} {record.type}": record for record in records})
        self._section.set_visibility(bool(records or keys))

    def _cells(self, record: RecordInput) -> tuple[str | Cell, ...]:
        return (
            Cell(record.name, "mono"),
            Cell(record.type, "mono"),
            Cell(record.ttl or self._t("default"), "mono"),
            Cell(record.data, "mono value"),
        )

    def _draw_actions(self, key: str) -> None:
        name, _, type_ = key.rpartition(" ")
        with ui.element("td").classes("row-actions"):
            if self._ctx.may_use("DELETE /dynamic_records") and self._ctx.owns_name(absolute(name, self._zone)):
                row_button(self._t("Delete {name}", name=key), partial(self._delete, name, type_), icon="delete")

    async def _delete(self, name: str, type_: str) -> None:
        title = self._t("Delete {name}", name=f"{name} {type_}")
        warning = self._t("The tool that wrote the record may still need it.")
        full_name = absolute(name, self._zone)
        plan = await self._ctx.call(self._ctx.client.plan_dynamic_deletion, full_name, type_)
        if plan.harm:
            is_confirmed = await confirm_by_name(self._t, title, warning, full_name, self._t("Delete"), plan)
        else:
            is_confirmed = await confirm_action(self._t, title, warning, self._t("Delete"))
        if is_confirmed:
            with as_previewed(plan):
                await self._ctx.try_call(self._ctx.client.delete_dynamic_records, full_name, type_)


def differs_only_in_dynamic_records(before: Zone, after: Zone) -> bool:
    """Whether two versions of a zone differ only in their records from dynamic updates."""
    return before.model_copy(update={"dynamic_records": after.dynamic_records}) == after
