"""Charts of the last 24 hours."""

from __future__ import annotations

import re
from typing import Any

import pytest
from playwright.sync_api import expect

from console.conftest import Open
from console.console_server import TutorialConsole
from trunkline.console.charts import SHORTEST, Axis, Curve, Mark, line_curves, round_up, time_chart
from trunkline.console.health import uptime_strip
from trunkline.console.i18n import Translator, zone_of
from trunkline.results.series import Day, Series, SeriesKind

T = Translator("en", zone_of("UTC"))
STEPS = 288
DAY = Day(0.0, 300, ())


@pytest.mark.parametrize(
    ("value", "top"), [(0, 1), (0.03, 0.03), (0.31, 0.4), (1, 1), (7.2, 8), (522, 600), (9999, 10_000)]
)
def test_the_axis_ends_at_the_next_round_number(value: float, top: float) -> None:
    assert round_up(value) == pytest.approx(top)


@pytest.mark.parametrize(("known", "steps"), [(1, SHORTEST), (50, 50), (STEPS, STEPS)])
def test_the_axis_begins_with_the_data_but_covers_an_hour(known: int, steps: int) -> None:
    curve = Curve("", [None] * (STEPS - known) + [1.0] * known)
    assert Axis.of(DAY, [curve]) == Axis((STEPS - steps) * 300, 300, steps)


def test_lines_beyond_the_colours_are_added_up_and_unused_ones_left_out() -> None:
    series = [Series(SeriesKind.LINE_QUERIES, f"line-{number}", (10.0 - number, None)) for number in range(8)]
    curves = line_curves([*series, Series(SeriesKind.LINE_QUERIES, "unused", (0.0, None))], T)
    assert [one.title for one in curves] == [*(f"line-{number}" for number in range(5)), "3 other lines"]
    assert [*curves[-1].values] == [5.0 + 4.0 + 3.0, 0.0]


def test_a_chart_has_its_numbers_and_events_as_text() -> None:
    values = [1.0] * 10 + [5.0, 2.0]
    marks = [Mark(600.0 + index, f"event <{index}>") for index in range(7)]
    markup = time_chart(T, DAY, [Curve("<b>", values)], [*marks, Mark(-1.0, "earlier")], lambda value: f"{value:g}/s")
    shown = re.sub(r"<[^>]+>", " ", markup)
    assert "now 2/s, maximum 5/s at 00:50" in shown
    assert "&lt;b&gt;" in shown
    assert "event &lt;6&gt;" in shown
    assert "… and 2 more" in shown
    assert "earlier" not in shown
    assert markup.count("chart-mark") == 7


def test_an_event_after_the_last_step_is_shown_at_the_end() -> None:
    markup = time_chart(T, DAY, [Curve("Latency", [1.0] * 12)], [Mark(DAY.start + 12 * DAY.step + 30, "just now")], str)
    assert "just now" in markup
    assert "M12.00,0V100" in markup


@pytest.mark.parametrize(("missing", "now"), [(1, "2 ms"), (2, "–")], ids=["just begun", "missing"])
def test_a_step_without_a_value_is_not_shown_as_zero(missing: int, now: str) -> None:
    values = [2.0] * (12 - missing) + [None] * missing
    shown = time_chart(T, DAY, [Curve("Latency", values)], [], lambda value: f"{value:g} ms")
    assert f"now {now}, maximum 2 ms" in shown


@pytest.mark.parametrize(("up", "text"), [([1.0] * 4, "100 %"), ([1.0, None, 0.5], "75 %"), ([0.0], "0 %")])
def test_uptime_is_the_mean_of_the_steps_with_checks(up: list[Any], text: str) -> None:
    assert text in uptime_strip(T, DAY, up)[1]


def test_pages_show_queries_failovers_latency_and_uptime(open_page: Open, console: TutorialConsole) -> None:
    console.tutorial.servers["unicom"].kill()
    page = open_page("/domains/gtm.example.com/A")
    items = page.get_by_role("listitem")
    expect(page.get_by_text("Failed over", exact=True)).to_be_visible()
    page.get_by_role("button", name="Queries, last 24 hours").click()
    expect(items.filter(has_text="China Unicom: 127.3.3.3").first).to_be_visible()
    expect(items.filter(has_text=re.compile(r"gtm\.example\.com A\s*now [\d.]+/s"))).to_be_visible()
    console.go(page, "/")
    expect(items.filter(has_text=re.compile(r"China Telecom\s*now [\d.]+/s, max"))).to_be_visible()
    expect(items.filter(has_text="server-unicom down: refused").first).to_be_visible()
    console.go(page, "/addresses/server-unicom")
    expect(page.get_by_text(re.compile(r"Up after 9\d(\.\d+)? % of the checks"))).to_be_visible()
    expect(page.get_by_text(re.compile(r"now [\d.]+ ms, maximum"))).to_be_visible()
