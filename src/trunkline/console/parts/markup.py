"""Builds HTML, so that one element of the framework can hold several texts.

Each element of the framework costs the server about 0.1 ms, and the browser more. So the whole content of a card or a
table cell is sent as the HTML of one element. Only this module creates markup, and it escapes all texts.
"""

import re
from collections.abc import Mapping
from html import escape
from itertools import chain

from nicegui import ui

from trunkline.reasons.direction import without_direction_marks

_LIVE_TIME = re.compile(r"(<time data-[^>]*>)[^<]*")
"""Matches the start tag (group 1) and the text of a relative time. The browser keeps that text up to date."""


class Markup(str):
    """HTML in which all texts are escaped. Only this module creates it."""

    __slots__ = ()


def span(text: str | Markup, classes: str = "", title: str = "") -> Markup:
    """A `<span>` with a text or other markup."""
    return html_tag("span", {"class": classes, "title": title}, text)


def item(*parts: str | Markup, classes: str = "") -> Markup:
    """An item of a list."""
    return html_tag("li", {"class": classes}, *parts)


def icon(name: str) -> Markup:
    """An icon. Screen readers ignore it."""
    attributes = {"class": "q-icon notranslate material-icons", "aria-hidden": "true", "role": "presentation"}
    return html_tag("i", attributes, name)


def html_tag(tag: str, attributes: Mapping[str, str], *parts: str | Markup) -> Markup:
    """Any HTML element with texts and markup. Empty attributes are left out."""
    escaped = {name: _escaped_text(value) if name == "title" else escape(value) for name, value in attributes.items()}
    attribute_text = "".join(f' {name}="{value}"' for name, value in escaped.items() if value)
    return Markup(f"<{tag}{attribute_text}>{join_markup(*parts)}</{tag}>")


def join_markup(*parts: str | Markup) -> Markup:
    """Concatenates texts and markup."""
    return Markup("".join(part if isinstance(part, Markup) else _escaped_text(part) for part in parts))


def _escaped_text(text: str) -> str:
    return escape(without_direction_marks(text))


def unbroken(text: str) -> Markup:
    """A text in which names such as mobile-2 are not broken at their hyphens, unless they are wider than a line."""
    parts = re.split(r"((?a:\b\w+(?:-\w+)+[,;:]?))", text)
    return join_markup(*(span(part, "unbroken") if index % 2 else part for index, part in enumerate(parts)))


def with_note(text: str | Markup, note: str) -> Markup:
    """A text and a note below it."""
    return join_markup(text, span(note, "quiet block"))


def facts(texts: Mapping[str, str], classes: str = "") -> Markup:
    """The content of a `<dl>`: each title with its text. `classes` are the CSS classes of the texts."""
    pairs = ((html_tag("dt", {}, title), html_tag("dd", {"class": classes}, text)) for title, text in texts.items())
    return join_markup(*chain.from_iterable(pairs))


class MarkupElement(ui.element):
    """An element whose content is HTML, as in `MarkupElement("li", span(line, "line"), span(answer, "answer"))`."""

    def __init__(self, tag: str, *parts: str | Markup, classes: str = "") -> None:
        super().__init__(tag)
        self.markup = Markup()
        self.classes(classes).show(*parts)

    def show(self, *parts: str | Markup) -> None:
        """Replaces the content, unless it is unchanged or differs only in its relative times."""
        markup = join_markup(*parts)
        if markup != self.markup and _without_live_times(markup) != _without_live_times(self.markup):
            self.markup = markup
            self.props["innerHTML"] = markup


def _without_live_times(markup: Markup) -> str:
    return _LIVE_TIME.sub(r"\1", markup)
