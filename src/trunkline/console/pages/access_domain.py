"""The page of an access domain: a live graph of its lines, pools, addresses and monitors, and a panel with the details
of the selected card."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from nicegui import ui

from trunkline.console.canvas.answers import chosen_names, shown_answers
from trunkline.console.canvas.drawing import Drawing
from trunkline.console.canvas.graph import EMPTY, Card, Graph, build_graph
from trunkline.console.canvas.operations import FormButtons, OperationButtons
from trunkline.console.canvas.sharing import SharingLine
from trunkline.console.canvas.standby import StandbyLine
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.diagnostics.explanation import explanation_url
from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.drafts.draft import members, move_onto, with_members
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.health import draw_checks
from trunkline.console.hosts import draw_host_table, hosts_of
from trunkline.console.i18n import Translator
from trunkline.console.incidents.availability import AvailabilityPanel
from trunkline.console.new_domain.hosted_zone import ProviderRecords
from trunkline.console.object_sections import draw_history
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.formatting import OBJECT_PATHS, kind_name, object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag
from trunkline.console.parts.state import chip
from trunkline.console.parts.widgets import Text, icon_button, named, panel
from trunkline.console.series_panels import draw_present_traffic, draw_queries_of
from trunkline.console.sites.panel import SitePanel
from trunkline.console.teams import draw_owner_note
from trunkline.documents.values.dns_name import unicode_name
from trunkline.results.status import DomainStatus, LineStatus


async def build(ctx: PageContext) -> None:
    """Builds the page; later changes update it in place."""
    public_names = Text("p", classes="quiet public-name")
    with ui.element("div").classes("row between") as actions:
        with _draw_links(ctx):
            other_types = MarkupElement("span")
        edit = ui.button(ctx.t("Edit"), icon="edit").props("outline").set_visibility(_may_change(ctx))
    draw_owner_note(ctx, ctx.state.name_owners.team_of(ctx.path["name"]))
    standby = StandbyLine(ctx, may_change=_may_change(ctx))
    sharing = SharingLine(ctx, ctx.path["name"])
    sites = SitePanel(ctx, may_change=_may_change(ctx))
    with ui.element("div").classes("canvas-page") as element:
        canvas = Canvas(ctx, element, public_names, other_types, (standby, sharing, sites))
    with ui.element("div").classes("contents") as details:
        draw_queries_of(ctx, f"{ctx.path['name']}/{ctx.path['type']}")
        AvailabilityPanel(ctx, ctx.path["name"])
        with panel(ctx.t("Send users to it")) as records:
            ProviderRecords(ctx, records, ctx.path["name"])
    for part in (actions, details):
        part.bind_visibility_from(canvas.not_found, "visible", value=False)
    edit.on_click(partial(canvas.forms.open, canvas.id))
    canvas.session.tasks.append(sites)
    await canvas.session.start()


def _may_change(ctx: PageContext) -> bool:
    return ctx.may_change("access_domain") and ctx.owns_name(ctx.path["name"])


def _draw_links(ctx: PageContext) -> ui.element:
    """Links to other pages about this access domain."""
    t = ctx.t
    parameters = {"name": ctx.path["name"], "type": ctx.path["type"]}
    with named(ui.element("nav"), t("Related pages")).classes("row related-links") as links:
        ui.link(t("Probe"), page_url("/probe", parameters))
        ui.link(t("Explain"), explanation_url(parameters))
        ui.link(t("Events"), page_url("/events", {"sought": "/".join(parameters.values())}))
    return links


def _other_types(t: Translator, state: ConsoleState, id: DocumentId) -> Iterator[Markup]:
    """Links to the other record types of the name."""
    for other in id.other_types():
        if other in state.documents:
            yield html_tag("a", {"href": object_path(*other)}, t("Show {type}", type=other.key.rpartition("/")[2]))


def _public_names(t: Translator, state: ConsoleState, id: DocumentId) -> str:
    """The names that users type; empty if that is the name of the access domain."""
    row = state.rows.get(id)
    if isinstance(row, DomainStatus) and set(row.typed_names) - {row.name}:
        return t("Public name: {names}", names=", ".join(map(unicode_name, row.typed_names)))
    return ""


class Canvas:
    """The graph of an access domain and the panel for the selected card. It draws itself into the current element."""

    def __init__(
        self,
        ctx: PageContext,
        element: ui.element,
        public_names: Text,
        other_types: MarkupElement,
        notes: Sequence[StandbyLine | SharingLine | SitePanel],
    ) -> None:
        self._ctx = ctx
        self._public_names = public_names
        self._other_types = other_types
        self._notes = notes
        self._element = element
        self._graph = Graph((), ())
        self.id = DocumentId("access_domain", f"{ctx.path['name']}/{ctx.path['type']}")
        t = ctx.t
        self.not_found = Text("p", t("Access domain not found."), "notices")
        session = DraftSession(ctx, self.id, self._redraw)
        self.session = session
        titles = (t("Lines"), t("Access domain"), t("Pools"), t("Addresses"), t("Monitors"))
        on_drop = self._dropped if _may_change(ctx) else None
        self._drawing = Drawing(t, titles, self._choose, on_drop)
        self.forms = FormButtons(session, renamed=self._choose)
        parts = (
            OperationButtons(session, self.id).draw,
            self.forms.draw,
            self._draw_traffic,
            partial(draw_history, session),
        )
        self._panel = Panel(t, self._closed, parts)

    def _draw_traffic(self, id: DocumentId) -> Update:
        if id.kind in ("address", "pool") and id in self.session.state.documents:
            with ui.element("section"):
                Text("h3", self._ctx.t("Traffic"))
                draw_present_traffic(self._ctx, id)
        return lambda state: None

    def _redraw(self) -> None:
        state = self.session.state
        self._public_names.set_text(_public_names(self._ctx.t, state, self.id))
        self._other_types.show(*_other_types(self._ctx.t, state, self.id))
        for note in self._notes:
            note.show(state, self.id)
        graph = build_graph(self._ctx.t, state, self.id, self.session.draft)
        self.not_found.set_visibility(graph is None)
        if graph is None:
            self._panel.close()
            graph = EMPTY
        self._graph = graph
        self._drawing.show(graph)
        self._drawing.select(self._panel.id, self._answer_path(self._panel.id))
        self._panel.show(state, graph)

    def _choose(self, id: DocumentId) -> None:
        card = self._graph.card(id)
        if card is not None:
            self._element.classes(add="open")
            self._drawing.select(id, self._answer_path(id))
            self._panel.open(card, self.session.state, self._graph)

    def _answer_path(self, selected: DocumentId | None) -> frozenset[DocumentId]:
        """The cards from which the answer of the selected line comes; empty if no line is selected."""
        row = self.session.state.rows.get(self.id)
        answers = shown_answers(row) if isinstance(row, DomainStatus) else ()
        for answer in answers:
            if selected == ("line", answer.line):
                return line_path(answer, self._graph)
        return frozenset()

    def _closed(self, id: DocumentId) -> None:
        self._element.classes(remove="open")
        self._drawing.select(None)
        self._drawing.focus(id)

    def _dropped(self, dragged: DocumentId, onto: DocumentId) -> None:
        """Moves the dragged pool or address to the position of `onto`, in every list that contains both."""
        for owner in self.session.lists_with(self.id, dragged):
            if onto in members(owner):
                reordered = move_onto(members(owner), dragged, onto)
                self.session.change_document(with_members(owner, reordered))


def line_path(line: LineStatus, graph: Graph) -> frozenset[DocumentId]:
    """The cards that a line's answer comes from. Empty if the answer has no address of the graph."""
    lines, domains, _, addresses, _ = graph.columns
    _, _, address_edges, monitor_edges = graph.edges
    # The facts of an address's card include its endpoint.
    answered_addresses = {card.id for card in addresses if any(fact in line.answer for fact in card.facts)}
    pools_with_answer = {edge.start for edge in address_edges if edge.end in answered_addresses}
    if not pools_with_answer:
        return frozenset()
    # Several pools can have the same address. Prefer the pools that the reason names as chosen.
    chosen = {share.pool for share in line.shares if share.percent} or set(chosen_names(line.reason))
    pools = {pool for pool in pools_with_answer if pool.key in chosen} or pools_with_answer
    used_addresses = {edge.end for edge in address_edges if edge.start in pools and edge.end in answered_addresses}
    monitors = {edge.end for edge in monitor_edges if edge.start in used_addresses}
    line_ids = {card.id for card in lines if card.id.key == line.line}
    domain_ids = {card.id for card in domains}
    return frozenset({*line_ids, *domain_ids, *pools, *used_addresses, *monitors})


class Panel:
    """The details of a card. The panel is shown beside the graph; on phones, it replaces the graph.

    `open` shows a card and `show` updates it. Each of the `parts` draws a section for a document, and returns the
    function that updates that section.
    """

    def __init__(
        self, t: Translator, closed: Callable[[DocumentId], None], parts: Sequence[Callable[[DocumentId], Update]]
    ) -> None:
        self._t = t
        self._closed = closed
        self._parts = parts
        self._updates: list[Update] = []
        self.id: DocumentId | None = None
        self._aside = named(ui.element("aside"), t("Details")).classes("side panel")
        self._aside.on("keydown.esc", self.close)

    def open(self, card: Card, state: ConsoleState, graph: Graph) -> None:
        """Draws the panel of a card and moves the keyboard focus there."""
        self.id = card.id
        t = self._t
        with self._aside.clear():
            with ui.element("div").classes("side-head"):
                with ui.element("div"):
                    code = f" · {card.id.key}" if card.id.kind == "line" else ""
                    Text("p", f"{kind_name(t, card.id.kind)}{code}", "quiet")
                    heading = Text("h2", card.title).props("tabindex=-1")
                    if card.id.kind in OBJECT_PATHS:
                        ui.link(t("Open its page"), object_path(*card.id))
                icon_button("close", t("Close"), self.close)
            self._chip = MarkupElement("span")
            self._reason = Text("p")
            self._facts = Text("p", classes="answer")
            self._failover = Text("p", classes="quiet")
            hosts = self._draw_hosts(card.id)
            checks = draw_checks(t, card.id, ui.element("section"))
            parts = () if card.id.kind == "line" else self._parts  # custom lines are edited on the page Lines
            self._updates = [hosts, checks, *(draw(card.id) for draw in parts)]
        self.show(state, graph)
        heading.run_method("focus")

    def _draw_hosts(self, id: DocumentId) -> Update:
        show_hosts = draw_host_table(self._t, ui.element("section"), with_times=False)
        return lambda state: show_hosts(hosts_of(state, id))

    def close(self) -> None:
        """Closes the panel. The callback `closed` returns the keyboard focus to the card."""
        id = self.id
        self.id = None
        self._updates = []
        self._aside.clear()
        if id is not None:
            self._closed(id)

    def show(self, state: ConsoleState, graph: Graph) -> None:
        """Updates all sections."""
        if self.id is None:
            return
        if card := graph.card(self.id):
            self._chip.show(chip(self._t, card.state))
            self._reason.set_text(card.reason)
            self._facts.set_text(" · ".join(card.facts))
            self._failover.set_text(card.failover)
        else:
            self._reason.set_text(self._t("It has been renamed, or this access domain no longer uses it."))
        for update in self._updates:
            update(state)


PAGE = Page("/domains/{name:path}/{type}", "Access domain", "account_tree", build)
