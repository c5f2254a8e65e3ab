"""Draws the graph: columns of cards with curves between them. Updates change it in place."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache

from nicegui import ui

from trunkline.console.canvas.graph import Card, Edge, Graph
from trunkline.console.console_state import CACHED_STATES, DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup, span
from trunkline.console.parts.state import chip
from trunkline.console.parts.widgets import Text

UNIT = 100
"""Width of the curves between two columns, and height of a card, in units of the SVG. The style sheet sets the
pixels."""

MAX_ROWS_ABOVE = 2
"""A short column begins at most so many rows below the top, however long the others are."""

CURVE_STATES = ("ok", "unmonitored", "partly", "forced", "drained", "unknown", "off", "down")
"""States of curves. Later ones are drawn on top."""

CACHED_CARDS = 256
"""Cached cards: many users see the same ones."""

OnSelect = Callable[[DocumentId], None]
OnDrop = Callable[[DocumentId, DocumentId], None]

MOVABLE = ("pool", "address")
"""Kinds of cards that can be dragged onto another one of their column."""

EMIT_CARD_NAME = "(event) => { const card = event.target.closest('[data-name]'); if (card) emit(card.dataset.name); }"
"""Sends the name of the card on which an event happened."""


class Drawing:
    """`show` draws a graph. It redraws columns only if cards were added or removed.

    `on_select` is called with the clicked card, `on_drop` with the dragged card and the one it was dropped on.
    """

    def __init__(
        self, t: Translator, titles: Sequence[str], on_select: OnSelect, on_drop: OnDrop | None = None
    ) -> None:
        """`titles` are those of the columns. Without `on_drop`, cards cannot be dragged."""
        self._t, self._titles = t, titles
        self._columns: list[_Column] = []
        self._curves: list[MarkupElement] = []
        self._graph, self._path = Graph((), ()), frozenset[DocumentId]()
        self._announcement = Text("div", classes="visually-hidden").props("role=status")
        with ui.element("div").classes("canvas") as self._all:
            for index, title in enumerate(self._titles):
                self._columns.append(_Column(t, title, on_select, on_drop))
                if index + 1 < len(self._titles):
                    svg = MarkupElement("svg", classes="canvas-curves")
                    self._curves.append(svg.props("aria-hidden=true preserveAspectRatio=none"))

    def show(self, graph: Graph) -> None:
        """Updates the graph, and announces changes to screen readers."""
        self._graph, rows = graph, max(1, *map(len, graph.columns))
        self._all.style(f"--rows: {rows}; --above: {MAX_ROWS_ABOVE}")
        announcements = [
            text for column, cards in zip(self._columns, graph.columns, strict=True) for text in column.show(cards)
        ]
        self._show_curves()
        if announcements:
            self._announcement.set_text("; ".join(announcements))

    def _buttons(self) -> Iterator[tuple[DocumentId, _Button]]:
        for column in self._columns:
            yield from column.cards.items()

    def mark(self, id: DocumentId | None) -> None:
        """Highlights the selected card."""
        for card, button in self._buttons():
            button.mark(card == id)

    def highlight(self, path: frozenset[DocumentId]) -> None:
        """Highlights these cards and the curves between them, instead of those before."""
        if path != self._path:
            self._path = path
            self._all.classes(add="with-path" if path else "", remove="" if path else "with-path")
            self._show_curves()
        for card, button in self._buttons():
            button.highlight(card in path)

    def _show_curves(self) -> None:
        """One path for each state. The style sheet also dashes them, so that colour is not needed."""
        rows = max(1, *map(len, self._graph.columns))
        sides = zip(self._graph.edges, self._graph.columns, self._graph.columns[1:], strict=False)
        for svg, paths, side in zip(self._curves, _curves(self._graph, rows), sides, strict=False):
            if svg.props.get("viewBox") != (box := f"0 0 {UNIT} {rows * UNIT}"):
                svg.props["viewBox"] = box
            svg.show(paths, _highlighted(*side, rows, self._path))

    def focus(self, id: DocumentId) -> None:
        """Moves the keyboard focus to a card."""
        for card, button in self._buttons():
            if card == id:
                button.focus()


class _Column:
    """Drag events are handled for the column as a whole: listeners for each card would be a third of the page."""

    def __init__(self, t: Translator, title: str, on_select: OnSelect, on_drop: OnDrop | None) -> None:
        self._t, self._on_select, self._on_drop = t, on_select, on_drop
        self._dragged: DocumentId | None = None
        self.cards: dict[DocumentId, _Button] = {}
        with ui.element("section").classes("canvas-column").props(f'aria-label="{title}"'):
            Text("h2", title)
            self._list = ui.element("ul").props("role=list")
        if on_drop is not None:
            self._list.on("dragstart", lambda event: self._on_drag_event(event.args), js_handler=EMIT_CARD_NAME)
            self._list.on("dragover", js_handler="(event) => event.preventDefault()")
            self._list.on("drop", lambda event: self._on_drop_event(event.args), js_handler=EMIT_CARD_NAME)

    def show(self, cards: Sequence[Card]) -> list[str]:
        if [card.id for card in cards] != [*self.cards]:
            self._list.clear()
            with self._list:
                self.cards = {card.id: self._draw(card) for card in cards}
            return []
        return [text for card in cards if (text := self.cards[card.id].show(card))]

    def _draw(self, card: Card) -> _Button:
        with ui.element("li") as item:
            if self._on_drop is not None and card.id[0] in MOVABLE:
                item.props["draggable"], item.props["data-name"] = "true", card.id[1]
            return _Button(self._t, card, self._on_select)

    def _on_drag_event(self, name: str) -> None:
        self._dragged = self._find(name)

    def _on_drop_event(self, name: str) -> None:
        dragged, self._dragged = self._dragged, None
        onto = self._find(name)
        if self._on_drop is not None and dragged is not None and onto is not None and dragged != onto:
            self._on_drop(dragged, onto)

    def _find(self, name: str) -> DocumentId | None:
        """All cards of a column are of one kind, so the name is enough."""
        return next((id for id in self.cards if id[1] == name), None)


class _Button:
    """A card. `show` returns the change as a text for screen readers, or an empty string."""

    def __init__(self, t: Translator, card: Card, on_select: OnSelect) -> None:
        self._t, self._card, self._changes = t, card, 0
        self._button = MarkupElement("button", _card_content(t, card), classes=f"card edge-{card.state.code}")
        self._button.props["type"] = "button"
        self._button.on("click", lambda: on_select(card.id))

    def show(self, card: Card) -> str:
        if card == self._card:
            return ""
        before, self._card = self._card, card
        self._button.show(_card_content(self._t, card))
        if (before.state, before.facts) == (card.state, card.facts):
            return ""
        self._changes += 1
        self._button.classes(replace=f"card edge-{card.state.code} updated-{self._changes % 2}")
        return f"{card.title}: {self._t(card.state.label)}, {_facts(card)}"

    def mark(self, on: bool) -> None:
        self._button.props(f"aria-pressed={'true' if on else 'false'}")

    def highlight(self, on: bool) -> None:
        if on != ("data-path" in self._button.props):
            self._button.props(add="data-path=true" if on else None, remove=None if on else "data-path")

    def focus(self) -> None:
        self._button.client.run_javascript(f"getHtmlElement({self._button.id})?.focus()")


@lru_cache(CACHED_STATES)
def _curves(graph: Graph, rows: int) -> tuple[Markup, ...]:
    """The curves between all columns, cached for all users."""
    sides = zip(graph.edges, graph.columns, graph.columns[1:], strict=False)
    return tuple(_curve_paths(edges, left, right, rows) for edges, left, right in sides)


def _curve_paths(edges: Sequence[Edge], left: Sequence[Card], right: Sequence[Card], rows: int) -> Markup:
    """The SVG paths between the cards of two columns."""
    starts, ends = _heights(left, rows), _heights(right, rows)
    paths = dict.fromkeys(CURVE_STATES, "")
    for edge in edges:
        if edge.start in starts and edge.end in ends:
            paths[edge.state.code] += _curve(starts[edge.start], ends[edge.end])
    return join_markup(
        *(html_tag("path", {"class": f"curve-{code}", "d": path}) for code, path in paths.items() if path)
    )


def _highlighted(
    edges: Sequence[Edge], left: Sequence[Card], right: Sequence[Card], rows: int, path: frozenset[DocumentId]
) -> Markup:
    """One more path for the curves between highlighted cards."""
    starts, ends = _heights(left, rows), _heights(right, rows)
    sides = {(edge.start, edge.end) for edge in edges if {edge.start, edge.end} <= path}
    curves = "".join(
        _curve(starts[start], ends[end]) for start, end in sorted(sides) if start in starts and end in ends
    )
    return html_tag("path", {"class": "curve-path", "d": curves}) if curves else Markup()


def _heights(cards: Sequence[Card], rows: int) -> dict[DocumentId, float]:
    """Vertical centre of each card. Columns are centred, but all begin near the top."""
    top = min((rows - len(cards)) / 2, MAX_ROWS_ABOVE) * UNIT
    return {card.id: top + (index + 0.5) * UNIT for index, card in enumerate(cards)}


def _curve(start: float, end: float) -> str:
    half = UNIT / 2
    return f"M0 {start:g}C{half:g} {start:g} {half:g} {end:g} {UNIT} {end:g}"


def _facts(card: Card) -> str:
    return " · ".join(card.facts)


@lru_cache(CACHED_CARDS)
def _card_content(t: Translator, card: Card) -> Markup:
    return join_markup(
        span(card.title, "card-title", title=card.title),
        chip(t, card.state),
        span(_facts(card), "card-facts", title=_facts(card)),
        *((span(t("Draft"), "chip draft-chip"),) if card.drafted else ()),
    )
