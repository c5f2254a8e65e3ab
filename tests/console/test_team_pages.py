"""Teams in a browser: an admin sets one up, and its operator is offered only what it owns."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import serious
from tests.console.translated_steps import agree, button, in_both_languages
from tests.support.given import domain, override
from trunkline.client import Client
from trunkline.console.i18n import Translator

SHOP = {
    "addresses": [{"name": "shop-1", "endpoint": "192.0.2.1"}],
    "pools": [{"name": "Shop", "addresses": ["shop-1"]}],
    "access_domains": [{"name": "www.example.net", "enabled": True, "pools": ["Shop"]}],
}


@pytest.fixture
def admin(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as client:
        records = [{"type": "NS", "data": "ns1.example.com."}, {"name": "www", "type": "TXT", "data": "of-shop"}]
        client.apply({"zones": [{"name": "example.net", "records": records}]})
        yield client
        for token in client.tokens():
            if token.teams:
                client.revoke_token(token.name)


def select(page: Page, label: str, option: str) -> None:
    page.get_by_label(label, exact=True).last.click()
    page.get_by_role("option", name=option, exact=True).click()


def create_team_and_token(console: TutorialConsole, page: Page, t: Translator) -> str:
    """Returns the secret of the token."""
    button(page, t("New team")).click()
    form = page.get_by_role("dialog")
    form.get_by_label(t("Name"), exact=True).fill("shop")
    form.get_by_label(t("Domain names")).fill("www.example.net")
    button(form, t("Review and apply")).click()
    agree(page, t)
    expect(page.get_by_role("row").filter(has_text="www.example.net")).to_contain_text("shop")

    console.go(page, "/settings?part=tokens")
    button(page, t("New token")).click()
    form.get_by_label(t("Name"), exact=True).fill("ann")
    form.get_by_role("radio", name=t("operator")).click()
    select(page, t("Teams"), "shop")
    page.keyboard.press("Escape")  # closes the list of teams
    button(form, t("Create")).click()
    secret = page.get_by_role("textbox", name=t("Secret"), exact=True).input_value()
    button(page, t("I have saved it")).click()
    expect(page.get_by_role("row").filter(has_text="ann")).to_contain_text(t("team {team}", team="shop"))
    return secret


def expect_undo_of_own_changes(console: TutorialConsole, page: Page, t: Translator, admin: Client) -> None:
    def add_record(name: str) -> int:
        records = admin.get("zone", "example.net").body["records"]
        added = {"name": name, "type": "TXT", "data": "added"}
        return admin.patch("zone", "example.net", {"records": [*records, added]}).revision

    def drain_and_undrain(name: str) -> int:
        admin.apply({"overrides": [{"name": name, "state": "drain", "reason": "a test"}]})
        return admin.delete("override", name).revision

    remark = {"remark": f"in {t.language}"}
    own_revisions = [admin.patch("pool", "Shop", remark).revision, add_record("A.WWW"), drain_and_undrain("shop-1")]
    other_revisions = [
        admin.patch("pool", "Mobile", remark).revision,
        admin.patch("access_domain", "gtm.example.com/A", remark).revision,
        add_record("mail"),
        drain_and_undrain("server-mobile"),
    ]
    console.go(page, "/events?log=writes")
    for revision in own_revisions:
        expect(page.get_by_role("button", name=t("Undo revision {n}", n=revision), exact=True)).to_be_visible()
    for revision in other_revisions:
        expect(page.get_by_role("button", name=t("Undo revision {n}", n=revision), exact=True)).to_be_hidden()
    expect(page.get_by_text(t("Roll back"))).to_have_count(0)


@in_both_languages
def test_a_team_is_offered_what_it_owns(
    open_page: Open, console: TutorialConsole, admin: Client, t: Translator
) -> None:
    admin_page = open_page("/settings?part=teams", locale=t.language)
    secret = create_team_and_token(console, admin_page, t)
    with Client(admin.url, token=secret) as ann:
        ann.apply(SHOP)

    page = open_page("/addresses", token=secret, locale=t.language)
    names = page.locator("table.objects a.name")
    expect(names).to_have_text(["shop-1"])
    select(page, t("Team"), t("All teams"))
    expect(names).to_have_count(4)
    expect(page.get_by_role("button", name=t("Drain {name}", name="shop-1"))).to_be_visible()
    expect(page.get_by_role("button", name=t("Drain {name}", name="server-mobile"))).to_be_hidden()
    assert serious(page) == []

    for path in ("/pools/Mobile", "/domains/gtm.example.com/A"):
        console.go(page, path)
        expect(page.get_by_text(t("This belongs to no team, so you cannot change it."))).to_be_visible()
        expect(page.get_by_role("button", name=t("Edit"))).to_have_count(0)

    console.go(page, "/zones/example.net")
    expect(page.locator("tr.record").filter(has_text="of-shop").get_by_role("button")).to_have_count(2)
    expect(page.locator("tr.record").filter(has_text="ns1.example.com").get_by_role("button")).to_have_count(0)
    expect(button(page, t("Delete zone"))).to_have_count(0)

    expect_undo_of_own_changes(console, page, t, admin)

    console.go(page, "/contacts")
    page.get_by_label(t("URL"), exact=True).fill("json://127.0.0.1:9/")
    admin.apply({"contact_groups": [{"name": "shared", "channels": [{"url": "json://127.0.0.1:9/"}]}]})
    page.get_by_label(t("Name"), exact=True).fill("shared")
    button(page, t("Save contact")).click()
    expect(page.locator(".q-field--error")).to_contain_text(t("The name {name} is already in use.", name="shared"))
    page.get_by_label(t("Name"), exact=True).fill("on-call")
    button(page, t("Save contact")).click()
    expect(page.get_by_role("row").filter(has_text="on-call")).to_contain_text(t("team {team}", team="shop"))

    admin.patch("pool", "Shop", {"addresses": []})
    console.go(admin_page, "/addresses/shop-1")
    admin_page.get_by_role("button", name=t("Edit …")).click()
    select(admin_page, t("Team"), t("None: shared by all teams"))
    button(admin_page, t("Save")).click()
    expect(admin_page.get_by_role("dialog")).to_have_count(0)
    assert "team" not in admin.get("address", "shop-1").body


def test_a_team_is_offered_to_fail_back_only_its_names(open_page: Open, admin: Client) -> None:
    admin.apply({"teams": [{"name": "shop", "names": ["www.example.net"]}]})
    token = admin.create_token("ann", role="operator", teams=["shop"])
    for name, pools in {"www.example.net": ["Mobile", "Unicom"], "db.example.net": ["Mobile", "Telecom"]}.items():
        admin.put(domain(name, pools, policy="sequence", sequence_mode="manual_failback"))
        admin.fail_back(name, to=pools[1])
    admin.apply([override("server-unicom", "down"), override("server-telecom", "down")])
    page = open_page("/", token=token.secret)
    expect(page.locator(".problem-list > li").filter(has_text="standby")).to_contain_text("db.example.net")
    expect(page.get_by_role("button", name="Fail back")).to_have_text(["Fail back www.example.net …"])
