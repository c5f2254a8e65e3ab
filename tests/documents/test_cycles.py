"""Loops of CNAME records are found exactly, and each name is looked up once."""

from collections import Counter
from collections.abc import Iterable

import hypothesis
from hypothesis import strategies as st

from trunkline.documents.validation.cycles import Cycles

NAMES = st.sampled_from("abcdefg")


def reachable(graph: dict[str, list[str]], start: str) -> list[str]:
    reached = [start]
    for name in reached:
        reached += [successor for successor in dict.fromkeys(graph.get(name, ())) if successor not in reached]
    return reached


@hypothesis.given(st.dictionaries(NAMES, st.lists(NAMES, max_size=3)))
def test_a_successor_leads_back_if_the_name_can_be_reached_from_it(graph: dict[str, list[str]]) -> None:
    cycles = Cycles(lambda name: graph.get(name, ()))
    for name, successors in graph.items():
        for successor in successors:
            assert cycles.leads_back(successor, name) == (name in reachable(graph, successor))


def test_each_name_of_a_long_chain_is_looked_up_once() -> None:
    lookups = Counter[str]()

    def successors(name: str) -> Iterable[str]:
        lookups[name] += 1
        return [str(int(name) + 1)] if int(name) < 5000 else []

    cycles = Cycles(successors)
    assert not any(cycles.leads_back(str(number + 1), str(number)) for number in range(5000))
    assert set(lookups.values()) == {1}
