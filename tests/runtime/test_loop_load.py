"""The usual load of the event loop."""

import pytest

from trunkline.runtime.loop_load import KEPT_PERIODS, LoopLoad, ThreadTimes, thread_times

CASES = {
    "a process that has just started": ([(1, 0)] * (KEPT_PERIODS - 1), 0),
    "steady work": ([(0.6, 0)] * KEPT_PERIODS, 0.6),
    "a large write": ([(0.1, 0)] * 5 + [(1, 0)] * 10, 0.1),
    "an overload that is over": ([(1, 0)] * 100 + [(0.2, 0)] * 5, 0.2),
    "much work on a shared core": ([(0.4, 0.3)] * KEPT_PERIODS, 0.7),
    "little work on a crowded machine": ([(0.05, 0.9)] * KEPT_PERIODS, 0.1),
}


@pytest.mark.parametrize(("periods", "expected"), CASES.values(), ids=CASES)
def test_only_lasting_work_is_load(periods, expected):
    load = LoopLoad()
    times = thread_times()
    load.note(times)
    for worked, waited in periods:
        times = ThreadTimes(times.at + 1, times.worked + worked, times.waited + waited)
        load.note(times)
    assert load.usual == expected
