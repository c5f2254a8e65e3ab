"""The occurrences of repeated maintenance, across changes of the clocks."""

import random
from datetime import datetime, timedelta
from itertools import islice
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from pydantic import ValidationError

from trunkline.documents.maintenance import Maintenance

HOUR = 3600


def series(starts: str, repeat: str = "daily", time_zone: str = "Europe/Berlin", **fields: Any) -> Maintenance:
    start = datetime.fromisoformat(starts)
    times = {"starts": start, "ends": start + timedelta(hours=2), "repeat": repeat, "time_zone": time_zone}
    return Maintenance.model_validate({"name": "left", "reason": "backup", **times, **fields})


@pytest.mark.parametrize(
    ("first", "repeat", "following"),
    [
        ("2030-03-30T04:00+01:00", "daily", ["2030-03-31T04:00+02:00", "2030-04-01T04:00+02:00"]),
        ("2030-03-30T02:30+01:00", "daily", ["2030-03-31T03:30+02:00", "2030-04-01T02:30+02:00"]),
        ("2030-10-26T02:30+02:00", "daily", ["2030-10-27T02:30+02:00", "2030-10-28T02:30+01:00"]),
        ("2030-10-20T05:00+02:00", "weekly", ["2030-10-27T05:00+01:00", "2030-11-03T05:00+01:00"]),
        ("2030-03-30T03:00+00:00", "daily", ["2030-03-31T04:00+02:00", "2030-04-01T04:00+02:00"]),
    ],
    ids=["summer time begins", "a skipped time", "a time that occurs twice", "weekly", "written in UTC"],
)
def test_a_series_keeps_its_time_of_day_and_its_duration(first: str, repeat: str, following: list[str]) -> None:
    planned: Maintenance | None = series(first, repeat)
    for expected in following:
        assert planned
        planned = planned.after(planned.upcoming.starts)
        assert planned
        starts = datetime.fromisoformat(expected).timestamp()
        assert planned.upcoming == (starts, starts + 2 * HOUR)


@pytest.mark.parametrize("zone", ["Europe/Berlin", "America/Santiago", "Australia/Lord_Howe", "Asia/Shanghai"])
def test_a_node_that_starts_at_any_time_finds_the_same_occurrences(zone: str) -> None:
    generator = random.Random(zone)
    first = datetime(2030, 1, 1, generator.randrange(4), 15, tzinfo=ZoneInfo(zone))
    planned = series(first.isoformat(), time_zone=zone)
    every_day = list(islice(planned.occurrences(0), 800))
    days = [datetime.fromtimestamp(occurrence.starts, ZoneInfo(zone)).toordinal() for occurrence in every_day]
    assert days == list(range(days[0], days[0] + 800))
    for _ in range(200):
        now = first.timestamp() + generator.uniform(0, 790 * 24 * HOUR)
        running_ends = [occurrence.ends for occurrence in every_day if occurrence.starts <= now < occurrence.ends]
        drain = planned.drain(None, now)
        assert ([drain.expires] if drain else []) == running_ends
        rest = planned.after(now)
        assert rest
        assert rest.upcoming == next(occurrence for occurrence in every_day if occurrence.starts > now)
        assert rest.drain(None, now) is None


def test_a_machine_without_the_time_zone_keeps_the_first_offset() -> None:
    planned = series("2030-03-30T04:00+01:00", time_zone="Mars/Olympus")
    first, second = islice(planned.occurrences(0), 2)
    assert second.starts - first.starts == 24 * HOUR


def test_a_series_ends_with_the_calendar() -> None:
    assert len(list(series("9999-12-29T04:00+01:00").occurrences(0))) == 3


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"time_zone": ""}, "needs a time zone"),
        ({"ends": "2030-01-02T04:00+01:00"}, "would never end"),
        ({"ends": "2030-01-01T04:00+01:00"}, "after"),
        ({"repeat": None}, "only for repeated maintenance"),
    ],
)
def test_an_impossible_series_is_refused(fields: dict[str, Any], message: str) -> None:
    with pytest.raises(ValidationError, match=message):
        series("2030-01-01T04:00+01:00", **fields)


def test_a_series_knows_its_drain_from_other_overrides() -> None:
    planned = series("2030-01-01T04:00+01:00")
    drain = planned.drain(None, planned.upcoming.starts)
    assert drain
    assert planned.has_started(drain)
    for other in ({"reason": "a broken disk"}, {"state": "down"}, {"expires": None}):
        assert not planned.has_started(drain.model_copy(update=other))
