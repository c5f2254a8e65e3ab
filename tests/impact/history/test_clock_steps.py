"""A clock that is set changes no duration unnoticed, and makes nothing expire."""

from itertools import product

import pytest

from tests.impact.history.site import CARRIERS, START, Site, everywhere, outage
from trunkline.client.incident_report import report_of
from trunkline.node.alerting.expiry_clock import TRUSTED_AFTER
from trunkline.reasons.durations import DAY

YEAR = 366 * DAY
STEPS = pytest.mark.parametrize("step", [8 * 3600, -8 * 3600, YEAR, -YEAR])


def restart(site, step=0):
    last_ran = site.now
    site.shift_times(step)
    site.start(last_ran=last_ran)


def seconds_of_one_outage():
    site = Site()
    outage(site, everywhere(*CARRIERS), seconds=60)
    return site.incidents()[0].timelines[0].seconds


@pytest.mark.slow_cases
@STEPS
@pytest.mark.parametrize("is_wrong_at_start", [False, True])
def test_a_step_during_an_outage_leaves_its_duration_and_is_reported(step, is_wrong_at_start) -> None:
    site = Site()
    site.stop_servers(*CARRIERS)
    site.run(30)
    if is_wrong_at_start:
        restart(site, -step)
    site.set_clock(step)
    site.run(30)
    site.broken = set()
    site.run(30)
    restart(site)
    (incident,) = site.incidents()
    seconds = incident.timelines[0].seconds
    expected = seconds_of_one_outage()
    assert (seconds.low, seconds.high) == pytest.approx((expected.low, expected.high), abs=1)
    assert is_wrong_at_start or "The clock of this node was set" in str(report_of(incident))


@pytest.mark.slow_cases
@STEPS
@pytest.mark.parametrize(("go_wrong", "correct"), list(product([Site.set_clock, restart], repeat=2)))
def test_a_clock_that_is_wrong_for_a_while_changes_neither_the_past_nor_what_expires(step, go_wrong, correct) -> None:
    site = Site()
    outage(site, everywhere("mobile"))
    before = site.incidents()
    true_time = site.now
    go_wrong(site, step)
    assert site.record.expiry_time(site.now) <= true_time
    site.write(site.record.advance(None, site.config, site.now))
    correct(site, -step)
    assert site.record.expiry_time(site.now) == true_time
    assert site.incidents() == before
    assert site.record.complete_since(site.now) == START
    site.run(400)
    outage(site, everywhere(*CARRIERS))
    lines = site.availability().values()
    assert all(line.seconds.low > 50 and line.unknown_seconds < 30 for line in lines)


def test_the_time_that_a_clock_skips_is_unknown_and_is_believed_after_a_week() -> None:
    site = Site()
    site.set_clock(YEAR)
    (line,) = site.availability().values()
    assert line.unknown_seconds == YEAR
    restart(site)
    assert site.record.expiry_time(site.now + DAY) == site.now + DAY - YEAR
    assert site.record.expiry_time(site.now + TRUSTED_AFTER) == site.now + TRUSTED_AFTER


def test_what_a_node_finds_after_a_pause_may_have_happened_at_any_time_in_it() -> None:
    site = Site()
    paused = site.now
    site.now += 45
    site.write(site.record.note_pause(paused, site.now))
    outage(site, everywhere("mobile"))
    (incident,) = site.incidents()
    assert incident.began.low == paused
    assert site.availability()["mobile"].unknown_seconds == 45
