"""Drafts are saved until they are applied or discarded, also over a restart of the console."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.console.console_server import Console, TutorialConsole, running_console
from tests.console.steps import CANVAS, choose
from tests.console.zone_drafts import WWW, body, draft, marks
from trunkline.console.drafts.zone import RecordInput, ZoneDraft
from trunkline.documents.zones.zone import Zone

OTHER = {"name": "other", "type": "A", "data": ["192.0.2.8"]}


def drafted() -> Any:
    """With one row changed, one new and one deleted, as it comes back from the disk."""
    before = draft(OTHER)
    www, other = (next(row for row in before.rows if row.shown.name == name) for name in ("www", "other"))
    after = before.with_row(www.number, RecordInput("www", "A", "60", "192.0.2.9")).with_row(other.number, None)
    after, _ = after.with_new_row(RecordInput("new", "A", "", "192.0.2.7"))
    after, _ = after.with_new_row(RecordInput())
    return json.loads(json.dumps(after.to_json()))


def test_a_saved_zone_draft_keeps_writes_of_others_to_other_records() -> None:
    elsewhere = {"name": "elsewhere", "type": "A", "data": ["192.0.2.6"]}
    again, clashes = ZoneDraft.of(Zone.model_validate(body(OTHER, elsewhere)), 9).with_saved_changes(drafted())
    assert clashes == ()
    assert marks(again) == {"new A": "new", "www A": "changed", "other A": "deleted"}


def test_changes_of_others_to_drafted_records_are_conflicts() -> None:
    now = body({**OTHER, "data": ["192.0.2.5"]}, {"name": "new", "type": "A", "data": ["192.0.2.4"]})
    now["records"] = [record for record in now["records"] if record["name"] != WWW["name"]]
    again, clashes = ZoneDraft.of(Zone.model_validate(now), 9).with_saved_changes(drafted())
    assert [clash.field for clash in clashes] == ["new.example.com A", "other.example.com A", "www.example.com A"]
    assert marks(again) == {"new A": "changed", "www A": "new", "other A": "deleted"}


def test_equal_writes_of_others_end_the_draft() -> None:
    written = ZoneDraft.of(Zone.model_validate(body(OTHER)), 9).with_saved_changes(drafted())[0].document()
    again, clashes = ZoneDraft.of(
        Zone.model_validate({**body(), "records": written["records"]}), 10
    ).with_saved_changes(drafted())
    assert (again.changes, clashes) == (0, ())


@pytest.fixture
def page(browser: Browser) -> Any:
    with browser.new_context(locale="en-US") as person:
        yield person.new_page()


def test_drafts_remain_after_a_reload_and_a_restart_of_the_console(
    console: TutorialConsole, page: Page, tmp_path: Path
) -> None:
    node = f"http://127.0.0.1:{console.tutorial.node.http}"
    with running_console(node, tmp_path) as url:
        Console(url).open_page_as(page, CANVAS, console.token)
        choose(page, "Pools", "Global").get_by_role("button", name=re.compile("^Move (up|down)$")).first.click()
        expect(page.get_by_text("Draft, not applied yet")).to_be_visible()
        Console(url).go(page, "/zones/example.com")
        page.get_by_role("button", name="Delete ns1 A").click()
        expect(page.get_by_text("Changes in the draft: 1")).to_be_visible()
        page.reload()
        expect(page.get_by_text("Changes in the draft: 1")).to_be_visible()
    with console.tutorial.node.client() as client:
        client.patch("access_domain", "gtm.example.com/A", {"remark": "theirs"})
    with running_console(node, tmp_path) as url:
        Console(url).go(page, "/")
        page.get_by_role("link", name="gtm.example.com/A").click()
        expect(page.get_by_text("Draft, not applied yet: Access domain gtm.example.com/A")).to_be_visible()
        page.get_by_role("button", name="Discard").click()
        expect(page.get_by_role("button", name="Discard")).to_be_hidden()  # leaving at once could lose the click
        Console(url).go(page, "/zones/example.com")
        page.get_by_role("button", name="Discard").click()
        expect(page.get_by_text("Changes in the draft")).to_have_count(0)
        Console(url).go(page, "/")
        expect(page.get_by_role("heading", name="Recent changes")).to_be_visible()
        expect(page.get_by_text("Your drafts")).to_have_count(0)
