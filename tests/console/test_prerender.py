"""The prerendered content of a page, before the framework has drawn it."""

from typing import Any

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.steps import SIZES

FRAMEWORK = "**/vue.*.js"


def positions(page: Page) -> dict[str, tuple[int, int]]:
    """The positions of the heading, of the panel of servers, and of its first link."""
    found = {}
    for selector in ("h1", ".board", ".board a"):
        box = page.locator(selector).first.bounding_box()
        assert box
        found[selector] = round(box["x"]), round(box["y"])
    return found


@pytest.mark.parametrize("size", SIZES.values(), ids=SIZES)
def test_a_page_is_readable_before_its_scripts_run_and_keeps_its_layout(open_page: Open, size: dict[str, Any]) -> None:
    page = open_page("/", **size)
    drawn = positions(page)
    dark = page.locator("body.body--dark").count()
    expect(page.locator("#first-sight")).to_have_count(0)
    page.route(FRAMEWORK, lambda route: route.abort())
    page.reload()
    expect(
        page.locator("#first-sight").get_by_text("3 of 3 up" if size["locale"] == "en-US" else "3 台中 3 台正常")
    ).to_be_visible()
    assert positions(page) == drawn
    assert page.locator("body.body--dark").count() == dark == (size["color_scheme"] == "dark")


def test_with_reduced_motion_only_declared_transitions_run(open_page: Open) -> None:
    """Otherwise each change of a style is animated on all elements that inherit it, which makes pages slow."""
    heading = open_page("/", reduced_motion="reduce").locator("main h1")
    expect(heading).to_have_css("transition-property", "none")
