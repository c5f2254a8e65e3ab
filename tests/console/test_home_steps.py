"""The steps on Home of a new node: the next one fits below a problem and the servers, and none outlasts its task."""

from collections.abc import Iterator
from contextlib import ExitStack

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.console.console_server import TutorialConsole, running_tutorial_console
from tests.console.steps import EVERY_CHANGE
from tests.console.translated_steps import button
from tests.support.name_server import name_server, response
from tests.support.processes import SERVERS
from tests.support.waiting import eventually

ZONE = "gtm.example.com"
LABELS = ("www", "shop", "api", "pay", "app")


@pytest.fixture(scope="module")
def new_console(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TutorialConsole]:
    """Unlike the shared console, it has no recorded queries."""
    with running_tutorial_console(tmp_path_factory.mktemp("steps")) as console:
        yield console


@pytest.fixture
def page(new_console: TutorialConsole, browser: Browser) -> Iterator[Page]:
    new_console.tutorial.restore()
    with browser.new_context(viewport={"width": 1440, "height": 900}, locale="en-US") as context:
        yield context.new_page()


def test_a_problem_all_servers_and_the_next_step_need_no_scrolling(new_console: TutorialConsole, page: Page) -> None:
    tutorial = new_console.tutorial
    with tutorial.node.client() as client:
        gaps = client.doctor(full=False).gaps
        tutorial.wait_until_failures_are_new()
        tutorial.servers["unicom"].kill()
        tutorial.servers["mobile"].kill()
        eventually(lambda: client.server_groups().states.get("down") == 2)
        assert client.doctor(full=False).gaps == gaps
    tutorial.restore()
    tutorial.wait_until_failures_are_new()
    tutorial.servers["unicom"].kill()
    new_console.open_page_as(page, "/", new_console.token)
    expect(page.locator(".board")).to_contain_text("2 of 3 up")
    expect(page.locator(".problem-list > li")).to_have_count(1)
    expect(page.locator(".gaps > li .name")).to_have_text(["This node is the only name server"])
    for part in (".problem-list", ".board", ".doctor"):
        expect(page.locator(part)).to_be_in_viewport(ratio=1)


def test_hidden_steps_stay_hidden(new_console: TutorialConsole, page: Page) -> None:
    new_console.open_page_as(page, "/", new_console.token)
    button(page, "Hide the checklist").click()
    expect(page.locator(".gaps")).to_be_hidden()
    new_console.go(page, "/")
    button(page, "Show the checklist").click()
    expect(page.locator(".gaps > li")).to_have_count(1)


def test_no_checklist_remains_at_a_provider_that_ignores_subnets(new_console: TutorialConsole, page: Page) -> None:
    def respond(query):
        query.use_edns(False)
        label, _, _ = query.question[0].name.to_text().partition(".")
        return response(query, f"CNAME {label}.{ZONE}.")

    with ExitStack() as stack:
        provider = stack.enter_context(name_server(respond))
        client = stack.enter_context(new_console.tutorial.node.client())
        client.apply([EVERY_CHANGE], prune=True)
        first, *others = (f"{label}.example.com" for label in LABELS)
        servers = {carrier: [address] for carrier, address in SERVERS.items()}
        zone = {"zone": ZONE, "nameserver_addresses": ["127.0.0.1"]}
        check = {"port": new_console.tutorial.port}
        client.set_up("multi_isp", {"name": first, "enable": True, **servers, **zone, **check})
        client.set_up("custom", {"name": others[0], "more_names": others[1:], "pools_of": first, "enable": True})
        client.patch("zone", ZONE, {"parent_server": provider})
        for code in {"no_delegation", *(gap.code for gap in client.doctor(full=False).gaps)}:
            client.accept_gap(code, why="done")
        new_console.open_page_as(page, "/", new_console.token)
        expect(page.locator(".gaps .name")).to_have_text(["At your DNS provider, point the names at the zone"])
        button(page, "Check now, with the delegations").click()
        expect(page.locator(".doctor h2")).to_have_text("No gaps in what was checked")
        expect(page.locator(".gaps")).to_be_hidden()
        new_console.go(page, "/")
        expect(page.locator(".doctor h2")).to_have_text("No gaps in what was checked")
        expect(page.locator(".gaps")).to_be_hidden()
        assert any("ignores client subnets" in note.because for note in client.doctor(full=False).unchecked)
        for acceptance in client.doctor(full=False).accepted:
            client.reopen_gap(acceptance.id)
