"""Importing a file into the line table in the browser: preview, apply, rollback and removal."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from trunkline.client.line_table import import_file, layer_name
from trunkline.console.i18n import Translator
from trunkline.console.line_table import counts_text, created_text, step_text
from trunkline.results.line_table import TableInfo

CLIENT = "221.130.33.52"
"""A resolver of China Mobile's."""


@pytest.mark.parametrize(
    ("file", "name"),
    [("ip2region.xdb", "ip2region"), ("省份 2026.csv", "2026"), ("中国.txt", "imported"), ("asn.mmdb", "asn-file")],
)
def test_a_file_gives_its_layer_a_name(file: str, name: str) -> None:
    assert layer_name(Path(file)) == name


def test_counts_progress_and_author_of_a_table_are_readable() -> None:
    assert (counts_text(1024, 256), counts_text(0, 3), counts_text(0, 0)) == ("+1,024 −256", "−3", "–")
    assert (step_text(Translator("zh"), "reading"), step_text(Translator(), "new")) == ("正在读取文件…", "new")
    info = TableInfo("import", "root", "newer", 0.0, "1", "2", ())
    assert created_text(Translator(), info).endswith("by root: newer")
    assert created_text(Translator(), replace(info, why="")).endswith("by root")


def _choose(page: Page, file: Path) -> None:
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Import data").click()
    chooser.value.set_files(file)


def _lines_of(console: TutorialConsole, client: str) -> list[str]:
    with console.tutorial.node.client() as api:
        lines: list[str] = api.lines_of(client).lines
    return lines


def test_a_layer_is_imported_rolled_back_and_removed(open_page: Open, console: TutorialConsole, tmp_path: Path) -> None:
    file = tmp_path / "moved.txt"
    file.write_text("221.130.33.0/24\n")
    page = open_page("/lines")
    _choose(page, file)
    form = page.get_by_role("dialog", name="Import moved.txt into the line table").first
    form.get_by_label("Layer name").fill("special")
    form.get_by_role("button", name="Preview").click()
    plan = page.get_by_role("dialog", name="Import moved.txt into the line table").last
    expect(plan.get_by_role("alert")).to_contain_text("cannot be replaced")
    plan.get_by_role("button", name="Cancel").click()
    form.get_by_label("Layer name").fill("moved")
    form.get_by_label("Line", exact=True).fill("telecom")
    form.get_by_role("button", name="Preview").click()
    expect(plan).to_contain_text("moved.txt was read as cidr. Rows: 1")
    expect(plan.get_by_role("row", name=re.compile(r"^China Telecom \(telecom\)"))).to_contain_text("+256")
    expect(plan).to_contain_text("gtm.example.com")
    assert "mobile" in _lines_of(console, CLIENT)
    plan.get_by_label("Reason (saved with the table)").fill("they moved")
    plan.get_by_role("button", name="Apply").click()
    layer = page.get_by_role("table", name="Line table").or_(page.get_by_role("region", name="Line table"))
    expect(layer.get_by_role("row", name=re.compile("^moved"))).to_contain_text("moved.txt")
    expect(page.get_by_text(re.compile("^Created .* they moved$"))).to_be_visible()
    assert "telecom" in _lines_of(console, CLIENT)

    page.get_by_role("button", name="Restore the previous table").click()
    back = page.get_by_role("dialog", name="Restore the previous table")
    expect(back.get_by_role("row", name=re.compile(r"^China Telecom \(telecom\)"))).to_contain_text("−256")
    back.get_by_role("button", name="Apply").click()
    expect(layer.get_by_role("row", name=re.compile("^moved"))).to_have_count(0)
    assert "mobile" in _lines_of(console, CLIENT)

    _choose(page, file)
    form.get_by_label("Layer name").fill("typed")
    with console.tutorial.node.client() as somebody_else:
        somebody_else.json("POST", "/v1/line_table/rollback", {"why": "they did move"})
    expect(layer.get_by_role("row", name=re.compile("^moved"))).to_contain_text("moved.txt")
    expect(form.get_by_label("Layer name")).to_have_value("typed")
    form.get_by_role("button", name="Cancel").click()

    page.get_by_role("button", name="Restore the previous table").click()
    expect(back.get_by_role("button", name="Apply")).to_be_visible()
    with console.tutorial.node.client() as somebody_else:
        somebody_else.json("POST", "/v1/line_table/rollback", {"why": "they did not"})
        back.get_by_role("button", name="Apply").click()
        expect(back.get_by_role("alert")).to_contain_text("the line table has changed in the meantime")
        back.get_by_role("button", name="Cancel").click()
        expect(layer.get_by_role("row", name=re.compile("^moved"))).to_have_count(0)
        somebody_else.json("POST", "/v1/line_table/rollback", {"why": "they did"})
    expect(layer.get_by_role("row", name=re.compile("^moved"))).to_contain_text("moved.txt")

    page.get_by_role("button", name="Remove layer moved").click()
    away = page.get_by_role("dialog", name="Remove layer moved")
    expect(away).to_contain_text("Clients that change lines")
    away.get_by_role("button", name="Apply").click()
    expect(layer.get_by_role("row", name=re.compile("^moved"))).to_have_count(0)
    assert "mobile" in _lines_of(console, CLIENT)


def test_a_refused_table_is_applied_only_after_confirmation(
    open_page: Open, console: TutorialConsole, tmp_path: Path
) -> None:
    file = tmp_path / "all.txt"
    file.write_text("0.0.0.0/1\n")
    page = open_page("/lines")
    _choose(page, file)
    page.get_by_label("Line", exact=True).fill("telecom")
    page.get_by_role("button", name="Preview").click()
    plan = page.get_by_role("dialog", name="Import all.txt into the line table").last
    expect(plan.get_by_text(re.compile("^Safety check failed: ")).first).to_be_visible()
    plan.get_by_role("button", name="Apply in spite of failed checks").click()
    expect(page.get_by_role("row", name=re.compile("^all"))).to_contain_text("all.txt")
    assert "telecom" in _lines_of(console, "17.0.0.1")
    page.get_by_role("button", name="Remove layer all").click()
    page.get_by_role("button", name="Apply in spite of failed checks").or_(
        page.get_by_role("button", name="Apply")
    ).click()
    expect(page.get_by_role("row", name=re.compile("^all"))).to_have_count(0)


def test_a_viewer_has_no_buttons_to_change_the_line_table(open_page: Open) -> None:
    page = open_page("/lines", role="viewer")
    expect(page.get_by_role("button", name="Test with known resolvers")).to_be_visible()
    expect(page.get_by_role("button", name="Import data")).to_have_count(0)


def test_a_layer_that_a_test_left_is_removed_before_the_next_one(console: TutorialConsole, tmp_path: Path) -> None:
    file = tmp_path / "left.txt"
    file.write_text("221.130.33.0/24\n")
    with console.tutorial.node.client() as api:
        import_file(api, file, {"name": "left", "line": "telecom"}, lambda *progress: None)
    assert "telecom" in _lines_of(console, CLIENT)
    console.tutorial.restore()
    assert "mobile" in _lines_of(console, CLIENT)
