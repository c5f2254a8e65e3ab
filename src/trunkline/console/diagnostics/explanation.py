"""The view Explain of the page Probe: how one answer is chosen, as a graph like the canvas and as a list."""

import time
from collections.abc import Callable, Mapping, Sequence

from nicegui import ui

from trunkline.console.canvas.drawing import Drawing
from trunkline.console.canvas.graph import Card, Edge, Graph
from trunkline.console.console_state import DocumentId
from trunkline.console.diagnostics.query_form import QueryForm, page_url, set_page_url
from trunkline.console.hosts import draw_host_table
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.formatting import policy_name
from trunkline.console.parts.markup import html_tag, join_markup, span
from trunkline.console.parts.relative_time import local_time, parse_time, time_zone_name, utc_time
from trunkline.console.parts.state import DISABLED, DOWN, UP, State, chip
from trunkline.console.parts.widgets import Text, panel
from trunkline.documents.host import shown_endpoint
from trunkline.errors import TrunklineError
from trunkline.reasons.reason import several
from trunkline.results.diagnostics import Considered, Explanation

SELECTED = State("ok", "check_circle", "Selected")

NOT_SELECTED = State("off", "remove_circle_outline", "Not selected")

UNAVAILABLE = State("down", "cancel", "Unavailable")

ANSWERED = State("ok", "chat_bubble", "Answered")

REFUSED = State("down", "cancel", "No answer")

EXPLAIN_VIEW = "explain"


def explanation_url(question: Mapping[str, str]) -> str:
    """The URL that explains an answer. `question` may have `name`, `type`, `from` and `at`."""
    return page_url("/probe", {"view": EXPLAIN_VIEW, **question})


class ExplainView:
    """The inputs are drawn into the current element, and the graph and the steps into `results`.

    `question` has the name and the type. `request` must lead to a call of `ask`.
    """

    def __init__(self, ctx: PageContext, question: QueryForm, results: ui.element, request: Callable[[], None]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._question = question
        self._graph = Graph((), ())
        self._asked: Mapping[str, str] = {}
        self._draw_inputs(request)
        self._titles = (t("Lines of the client"), t("Access domain"), t("Pools"), t("Addresses"), t("Answer"))
        with results:
            with ui.element("div").classes("canvas-page") as self._canvas:
                self._drawing = Drawing(t, self._titles, self._select_card)
            self._show_hosts = draw_host_table(t, ui.element("section").classes("panel"))
            with panel(t("All steps")) as self._steps:
                self._rows = draw_table((t("Step"), t("Object"), t("State"), t("Reason")), name=t("All steps"))
        self._set_result_visible(False)

    def _draw_inputs(self, request: Callable[[], None]) -> None:
        t = self._t
        query = self._ctx.query
        with ui.element("div").classes("row query-row"):
            self._client = ui.input(t("Client IP address"), value=query.get("from", ""))
            self._at = ui.input(
                t("Time, empty for now ({zone})", zone=time_zone_name(t)), value=local_time(t, query.get("at", ""))
            ).props("type=datetime-local step=1")
            for field in (self._client, self._at):
                field.props("outlined dense autocomplete=off").on("keydown.enter", request)
            ui.button(t("Explain"), icon="help_center", on_click=request)
        self._summary = Text("p", "", "message").props("role=status")
        self._link = ui.link(t("Link to this answer"))
        self._refused = Text("p", "", "refused").props("role=alert")

    @property
    def shows_the_past(self) -> bool:
        """Whether the user has asked about a past time, so that changes of the node make no difference."""
        return bool(self._at.value and self._asked)

    def show_in_url(self) -> None:
        """Puts the last question into the page's URL, so that it can be shared."""
        question = {"name": self._question.name, "type": self._question.type}
        set_page_url("/probe", {"view": EXPLAIN_VIEW, **self._asked, **question})

    async def ask(self) -> None:
        """Asks the node, and shows its explanation or its refusal."""
        name = self._question.name
        client = (self._client.value or "").strip()
        if not (name and client):
            self._summary.set_text(self._t("Enter the IP address of a client or of its DNS resolver."))
            return
        question = {"name": name, "type": self._question.type, "from": client}
        try:
            at = parse_time(self._t, self._at.value) if self._at.value else None
            self._remember({**question, "at": utc_time(at) if at else ""})
            self._link.props["href"] = explanation_url(question | {"at": utc_time(at or time.time())})
            explanation = await self._ctx.call(self._ctx.client.explain, name, client, self._question.type, at=at)
        except (TrunklineError, ValueError) as error:
            self._refused.set_text(self._t.refusal(error))
            self._summary.set_text("")
            self._set_result_visible(False)
            self._show_hosts(())
            return
        self._refused.set_text("")
        self._show_result(explanation)

    def _remember(self, question: Mapping[str, str]) -> None:
        if question != self._asked:
            self._asked = question
            self.show_in_url()

    def _show_result(self, explanation: Explanation) -> None:
        self._graph = explain_graph(self._t, explanation)
        answer = ", ".join(explanation.answer) or explanation.rcode
        sentences = [f"{explanation.asker} → {answer}: {self._t.reason(explanation.reason)}"]
        if explanation.drain_or_disable_reason:
            sentences.append(self._t.reason(explanation.drain_or_disable_reason))
        self._summary.set_text(" · ".join(sentences))
        self._drawing.show(self._graph)
        self._show_hosts(explanation.hosts)
        with self._rows.clear():
            for title, cards in zip(self._titles, self._graph.columns, strict=True):
                for card in cards:
                    if card.id.kind != "line" or card.state is SELECTED:
                        self._draw_row(title, card)
        self._set_result_visible(True)

    def _draw_row(self, step: str, card: Card) -> None:
        title = join_markup(span(card.title), html_tag("div", {"class": "quiet block"}, " · ".join(card.facts)))
        draw_row(Cell(step, "quiet"), Cell(title, tag="th"), chip(self._t, card.state), card.reason)

    def _select_card(self, id: DocumentId) -> None:
        """Shows the reason of the selected card above the graph."""
        card = self._graph.card(id)
        if card is not None:
            self._drawing.select(id)
            self._summary.set_text(f"{card.title}: {card.reason or self._t(card.state.label)}")

    def _set_result_visible(self, is_visible: bool) -> None:
        self._canvas.set_visibility(is_visible)
        self._link.set_visibility(is_visible)
        self._steps.set_visibility(is_visible)


def explain_graph(t: Translator, explanation: Explanation) -> Graph:
    """Builds the graph of an explanation. Cards that were not selected are not connected to the answer."""
    lines = tuple(_line_card(t, explanation, line) for line in explanation.asker_lines)
    domain = _domain_card(t, explanation)
    pools = tuple(
        _member_card(t, "pool", pool, pool.chosen, facts=tuple(map(t.line, pool.lines))) for pool in explanation.pools
    )
    addresses = _address_cards(t, explanation.pools) or _alias_cards(t, explanation)
    answer = _answer_card(t, explanation)
    line_edges = tuple(Edge(line.id, domain.id, SELECTED) for line in lines if line.state is SELECTED)
    pool_edges = tuple(Edge(domain.id, pool.id, _edge_state(pool)) for pool in pools)
    address_edges = tuple(
        _address_edge(pool, addresses[address.name]) for pool in explanation.pools for address in pool.addresses
    )
    answer_edges = tuple(Edge(card.id, answer.id, UP) for card in addresses.values() if card.state is SELECTED)
    return Graph(
        columns=(lines, (domain,), pools, tuple(addresses.values()), (answer,)),
        edges=(line_edges, pool_edges, address_edges, answer_edges),
    )


def _line_card(t: Translator, explanation: Explanation, line: str) -> Card:
    id = DocumentId("line", line)
    line_of_host = explanation.hosts[0].line if explanation.hosts else None
    # `asker_lines` begins with the most specific line.
    deciding_line = explanation.line or line_of_host or explanation.asker_lines[0]
    if line == deciding_line:
        return Card(id, t.line(line), SELECTED, facts=(explanation.network,))
    chosen = [
        member for pool in explanation.pools if pool.chosen for member in (pool, *pool.addresses) if member.chosen
    ]
    serving_lines = (own for own in explanation.asker_lines if any(own in member.lines for member in chosen))
    return Card(id, t.line(line), SELECTED if line == next(serving_lines, None) else NOT_SELECTED, facts=())


def _domain_card(t: Translator, explanation: Explanation) -> Card:
    """The card of the access domain, or of the zone if its own records answer."""
    reason = t.sentence(explanation.reason)
    key = explanation.access_domain
    if key is None:
        id = DocumentId("zone", explanation.name)
        answering_name = explanation.chain[-1]
        return Card(id, answering_name, ANSWERED, facts=(explanation.type,), reason=reason)
    policy = policy_name(t, explanation.policy or "")
    name, _, _ = key.rpartition("/")
    return Card(DocumentId("access_domain", key), name, SELECTED, facts=(policy,), reason=reason)


def _alias_cards(t: Translator, explanation: Explanation) -> dict[str, Card]:
    """Name → card of the host of an ALIAS record, which takes the place of an address."""
    return {
        host.host: Card(DocumentId("host", host.host), host.host, SELECTED, ("ALIAS",), t.reason(host.reason))
        for host in explanation.hosts
    }


def _address_cards(t: Translator, pools: Sequence[Considered]) -> dict[str, Card]:
    """Name → card of the addresses. An address that is selected in any selected pool counts as selected."""
    chosen_pools = [pool for pool in pools if pool.chosen]
    chosen_names = {address.name for pool in chosen_pools for address in pool.addresses if address.chosen}
    cards = {}
    for pool in pools:
        for address in pool.addresses:
            is_chosen = address.name in chosen_names
            endpoint = shown_endpoint(address.endpoint or "", is_flattened=address.flatten)
            cards[address.name] = _member_card(t, "address", address, is_chosen, facts=(endpoint,))
    return cards


def _answer_card(t: Translator, explanation: Explanation) -> Card:
    """The card of the answer. Its title is the first record, or the response code if there are no records."""
    title, *facts = explanation.answer or (explanation.rcode,)
    if explanation.ttl is not None:
        facts.append("TTL " + t("{seconds} s", seconds=explanation.ttl))
    if explanation.scope is not None:
        facts.append(f"ECS /{explanation.scope}")
    state = ANSWERED if explanation.answer else REFUSED
    return Card(DocumentId("answer", explanation.name), title, state, tuple(facts), t.sentence(explanation.reason))


def _member_card(t: Translator, kind: str, member: Considered, is_chosen: bool, facts: tuple[str, ...]) -> Card:
    if is_chosen:
        state = SELECTED
    elif member.available:
        state = NOT_SELECTED
    else:
        state = UNAVAILABLE
    reason = several([member.reason, member.check_warning]) if member.check_warning else member.reason
    title = t.machine(member.name) if kind == "address" else member.name
    return Card(DocumentId(kind, member.name), title, state, facts, t.sentence(reason))


def _address_edge(pool: Considered, address: Card) -> Edge:
    state = _edge_state(address) if pool.chosen else DISABLED
    return Edge(DocumentId("pool", pool.name), address.id, state)


def _edge_state(card: Card) -> State:
    """The state of the edge that leads to a card."""
    return {SELECTED: UP, UNAVAILABLE: DOWN}.get(card.state, DISABLED)
