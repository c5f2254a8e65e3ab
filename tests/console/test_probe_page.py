"""The probe: the answer of every line over the DNS port, and changed answers."""

import re
from dataclasses import replace
from typing import Any

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from trunkline.console.diagnostics.regions import MAINLAND, MAP_ROWS, PROVINCES, answer_text, region_layout
from trunkline.console.i18n import Translator
from trunkline.console.pages.probe import ProbeRun, same_answers
from trunkline.lines.catalogue import catalogue
from trunkline.reasons.reason import text
from trunkline.results.diagnostics import ProbeRow
from trunkline.results.line_table import CatalogueLine

ROW = ProbeRow("mobile", "", "192.0.2.1", "NOERROR", ("127.1.1.1",), 60, None, "", text("the only one"), 1.0)


def row(page: Page, line: str) -> Locator:
    return page.get_by_role("row", name=re.compile(line))


def test_a_probe_queries_every_line_and_marks_changed_answers(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/probe?name=gtm.example.com")
    for line, answer in (("China Mobile", "127.1.1.1"), ("China Telecom", "127.2.2.2"), ("China Unicom", "127.3.3.3")):
        expect(row(page, line)).to_contain_text(answer)
    expect(row(page, "Default")).to_contain_text("Default line → Global → server-mobile")
    console.tutorial.servers["unicom"].pause()
    expect(row(page, "China Unicom")).to_contain_text("was 127.3.3.3")
    expect(row(page, "China Unicom")).to_contain_text("127.1.1.1")
    expect(row(page, "China Mobile")).not_to_contain_text("was")
    expect(page.get_by_role("status").filter(has_text="lines queried")).to_contain_text("1 answers changed")


def test_a_line_is_found_by_its_name_and_a_grid_shows_the_provinces(open_page: Open) -> None:
    page = open_page("/probe")
    page.get_by_label("Find a line").fill("unicom")
    expect(row(page, "China Unicom")).to_be_visible()
    expect(row(page, "China Mobile")).to_have_count(0)
    page.get_by_role("tab", name="By region").click()
    grid = page.get_by_role("table", name="Mainland China: provinces and carriers")
    expect(grid.get_by_role("row", name=re.compile("^Guangdong"))).to_be_visible()
    page.reload()  # its address says which view it is
    expect(grid.get_by_role("row", name=re.compile("^Guangdong"))).to_be_visible()


def test_the_map_has_every_province_once() -> None:
    provinces = {code.removeprefix(MAINLAND) for code in catalogue() if code.startswith(MAINLAND)}
    areas = {line.code.removeprefix(MAINLAND) for line in catalogue().values() if line.parent == "internal"}
    assert sorted(PROVINCES.values()) == sorted(provinces - areas)
    assert sorted(" ".join(MAP_ROWS).replace("--", "").split()) == sorted(PROVINCES)


@pytest.mark.parametrize(
    ("answer", "rcode", "shown"),
    [
        (("127.2.2.2", "127.1.1.1"), "NOERROR", "127.1.1.1, 127.2.2.2"),
        ((), "NOERROR", ""),
        ((), "SERVFAIL", "SERVFAIL"),
    ],
)
def test_an_answer_is_sorted_or_shows_its_response_code(answer: tuple[str, ...], rcode: str, shown: str) -> None:
    assert answer_text(replace(ROW, answer=answer, rcode=rcode)) == shown


@pytest.mark.parametrize(
    ("now", "revision", "was"),
    [
        ({}, 1, None),
        ({"answer": ("127.2.2.2",), "reason": text("the next")}, 1, "127.1.1.1"),
        ({"answer": ("127.2.2.2",)}, 2, "127.1.1.1"),
        ({"answer": ("127.2.2.2",)}, 1, None),
        ({"answer": (), "rcode": "SERVFAIL"}, 1, "127.1.1.1"),
    ],
    ids=["the same", "for another reason", "by other documents", "only the next of a rotation", "no answer"],
)
def test_only_answers_changed_by_health_or_documents_are_marked(
    now: dict[str, Any], revision: int, was: str | None
) -> None:
    assert ProbeRun({"mobile": ROW}, 1, 0.0).previous_answer(replace(ROW, **now), revision) == was


def test_lines_share_a_row_if_answer_reason_and_change_are_the_same() -> None:
    rows = [
        replace(ROW, line="a"),
        replace(ROW, line="b", ttl=30),
        replace(ROW, line="c", answer=()),
        replace(ROW, line="d"),
        replace(ROW, line="e", reason=text("x")),
        replace(ROW, line="f"),
    ]
    groups = same_answers(rows, {"f": "127.2.2.2"})
    assert [[row.line for row in group] for group in groups] == [["a", "d"], ["b"], ["c"], ["e"], ["f"]]


def test_the_grid_has_only_carriers_and_provinces_with_clients() -> None:
    def line(code: str, parent: str, category: str = "isp") -> CatalogueLine:
        return CatalogueLine(code, code.title(), code, parent, category)

    lines = [
        line("telecom", "default"),
        line("cstnet", "default"),
        line("cn_region_south", "internal", "region"),
        line("cn_region_guangdong", "cn_region_south", "region"),
        line("cn_telecom_guangdong", "telecom"),
        line("cn_unicom_guangdong", "unicom"),
        line("aws", "default", "cloud"),
    ]
    known = {"cn_telecom_guangdong", "cstnet", "aws"}
    layout = region_layout(Translator(lines={line.code: line for line in lines}), known)
    assert layout.carriers == ("telecom",)
    assert layout.areas == {"Cn_Region_South": {"Cn_Region_Guangdong": ("cn_telecom_guangdong",)}}
    assert layout.groups == {"Other carriers": ("cstnet",), "Clouds": ("aws",)}
