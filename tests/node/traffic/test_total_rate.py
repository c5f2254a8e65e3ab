"""The query rate of a node is the mean of the last minute."""

import pytest

from trunkline.node.traffic.total_rate import TotalRate


@pytest.mark.parametrize(
    ("counts", "rate"),
    [({0: 0}, 0), ({10: 100}, 10), ({10: 600, 20: 600, 70: 603}, 0.05), ({10: 600, 20: 600, 80: 600}, 0)],
    ids=["at the start", "since the start", "few queries", "none for a minute"],
)
def test_the_rate_is_the_mean_of_the_last_minute(counts: dict[int, int], rate: float) -> None:
    total = TotalRate(0, 0)
    for at, count in counts.items():
        total.add(at, count)
    assert total.rate(at, count) == rate
