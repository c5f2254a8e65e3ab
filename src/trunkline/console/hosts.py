"""The IP addresses of a flattened host name for each line, and the location that resolved the name."""

from collections.abc import Callable, Sequence
from typing import Any

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.i18n import Translator
from trunkline.console.parts.data_table import Cell, ListPager, TableRows, draw_table
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup, span
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import State, chip
from trunkline.console.parts.widgets import Text
from trunkline.documents.host import shown_endpoint
from trunkline.reasons.reason import Reason
from trunkline.results.hosts import ResolvedHost
from trunkline.results.status import AddressStatus

LINES_PER_PAGE = 10

UPDATE_INTERVAL = 5.0
"""Seconds between two reads of the lookups. A lookup with an unchanged result does not update pages."""

STALE = State("partly", "history", "Stale")

LEFT_OUT = State("down", "cancel", "Left out")


def endpoint_of(row: AddressStatus) -> str:
    """The endpoint of an address as answers show it: with ALIAS if it is flattened."""
    return shown_endpoint(row.endpoint, is_flattened=bool(row.hosts))


def hosts_of(state: ConsoleState, id: DocumentId) -> Sequence[ResolvedHost]:
    """The lookups of an object; empty unless it is a flattened address."""
    row = state.rows.get(id)
    return row.hosts if isinstance(row, AddressStatus) else ()


def draw_hosts(session: DraftSession, id: DocumentId) -> Update:
    """Draws the section with the lookups of an address, and keeps their times up to date."""
    ctx = session.ctx
    show_hosts = draw_host_table(ctx.t, ui.context.slot.parent)

    async def read() -> None:
        if hosts_of(session.state, id):
            state = await ctx.read_documents([id])
            show_hosts(hosts_of(state, id))

    ctx.run_every(UPDATE_INTERVAL, read)
    return lambda state: show_hosts(hosts_of(state, id))


def draw_host_table(
    t: Translator, section: ui.element, *, with_times: bool = True
) -> Callable[[Sequence[ResolvedHost]], None]:
    """Draws an empty table of lookups into `section`, which is hidden while it is empty. Returns the function that
    fills the table. If the caller does not read the lookups regularly, it should pass `with_times=False`."""

    def cells(host: ResolvedHost) -> tuple[str | Cell, ...]:
        title = join_markup(span(t.line(host.line)), span(host.type, "quiet block"))
        return Cell(title, tag="th"), Cell(_result(t, host)), Cell(_source(t, host, with_time=with_times))

    def show_page(hosts: Sequence[ResolvedHost]) -> None:
        rows.show({(host.host, host.type, host.line): host for host in hosts})

    def show(hosts: Sequence[ResolvedHost]) -> None:
        section.set_visibility(bool(hosts))
        pager.show(list(hosts))
        note_list.show(*(html_tag("p", {"class": "quiet"}, note) for note in _notes(t, hosts)))

    with section.set_visibility(False).classes("hosts"):
        Text("h3", t("IP addresses by line"))
        table = draw_table((t("Line"), t("IP addresses"), t("Resolved at")))
        rows = TableRows[tuple[str, str, str], ResolvedHost](table, cells)
        pager = ListPager(t, show_page, LINES_PER_PAGE)
        note_list = MarkupElement("div")
    return show


def _result(t: Translator, host: ResolvedHost) -> Markup:
    """The IP addresses of a lookup, or why it has none."""
    if not host.location:
        return span(t.reason(host.reason))
    if not host.ips:
        return span(t.reason(_parameters(host)["result"]), "quiet")
    ips = [
        html_tag("div", {}, span(ip, "mono"), " ", chip(t, LEFT_OUT) if ip in host.left_out else "") for ip in host.ips
    ]
    return join_markup(*ips, span(f"TTL {host.ttl}", "quiet block"))


def _source(t: Translator, host: ResolvedHost, *, with_time: bool) -> Markup:
    """Which location resolved the host, and when."""
    parts = [span(t.location(host.location or "–"))]
    if host.by_subnet:
        parts.append(span(t("with a client subnet"), "quiet block"))
    if host.subnet:
        parts.append(span(host.subnet, "quiet mono block"))
    if with_time and host.resolved:
        parts.append(span(ago(t, host.resolved), "quiet block"))
    if host.stale and host.location:
        parts.append(chip(t, STALE))
    return join_markup(*parts)


def _notes(t: Translator, hosts: Sequence[ResolvedHost]) -> list[str]:
    """The notes below the table, without duplicates: why lookups fail, which destinations are denied, and which lines
    have no result of their own."""
    notes = []
    for host in hosts:
        parameters = _parameters(host)
        if host.location and parameters.get("cause"):
            notes.append(t("The latest lookup failed: {cause}", cause=t.reason(parameters["cause"])))
        if parameters.get("denied"):
            notes.append(t("Denied destinations are left out: {ips}", ips=", ".join(parameters["denied"])))
        notes += [t.reason(part) for part in _parts(host)[1:]]
    return list(dict.fromkeys(notes))


def _parts(host: ResolvedHost) -> Sequence[Reason]:
    """The reasons of a lookup: its result, and perhaps remarks."""
    return dict(host.reason.parameters)["reasons"] if host.reason.code == "several" else (host.reason,)


def _parameters(host: ResolvedHost) -> dict[str, Any]:
    return dict(_parts(host)[0].parameters)
