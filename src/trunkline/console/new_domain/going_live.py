"""The steps after an access domain was created: enable it, check its answers, and send users to it."""

import shlex
from collections.abc import Sequence

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.drafts.writing import plan_draft
from trunkline.console.forms.dialog import open_form
from trunkline.console.new_domain.hosted_zone import draw_copyable, draw_delegation, hosted_zone, name_servers
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, TableRows, draw_table
from trunkline.console.parts.formatting import NEW_DOMAIN_PATH, object_path
from trunkline.console.parts.markup import span, with_note
from trunkline.console.parts.refresh import DocumentUpdates, RefreshTask
from trunkline.console.parts.state import chip, state_of
from trunkline.console.parts.widgets import Text, on_page, panel
from trunkline.console.previews.confirm import confirm_action, confirm_proposal, draw_warning
from trunkline.console.shared_pools import names_without_ipv6
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.monitors.http import WebMonitor
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import ProbeRow
from trunkline.results.status import AddressStatus, TaskStatus
from trunkline.scenarios.way_in import alias_of, cname_record, is_whole_domain


class GoingLive:
    """Shows the health of the servers and a button that enables the access domain. Once the access domain is
    enabled, also shows its answers and the records that the user must add in other zones. `domains` has the
    access domain of each record type."""

    def __init__(self, ctx: PageContext, domains: Sequence[AccessDomain]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._domain = domain = domains[0]
        self._domains = domains
        self._ids = [DocumentId.of(of_type) for of_type in domains]
        self._queried_name = domain.name.replace("*", "any", 1)
        self._shown_warnings: list[str] = []
        self._state = ConsoleState()
        self._probe = RefreshTask(self._read_answers)
        self._undone = Text("p", t("Access domain not found."), "notices").set_visibility(False)
        with panel(t("{name} was created", name=domain.name)) as self._created:
            titles = t("Address"), t("State"), t("Reason")
            self._addresses = TableRows[str, AddressStatus](draw_table(titles), self._address_cells)
            self._warnings = ui.element("div").props("aria-live=polite")
            with ui.element("div").classes("actions") as self._repair:
                self._only_http = Text("p", t("If the servers have only HTTP, change the protocol of the check."))
                ui.button(t("Edit the check …"), on_click=on_page(self._edit_check)).props("outline")
            with ui.element("div").classes("actions") as self._enabling:
                Text("p", t("Enable the name when its servers are up."), "quiet")
                ui.button(t("Enable {name}", name=domain.name), on_click=self._enable).props("autofocus")
        self._live = ui.element("div").classes("new-domain").props("aria-live=polite")
        with self._live, panel(t("Check the answers")):
            titles = t("Line"), t("Client"), t("Answer")
            self._answers = TableRows[str, ProbeRow](draw_table(titles), self._answer_cells)
            self._dig = draw_copyable(t, t("Run on the node's machine")).props("autogrow")
        with ui.element("p").classes("row related-links"):
            ui.link(t("Steps before going live"), "/")
            if domain.pools:
                ui.link(t("Add further names"), page_url(NEW_DOMAIN_PATH, {"pools_of": domain.name}))
            ui.link(t("Open {name}", name=domain.name), object_path(*self._ids[0]))
            ui.link(t("Probe"), page_url("/probe", {"name": self._queried_name, "type": domain.type}))

    async def start(self, host: str) -> None:
        """Draws the records to add, and from then on updates the page when the node's state changes.

        `host` is the name that users type; empty if it is not known.
        """
        zone = await hosted_zone(self._ctx, self._domain.name)
        servers, glue = await name_servers(self._ctx, zone)
        with self._live, panel(self._t("Send users to it")):
            draw_delegation(self._t, zone, servers, glue)
            self._draw_cname(alias_of(self._domain.name, zone, next(iter(self._domain.public_names), host)))
            if self._domain.type == "AAAA" and (names := await names_without_ipv6(self._ctx, self._domain.name)):
                label = self._t("Add IPv6 to the other names on these pools ({count})", count=len(names))
                with ui.element("p"):
                    ui.link(label, page_url(NEW_DOMAIN_PATH, {"pools_of": self._domain.name, "type": "AAAA"}))
        await DocumentUpdates(self._ctx, lambda: self._ids, self._show).follow(self._ctx)

    def _draw_cname(self, alias: str) -> None:
        t = self._t
        if not alias:
            Text("p", t("To use it for a name that is hosted elsewhere, add a CNAME record in that name's zone."))
        elif is_whole_domain(alias):
            draw_warning(t.reason(Reason("apex_without_cname", name=alias)))
        else:
            Text("p", t("Last, replace the records of {name} with this one. That moves its users.", name=alias))
            draw_copyable(t, "CNAME", cname_record(alias, self._domain.name)).props("wrap=off")

    def _show(self, state: ConsoleState) -> None:
        self._state = state
        failed = _failed_checks(*state.addresses)
        self._repair.set_visibility(bool(failed))
        self._only_http.set_visibility(any(self._url_of(task).startswith("https:") for task in failed))
        self._addresses.show({row.name: row for row in state.addresses})
        self._show_warnings(state)
        domains = [domain for domain in map(state.documents.get, self._ids) if isinstance(domain, AccessDomain)]
        self._undone.set_visibility(not domains)
        self._created.set_visibility(bool(domains))
        self._enabling.set_visibility(not all(domain.enabled for domain in domains))
        self._live.set_visibility(any(domain.enabled for domain in domains))
        if self._live.visible:
            self._probe.request()

    def _check_warnings(self, state: ConsoleState) -> list[str]:
        """The warnings about checks that have stopped, or pass with a status such as 404."""
        return [self._t.reason(row.check_warning) for row in state.addresses if row.check_warning]

    def _show_warnings(self, state: ConsoleState) -> None:
        warnings = self._check_warnings(state)
        if warnings != self._shown_warnings:
            self._shown_warnings = warnings
            with self._warnings.clear():
                for warning in warnings:
                    draw_warning(warning, "check-warning")

    def _address_cells(self, row: AddressStatus) -> tuple[str | Cell, ...]:
        state = state_of(row)
        t = self._t
        result = t.reason(row.reason)
        for task in _failed_checks(row)[:1]:
            if task.reason.code == "refused":
                result = t("port {port} refuses the connection", port=task.port)
            result = t(": ").join(filter(None, (self._url_of(task), result)))
        return Cell(with_note(span(t.name("address", row.name)), row.endpoint), tag="th"), chip(t, state), result

    def _url_of(self, task: TaskStatus) -> str:
        monitor = self._state.documents.get(DocumentId("monitor", task.monitor))
        return (
            f"{monitor.protocol}://{monitor.host}{monitor.path}"
            if isinstance(monitor, WebMonitor) and monitor.host
            else ""
        )

    async def _edit_check(self) -> None:
        for task in _failed_checks(*self._state.addresses)[:1]:
            await open_form(self._ctx, "monitor", task.monitor)

    def _answer_cells(self, row: ProbeRow) -> tuple[str | Cell, ...]:
        answer = ", ".join(row.answer) or row.rcode
        return Cell(self._t.clients(row.line, row.regions), tag="th"), Cell(row.asker, "mono"), Cell(answer, "answer")

    async def _enable(self) -> None:
        """Enables the access domain. If a check is doubtful, asks before that."""
        ctx = self._ctx
        t = self._t
        state = await ctx.read_documents(self._ids)
        if warnings := self._check_warnings(state):
            title = t("Enable {name}", name=self._domain.name)
            if not await confirm_action(t, title, warnings[0], t("Enable anyway")):
                return
        stored = {id: state.documents[id] for id in self._ids if id in state.documents}
        draft = Draft({id: DocumentEdit(old, old.model_copy(update={"enabled": True})) for id, old in stored.items()})
        await put_into_service(ctx, draft)

    async def _read_answers(self) -> None:
        domain = self._domain
        lines = {"default", *(line for reference in domain.pools for line in reference.lines)}
        rows_by_line: dict[str, ProbeRow] = {}
        for of_type in self._domains:
            rows = await self._ctx.call(self._ctx.client.probe, self._queried_name, of_type.type)
            for row in rows:
                if row.regions or row.line in lines:
                    rows_by_line.setdefault(f"{row.regions or row.line} {of_type.type}", row)
        self._answers.show(rows_by_line)
        status = self._ctx.state.status
        if status and status.dns and rows_by_line:
            first_row = next(iter(rows_by_line.values()))
            self._dig.set_value(dig_command(status.dns[0], self._queried_name, domain.type, first_row.asker))


def _failed_checks(*addresses: AddressStatus) -> list[TaskStatus]:
    return [task for address in addresses for task in address.tasks if task.state == "alert"]


async def put_into_service(ctx: PageContext, draft: Draft) -> bool:
    """Writes a draft with enabled access domains. If this causes warnings or replaces answers, shows a preview first.
    Returns whether it was written. Raises TrunklineError."""
    proposal = await plan_draft(ctx, draft)
    plan = proposal.plan
    reason = ctx.t("new access domain, enabled in the console")
    if plan.harm or plan.warnings or any(row.before and row.before != row.after for row in plan.answers):
        return await confirm_proposal(ctx, proposal, reason) is not None
    await proposal.write(reason)
    return True


def dig_command(listening_at: str, name: str, type_: str, client: str) -> str:
    """The command that queries a node from its own machine, on behalf of `client`."""
    host, _, port = listening_at.rpartition(":")
    host = host.strip("[]")
    server = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(host, host)
    return shlex.join(["dig", f"@{server}", "-p", port, "-q", name, "-t", type_, "+short", f"+subnet={client}"])
