"""Nobody's change is lost: in browsers, checked by DNS queries, and in random sequences without a browser."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import CANVAS, agree, choose, plan
from tests.support.processes import CLIENTS, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client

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


def test_a_team_adds_a_second_record_to_its_name_in_a_shared_zone(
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
    finally:
        admin.revoke_token("of-shop")
    expected = {"www.shop": {1, 2}, "api.shop": {3}, "mail": {1}, "ftp": {4}}
    for host, numbers in expected.items():
        assert console.tutorial.node.ask(CLIENT, f"{host}.example.com") == {f"192.0.2.{each}" for each in numbers}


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
    page.get_by_label("Type ops to confirm").fill("ops")
    press(page, "Delete")
    press(page, "Undo")
    agree(page)
    eventually(lambda: len(admin.list("contact_group").body) == 2)
    assert admin.get("settings", "global").body["alert_groups"] == ["ops", "dev"]


@pytest.mark.slow
def test_two_operators_and_a_pipeline_lose_no_change() -> None:
    """The model has a process of its own, because it changes the global state of the console's framework."""
    command = [sys.executable, "-m", "tests.console.two_operators", "40"]
    played = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert played.returncode == 0, played.stdout + played.stderr
    counts = json.loads(played.stdout)["counts"]
    assert all(counts.get(kind) for kind in ("draft", "form", "many_names", "command", "file", "conflicts shown"))
