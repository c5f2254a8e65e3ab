"""The update interval of pages depends on the idle time of the machine."""

from pathlib import Path

import pytest

from trunkline.console.pacing import CpuIdle, Pacing


def test_the_idle_share_is_that_since_the_last_reading(tmp_path: Path) -> None:
    stat = tmp_path / "stat"
    spare = CpuIdle(stat)
    for line, share in (
        ("cpu  50 10 20 10 0 5 5 0 7 0", 0.1),
        ("cpu  50 10 20 70 20 5 25 0 7 0", 0.6),
        ("cpu  50 10 20 70 20 5 25 0 7 0", 0.0),  # no time passed
    ):
        stat.write_text(f"{line}\ncpu0 1 2 3 4 5 6 7 8 9 10\n")
        assert spare.share() == share


def test_the_idle_time_of_this_machine_can_be_read() -> None:
    assert 0 <= CpuIdle().share() <= 1


@pytest.mark.parametrize(
    ("spent", "spare", "pause"),
    [
        (0.03, 1.0, 0.25),
        (0.03, 0.25, 0.4),
        (0.03, 0.05, 2.0),
        (0.003, 0.05, 0.25),  # few pages are updated as often as on an idle machine
        (0.03, 0.0, 5.0),
    ],
)
def test_updates_are_less_frequent_with_many_pages_and_a_busy_machine(spent: float, spare: float, pause: float) -> None:
    assert Pacing().pause_after(spent, spare) == pytest.approx(pause)
