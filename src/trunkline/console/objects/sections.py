"""The sections of the page of one object. Each function draws one and returns the function that updates it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from nicegui import ui

from trunkline.client import StatusPage
from trunkline.console.canvas.history_panel import draw_history
from trunkline.console.console_state import STATUS_TYPES, ConsoleState, DocumentId, ObjectStatus, row_key
from trunkline.console.drafts.draft import USER_KINDS, Draft, members, values_of
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.forms.related import RelatedDocuments, failover_time
from trunkline.console.health.checks import draw_checks, draw_monitor_checks
from trunkline.console.health.health_history import draw_day, draw_health_history, draw_latencies
from trunkline.console.i18n import Translator
from trunkline.console.objects.object_rows import main_settings, reason_text
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import display_name, object_path
from trunkline.console.parts.markup import MarkupElement, facts, html_tag, span
from trunkline.console.parts.pager import ListPager, StatusPager
from trunkline.console.parts.state import DISABLED, UNKNOWN, UP, chip, state_of
from trunkline.console.parts.widgets import Text
from trunkline.documents.document import Document
from trunkline.documents.pool import Address, Pool
from trunkline.policies import find_policy

ROWS = 10
"""Links per page."""


class Link(NamedTuple):
    """An object with its status row, and a note such as its weight."""

    id: DocumentId
    row: ObjectStatus | None
    note: str = ""


class LinkList:
    """Links to objects with their states. `none` is shown if there are none. With `reasons` each object that is not up
    has the reason."""

    def __init__(self, t: Translator, title: str, none: str, *, reasons: bool = False) -> None:
        self._t, self._title, self._reasons = t, title, reasons
        self._heading = Text("h3", title)
        self._rows = Rows[DocumentId, Link](ui.element("ul").classes("object-links"), self._draw, none)

    def show(self, links: Sequence[Link], count: int) -> None:
        """Shows these of so many links."""
        self._heading.set_text(f"{self._title} ({count})" if count > 1 else self._title)
        self._rows.show({one.id: one for one in links})

    def _draw(self, id: DocumentId) -> Callable[[Link], None]:
        item, link = MarkupElement("li"), html_tag("a", {"href": object_path(*id)}, display_name(*id))

        def show(one: Link) -> None:
            present = state_of(one.row) if one.row else UNKNOWN
            why = reason_text(self._t, one.row) if self._reasons and one.row and present not in (UP, DISABLED) else ""
            item.show(link, chip(self._t, present), span(one.note, "quiet"), span(why, "quiet block"))

        return show


def draw_members(session: DraftSession, id: DocumentId) -> Update:
    """The addresses of a pool, or the monitors of an address."""
    t = session.ctx.t
    if id[0] == "pool":
        links = LinkList(t, t("Addresses"), t("It has no addresses."), reasons=True)
    else:
        links = LinkList(t, t("Monitors"), t("It has no monitors, so it always counts as up."))

    def show(state: ConsoleState) -> None:
        document = state.documents[id]
        notes = _notes(t, document)
        pager.show([Link(one, state.rows.get(one), notes.get(one[1], "")) for one in dict.fromkeys(members(document))])

    pager: ListPager[Link] = ListPager(t, lambda page: links.show(page, len(pager.all)), ROWS)
    return show


def _notes(t: Translator, document: Document) -> dict[str, str]:
    """By name of the member: the port of a monitor, or what the pool's policy uses, the weight or the lines."""
    match document:
        case Address():
            return {one.monitor: f":{one.port}" if one.port else "" for one in document.monitors}
        case Pool() if find_policy(document.policy).by_weight:
            return {one.address: f"×{one.weight}" for one in document.addresses}
        case Pool() if find_policy(document.policy).by_line:
            return {one.address: ", ".join(map(t.line, one.lines)) for one in document.addresses}
    return {}


def draw_users(session: DraftSession, id: DocumentId) -> None:
    """What uses it, directly or not: for each kind a list, those with problems first."""
    t, kind = session.ctx.t, id[0]
    texts = {
        "address": (t("Used by addresses"), t("No address uses it.")),
        "pool": (t("Used by pools"), t("No pool uses it.")),
        "access_domain": (t("Used by access domains"), t("No access domain uses it.")),
    }
    while kind in USER_KINDS:
        kind = USER_KINDS[kind]
        session.tasks.append(_draw_users(session, LinkList(t, *texts[kind]), kind, id))


def _draw_users(session: DraftSession, links: LinkList, kind: str, used: DocumentId) -> StatusPager[ObjectStatus]:
    def show(page: StatusPage[ObjectStatus]) -> None:
        links.show([Link((kind, row_key(row)), row) for row in page.rows], page.count)

    return StatusPager(session.ctx, STATUS_TYPES[kind], show, lambda: dict([used]), ROWS)


def draw_settings(session: DraftSession, id: DocumentId) -> Update:
    """Its settings, and how soon it detects a failure."""
    t, revision = session.ctx.t, -1
    Text("h3", t("Settings"))
    listed, sentence = MarkupElement("dl", classes="facts"), Text("p", classes="failover")

    def show(state: ConsoleState) -> None:
        nonlocal revision
        if state.revision == revision:
            return
        revision, body = state.revision, values_of(state.documents[id])
        listed.show(facts(dict(main_settings(t, id[0], body))))
        reason = failover_time(id[0], body, RelatedDocuments(state, Draft()))
        sentence.set_text(t.reason(reason) if reason else "")

    return show


def draw_results(session: DraftSession, id: DocumentId) -> Update | None:
    """The last result of each check at each location."""
    section = ui.context.slot.parent
    if id[0] != "monitor":
        return draw_checks(session.ctx.t, id, section)
    session.tasks.append(draw_monitor_checks(session.ctx, id[1], section))
    return None


Section = Callable[[DraftSession, DocumentId], Update | None]

SECTIONS: Mapping[str, tuple[Section, ...]] = {
    "pool": (draw_members, draw_users, draw_settings, draw_health_history, draw_history),
    "address": (
        draw_results,
        draw_users,
        draw_day,
        draw_latencies,
        draw_health_history,
        draw_members,
        draw_settings,
        draw_history,
    ),
    "monitor": (draw_results, draw_users, draw_settings, draw_history),
}
"""Kind → its sections, in order."""
