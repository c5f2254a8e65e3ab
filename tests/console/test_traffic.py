"""Queries per second are the difference of two counts, by the node's clock."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from trunkline.console import readers
from trunkline.console.readers import MAX_COUNTER_AGE, Meter, Rates, rates
from trunkline.results.answers import DomainQueries, Traffic


def counts(at: float, queries: int, **domains: int) -> Traffic:
    rows = tuple(DomainQueries(name, "A", count) for name, count in domains.items())
    return Traffic(at, queries, rows, 0, {"mobile": queries})


def test_rates_are_unknown_at_first_and_after_a_long_pause(monkeypatch: pytest.MonkeyPatch) -> None:
    moments = 1000, 1010, 1010 + MAX_COUNTER_AGE
    meter = Meter(Mock(traffic=Mock(side_effect=[counts(at, int(5 * at)) for at in moments])))
    results = []
    for at in moments:
        monkeypatch.setattr(readers, "time", Mock(monotonic=Mock(return_value=at)))
        results.append(meter.read().all)
    assert results == [None, 5.0, None]


def test_a_rate_is_the_difference_of_counts_divided_by_the_time() -> None:
    traffic = rates(counts(10, 100, www=40), counts(12, 300, www=60, api=10))
    assert traffic == Rates(100.0, {("www", "A"): 10.0, ("api", "A"): 5.0}, {"mobile": 100.0})


def test_a_lower_count_means_that_the_node_was_restarted() -> None:
    assert rates(counts(10, 1000), counts(12, 50)).all == 25.0


@pytest.mark.parametrize("later", [10.0, 9.0])
def test_without_time_between_there_is_no_rate(later: float) -> None:
    assert rates(counts(10, 100), counts(later, 200)) == Rates()
