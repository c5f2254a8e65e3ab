"""From an empty node to twenty names, two nodes, three agents and alerts, in Chinese, by the steps on Home."""

import socket
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from threading import Thread

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.company import FURTHER_NAMES
from tests.console.console_server import READY, Console, running_console
from tests.console.steps import COUNT_CLICKS, untranslated
from tests.console.translated_steps import agree, button, choose_scenario, create, field, preview
from tests.support.forked import ForkedProcess
from tests.support.joining import inviting_node, run_join
from tests.support.ports import free_port
from tests.support.processes import (
    CLIENTS,
    SERVERS,
    UNICOM,
    environment,
    running_servers,
)
from tests.support.waiting import TIMEOUT, eventually
from trunkline.console.i18n import Translator

NAME = "www.gtm.example.com"
NS2 = "127.0.0.2"
MAX_CLICKS = 30
MAX_FIELDS = 14
COUNT_FIELDS = """addEventListener("input", ({target}) => {
  sessionStorage.fields = +(sessionStorage.fields ?? 0) + !target.isCounted;
  target.isCounted = true;
}, true)"""

t = Translator("zh")


@contextmanager
def running(command, state, *options):
    with state.with_suffix(".log").open("w") as log:
        process = ForkedProcess([command, "--state", str(state), *options], environment(), log.fileno(), log.fileno())
    try:
        yield
    finally:
        process.kill()
        process.wait(TIMEOUT)


@contextmanager
def ipv6_server(port):
    class Server(ThreadingTCPServer):
        address_family = socket.AF_INET6

    class Response(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response_only(200)
            self.end_headers()

    with Server(("::1", port), Response) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield
        finally:
            server.shutdown()


def create_the_name(page, port):
    button(page, t("New access domain")).click()
    page.wait_for_url("**/domains/new")
    page.wait_for_function(READY)
    choose_scenario(page, t, "Routing by carrier")
    field(page, t("Domain name")).fill("www.example.com")
    for carrier, address in SERVERS.items():
        field(page, t(f"China {carrier.title()} addresses")).fill(f"{address}, ::1")  # loopback has one IPv6 address
    field(page, t("Name server addresses")).fill("127.0.0.1")
    field(page, t("URL to check")).fill(f"http://www.example.com:{port}")
    create(page, t)
    button(page, t("Enable {name}", name=NAME)).click()
    expect(field(page, "CNAME")).to_be_visible()


def add_further_names(page, client):
    follow(page, page.get_by_role("link", name=t("Add further names")), f"/domains/new?pools_of={NAME}")
    field(page, t("New names")).fill("，".join(FURTHER_NAMES))
    expect(page.locator(".new-names tbody th")).to_have_text(FURTHER_NAMES)
    assert untranslated(page) == []
    button(page, t("Create and enable")).click()
    records = field(page, "CNAME").input_value().splitlines()
    assert [record.partition(". CNAME ")[0] for record in records] == [*FURTHER_NAMES]
    assert len(client.history("access_domain", limit=1)[0].changes) == 2 * len(FURTHER_NAMES)
    follow(page, page.get_by_role("link", name=t("Steps before going live")), "/")
    return [record.split()[-1] for record in records]


def give_own_checks(page):
    expect(page.locator(".sharing")).to_contain_text(t("{count} names share these pools and their checks.", count=20))
    button(page, t("Give it its own checks …")).click()
    button(page, t("Preview")).click()
    expect(preview(page, t).locator(".price")).to_be_in_viewport()
    agree(page, t)
    expect(page.locator(".sharing")).to_contain_text(t("The checks ask for {names}.", names="pay.example.com"))


def follow(page, link, path):
    link.click()
    page.wait_for_url(f"**{path}")
    page.wait_for_function(READY)


def invitation_of(page, name):
    button(page, t("Invite {name}", name=name)).click()
    command = field(page, t("Command")).input_value()
    button(page.get_by_role("dialog"), t("Copy")).click()
    button(page, t("Close")).click()
    expect(page.get_by_role("dialog")).to_have_count(0)
    return command


@pytest.mark.long_form
def test_a_site_goes_live_with_commands_only_on_the_machines_that_join(browser, tmp_path):
    port = free_port()
    with ExitStack() as stack:
        stack.enter_context(running_servers(port))
        stack.enter_context(ipv6_server(port))
        ns1 = stack.enter_context(inviting_node(tmp_path / "ns1"))
        eventually(ns1.is_ready)
        url = stack.enter_context(running_console(f"http://127.0.0.1:{ns1.http}", ns1.state))
        context = stack.enter_context(browser.new_context(locale="zh", reduced_motion="reduce"))
        context.add_init_script(f"{COUNT_CLICKS}; {COUNT_FIELDS}")
        page = context.new_page()
        Console(url).log_in(page, "/", (ns1.state / "token").read_text().strip())
        create_the_name(page, port)
        with ns1.client() as client:
            targets = add_further_names(page, client)

        steps = page.locator(".steps .gaps > li")
        expect(steps).to_have_count(1)
        page.locator(".gap-buttons button").first.click()
        expect(steps.last).to_contain_text("DNS 服务商")
        expect(page.get_by_text(t("No problems: everything in use is available."))).to_be_hidden()
        expect(steps.locator("code")).to_contain_text(["trunkline backup"])
        assert untranslated(page) == []
        assert findings_in_both_themes(page) == []

        https = f"{NS2}:{free_port()}"
        joining = run_join(
            invitation_of(page, "ns2"), tmp_path / "ns2", "--https", https, "--advertise", f"https://{https}"
        )
        assert joining.returncode == 0, joining.stderr
        ns2 = stack.enter_context(ExitStack())
        ns2.enter_context(running("serve", tmp_path / "ns2", "--dns", f"{NS2}:0", "--http", f"{NS2}:0"))
        for carrier in SERVERS:
            assert run_join(invitation_of(page, carrier), tmp_path / carrier).returncode == 0
            stack.enter_context(running("agent", tmp_path / carrier))
        with ns1.client() as client:
            eventually(lambda: all(gap.code != "location_without_agent" for gap in client.doctor(full=False).gaps))
        expect(steps.filter(has_text="从未收到探针的上报")).to_have_count(0)
        remedy = button(steps.filter(has_text="NS 记录"), t("Preview changes"))
        remedy.click()
        agree(page, t)
        expect(remedy).to_have_count(0)  # the next click needs rows that no longer move
        follow(page, steps.filter(has_text="告警").get_by_role("link"), "/contacts")
        field(page, t("URL")).fill(f"http://127.0.0.1:{port}/")
        button(page, t("Save contact")).click()
        expect(page.get_by_role("switch")).to_be_checked()
        follow(page, page.get_by_role("link", name="trunkline", exact=True), "/")
        button(page, t("Check now, with the delegations")).click()
        expect(page.locator(".doctor")).not_to_contain_text("尚未查询")
        expect(steps).to_have_count(3)
        with ns1.client() as client:
            codes = [gap.code for gap in client.doctor(full=False).gaps]
        assert codes == ["weak_point", "no_backup"]  # the weak point is the only IPv6 server
        for name in (NAME, *targets):
            assert ns1.ask(CLIENTS["unicom"], name) == {UNICOM}
        assert 0 < int(page.evaluate("sessionStorage.clicks")) <= MAX_CLICKS
        assert 0 < int(page.evaluate("sessionStorage.fields")) <= MAX_FIELDS

        Console(url).go(page, "/domains/pay.gtm.example.com/A")
        give_own_checks(page)

        ns2.close()
        for path, text in (("/nodes", t("Unreachable")), ("/", "ns2"), ("/events", "ns2")):
            Console(url).go(page, path)
            expect(page.locator("main")).to_contain_text(text)
            assert untranslated(page) == []
