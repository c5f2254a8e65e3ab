"""Previews of zones and the bar of a draft say what will happen, in both languages."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import serious
from tests.console.translated_steps import CLIENT, agree, button, in_both_languages, preview, toast
from tests.support.given import address, override, pool, records, zone
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.summary import conflict_text, planned_change
from trunkline.console.i18n import Translator
from trunkline.documents.document import Document
from trunkline.documents.field_change import FieldChange


@in_both_languages
def test_the_preview_of_a_zone_counts_changed_records_and_signatures(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    page = open_page("/zones/example.com", locale=t.language)
    button(page, t("Edit {name}", name="ns1 A")).click()
    expect(page.locator("tr.editing").get_by_label(t("Host"))).to_be_focused()  # or it could get the typed value
    page.get_by_role("textbox", name=t("Value")).fill("127.0.0.2")
    button(page, t("Save")).click()
    page.get_by_role("switch", name=t("Sign this zone")).click()
    button(page, t("Review and apply")).click()
    plan = preview(page, t)
    expect(plan.locator("strong")).to_have_text({"en": "1 changed", "zh": "修改 1 个"}[t.language])
    (before,) = console.tutorial.node.ask(CLIENT, "ns1.example.com")
    expect(plan).to_contain_text(f"ns1.example.com A {before} → 127.0.0.2")
    expect(plan).to_contain_text({"en": "All answers of example.com change", "zh": "全部应答都会变化"}[t.language])
    expect(plan).not_to_contain_text(t("No DNS answers change."))
    agree(page, t)
    expect(toast(page, t)).to_be_visible()
    assert console.tutorial.node.ask(CLIENT, "ns1.example.com") == {"127.0.0.2"}


@in_both_languages
def test_an_import_deletes_records_only_if_the_user_chooses_that(
    open_page: Open, console: TutorialConsole, t: Translator, tmp_path: Path
) -> None:
    node = console.tutorial.node
    file = tmp_path / "few.zone"
    old = [records(f"old{number}", "A", "192.0.2.1") for number in range(64)]
    with node.client() as client:
        client.put(zone("example.net", records("www", "A", "192.0.2.1"), *old))
    file.write_text("$TTL 600\n@ NS ns1\n" + "".join(f"{name} A 192.0.2.2\n" for name in ("ns1", "www", "a", "b")))
    page = open_page("/zones/example.net", locale=t.language)

    def upload() -> None:
        with page.expect_file_chooser() as chooser:
            button(page, t("Import zone file")).click()
        chooser.value.set_files(file)
        expect(page.get_by_role("radio", name=t("Add and replace"))).to_be_checked()

    upload()
    page.get_by_role("radio", name=t("Replace the zone")).click()
    button(page, t("Preview")).click()
    counts = {"en": "64 deleted, 3 added, 1 changed", "zh": "删除 64 个，新增 3 个，修改 1 个"}[t.language]
    expect(preview(page, t)).to_have_text(re.compile(f"^{t('Preview changes')}.*64 .*{counts}"))
    expect(preview(page, t).locator(".record-counts strong")).to_be_in_viewport()
    assert serious(page, "[role=dialog]") == []
    button(page, t("Back")).click()
    expect(preview(page, t)).to_have_count(0)
    expect(button(page, t("Discard"))).to_be_hidden()
    upload()
    button(page, t("Preview")).click()
    expect(preview(page, t).locator("strong")).to_have_text(re.split(", |，", counts, maxsplit=1)[1])
    agree(page, t)
    expect(toast(page, t)).to_be_visible()
    answers = [node.ask(CLIENT, f"{name}.example.net") for name in ("old63", "www", "a")]
    assert answers == [{"192.0.2.1"}, {"192.0.2.2"}, {"192.0.2.2"}]


@pytest.mark.parametrize(
    ("before", "after", "text"),
    [
        (pool("P", enabled=False), pool("P"), "Pool P: will be enabled"),
        (None, address("a"), "Address a: will be created"),
        (None, override("a", "drain"), "Address a: will be drained"),
        (pool("P"), pool("P", ["a"], policy="weight"), "Pool P: Addresses changed, Policy round_robin → weight"),
    ],
)
def test_a_draft_is_described_by_its_effect(before: Document | None, after: Document, text: str) -> None:
    assert planned_change(Translator(), before, after) == text


def test_a_conflict_is_described_with_its_author_and_both_values() -> None:
    id = DocumentId("pool", "P")
    weight = FieldChange("addresses.a.weight", 8, 7)
    assert conflict_text(Translator(), id, [weight], "bob") == (
        "bob has changed Pool P in the meantime: address a weight is now 8, and yours is 7."
    )
    assert conflict_text(Translator(), id, [], "bob") == "bob has deleted or renamed Pool P in the meantime."
