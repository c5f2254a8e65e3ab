"""The last promotion decides who is the primary, whatever the start options say."""

import pytest

from trunkline.documents.node_documents import Promotion
from trunkline.replication.roles import Position, position_of
from trunkline.results.nodes import NodeRole

OLD = "https://ns1.example.com"
NEW = "https://ns2.example.com"
PRIMARY = Position(NodeRole.PRIMARY)


def promotion(node: str, url: str = "", term: int = 1, at: float = 1.0) -> Promotion:
    return Promotion(node=node, url=url, term=term, at=at)


def follows(url: str) -> Position:
    return Position(NodeRole.REPLICA, url)


@pytest.mark.parametrize(
    ("node", "follow", "last", "expected"),
    [
        ("ns1", "", None, PRIMARY),
        ("ns2", OLD, None, follows(OLD)),
        ("ns2", OLD, promotion("ns2", NEW), PRIMARY),
        ("ns1", "", promotion("ns2", NEW), follows(NEW)),
        ("ns3", OLD, promotion("ns2", NEW), follows(NEW)),
        ("ns1", "", promotion("ns2"), follows("")),
        ("ns1", NEW, promotion("ns2"), follows(NEW)),
        ("ns2", OLD, promotion("ns1"), follows(OLD)),
    ],
    ids=[
        "alone",
        "a replica",
        "promoted, restarted with the same options",
        "the old primary",
        "another replica",
        "the old primary does not know where the new one is",
        "the old primary was restarted with the new URL",
        "switched back",
    ],
)
def test_role(node: str, follow: str, last: Promotion | None, expected: Position) -> None:
    assert position_of(node, follow, last) == expected


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (promotion("ns1"), None),
        (promotion("ns1", term=2, at=1), promotion("ns2", term=1, at=9)),
        (promotion("ns1", at=2), promotion("ns2", at=1)),
        (promotion("ns2"), promotion("ns1")),
    ],
    ids=["first", "higher term", "later, of two nodes promoted apart", "at the same moment"],
)
def test_two_nodes_agree_on_which_promotion_counts(one: Promotion, other: Promotion | None) -> None:
    assert one.replaces(other)
    assert not one.replaces(one)
    assert other is None or not other.replaces(one)
