"""The events page: the timeline after a failover, and changes of writes."""

from __future__ import annotations

from typing import Any

import pytest
from playwright.sync_api import expect

from console.conftest import Open
from console.console_server import TutorialConsole
from trunkline.console.i18n import Translator
from trunkline.console.pages.events import differences
from trunkline.results.documents import RecordedChange


@pytest.mark.parametrize(
    ("before", "after", "lines"),
    [
        (None, {"ttl": 5}, ["+ Pool p"]),
        ({"ttl": 5}, None, ["- Pool p"]),
        ({}, {}, ["~ Pool p"]),
        ({"ttl": 5, "x": 1}, {"ttl": 6, "x": 1}, ["~ Pool p ttl 5 → 6"]),
        ({"a": "x" * 200}, {}, ["~ Pool p a " + "x" * 120 + "… → none"]),
    ],
)
def test_a_change_is_shown_by_its_changed_fields(before: Any, after: Any, lines: list[str]) -> None:
    assert [*differences(Translator(), RecordedChange("pool", "p", before, after))] == lines


def test_the_failover_of_a_killed_server_appears_and_can_be_filtered(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/events")
    expect(page.get_by_role("cell").filter(has_text="· China Unicom").first).to_be_visible()
    console.tutorial.servers["unicom"].kill()
    moved = page.get_by_role("row").filter(has_text="127.3.3.3 → 127.1.1.1")
    expect(moved.first).to_contain_text("gtm.example.com/A · China Unicom")
    page.get_by_label("Search the log").focus()
    page.keyboard.type("of nobody")
    expect(page.get_by_text("No events yet.")).to_be_visible()
    console.go(page, "/events?log=standings")
    expect(page.get_by_role("row").filter(has_text="server-unicom").first).to_contain_text("refused")
    page.get_by_label("Kind", exact=True).click()
    page.get_by_role("option", name="Pool").click()
    expect(page.get_by_role("cell", name="Address server-unicom")).to_have_count(0)
    expect(page.get_by_role("cell", name="Pool Unicom").first).to_be_visible()
    page.get_by_label("Until").fill("2001-02-03T04:05:06")
    expect(page.get_by_text("No events yet.")).to_be_visible()
    console.go(page, "/events?log=alerts&sought=server-unicom")
    expect(page.get_by_role("row").filter(has_text="server-unicom is down").first).to_contain_text("gtm.example.com/A")
    with console.tutorial.node.client() as client:
        client.patch("pool", "Unicom", {"remark": "two servers soon"})
    console.go(page, "/events?log=writes")
    expect(page.get_by_role("row").filter(has_text="Pool Unicom").first).to_contain_text("two servers soon")
