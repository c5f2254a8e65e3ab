"""The settings page: tokens, locations and node settings, by keyboard and mouse."""

from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import Console, TutorialConsole, running_console
from tests.support.joining import inviting_node, run_join
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.labels.setting_labels import (
    EVENTS,
    GENERAL_SECTIONS,
    GROUPS,
    HINTS,
    LABELS,
    LOCATION_SECTIONS,
    OPTIONS,
    WITHOUT_EFFECT,
)
from trunkline.console.pages.settings import ROLE_DESCRIPTIONS, expiry_text
from trunkline.console.parts.fields import Schema
from trunkline.console.settings_form import body_of, parse_value, setting_fields, value_at
from trunkline.documents.contact_group import Event
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.errors import Unauthorized
from trunkline.results.security import TokenInfo


def api(console: TutorialConsole, token: str | None = None) -> Client:
    return Client(f"http://127.0.0.1:{console.tutorial.node.http}", token or console.token, accepts_harm=True)


def test_every_role_has_a_description() -> None:
    assert set(ROLE_DESCRIPTIONS) == set(Role)


@pytest.mark.translation
def test_the_descriptions_of_roles_are_translated() -> None:
    assert [text for text in ROLE_DESCRIPTIONS.values() if text not in CHINESE] == []


def test_every_field_of_the_settings_is_in_one_section() -> None:
    sections = (*GENERAL_SECTIONS, *LOCATION_SECTIONS)
    assert sorted([WITHOUT_EFFECT, *(path for section in sections for path in section.paths)]) == sorted(LABELS)
    assert set(HINTS) <= set(LABELS)
    assert set(setting_fields()) == set(LABELS)
    assert {choice for field in setting_fields().values() for choice in field.enum} == set(OPTIONS)
    assert set(EVENTS) == set(Event)


@pytest.mark.translation
def test_the_texts_of_the_settings_are_translated() -> None:
    texts = [
        *LABELS.values(),
        *GROUPS.values(),
        *EVENTS.values(),
        *OPTIONS.values(),
        *HINTS.values(),
        *(section.title for section in (*GENERAL_SECTIONS, *LOCATION_SECTIONS)),
    ]
    assert [text for text in texts if text not in CHINESE] == []


@pytest.mark.parametrize(
    ("kind", "default", "typed", "value"),
    [
        ("integer", 50, "", 50),
        ("integer", 50, " 7 ", 7),
        ("integer", None, "", None),
        ("integer", 50, "many", "many"),
        ("number", 10, "2.5", 2.5),
        ("number", 10, "3", 3),
        ("string", None, "", None),
        ("string", None, "trunkline", "trunkline"),
        ("array", [], " 192.0.2.0/24\n\n2001:db8::/32 ", ["192.0.2.0/24", "2001:db8::/32"]),
    ],
)
def test_input_is_converted_to_values_of_the_document(kind: str, default: Any, typed: str, value: Any) -> None:
    assert parse_value(Schema(type=kind, default=default), typed) == value


def test_an_unchanged_form_gives_the_same_document() -> None:
    written = {"name": "global", "remark": "ours", "dns": {"nsid": True, "tcp_idle": 20.0}, "alert_groups": ["ops"]}
    whole = Settings.model_validate(written).model_dump(mode="json")
    for body in (written, whole):
        values = {path: value_at(body, path, field.default) for path, field in setting_fields().items()}
        assert body_of(values, "ours") == written


@pytest.mark.parametrize(
    ("token", "text"),
    [
        (TokenInfo("a", 0.0, None, False, Role.VIEWER), "Never"),
        (TokenInfo("a", 0.0, 4e9, False, Role.VIEWER), "2096-10-02"),
        (TokenInfo("a", 0.0, 1e9, True, Role.VIEWER), "Expired 2001-09-0"),
    ],
)
def test_the_expiry_of_a_token_is_shown(token: TokenInfo, text: str) -> None:
    assert expiry_text(Translator(), token).startswith(text)


def test_a_token_created_by_keyboard_is_valid_until_it_is_revoked(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/settings?part=tokens")
    page.get_by_role("button", name="New token").focus()
    page.keyboard.press("Enter")
    expect(page.get_by_label("Name")).to_be_focused()
    page.keyboard.type("local")
    page.keyboard.press("Enter")
    expect(page.get_by_role("alert").filter(has_text="Choose a role.")).to_be_visible()
    page.get_by_role("radio", name="viewer").press("Space")
    page.get_by_label("Name").press("Enter")
    expect(page.get_by_role("alert").filter(has_text="the token local already exists")).to_be_visible()
    page.keyboard.press("Control+A")
    page.keyboard.type("watcher")
    page.keyboard.press("Enter")
    secret = page.get_by_role("textbox", name="Secret").input_value()
    with api(console, secret) as watcher:
        assert watcher.me().role == "viewer"
        page.get_by_role("button", name="I have saved it").press("Enter")
        expect(page.get_by_role("row", name="watcher")).to_contain_text("viewer")
        expect(page.get_by_role("textbox", name="Secret")).to_have_count(0)  # it gives the focus back as it goes
        page.get_by_role("button", name="Revoke watcher").press("Enter")
        expect(page.get_by_label("Type “watcher” to confirm")).to_be_focused()
        page.keyboard.type("watcher")
        revoke = page.get_by_role("alertdialog").get_by_role("button", name="Revoke")
        expect(revoke).to_be_enabled()
        revoke.press("Enter")
        expect(page.get_by_role("row", name="watcher")).to_have_count(0)
        with pytest.raises(Unauthorized):
            watcher.me()


def test_a_viewer_sees_the_tokens_but_cannot_change_them(open_page: Open) -> None:
    page = open_page("/settings?part=tokens", role="viewer")
    expect(page.get_by_role("row", name="some-viewer")).to_contain_text("in use by you")
    expect(page.get_by_role("button", name="New token")).to_have_count(0)
    expect(page.get_by_role("button", name="Revoke")).to_have_count(0)


def test_language_and_theme_are_chosen_for_the_browser(open_page: Open) -> None:
    page = open_page("/settings")
    choose(page, "Theme", "Dark")
    expect(page.locator("body.body--dark")).to_have_count(1)
    choose(page, "Language", "中文")
    expect(page.get_by_role("heading", name="设置")).to_be_visible()


def choose(page: Page, field: str, choice: str) -> None:
    """Of a field that opens a list."""
    page.get_by_role("combobox", name=field).click()
    page.get_by_role("option", name=choice).click()


def test_a_setting_is_refused_at_its_field_and_concurrent_changes_conflict(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/settings?part=general")
    other = open_page("/settings?part=general")
    for one, seconds in ((page, "20"), (other, "30")):
        one.get_by_text("DNS server", exact=True).click()
        one.get_by_label("TCP idle timeout (seconds)").fill("0")
        one.get_by_text("DNS server", exact=True).click()  # the error must unfold it again
        one.get_by_role("button", name="Preview").click()
        expect(one.get_by_role("alert").filter(has_text="1 or more")).to_be_visible()
        one.get_by_label("TCP idle timeout (seconds)").fill(seconds)
    page.get_by_role("button", name="Preview").click()
    page.get_by_label("Reason (saved in the history)").fill("slow clients")
    page.get_by_role("button", name="Apply").click()
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    other.get_by_role("button", name="Preview").click()
    expect(other.get_by_role("alert").filter(has_text="is now 20, and yours is 30")).to_be_visible()
    expect(page.get_by_label("TCP idle timeout (seconds)")).to_have_value("20")
    expect(page.locator("summary", has_text="DNS server")).to_contain_text("1 not at the default")
    with api(console) as admin:
        assert admin.history("settings", "global", limit=1)[0].why == "slow clients"
        console.go(page, "/nodes")
        choose(page, LABELS["by_line"], "Off")
        page.get_by_role("button", name="Preview").click()
        page.get_by_role("button", name="Apply").click()
        stored = eventually(lambda: admin.get("settings", "global").body, lambda body: not body["by_line"])
        assert stored["dns"]["tcp_idle"] == 20
        admin.delete("settings", "global")


def test_an_operator_adds_a_location_but_invites_no_machine(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/nodes", role="operator")
    page.get_by_role("button", name="New location").click()
    page.get_by_label("Name").fill("beijing-telecom")
    page.get_by_label("City").fill("北京")
    page.get_by_role("button", name="Preview").click()
    page.get_by_role("button", name="Apply").click()
    expect(page.get_by_role("row", name="beijing-telecom")).to_contain_text("北京")
    expect(page.get_by_role("button", name="Edit beijing-telecom")).to_be_visible()
    expect(page.get_by_role("button", name="agent")).to_have_count(0)
    with api(console) as admin:
        admin.delete("place", "beijing-telecom")


def test_an_admin_adds_an_agent_with_the_command_of_the_dialog(browser: Browser, tmp_path: Path) -> None:
    state = tmp_path / "state"
    with inviting_node(state) as node:
        eventually(node.is_ready)
        with running_console(f"http://127.0.0.1:{node.http}", state) as url, browser.new_context() as context:
            page = context.new_page()
            Console(url).open_page_as(page, "/nodes", (state / "token").read_text().strip())
            page.get_by_role("button", name="Add agent").click()
            page.get_by_label("Name").fill("beijing")
            page.get_by_label("Lines").fill("moblie")
            page.get_by_role("button", name="Invite").click()
            expect(page.get_by_role("dialog")).to_contain_text("moblie")
            page.get_by_label("Lines").fill("mobile")
            page.get_by_role("button", name="Invite").click()
            command = page.get_by_label("Command").input_value()
            assert run_join(command, tmp_path / "agent").returncode == 0
            page.get_by_role("button", name="Close").click()
            expect(page.get_by_role("row", name="beijing")).to_contain_text("Mobile")

            page.get_by_role("button", name="Add agent").click()
            page.get_by_label("Name").fill("beijing")
            page.get_by_role("button", name="Invite").click()
            expect(page.get_by_role("dialog")).to_contain_text("in use")
            page.get_by_label("Name").fill("xian")
            page.get_by_role("button", name="Invite").click()
            command = page.get_by_label("Command").input_value()
            page.get_by_role("button", name="Close").click()
            page.get_by_role("button", name="Withdraw the invitation of xian").click()
            expect(page.get_by_role("heading", name="Open invitations")).to_be_hidden()
            assert run_join(command, tmp_path / "second").returncode == 6
