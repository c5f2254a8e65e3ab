"""The sum of the queries of several nodes, with injected clocks."""

import pytest

from tests.node.first_node import KEY, FirstNode, counted
from trunkline.impact.load.counted import NO_QUERIES, Counted
from trunkline.node.traffic import query_sum
from trunkline.node.traffic.query_sum import Reading, within_limit


def test_the_rates_of_nodes_add_up_although_they_have_counted_for_different_times() -> None:
    node = FirstNode()
    node.hear("ns2", counted(2, 20, seconds=12))
    assert (node.rates(), node.sum.read().missing, list(node.sum.overdue())) == ((3, 30), ("ns3",), ["ns3"])
    node.hear("ns3", counted(4, 40, seconds=69))
    assert (node.rates(), node.sum.read().missing, node.sum.overdue()) == ((7, 70), (), {})
    assert node.sum.read().local is node.local


def test_a_node_that_runs_alone_has_only_its_own_queries() -> None:
    node = FirstNode(listed=())
    node.hear("ns2", counted(2, 20))
    assert (node.sum.read(), node.sum.readings) == (node.local, {})


@pytest.mark.parametrize(("seconds", "missing"), [(6, ()), (20, ()), (30, ("ns2",)), (60, ("ns2",))])
def test_the_sum_stays_while_resolvers_move_from_a_dead_node_to_this_one(seconds: int, missing: tuple[str]) -> None:
    node = FirstNode(listed=("ns1", "ns2"))
    node.hear("ns2", counted(1, 10))
    node.now += seconds
    node.local = counted(1 + seconds / 60, 10 + 10 * seconds / 60)
    assert node.rates() == pytest.approx((2, 20), rel=0.05)
    assert (node.sum.read().missing, node.sum.overdue()) == (missing, {"ns2": seconds})


def test_a_restarted_node_uses_its_former_reading_until_it_has_counted_long_enough() -> None:
    node = FirstNode(local=NO_QUERIES, listed=("ns1", "ns2"))
    node.hear("ns2", counted(1, 10))
    node.hear("ns1", counted(2, 20), age=2)
    assert node.rates() == (3, 30)
    node.local = counted(5, 50, seconds=10)
    assert node.rates() == (6, 60)


def test_neither_an_older_reading_nor_one_that_comes_back_replaces_the_known_one() -> None:
    node = FirstNode(listed=("ns1", "ns2"))
    node.hear("ns2", counted(1, 10), age=1, number=7)
    node.hear("ns2", counted(9, 90), age=2, number=6)
    node.hear("ns2", counted(1, 10), age=0, number=7)
    assert (node.rates(), node.sum.silences()) == ((2, 20), {"ns2": 1})


def test_a_removed_node_leaves_the_sum() -> None:
    node = FirstNode()
    node.hear("ns2", counted(1, 10))
    node.hear("ns3", counted(1, 10))
    assert node.rates() == (3, 30)
    node.listed = "ns1", "ns2"
    assert (node.rates(), node.sum.read().missing) == ((2, 20), ())


def test_a_large_reading_keeps_the_busiest_names_and_states_the_rest(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(query_sum, "MAX_SHARED_COUNTERS", 5)
    counts = {(f"n{number}/A", KEY[1]): (number, 0) for number in (1, 4, 2, 3)}
    limited = within_limit(Reading("ns1", 1, 0.0, 2.0, Counted(60, counts, 10))).counted
    assert ([key for key, _ in limited.counts], limited.left_out) == (["n4/A", "n3/A"], 13)


def test_a_node_that_joins_is_silent_only_since_then() -> None:
    node = FirstNode(listed=("ns1", "ns2"))
    node.now += 100
    assert node.sum.silences() == {"ns2": 100}
    node.listed = ("ns1", "ns2", "ns3")
    assert node.sum.silences() == {"ns2": 100, "ns3": 0}
