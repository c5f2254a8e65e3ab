"""Rules of the objects that nodes write."""

from itertools import combinations

import pytest
from pydantic import ValidationError

from trunkline.documents.node_documents import Promotion
from trunkline.documents.role import Role
from trunkline.documents.token import Token


def test_promotions_are_ordered_by_term_then_time_then_node() -> None:
    ascending = [
        Promotion(node="c", term=1, at=30),
        Promotion(node="b", term=2, at=10),
        Promotion(node="a", term=2, at=20),
        Promotion(node="b", term=2, at=20),
    ]
    for loser, winner in combinations(ascending, 2):
        assert winner.replaces(loser)
        assert not loser.replaces(winner)
    assert ascending[0].replaces(None)
    assert not ascending[0].replaces(ascending[0])


def test_teams_cannot_limit_the_token_of_an_admin() -> None:
    with pytest.raises(ValidationError, match="team"):
        Token(name="ann", hash="0" * 64, created=0, role=Role.ADMIN, teams=("shop",))
