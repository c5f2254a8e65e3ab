"""How often each address comes first in an answer."""

import pytest

from tests.support import given
from trunkline.documents.document import Document
from trunkline.steering.shares import shares

BOTH = given.domain(pools=["P", "Q"])


@pytest.mark.parametrize(
    ("documents", "down", "expected"),
    [
        pytest.param(
            [BOTH, given.pool("P", "a"), given.pool("Q", ["b", {"address": "c", "weight": 4}], policy="weight")],
            "",
            {"a": 50, "b": 10, "c": 40},
            id="a pool by weight beside another",
        ),
        pytest.param([BOTH, given.pool("P", "ab"), given.pool("Q", "b")], "", {"a": 50, "b": 50}, id="nothing new"),
        pytest.param(
            [given.domain(pools=["P"], all_down="records", all_down_records=["192.0.2.99"]), given.pool("P", "a")],
            "a",
            {},
            id="records for the case that all is down",
        ),
    ],
)
def test_percentages_of_addresses(documents: list[Document], down: str, expected: dict[str, int]) -> None:
    choice = given.choice(
        given.config(given.monitor(), given.addresses(*"abc", monitors=["web"]), documents), down=down
    )
    assert choice
    assert {share.address: round(100 * share.part) for share in shares(choice)} == expected
