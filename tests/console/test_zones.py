"""Editing zones: by keyboard, by file, concurrently, and without losing input."""

import re
from pathlib import Path

from playwright.sync_api import Locator, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.support.given import records, zone
from tests.support.knot_process import running_knot
from tests.support.ports import free_port
from tests.support.waiting import eventually

ZONE = "/zones/example.com"


def field(page: Page, name: str) -> Locator:
    return page.get_by_role("row").get_by_role("textbox", name=name)


def apply(page: Page, zone: str = "example.com") -> None:
    page.get_by_role("button", name="Review and apply").click()
    expect(page.get_by_role("heading", name=f"zone {zone}")).to_be_visible()
    expect(page.get_by_label("Reason (saved in the history)")).to_be_focused()
    expect(page.get_by_text("Changes in the draft")).to_be_visible()
    page.keyboard.press("Enter")
    expect(page.get_by_text("Changes in the draft")).to_be_hidden()  # the notice below may be that of an earlier write
    expect(page.get_by_text("Applied as revision")).to_be_visible()


def test_a_record_added_by_keyboard_is_refused_at_its_field_and_then_answered(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page(ZONE)
    page.get_by_role("button", name="Add records").press("Enter")
    expect(field(page, "Host")).to_be_focused()
    page.keyboard.type("api")
    page.keyboard.press("Tab")
    page.keyboard.press("Tab")
    page.keyboard.press("Tab")
    page.keyboard.type("192.0.2")
    page.keyboard.press("Control+Enter")
    expect(page.get_by_role("cell").get_by_role("alert").filter(has_text="is not valid A data")).to_be_visible()
    expect(field(page, "Host")).to_have_value("api")
    page.keyboard.type(".7")
    page.keyboard.press("Control+Enter")
    expect(page.get_by_role("button", name="Edit api A")).to_be_focused()
    apply(page)
    expect(page.get_by_role("button", name="Add records")).to_be_focused()
    eventually(lambda: console.tutorial.node.ask("192.0.2.99", "api.example.com") == {"192.0.2.7"})


def test_a_zone_file_is_downloaded_imported_and_answered(
    open_page: Open, console: TutorialConsole, tmp_path: Path
) -> None:
    page = open_page(ZONE)
    with page.expect_download() as down:
        page.get_by_role("button", name="Download zone file").click()
    file = tmp_path / "example.com.zone"
    file.write_text(Path(down.value.path()).read_text() + "api.example.com. 60 IN A 192.0.2.8\n")
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Import zone file").click()
    chooser.value.set_files(file)
    page.get_by_role("button", name="Preview").click()
    plan = page.get_by_role("dialog", name="Preview changes")
    expect(plan.get_by_role("listitem")).to_have_text(["New api.example.com A 192.0.2.8 (TTL 60 s)"])
    plan.get_by_role("button", name="Apply").click()
    expect(page.get_by_role("row", name=re.compile("^api A 60 192.0.2.8"))).to_be_visible()
    eventually(lambda: console.tutorial.node.ask("192.0.2.99", "api.example.com") == {"192.0.2.8"})


def test_a_signed_zone_shows_the_ds_record_for_its_parent(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(ZONE)
    page.get_by_role("switch", name="Sign this zone").click()
    apply(page)
    expect(page.get_by_label("DS record of key")).to_have_value(re.compile(r"^\d+ 13 2 [0-9A-F]{64}$"))
    page.get_by_role("button", name="Add a new key").click()
    expect(page.get_by_label("DS record of the old key")).to_be_visible()
    expect(page.get_by_role("button", name="Retire the old key")).to_be_visible()


def test_a_move_is_set_up_with_pasted_keys_and_ended(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(ZONE)
    page.get_by_role("button", name="Move from or to another provider").click()
    page.get_by_label("Name servers of the other provider").fill("ns1.old.example, ns2.old.example")
    keys = page.get_by_label("DNSKEY records of the other provider")
    keys.fill("Private-key-format: v1.3")
    page.get_by_role("button", name="Add to the draft").click()
    expect(page.get_by_text("this is a private key")).to_be_visible()
    keys.fill(f"example.com. 3600 IN DNSKEY 256 3 13 (\n{'A' * 43}\n{'A' * 43}== ) ; ZSK")
    page.get_by_role("button", name="Add to the draft").click()
    apply(page)
    expect(page.get_by_text("Moving in from ns1.old.example, ns2.old.example.")).to_be_visible()
    expect(page.get_by_text("Also published: key 1037 of the other provider.")).to_be_visible()
    expect(page.get_by_role("button", name="Check the move")).to_be_visible()
    expect(page.get_by_role("button", name="Add a new key")).to_be_hidden()
    page.get_by_role("button", name="End the move").click()
    page.get_by_role("button", name="Review and apply").click()
    expect(page.get_by_role("dialog")).to_contain_text("the move is not finished")


def test_concurrent_edits_of_a_zone_conflict_and_keep_the_input(open_page: Open, console: TutorialConsole) -> None:
    one = open_page(ZONE)
    other = open_page(ZONE)
    for page in (one, other):
        page.get_by_role("button", name="Edit ns1 A").click()
        expect(field(page, "Host")).to_be_focused()  # the row is there for good, so nothing typed is drawn over
    field(other, "Value").fill("127.0.0.3")
    field(one, "Value").fill("127.0.0.2")
    one.get_by_role("button", name="Save").click()
    apply(one)
    expect(field(other, "Value")).to_have_value("127.0.0.3")
    other.get_by_role("button", name="Save").click()
    expect(other.get_by_text("Changes in the draft: 1")).to_be_visible()
    expect(other.get_by_text("ns1.example.com A is now 127.0.0.2, and yours is 127.0.0.3")).to_be_visible()
    expect(other.get_by_role("button", name="Review and apply")).to_be_hidden()
    assert console.tutorial.node.ask("192.0.2.99", "ns1.example.com") == {"127.0.0.2"}
    other.get_by_role("button", name="Keep my changes").click()
    other.get_by_role("button", name="Review and apply").click()
    expect(other.get_by_role("dialog")).to_contain_text("127.0.0.2 → 127.0.0.3")
    with console.tutorial.node.client() as client:
        client.patch("zone", "example.com", {"remark": "changed during the preview"})
    other.get_by_role("button", name="Apply", exact=True).click()
    expect(other.get_by_text("Another user changed this in the meantime.")).to_be_visible()
    assert console.tutorial.node.ask("192.0.2.99", "ns1.example.com") == {"127.0.0.2"}


def test_a_viewer_has_no_edit_buttons_and_steered_names_link_to_their_canvas(open_page: Open) -> None:
    page = open_page("/zones", role="viewer")
    expect(page.get_by_role("button", name="New zone")).to_have_count(0)
    page.get_by_role("link", name="example.com").click()
    expect(page.get_by_role("button", name="Download zone file")).to_be_visible()
    expect(page.get_by_role("button", name=re.compile("Edit|Delete|Add|Import"))).to_have_count(0)
    page.get_by_role("link", name="Access domain A").click()
    page.wait_for_url("**/domains/gtm.example.com/A")


def test_a_zone_is_created_and_deleted_after_confirmation(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/zones")
    page.get_by_role("button", name="New zone").click()
    page.get_by_label("Domain name").fill("example.net")
    page.get_by_role("button", name="Create").click()
    expect(page.get_by_role("alert").filter(has_text="Enter this node's public IP address")).to_be_visible()
    page.get_by_label("Name server addresses").fill("192.0.2.300")
    page.get_by_role("button", name="Create").click()
    expect(page.get_by_role("alert").filter(has_text="'192.0.2.300' is not valid A data")).to_be_visible()
    page.get_by_label("Name server addresses").fill("192.0.2.53")
    page.get_by_role("button", name="Create").click()
    page.wait_for_url("**/zones/example.net")
    assert console.tutorial.node.ask("192.0.2.99", "ns1.example.net") == {"192.0.2.53"}
    page.get_by_role("button", name="Delete zone").click()
    page.get_by_label("Type “2” to confirm").fill("2")  # the zone and its name server
    page.get_by_role("button", name="Delete", exact=True).click()
    page.wait_for_url("**/zones")
    expect(page.get_by_role("link", name="example.com")).to_be_visible()
    expect(page.get_by_role("link", name="example.net")).to_have_count(0)
    page.get_by_role("button", name="Undo").click()
    page.get_by_role("button", name="Apply").click()
    expect(page.get_by_role("link", name="example.net")).to_be_visible()


def test_records_of_dynamic_updates_are_shown_and_deleted(open_page: Open, console: TutorialConsole) -> None:
    key = {"name": "certbot", "secret": "c2VjcmV0"}
    challenge = records("_acme-challenge.www", "TXT", "token", ttl=60)
    with console.tutorial.node.client() as client:
        client.put(zone("tools.example", updates=[{"key": key, "names": ["@"]}], dynamic_records=[challenge]))
        page = open_page("/zones/tools.example")
        expect(page.get_by_text("Tools write them with these keys: certbot")).to_be_visible()
        page.get_by_label("Remark").fill("typed meanwhile")
        page.get_by_role("button", name="Delete _acme-challenge.www TXT").click()
        page.get_by_role("button", name="Delete", exact=True).click()
        expect(page.get_by_role("cell", name="token")).to_have_count(0)
        apply(page, "tools.example")
        # The deletion has left the same message, so it does not prove that the draft is applied.
        after = eventually(lambda: client.get("zone", "tools.example").body, lambda body: body["remark"])
        client.delete("zone", "tools.example")
    assert (after["remark"], after["dynamic_records"]) == ("typed meanwhile", [])
    assert after["updates"][0]["key"]["secret"] == key["secret"]


def test_a_missing_zone_is_reported(open_page: Open) -> None:
    expect(open_page("/zones/nowhere.example").get_by_text("there is no zone nowhere.example")).to_be_visible()


def test_records_of_a_secondary_zone_are_not_edited(open_page: Open, console: TutorialConsole, tmp_path: Path) -> None:
    name = "followed.example"
    with running_knot(tmp_path / "knot") as knot, console.tutorial.node.client() as client:
        page = open_page("/zones")
        page.get_by_role("button", name="New zone").click()
        page.get_by_label("Domain name").fill(name)
        page.get_by_label("Primary servers").fill(knot.address)
        page.get_by_role("button", name="Create").click()
        expect(
            page.get_by_text("The records come from the primary servers. Change them on the primary.")
        ).to_be_visible()
        expect(page.get_by_role("button", name="Add records")).to_have_count(0)
        page.get_by_label("Remark").fill("kept in Knot DNS")
        apply(page, name)
        zone = client.get("zone", name).body
        client.delete("zone", name)
    assert (zone["remark"], zone["primaries"]) == ("kept in Knot DNS", [knot.address])


def test_a_secondary_server_that_does_not_respond_is_named(open_page: Open, console: TutorialConsole) -> None:
    name = "copied.example"
    silent = f"127.0.0.1:{free_port()}"
    with console.tutorial.node.client() as client:
        client.apply([zone(name)])
        page = open_page(f"/zones/{name}")
        page.get_by_label("Secondary servers").fill(silent)
        apply(page, name)
        expect(page.get_by_text(f"{silent} has not confirmed the latest serial")).to_be_visible()
        assert f"{silent} has not confirmed" in console.tutorial.node.run("show", "zone", name).stdout
        client.delete("zone", name)
