"""An open Home page on a phone: a quiet day, a dead server as a card with a grid, its drain, and an unsteady one."""

import re
import socket
from types import SimpleNamespace

import pytest
from playwright.sync_api import expect

from tests.console.company import FURTHER_NAMES
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import EVERY_CHANGE, IS_AS_WIDE_AS_THE_WINDOW, PHONE
from tests.console.translated_steps import button, in_both_languages
from tests.support import given
from tests.support.processes import SERVERS
from tests.support.real_site import FOR_DOCUMENTATION, real_site
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator
from trunkline.console.problem_grid import grid_title
from trunkline.documents.monitors.monitor import Location
from trunkline.node.pages.name_faults_file import NAME_FAULTS
from trunkline.results.problems import GridRow

UNICOM = {"en": "China Unicom", "zh": "中国联通"}
TELECOM = {"en": "China Telecom", "zh": "中国电信"}


def report_as_unsteady(console: TutorialConsole, server: str) -> None:
    """An agent's report on a server that has just been repaired. Real checks would need a minute for that."""
    with console.tutorial.node.client() as client:
        monitor = given.monitor("far", port=80, interval=600, places=["far"], avoid_unsteady=True)
        client.apply([Location(name="far"), monitor])
        client.patch("address", server, {"monitors": ["far"]})
        task = {"address": server, "monitor": "far", "port": 80}
        endpoint = client.get("address", server).body["endpoint"]
        strikes = {"count": 4, "grade": "unsteady", "first_failed": 60, "calm": 1}
        result = {"state": "ok", "ago": 1, "lasts": 600, "results": 0b1_0110_1100, "strikes": strikes}
        client.report("far", [{**task, "endpoint": endpoint, **result}])


@in_both_languages
def test_a_dead_server_is_a_column_and_can_be_drained(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    with console.tutorial.node.client() as client:
        client.put(EVERY_CHANGE)
    page = open_page("/", locale=t.language, viewport=PHONE)
    servers = page.locator(".server-group")
    expect(servers.last.get_by_role("heading")).to_have_text(UNICOM[t.language])
    expect(servers.last.locator(".served")).to_contain_text(UNICOM[t.language])
    expect(servers.last.locator(".bar-down").first).to_be_in_viewport()  # the outage of the recorded day
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)

    console.tutorial.wait_until_failures_are_new()
    console.tutorial.servers["unicom"].kill()
    card = page.locator(".problem-list > li")
    expect(card.locator(".outcome")).to_contain_text(UNICOM[t.language])
    expect(card.get_by_role("heading")).to_contain_text("server-unicom")
    expect(servers.first).to_contain_text(re.compile(f"server-unicom.*{t('Down')}"))
    expect(servers.first).to_be_in_viewport(ratio=1)
    card.locator("summary").click()
    expect(card.get_by_role("columnheader")).to_contain_text(["server-unicom", "server-mobile"])
    expect(card.locator("tbody td:nth-child(2)")).to_contain_text(
        [re.compile(t("Down") + t("for {count} s", count=r"\d+"))] * 4
    )
    row = card.get_by_role("row").filter(has_text=UNICOM[t.language])
    expect(row.get_by_role("rowheader")).to_contain_text(t("Failed over"))
    expect(row.get_by_role("rowheader")).to_contain_text(t("Answer:") + " server-mobile")
    expect(card).to_be_in_viewport(ratio=1)
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)

    button(card, t("Drain …")).click()
    page.get_by_label(t("Reason (visible to all users)")).fill("new disks")
    button(page.get_by_role("dialog"), t("Drain")).click()
    expect(card).to_contain_text(["new disks"])
    expect(button(card, t("Put back …"))).to_be_visible()
    expect(servers.first).to_contain_text(t("Drained"))

    report_as_unsteady(console, "server-telecom")
    card = card.filter(has=page.locator("h3", has_text="server-telecom"))
    card.locator("summary").click()
    row = card.get_by_role("row").filter(has_text=TELECOM[t.language])
    expect(row.get_by_role("cell").first).to_contain_text(re.compile(rf"{t('Unsteady')}\d+ ?%"))
    button(card, t("Use it now …")).click()
    page.get_by_label(t("Reason (visible to all users)")).fill("repaired")
    button(page.get_by_role("dialog"), t("Force up")).click()
    expect(row.get_by_role("rowheader")).to_contain_text(t("Answer:") + " server-telecom")


@in_both_languages
def test_a_dead_machine_with_twenty_names_and_both_versions_is_one_column(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    """Loopback has only one IPv6 address, so those of the other servers are not checked."""
    port = console.tutorial.port
    endpoints = {carrier: (address, FOR_DOCUMENTATION[carrier][1]) for carrier, address in SERVERS.items()}
    documents = [
        document.model_copy(update={"monitors": ()}) if "2001:" in getattr(document, "endpoint", "") else document
        for document in real_site(endpoints | {"unicom": (SERVERS["unicom"], "::1")})
    ]
    monitor = given.monitor(protocol="tcp", port=port, interval=1, timeout=1, evaluation_count=2)
    with socket.create_server(("::1", port), family=socket.AF_INET6, backlog=1000):
        with console.tutorial.node.client() as client:
            client.apply([given.zone(), monitor, *documents, EVERY_CHANGE], prune=True)
            first, *others = (name for name in FURTHER_NAMES if name != "shop.example.com")
            sharing = {"name": first, "more_names": others, "pools_of": "www.example.com", "enable": True}
            client.set_up("custom", sharing)
        page = open_page("/", locale=t.language, viewport=PHONE)
        console.tutorial.wait_until_failures_are_new()
        console.tutorial.servers["unicom"].kill()
    card = page.locator(".problem-list > li")
    expect(card.locator(".cause")).to_contain_text(t("Cause: {text}", text="unicom-1 "))
    expect(card.locator("thead th")).to_have_text([t("Users"), "unicom-1", "telecom-1", "mobile-1"])
    expect(card.locator("h3 + a")).to_have_text(re.compile(r"^\S+\.example\.\w+ \D+ 19 "))
    row = card.locator("tbody th").filter(has_text=UNICOM[t.language])
    expect(row).to_contain_text(t("Answer:") + " telecom-1")
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
    # The card appears with the first of the server's four checks that fails.
    node = console.tutorial.node
    eventually(lambda: node.run("status").stdout.splitlines()[0], lambda headline: "unicom-1 down" in headline)
    expect(card.locator("h3")).to_have_text(re.compile(r"^unicom-1 \D+20 "))

    button(card, t("Drain …")).click()
    page.get_by_label(t("Reason (visible to all users)")).fill("new disks")
    button(page.get_by_role("dialog"), t("Drain")).click()
    expect(card).to_contain_text([re.compile("unicom-1 .*new disks")])
    button(card, t("Put back …")).click()
    button(page.get_by_role("dialog"), t("Apply")).click()
    expect(card.locator("thead th")).to_have_count(4)


@pytest.mark.parametrize(
    ("effects", "version", "title"),
    [
        ({"mobile": "failed_over", "default": "normal"}, "", "Other servers have taken over for users on mobile"),
        ({"mobile": "failed_over", "default": "all_down"}, "", "No server is left for users on other lines"),
        ({"mobile": "all_down", "default": "all_down"}, "IPv6", "No server is left for all users over IPv6"),
        ({"mobile": "failing"}, "", "A failing server is given to users on mobile"),
        ({"any": "reduced"}, "", "Fewer servers are left for all users"),
        ({"any": "normal"}, "", ""),
    ],
)
def test_the_title_of_a_card_says_who_is_hurt_most(effects: dict[str, str], version: str, title: str) -> None:
    rows = [GridRow(line, effect, (), True, (), version=version) for line, effect in effects.items()]
    assert grid_title(Translator("en"), SimpleNamespace(rows=rows, more_lines=0, regions=None)) == title


def test_a_server_without_the_page_is_drained_from_its_card(open_page: Open, console: TutorialConsole) -> None:
    node = console.tutorial.node
    name = "lost.example.com"
    statuses = {name: 200}
    with virtual_hosts(statuses) as port, node.client() as client:
        monitor = given.monitor("lost", protocol="http", host=name, port=port, interval=1, timeout=1)
        address = given.address("lost 1", "127.0.0.1", server="web-1", monitors=["lost"])
        pool = given.pool("lost", ["lost 1", "server-mobile"])
        client.apply([monitor, address, pool, given.domain(name, ["lost"])])
        page = open_page("/")
        eventually(lambda: any(name in path.read_text() for path in node.state.rglob(NAME_FAULTS)))
        statuses[name] = 404
        card = page.locator(".problem-list > li").filter(has_text=f"{name} get no page")
        expect(page.locator(".server-group li").first).to_contain_text(re.compile("web-1.*No page"))
        expect(card).to_contain_text("drain the failing servers")
        expect(page.locator(".all-up")).to_be_hidden()
        button(card, "Drain …").click()
        page.get_by_label("Reason (visible to all users)").fill("no page")
        button(page.get_by_role("dialog"), "Drain").click()
        eventually(lambda: client.server("web-1").state == "drained")


def test_a_name_that_fails_beside_others_is_named_on_its_servers(open_page: Open, console: TutorialConsole) -> None:
    node = console.tutorial.node
    statuses = {f"{label}.example.org": 200 for label in ("blog", "shop", "pay")}
    with virtual_hosts(statuses) as port, node.client() as client:
        monitor = given.monitor("shared", protocol="http", host="blog.example.org", port=port, interval=1, timeout=1)
        address = given.address("shared 1", "127.0.0.1", server="web-2", monitors=["shared"])
        domains = [
            given.domain(name.replace(".org", ".com"), ["shared"], public_names=[name], fail_over_alone=True)
            for name in statuses
        ]
        client.apply([monitor, address, given.pool("shared", ["shared 1"]), *domains])
        page = open_page("/")
        eventually(lambda: any("shop.example.org" in path.read_text() for path in node.state.rglob(NAME_FAULTS)))
        statuses["shop.example.org"] = 502
        row = page.locator(".server-group li").filter(has_text="web-2")
        expect(row).to_contain_text(re.compile("Degraded.*Fails for shop.example.org.*2 other names work"))
