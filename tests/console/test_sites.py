"""A name by distance is set up, extended and reduced with forms, and its page says what DNS answers."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW, PHONE, serious
from tests.console.translated_steps import agree, button, choose_scenario, create, field
from tests.support import given
from tests.support.given import override
from tests.support.ports import free_port
from tests.support.processes import GTM, MOBILE, TELECOM, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.console.sites.chart import site_positions
from trunkline.results.diagnostics import SiteMap, SiteUsers

t = Translator("en")

NAME = "near.example.com"
SITES = {MOBILE: "Frankfurt, Germany", TELECOM: "Tokyo, Japan", UNICOM: "Sydney, Australia"}
REGIONS = ("os_euro_de", "os_asia_jp", "os_oceanica_au")


def expect_sites(page: Page, sites: dict[str, str]) -> None:
    for region, site in sites.items():
        expect(page.locator(f"[data-region={region}] title")).to_have_text(re.compile(f" → {site}$"))


@pytest.mark.long_form
def test_the_page_agrees_with_dns_while_sites_come_fail_and_go(open_page: Open, console: TutorialConsole) -> None:
    node = console.tutorial.node

    def sites_by_dns() -> dict[str, str]:
        return {region: SITES[" ".join(node.ask(client, NAME))] for region, client in clients.items()}

    with node.client() as client:
        clients = {row.line: row.asker for row in client.probe(GTM, lines=REGIONS)}
        zone = client.get("zone", "example.com").body
        client.apply({"zones": [zone]}, prune=True)
        page = open_page("/domains/new", viewport=PHONE)
        choose_scenario(page, t, "Nearest site")
        field(page, "Domain name").fill(NAME)
        field(page, "URL to check").fill(f"http://{NAME}:{console.tutorial.port}")
        for number, site, address in ((1, "法兰克福", MOBILE), (3, "Tokyoo", TELECOM)):
            field(page, f"Site {number}").fill(site)
            field(page, f"Addresses of site {number}").fill(address)
        button(page, "Create").click()
        expect(page.locator(".q-field--error")).to_contain_text(re.compile("Site 3.*Tokyo, Japan"))
        field(page, "Site 3").fill("tokyo")
        expect(page.locator(".new-objects")).to_contain_text("Frankfurt, Germany")
        create(page, t)
        client.patch("access_domain", f"{NAME}/A", {"enabled": True})

        console.go(page, f"/domains/{NAME}/A")
        button(page, "Add a site …").click()
        for label, text in {"Name of its first server": "syd-1", "IP addresses": UNICOM, "Site": "sydney"}.items():
            field(page, label).fill(text)
        button(page, "Preview changes").click()
        agree(page, t)
        expect(page.locator(".site-list strong")).to_have_text([*SITES.values()])
        assert [*sites_by_dns().values()] == [*SITES.values()]
        expect_sites(page, sites_by_dns())
        expect(page.get_by_role("region", name="Lines").get_by_role("button")).to_have_count(len(SITES))
        expect(page.get_by_role("dialog")).to_have_count(0)
        assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
        assert serious(page, ".sites") == []
        eventually(lambda: page.locator(".site-chart use").evaluate("(land) => land.getBBox().width"))

        (address,) = client.server("syd-1").addresses
        client.put(override(address, "down"))
        without_sydney = sites_by_dns()
        expect_sites(page, without_sydney)
        sydney = page.locator("[data-site^=Sydney]")
        sydney.click()
        expect(page.locator(".site-notes")).to_contain_text(re.compile("Sydney.* is not available.*→ Tokyo, Japan"))
        expect(page.locator(".moved[data-region=os_oceanica_au]")).to_have_count(1)
        expect(page.locator(".moved[data-region=os_asia_jp]")).to_have_count(0)
        sydney.click()
        expect(page.locator(".site-notes")).to_be_empty()
        client.delete("override", address)
        expect_sites(page, sites_by_dns())

    page.locator(".sites .q-select").click()
    page.get_by_role("option", name="Sydney").click()
    expect_sites(page, without_sydney)
    expect(page.locator(".site-notes")).to_contain_text("→ Tokyo, Japan")

    button(page, "Retire Sydney, Australia").click()
    button(page.get_by_role("dialog"), "Apply").click()
    expect(page.locator(".site-list li")).to_have_count(2)
    expect(page.locator(".site-notes")).to_be_empty()
    assert sites_by_dns() == without_sydney

    button(page, "Add a site …").click()
    for label, text in {"Name of its first server": "osa-1", "IP addresses": UNICOM, "Site": "osaka"}.items():
        field(page, label).fill(text)
    button(page, "Preview changes").click()
    agree(page, t)
    expect(page.locator(".site-notes")).to_contain_text("Tokyo, Japan is nearer to parts of Japan")
    button(page, "Divide into states …").click()
    button(page, "Preview").click()
    button(page.get_by_role("dialog"), "Apply").click()
    expect_sites(page, {"os_asia_jp_13": "Tokyo, Japan", "os_asia_jp_27": "Osaka, Japan"})
    expect(page.locator("[data-region=os_asia_jp]")).to_have_count(0)
    expect(page.locator(".site-notes")).to_be_empty()
    with node.client() as client:
        client.request("POST", "/v1/line_table/rollback")


def choose(page: Page, action: str) -> None:
    expect(page.get_by_role("dialog")).to_have_count(0)
    button(page, "Actions for Paris, France").click()
    page.get_by_role("menuitem", name=action).click()


def test_a_site_is_drained_put_back_simulated_and_retired_in_one_step(
    open_page: Open, console: TutorialConsole
) -> None:
    """Paris has more servers than a problem lists."""
    paris = [f"paris-{number}" for number in range(12)]
    pools = given.pool("Paris", paris, site="Paris"), given.pool("Tokyo", ["tokyo"], site="Tokyo")
    domain = given.domain(NAME, ["Paris", "Tokyo"], policy="proximity")
    with console.tutorial.node.client() as client:
        client.apply([*given.addresses(*paris, "tokyo"), *pools, domain])
        client.apply({"overrides": [{"name": "paris-0", "state": "drain", "reason": "bad disk"}]})
        page = open_page("/")
        dialog = page.get_by_role("dialog")
        states = page.locator(".server-group").filter(has_text="Paris, France").locator(".chip span")

        choose(page, "Drain …")
        dialog.get_by_label("Reason (visible to all users)").fill("power")
        button(dialog, "Drain").click()
        expect(states).to_have_text(["Drained"] * 12)
        button(page.locator(".problem-list > li").filter(has_text="power"), "Put back …").click()
        button(dialog, "Apply").click()
        expect(states).to_have_text(["Drained", *["Not monitored"] * 11])

        choose(page, "Simulate its failure")
        expect(page.locator(".effects")).to_contain_text(re.compile("unnoticed.*paris-11"))

        console.go(page, "/")
        choose(page, "Retire …")
        button(dialog, "Apply").click()
        expect(states).to_have_count(0)
        client.undo(client.documents().revision)
        expect(states).to_have_count(12)


def test_a_card_for_part_of_a_site_acts_on_all_its_servers(open_page: Open, console: TutorialConsole) -> None:
    dead = [given.address(f"paris-{number}", f"127.96.0.{number + 1}", monitors=["closed"]) for number in range(12)]
    names = {address.name for address in dead}
    monitor = given.monitor("closed", port=free_port(), interval=1, timeout=1, evaluation_count=1)
    pool = given.pool("Paris", [*names, "alive"], site="Paris")
    with console.tutorial.node.client() as client:
        client.apply([monitor, *dead, given.address("alive"), pool, given.domain(NAME, ["Paris"], policy="proximity")])
        page = open_page("/")
        dialog = page.get_by_role("dialog")
        cards = page.locator(".problem-list > li")
        button(cards.filter(has_text="12 servers in Paris"), "Drain …").click()
        dialog.get_by_label("Reason (visible to all users)").fill("rack")
        button(dialog, "Drain").click()
        expect(dialog).to_have_count(0)
        assert {body["name"] for body in client.list("override").body} == names
        assert max(len(problem.addresses) for problem in client.problems().problems) == 10
        button(cards.filter(has_text="rack"), "Put back …").click()
        button(dialog, "Apply").click()
        expect(dialog).to_have_count(0)
        eventually(lambda: client.list("override").body, lambda overrides: not overrides)


def test_the_menu_of_a_site_changes_only_the_servers_of_a_team(open_page: Open, console: TutorialConsole) -> None:
    owners = {"paris-1": "shop", "paris-2": None, "tokyo-1": "shop"}
    with console.tutorial.node.client() as client:
        client.apply({"teams": [{"name": "shop", "names": [NAME]}]})
        for number, (name, team) in enumerate(owners.items(), 1):
            address = given.address(name, f"127.96.0.{number}", team=team)
            client.apply([address, given.pool(name, [name], site=name[:5], team=team)])
        client.put(given.domain(NAME, ["paris-1", "tokyo-1"], policy="proximity"))
        client.put(given.domain("other.example.com", ["paris-2"], policy="proximity"))
        page = open_page("/", token=client.create_token("of-shop", role="operator", teams=["shop"]).secret)
        dialog = page.get_by_role("dialog")
        states = page.locator(".server-group").filter(has_text="Paris, France").locator(".chip span")
        try:
            choose(page, "Drain …")
            expect(dialog).to_contain_text("not owned by your teams: paris-2")
            dialog.get_by_label("Reason (visible to all users)").fill("power")
            button(dialog, "Drain").click()
            expect(states).to_have_text(["Drained", "Not monitored"])
            for action, remaining in [("Put back …", 2), ("Retire …", 1)]:
                choose(page, action)
                button(dialog, "Apply").click()
                expect(states).to_have_text(["Not monitored"] * remaining)
            assert client.site("paris").addresses == ["paris-2"]
        finally:
            client.revoke_token("of-shop")


def test_the_drain_of_a_site_shows_whose_drain_it_replaces(open_page: Open, console: TutorialConsole) -> None:
    pools = given.pool("Paris", ["paris"], site="Paris"), given.pool("Tokyo", ["tokyo"], site="Tokyo")
    domain = given.domain(NAME, ["Paris", "Tokyo"], policy="proximity")
    with console.tutorial.node.client() as client:
        client.apply([*given.addresses("paris", "tokyo"), *pools, domain])
        page = open_page("/")
        choose(page, "Drain …")
        dialog = page.get_by_role("dialog")
        dialog.get_by_label("Reason (visible to all users)").fill("test")
        with Client(client.url, client.create_token("alice", role="operator").secret) as alice:
            alice.apply({"overrides": [{"name": "paris", "state": "drain", "reason": "power", "tag": "site"}]})
        button(dialog, "Drain").click()
        question = page.get_by_role("alertdialog")
        expect(question).to_contain_text("this ends a drain of paris, ordered by alice (power)", ignore_case=True)
        question.get_by_label("Type “paris” to confirm").fill("paris")
        button(question, "Drain").click()
        expect(dialog).to_have_count(0)
        assert client.get("override", "paris").body["reason"] == "test"
        client.revoke_token("alice")


def test_a_site_keeps_its_colour_while_others_come_and_go() -> None:
    positions: dict[str, int] = {}
    for sites, expected in (("abc", [0, 1, 2]), ("bc", [1, 2]), ("bcde", [1, 2, 0, 3])):
        site_map = SiteMap(sites=tuple(SiteUsers(site, (), (), None, None) for site in sites))
        positions = site_positions(site_map, positions)
        assert [*positions.values()] == expected
