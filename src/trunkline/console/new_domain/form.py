"""The form of a new access domain: scenario, name and zone, servers, health check, and what will be created."""

import asyncio
from collections.abc import Callable, Sequence
from functools import partial

from nicegui import ui

from trunkline.client.harm import without_trial
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.draft import Draft, members
from trunkline.console.drafts.writing import write_draft
from trunkline.console.forms.dialog import PREVIEW_DELAY
from trunkline.console.i18n import Translator
from trunkline.console.new_domain.check_inputs import CheckInputs
from trunkline.console.new_domain.name_inputs import NameInputs
from trunkline.console.new_domain.own_pools import OwnPools
from trunkline.console.new_domain.pictures import picture_of
from trunkline.console.new_domain.scenario_inputs import TEXTS, ScenarioInputs
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.fields import Fields, field_error
from trunkline.console.parts.formatting import document_title, site_name
from trunkline.console.parts.markup import MarkupElement
from trunkline.console.parts.price import draw_price
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, named, panel
from trunkline.console.previews.confirm import confirm_action, draw_warning
from trunkline.console.shared_pools import find_name, read_monitors
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.pool import Address, Pool
from trunkline.errors import DocumentError, TrunklineError
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.scenarios.notes import promise, promised_seconds, way_back
from trunkline.scenarios.presets import SCENARIOS

EMPTY = "custom"
"""The code of the scenario without pools."""

ALERTS_ONLY = "health_check_only"
"""The code of the scenario without failover."""


class NewDomainForm:
    """Creates a disabled access domain and all its objects in one write. Then passes the access domain of each
    record type and the name that users type to `created`. `node_addresses` are suggested for the name servers of a new
    zone."""

    def __init__(
        self, ctx: PageContext, node_addresses: Sequence[str], created: Callable[[Sequence[AccessDomain], str], None]
    ) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._created = created
        self._scenario = ""
        self._has_input = False
        self._keeps_check = False  # IPv6 that is added to a name gets the check of its IPv4
        self._shows_errors = False  # errors appear only after an attempt to create
        self._creating = asyncio.Lock()
        self._input_count = 0
        self._shown: Draft | None = None
        """The draft of the preview, until the next input."""
        self._refresh = RefreshTask(self._update_after_pause)
        with panel(t("Scenario")), named(ui.element("div"), t("Scenario")).classes("presets").props("role=group"):
            self._buttons = {code: self._draw_scenario(code) for code in TEXTS}
        with ui.element("section").classes("panel filled-in new-domain").set_visibility(False) as self._panel:
            self._fields = Fields(t)
            self._names = NameInputs(ctx, self._fields, node_addresses, self._changed)
            Text("h2", t("Servers"))
            self._scenario_inputs = ScenarioInputs(ctx, self._fields, self._changed)
            self._own_pools = OwnPools(ctx, self._changed)
            self._check = CheckInputs(t, self._fields, self._changed)
            self._names.name.on_value_change(lambda: self._check.suggest_host(self._names.users_name))
            self._summary = ui.element("div").classes("new-objects").props("aria-live=polite")
            with ui.element("div").classes("actions"):
                ui.button(t("Cancel"), on_click=lambda: cancel_form(t, has_input=self._has_input)).props("flat")
                ui.button(t("Create"), on_click=self._create)

    def _draw_scenario(self, code: str) -> ui.element:
        title, summary = TEXTS[code]
        with ui.element("button").classes("preset").props("type=button aria-pressed=false") as button:
            MarkupElement("span", picture_of(code))
            Text("strong", self._t(title))
            Text("span", self._t(summary), "quiet")
        return button.on("click", partial(self._choose, code), args=[])

    def _choose(self, scenario: str) -> None:
        self._scenario = scenario
        for code, button in self._buttons.items():
            button.props(f"aria-pressed={'true' if code == scenario else 'false'}")
        is_empty = scenario == EMPTY
        self._scenario_inputs.choose(SCENARIOS[scenario])
        self._scenario_inputs.box.set_visibility(not is_empty)
        self._own_pools.box.set_visibility(is_empty)
        self._check.allow_none(is_empty)
        self._panel.set_visibility(True)
        self._show_applicable()
        self._names.name.run_method("focus")

    def _changed(self) -> None:
        self._has_input = True
        self._show_applicable()

    def _show_applicable(self) -> None:
        self._input_count += 1
        self._shown = None
        self._own_pools.values["type"] = self._names.type.value
        needs_check = self._own_pools.unmonitored_addresses() if self._scenario == EMPTY else not self._keeps_check
        self._check.box.set_visibility(bool(needs_check))
        self._check.show_applicable(has_failover=self._scenario != ALERTS_ONLY)
        self._own_pools.suggest(self._check.timing.ttl, self._check.host)
        self._refresh.request()

    async def _update_after_pause(self) -> None:
        await asyncio.sleep(PREVIEW_DELAY)
        if not (self._shown or self._creating.locked()):  # input during a pause asks for another update
            await self._preview()

    async def _accepted_draft(self) -> Draft:
        """All objects to create, once the node has planned them. Raises TrunklineError."""
        await self._suggest_check()
        draft = await self._draft()
        await self._ctx.call(self._ctx.client.plan, draft.documents())
        return draft

    async def _suggest_check(self) -> None:
        name = self._scenario_inputs.servers_of
        model = await find_name(self._ctx, name) if name else None
        if model and (monitors := await read_monitors(self._ctx, model)):
            self._check.suggest_request(monitors[0])

    async def _draft(self) -> Draft:
        """All objects to create. Raises TrunklineError."""
        placement = await self._names.placement()
        new_zone = placement.new_zone
        domain = {"name": placement.name, "type": self._names.type.value, "zone": placement.zone}
        if self._scenario == EMPTY:
            check = self._check.monitor_fields() if self._own_pools.unmonitored_addresses() else {}
            return await self._own_pools.draft(domain, check) | new_zone
        domain["name"] = placement.name_for_scenario
        if placement.lacks_ipv6 and self._scenario_inputs.has_ipv6:
            domain["type"] = "AAAA"
            draft = await self._scenario_inputs.draft(domain, check={})
            if not any(id.kind == "monitor" for id in draft.changes):
                self._set_keeps_check(True)
                return draft
        self._set_keeps_check(False)
        check = self._check.scenario_parameters()
        ttl = {"ttl": self._check.timing.ttl} if self._check.has_choice else {}
        return await self._scenario_inputs.draft(ttl | domain, check) | new_zone

    def _set_keeps_check(self, keeps_check: bool) -> None:
        self._keeps_check = keeps_check
        self._check.box.set_visibility(not keeps_check)

    async def _preview(self) -> Draft | None:
        """Shows what would be created, or the errors. Returns the draft, unless it has errors."""
        input_count = self._input_count
        try:
            with without_trial():  # the last step has the trial
                draft = await self._accepted_draft()
            state = await self._ctx.read_documents(draft.used())
        except TrunklineError as error:
            self._summary.clear()
            if self._shows_errors:
                self._show_error(error)
            return None
        self._clear_errors()
        if input_count == self._input_count:  # otherwise the draft may have only a part of the input
            self._shown = draft
            with self._summary.clear():
                self._draw_summary(draft, draft.applied_to(state))
        return draft

    def _clear_errors(self) -> None:
        self._fields.clear_errors()
        self._own_pools.controls.fields.clear_errors()

    def _show_error(self, error: TrunklineError) -> None:
        self._clear_errors()
        fields = [problem.field for problem in error.problems] if isinstance(error, DocumentError) else []
        if self._scenario == EMPTY and any(field.partition(".")[0] in OWN_POOLS_FIELDS for field in fields):
            self._own_pools.controls.show_error(error)
        else:
            self._fields.show_error(error)
            self._scenario_inputs.reveal_errors()

    def _draw_summary(self, draft: Draft, planned: ConsoleState) -> None:
        """Draws a row for each pool, how soon users move, and a sentence about the new zone and monitors."""
        t = self._t
        domain, *_ = _domains_of(draft)
        Text("h2", t("Preview"))
        by_distance = find_policy(domain.policy).by_distance
        titles = t("Pool"), t("Site" if by_distance else "Lines"), t("Addresses")
        with draw_table(titles).set_visibility(bool(domain.pools)):
            for reference in (reference for of_type in _domains_of(draft) for reference in of_type.pools):
                pool = planned.documents.get(DocumentId(Pool.kind, reference.pool))
                addresses = [planned.documents.get(id) for id in members(pool)]
                endpoints = ", ".join(address.shown_endpoint for address in addresses if isinstance(address, Address))
                site = [site_name(t, pool.site)] if by_distance and isinstance(pool, Pool) and pool.site else []
                users = t(", ").join([*site, *map(t.line, reference.lines)]) or t("Everyone")
                draw_row(Cell(reference.pool, tag="th"), users, Cell(endpoints, "answer"))
        self._draw_promise(domain, Config.of(planned.documents.values()))
        draw_price(self._ctx, partial(self._ctx.client.plan_price, draft.documents())).request()
        if self._scenario != EMPTY:
            for note in self._scenario_inputs.notes:
                Text("p", t.reason(note), "quiet")
        if others := [document_title(t, *id) for id in draft.changes if id.kind in ("zone", "monitor")]:
            Text("p", t("Also new: {objects}", objects=t(", ").join(others)))
        Text("p", t("The access domain stays disabled until you enable it in the next step."), "quiet")

    def _draw_promise(self, domain: AccessDomain, config: Config) -> None:
        t = self._t
        Text("p", t.reason(promise(domain, config)), "promise")
        for note in way_back(domain, config):
            Text("p", t.reason(note))
        seconds = promised_seconds(domain, config)
        if self._check.has_choice and seconds is not None and seconds > self._check.within:
            draw_warning(t.reason(Reason("within_missed", within=self._check.within)))

    async def _create(self) -> None:
        """Writes all objects. A second click is ignored while the write runs."""
        if self._creating.locked():
            return
        async with self._creating:
            self._shows_errors = True
            if self._scenario == EMPTY and not await self._own_pools.controls.finish():
                return
            shown = self._shown
            draft = await self._preview()
            if draft and shown and draft != shown:
                text = self._t("The preview has changed in the meantime. Check it, and press Create again.")
                self._show_error(field_error("", text))
            elif draft:
                reason = self._t("new access domain, created in the console")
                try:
                    if not await write_draft(self._ctx, draft, reason, self._t("Create")):
                        return
                except TrunklineError as error:
                    self._show_error(error)
                else:
                    self._created(_domains_of(draft), self._check.host)
                    return
            ui.run_javascript(SHOW_FIRST_ERROR)


async def cancel_form(t: Translator, *, has_input: bool) -> None:
    """Leaves the page, but asks before input is lost."""
    warning = t("Nothing has been created yet.")
    if not has_input or await confirm_action(t, t("Discard your input?"), warning, t("Discard")):
        leave_page("/domains")


OWN_POOLS_FIELDS = AccessDomain.model_fields.keys() - {"name", "type"}
"""The fields whose inputs belong to `OwnPools`."""

SHOW_FIRST_ERROR = """setTimeout(() => {
  const error = document.querySelector(".new-domain .q-field--error input, .new-domain .refused:not(:empty)");
  error?.scrollIntoView({block: "center"});
  error?.focus();
}, 60)"""


def _domains_of(draft: Draft) -> list[AccessDomain]:
    return [document for document in draft.documents() if isinstance(document, AccessDomain)]
