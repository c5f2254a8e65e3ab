"""Tests what the bed of several nodes judges by: it must find each broken guarantee, and nothing else."""

import itertools
import json
from pathlib import Path

import pytest

from tests.faults.cluster.agreement import different_documents
from tests.faults.cluster.counter import Counter
from tests.faults.cluster.presence import Presence
from tests.faults.cluster.revisions import RevisionWatch
from tests.faults.cluster.schedule import WEIGHTS, rounds
from tests.faults.cluster.unheard import Silence, outvoted
from tests.faults.cluster.write_order import broken_order
from tests.faults.testbed.http_api import Reply
from tests.faults.testbed.node import Node
from tests.faults.testbed.timeline import Timeline
from tests.faults.testbed.writes import Acknowledged, WriteLoad


@pytest.mark.parametrize(
    ("writes", "found"),
    [
        ([("a", 0, 1, 5), ("b", 2, 3, 6)], []),
        ([("a", 0, 3, 6), ("b", 1, 2, 5)], []),
        ([("a", 0, 1, 6), ("b", 2, 3, 5)], ["b has revision 5, and a, acknowledged before it was sent, 6"]),
        ([("a", 0, 2, 5), ("b", 1, 3, 5)], ["b and a both have revision 5"]),
    ],
    ids=["in order", "at the same time", "an old revision again", "two writes with one revision"],
)
def test_revisions_of_acknowledged_writes_are_in_order(
    writes: list[tuple[str, float, float, int]], found: list[str]
) -> None:
    assert [text for _, text in broken_order(Acknowledged(*one) for one in writes)] == found


def test_node_that_goes_back_to_an_older_revision_is_reported_and_one_that_starts_is_not(tmp_path: Path) -> None:
    reported: list[str] = []
    node = Node(tmp_path, Timeline(), name="ns1")
    watch = RevisionWatch(node, lambda: False, lambda at, text: reported.append(text))
    for revision in (4, 0, 4, 5):
        watch.note({"revision": revision, "published": revision})
    assert reported == []
    watch.note({"revision": 5, "published": 4})
    assert reported == ["ns1 went back in its published from 5 to 4"]


@pytest.mark.parametrize(
    ("silences", "restarts", "excused"),
    [
        ([Silence(2, 10, 30)], [], []),
        ([Silence(2, 10, 12), Silence(3, 20, 30)], [], []),
        ([Silence(2, 10, 30), Silence(3, 20, 30)], [], [(20, 24)]),
        ([Silence(2, 10, 30), Silence(3, 12, 30)], [], [(12, 14), (12, 16)]),
        ([Silence(2, 10, 30), Silence(3, 20, 30)], [25], [(20, 24), (25, 29), (25, 29)]),
    ],
    ids=["two of three report", "never both", "one after the other", "almost at once", "started anew meanwhile"],
)
def test_only_two_silent_locations_excuse_an_answer_and_only_while_a_report_lasts(
    silences: list[Silence], restarts: list[float], excused: list[tuple[float, float]]
) -> None:
    found = outvoted(silences, 4, restarts)
    assert sorted((one.begins, one.ends) for one in found) == excused


def test_presence_knows_which_nodes_reach_each_other() -> None:
    presence = Presence((1, 2, 3))
    presence.part = frozenset({1})
    presence.update()
    assert {(at, one.location) for at in (1, 2, 3) for one in presence.silences(at)} == {(1, 2), (1, 3), (2, 1), (3, 1)}


def test_seed_repeats_a_run_and_all_kinds_of_failures_occur() -> None:
    first, again = ([*itertools.islice(rounds(7, (1, 2, 3)), 100)] for _ in range(2))
    assert first == again
    assert {event.kind for events in first for event in events} == WEIGHTS.keys()


def test_etcd_is_filled_and_freed_while_nothing_else_fails():
    kinds_beside = set()
    for first, *others in itertools.islice(rounds(7, (1, 2, 3)), 1000):
        assert all(event.kind != "use etcd's quota" for event in others)
        if first.kind == "use etcd's quota":
            assert all(first.begins < event.begins and event.ends < first.ends for event in others)
            kinds_beside |= {event.kind for event in others}
    assert {"part network", "kill node", "fill node's disk"} <= kinds_beside


class Documents:
    """The API of a node that has these addresses."""

    def __init__(self, **endpoints: str) -> None:
        self.endpoints = endpoints

    def request(self, *_: object, **__: object) -> Reply:
        rows = [{"name": name, "endpoint": endpoint} for name, endpoint in self.endpoints.items()]
        return Reply(200, json.dumps({"addresses": rows}))


def test_node_that_lacks_a_change_or_an_acknowledged_write_is_found() -> None:
    complete = Documents(a="127.0.0.1", b="127.0.0.2")
    lacking = Documents(a="127.0.0.1", b="127.0.0.9")
    assert different_documents({"ns1": complete, "ns2": complete}) == ""
    assert different_documents({"ns1": complete, "ns2": lacking}) == "ns2 and ns1 have different documents"
    load = WriteLoad(lambda: complete, Timeline(), lambda: False)
    load.acknowledged = {"a": "127.0.0.1", "b": "127.0.0.2"}
    assert load.missing(complete) == []
    assert load.missing(lacking) == ["b"]


@pytest.mark.parametrize(
    ("acknowledged", "unknown", "present", "faults"),
    [([1, 2, 3], 1, 4, 0), ([1, 2, 2], 0, 2, 2), ([1, 2, 3], 0, 2, 1), ([1, 2, 3], 0, 4, 1)],
    ids=["right", "an increase was lost", "the counter went back", "a refused write was made"],
)
def test_counter_is_as_high_as_the_confirmed_writes(
    acknowledged: list[int], unknown: int, present: int, faults: int
) -> None:
    counter = Counter()
    counter.acknowledged = acknowledged
    counter.unknown = unknown
    assert len(counter.faults(present)) == faults
