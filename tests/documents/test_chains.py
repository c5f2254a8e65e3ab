"""Where chains of CNAME records end. Each name is looked up once."""

from collections import Counter

import hypothesis
import pytest
from hypothesis import strategies as st

from trunkline.documents.zones.chains import MAX_NAMED, Chains, Step
from trunkline.reasons.reason import Reason

NAMES = "abcdefg"
MISSING = Reason("cname_to_missing_name", name="gone.example.com", zone="example.com")
STEPS = st.none() | st.just(MISSING) | st.sets(st.sampled_from(NAMES), min_size=1, max_size=2)
LENGTH = 3000


@hypothesis.given(st.fixed_dictionaries(dict.fromkeys(NAMES, STEPS)), st.permutations(NAMES))
def test_a_name_has_no_address_if_none_can_be_reached(graph: dict[str, Step], order: list[str]) -> None:
    chains = Chains(graph.__getitem__)
    for start in order:
        reached = [start]
        for name in reached:
            step = graph[name]
            if isinstance(step, set):
                reached += step - set(reached)
        reason = chains.why_no_address(start)
        assert (reason is None) == any(graph[name] is None for name in reached)
        if reason and not any(graph[name] == MISSING for name in reached):
            assert reason.code == "cname_loop"


@pytest.mark.slow_cases
@pytest.mark.parametrize("last", [None, MISSING, {"0"}], ids=["address", "missing name", "loop"])
@pytest.mark.parametrize("direction", [1, -1])
def test_each_name_of_a_long_chain_is_looked_up_once(last: Step, direction: int) -> None:
    lookups = Counter[str]()

    def step(name: str) -> Step:
        lookups[name] += 1
        return {str(int(name) + 1)} if int(name) < LENGTH else last

    chains = Chains(step)
    reasons = [chains.why_no_address(str(number)) for number in range(LENGTH)[::direction]]
    assert set(lookups.values()) == {1}
    if isinstance(last, set):
        assert all(len(str(reason).split(", ")) <= MAX_NAMED + 1 for reason in reasons)
    else:
        assert set(reasons) == {last}


def test_a_name_that_leads_into_a_known_loop_gets_the_reason_of_that_loop() -> None:
    graph: dict[str, Step] = {"start": {"a", "b"}, "a": {"a"}, "b": {"a"}}
    chains = Chains(graph.__getitem__)
    assert chains.why_no_address("start") == chains.why_no_address("b") == Reason("cname_loop", name="a", through=None)
