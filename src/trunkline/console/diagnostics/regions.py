"""The view by region: a map, a grid of provinces and carriers, groups of all other lines, and their legend."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import batched, chain
from string import ascii_uppercase

from nicegui import ui

from trunkline.console.diagnostics.query_form import names_by_endpoint, read_addresses
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, TableRows, draw_table, draw_titles
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.widgets import Text, named
from trunkline.results.diagnostics import ProbeRow

MAINLAND = "cn_region_"
"""The prefix of the line code for a whole province of mainland China, as in `cn_region_beijing`."""

CARRIERS = ("telecom", "unicom", "mobile", "edu", "drpeng", "btvn")
"""Carriers with a line for each province."""

MAP_CARRIERS = ("telecom", "unicom", "mobile")
"""The carriers that each province's tile on the map shows, from left to right."""

MAP_ROWS = (
    "-- -- -- -- -- -- HL",
    "-- -- -- NM BJ LN JL",
    "XJ GS NX SX HE TJ --",
    "XZ QH SN HA SD JS --",
    "-- SC CQ HB AH SH --",
    "-- YN GZ HN JX ZJ --",
    "-- -- GX GD FJ -- --",
    "-- -- -- HI -- -- --",
)
"""The approximate positions of the provinces, by their codes in ISO 3166-2."""

PROVINCES = {
    "AH": "anhui", "BJ": "beijing", "CQ": "chongqing", "FJ": "fujian", "GD": "guangdong", "GS": "gansu",
    "GX": "guangxi", "GZ": "guizhou", "HA": "henan", "HB": "hubei", "HE": "hebei", "HI": "hainan",
    "HL": "heilongjiang", "HN": "hunan", "JL": "jilin", "JS": "jiangsu", "JX": "jiangxi", "LN": "liaoning",
    "NM": "neimenggu", "NX": "ningxia", "QH": "qinghai", "SC": "sichuan", "SD": "shandong", "SH": "shanghai",
    "SN": "shaanxi", "SX": "shanxi", "TJ": "tianjin", "XJ": "xinjiang", "XZ": "xizang", "YN": "yunnan",
    "ZJ": "zhejiang",
}  # fmt: skip
"""ISO code of a province → its name in line codes."""

BATCH_SIZE = 100
"""How many lines one request queries. The page is updated after each request."""

MAX_NAMED_LINES = 4
"""How many lines of a group are listed by name. If there are more, only their number is shown."""

NOERROR = "NOERROR"

COLOR_COUNT = 8
"""The number of answer colours in the style sheet. With more answers the colours repeat, but the letters do not."""


class RegionGrid:
    """The answers by region. The grid is drawn at the first query, because reading the coverage takes a moment."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._letters = AnswerLetters()
        self._answers: dict[str, str] = {}
        self._cell_updates: list[Callable[[], None]] = []
        """Each of these functions updates the answers in one cell of the grid, or in the table of groups."""
        self._layout: RegionLayout | None = None
        self._progress = Text("p", ctx.t("Loading regions …"), "quiet").props("role=status")
        self._legend = named(MarkupElement("ul", classes="legend"), ctx.t("Answers"))
        self._map = MarkupElement("div", classes="province-map").props("aria-hidden=true").set_visibility(False)
        self._content = ui.element("div")

    async def query(self, name: str, type: str) -> None:
        """Queries all lines that have networks. Raises TrunklineError."""
        ctx = self._ctx
        layout = self._layout
        if layout is None:
            coverage = await ctx.call(ctx.client.coverage)
            lines_with_networks = {line.line for line in coverage.lines if line.v4 or line.v6}
            layout = region_layout(ctx.t, lines_with_networks)
            self._layout = layout
            with self._content:
                self._draw(layout)
        state = await read_addresses(ctx, [f"{name}/{type}"])
        names = names_by_endpoint(state, name, type)
        self._answers = {}
        lines = layout.lines
        for batch in batched(lines, BATCH_SIZE, strict=False):
            rows = await ctx.call(ctx.client.probe, name, type, batch)
            self._answers |= {row.line: answer_text(row) for row in rows}
            self._progress.set_text(self._t("{count} of {all} lines queried", count=len(self._answers), all=len(lines)))
            self._show(names)

    def _show(self, names: Mapping[str, str]) -> None:
        self._letters.add(self._answers.values())
        self._legend.show(*legend(self._t, self._letters, self._answers.values(), names))
        self._map.set_visibility(True).show(province_map(self._t, self._letters, self._answers))
        for show in self._cell_updates:
            show()

    def _draw(self, layout: RegionLayout) -> None:
        t = self._t
        with ui.element("div").classes("scroll"), ui.element("table").classes("plain grid"):
            Text("caption", t("Mainland China: provinces and carriers"))
            carriers = [t("Other networks") if carrier == "region" else t.line(carrier) for carrier in layout.carriers]
            draw_titles((t("Province"), *carriers))
            for area, provinces in layout.areas.items():
                with ui.element("tbody"):
                    with ui.element("tr"):
                        Text("th", area, "area").props(f"scope=rowgroup colspan={len(carriers) + 1}")
                    for province, lines in provinces.items():
                        with ui.element("tr"):
                            Text("th", province).props("scope=row")
                            for line in lines:
                                self._draw_line(line)
        body = draw_table((t("Clients"), t("Answers")), "groups", caption=t("Other clients"))
        groups = TableRows[str, tuple[str, Sequence[str]]](body, self._group_cells)
        self._cell_updates.append(
            lambda: groups.show({title: (title, lines) for title, lines in layout.groups.items()})
        )

    def _draw_line(self, line: str | None) -> None:
        if line is None:
            Text("td", "–", "cell")
            return
        cell = Text("td", "…", "cell")
        shown_answer = None
        cell.props["title"] = f"{self._t.line(line)} ({line})"

        def show() -> None:
            nonlocal shown_answer
            answer = self._answers.get(line, shown_answer)
            if answer is not None and answer != shown_answer:
                highlight = "" if shown_answer is None else "updated"
                cell.classes(replace=f"cell {self._letters.css_class(answer)} {highlight}")
                cell.props["data-answer"] = answer or self._t("no records")
                cell.set_text(self._letters.letter(answer))
                shown_answer = answer

        self._cell_updates.append(show)

    def _group_cells(self, group: tuple[str, Sequence[str]]) -> tuple[Cell, Cell]:
        """The row of a group: its title, and each distinct answer with the lines that get it."""
        title, lines = group
        names_by_answer: defaultdict[str, list[str]] = defaultdict(list)
        parts: list[Markup] = []
        for line in lines:
            if line in self._answers:
                names_by_answer[self._answers[line]].append(self._t.line(line))
        most_frequent_first = sorted(names_by_answer, key=lambda answer: -len(names_by_answer[answer]))
        for answer in most_frequent_first:
            names = names_by_answer[answer]
            text = ", ".join(names) if len(names) <= MAX_NAMED_LINES else self._t("{count} lines", count=len(names))
            parts += self._letters.badge(answer), span(text)
        return Cell(title, tag="th"), Cell(join_markup(*parts), "row")


@dataclass(frozen=True, slots=True)
class RegionLayout:
    """Which lines the view shows, and where."""

    carriers: tuple[str, ...]
    """The columns of the grid. The pseudo-carrier `region` stands for all other networks of a province."""
    areas: Mapping[str, Mapping[str, tuple[str | None, ...]]]
    """The rows of the grid: area → province → the line of each carrier, or None if that line has no networks."""
    groups: Mapping[str, tuple[str, ...]]
    """All lines outside the grid: title of a group → its lines."""

    @property
    def lines(self) -> tuple[str, ...]:
        """All lines of the layout, without duplicates."""
        rows = [row for provinces in self.areas.values() for row in provinces.values()]
        all_lines = chain(*rows, *self.groups.values())
        return tuple(dict.fromkeys(line for line in all_lines if line))


def region_layout(t: Translator, with_networks: Collection[str]) -> RegionLayout:
    """The layout for the line codes in `with_networks`. Carriers and groups without such a line are left out."""
    children: defaultdict[str | None, list[str]] = defaultdict(list)
    for line in t.lines.values():
        children[line.parent].append(line.code)
    # The line `internal` is mainland China. Its children are areas, and their children are provinces.
    areas = {area: [code.removeprefix(MAINLAND) for code in children[area]] for area in children["internal"]}
    all_provinces = [province for provinces in areas.values() for province in provinces]
    carriers = tuple(
        carrier
        for carrier in (*CARRIERS, "region")
        if any(f"cn_{carrier}_{province}" in with_networks for province in all_provinces)
    )

    def row(province: str) -> tuple[str | None, ...]:
        codes = (f"cn_{carrier}_{province}" for carrier in carriers)
        return tuple(code if code in with_networks else None for code in codes)

    rows = {}
    for area, provinces in areas.items():
        rows[t.line(area)] = {t.line(MAINLAND + province): row(province) for province in provinces}
    leaves = [line for line in t.lines.values() if line.code not in children]
    codes_by_title = {
        t("Custom lines"): [line.code for line in t.lines.values() if line.category == "custom"],
        t("Other carriers"): [line.code for line in leaves if line.category == "isp" and line.parent == "default"],
        **{t.line(continent): children[continent] for continent in children["oversea"]},
        t("Clouds"): [line.code for line in leaves if line.category == "cloud"],
        t("Search engines"): children["search"],
    }
    groups = {}
    for title, codes in codes_by_title.items():
        if lines := tuple(code for code in codes if code in with_networks):
            groups[title] = lines
    return RegionLayout(carriers, rows, groups)


def province_map(t: Translator, letters: AnswerLetters, answers: Mapping[str, str]) -> Markup:
    """The mainland's provinces as tiles, coloured by the answer for each of the three large carriers. Screen readers
    skip the map, because the table below has the same answers. `answers` is line → answer."""

    def part(line: str) -> Markup:
        if line not in answers:
            return span("·")
        return span(letters.letter(answers[line]), letters.css_class(answers[line]), f"{t.line(line)}: {answers[line]}")

    def tile(code: str) -> Markup:
        title = t.line(MAINLAND + PROVINCES[code])
        name = span(title if t.language == "zh" else code, "tile-name")
        carrier_parts = [part(f"cn_{carrier}_{PROVINCES[code]}") for carrier in MAP_CARRIERS]
        parts = html_tag("div", {"class": "tile-parts"}, *carrier_parts)
        return html_tag("div", {"class": "tile", "title": title}, name, parts)

    order = ", ".join(map(t.line, MAP_CARRIERS))
    explanation = t("In each province from left to right: {carriers} (a dot: no networks known)", carriers=order)
    codes = [code for row in MAP_ROWS for code in row.split()]
    tiles = [tile(code) if code in PROVINCES else span("") for code in codes]
    return join_markup(html_tag("p", {"class": "quiet"}, explanation), html_tag("div", {"class": "tiles"}, *tiles))


class AnswerLetters:
    """Gives each distinct answer a letter and a colour.

    An answer keeps its letter and colour, so that a cell changes its colour only if its answer changes.
    """

    def __init__(self) -> None:
        self._index_by_answer: dict[str, int] = {}

    def add(self, answers: Iterable[str]) -> None:
        """Gives letters to new answers, the most frequent first."""
        for answer, _ in Counter(answers).most_common():
            self._index_by_answer.setdefault(answer, len(self._index_by_answer))

    def letter(self, answer: str) -> str:
        """A to Z, then A2 and so on. Raises KeyError for an unknown answer."""
        cycle, index = divmod(self._index_by_answer[answer], len(ascii_uppercase))
        return ascii_uppercase[index] + (str(cycle + 1) if cycle else "")

    def css_class(self, answer: str) -> str:
        """The CSS class that gives the answer its colour."""
        return f"answer-{self._index_by_answer[answer] % COLOR_COUNT}"

    def badge(self, answer: str) -> Markup:
        """The letter in its colour."""
        return span(self.letter(answer), f"letter {self.css_class(answer)}")


def legend(t: Translator, letters: AnswerLetters, answers: Iterable[str], names: Mapping[str, str]) -> Iterator[Markup]:
    """The items of the legend, each with letter, answer, names of the addresses, and number of lines.

    `answers` has one answer for each line; `names` is endpoint → name of the address.
    """
    for answer, count in Counter(answers).most_common():
        address_names = ", ".join(names[endpoint] for endpoint in answer.split(", ") if endpoint in names)
        answer_span = span(answer or t("no records"), "answer")
        names_span = span(address_names, "quiet") if address_names else ""
        line_count = html_tag("strong", {}, t("{count} lines", count=count))
        yield item(letters.badge(answer), answer_span, names_span, line_count)


def answer_text(row: ProbeRow) -> str:
    """The answer as text. Addresses are sorted, because rotation changes their order.

    Without addresses, the text is the response code, or empty for NOERROR.
    """
    if row.answer:
        return ", ".join(sorted(row.answer))
    return "" if row.rcode == NOERROR else row.rcode
