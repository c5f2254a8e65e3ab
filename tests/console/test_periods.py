"""The months that the console offers, and its CSV files."""

import csv
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from trunkline.console.incidents.periods import csv_file, last_months


def test_months_begin_at_midnight_in_the_users_time_zone() -> None:
    def at(text: str) -> float:
        return datetime.fromisoformat(text).timestamp()

    assert last_months(at("2026-12-31T23:30Z"), ZoneInfo("Asia/Shanghai")) == {
        "2027-01": (at("2027-01-01T00:00+08:00"), None),
        "2026-12": (at("2026-12-01T00:00+08:00"), at("2027-01-01T00:00+08:00")),
        "2026-11": (at("2026-11-01T00:00+08:00"), at("2026-12-01T00:00+08:00")),
    }


@pytest.mark.parametrize("text", ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", "＝1"])
def test_a_text_that_begins_like_a_formula_stays_text(text: str) -> None:
    content = csv_file([[text, '移动, "a"', 99.5]])
    assert content.startswith(b"\xef\xbb\xbf")
    (row,) = csv.reader([content.decode("utf-8-sig")], quoting=csv.QUOTE_NONNUMERIC)
    assert row == [f"'{text}", '移动, "a"', 99.5]
