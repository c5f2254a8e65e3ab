"""Recent writes are read again only when there can be newer ones."""

from unittest.mock import Mock

import pytest

from trunkline.console.readers import RecentActivityReader
from trunkline.errors import NotFound, Unreachable


def test_writes_are_read_after_each_revision() -> None:
    reader = RecentActivityReader(Mock(history=Mock(side_effect=[["first"], ["second"]])))
    assert [reader.read(revision).writes for revision in (7, 7, 8)] == [("first",), ("first",), ("second",)]


def test_writes_are_read_again_after_the_node_was_unreachable() -> None:
    reader = RecentActivityReader(Mock(history=Mock(side_effect=[Unreachable("refused"), ["first"]])))
    with pytest.raises(Unreachable):
        reader.read(7)
    assert reader.read(7).writes == ("first",)


def test_an_older_node_has_no_incidents() -> None:
    assert RecentActivityReader(Mock(logged_incidents=Mock(side_effect=NotFound("no route")))).incidents() == ()
