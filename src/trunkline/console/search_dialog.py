"""The search for any object or page, which Ctrl-K opens.

The dialog is plain HTML with a script, so that it opens at once and no typed letter is lost. The script asks the
console for the results, and handles the keyboard as the ARIA pattern for comboboxes describes.
"""

import sys
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import ip_address
from typing import NamedTuple

from nicegui import ui

from trunkline.client import Client
from trunkline.console.console_state import STATUS_TYPES, ConsoleState, ObjectStatus, row_key
from trunkline.console.content_policy import with_nonce
from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.page import Page
from trunkline.console.parts.formatting import kind_name, object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, join_markup, span
from trunkline.console.parts.search_words import search_filter
from trunkline.console.readers import NodeReader
from trunkline.documents.editing.differences import value_text
from trunkline.documents.team import Team
from trunkline.documents.values.dns_name import unicode_name
from trunkline.documents.values.words import has_words
from trunkline.results.checks import LocationStatus
from trunkline.results.records import FoundRecord
from trunkline.results.security import TokenInfo
from trunkline.results.status import AddressStatus, DomainStatus, ZoneStatus

PATH = "/search"
"""The path of the route that returns the results. It takes the search text in the parameter `text`."""

MAX_LENGTH = 255
"""The maximum characters of the search text. No document has a longer name."""

MAX_RESULTS = 20
"""The maximum number of results. The best ones are returned."""

TYPES: Mapping[str, type[ObjectStatus | ZoneStatus]] = {**STATUS_TYPES, "zone": ZoneStatus}
"""Kind → type of its status rows, for the kinds that have pages. Equally good results are listed in this order."""

LISTED_ON = {"place": "/nodes", "team": "/settings?part=teams", "token": "/settings?part=tokens"}
"""Kind → path of its list, for the kinds without pages of their own. Each node and each agent is a location."""

MAX_RECORDS = 200
"""The most record sets that are listed. They may come after MAX_RESULTS, because users ask for all with an address."""

Row = ObjectStatus | ZoneStatus | LocationStatus | Team | TokenInfo | FoundRecord

SURROGATES = range(0xD800, 0xE000)
"""Code points that UTF-8 cannot encode."""

SCRIPT = """<script>
  (() => {
    const dialog = document.getElementById("search"), list = document.getElementById("search-results");
    const input = dialog.querySelector("input"), none = dialog.querySelector(".none");
    let asked = 0, shown = 0, enter = false;
    const select = (option) => {
      list.querySelector("[aria-selected=true]")?.setAttribute("aria-selected", "false");
      option?.setAttribute("aria-selected", "true");
      option?.scrollIntoView({block: "nearest"});
      input.setAttribute("aria-activedescendant", option?.id ?? "");
    };
    const go = () => { enter = false; list.querySelector("[aria-selected=true]")?.click(); };
    const load = async () => {
      const number = ++asked, response = await fetch("%s?text=" + encodeURIComponent(input.value));
      if (response.status === 401) location.reload();
      if (!response.ok || number !== asked) return;
      const found = await response.text();
      if (number !== asked) return;
      list.innerHTML = found;
      none.hidden = list.childElementCount > 0;
      shown = number;
      select(list.firstElementChild);
      if (enter) go();
    };
    const open = () => {
      if (dialog.open || document.querySelector(".q-dialog")) return;
      enter = false;
      dialog.showModal();
      input.select();
      load();
    };
    addEventListener("keydown", (event) => {
      if ((event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey && event.key.toLowerCase() === "k") {
        event.preventDefault();
        open();
      }
    });
    addEventListener("click", (event) => event.target.closest?.(".search-button") && open());
    dialog.addEventListener("click", (event) => event.target === dialog && dialog.close());
    input.addEventListener("input", () => { enter = false; load(); });
    input.addEventListener("keydown", (event) => {
      const options = [...list.children], at = options.findIndex((one) => one.ariaSelected === "true");
      const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
      if (step && options.length) select(options[(at + step + options.length) %% options.length]);
      else if (event.key === "Enter") shown === asked ? go() : enter = true;
      else if (event.key === "Escape") dialog.close();  // else it only empties the field
      else return;
      event.preventDefault();
    });
    document.body.classList.toggle("is-mac", /Mac|iPhone|iPad/.test(navigator.platform));
  })();
</script>"""
"""Runs the dialog. If Enter is pressed before the results arrive, the first result is opened as soon as they do."""


def draw_search_button(t: Translator) -> None:
    """The button in the header."""
    keys = html_tag("kbd", {"aria-hidden": "true"}, span("Ctrl K", "others-key"), span("⌘ K", "mac-key"))
    button = MarkupElement("button", icon("search"), span(t("Search"), "search-label"), keys, classes="search-button")
    button.props('type=button aria-keyshortcuts="Control+K Meta+K"')


def add_search_dialog(t: Translator) -> None:
    """Adds the dialog to the page, closed."""
    input_attributes = {
        "type": "search",
        "class": "input",
        "role": "combobox",
        "aria-label": t("Search everything"),
        "aria-expanded": "true",
        "aria-controls": "search-results",
        "aria-autocomplete": "list",
        "autocomplete": "off",
        "spellcheck": "false",
        "maxlength": str(MAX_LENGTH),
        "placeholder": t("Name, IP address, line or state"),
    }
    list_attributes = {"id": "search-results", "role": "listbox", "aria-label": t("Results")}
    empty_note = html_tag("p", {"class": "none quiet", "role": "status", "hidden": "hidden"}, t("Nothing matches."))
    text_input = html_tag("input", input_attributes)
    result_list = html_tag("div", list_attributes)
    dialog_attributes = {"id": "search", "aria-label": t("Search everything")}
    ui.add_body_html(html_tag("dialog", dialog_attributes, text_input, result_list, empty_note))
    ui.add_body_html(with_nonce(SCRIPT % PATH))


def draw_results(results: Sequence[Result]) -> Markup:
    """The options of the list."""
    return join_markup(*(_option(index, result) for index, result in enumerate(results)))


def _option(index: int, result: Result) -> Markup:
    attributes = {
        "id": f"search-result-{index}",
        "role": "option",
        "aria-selected": "false",
        "tabindex": "-1",
    }
    attributes |= {"href": result.path} if result.path else {"aria-disabled": "true"}
    texts = span(result.title, "name"), span(result.note, "quiet mono"), span(result.kind, "quiet result-kind")
    return html_tag("a", attributes, *texts)


class Result(NamedTuple):
    """An entry in the list of results. `note` is an endpoint, the code of a line, or the name of an access domain."""

    title: str
    kind: str
    note: str
    path: str


class Match(NamedTuple):
    """The kind and the status row of a document that was found."""

    kind: str
    row: Row


class Found(NamedTuple):
    """What the node has found. `further_records` match too."""

    matches: Sequence[Match] = ()
    further_records: int = 0


def matching_documents(reader: NodeReader, state: ConsoleState, text: str) -> Found:
    """The node's documents that have the text in their name, endpoint or remark. Raises TrunklineError.

    If there are none, returns the documents whose row in a list shows the text, for example as its state.
    """
    text = text.strip()
    if not text:
        return Found()
    matches = [match for kind in TYPES for match in _containing(reader, state, kind, text)]
    if "." in text:
        domains = reader.statuses(state.read_at, DomainStatus, limit=MAX_RESULTS, order="key", name=text)
        matches += [Match("access_domain", row) for row in domains.rows]
    name = text.lower().removesuffix(".")
    zones_around = _zones_around(reader, state, name) if "." in name else []
    found = reader.find_records(state.read_at, text, MAX_RECORDS)
    records = [Match("record", record) for record in found.records]
    if not (matches or records):
        matches += zones_around
    filters = search_filter(text)
    if not matches and filters["mentions"]:
        for kind, row_type in STATUS_TYPES.items():
            page = reader.statuses(state.read_at, row_type, limit=MAX_RESULTS, **filters)
            matches += [Match(kind, row) for row in page.rows]
    matches += (match for match in _listed(reader, state) if text.lower() in match.row.name.lower())
    first_of_each_name: dict[tuple[str, str], Match] = {}
    for match in matches:
        first_of_each_name.setdefault((match.kind, match.row.name), match)
    return Found([*first_of_each_name.values(), *records], found.count - len(records))


def _listed(reader: NodeReader, state: ConsoleState) -> Iterator[Match]:
    yield from (Match("place", location) for location in state.locations)
    yield from (Match("team", team) for team in state.of_kind(Team).values())
    yield from (Match("token", token) for token in reader.result(state.read_at, Client.tokens))


def _zones_around(reader: NodeReader, state: ConsoleState, name: str) -> list[Match]:
    """The zones whose pages would have the records of a name."""
    last_labels = ".".join(name.split(".")[-2:])
    zones = _containing(reader, state, "zone", last_labels) if last_labels else []
    return [zone for zone in zones if name.endswith(f".{zone.row.name}")]


def _containing(reader: NodeReader, state: ConsoleState, kind: str, text: str) -> list[Match]:
    """The first documents of a kind that contain the text.

    If more than MAX_RESULTS documents contain the text, the first request may miss the best matches. So a second
    request fetches the documents whose names begin with the text.
    """
    order = "" if kind == "zone" else "key"
    page = reader.statuses(state.read_at, TYPES[kind], limit=MAX_RESULTS, order=order, contains=text)
    rows = list(page.rows)
    if page.count > len(rows):
        page_from_text = reader.statuses(
            state.read_at, TYPES[kind], limit=MAX_RESULTS, order=order, after=_just_before(text)
        )
        rows = [row for row in page_from_text.rows if row.name.startswith(text)] + rows
    rows_by_key = {row_key(row): row for row in rows}  # removes duplicates
    return [Match(kind, row) for row in rows_by_key.values()]


def _just_before(text: str) -> str:
    """A text that sorts directly before `text` in the order of code points.

    For "www", that is "wwv" followed by the highest code point.
    """
    previous_code_point = ord(text[-1]) - 1
    if previous_code_point in SURROGATES:
        previous_code_point = SURROGATES.start - 1
    return text[:-1] + chr(previous_code_point) + chr(sys.maxunicode)


def find(
    t: Translator, pages: Sequence[Page], text: str, documents: Sequence[Match] = (), further_records: int = 0
) -> list[Result]:
    """The best results among pages, lines and the given `documents`, and a last one that says what is left out. For an
    empty text, the pages of the menu."""
    text = text.strip().lower()
    page_results = _pages(t, pages, text)
    if not text:
        return page_results
    found = [_document(t, kind, row, text) for kind, row in documents if not isinstance(row, FoundRecord)]
    records = [_document(t, kind, row, text) for kind, row in documents if isinstance(row, FoundRecord)]
    found.sort(key=lambda result: len(result.title))
    results = [*page_results, *found, *records, *_lines_of_client(t, text), *_lines(t, text)]
    results.sort(key=lambda result: _rank(result.title, text))
    further = set(results[MAX_RESULTS:])
    listed = [*results[:MAX_RESULTS], *filter(further.__contains__, records)]
    if further_records:
        listed.append(note(t("More records match ({count}). Type more to see them.", count=further_records)))
    elif len(listed) < len(results) or len(found) >= MAX_RESULTS:
        listed.append(note(t("More may match. Type more to see it.")))
    return listed


def note(text: str) -> Result:
    """An entry that leads nowhere."""
    return Result("", "", text, "")


def _pages(t: Translator, pages: Sequence[Page], text: str) -> list[Result]:
    """The pages of the menu whose title matches. Unless the text is empty, the matching parts of pages too."""
    results = []
    for page in pages:
        if page.position is not None and _is_in_title(text, page.title):
            results.append(Result(t(page.title), kind=t("Page"), note="", path=page.path))
        for title, url in page.parts.items():
            if text and _is_in_title(text, title):
                results.append(Result(t(title), kind=t("Page"), note=t(page.title), path=url))
    return results


def _is_in_title(text: str, title: str) -> bool:
    return has_words(f"{title} {CHINESE.get(title, '')}", text)


def _rank(name: str, text: str) -> int:
    """The sort key of a result: a name that equals the text comes first, then names that begin with it, then the
    others. `text` must be in lower case."""
    name = name.lower()
    if name == text:
        return 0
    return 1 if name.startswith(text) else 2


def _document(t: Translator, kind: str, row: Row, text: str) -> Result:
    if isinstance(row, FoundRecord):
        path = page_url(object_path("zone", row.zone), {"search": f"{row.host} {row.type}"})
        return Result(row.name, t("Record"), f"{row.type} {value_text(', '.join(row.data))}", path)
    if isinstance(row, TokenInfo | Team | LocationStatus):
        return Result(row.name, kind_name(t, kind), "", LISTED_ON[kind])
    key = row_key(row)
    if isinstance(row, DomainStatus):
        title = min((*map(unicode_name, row.typed_names), row.name), key=lambda name: _rank(name, text))
        return Result(title, kind_name(t, kind), "" if title == row.name else row.name, object_path(kind, key))
    endpoint = row.endpoint if isinstance(row, AddressStatus) else ""
    return Result(t.name(kind, key), kind_name(t, kind), endpoint, object_path(kind, key))


def _lines(t: Translator, text: str) -> Iterator[Result]:
    """The lines that have the text in their code, or in their English or Chinese name."""
    for code, line in t.lines.items():
        if has_words(f"{code} {line.name} {line.zh}", text):
            yield Result(t.line(code), kind_name(t, "line"), code, page_url("/lines", {"line": code}))


def _lines_of_client(t: Translator, text: str) -> Iterator[Result]:
    """If the text is an IP address, yields the page that shows the lines of that address."""
    try:
        address = str(ip_address(text))
    except ValueError:
        return
    path = page_url("/lines", {"address": address})
    yield Result(t("Lines of {address}", address=address), kind=t("Page"), note="", path=path)
