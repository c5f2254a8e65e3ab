"""The page of lines: lookup of an address, and a custom line that applies to its clients at once."""

import re
from dataclasses import replace
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from trunkline.console.i18n import Translator
from trunkline.console.line_table import age_text
from trunkline.console.pages.lines import document_of, facts_text, share
from trunkline.console.parts.formatting import line_title, shorten_list
from trunkline.results.line_table import CatalogueLine, LayerStatus


@pytest.mark.parametrize(
    ("part", "text"),
    [(0, "0 %"), (1, "< 0.001 %"), (1_000, "0.01 %"), (99_000, "0.99 %"), (100_000, "1.0 %"), (10_000_000, "100.0 %")],
)
def test_a_share_is_shown_with_significant_digits(part: int, text: str) -> None:
    assert share(part, 10_000_000) == text


def test_input_for_a_line_is_converted_to_its_document() -> None:
    typed = {
        "name": " office ",
        "title": "Office",
        "networks": "192.0.2.0/24, 2001:db8::/32\n\n",
        "asns": "64500\nAS1, x",
    }
    wanted: Any = {"networks": ["192.0.2.0/24", "2001:db8::/32"], "asns": [64500, "AS1", "x"]}
    assert document_of(typed) == {"name": "office", "title": "Office", **wanted}


def test_long_lists_show_the_first_entries_and_count_the_others() -> None:
    assert (shorten_list([]), shorten_list([1, 2]), shorten_list([1, 2, 3, 4, 5, 6])) == ("", "1, 2", "1, 2, 3, 4 +2")


def test_lines_and_layers_are_shown_in_the_selected_language() -> None:
    lines = {
        "mobile": CatalogueLine("mobile", "China Mobile", "中国移动", "default", "isp"),
        "own": CatalogueLine("own", "own", "own", "default", "custom"),
    }
    chinese = Translator("zh", lines=lines)
    english = Translator(lines=lines)
    assert [line_title(chinese, code) for code in ("mobile", "own", "gone")] == ["中国移动 (mobile)", "own", "gone"]
    assert line_title(english, "mobile") == "China Mobile (mobile)"
    assert facts_text(Translator("zh"), {"carrier": "mobile", "new": "x"}) == "运营商 mobile, new x"
    layer = LayerStatus("asn", False, "csv", "", "", "2026-06-17", 3, "", (), ("carrier",), 1, 1)
    assert age_text(Translator(), layer) == "2026-06-17, 3 days"
    assert age_text(Translator(), replace(layer, date="", age_days=None)) == "–"
    assert facts_text(Translator(), {"carrier": "mobile", "province": "BJ"}) == "carrier mobile, province BJ"


def test_a_lookup_shows_the_layers_of_an_address_and_their_values(open_page: Open) -> None:
    page = open_page("/lines")
    page.get_by_label("IP address").fill("221.130.33")
    page.keyboard.press("Enter")
    expect(page.get_by_role("alert").filter(has_text="is not an IP address")).to_be_visible()
    page.get_by_label("IP address").fill("221.130.33.52")
    page.keyboard.press("Enter")
    expect(page.get_by_role("listitem").filter(has_text="China Mobile (mobile)")).to_be_visible()
    layers = page.get_by_role("table", name="Layers that contain it")
    expect(layers.get_by_role("row", name=re.compile("^asn"))).to_contain_text("carrier mobile")
    page.get_by_role("button", name="Test with known resolvers").click()
    expect(page.get_by_text("known resolvers are on their carrier's line")).to_be_visible()
    expect(page.get_by_text("China Mobile: the province is known for")).to_be_visible()
    page.get_by_label("Search lines").fill("China Telecom")
    expect(page.get_by_role("row", name=re.compile(r"^China Telecom \(telecom\)"))).to_be_visible()


def test_a_custom_line_is_refused_at_its_field_and_then_applies_to_its_clients(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/lines")
    page.get_by_role("button", name="New line").click()
    page.get_by_label("Code").fill("office")
    page.get_by_label("Networks").fill("192.0.2.1/24")
    page.get_by_role("button", name="Review and apply").click()
    expect(page.get_by_role("alert").filter(has_text="write 192.0.2.0/24")).to_be_visible()
    page.get_by_label("Networks").fill("192.0.2.0/24")
    page.get_by_role("button", name="Review and apply").click()
    page.get_by_role("dialog", name="Preview changes").get_by_role("button", name="Apply").click()
    expect(page.get_by_role("row", name=re.compile("^office"))).to_contain_text("192.0.2.0/24")
    with console.tutorial.node.client() as client:
        assert client.lines_of("192.0.2.7").lines[0] == "office"
    page.get_by_role("button", name="Delete office").click()
    page.get_by_label("Type “office” to confirm").fill("office")
    page.get_by_role("button", name="Delete", exact=True).click()
    expect(page.get_by_role("row", name=re.compile("^office"))).to_have_count(0)
