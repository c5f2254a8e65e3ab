"""How long users wait for a page, for the reaction to a click, and for a change of a server's health to appear."""

from __future__ import annotations

import statistics
from collections.abc import Callable

from node import print_row, wait_for
from playwright.sync_api import Page

from console.documents import CANVAS, NAMES, POOL_SIZE
from console.setup import Setup, opened
from trunkline.results.status import AddressStatus

REPETITIONS = 9
FLIPS = 10

TIME_UNTIL_SHOWN = """
([pressed, value, awaited]) => new Promise((done) => {
  const began = performance.now();
  const isShown = () => document.evaluate(awaited, document, null, XPathResult.BOOLEAN_TYPE).booleanValue;
  const look = new MutationObserver(() => { if (isShown()) { look.disconnect(); done(performance.now() - began); } });
  look.observe(document.body, {childList: true, subtree: true, characterData: true, attributes: true});
  const element = document.evaluate(pressed, document, null, XPathResult.FIRST_ORDERED_NODE_TYPE).singleNodeValue;
  if (value === null) element.click();
  else { element.value = value; element.dispatchEvent(new Event("input", {bubbles: true})); }
})
"""
"""Milliseconds from a click or typed text until the expected content appears, including the browser's own time."""

TIME_WHEN_SHOWN = """
(awaited) => new Promise((done) => {
  const isShown = () => document.evaluate(awaited, document, null, XPathResult.BOOLEAN_TYPE).booleanValue;
  const look = new MutationObserver(() => { if (isShown()) { look.disconnect(); done(Date.now() / 1000); } });
  look.observe(document.body, {childList: true, subtree: true, characterData: true, attributes: true});
})
"""

FIRST_PAINT_TIME = "() => performance.getEntriesByName('first-contentful-paint')[0].startTime"
SERVER_TIME = (
    "() => { const [load] = performance.getEntriesByType('navigation'); return load.responseEnd - load.requestStart; }"
)


def measure_pages(setup: Setup) -> None:
    """The home page with a thousand names, and the canvas with a pool of fifty addresses."""
    context = setup.logged_in()
    for title, path in ((f"home, {NAMES:,} access domains", "/"), (f"the canvas, a pool of {POOL_SIZE}", CANVAS)):
        paints = []
        interactive = []
        served = []
        spent = []
        for _ in range(REPETITIONS):
            before = setup.spent()
            page = opened(context, path)
            interactive.append(page.evaluate("performance.now()"))
            page.wait_for_function("performance.getEntriesByName('first-contentful-paint').length > 0")
            spent.append((setup.spent() - before) * 1000)
            paints.append(page.evaluate(FIRST_PAINT_TIME))
            served.append(page.evaluate(SERVER_TIME))
            page.close()
        print_row(f"{title}: the server's answer", _summary(served))
        print_row("  processor time of console and node", _summary(spent))
        print_row("  first paint", _summary(paints))
        print_row("  until it reacts to clicks", _summary(interactive))
    domains = opened(context, "/domains")
    _act(
        domains,
        "  access domains: a search typed",
        "//main//input",
        "n77.",
        "contains(string(//main//tbody), 'n77.bench') and not(contains(string(//main//tbody), 'n10.bench'))",
        lambda: _type(domains, ""),
    )
    _act(
        domains,
        "  access domains: the next page",
        "//button[@aria-label='Next page']",
        None,
        "contains(string(//*[contains(@class, 'pager')]), '26')",
        lambda: domains.get_by_role("button", name="Previous page").click(),
    )
    domains.close()
    canvas = opened(context, CANVAS)
    card = "//section[@aria-label='Pools']//button"
    _act(
        canvas,
        "  canvas: a card opened",
        card,
        None,
        "boolean(//aside[@aria-label='Details']//h2)",
        lambda: canvas.get_by_role("button", name="Close").click(),
    )
    canvas.get_by_role("region", name="Pools").get_by_role("button").first.click()
    canvas.get_by_role("button", name="Edit …").wait_for()
    _act(
        canvas,
        f"  canvas: the form of the pool of {POOL_SIZE}",
        "//aside//button[contains(., 'Edit')]",
        None,
        "count(//fieldset//li) = 10",
        lambda: _leave(canvas),
    )
    context.close()


def measure_updates(setup: Setup) -> None:
    """From a health change on the node to the new status on an open page."""
    context = setup.logged_in()
    page = opened(context, CANVAS)
    durations = []
    for flip in range(FLIPS):
        down = flip % 2 == 0
        text = "Down" if down else "Not monitored' or .='Up"
        awaited = f"boolean(//section[@aria-label='Addresses']//button[contains(., 'failing')]//span[.='{text}'])"
        waiting = page.evaluate_handle("(awaited) => { window.shown = (" + TIME_WHEN_SHOWN + ")(awaited); }", awaited)
        setup.set_down(down=down)
        shown = page.evaluate("() => window.shown")
        waiting.dispose()
        (location,) = next(row.tasks[0].places for row in setup.node.statuses(AddressStatus) if row.name == "failing")
        durations.append((shown - location.since) * 1000)
    print_row("from a health change to the open page", _summary(durations))
    context.close()


def _act(page: Page, title: str, pressed: str, value: str | None, awaited: str, back: Callable[[], object]) -> None:
    is_shown = f"document.evaluate(`{awaited}`, document, null, XPathResult.BOOLEAN_TYPE).booleanValue"
    durations = []
    for _ in range(REPETITIONS):
        page.wait_for_timeout(300)
        durations.append(page.evaluate(TIME_UNTIL_SHOWN, [pressed, value, awaited]))
        back()
        wait_for(lambda: not page.evaluate(is_shown), "reset of the page")
    print_row(title, _summary(durations))


def _type(page: Page, text: str) -> None:
    page.locator("main input").first.fill(text)


def _leave(page: Page) -> None:
    page.get_by_role("dialog").get_by_role("button", name="Cancel").click()


def _summary(durations: list[float]) -> str:
    return f"{statistics.median(durations):.0f} ms in the median of {len(durations)}, {max(durations):.0f} at most"
