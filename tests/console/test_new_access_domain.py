"""New access domain: the tutorial on an empty node, mistakes, and an access domain with pools of one's own."""

import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import trustme
from playwright.sync_api import Browser, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import READY, Console, TutorialConsole, running_console
from tests.console.steps import COUNT_CLICKS, IS_AS_WIDE_AS_THE_WINDOW, PHONE, enter, serious
from tests.console.translated_steps import agree, button, choose_scenario, create, field, in_both_languages
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, MOBILE, TELECOM, UNICOM, running_node, running_servers
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.new_domain.going_live import dig_command
from trunkline.console.new_domain.name_inputs import WAYS, public_address
from trunkline.console.new_domain.scenario_inputs import MAIN_FIELDS, MORE_FIELDS, TEXTS
from trunkline.console.new_domain.site_rows import SITES
from trunkline.console.pages.new_access_domain import KINDS
from trunkline.reasons.reason import Reason
from trunkline.results.nodes import DnsListener, Member, NodeRole
from trunkline.scenarios.presets import SCENARIOS, read_scenario

NAME = "www.gtm.example.com"
MAX_CLICKS = 12


def test_every_scenario_has_its_inputs_and_texts() -> None:
    assert TEXTS.keys() == SCENARIOS.keys()
    servers = {name for scenario in SCENARIOS.values() for name in scenario.servers}
    assert servers <= {SITES, *(field.name for field in MAIN_FIELDS)}


@pytest.mark.translation
def test_the_texts_of_scenarios_are_translated() -> None:
    labels = [(field.label, field.hint) for field in (*MAIN_FIELDS, *MORE_FIELDS)]
    assert [
        text
        for texts in (*TEXTS.values(), *WAYS.values(), *labels, *KINDS.values())
        for text in texts
        if text and text not in CHINESE
    ] == []


@pytest.mark.parametrize(
    ("listeners", "address"),
    [
        ([("127.0.0.1", 53), ("192.0.0.9", 53)], "192.0.0.9"),
        ([("192.0.0.9", 5300), ("10.0.0.1", 53), ("0.0.0.0", 53)], ""),
    ],
)
def test_only_a_public_address_is_suggested_for_a_name_server(listeners: list[tuple[str, int]], address: str) -> None:
    dns = tuple(DnsListener(*listener) for listener in listeners)
    assert public_address(Member("ns1", NodeRole.PRIMARY, "", 1, 1, heard=1.0, reachable=True, dns=dns)) == address


@pytest.mark.parametrize(
    ("listening_at", "server"), [("0.0.0.0:53", "@127.0.0.1"), ("[::]:53", "@::1"), ("192.0.2.53:53", "@192.0.2.53")]
)
def test_dig_asks_where_the_node_listens_and_a_name_stays_one_word(listening_at: str, server: str) -> None:
    words = shlex.split(dig_command(listening_at, r"a\$b.example.com", "A", "192.0.2.1"))
    assert words[:6] == ["dig", server, "-p", "53", "-q", r"a\$b.example.com"]


def type_into(page: Page, label: str, text: str) -> None:
    """Goes to an input with Tab, and types."""
    control = field(page, label)
    expect(control).to_be_visible()
    for _ in range(20):
        if control.evaluate("control => control === document.activeElement"):
            page.keyboard.insert_text(text)
            return
        page.keyboard.press("Tab")
    raise AssertionError(f"Tab does not lead to {label}")


def choose_time(page: Page, t: Translator, seconds: int) -> None:
    page.get_by_text(t("{seconds} s", seconds=seconds), exact=True).click()


@pytest.fixture
def page(browser: Browser, t: Translator) -> Iterator[Page]:
    with browser.new_context(locale=t.language, reduced_motion="reduce") as context:
        context.add_init_script(COUNT_CLICKS)
        yield context.new_page()


@pytest.mark.skipif(not shutil.which("dig"), reason="needs dig")
@in_both_languages
def test_the_tutorial_takes_few_clicks_on_an_empty_node_with_a_wrong_protocol(
    page: Page, t: Translator, tmp_path: Path
) -> None:
    port = free_port()
    with running_servers(port) as servers, running_node(tmp_path / "state") as node:
        eventually(node.is_ready)
        with running_console(f"http://127.0.0.1:{node.http}", tmp_path / "state") as url, node.client() as client:
            Console(url).open_page_as(page, "/", (node.state / "token").read_text().strip())
            button(page, t("New access domain")).click()
            page.wait_for_url("**/domains/new")
            page.wait_for_function(READY)
            choose_scenario(page, t, "Routing by carrier")
            type_into(page, t("Domain name"), "www.example.com")
            expect(page.get_by_role("textbox", name=t("Zone"), exact=True)).to_have_value("gtm.example.com")
            for carrier, address in (("Mobile", MOBILE), ("Telecom", TELECOM), ("Unicom", UNICOM)):
                type_into(page, t(f"China {carrier} addresses"), address)
            expect(field(page, t("Or the servers of this name"))).to_have_count(0)
            type_into(page, t("Pool names"), "Mobile, Telecom, Unicom, Global")
            type_into(page, t("URL to check"), f"https://www.example.com:{port}")
            button(page, t("Create")).click()
            expect(page.locator(".q-field--error")).to_contain_text(t.reason(Reason("enter_node_address")))
            expect(field(page, t("Name server addresses"))).to_be_focused()
            type_into(page, t("Name server addresses"), "127.0.0.1")
            pools = page.locator(".new-objects tbody tr")
            expect(pools.locator("th")).to_have_text(["Mobile", "Telecom", "Unicom", "Global"])
            expect(pools.last).to_contain_text(f"{MOBILE}, {TELECOM}, {UNICOM}")
            expect(page.locator(".promise")).to_contain_text("29")
            assert serious(page) == []
            writes_before = len(client.history())
            create(page, t)
            assert len(client.history()) == writes_before + 1
            assert not client.get("access_domain", f"{NAME}/A").body["enabled"]
            assert client.get("access_domain", f"{NAME}/A").body["all_down"] == "responding"
            assert client.get("access_domain", f"{NAME}/A").body["fail_over_alone"]
            assert client.get("monitor", "www check").body["status_threshold"] == 400
            expect(page.locator("main tbody").first).to_contain_text(f"https://www.example.com:{port}/")
            button(page, t("Edit the check …")).click()
            page.get_by_role("dialog").get_by_text("HTTPS", exact=True).click()
            page.get_by_role("option", name="HTTP", exact=True).click()
            button(page, t("Save")).click()
            expect(page.locator(".chip.state-ok")).to_have_count(3)
            button(page, t("Enable {name}", name=NAME)).click()

            command = field(page, t("Run on the node's machine"))
            expect(command).not_to_have_value("")
            dig = subprocess.run(["sh", "-c", command.input_value()], capture_output=True, text=True, check=True)
            assert dig.stdout.split() == [MOBILE]
            expected = {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}, "default": {MOBILE}}
            assert {line: node.ask(address, NAME) for line, address in CLIENTS.items()} == expected
            expect(page.locator("td.answer")).to_have_text([MOBILE, TELECOM, UNICOM, MOBILE])
            delegation = "gtm.example.com. NS ns1.gtm.example.com.\nns1.gtm.example.com. A 127.0.0.1"
            expect(field(page, t("Delegation"))).to_have_value(delegation)
            expect(field(page, "CNAME")).to_have_value(f"www.example.com. CNAME {NAME}.")

            client.patch("monitor", "www check", {"interval": 1, "timeout": 1, "evaluation_count": 1})
            servers["mobile"].kill()
            expect(page.locator("td.answer")).to_have_text([TELECOM, TELECOM, UNICOM, TELECOM])
            assert node.ask(CLIENTS["mobile"], NAME) == {TELECOM}
            page.locator("main").get_by_role("link", name=t("Probe")).click()
            expect(page.locator("main")).to_contain_text(UNICOM)
            assert 0 < int(page.evaluate("sessionStorage.clicks")) <= MAX_CLICKS
            for path in ("/", f"/domains/{NAME}/A", "/zones/gtm.example.com"):
                Console(url).go(page, path)
                if path == "/":
                    page.locator(".gap-buttons button").first.click()  # the records are the last step
                records = page.locator(".provider-records")
                expect(field(records, t("Delegation"))).to_have_value(delegation)
                expect(field(records, "CNAME")).to_have_value(f"www.example.com. CNAME {NAME}.")


@in_both_languages
def test_mistakes_are_shown_at_their_field_and_cancel_asks(open_page: Open, t: Translator) -> None:
    page = open_page("/domains/new", locale=t.language, viewport=PHONE)
    error = page.locator(".q-field--error")
    choose_scenario(page, t, "Active-standby failover")
    button(page, t("Create")).click()
    expect(error).to_contain_text(t("Enter a domain name."))
    field(page, t("Domain name")).fill("https://blog.example.com")
    expect(error).to_contain_text("https://blog.example.com")
    field(page, t("Domain name")).fill("new.example.com")
    expect(page.get_by_text(t("The name is in the hosted zone {zone}.", zone="example.com"))).to_be_visible()
    field(page, t("Primary addresses")).fill("127.0.1.1，127.0.1.2")
    expect(error).to_contain_text(t("Standby addresses"))
    field(page, t("Standby addresses")).fill("127.0.1.300")
    expect(error).to_contain_text("127.0.1.300")
    field(page, t("Standby addresses")).fill("127.0.1.3、127.0.1.4 127.0.1.5")
    expect(page.locator("td.answer")).to_have_text(["127.0.1.1, 127.0.1.2", "127.0.1.3, 127.0.1.4, 127.0.1.5"])
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
    button(page, t("Cancel")).click()
    question = page.get_by_role("alertdialog", name=t("Discard your input?"))
    button(question, t("Cancel")).click()
    expect(question).to_have_count(0)
    expect(field(page, t("Domain name"))).to_have_value("new.example.com")
    button(page, t("Cancel")).click()
    button(question, t("Discard")).click()
    page.wait_for_url("**/domains")


def test_a_server_with_both_ip_versions_is_created_enabled_and_drained_as_one(
    open_page: Open, console: TutorialConsole
) -> None:
    t = Translator()
    page = open_page("/domains/new")
    choose_scenario(page, t, "Active-standby failover")
    field(page, "Domain name").fill("both.example.com")
    field(page, "Primary addresses").fill("127.0.1.1, 127.0.1.2, ::1")
    field(page, "Standby addresses").fill("127.0.1.3")
    button(page, "Create").click()
    expect(page.locator(".refused").filter(visible=True)).to_contain_text("give both addresses of each server")
    field(page, "Primary addresses").fill("127.0.1.1, ::1")
    expect(page.locator("td.answer")).to_have_text(["127.0.1.1", "127.0.1.3", "::1"])
    with console.tutorial.node.client() as client:
        create(page, t)
        for name in ("both Primary-DC 1", "both AAAA Primary-DC 1"):
            client.patch("address", name, {"monitors": []})
        button(page, "Enable both.example.com").click()
        agree(page, t)
        expect(page.locator("td.answer")).to_have_text(["127.0.1.1", "::1"])
        server = client.server("both Primary-DC 1").name
    page = open_page("/addresses?search=both")
    button(page, f"Drain {server} IPv4").click()
    expect(page.get_by_role("checkbox", name="Also drain the other addresses of this server")).to_be_checked()


@pytest.mark.parametrize("trust", ["Verify as browsers do", "Verify with a private CA", "Do not verify"])
def test_the_form_creates_the_same_check_as_the_command(open_page: Open, console: TutorialConsole, trust: str) -> None:
    t = Translator()
    url = f"https://same.example.com:{free_port()}/health"
    parameters = {"name": "same.example.com", "mobile": ["127.0.1.1"], "within": "30s", "check": url}
    page = open_page("/domains/new")
    error = page.locator(".q-field--error")
    choose_scenario(page, t, "Routing by carrier")
    field(page, "Domain name").fill("same.example.com")
    field(page, "China Mobile addresses").fill("127.0.1.1")
    expect(field(page, "URL to check")).to_have_value("https://same.example.com/")
    field(page, "URL to check").fill("/health")
    button(page, "Create").click()
    expect(error).to_contain_text("not the URL of a page")
    field(page, "URL to check").fill(url)
    page.get_by_text("Verify as browsers do").click()
    page.get_by_role("option", name=trust).click()
    if trust == "Do not verify":
        parameters["verify"] = False
    if trust == "Verify with a private CA":
        expect(error).to_contain_text("Paste the certificate")
        field(page, "Certificate of the CA").fill("ca.pem")
        expect(error).to_contain_text("not a certificate in PEM")
        parameters["ca_certificate"] = trustme.CA().cert_pem.bytes().decode()
        field(page, "Certificate of the CA").fill(parameters["ca_certificate"])
    expect(error).to_have_count(0)
    create(page, t)
    monitor, *_ = read_scenario("multi_isp", parameters).documents()
    with console.tutorial.node.client() as client:
        assert type(monitor).model_validate(client.get("monitor", "same check").body) == monitor


def test_the_form_creates_the_check_of_a_database(open_page: Open, console: TutorialConsole) -> None:
    url = f"postgresql://gtm@db.example.com:{free_port()}/orders"
    parameters = {"name": "db.example.com", "primary": ["127.0.1.1"], "standby": ["127.0.1.2"], "within": "30s"}
    page = open_page("/domains/new")
    choose_scenario(page, Translator(), "Active-standby failover")
    field(page, "Domain name").fill("db.example.com")
    field(page, "Primary addresses").fill("127.0.1.1")
    field(page, "Standby addresses").fill("127.0.1.2")
    expect(page.locator(".new-objects")).to_contain_text("return by themselves")
    page.get_by_text("HTTP(S)").click()
    page.get_by_role("option", name="PostgreSQL").click()
    expect(field(page, "URL to check")).to_have_value("postgresql://trunkline@db.example.com")
    field(page, "URL to check").fill(url)
    expect(field(page, "Password")).to_have_attribute("type", "password")
    field(page, "Password").fill(" hunter2")
    expect(page.locator(".new-objects")).to_contain_text("until you fail back")
    create(page, Translator())
    monitor, *_ = read_scenario("active_standby", parameters | {"check": url, "password": " hunter2"}).documents()
    with console.tutorial.node.client() as client:
        assert not client.plan([monitor]).documents


def test_a_second_name_takes_the_servers_of_the_first(open_page: Open, console: TutorialConsole) -> None:
    t = Translator()
    with console.tutorial.node.client() as client:
        client.set_up("multi_isp", {"name": "first.example.com", "path": "/health", "mobile": ["127.0.1.1", "::1"]})
        page = open_page("/domains/new")
        choose_scenario(page, t, "Routing by carrier")
        field(page, "Domain name").fill("second.example.com")
        field(page, "Or the servers of this name").fill("third.example.com")
        button(page, "Create").click()
        expect(page.locator(".q-field--error")).to_contain_text("no access domain with servers")
        field(page, "Or the servers of this name").fill("first.example.com")
        expect(page.locator("td.answer")).to_have_text(["127.0.1.1", "127.0.1.1", "::1", "::1"])
        expect(field(page, "URL to check")).to_have_value("http://second.example.com/health")
        expect(page.locator(".price")).to_contain_text("requests/s")
        create(page, t)
        address = client.get("address", "second AAAA Mobile 1").body
    assert (address["server"], address["monitors"][0]["monitor"]) == ("mobile-1", "second check")


def test_names_in_two_zones_may_begin_alike_and_replacing_records_has_a_preview(
    open_page: Open, console: TutorialConsole
) -> None:
    t = Translator()
    with console.tutorial.node.client() as client:
        records = [
            *client.get("zone", "example.com").body["records"],
            {"name": "old", "type": "A", "data": "127.0.0.1"},
        ]
        client.patch("zone", "example.com", {"records": records})
        client.set_up("health_check_only", {"name": "old.example.net", "zone": "example.net", "addresses": [MOBILE]})
    page = open_page("/domains/new")
    choose_scenario(page, t, "Health checks and alerts only")
    field(page, "Domain name").fill("old.example.com")
    port = free_port()
    field(page, "Addresses").fill(TELECOM)
    field(page, "URL to check").fill(f"http://old.example.com:{port}")
    with running_servers(port):  # if checks found the server down after the preview, the write would be refused
        create(page, t)
        button(page, "Enable old.example.com").click()
        agree(page, t)
    expect(page.locator("td.answer")).to_have_text([TELECOM])
    expect(page.locator(".whole-domain")).to_contain_text("trunkline compare")
    expect(field(page, "Delegation")).to_have_count(0)


@in_both_languages
def test_an_empty_access_domain_gets_its_zone_pools_and_a_monitor_in_one_write(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    page = open_page("/domains/new", locale=t.language)
    choose_scenario(page, t, "Empty access domain")
    field(page, t("Domain name")).fill("www.example.org")
    page.get_by_text(t("The whole domain moves to trunkline"), exact=True).click()
    field(page, t("Name servers")).fill("ns.example.net.")
    expect(page.locator(".zone-notes .warned")).to_contain_text("trunkline import")
    enter(page.get_by_role("combobox", name=t("Add pool")), "Mobile")
    button(page, t("New pool …")).click()
    pool = page.get_by_role("dialog")
    field(pool, t("Name")).fill("Berlin")
    enter(pool.get_by_role("combobox", name=t("Add address: name or IP address")), "127.0.1.1")
    button(pool, t("Add")).click()
    expect(page.get_by_role("status").filter(has_text="Berlin")).to_be_visible()  # it got the line default
    enter(page.get_by_role("combobox", name=t("Line for {name}", name="Mobile")), "global")
    field(page, t("URL to check")).fill("http://www.example.org:8080")
    choose_time(page, t, 10)
    create(page, t)
    with console.tutorial.node.client() as client:
        pools = client.get("access_domain", "www.example.org/A").body["pools"]
        assert [(pool["pool"], pool["lines"]) for pool in pools] == [
            ("Mobile", ["mobile", "default"]),
            ("Berlin", ["default"]),
        ]
        (reference,) = client.get("address", "127.0.1.1").body["monitors"]
        monitor = client.get("monitor", reference["monitor"])
        assert (monitor.body["port"], monitor.body["host"], monitor.body["interval"]) == (
            8080,
            "www.example.org:8080",
            1,
        )
        assert client.get("access_domain", "www.example.org/A").body["ttl"] == 4
        assert monitor.revision == client.get("zone", "example.org").revision


@in_both_languages
def test_checks_ask_for_the_typed_name_and_a_404_is_questioned_before_enabling(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    statuses: dict[str, int] = {}
    with virtual_hosts(statuses) as port, console.tutorial.node.client() as client:
        page = open_page("/domains/new", locale=t.language)
        choose_scenario(page, t, "Routing by carrier")
        field(page, t("Domain name")).fill("*.shop.example.com")
        url = field(page, t("URL to check"))
        expect(url).to_have_value("https://any.shop.example.com/")
        url.fill(f"http://www.shop.example:{port}")
        field(page, t("Domain name")).fill("shop.example.com")
        field(page, t("China Mobile addresses")).fill("127.0.0.1")
        choose_time(page, t, 10)
        expect(page.locator(".promise")).to_contain_text(re.compile(r"\b9 "))
        page.get_by_text(t("More"), exact=True).filter(visible=True).click()
        field(page, "TTL").fill("300")
        expect(page.locator(".promise")).to_contain_text("305")
        expect(page.locator(".new-objects .warned")).to_contain_text("TTL")
        field(page, "TTL").fill("")
        expect(page.locator(".new-objects .warned")).to_have_count(0)
        create(page, t)
        assert client.get("access_domain", "shop.example.com/A").body["ttl"] == 4

        client.patch("monitor", "shop check", {"status_threshold": 500})
        expect(page.locator(".check-warning")).to_contain_text("HTTP 404")
        button(page, t("Enable {name}", name="shop.example.com")).click()
        question = page.get_by_role("alertdialog")
        expect(question).to_contain_text("HTTP 404")
        button(question, t("Cancel")).click()
        statuses["www.shop.example"] = 502
        expect(page.locator("main tbody").first).to_contain_text("502")
        expect(page.locator(".check-warning")).to_have_count(0)
        assert not client.get("access_domain", "shop.example.com/A").body["enabled"]
