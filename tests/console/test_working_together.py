"""Nobody's change is lost: in browsers, checked by DNS queries, and in random sequences without a browser."""

import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import CANVAS, agree, choose, plan
from tests.console.translated_steps import choose_scenario, create, field
from tests.support.given import address, domain, monitor, pool
from tests.support.processes import CLIENTS, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.client.harm import accepting_harm
from trunkline.console.i18n import Translator
from trunkline.documents.pool import Override
from trunkline.documents.silence import Silence

CLIENT = "192.0.2.99"


@pytest.fixture
def admin(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as client:
        yield client


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).last.click()


def add_record(page: Page, host: str, value: str) -> None:
    press(page, "Add records")
    expect(page.get_by_role("textbox", name="Host")).to_be_focused()
    page.get_by_role("textbox", name="Host").fill(host)
    page.get_by_role("textbox", name="Value").fill(value)
    press(page, "Save")
    expect(page.get_by_role("textbox", name="Host")).to_have_count(0)


def upload(page: Page, text: str) -> None:
    file = {"name": "shop.zone", "mimeType": "text/plain", "buffer": text.encode()}
    page.locator("input[type=file]").set_input_files(file)


def test_a_drafted_weight_keeps_the_server_that_another_has_added(
    open_page: Open, console: TutorialConsole, admin: Client
) -> None:
    admin.patch("pool", "Unicom", {"policy": "weight"})
    page = open_page(CANVAS)
    choose(page, "Addresses", "server-mobile").get_by_role("button", name="Disable").click()
    plan(page).get_by_role("button", name="Back").click()  # this must leave nothing in the draft
    choose(page, "Pools", "Unicom").get_by_role("button", name="Edit").click()
    page.get_by_role("dialog").get_by_label("Weight", exact=True).fill("2")
    press(page, "Save to draft")
    press(page, "Review and apply")
    expect(plan(page)).to_contain_text("weight 1 → 2")
    pool = {"name": "Unicom", "policy": "weight", "addresses": ["server-unicom", "new"]}
    admin.apply({"addresses": [{"name": "new", "endpoint": "127.3.3.4"}], "pools": [pool]})
    press(page, "Apply")
    expect(plan(page)).to_contain_text("changed since the preview")
    agree(page)
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    expect(page.get_by_role("region", name="Draft")).to_be_hidden()
    assert [member["weight"] for member in admin.get("pool", "Unicom").body["addresses"]] == [2, 1]
    assert admin.get("address", "server-mobile").body["enabled"]
    answers = {ip for _ in range(60) for ip in console.tutorial.node.ask(CLIENTS["unicom"])}
    assert answers == {UNICOM, "127.3.3.4"}


def test_a_draft_follows_the_rename_of_its_pool(open_page: Open, admin: Client) -> None:
    admin.patch("pool", "Unicom", {"policy": "weight"})
    page = open_page(CANVAS)
    choose(page, "Pools", "Unicom").get_by_role("button", name="Edit").click()
    page.get_by_role("dialog").get_by_label("Weight", exact=True).fill("2")
    press(page, "Save to draft")
    admin.rename("pool", "Unicom", "North")
    expect(page.get_by_role("region", name="Draft")).to_contain_text("North")
    press(page, "Review and apply")
    agree(page)
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    assert [member["weight"] for member in admin.get("pool", "North").body["addresses"]] == [2]
    assert "Unicom" not in [stored["name"] for stored in admin.list("pool").body]


def test_a_team_adds_and_imports_records_of_its_names_in_a_shared_zone(
    open_page: Open, console: TutorialConsole, admin: Client
) -> None:
    records = admin.get("zone", "example.com").body["records"]
    records += [{"name": name, "type": "A", "data": "192.0.2.1"} for name in ("www.shop", "mail")]
    admin.patch("zone", "example.com", {"records": records})
    admin.apply({"teams": [{"name": "shop", "names": ["shop.example.com"]}]})
    token = admin.create_token("of-shop", role="operator", teams=["shop"])
    try:
        page = open_page("/zones/example.com", token=token.secret)
        add_record(page, "www.shop", "192.0.2.2")
        add_record(page, "api.shop", "192.0.2.3")
        admin.patch("zone", "example.com", {"records": [*records, {"name": "ftp", "type": "A", "data": "192.0.2.4"}]})
        console.go(page, "/zones/example.com")
        press(page, "Review and apply")
        agree(page)
        expect(page.get_by_text("Changes in the draft")).to_be_hidden()
        upload(page, "mail 60 A 192.0.2.9\ncdn.shop 60 A 192.0.2.5\n")
        expect(page.get_by_role("alert").filter(has_text="mail.example.com")).to_be_visible()
        upload(page, "cdn.shop 60 A 192.0.2.5\n")
        agree(page)
        eventually(lambda: console.tutorial.node.ask(CLIENT, "cdn.shop.example.com"))
    finally:
        admin.revoke_token("of-shop")
    expected = {"www.shop": {1, 2}, "api.shop": {3}, "cdn.shop": {5}, "mail": {1}, "ftp": {4}}
    for host, numbers in expected.items():
        assert console.tutorial.node.ask(CLIENT, f"{host}.example.com") == {f"192.0.2.{each}" for each in numbers}


def test_tabs_with_different_versions_of_a_zone_share_a_draft_and_keep_open_rows(
    open_page: Open, console: TutorialConsole, admin: Client
) -> None:
    records = admin.get("zone", "example.com").body["records"]
    admin.patch("zone", "example.com", {"records": [*records, {"name": "ftp", "type": "A", "data": "192.0.2.1"}]})
    behind = open_page("/zones/example.com")
    press(behind, "Add records")
    behind.get_by_role("textbox", name="Host").fill("typed")
    behind.get_by_role("textbox", name="Value").fill("192.0.2.4")
    admin.patch("zone", "example.com", {"records": [*records, {"name": "ftp", "type": "A", "data": "192.0.2.2"}]})
    ahead = behind.context.new_page()
    console.go(ahead, "/zones/example.com")
    add_record(ahead, "ftp", "192.0.2.3")
    expect(behind.get_by_role("row").filter(has_text="ftp")).to_contain_text("192.0.2.3")
    expect(behind.get_by_role("textbox", name="Host")).to_have_value("typed")
    press(behind, "Save")
    expect(ahead.get_by_role("row").filter(has_text="typed")).to_be_visible()
    press(ahead, "Review and apply")
    agree(ahead)
    expect(ahead.get_by_text("Applied as revision")).to_be_visible()
    for host, numbers in {"ftp": {2, 3}, "typed": {4}}.items():
        assert console.tutorial.node.ask(CLIENT, f"{host}.example.com") == {f"192.0.2.{each}" for each in numbers}


def test_the_form_of_a_server_keeps_or_shows_a_new_ip_address(open_page: Open, admin: Client) -> None:
    admin.apply([address("spare", "127.0.9.1"), pool("Spare", ["spare", "server-unicom"], policy="weight")])
    page = open_page("/addresses/spare")
    press(page, "More")
    page.get_by_role("menuitem", name="Change its share").click()
    form = page.get_by_role("dialog")
    form.get_by_label("Share of its pools").fill("70")
    admin.patch("address", "spare", {"endpoint": "127.0.9.2"})
    press(page, "Preview changes")
    expect(plan(page)).to_contain_text("weight")
    expect(plan(page)).not_to_contain_text("127.0.9.1")
    press(page, "Back")
    form.get_by_label("IP addresses").fill("127.0.9.3")
    press(page, "Preview changes")
    expect(form.locator(".q-field--error")).to_contain_text("changed this to 127.0.9.2")
    press(page, "Preview changes")
    expect(plan(page)).to_contain_text("127.0.9.2 → 127.0.9.3")


def test_a_server_is_added_only_as_previewed(open_page: Open, admin: Client) -> None:
    admin.apply([address("spare", "127.0.9.1"), pool("Spare", ["spare"])])
    page = open_page("/addresses/spare")
    press(page, "More")
    page.get_by_role("menuitem", name="Add a server beside it").click()
    page.get_by_role("dialog").get_by_label("Name", exact=True).fill("new")
    page.get_by_role("dialog").get_by_label("IP addresses").fill("127.0.9.2")
    press(page, "Preview changes")
    expect(plan(page)).to_be_visible()
    admin.patch("address", "spare", {"mode": "manual", "manual_status": "unavailable"})
    press(page, "Apply")
    expect(page.get_by_text("Another user changed this")).to_be_visible()
    assert len(admin.get("pool", "Spare").body["addresses"]) == 1


def test_restored_input_keeps_what_was_drafted_since(open_page: Open, console: TutorialConsole, admin: Client) -> None:
    admin.patch("pool", "Unicom", {"policy": "weight", "addresses": ["server-unicom", "server-mobile"]})
    admin.put(domain("new.example.com", ["Unicom"]))
    page = open_page("/domains/new.example.com/A")
    choose(page, "Pools", "Unicom").get_by_role("button", name="Edit").click()
    page.get_by_role("dialog").get_by_label("Weight", exact=True).first.fill("2")
    expect(page.locator(".preview")).to_contain_text("weight 2")
    console.go(page, "/domains/new.example.com/A")
    choose(page, "Addresses", "server-mobile").get_by_role("button", name="Move up").click()
    choose(page, "Pools", "Unicom").get_by_role("button", name="Edit").click()
    press(page, "Save to draft")
    expect(page.get_by_role("dialog")).to_have_count(0)
    press(page, "Review and apply")
    agree(page)
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    members = sorted(admin.get("pool", "Unicom").body["addresses"], key=lambda member: member["serial"])
    assert [(member["address"], member["weight"]) for member in members] == [("server-mobile", 1), ("server-unicom", 2)]


def test_a_form_takes_a_drafted_change_back(open_page: Open, admin: Client) -> None:
    admin.patch("pool", "Unicom", {"policy": "weight", "addresses": ["server-unicom", "server-mobile"]})
    admin.put(domain("new.example.com", ["Unicom"]))
    page = open_page("/domains/new.example.com/A")
    for weight, draft_count in ("2", 1), ("1", 0):
        choose(page, "Pools", "Unicom").get_by_role("button", name="Edit").click()
        page.get_by_role("dialog").get_by_label("Weight", exact=True).first.fill(weight)
        press(page, "Save to draft")
        expect(page.get_by_role("dialog")).to_have_count(0)
        expect(page.get_by_role("button", name="Review and apply")).to_have_count(draft_count)


def test_a_form_does_not_bring_back_what_another_has_renamed(open_page: Open, admin: Client) -> None:
    page = open_page("/addresses/server-unicom")
    press(page, "Edit …")
    form = page.get_by_role("dialog")
    form.get_by_label("IP address or domain name").fill("127.0.9.1")
    admin.rename("address", "server-unicom", "renamed")
    for _ in range(2):
        press(page, "Save")
        expect(form.locator(".dialog-error")).to_contain_text("deleted or renamed")
        form.locator(".dialog-error").evaluate("(message) => message.textContent = ''")
    assert "server-unicom" not in [body["name"] for body in admin.list("address").body]


def test_the_draft_of_a_deleted_zone_waits_until_it_is_restored(open_page: Open, admin: Client) -> None:
    admin.apply({"zones": [{"name": "example.net", "records": [{"type": "NS", "data": "ns.example.org."}]}]})
    page = open_page("/zones/example.net")
    add_record(page, "www", "192.0.2.1")
    with accepting_harm():
        deletion = admin.delete("zone", "example.net")
    bar = page.get_by_role("region", name="Draft")
    expect(bar).to_contain_text("has deleted this zone")
    expect(bar.get_by_role("button")).to_have_text(["Discard"])
    admin.undo(deletion.revision)
    expect(bar.get_by_role("button")).to_have_text(["Discard", "Review and apply"])
    expect(bar).not_to_contain_text("deleted")


def test_a_token_that_was_created_again_is_not_revoked(open_page: Open, admin: Client) -> None:
    admin.create_token("rotated", role="viewer")
    try:
        page = open_page("/settings?part=tokens")
        press(page, "Revoke rotated")
        page.get_by_label("Type “rotated” to confirm").fill("rotated")
        admin.revoke_token("rotated")
        admin.create_token("rotated", role="viewer")
        press(page, "Revoke")
        expect(page.get_by_text("Another user changed this")).to_be_visible()
    finally:
        admin.revoke_token("rotated")  # this fails if the page has revoked it


def test_a_new_access_domain_is_created_only_as_previewed(open_page: Open, admin: Client) -> None:
    page = open_page("/domains/new")
    choose_scenario(page, Translator(), "Active-standby failover")
    field(page, "Domain name").fill("new.example.com")
    for number, addresses in enumerate(
        page.get_by_role("textbox", name=re.compile("^(Primary|Standby) addresses")).all(), 1
    ):
        addresses.fill(f"127.0.9.{number}")
    pool_name = page.locator(".new-objects tbody th").first
    expect(page.locator(".new-objects")).to_contain_text("127.0.9.2")
    admin.put(pool(pool_name.inner_text(), ["server-unicom"]))
    press(page, "Create")
    expect(page.get_by_text("The preview has changed")).to_be_visible()
    assert len(admin.list("access_domain").body) == 1
    create(page, Translator())


NEW_OBJECTS = [
    ("/pools", "New pool …", {"Name": "Unicom"}, "Save"),
    ("/addresses", "New address …", {"Name": "server-unicom", "IP address": "192.0.2.1"}, "Save"),
    ("/monitors", "New monitor …", {"Name": "web"}, "Save"),
    ("/zones", "New zone", {"Domain name": "example.com", "Name server addresses": "192.0.2.1"}, "Create"),
    ("/lines", "New line", {"Code": "office", "Networks": "192.0.2.0/25"}, "Review and apply"),
    ("/nodes", "New location", {"Name": "west"}, "Preview"),
    ("/settings?part=teams", "New team", {"Name": "shop"}, "Review and apply"),
    ("/settings?part=tokens", "New token", {"Name": "some-viewer"}, "Create"),
    ("/contacts", "Several channels …", {"Name": "ops", "URL or variable": "json://127.0.0.1:9/new"}, "Preview"),
    ("/contacts", "", {"Name": "ops", "URL": "json://127.0.0.1:9/new"}, "Save contact"),
    ("/domains/new", "", {"New names": "gtm.example.com"}, "Create and enable"),
]
"""The page, the button that opens the form, its inputs with the name first, and the button that submits it."""


@pytest.mark.long_form
def test_no_form_for_a_new_object_replaces_one(open_page: Open, console: TutorialConsole, admin: Client) -> None:
    existing = {
        "lines": [{"name": "office", "networks": ["198.51.100.0/24"]}],
        "places": [{"name": "west"}],
        "teams": [{"name": "shop", "names": ["shop.example.com"]}],
        "contact_groups": [{"name": "ops", "channels": [{"url": "json://127.0.0.1:9/old"}]}],
    }
    admin.apply(existing)
    page = open_page("/zones")
    admin.create_token("some-viewer", role="viewer")
    before = admin.documents(secrets=True).body, console.tutorial.node.answers()
    try:
        for path, opener, inputs, submit in NEW_OBJECTS:
            console.go(page, path)
            if opener:
                press(page, opener)
            form = page.get_by_role("dialog" if opener else "main")
            for label, text in inputs.items():
                form.get_by_role("textbox", name=label, exact=label in ("Name", "URL")).first.fill(text)
            if opener == "New token":
                form.get_by_role("radio", name="viewer").click()
            press(page, submit)
            refused = form.locator(".q-field--error")
            expect(refused).to_contain_text("already")
            expect(refused).to_contain_text(next(iter(inputs)))
    finally:
        admin.revoke_token("some-viewer")
    assert (admin.documents(secrets=True).body, console.tutorial.node.answers()) == before


def test_a_deleted_contact_gets_alerts_again_after_one_undo(open_page: Open, admin: Client) -> None:
    groups = [{"name": name, "channels": [{"url": "json://127.0.0.1:9/"}]} for name in ("ops", "dev")]
    admin.apply({"contact_groups": groups, "settings": [{"alert_groups": ["ops", "dev"]}]})
    page = open_page("/contacts")
    press(page, "Delete ops")
    page.get_by_label("Type “ops” to confirm").fill("ops")
    press(page, "Delete")
    press(page, "Undo")
    agree(page)
    eventually(lambda: len(admin.list("contact_group").body) == 2)
    assert admin.get("settings", "global").body["alert_groups"] == ["ops", "dev"]


def test_a_drain_writes_only_what_its_preview_has_shown(
    open_page: Open, console: TutorialConsole, admin: Client
) -> None:
    page = open_page("/addresses/server-unicom")
    press(page, "Drain …")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Reason (visible to all users)").fill("new cable")
    admin.put(domain("late.example.com", ["Unicom", "Mobile"]))
    press(page, "Drain")
    expect(dialog.get_by_role("alert")).to_contain_text("other answers than the preview had shown")
    expect(dialog.locator(".changed-answers")).to_contain_text("late.example.com")
    assert not admin.list("override").body
    admin.put(Override(name="server-unicom", state="drain", reason="new disk"))
    press(page, "Drain")
    expect(dialog.get_by_role("alert")).to_contain_text("already drained")
    expect(dialog.locator(".q-field--error")).to_have_count(0)
    assert admin.get("override", "server-unicom").body["reason"] == "new disk"


def test_a_silence_shows_the_one_that_it_replaces(open_page: Open, admin: Client) -> None:
    admin.patch("address", "server-mobile", {"server": "both"})
    admin.apply([address("twin", "::1", server="both")])
    page = open_page("/addresses/server-mobile")
    press(page, "Silence …")
    page.get_by_label("Reason (visible to all users)").fill("a short test")
    admin.put(Silence(name="twin", reason="no IPv6 this week", expires=round(time.time()) + 86_400))
    press(page, "Silence")
    expect(plan(page)).to_contain_text("no IPv6 this week")
    agree(page)
    eventually(lambda: [body["reason"] for body in admin.list("silence").body] == ["a short test"] * 2)


def test_a_remedy_for_several_objects_is_one_write(open_page: Open, admin: Client) -> None:
    admin.patch("monitor", "web", {"interval": 300, "evaluation_count": 3})
    admin.patch("access_domain", "gtm.example.com/A", {"ttl": 600})
    (gap,) = (gap for gap in admin.doctor(full=False).gaps if len(gap.changes) > 1)
    page = open_page("/")
    press(page, "Show the checklist")
    expect(page.locator(".gaps > li").first).to_be_visible()
    for more in page.get_by_role("button", name=re.compile(r"Show \d+ more")).all():  # unless users have come
        more.click()
    row = page.locator(".gaps > li").filter(has_text=re.compile(re.escape(gap.summary), re.IGNORECASE))
    row.get_by_role("button", name="Preview changes").click()
    agree(page)
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    written = {change.kind for change in admin.history(limit=1)[0].changes}
    assert written >= {"monitor", "access_domain"}


def test_a_secret_that_another_has_changed_is_not_replaced_in_silence(open_page: Open, admin: Client) -> None:
    admin.put(monitor("api", protocol="http", headers={"Authorization": "old"}))
    page = open_page("/monitors/api", role="operator")
    press(page, "Edit …")
    form = page.get_by_role("dialog")
    form.get_by_text("More", exact=True).click()
    form.get_by_label("Headers", exact=True).fill("Authorization: mine")
    admin.patch("monitor", "api", {"headers": {"Authorization": "theirs"}})
    press(page, "Save")
    expect(form.locator(".dialog-error")).to_contain_text(re.compile("local has changed .*Authorization"))
    assert admin.get("monitor", "api").body["headers"] == {"Authorization": "theirs"}
    press(page, "Save")
    expect(form).to_have_count(0)
    assert admin.get("monitor", "api").body["headers"] == {"Authorization": "mine"}


@pytest.mark.slow
def test_two_operators_and_a_pipeline_lose_no_change() -> None:
    """The model has a process of its own, because it changes the global state of the console's framework."""
    command = [sys.executable, "-m", "tests.console.two_operators", "40"]
    played = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert played.returncode == 0, played.stdout + played.stderr
    counts = json.loads(played.stdout)["counts"]
    assert all(counts.get(kind) for kind in ("draft", "form", "many_names", "command", "file", "conflicts shown"))
