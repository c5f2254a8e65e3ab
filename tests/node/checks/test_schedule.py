"""When checks start: each task on its own schedule, spread over time, and missed checks are not repeated."""

from hypothesis import given
from hypothesis import strategies as st

from trunkline.checks.check_queue import Tick, phase
from trunkline.documents.failover_time import JITTER
from trunkline.health.observation import Task

FRACTION = st.floats(0, 1)


@given(st.lists(FRACTION, min_size=2, max_size=50), st.floats(1, 3600))
def test_checks_keep_their_schedule_and_start_at_most_a_tenth_of_an_interval_late(
    chances: list[float], interval: float
) -> None:
    tick = Tick(0.0, 0.0)
    for number, chance in enumerate(chances, start=1):
        tick = tick.next(interval, interval, tick.begins, chance)
        late = tick.begins - number * interval
        assert -1e-6 * interval <= late <= (JITTER + 1e-6) * interval


def test_start_within_the_jitter_is_random() -> None:
    begun = [Tick(100.0, 100.0).next(10.0, 10.0, 101.0, chance).begins for chance in (0.0, 0.5, 1.0)]
    assert begun == [110.0, 110.5, 110.98]


def test_check_as_long_as_its_interval_does_not_shift_the_schedule() -> None:
    assert Tick(100.0, 101.0).next(10.0, 10.0, 111.0, 0.0).due == 110.0


def test_checks_missed_while_the_process_was_paused_are_skipped() -> None:
    assert Tick(100.0, 100.0).next(10.0, 10.0, 500.0, 0.0).due == 500.0


def test_tasks_are_spread_evenly_and_differently_at_each_location() -> None:
    tasks = [Task(f"server-{number}", "web", 80) for number in range(2000)]
    first_phases, second_phases = ([phase(task, location) for task in tasks] for location in ("here", "beijing"))
    counts = [sum(tenth <= 10 * at < tenth + 1 for at in first_phases) for tenth in range(10)]
    assert min(counts) > 130
    assert max(counts) < 270
    assert (
        sum(abs(first_phase - other) < 0.01 for first_phase, other in zip(first_phases, second_phases, strict=True))
        < 100
    )
