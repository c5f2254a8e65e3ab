"""Every time that a document may have can be shown in every time zone."""

import time
from collections.abc import Iterator
from zoneinfo import ZoneInfo

import pytest

from trunkline.alerts.language import alert_language
from trunkline.cli.output import format_time, time_cell
from trunkline.cli.schedule import describe_schedule
from trunkline.console.i18n import Translator
from trunkline.documents.maintenance import Maintenance
from trunkline.reasons.reason import Reason


@pytest.fixture(params=["Asia/Shanghai", "America/Los_Angeles"])
def zone(request: pytest.FixtureRequest) -> Iterator[ZoneInfo]:
    """A time zone, which is this machine's too."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", request.param)
        time.tzset()
        yield ZoneInfo(request.param)
    time.tzset()


@pytest.mark.parametrize("ends", ["9999-12-31T23:59:59Z", "9999-12-31T23:59:59-12:00"])
def test_both_ends_of_the_calendar_can_be_shown(zone: ZoneInfo, ends: str) -> None:
    fields = {"name": "web", "reason": "until further notice", "starts": "0001-01-01T00:00:00+12:00", "ends": ends}
    maintenance = Maintenance.model_validate(fields)
    assert "9999-12-31" in describe_schedule(maintenance)
    for at, date in zip(maintenance.upcoming, ("1-01-01", "9999-12-31"), strict=True):
        reason = Reason("resolved_at", at=at)
        texts = format_time(at), time_cell(at), Translator("en", zone).time(at), alert_language("en", zone)(reason)
        assert all(date in shown for shown in (*texts, str(reason))), texts
