"""Generated markup escapes the texts of users."""

from html.parser import HTMLParser

from hypothesis import given
from hypothesis import strategies as st

from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import html_tag, join_markup, span
from trunkline.console.parts.state import DOWN, FORCED_UP, NOT_MONITORED, UP, chip
from trunkline.reasons.direction import without_direction_marks

TEXTS = st.text(st.characters(exclude_categories=("Cs",), exclude_characters="\r\0"))
TEXTS = TEXTS.filter(lambda text: text == without_direction_marks(text)) | st.sampled_from(
    ["<script>alert(1)</script>", '"><img src=x onerror=alert(1)>', "' onclick='x", "a&amp;b", "</span>", "<!--"]
)
"""A carriage return and a NUL are read as other characters by every reader of HTML."""


class _Reader(HTMLParser):
    """The elements, attributes and text that a browser would read."""

    def __init__(self, markup: str) -> None:
        super().__init__()
        self.elements: list[tuple[str, dict[str, str | None]]] = []
        self.text = ""
        self.feed(markup)
        self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs)))

    def handle_data(self, data: str) -> None:
        self.text += data


@given(TEXTS.filter(bool), TEXTS.filter(bool), TEXTS)
def test_texts_and_titles_are_never_interpreted_as_markup(one: str, title: str, other: str) -> None:
    read = _Reader(join_markup(span(one, "answer", title=title), span(span(other))))
    assert read.elements == [("span", {"class": "answer", "title": title}), ("span", {}), ("span", {})]
    assert read.text == one + other


@given(TEXTS.filter(bool), TEXTS)
def test_elements_escape_their_text_and_omit_empty_attributes(path: str, name: str) -> None:
    read = _Reader(html_tag("li", {}, html_tag("a", {"href": path, "aria-current": ""}, name), name))
    assert read.elements == [("li", {}), ("a", {"href": path})]
    assert read.text == name + name


def test_a_chip_has_a_translated_state_and_screen_readers_skip_its_icon() -> None:
    for state in (UP, DOWN, NOT_MONITORED, FORCED_UP):
        read = _Reader(chip(Translator("zh"), state))
        assert read.elements[0] == ("span", {"class": f"chip state-{state.code}"})
        assert ("aria-hidden", "true") in read.elements[1][1].items()
        assert read.text == state.icon + Translator("zh")(state.label)
