"""A console with rare updates, as on a busy machine, shows the user's own changes at once."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import READY, TutorialConsole, running_console
from tests.console.steps import CANVAS, agree, card, choose, plan
from tests.support.waiting import TIMEOUT
from trunkline.client import Client
from trunkline.console.pacing import Pacing

RARE_UPDATES = Pacing(min_pause=2 * TIMEOUT, max_pause=2 * TIMEOUT)
"""Longer than a test waits."""


@pytest.fixture(scope="module")
def slow_console(shared_console: TutorialConsole) -> Iterator[str]:
    """The URL of that console."""
    node = shared_console.tutorial.node
    with running_console(f"http://127.0.0.1:{node.http}", node.state / "slow_console", pacing=RARE_UPDATES) as url:
        yield url


@pytest.fixture
def console(console: TutorialConsole, slow_console: str) -> TutorialConsole:
    return TutorialConsole(slow_console, console.tutorial)


@pytest.fixture
def client(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as found:
        yield found


def switch(page: Page, button: str) -> None:
    """Enables or disables the pool for everyone else."""
    choose(page, "Pools", "Global").get_by_role("button", name=button).click()
    agree(page)
    expect(page.get_by_text(re.compile("^Applied as revision"))).to_be_visible()


def test_a_change_can_be_reverted_immediately(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    switch(page, "Disable")
    expect(card(page, "Pools", "Global")).to_contain_text("Disabled")
    switch(page, "Enable")
    expect(card(page, "Pools", "Global")).not_to_contain_text("Disabled")
    assert client.get("pool", "Global").body["enabled"]


def test_undo_after_writes_of_others_reverts_only_the_own_changes(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    switch(page, "Disable")
    client.patch("address", "server-unicom", {"remark": "theirs"})
    page.get_by_role("button", name="Undo").click()
    expect(plan(page)).to_contain_text("Global · changed")
    expect(plan(page)).not_to_contain_text("server-unicom ·")
    agree(page)
    expect(card(page, "Pools", "Global")).not_to_contain_text("Disabled")
    assert client.get("pool", "Global").body["enabled"]
    assert client.get("address", "server-unicom").body["remark"] == "theirs"


def test_undo_is_refused_if_others_changed_the_same_field(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    choose(page, "Pools", "Global").get_by_role("button", name="Edit …").click()
    form = page.get_by_role("dialog", name="Edit Global")
    form.get_by_text("More", exact=True).click()
    form.get_by_label("Remark").fill("ours")
    form.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text(re.compile("^Applied as revision"))).to_be_visible()
    client.patch("pool", "Global", {"remark": "theirs"})
    page.get_by_role("button", name="Undo").click()
    expect(page.get_by_role("alertdialog")).to_contain_text("remark: it was changed again later")
    assert client.get("pool", "Global").body["remark"] == "theirs"


def test_a_write_of_others_can_be_reverted_before_the_page_is_updated(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    client.patch("pool", "Unicom", {"remark": "new"}, why="a better text")
    panel = choose(page, "Pools", "Unicom")
    expect(panel).to_contain_text("a better text")
    panel.get_by_role("button", name="Restore previous version").first.click()
    expect(page.get_by_role("region", name="Draft")).to_contain_text("Pool Unicom: Remark changed")


def test_a_page_that_is_opened_starts_from_the_present_documents(open_page: Open, client: Client) -> None:
    page = open_page(CANVAS)
    client.patch("pool", "Global", {"remark": "after the first page has read it"})
    page.reload()
    page.wait_for_function(READY)
    switch(page, "Disable")
    assert client.get("pool", "Global").body["remark"] == "after the first page has read it"
