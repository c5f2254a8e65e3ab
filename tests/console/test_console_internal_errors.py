"""Internal errors of buttons are shown to the user and logged."""

import logging
from pathlib import Path
from unittest.mock import patch

import pytest
from playwright.sync_api import Browser, expect

from tests.console.console_server import Console, TutorialConsole, running_console
from tests.console.translated_steps import in_english
from trunkline.client import Client
from trunkline.console.app import is_internal
from trunkline.console.process import Settings, run_console
from trunkline.errors import NotFound


def run_with_an_error(settings: Settings) -> None:
    with patch.object(Client, "create_token", side_effect=KeyError("planted")):
        run_console(settings)


@pytest.mark.parametrize(
    ("locale", "new", "label", "message"),
    [
        in_english("en-US", "New token", "Name", "Internal error"),
        ("zh-CN", "新建令牌", "名称", "内部错误"),
    ],
)
def test_an_internal_error_of_a_button_is_shown(
    locale: str, new: str, label: str, message: str, console: TutorialConsole, browser: Browser, tmp_path: Path
) -> None:
    node = console.tutorial.node
    with (
        running_console(f"http://127.0.0.1:{node.http}", tmp_path, run=run_with_an_error) as url,
        browser.new_context(locale=locale) as person,
    ):
        page = person.new_page()
        Console(url).open_page_as(page, "/settings?part=tokens", console.token)
        page.get_by_role("button", name=new).press("Enter")
        page.get_by_role("radio").first.click()
        page.get_by_label(label).fill("watcher")
        page.keyboard.press("Enter")
        expect(page.get_by_role("alert").filter(has_text=message)).to_contain_text("KeyError('planted')")


@pytest.mark.parametrize(("error", "is_logged"), [(KeyError("planted"), True), (NotFound("no such zone"), False)])
def test_what_the_node_refuses_is_no_error_of_the_console(error: Exception, is_logged: bool) -> None:
    record = logging.LogRecord("nicegui", logging.ERROR, "", 0, error, (), None)
    assert is_internal(record) == is_logged
