"""The page Explain: how one answer is chosen, as a graph like the canvas of an access domain and as a list."""

from __future__ import annotations

import time

from nicegui import ui

from trunkline.console.canvas.drawing import Drawing
from trunkline.console.canvas.graph import Card, Edge, Graph
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.diagnostics.query_form import QueryForm, Question, first_question, page_url
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.formatting import policy_name
from trunkline.console.parts.markup import html_tag, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import local_time, parse_time, time_zone_name, utc_time
from trunkline.console.parts.state import DISABLED, DOWN, UP, State, chip
from trunkline.console.parts.widgets import Text, panel
from trunkline.errors import TrunklineError
from trunkline.results.diagnostics import Considered, Explanation

SELECTED = State("ok", "check_circle", "Selected")

NOT_SELECTED = State("off", "remove_circle_outline", "Not selected")

UNAVAILABLE = State("down", "cancel", "Unavailable")

ANSWERED = State("ok", "chat_bubble", "Answered")

REFUSED = State("down", "cancel", "No answer")


async def build(ctx: PageContext) -> None:
    """Explains the answer again after each change, unless a time in the past is given."""
    _Explain(ctx, await first_question(ctx))


class _Explain:
    def __init__(self, ctx: PageContext, first: Question) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._refresh = RefreshTask(self._ask)
        self._graph = Graph((), ())
        self._url = ""
        with ui.element("div").classes("panel"):
            self._draw_question(first)
        t = self._t
        self._titles = (t("Lines of the client"), t("Access domain"), t("Pools"), t("Addresses"), t("Answer"))
        with ui.element("div").classes("canvas-page") as self._canvas:
            self._drawing = Drawing(t, self._titles, self._select_card)
        with panel(t("All steps")) as self._steps:
            self._rows = draw_table((t("Step"), t("Object"), t("State"), t("Reason")), name=t("All steps"))
        self._show(False)
        ctx.on_update(self._update)

    def _draw_question(self, first: Question) -> None:
        t = self._t
        query = self._ctx.query
        with ui.element("div").classes("row query-row"):
            self._question = QueryForm(self._ctx, first, self._refresh.request)
            self._client = ui.input(t("Client IP address"), value=query.get("from", ""))
            self._at = ui.input(
                t("Time, empty for now ({zone})", zone=time_zone_name(t)), value=local_time(t, query.get("at", ""))
            ).props("type=datetime-local stack-label step=1")
            for field in (self._client, self._at):
                field.props("outlined dense autocomplete=off").on("keydown.enter", self._refresh.request)
            ui.button(t("Explain"), icon="help_center", on_click=self._refresh.request)
        self._because = Text("p", "", "message").props("role=status")
        self._link = ui.link(t("Link to this answer"))
        self._refused = Text("p", "", "refused").props("role=alert")

    def _update(self, state: ConsoleState) -> None:
        if not state.error and not (self._at.value and self._url):
            self._refresh.request()

    async def _ask(self) -> None:
        name = self._question.name
        client = (self._client.value or "").strip()
        if not (name and client):
            self._because.set_text(self._t("Enter the IP address of a client or of its DNS resolver."))
            return
        question = {"name": name, "type": self._question.type, "from": client}
        try:
            at = parse_time(self._t, self._at.value) if self._at.value else None
            self._set_url(page_url("/explain", question | ({"at": utc_time(at)} if at else {})))
            self._link.props["href"] = page_url("/explain", question | {"at": utc_time(at or time.time())})
            found = await self._ctx.call(self._ctx.client.explain, name, client, self._question.type, at=at)
        except (TrunklineError, ValueError) as error:
            self._refused.set_text(self._t.refusal(error))
            self._because.set_text("")
            self._show(False)
            return
        self._refused.set_text("")
        self._show_result(found)

    def _set_url(self, url: str) -> None:
        """Makes the page's URL that of the question, so that it can be shared."""
        if url != self._url:
            self._url = url
            ui.navigate.history.replace(url)

    def _show_result(self, found: Explanation) -> None:
        self._graph = explain_graph(self._t, found)
        answer = ", ".join(found.answer) or found.rcode
        sentences = [f"{found.asker} → {answer}: {self._t.reason(found.reason)}"]
        if found.drain_or_disable_reason:
            sentences.append(self._t.reason(found.drain_or_disable_reason))
        self._because.set_text(" · ".join(sentences))
        self._drawing.show(self._graph)
        with self._rows.clear():
            for title, cards in zip(self._titles, self._graph.columns, strict=True):
                for card in cards:
                    if card.id[0] != "line" or card.state is SELECTED:
                        self._draw_row(title, card)
        self._show(True)

    def _draw_row(self, step: str, card: Card) -> None:
        title = join_markup(span(card.title), html_tag("div", {"class": "answer quiet"}, " · ".join(card.facts)))
        draw_row(Cell(step, "quiet"), Cell(title, tag="th"), chip(self._t, card.state), card.because)

    def _select_card(self, id: DocumentId) -> None:
        """Shows the reason of the selected card above the graph."""
        card = self._graph.card(id)
        if card is not None:
            self._drawing.select(id)
            self._because.set_text(f"{card.title}: {card.because or self._t(card.state.label)}")

    def _show(self, on: bool) -> None:
        self._canvas.set_visibility(on)
        self._link.set_visibility(on)
        self._steps.set_visibility(on)


def explain_graph(t: Translator, found: Explanation) -> Graph:
    """Builds the graph of an explanation. Cards that were not selected are not connected to the answer. An address that
    is selected in any pool counts as selected."""
    why = t.reason(found.reason)
    deciding = found.line or found.asker_lines[0]
    lines = [
        Card(("line", one), t.line(one), *((SELECTED, (found.network,)) if one == deciding else (NOT_SELECTED, ())))
        for one in found.asker_lines
    ]
    if found.access_domain is None:
        domain = Card(("zone", found.name), found.chain[-1], ANSWERED, (found.type,), why)
    else:
        key = found.access_domain
        policy = policy_name(t, found.policy or "")
        domain = Card(("access_domain", key), key, SELECTED, (policy,), why)
    pools = [_considered(t, "pool", one, one.chosen, tuple(map(t.line, one.lines))) for one in found.pools]
    members = [(pool, one) for pool in found.pools for one in pool.addresses]
    chosen = {one.name for pool, one in members if pool.chosen and one.chosen}
    addresses = {
        one.name: _considered(t, "address", one, one.name in chosen, (one.endpoint or "",)) for _, one in members
    }
    first, *others = found.answer or (found.rcode,)
    facts = (
        f"TTL {found.ttl}" if found.ttl is not None else "",
        f"ECS /{found.scope}" if found.scope is not None else "",
    )
    state = ANSWERED if found.answer else REFUSED
    answer = Card(("answer", found.name), first, state, (*others, *filter(None, facts)), why)
    return Graph(
        (tuple(lines), (domain,), tuple(pools), tuple(addresses.values()), (answer,)),
        (
            tuple(Edge(one.id, domain.id, one.state) for one in lines if one.state is SELECTED),
            tuple(Edge(domain.id, one.id, _leading(one)) for one in pools),
            tuple(_member(pool, addresses[one.name]) for pool, one in members),
            tuple(Edge(one.id, answer.id, UP) for one in addresses.values() if one.state is SELECTED),
        ),
    )


def _considered(t: Translator, kind: str, one: Considered, is_chosen: bool, facts: tuple[str, ...]) -> Card:
    state = SELECTED if is_chosen else NOT_SELECTED if one.available else UNAVAILABLE
    return Card((kind, one.name), one.name, state, facts, t.reason(one.reason))


def _member(pool: Considered, address: Card) -> Edge:
    return Edge(("pool", pool.name), address.id, _leading(address) if pool.chosen else DISABLED)


def _leading(card: Card) -> State:
    return {SELECTED: UP, UNAVAILABLE: DOWN}.get(card.state, DISABLED)


PAGE = Page("/explain", "Explain", "help_center", build, position=20, group=Group.DIAGNOSTICS)
