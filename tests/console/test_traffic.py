"""The query rate on Home is the mean of the last minute, by the node's clock."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from trunkline.console import readers
from trunkline.console.readers import Meter
from trunkline.results.answers import Traffic


@pytest.mark.parametrize(
    ("counts", "rates"),
    [
        ({0: 0, 10: 100, 20: 100, 60: 120, 70: 160}, [None, 10, 5, 2, 1]),
        ({0: 0, 61: 100}, [None, None]),
        ({0: 1000, 10: 50, 20: 70}, [None, None, 2]),
    ],
    ids=["bursts", "long pause", "restart"],
)
def test_the_rate_is_the_mean_of_the_last_minute(
    monkeypatch: pytest.MonkeyPatch, counts: dict[int, int], rates: list[float | None]
) -> None:
    meter = Meter(Mock(traffic=Mock(side_effect=[Traffic(at, count, (), 0, {}) for at, count in counts.items()])))
    results = []
    for at in counts:
        monkeypatch.setattr(readers, "time", Mock(monotonic=Mock(return_value=at)))
        results.append(meter.read())
    assert results == rates
