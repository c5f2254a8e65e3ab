"""A server that only China Mobile's location does not reach: on every page that shows health, in both languages."""

import json
import re

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.steps import CANVAS, card, enter
from tests.console.translated_steps import in_english
from tests.support import given
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator
from trunkline.console.parts.search_words import search_filter
from trunkline.console.series_panels import failures
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.results.logs import LoggedStatus
from trunkline.results.status import AddressStatus

CARRIERS = ("mobile", "telecom", "unicom")


@pytest.fixture
def cut(console):
    """Three locations report on the server of Mobile."""
    with console.tutorial.node.client() as client:
        client.apply(
            [
                Settings(by_line=True),
                *(Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS),
                given.monitor("far", port=80, interval=600, places=CARRIERS),
                given.address("server-mobile", "127.1.1.1", monitors=["far"]),
            ]
        )
        task = {"address": "server-mobile", "endpoint": "127.1.1.1", "monitor": "far", "port": 80}
        for place in ("telecom", "unicom", "mobile"):
            state, reason = ("alert", "no_answer") if place == "mobile" else ("ok", "connected")
            result = {"state": state, "reason": {"code": reason, "seconds": 1, "milliseconds": 5}}
            client.report(place, [{**task, **result, "ago": 0, "lasts": 1800}])
        yield client


@pytest.mark.parametrize(
    ("locale", "mobile", "sentence"),
    [
        in_english(
            "en-US", "China Mobile", "up for China Telecom, China Unicom; down for China Mobile: 1 of 1 location"
        ),
        ("zh-CN", "中国移动", "对中国电信、中国联通正常；对中国移动异常：1 个探测点中有 1 个失败"),
    ],
)
def test_pages_say_for_whom_it_is_down(cut, open_page, locale, mobile, sentence):
    t = Translator(locale[:2])
    page = open_page("/", locale=locale)
    problem = page.locator(".problem-list > li").filter(has_text=sentence)
    expect(problem).to_have_count(1)
    expect(problem).to_contain_text([t("Failed over")])
    expect(problem.locator(".problem-summary")).to_contain_text([mobile])
    problem.locator("summary").click()
    expect(problem.get_by_role("row").filter(has=page.locator("td.state-down"))).to_contain_text([mobile])

    page.goto("/addresses/server-mobile")
    rows = page.locator(".by-line tbody tr")
    expect(rows).to_have_count(4)
    expect(rows.filter(has_text=mobile).locator(".chip")).to_contain_text(t("Down"))
    expect(page.locator(".periods .chip").first).to_contain_text(t("Partly down"))
    assert findings_in_both_themes(page) == []
    assert [row.name for row in cut.statuses(AddressStatus, **search_filter(t("Partly down")))] == ["server-mobile"]
    newest = cut.log(LoggedStatus, kind="address", key="server-mobile", limit=1)
    assert t("Partly down").lower() in failures(newest, t)[0].text

    page.goto("/weak-points?view=simulate&cut_address=server-mobile&cut_line=unicom")
    expect(page.locator(".effects")).to_contain_text(f"{t('Down for some lines')}{t(': ')}server-mobile ({mobile}, ")


def test_the_canvas_shows_which_line_failed_over_in_a_sequence(cut, open_page):
    cut.patch("access_domain", "gtm.example.com/A", {"policy": "sequence", "pools": ["Mobile", "Telecom"]})
    page = open_page(CANVAS)
    mobile = card(page, "Lines", "China Mobile")
    expect(mobile).to_contain_text(re.compile("Failed over.*127.2.2.2"))
    expect(card(page, "Lines", "China Telecom")).to_contain_text(re.compile("Normal.*127.1.1.1"))
    cut.patch("access_domain", "gtm.example.com/A", {"pools": ["Mobile"]})
    expect(mobile).to_contain_text(re.compile("All down.*127.1.1.1"))


def test_the_form_of_a_location_keeps_and_changes_its_lines(cut, open_page):
    page = open_page("/nodes")
    row = page.get_by_role("row").filter(has_text="On the lines: China Mobile")
    expect(row).to_contain_text("127.0.0.1")
    heard = row.locator("time").get_attribute("data-at")
    task = {"address": "server-mobile", "endpoint": "127.1.1.1", "monitor": "far", "port": 80}
    unchanged = {**task, "state": "alert", "reason": {"code": "no_answer", "seconds": 1}, "ago": 0, "lasts": 1800}
    eventually(lambda: cut.report("mobile", [unchanged]) and row.locator("time").get_attribute("data-at") != heard)
    row.get_by_role("button", name="Edit").click()
    expect(page.get_by_label("Lines", exact=True)).to_have_value("mobile")
    page.get_by_label("Lines", exact=True).fill("中国移动，edu")
    page.get_by_role("dialog").get_by_role("button", name="Preview").click()
    page.get_by_role("dialog").last.get_by_role("button", name="Apply").click()
    expect(page.get_by_text("On the lines: China Mobile › ")).to_be_visible()
    assert cut.get("place", "mobile").body["lines"] == ["mobile", "edu"]


def test_commands_api_and_metrics_say_the_same(cut, console):
    node = console.tutorial.node
    eventually(lambda: cut.statuses(AddressStatus, contains="server-mobile")[0].lines)
    shown = " ".join(node.run("show", "address", "server-mobile").stdout.split())
    assert "for mobile unavailable down 1 of 1 location" in shown
    assert "for telecom available up" in shown
    simulated = json.loads(node.run("simulate", "--cut", "server-mobile:telecom", "--json").stdout)
    assert simulated["down_for"] == {"server-mobile": ["mobile", "telecom", "default"]}
    metrics = cut.request("GET", "/metrics").text
    assert 'trunkline_address_up_for_line{address="server-mobile",line="mobile"} 0.0' in metrics
    assert 'trunkline_address_up_for_line{address="server-mobile",line="telecom"} 1.0' in metrics


def test_a_simulation_that_is_refused_shows_no_earlier_result(cut, open_page):
    cut.apply([given.address("spare", "127.4.4.4")])
    page = open_page("/weak-points?view=simulate&cut_address=server-mobile")
    expect(page.get_by_text("Choose both an address and a line")).to_be_visible()
    lines = page.get_by_role("combobox", name="Lines that lose them")
    enter(lines, "unicom")
    expect(page.locator(".effects")).to_be_visible()
    enter(lines, "edu")
    expect(page.locator(".effects")).to_contain_text("no location on the line checks it: server-mobile")
    enter(page.get_by_role("combobox", name="Failed addresses"), "spare")
    expect(page.locator(".effects")).to_contain_text("unnoticed: spare")
    cut.delete("address", "spare")
    expect(page.get_by_role("alert").filter(has_text="no address spare")).to_be_visible()
    expect(page.locator(".effects")).to_be_hidden()
