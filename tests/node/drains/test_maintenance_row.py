"""The row for upcoming maintenance in the list of problems."""

import time

import pytest

from tests.support.given import addresses, config, domain, monitor, pool, state
from trunkline.documents.maintenance import Maintenance
from trunkline.node.status.problem_list import ProblemLister, ProblemSources

LEAVES = "with the present health, that leaves no working server for a.example.com"


@pytest.mark.parametrize(
    ("planned", "down", "warning"),
    [("a", "", ""), ("b", "", ""), ("ab", "", LEAVES), ("a", "b", LEAVES), ("abc", "", f"{LEAVES} and 1 more")],
)
def test_the_row_says_which_names_lose_their_last_working_server(planned: str, down: str, warning: str) -> None:
    starts = time.time() + 3600
    documents = config(
        monitor(),
        *addresses("a", "b", "c", monitors=["web"]),
        *(pool(name.upper(), [name]) for name in "abc"),
        domain("a.example.com", ["A", "B"]),
        domain("c.example.com", ["A", "C"]),
        *(Maintenance(name=name, starts=starts, ends=starts + 60, reason="disks") for name in planned),
    )
    published = state(documents, down)
    row = ProblemLister().list(ProblemSources(published, documents, None, (), (), {})).problems[-1]
    assert (row.kind, row.summary.partition("; ")[2]) == ("maintenance", warning)
