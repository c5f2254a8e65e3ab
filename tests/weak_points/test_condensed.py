"""Access domains with the same answers are searched as one."""

from tests.support import given
from trunkline.impact.counted import Counted, Sources
from trunkline.impact.weak_points.condensed import condensed
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState

A, B, OTHER = ((f"{label}.example.com/A", ("default",)) for label in ("a", "b", "other"))


def test_the_first_of_equal_access_domains_gets_the_queries_of_all_both_here_and_in_the_sum() -> None:
    names = [given.domain("a.example.com", "P"), given.domain("b.example.com", "P"), given.domain("other.example.com")]
    config = given.config(given.zone(), given.address("server"), given.pool("P", ["server"]), names)
    state = advance(EngineState.empty(given.carriers()), config=config).state
    here = Counted(60, {A: (1,), B: (2,)}, 0)
    summed = Counted(60, {A: (10,), B: (20,), OTHER: (40,)}, 0, Sources(here, nodes=("n1", "n2"), missing=()))

    smaller, counted = condensed(state, summed)
    assert smaller.config.access_domains.keys() == {"a.example.com/A", "other.example.com/A"}
    assert (counted.counts, counted.local.counts) == ({A: (30,), OTHER: (40,)}, {A: (3,)})
