"""Times as people type them."""

from datetime import UTC, datetime

import pytest
import typer

from trunkline.cli.options import read_duration, read_time

NOW = datetime(2025, 3, 31, 12, 0, 30).timestamp()


@pytest.mark.parametrize(("text", "seconds"), [("45s", 45), ("30m", 1800), ("12h", 43_200), ("90d", 7_776_000)])
def test_a_duration_has_a_unit(text: str, seconds: float) -> None:
    assert read_duration(text) == seconds


@pytest.mark.parametrize(
    ("text", "moment"),
    [
        ("5m ago", NOW - 300),
        ("2h", NOW - 7200),
        ("10:05", datetime(2025, 3, 31, 10, 5).timestamp()),
        ("12:00:30", NOW),
        ("12:01", datetime(2025, 3, 30, 12, 1).timestamp()),
        ("2025-03-30", datetime(2025, 3, 30).timestamp()),
        ("2025-03-30T10:05", datetime(2025, 3, 30, 10, 5).timestamp()),
        ("2025-03-30 10:05Z", datetime(2025, 3, 30, 10, 5, tzinfo=UTC).timestamp()),
        ("2025-03-30T10:05+08:00", datetime(2025, 3, 30, 2, 5, tzinfo=UTC).timestamp()),
    ],
)
def test_a_time_is_a_time_of_day_or_an_age_or_a_full_date(text: str, moment: float) -> None:
    assert read_time(text, NOW) == moment


@pytest.mark.parametrize("text", ["", "soon", "25:00", "10:05 ago", "0m ago", "5 minutes", "2025-13-01", "-1h"])
def test_anything_else_is_refused_with_an_example(text: str) -> None:
    with pytest.raises(typer.BadParameter, match="write "):
        read_time(text, NOW)
