"""Charts over time."""

import re
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW, PHONE
from tests.console.translated_steps import in_english
from trunkline.console.charts import Curve, Mark, round_up, time_chart
from trunkline.console.i18n import Translator, zone_of
from trunkline.console.series_panels import checks_of, failures, first_range, line_curves, name_curves, uptime_strip
from trunkline.reasons.reason import Reason
from trunkline.reasons.titles import TitleTable
from trunkline.results.logs import LoggedStatus
from trunkline.results.series import Day, Series, SeriesKind

T = Translator("en", zone_of("UTC"))
STEPS = 288
DAY = Day(0.0, 300, ())


@pytest.mark.parametrize(
    ("value", "top"), [(0, 1), (0.03, 0.03), (0.31, 0.4), (1, 1), (7.2, 8), (522, 600), (9999, 10_000)]
)
def test_the_axis_ends_at_the_next_round_number(value: float, top: float) -> None:
    assert round_up(value) == pytest.approx(top)


def test_the_axis_covers_the_whole_range_on_a_young_node() -> None:
    chart = time_chart(T, DAY, [Curve("", [None] * (STEPS - 1) + [1.0])], [], str)
    assert re.findall(r"<span>(\d\d):00</span>", chart) == ["00", "06", "12", "18", "00"]


@pytest.mark.parametrize(("steps_with_data", "shown"), [(0, "1h"), (1, "1h"), (12, "1h"), (13, "24h"), (STEPS, "24h")])
def test_a_chart_opens_with_one_hour_if_that_holds_all_data(steps_with_data: int, shown: str) -> None:
    values = (None,) * (STEPS - steps_with_data) + (0.0,) * steps_with_data
    assert first_range(Day(0.0, 300, (Series(SeriesKind.LINE_QUERIES, "mobile", values),))) == shown


@pytest.mark.parametrize(
    ("states", "marked"),
    [
        ("up down partly partly up", [1]),
        ("up partly partly down up", [1, 3]),
        ("down up partly up", [0, 2]),
        ("down partly down", [0, 2]),
    ],
)
def test_failures_are_marked_but_not_the_steps_of_a_recovery(states: str, marked: list[int]) -> None:
    def entry(at: int, state: str) -> LoggedStatus:
        health = {"up": "ok", "partly": "ok_alert", "down": "exceptional"}[state]
        reason = Reason("up_for", lines=("mobile",)) if state == "partly" else Reason("text", text=state)
        status = {"health": health, "available": state != "down", "enabled": True, "because": "", "reason": reason}
        return LoggedStatus(number=at, at=60 * at, kind="address", key="a", **status)

    log = [entry(at, state) for at, state in enumerate(states.split())]
    assert [mark.at / 60 for mark in failures(log[::-1], T)] == marked


def test_the_addresses_of_a_machine_that_fail_together_share_a_mark() -> None:
    titles = TitleTable({"a": "hk-1 (a)", "b": "hk-1 (b)"}, {"a": "hk-1", "b": "hk-1"})
    down = {"health": "exceptional", "available": False, "enabled": True, "because": ""}
    log = [
        LoggedStatus(number=at, at=at, kind="address", key=key, reason=Reason("text", text="refused"), **down)
        for at, key in ((3, "b"), (2, "c"), (1, "a"))
    ]
    marks = failures(log, Translator(titles=lambda: titles))
    assert [(mark.at, mark.text) for mark in marks] == [(1, "hk-1 (2 addresses) down: refused"), (2, "c down: refused")]


def test_a_server_has_one_percentage_for_all_its_addresses() -> None:
    uptimes = {"a": (1.0, 1.0, 1.0), "b": (None, 1.0, 0.0)}
    day = Day(0.0, 3600, tuple(Series(SeriesKind.ADDRESS_UPTIME, key, values) for key, values in uptimes.items()))
    assert re.findall(r"[\d.]+ %", checks_of(T, day)) == ["83.33 %"]


def test_lines_beyond_the_colours_are_added_up_and_unused_ones_left_out() -> None:
    series = [Series(SeriesKind.LINE_QUERIES, f"line-{number}", (10.0 - number, None)) for number in range(8)]
    curves = line_curves([*series, Series(SeriesKind.LINE_QUERIES, "unused", (0.0, None))], T)
    assert [curve.title for curve in curves] == [*(f"line-{number}" for number in range(5)), "3 other lines"]
    assert [*curves[-1].values] == [5.0 + 4.0 + 3.0, None]


def test_a_line_has_the_same_colour_whatever_its_rank() -> None:
    series = [
        Series(SeriesKind.LINE_QUERIES, line, (1.0,)) for line in ("mobile", "telecom", "cn_mobile_beijing", "us")
    ]
    colors = {curve.title: curve.color for curve in line_curves(series, T)}
    assert {curve.title: curve.color for curve in line_curves(series[:0:-1], T)}.items() < colors.items()
    assert len({*colors.values()}) == 4


def test_queries_of_a_name_whose_line_was_not_recorded_are_shown_too() -> None:
    mobile = Series(SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, "www/A/mobile", (None, None, 6.0, 9.9))
    total = Series(SeriesKind.ACCESS_DOMAIN_QUERIES, "www/A", (None, 10.0, 10.0, 10.0))
    assert [(curve.title, [*curve.values]) for curve in name_curves([mobile, total], T)] == [
        ("mobile", [None, None, 6.0, 9.9]),
        ("Line not recorded", [None, 10.0, 4.0, 0.0]),
    ]


def test_a_chart_has_its_numbers_and_events_as_text() -> None:
    values = [1.0] * 10 + [5.0, 2.0]
    marks = [Mark(600.0 + index, f"event <{index}>") for index in range(7)]
    markup = time_chart(T, DAY, [Curve("<b>", values)], [*marks, Mark(-1.0, "earlier")], lambda value: f"{value:g}/s")
    shown = re.sub(r"<[^>]+>", " ", markup)
    assert "average 1.41667/s, maximum 5/s at 00:50–00:55" in shown
    assert "&lt;b&gt;" in shown
    assert "event &lt;6&gt;" in shown
    assert "… and 2 more" in shown
    assert "earlier" not in shown
    assert markup.count("chart-mark") == 7


def test_an_event_after_the_last_step_is_shown_at_the_end() -> None:
    markup = time_chart(T, DAY, [Curve("Latency", [1.0] * 12)], [Mark(DAY.start + 12 * DAY.step + 30, "just now")], str)
    assert "just now" in markup
    assert "M12.00,0V100" in markup


def test_a_step_without_a_value_does_not_count_as_zero() -> None:
    shown = time_chart(T, DAY, [Curve("Latency", [1.0, 3.0, None])], [], lambda value: f"{value:g} ms")
    assert "average 2 ms, maximum 3 ms" in shown


@pytest.mark.parametrize(
    ("up", "text"),
    [
        ([1.0] * 13, "100 %"),
        ([1.0, None, 0.5] * 7, "75.00 %"),
        ([0.0] * 13, "0.00 %"),
        ([1.0] * 359 + [0.99], "99.99 %"),
    ],
)
def test_uptime_is_the_mean_of_the_steps_with_checks(up: list[Any], text: str) -> None:
    assert text in uptime_strip(T, up, 300)[1]


def test_there_is_no_percentage_in_the_first_hour_of_checks() -> None:
    assert "%" not in "".join(uptime_strip(T, [None] * 276 + [0.1] * 12, 300))


def test_pages_show_queries_failovers_latency_and_uptime(open_page: Open, console: TutorialConsole) -> None:
    console.tutorial.servers["unicom"].kill()
    page = open_page("/domains/gtm.example.com/A")
    items = page.get_by_role("listitem")
    expect(page.get_by_text("Failed over", exact=True).first).to_be_visible()
    page.get_by_role("button", name="Queries by line").click()
    expect(items.filter(has_text="China Unicom: 127.3.3.3").first).to_be_visible()
    expect(items.filter(has_text=re.compile(r"China Mobile\s*average [\d.]+/s"))).to_be_visible()
    console.go(page, "/")
    expect(items.filter(has_text=re.compile(r"China Telecom\s*average [\d.]+/s, max"))).to_be_visible()
    expect(items.filter(has_text="server-unicom down: refused").first).to_be_visible()
    console.go(page, "/addresses/server-unicom")
    expect(page.get_by_text(re.compile(r"Uptime 9\d(\.\d+)? %"))).to_be_visible()
    expect(page.get_by_text(re.compile(r"average [\d.]+ ms, maximum"))).to_be_visible()


@pytest.mark.parametrize(
    ("options", "week", "line"),
    [
        in_english(
            {"locale": "en-US", "timezone_id": "America/New_York", "color_scheme": "dark"}, "7 d", "China Telecom"
        ),
        ({"locale": "zh-CN", "timezone_id": "Asia/Kathmandu", "viewport": PHONE}, "7 天", "中国电信"),
    ],
    ids=["en", "zh"],
)
def test_a_range_shows_the_values_under_the_pointer_in_the_time_of_the_browser(
    open_page: Open, console: TutorialConsole, options: dict[str, Any], week: str, line: str
) -> None:
    page = open_page("/zones", **options)  # the first page of a browser, usually the login, reports its time zone
    page.wait_for_function("document.cookie.includes('zone=')")
    console.go(page, "/")
    page.get_by_role("button", name=week).click()
    expect(page.get_by_role("button", name=week)).to_have_attribute("aria-pressed", "true")
    expect(page.locator(".chart-times")).to_contain_text(re.compile(r"\d\d-\d\d "))
    t = Translator(options["locale"][:2])
    legend = t("average {average}, maximum {largest} at {when}", average=".+", largest=".+", when=".+")
    expect(page.get_by_role("listitem").filter(has_text=re.compile(f"{line}.*{legend}"))).to_be_visible()
    with console.tutorial.node.client() as client:
        day = client.series(["line_queries"], ["telecom"], within="7d")
    known = [(index, value) for index, value in enumerate(day.series[0].values) if value is not None]
    plot = page.locator(".chart-plot")
    expect(plot).to_have_attribute("data-steps", str(len(day.series[0].values)))  # all seven days, with data or not
    step_width = plot.evaluate("plot => plot.getBoundingClientRect().width / plot.dataset.steps")
    plot.hover(position={"x": (known[0][0] + 0.5) * step_width, "y": 50})
    for index, value in known[:2]:
        start = datetime.fromtimestamp(day.start + index * 3600, ZoneInfo(options["timezone_id"]))
        expect(page.locator(".chart-values")).to_be_visible()
        expect(page.locator(".chart-values")).to_contain_text(
            re.compile(f"^{start:%m-%d %H:%M} .*{line}{value:.0f}\\D")
        )
        page.locator(".chart").press("ArrowRight")
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
    assert findings_in_both_themes(page) == []
