"""How long a name stays away from a server on which its page flaps."""

import pytest

from trunkline.health.observation import Observation
from trunkline.health.web.page_count import Page, PageCount, pages_to_store
from trunkline.reasons.reason import Reason

FLAPPING = Page("192.0.2.1", "pay.example.com")
STEADY = Page("192.0.2.2", "pay.example.com")
RESULTS = {ok: Observation(ok, Reason("trial_status", status=200 if ok else 502)) for ok in (True, False)}


def moves(fails_at, seconds):
    """The times at which the name leaves and returns, with a request every 5 seconds."""
    counts = {FLAPPING: PageCount(), STEADY: PageCount()}
    left = set()
    times = []
    for time in range(0, seconds, 5):
        counts[FLAPPING].add(RESULTS[not fails_at(time)], time)
        counts[STEADY].add(RESULTS[True], time)
        wanted = pages_to_store(counts, left, counts.keys())
        if wanted != left:
            times.append(time)
        left = wanted
    return times


@pytest.mark.parametrize(
    ("outages", "expected"),
    [
        ([(20, 30)], []),
        ([(20, 50)], [30, 60]),
        ([(20, 50), (55, 60)], [30, 180]),
        ([(20, 50), (100, 130), (300, 330)], [30, 60, 110, 250, 310, 570]),
        ([(20, 50), (1100, 1130)], [30, 60, 1110, 1140]),
    ],
)
def test_each_relapse_lengthens_the_wait(outages, expected):
    assert moves(lambda time: any(begins <= time < ends for begins, ends in outages), 1200) == expected


@pytest.mark.slow_cases
@pytest.mark.parametrize(("period", "most"), [(60, 3), (200, 5), (900, 9), (1000, 180)])
def test_a_day_of_flapping_causes_a_bounded_number_of_moves(period, most):
    assert 0 < len(moves(lambda time: time % period < 30, 86_400)) <= most
