"""A console that had no open page for a while does not claim that the node was silent."""

import time

from playwright.sync_api import expect

from trunkline.console.feed import IDLE_TIMEOUT, POLL_MARGIN, POLL_TIMEOUT
from trunkline.console.i18n import Translator

PAGE_LINGERS = 10
"""Seconds until the console has noticed that a page was left, at most."""

RECORD_STATES = """
window.wasOff = false;
new MutationObserver(() => { window.wasOff ||= Boolean(document.querySelector(".live.off")); })
    .observe(document, {subtree: true, childList: true, attributes: true});
"""


def test_the_first_page_after_a_pause_is_live_at_once(open_page, console):
    """The pause is real, because the console is another process and shows no event when it stops polling."""
    pages = {"en": open_page(role="viewer", locale="en"), "zh": open_page(role="operator", locale="zh")}
    for page in pages.values():
        page.add_init_script(RECORD_STATES)
        page.goto("about:blank")
    time.sleep(PAGE_LINGERS + IDLE_TIMEOUT + POLL_TIMEOUT + POLL_MARGIN)
    for language, page in pages.items():
        console.go(page, "/")
        expect(page.get_by_text(Translator(language)("Live"), exact=True)).to_be_visible()
        assert page.evaluate("window.wasOff") is False
