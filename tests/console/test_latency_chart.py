"""The chart of the latencies of an address's last checks."""

from __future__ import annotations

import pytest

from trunkline.console.charts import Axis
from trunkline.console.i18n import Translator
from trunkline.console.latency_chart import latencies_by_step, latency_chart
from trunkline.results.checks import Check, CheckedTask, TaskState


def checks(latency_by_time: dict[float, float | None]) -> tuple[Check, ...]:
    return tuple(Check(at, latency, TaskState.OK) for at, latency in latency_by_time.items())


@pytest.mark.parametrize(
    ("latency_by_time", "milliseconds"),
    [
        ({0: 1, 10: 2, 20: 3}, [1000, 2000, 3000]),
        ({0: 1, 20: 3}, [1000, 1000, 3000]),
        ({0: 5, 5: 1, 20: 3}, [5000, 1000, 3000]),
        ({0: 1, 10: None, 15: 2, 20: 3}, [1000, None, 3000]),
        ({10: 2}, [None, 2000, None]),
        ({}, [None, None, None]),
    ],
    ids=["one a step", "a step without a check", "two in a step", "no response", "only the middle", "no checks"],
)
def test_each_step_has_its_worst_check(
    latency_by_time: dict[float, float | None], milliseconds: list[float | None]
) -> None:
    assert latencies_by_step(checks(latency_by_time), Axis(0, 10, 3)) == milliseconds


@pytest.mark.parametrize("last_time", [0.5, 119.9, 120, 1200, 86_400])
def test_the_legend_has_the_numbers_of_each_check_however_long_the_axis_is(last_time: float) -> None:
    task = CheckedTask("a", "web", 80, "paris", checks({0: 0.002, 0.2: None, last_time: 0.004}))
    chart = latency_chart(Translator(), [task])
    assert "web:80 · paris" in chart
    assert "median 3.0 ms, maximum 4.0 ms; no response to 1 of 3 checks" in chart


def test_there_is_no_chart_before_the_first_check() -> None:
    assert latency_chart(Translator(), [CheckedTask("a", "web", None, "paris", ())]) == ""
