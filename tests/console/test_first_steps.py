"""The first setup of an empty node, by mouse and by keyboard."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.console.console_server import READY, Console, running_console
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, MOBILE, TELECOM, UNICOM, running_node, running_servers
from tests.support.waiting import eventually
from trunkline.console.i18n import CHINESE
from trunkline.console.pages.getting_started import FIELDS, SUMMARIES, TITLES
from trunkline.scenarios.presets import SCENARIOS

NAME = "shop.example.com"


def test_every_preset_has_a_title_and_a_summary_in_both_languages() -> None:
    assert {scenario.replace("-", "_") for scenario in SCENARIOS} == TITLES.keys() == SUMMARIES.keys()
    texts = [*TITLES.values(), *SUMMARIES.values(), *FIELDS.values()]
    assert [text for text in texts if text not in CHINESE] == []


def test_every_parameter_of_a_preset_is_described_in_both_languages() -> None:
    parameters = {
        (name, field.description) for scenario in SCENARIOS.values() for name, field in scenario.model_fields.items()
    }
    texts = {FIELDS.get(name, name) for name, _ in parameters} | {description for _, description in parameters}
    assert texts - CHINESE.keys() == {"enable", "put the name into service at once; default: by `trunkline enable`"}, (
        "not in the form"
    )


@pytest.fixture
def newcomer(tmp_path: Path, browser: Browser) -> Iterator[tuple[Page, int]]:
    """The first page of an empty node, and its servers' port; in the end every carrier has its answer."""
    port = free_port()
    with running_servers(port), running_node(tmp_path / "state") as node:
        eventually(node.is_ready)
        console = running_console(f"http://127.0.0.1:{node.http}", tmp_path / "state")
        with console as url, browser.new_context(locale="en-US") as context:
            page = context.new_page()
            page.goto(url)
            page.get_by_label("Token").fill((node.state / "token").read_text().strip())
            page.get_by_role("button", name="Log in").click()
            page.wait_for_function(READY)
            yield page, port
            answers = {line: node.ask(client, NAME) for line, client in CLIENTS.items() if line != "default"}
            assert answers == {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}}


def test_the_first_setup_by_mouse_gives_every_carrier_its_answer(newcomer: tuple[Page, int]) -> None:
    page, port = newcomer
    page.get_by_role("button", name="Get started").click()
    page.get_by_role("button", name="Routing by carrier").click()
    fill_in(page, port)
    page.get_by_label("Zone").fill("")
    page.get_by_role("button", name="Preview").click()
    expect(page.get_by_role("alert").filter(has_text=f"{NAME} is not in a hosted zone")).to_contain_text(
        "enter example.com as the zone to create it"
    )
    page.get_by_label("Zone").fill("example.com")
    page.get_by_role("button", name="Preview").click()
    expect(page.get_by_role("heading", name="Check what will be created")).to_be_visible()
    page.get_by_role("button", name="Create").click()
    page.get_by_role("button", name=f"Enable {NAME}").click()
    row = page.get_by_role("row", name="China Telecom")
    expect(row).to_contain_text(TELECOM)


def test_the_first_setup_works_by_keyboard(newcomer: tuple[Page, int]) -> None:
    page, port = newcomer
    press(page, "Get started")
    press(page, "Routing by carrier")
    expect(page.get_by_role("heading", name="domain name and servers")).to_be_focused()
    fill_in(page, port)
    press(page, "Preview")
    expect(page.get_by_role("heading", name="Check what will be created")).to_be_focused()
    press(page, "Create")
    expect(page.get_by_role("heading", name="Enable it")).to_be_focused()
    press(page, f"Enable {NAME}")
    expect(page.get_by_role("heading", name="the DNS answer for each line")).to_be_focused()
    expect(page.get_by_role("row", name="China Unicom")).to_contain_text(UNICOM)


def test_an_empty_form_creates_the_example_in_its_placeholders(tmp_path: Path, browser: Browser) -> None:
    with running_node(tmp_path / "state") as node:
        eventually(node.is_ready)
        console = running_console(f"http://127.0.0.1:{node.http}", tmp_path / "state")
        with console as url, browser.new_context(locale="en-US") as context:
            page = context.new_page()
            Console(url).log_in(page, "/begin", (node.state / "token").read_text().strip())
            page.get_by_role("button", name="Active-standby failover", exact=False).first.click()
            page.get_by_role("button", name="Preview").click()
            page.get_by_role("button", name="Create").click()
            expect(page.get_by_role("button", name="Enable gtm.example.com")).to_be_visible()


def fill_in(page: Page, port: int) -> None:
    page.get_by_label("Domain name").fill(NAME)
    page.get_by_label("Zone").fill("example.com")
    page.get_by_label("China Mobile addresses").fill("mobile")
    page.get_by_label("China Telecom addresses").fill(TELECOM)
    page.get_by_label("China Unicom addresses").fill(UNICOM)
    page.get_by_label("Health check port").fill(str(port))
    page.get_by_role("button", name="Preview").click()
    expect(page.get_by_role("alert").filter(has_text="mobile")).to_be_visible()
    page.get_by_label("China Mobile addresses").fill(MOBILE)


def press(page: Page, name: str) -> None:
    """By Tab, until it has the focus, and Enter."""
    button = page.get_by_role("button", name=name)
    expect(button).to_be_visible()
    for _ in range(60):
        if button.evaluate("one => one === document.activeElement"):
            page.keyboard.press("Enter")
            return
        page.keyboard.press("Tab")
    raise AssertionError(f"Tab does not come to {name}")
