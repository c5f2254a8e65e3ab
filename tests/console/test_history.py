"""The configuration on the page Events: changes of each write, undo and rollback."""

import re
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from trunkline.client import Client
from trunkline.console.event_markup import differences
from trunkline.console.i18n import CHINESE, KINDS, Translator
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.monitors.monitor import Location
from trunkline.results.documents import RecordedChange


@pytest.mark.parametrize(
    ("kind", "before", "after", "found"),
    [
        ("zone", {"ttl": 60, "name": "a.test"}, {"name": "a.test"}, [("ttl", "60", "600")]),
        (
            "pool",
            None,
            {"name": "a", "enabled": True},
            [("name", "", "a"), ("enabled", "", "true")],
        ),
        ("settings", {"dns": {"nsid": True}}, {"dns": {"cookies": True}}, [("dns.nsid", "true", "false")]),
        ("pool", {"name": "a"}, {"name": "a", "addresses": ["x"]}, [("address x", "", "x")]),
        (
            "contact_group",
            {"name": "a", "channels": [{"title": "chat", "url": "json://127.0.0.1/s3cret"}]},
            {"name": "a", "channels": [{"title": "chat", "url": "json://127.0.0.1/other"}]},
            [("channels.chat.url", "(hidden)", "(hidden)")],
        ),
        ("token", {}, {}, []),
    ],
)
def test_differences_are_listed_by_field(kind: str, before: Any, after: Any, found: list[tuple[str, ...]]) -> None:
    assert [*differences(RecordedChange(kind, "name", before, after), Translator())] == found


def test_every_kind_of_document_has_a_name() -> None:
    assert set(KINDS) == {*SECTION_OF, "token"}


@pytest.mark.translation
def test_kinds_and_changes_are_translated() -> None:
    assert [text for text in (*KINDS.values(), "created", "changed", "deleted") if text not in CHINESE] == []


def test_a_revision_is_restored_unless_someone_wrote_meanwhile(open_page: Open, console: TutorialConsole) -> None:
    with Client(f"http://127.0.0.1:{console.tutorial.node.http}", console.token, accepts_harm=True) as admin:
        admin.put(Location(name="one"), why="the first location")
        wanted = admin.documents().revision
        admin.patch("place", "one", {"city": "北京"}, why="where it is")
        page = open_page("/events?log=writes")
        write = page.get_by_role("listitem").filter(has_text="where it is")
        write.get_by_text("Location one").click()
        expect(write.get_by_text("none → 北京")).to_be_visible()
        back = page.get_by_role("button", name=f"Roll back to revision {wanted}", exact=True)
        back.click()
        expect(page.get_by_role("heading", name="Location one")).to_be_visible()
        admin.put(Location(name="two"), why="meanwhile")
        page.get_by_role("button", name="Apply").click()
        expect(page.get_by_text(re.compile("Another user changed this"))).to_be_visible()
        expect(write.get_by_text("none → 北京")).to_be_visible()
        assert admin.get("place", "one").body["city"] == "北京"
        expect(page.get_by_role("dialog")).to_have_count(0)
        page.get_by_role("button", name="Close").first.click()  # a slow node leads to a second message
        back.click()
        page.get_by_role("button", name="Apply").click()
        expect(page.get_by_role("listitem").filter(has_text=f"rollback to revision {wanted}")).to_be_visible()
        assert admin.get("place", "one").body["city"] == ""
        assert [document["name"] for document in admin.list("place").body] == ["one"]
        admin.delete("place", "one")


def test_a_viewer_can_filter_the_history_but_not_roll_back(open_page: Open, console: TutorialConsole) -> None:
    with Client(f"http://127.0.0.1:{console.tutorial.node.http}", console.token, accepts_harm=True) as admin:
        admin.put(Location(name="somewhere"), why="a location to search for")
        page = open_page("/events?log=writes", role="viewer")
        expect(page.get_by_role("listitem").filter(has_text="a location to search for")).to_be_visible()
        expect(page.get_by_role("listitem").filter(has_text="token created").first).to_be_visible()
        expect(page.get_by_role("button", name=re.compile("Roll back|Undo"))).to_have_count(0)
        page.get_by_label("Search events").fill("location somewhere")
        expect(page.get_by_role("listitem").filter(has_text="token created")).to_have_count(0)
        page.get_by_label("Search events").fill("nowhere")
        expect(page.get_by_text("No events found.")).to_be_visible()
        admin.delete("place", "somewhere")


def test_one_change_is_undone_after_a_preview_unless_a_later_one_conflicts(
    open_page: Open, console: TutorialConsole
) -> None:
    with console.tutorial.node.client() as admin:
        first, second = (admin.patch("access_domain", "gtm.example.com/A", {"ttl": ttl}).revision for ttl in (7, 8))
        admin.patch("access_domain", "gtm.example.com/A", {"remark": "stays"})
        page = open_page("/events")
        page.get_by_role("button", name=f"Undo revision {first}", exact=True).click()
        expect(page.get_by_role("alertdialog")).to_contain_text("ttl: it was changed again later")
        page.get_by_role("alertdialog").get_by_role("button", name="Close").click()
        page.get_by_role("button", name=f"Undo revision {second}", exact=True).click()
        expect(page.get_by_role("dialog")).to_contain_text("8 → 7")
        page.get_by_role("button", name="Apply").click()
        expect(page.get_by_role("listitem").filter(has_text=f"undo of revision {second}")).to_be_visible()
        body = admin.get("access_domain", "gtm.example.com/A").body
        assert (body["ttl"], body["remark"]) == (7, "stays")
