"""Draws the graph: columns of cards with curves between them. Updates change it in place."""

from collections.abc import Callable, Sequence
from functools import lru_cache

from nicegui import events, ui

from trunkline.console.canvas.graph import Card, Edge, Graph
from trunkline.console.console_state import CACHED_STATES, DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup, span
from trunkline.console.parts.state import chip
from trunkline.console.parts.widgets import Text, focus, named

UNIT = 100
"""In SVG units, both the width of the gap between two columns and the height of a row. The style sheet sets the
size in pixels."""

MAX_ROWS_ABOVE = 2
"""A short column begins at most this many rows below the top, however long the other columns are."""

CURVE_STATES = ("ok", "unmonitored", "partly", "forced", "drained", "unknown", "off", "down")
"""The codes of the states that curves can have. States later in this list are drawn on top."""

CACHED_CARDS = 256
"""The size of the cache of card markup. Many users see the same cards."""

Heights = dict[DocumentId, float]
"""ID of a card → the vertical position of its centre."""

OnSelect = Callable[[DocumentId], None]
OnDrop = Callable[[DocumentId, DocumentId], None]

MOVABLE = ("pool", "address")
"""Kinds of cards that can be dragged onto another card in the same column."""

EMIT_CARD_NAME = "(event) => { const card = event.target.closest('[data-name]'); if (card) emit(card.dataset.name); }"
"""Sends the name of the card on which an event happened."""


class Drawing:
    """Draws a graph, and updates it in place. A column is redrawn only if cards were added or removed.

    `on_select` is called with the ID of a clicked card. `on_drop` is called with the IDs of the dragged card and of the
    card on which it was dropped.
    """

    def __init__(
        self, t: Translator, titles: Sequence[str], on_select: OnSelect, on_drop: OnDrop | None = None
    ) -> None:
        """`titles` are the column titles. Without `on_drop`, cards cannot be dragged."""
        self._columns: list[_Column] = []
        self._curves: list[MarkupElement] = []
        self._graph = Graph((), ())
        self._path: frozenset[DocumentId] = frozenset()
        self._announcement = Text("div", classes="visually-hidden").props("role=status")
        with ui.element("div").classes("canvas") as self._canvas:
            for index, title in enumerate(titles):
                self._columns.append(_Column(t, title, on_select, on_drop))
                if index + 1 < len(titles):
                    svg = MarkupElement("svg", classes="canvas-curves")
                    self._curves.append(svg.props("aria-hidden=true preserveAspectRatio=none"))

    def show(self, graph: Graph) -> None:
        """Updates the graph, and announces changes to screen readers."""
        self._graph = graph
        self._canvas.style(f"--rows: {_row_count(graph)}; --above: {MAX_ROWS_ABOVE}")
        announcements = []
        for column, cards in zip(self._columns, graph.columns, strict=True):
            announcements += column.show(cards)
        self._show_curves()
        if announcements:
            self._announcement.set_text("; ".join(announcements))

    def select(self, id: DocumentId | None, path: frozenset[DocumentId] = frozenset()) -> None:
        """Marks the card `id` as selected, and highlights the cards in `path` and the curves between them."""
        if path != self._path:
            self._path = path
            self._canvas.classes(add="with-path" if path else "", remove="" if path else "with-path")
            self._show_curves()
        for column in self._columns:
            for card_id, button in column.cards.items():
                button.highlight(is_selected=card_id == id, is_on_path=card_id in path)

    def _show_curves(self) -> None:
        """Draws one SVG path for each state. Each state has its own dash pattern, so colour is not the only cue."""
        for svg, paths in zip(self._curves, _curves(self._graph, self._path), strict=False):
            svg.props(f'viewBox="0 0 {UNIT} {_row_count(self._graph) * UNIT}"').show(paths)

    def focus(self, id: DocumentId) -> None:
        """Moves the keyboard focus to a card."""
        for column in self._columns:
            if id in column.cards:
                focus(column.cards[id])


class _Column:
    """A column of cards. It handles the drag events for all its cards, because listeners on each card would make up a
    third of the page's size."""

    def __init__(self, t: Translator, title: str, on_select: OnSelect, on_drop: OnDrop | None) -> None:
        self._t = t
        self._on_select = on_select
        self._on_drop = on_drop
        self._dragged = ""
        self.cards: dict[DocumentId, _Button] = {}
        with named(ui.element("section"), title).classes("canvas-column"):
            Text("h2", title)
            self._list = ui.element("ul").props("role=list")
        self._rows = Rows[DocumentId, Card](self._list, self._draw)
        if on_drop is not None:
            self._list.on("dragstart", self._on_drag_event, js_handler=EMIT_CARD_NAME)
            self._list.on("dragover", js_handler="(event) => event.preventDefault()")
            self._list.on("drop", self._on_drop_event, js_handler=EMIT_CARD_NAME)

    def show(self, cards: Sequence[Card]) -> list[str]:
        """Shows the cards and returns the changes as texts for screen readers.

        A card keeps its element, so that no click on it is lost.
        """
        self._rows.show({card.id: card for card in cards})
        self.cards = {card.id: self.cards[card.id] for card in cards}
        changes = [self.cards[card.id].show_card(card) for card in cards]
        return [change for change in changes if change]

    def _draw(self, id: DocumentId) -> None:
        card = self._rows.current[id]
        with ui.element("li") as item:
            if self._on_drop is not None and card.id.kind in MOVABLE:
                item.props["draggable"] = "true"
                item.props["data-name"] = card.id.key
            self.cards[id] = _Button(self._t, card, self._on_select)

    def _on_drag_event(self, event: events.GenericEventArguments) -> None:
        self._dragged = event.args

    def _on_drop_event(self, event: events.GenericEventArguments) -> None:
        ids = {id.key: id for id in self.cards}  # all cards of a column are of one kind, so the name is enough
        dragged = ids.get(self._dragged)
        onto = ids.get(event.args)
        self._dragged = ""
        if self._on_drop and dragged and onto and dragged != onto:
            self._on_drop(dragged, onto)


class _Button(MarkupElement):
    """The button that shows a card."""

    def __init__(self, t: Translator, card: Card, on_select: OnSelect) -> None:
        super().__init__("button", _card_content(t, card), classes=f"card edge-{card.state.code}")
        self._t = t
        self._card = card
        self._change_count = 0
        self.props("type=button").on("click", lambda: on_select(card.id))

    def show_card(self, card: Card) -> str:
        """Updates the card. If its state or facts have changed, returns a text that says so to screen readers."""
        previous_card = self._card
        self._card = card
        if card != previous_card:
            self.show(_card_content(self._t, card))
        if (previous_card.state, previous_card.facts) == (card.state, card.facts):
            return ""
        self._change_count += 1
        # Two classes alternate, because only a new class restarts the animation.
        self.classes(replace=f"card edge-{card.state.code} updated-{self._change_count % 2}")
        return f"{card.title}: {self._t(card.state.label)}, {_facts(card)}"

    def highlight(self, *, is_selected: bool, is_on_path: bool) -> None:
        if is_selected != (self.props.get("aria-pressed") == "true"):
            self.props(f"aria-pressed={'true' if is_selected else 'false'}")
        self.props.set_optional("data-path", "true" if is_on_path else None)


@lru_cache(CACHED_STATES)
def _curves(graph: Graph, path: frozenset[DocumentId]) -> tuple[Markup, ...]:
    """The curves between all columns, cached for all users."""
    heights = [_heights(cards, _row_count(graph)) for cards in graph.columns]
    # Each gap between two columns has its edges, the heights on its left, and the heights on its right.
    gaps = zip(graph.edges, heights, heights[1:], strict=False)
    return tuple(_curve_paths(edges, starts, ends, path) for edges, starts, ends in gaps)


def _curve_paths(edges: Sequence[Edge], starts: Heights, ends: Heights, path: frozenset[DocumentId]) -> Markup:
    """The SVG paths between two columns: one for each state, and one for the curves between highlighted cards."""
    path_data_by_class = dict.fromkeys((*CURVE_STATES, "path"), "")
    for edge in edges:
        if edge.start in starts and edge.end in ends:
            curve = _curve(starts[edge.start], ends[edge.end])
            path_data_by_class[edge.state.code] += curve
            if edge.start in path and edge.end in path:
                path_data_by_class["path"] += curve
    svg_paths = [
        html_tag("path", {"class": f"curve-{code}", "d": data}) for code, data in path_data_by_class.items() if data
    ]
    return join_markup(*svg_paths)


def _row_count(graph: Graph) -> int:
    return max([1, *map(len, graph.columns)])


def _heights(cards: Sequence[Card], rows: int) -> Heights:
    """The vertical centre of each card. A short column is centred, but begins at most MAX_ROWS_ABOVE rows down."""
    top = min((rows - len(cards)) / 2, MAX_ROWS_ABOVE) * UNIT
    return {card.id: top + (index + 0.5) * UNIT for index, card in enumerate(cards)}


def _curve(start: float, end: float) -> str:
    half = UNIT / 2
    return f"M0 {start:g}C{half:g} {start:g} {half:g} {end:g} {UNIT} {end:g}"


def _facts(card: Card) -> str:
    separator = "\n" if card.has_shares else " · "
    return separator.join(card.facts)


@lru_cache(CACHED_CARDS)
def _card_content(t: Translator, card: Card) -> Markup:
    return join_markup(
        span(card.title, "card-title", title=card.title),
        chip(t, card.state),
        span(_facts(card), "card-facts card-shares" if card.has_shares else "card-facts", title=_facts(card)),
        span(t("Draft"), "chip draft-chip") if card.drafted else "",
    )
